// Objects that the API accepts, and ways to type them. Release 0.3.0 checked nothing but their metadata.
import { type ApiObject, type Informer, type InformerFactory, RESOURCES, type ResourceClient, type RestClient } from "trimast/client";

declare const client: RestClient;
const metadata = { name: "a" };
const containers = [{ name: "c", image: "nginx" }];
const pods = client.resource(RESOURCES.pods, "default");

// Numbers as quantities.
await pods.create({ metadata, spec: { containers: [{ name: "c", image: "nginx", resources: { requests: { cpu: 1, memory: "1Gi" } } }] } });
await pods.create({ metadata, spec: { containers, overhead: { cpu: 0.1 }, volumes: [{ name: "v", emptyDir: { sizeLimit: 1024 } }] } });
await client.resource(RESOURCES.resourceQuotas).create({ metadata, spec: { hard: { pods: 10 } } });
await client.resource(RESOURCES.limitRanges).create({ metadata, spec: { limits: [{ type: "Container", default: { cpu: 2 } }] } });
const metrics = [{ type: "Pods", pods: { metric: { name: "load" }, target: { type: "AverageValue", averageValue: 100 } } }];
await client.resource(RESOURCES.horizontalPodAutoscalers).create({ metadata, spec: { maxReplicas: 3, metrics } });
const node = await client.resource(RESOURCES.nodes).get("node-1");
const resized = { ...node, status: { capacity: { pods: 110 } } };
await client.resource(RESOURCES.nodes).updateStatus(resized);

// null, as kubectl prints it; a Date; a bigint.
const template = { metadata: { creationTimestamp: null }, spec: { containers } };
await client.resource(RESOURCES.podTemplates).create({ metadata: { name: "a", creationTimestamp: null }, template });
await client.resource(RESOURCES.statefulSets).create({
  metadata,
  spec: { template, volumeClaimTemplates: [{ metadata: { name: "data", creationTimestamp: null }, status: {} }] },
});
await pods.create({ metadata: { name: "a", labels: null }, spec: { containers, securityContext: { runAsUser: 1000n }, volumes: null } });
await client.resource(RESOURCES.events).create({ metadata, lastTimestamp: new Date(), eventTime: null });

// Parts that the program has not typed.
export const service = (spec: unknown) => client.resource(RESOURCES.services).create({ metadata, spec });
export const secret = (data: Record<string, unknown>) => client.resource(RESOURCES.secrets).create({ metadata, data });
export const pod = (spec: Record<string, unknown>) => pods.create({ metadata, spec });
export const podOf = (more: readonly unknown[], env: unknown) =>
  pods.create({ metadata, spec: { initContainers: more, containers: [{ name: "c", image: "nginx", env }] } });
export const job = (spec: object) => client.resource(RESOURCES.jobs).create({ metadata, spec });
export const replace = (object: ApiObject & { readonly spec: unknown }) => pods.update(object);
export const report = (object: ApiObject & { readonly status: unknown }) => pods.updateStatus(object);

// The program's own type, from the declaration.
interface Own extends ApiObject {
  readonly spec: { readonly replicas: number; readonly later: string };
}
export const own: ResourceClient<Own> = client.resource(RESOURCES.deployments, "default");
export const inform = (informers: InformerFactory): Informer<Own> => informers.of(RESOURCES.deployments);
export const all = [RESOURCES.pods, RESOURCES.services].map((of) => client.resource(of).list());
