import { RESOURCES } from "trimast/client";
import { parseStages, startCluster, type VirtualCluster, withCluster } from "trimast/testing";

const stages = parseStages("", "stages.yaml");
const cluster: VirtualCluster = await startCluster({ time: "virtual", seed: 7, loops: true, nodes: 1, stages });
const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "job", resources: { limits: { cpu: 0.5 } } }] } };
await cluster.client
  .resource(RESOURCES.cronJobs, "default")
  .create({ metadata: { name: "hourly" }, spec: { schedule: "@hourly", jobTemplate: { spec: { template } } } });
await cluster.advance("1h");
export const trace: string = cluster.trace();

export const names: readonly string[] = await withCluster({ nodes: 3 }, async ({ client }) =>
  (await client.resource(RESOURCES.nodes).list()).items.map(({ metadata }) => metadata.name),
);
