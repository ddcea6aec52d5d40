import { type Pod, type PodCondition, RESOURCES } from "../../../kube/api/index.ts";
import { isConflict, isNotFound, type RestClient } from "../../../kube/client/index.ts";
import { encodeJson } from "../../../lib/base/index.ts";
import { RESIZE_CONDITIONS } from "../plan/index.ts";

/** Fields of a status that may go away again: a patch has to remove them by name. */
const OPTIONAL = ["reason", "message", "podIP", "podIPs"] as const;

/** How a pod stands in the API. */
export interface PodRecord {
  /** The pod as the API has it now; undefined: nothing was written, "gone": it has no such pod any more. */
  write(pod: Pod, status: Pod["status"]): Promise<Pod | "gone" | undefined>;
  /** Nothing of the pod runs any more, and the API may forget it. "gone": it has. */
  release(pod: Pod): Promise<"gone" | undefined>;
}

/** Writes one pod's status where it has changed. Conditions of others stay as they are. */
export class StatusWriter implements PodRecord {
  readonly #client: RestClient;
  #written = "";
  constructor(client: RestClient) {
    this.#client = client;
  }
  async write(pod: Pod, status: Pod["status"]): Promise<Pod | "gone" | undefined> {
    const text = encodeJson(status);
    if (text === this.#written) return undefined;
    const { name, namespace, uid } = pod.metadata;
    const pods = this.#client.resource<Pod>(RESOURCES.pods, namespace);
    const patch = { metadata: { uid }, status: patchOf(pod, status) };
    const answer = await pods.patch(name, "strategic", patch, { subresource: "status" }).catch((error: unknown) => {
      if (isNotFound(error) || isConflict(error)) return "gone" as const;
      throw error;
    });
    if (answer !== "gone") this.#written = text;
    return answer;
  }
  /** The informer tells when it is gone. */
  async release({ metadata: { name, namespace, uid } }: Pod): Promise<undefined> {
    const pods = this.#client.resource(RESOURCES.pods, namespace);
    await pods.delete(name, { gracePeriodSeconds: 0, preconditions: { uid } }).catch((error: unknown) => {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    });
  }
}

function patchOf(pod: Pod, status: Pod["status"]): object {
  const missing = OPTIONAL.filter((field) => status[field] === undefined && pod.status?.[field] !== undefined);
  return {
    ...status,
    ...Object.fromEntries(missing.map((field) => [field, null])),
    ...(status.conditions === undefined ? { conditions: null } : conditionsPatch(pod, status.conditions)),
    // A new sandbox has another address: the old one must not stay beside it.
    ...(status.podIPs === undefined ? {} : { podIPs: [{ $patch: "replace" }, ...status.podIPs] }),
    // So has the node, on another network.
    ...(status.hostIPs === undefined ? {} : { hostIPs: [{ $patch: "replace" }, ...status.hostIPs] }),
  };
}
function conditionsPatch(pod: Pod, conditions: readonly PodCondition[]): object {
  const own = conditions.filter(({ observedGeneration }) => observedGeneration !== undefined);
  const over = RESIZE_CONDITIONS.filter((type) => isAmong(pod.status?.conditions, type) && !isAmong(conditions, type));
  return {
    conditions: [
      ...own.map(({ reason = null, message = null, ...condition }) => ({ ...condition, reason, message })),
      ...over.map((type) => ({ type, $patch: "delete" })),
    ],
    "$setElementOrder/conditions": conditions.map(({ type }) => ({ type })),
  };
}
const isAmong = (conditions: Pod["status"]["conditions"] = [], type: string): boolean => conditions.some((c) => c.type === type);
