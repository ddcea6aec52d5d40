import type { Condition, Pod, PodDisruptionBudget, PodDisruptionBudgetStatus } from "../../../kube/api/index.ts";
import { msOf } from "../../../kube/client/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import { scaled } from "../shared/int-or-string.ts";
import { isBeingDeleted, isReady } from "../shared/pods.ts";

/** If an evicted pod is not deleted within this time, it counts as healthy again. Source: the disruption controller. */
const DELETION_MS = 120_000;

/** Whether the budget relates to the number of pods that the controllers want, instead of the existing ones. */
export const needsScale = (budget: PodDisruptionBudget): boolean =>
  budget.spec?.maxUnavailable !== undefined || typeof budget.spec?.minAvailable === "string";

interface BudgetFacts {
  readonly pods: readonly Pod[];
  /** What the pods' controllers want together. */
  readonly scale: number;
  readonly nowMs: number;
  /** RFC 3339. */
  readonly now: string;
}
interface BudgetPlan {
  /** undefined: it says so already. */
  readonly status: PodDisruptionBudgetStatus | undefined;
  /** Evicted and still there. */
  readonly notDeleted: readonly Pod[];
  /** When an eviction's time is over. */
  readonly againMs: number | undefined;
}

export function plan(budget: PodDisruptionBudget, facts: BudgetFacts): BudgetPlan {
  const { pods, nowMs } = facts;
  const { expected, desired } = wanted(budget, facts);
  const { disrupted, notDeleted, againMs } = evictions(budget, pods, nowMs);
  const healthy = pods.filter((p) => !isBeingDeleted(p) && disrupted[p.metadata.name] === undefined && isReady(p)).length;
  const allowed = expected <= 0 ? 0 : Math.max(0, healthy - desired);
  const status: PodDisruptionBudgetStatus = {
    ...(budget.metadata.generation === undefined ? {} : { observedGeneration: budget.metadata.generation }),
    ...(Object.keys(disrupted).length === 0 ? {} : { disruptedPods: disrupted }),
    disruptionsAllowed: allowed,
    currentHealthy: healthy,
    desiredHealthy: desired,
    expectedPods: expected,
    conditions: conditionsOf(budget, allowed, facts.now),
  };
  return { status: encodeJson(ordered(budget.status)) === encodeJson(ordered(status)) ? undefined : status, notDeleted, againMs };
}

function wanted({ spec = {} }: PodDisruptionBudget, { pods, scale }: BudgetFacts): { readonly expected: number; readonly desired: number } {
  if (spec.maxUnavailable !== undefined) return { expected: scale, desired: Math.max(0, scale - scaled(spec.maxUnavailable, scale, "up")) };
  if (typeof spec.minAvailable === "number") return { expected: pods.length, desired: spec.minAvailable };
  return spec.minAvailable === undefined
    ? { expected: 0, desired: 0 }
    : { expected: scale, desired: scaled(spec.minAvailable, scale, "up") };
}

function evictions(budget: PodDisruptionBudget, pods: readonly Pod[], nowMs: number) {
  const disrupted: Record<string, string> = {};
  const notDeleted: Pod[] = [];
  let againMs: number | undefined;
  for (const pod of pods) {
    const at = budget.status?.disruptedPods?.[pod.metadata.name];
    if (at === undefined || isBeingDeleted(pod)) continue;
    const left = (msOf(at) ?? 0) + DELETION_MS - nowMs;
    if (left < 0) notDeleted.push(pod);
    else {
      disrupted[pod.metadata.name] = at;
      againMs = Math.min(againMs ?? left, left);
    }
  }
  return { disrupted, notDeleted, againMs };
}

/** The status of a budget that cannot be counted; undefined: it has it. */
export function failedStatus(budget: PodDisruptionBudget, message: string, now: string): PodDisruptionBudgetStatus | undefined {
  const before = budget.status?.conditions ?? [];
  const old = before.find((c) => c.type === ALLOWED);
  const isSaid = old?.status === "False" && old.reason === "SyncFailed" && old.message === message;
  if (isSaid && budget.status?.disruptionsAllowed === 0) return undefined;
  const condition: Condition = {
    type: ALLOWED,
    status: "False",
    ...(budget.status?.observedGeneration === undefined ? {} : { observedGeneration: budget.status.observedGeneration }),
    lastTransitionTime: old?.status === "False" ? (old.lastTransitionTime ?? now) : now,
    reason: "SyncFailed",
    message,
  };
  const counts = { currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 };
  return { ...counts, ...budget.status, disruptionsAllowed: 0, conditions: [...before.filter((c) => c !== old), condition] };
}

const ALLOWED = "DisruptionAllowed";
function conditionsOf(budget: PodDisruptionBudget, allowed: number, now: string): readonly Condition[] {
  const before = budget.status?.conditions ?? [];
  const old = before.find((c) => c.type === ALLOWED);
  const status = allowed > 0 ? "True" : "False";
  const condition: Condition = {
    type: ALLOWED,
    status,
    ...(budget.metadata.generation === undefined ? {} : { observedGeneration: budget.metadata.generation }),
    lastTransitionTime: old?.status === status ? (old.lastTransitionTime ?? now) : now,
    reason: allowed > 0 ? "SufficientPods" : "InsufficientPods",
    message: "",
  };
  return [...before.filter((c) => c.type !== ALLOWED), condition];
}
/** The same status written in the same order. */
const ordered = (status: PodDisruptionBudgetStatus | undefined): unknown => [
  status?.observedGeneration,
  status?.disruptedPods ?? {},
  status?.disruptionsAllowed,
  status?.currentHealthy,
  status?.desiredHealthy,
  status?.expectedPods,
  (status?.conditions ?? []).map((c) => [c.type, c.status, c.reason, c.message ?? "", c.observedGeneration]),
];
