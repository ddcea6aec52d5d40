import type { Container, Pod } from "../../../kube/api/index.ts";
import { asWhole, containerAmounts, type JsonObject, ZERO_QUANTITY } from "../../../kube/meta/index.ts";
import { minOf } from "../../../lib/base/index.ts";
import { wholeOf } from "./fields.ts";
import { isCritical } from "./pod.ts";

const GUARANTEED = -997;
const BEST_EFFORT = 1_000;
/** Above guaranteed pods that use all of the machine's memory. */
const BURSTABLE_MIN = BEST_EFFORT + GUARANTEED;

/**
 * How soon the kernel ends a container's processes when the machine has no memory left: first those that use more of it than they asked for.
 * Source: pkg/kubelet/qos/policy.go.
 */
export function oomScoreOf(pod: Pod, container: Container, memoryBytes: number): number {
  if (isCritical(pod) && pod.spec.priorityClassName === "system-node-critical") return GUARANTEED;
  const quality = pod.status?.qosClass ?? "BestEffort";
  if (quality === "Guaranteed") return GUARANTEED;
  if (quality === "BestEffort") return BEST_EFFORT;
  const share = shareOfPod(pod);
  const score = (requestBytes: number): number => BEST_EFFORT - Math.trunc((1_000 * (requestBytes + share)) / memoryBytes);
  const own = score(requestOf(container));
  const lowest = isSidecar(pod, container) ? Math.min(own, score(minOf(pod.spec.containers.map(requestOf)))) : own;
  return Math.min(BEST_EFFORT - 1, Math.max(BURSTABLE_MIN, lowest));
}
const requestOf = ({ resources }: Container): number => wholeOf(resources?.requests?.["memory"]);

/** A sidecar ends after the containers that it serves. */
const isSidecar = ({ spec }: Pod, { name, restartPolicy }: Container): boolean =>
  restartPolicy === "Always" && spec.initContainers?.some((c) => c.name === name) === true;

/** What the pod requests as a whole and its containers do not is shared out evenly. */
function shareOfPod({ spec }: Pod): number {
  const whole = wholeOf(spec.resources?.requests?.["memory"]);
  if (whole === 0) return 0;
  const asked = Number(asWhole(containerAmounts(spec as unknown as JsonObject, "requests").get("memory") ?? ZERO_QUANTITY));
  return Math.trunc((whole - asked) / (spec.containers.length + (spec.initContainers?.length ?? 0)));
}
