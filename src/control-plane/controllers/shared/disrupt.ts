import { type Pod, RESOURCES } from "../../../kube/api/index.ts";
import type { RestClient } from "../../../kube/client/index.ts";
import { ignoreNotFoundError } from "./gone.ts";

interface Disruption {
  readonly reason: string;
  readonly message: string;
  readonly lastTransitionTime: string;
  readonly observedGeneration?: number | undefined;
}

/** Deletes a pod whose place is lost, and says so in its status first: a job does not count that as the pod's own failure. */
export async function disrupt(client: RestClient, pod: Pod, why: Disruption): Promise<void> {
  const { name, namespace = "", uid } = pod.metadata;
  const of = client.resource<Pod>(RESOURCES.pods, namespace);
  const condition = { type: "DisruptionTarget", status: "True", ...why };
  try {
    await of.patch(name, "strategic", { metadata: { uid }, status: { conditions: [condition] } }, { subresource: "status" });
    await of.delete(name, { preconditions: { uid } });
  } catch (error) {
    ignoreNotFoundError(error);
  }
}
