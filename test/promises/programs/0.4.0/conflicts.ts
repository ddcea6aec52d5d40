// Why the lines of 0.3.0/conflicts.ts cannot compile again.
import { RESOURCES, type RestClient } from "trimast/client";
import type { connect } from "trimast/kv";
import type { TestCluster } from "trimast/testing";

declare const client: RestClient;

export const images = async (of = RESOURCES.pods) =>
  (await client.resource(of).list()).items.flatMap(({ spec }) => spec.containers.map(({ image }) => image));

export const failOver = (cluster: TestCluster): Promise<string> => cluster.kill("leader");

export const read = (remote: ReturnType<typeof connect>) => remote.kv.get("a");

const pods = client.resource(RESOURCES.pods, "default");
// @ts-expect-error: a misspelt field
await pods.create({ metadata: { name: "a" }, spec: { contaners: [] } });

export const nodeName: string | undefined = (await pods.get("a")).spec.nodeName;
