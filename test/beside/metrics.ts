import { isNotFound, type Resource, type RestClient, resource } from "../../src/testing/cluster/index.ts";
import { timeOf, until } from "../kit/until.ts";

/** Kinds of metrics servers, by the group's version. The external metric is called "queue". */
export const METRICS: readonly Resource[] = [
  resource("metrics.k8s.io", "v1beta1", "pods", "PodMetrics", true),
  resource("external.metrics.k8s.io", "v1beta1", "queue", "ExternalMetricValue", true),
];
const DEFINITIONS = resource("apiextensions.k8s.io", "v1", "customresourcedefinitions", "CustomResourceDefinition", false);

/**
 * Lets scenarios write metrics as objects: autoscalers list them under the paths of metrics servers, and need not know that nothing measures.
 * `pause`: lets so much time pass.
 */
export async function storeMetrics(client: RestClient, pause: (ms: number) => Promise<void>): Promise<void> {
  for (const { group, version, resource: plural, kind } of METRICS)
    await client.resource(DEFINITIONS).create({
      metadata: { name: `${plural}.${group}`, annotations: { "api-approved.kubernetes.io": "unapproved, for a test" } },
      spec: {
        group,
        scope: "Namespaced",
        names: { plural, singular: kind.toLowerCase(), kind, listKind: `${kind}List` },
        versions: [
          {
            name: version,
            served: true,
            storage: true,
            schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
          },
        ],
      },
    });
  const time = { ...timeOf(client.clock), sleep: pause };
  for (const one of METRICS) await until("the metrics are served", () => isServed(client, one), { everyMs: 100, endsAtError: true, time });
}
async function isServed(client: RestClient, one: Resource): Promise<boolean> {
  try {
    await client.resource(one, "default").list();
    return true;
  } catch (error) {
    if (isNotFound(error)) return false;
    throw error;
  }
}
