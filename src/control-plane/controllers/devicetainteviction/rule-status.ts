import type { Condition, DeviceTaintRule, Pod } from "../../../kube/api/index.ts";
import { EVICTS } from "./plan.ts";

export const IN_PROGRESS = "EvictionInProgress";

export interface RuleFacts {
  /** The rule evicts these pods, or would if its effect were NoExecute. */
  readonly pods: readonly Pod[];
  readonly publishedDevices: number;
  readonly allocatedDevices: number;
  /** This leader has evicted so many pods because of the rule. */
  readonly evicted: number;
}

const count = (n: number, singular: string, plural: string): string => `${n} ${n === 1 ? singular : plural}`;

function describeRule(effect: string, facts: RuleFacts): { readonly reason: string; readonly message: string } {
  const pods = facts.pods.length;
  const namespaces = count(new Set(facts.pods.map(({ metadata }) => metadata.namespace)).size, "namespace", "different namespaces");
  if (effect === EVICTS) {
    if (pods === 0) return { reason: facts.evicted > 0 ? "Completed" : "NotStarted", message: "" };
    return { reason: "PodsPendingEviction", message: `${count(pods, "pod needs", "pods need")} to be evicted in ${namespaces}.` };
  }
  if (effect !== "None") return { reason: "OtherEffect", message: "Eviction only happens for the NoExecute effect." };
  const sentences = [
    `${count(facts.publishedDevices, "published device", "published devices")} selected.`,
    `${count(facts.allocatedDevices, "allocated device", "allocated devices")} selected.`,
    `${count(pods, "pod", "pods")} would be evicted in ${namespaces} if the effect was NoExecute.`,
    "This information will not be updated again. Recreate the DeviceTaintRule to trigger an update.",
  ];
  return { reason: "NoEffect", message: sentences.join(" ") };
}

/** Returns a rule's condition EvictionInProgress. With the effect None, it is a dry run of the eviction. */
export function ruleCondition({ metadata, spec }: DeviceTaintRule, facts: RuleFacts): Omit<Condition, "lastTransitionTime"> {
  const { reason, message } = describeRule(spec.taint.effect, facts);
  const evicted = facts.evicted === 0 ? "" : `${count(facts.evicted, "pod", "pods")} evicted since starting the controller.`;
  return {
    type: IN_PROGRESS,
    status: reason === "PodsPendingEviction" ? "True" : "False",
    observedGeneration: metadata.generation ?? 0,
    reason,
    message: `${message} ${evicted}`.trim(),
  };
}
