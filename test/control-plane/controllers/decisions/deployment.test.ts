import { plan } from "../../../../src/control-plane/controllers/deployment/plan.ts";
import { planRollback } from "../../../../src/control-plane/controllers/deployment/rollback.ts";
import type { Pod, ReplicaSet } from "../../../../src/kube/api/index.ts";
import { type DeploymentGiven, deployment, NOW, pod, type SetGiven, set, time } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface Given {
  readonly d?: DeploymentGiven;
  readonly sets?: readonly ReplicaSet[];
  /** Pods of the old set. */
  readonly oldPods?: readonly Pod[];
}
function decide({ d = {}, sets = [], oldPods = [] }: Given): string {
  const given = deployment(d);
  const { actions, status, difference } = plan({ deployment: given, sets, pods: new Map([["uid-old", oldPods]]), nowMs: NOW });
  const steps = actions.map((a) => {
    if (a.kind === "scale") return a.from === a.to ? `annotate ${a.name}` : `${a.name} ${a.from}>${a.to}`;
    return a.kind === "create" ? `make ${a.set.spec.replicas}` : a.kind === "delete" && `forget ${a.name}`;
  });
  const before = new Map((given.status?.conditions ?? []).map((c) => [c.type, c.reason]));
  const news = (status.conditions ?? []).filter((c) => before.get(c.type) !== c.reason && c.type !== "Available");
  return words(...steps, ...news.map((c) => c.reason), difference?.kind);
}
const old = (replicas: number, more: SetGiven = {}): ReplicaSet =>
  set("old", { replicas, image: "v1", revision: 1, desired: 10, max: 13, ageSeconds: 900, ...more });
const now = (replicas: number, more: SetGiven = {}): ReplicaSet =>
  set("new", { replicas, image: "v2", revision: 2, desired: 10, max: 13, ...more });
const progress = (reason: string, secondsAgo = 5): DeploymentGiven => ({
  status: {
    replicas: 10,
    updatedReplicas: 3,
    availableReplicas: 8,
    readyReplicas: 8,
    conditions: [{ type: "Progressing", status: "True", reason, lastUpdateTime: time(secondsAgo) }],
  },
});
const calm = progress("ReplicaSetUpdated");
/** Rolled out before. */
const steady: DeploymentGiven = {
  status: { ...progress("NewReplicaSetAvailable").status, updatedReplicas: 10, availableReplicas: 10, readyReplicas: 10 },
};
const strict = { ...calm, surge: 1, unavailable: 0 };
const oldest = (replicas: number, more: SetGiven = {}): ReplicaSet => set("oldest", { replicas, image: "v0", ageSeconds: 2_000, ...more });
const unobserved = (one: ReplicaSet): ReplicaSet => ({ ...one, metadata: { ...one.metadata, generation: 2 } });
const pausedWithoutHistory = { ...progress("DeploymentPaused"), paused: true, revisionHistoryLimit: 0 };
const recreate = { ...steady, strategy: { type: "Recreate" } } as const;

decisions("deployment", decide, [
  ["getNewReplicaSet", "no set yet", {}, "make 10; NewReplicaSetCreated"],
  [
    "getNewReplicaSet",
    "a new template: the new set surges, the old one shrinks",
    { d: steady, sets: [old(10)] },
    "make 3; old 10>8; NewReplicaSetCreated",
  ],
  ["getNewReplicaSet", "the set of a template that comes back", { d: { ...calm, image: "v1" }, sets: [old(0), now(10)] }, "old 0>3"],
  ["reconcileNewReplicaSet", "there is room", { d: calm, sets: [old(8), now(3)] }, "new 3>5"],
  ["reconcileNewReplicaSet", "it has too many", { d: calm, sets: [now(12)] }, "new 12>10"],
  ["reconcileOldReplicaSets", "new pods became available", { d: calm, sets: [old(8), now(5)] }, "old 8>3"],
  ["reconcileOldReplicaSets", "no new pod is available", { d: calm, sets: [old(8), now(5, { available: 0 })] }, "nothing"],
  [
    "cleanupUnhealthyReplicas",
    "old pods that are sick go first",
    { d: calm, sets: [old(8, { available: 4 }), now(5)] },
    "old 8>4; old 4>3",
  ],
  [
    "isScalingEvent",
    "it was scaled in a rollout: all sets in proportion",
    { d: { ...calm, replicas: 20 }, sets: [old(8), now(5)] },
    "old 8>15; new 5>10",
  ],
  ["scale", "it was scaled, and has one set", { d: { ...calm, replicas: 20 }, sets: [now(10)] }, "new 10>20"],
  [
    "scale",
    "it was scaled, and the new set is complete",
    { d: { ...calm, paused: true }, sets: [old(3), now(10)] },
    "old 3>0; DeploymentPaused",
  ],
  ["checkPausedConditions", "it is paused: no rollout", { d: { ...calm, paused: true }, sets: [old(10)] }, "DeploymentPaused"],
  [
    "checkPausedConditions",
    "it goes on",
    { d: { status: { ...progress("DeploymentPaused").status, replicas: 3 } }, sets: [now(10, { has: 3 })] },
    "DeploymentResumed",
  ],
  ["rolloutRecreate", "old pods go first", { d: recreate, sets: [old(10)] }, "old 10>0"],
  [
    "scale",
    "it was scaled with two active sets and Recreate, where Kubernetes stalls",
    { d: { ...calm, strategy: recreate.strategy, replicas: 20 }, sets: [old(7, { available: 5 }), now(3)] },
    "annotate new; old 7>0; recreateScaledMidway",
  ],
  [
    "rolloutRecreate",
    "after that step, the new set waits for the old pods",
    { d: { ...recreate, replicas: 20 }, sets: [old(0), now(3, { desired: 20, max: 20 })], oldPods: [pod("a")] },
    "nothing",
  ],
  [
    "IsSaturated",
    "it was scaled with Recreate, and the new set is complete",
    { d: recreate, sets: [old(3, { desired: 3 }), now(10)] },
    "old 3>0",
  ],
  [
    "scale",
    "with Recreate, the new set grows beside an old pod",
    { d: { ...recreate, replicas: 20 }, sets: [old(0), now(3)], oldPods: [pod("a")] },
    "new 3>20",
  ],
  [
    "scale",
    "with Recreate, the new set shrinks beside an old pod",
    { d: { ...recreate, replicas: 1 }, sets: [old(0), now(3)], oldPods: [pod("a")] },
    "new 3>1",
  ],
  ["scale", "with Recreate, the new set grows once it is alone", { d: { ...recreate, replicas: 20 }, sets: [old(0), now(3)] }, "new 3>20"],
  [
    "scale",
    "with Recreate, a paused one grows beside an old pod",
    { d: { ...recreate, paused: true }, sets: [old(0), now(0)], oldPods: [pod("a")] },
    "new 0>10; DeploymentPaused",
  ],
  [
    "scale",
    "with Recreate, a paused one grows beside its own pod",
    { d: { ...recreate, paused: true }, sets: [old(1)], oldPods: [pod("a")] },
    "old 1>10; DeploymentPaused",
  ],
  [
    "scale",
    "with Recreate, template and size change together beside an old pod",
    { d: { ...recreate, image: "v3", replicas: 20 }, sets: [old(0), now(3)], oldPods: [pod("a")] },
    "new 3>20",
  ],
  [
    "sync",
    "with Recreate, a paused one loses its history beside an old pod",
    { d: { ...pausedWithoutHistory, strategy: recreate.strategy }, sets: [old(0), now(0)], oldPods: [pod("a")] },
    "new 0>10; forget old",
  ],
  [
    "DeploymentTimedOut",
    "Recreate has waited too long for an old pod",
    {
      d: { ...progress("ReplicaSetUpdated", 700), strategy: recreate.strategy },
      sets: [old(0, { has: 7, available: 5 }), now(3)],
    },
    "ProgressDeadlineExceeded",
  ],
  ["oldPodsRunning", "an old pod still runs", { d: recreate, sets: [old(0)], oldPods: [pod("a")] }, "nothing"],
  [
    "oldPodsRunning",
    "an old pod is over",
    { d: recreate, sets: [old(0)], oldPods: [pod("a", { phase: "Failed" })] },
    "make 10; NewReplicaSetCreated",
  ],
  ["DeploymentComplete", "all are new and available", { d: calm, sets: [old(0), now(10)] }, "NewReplicaSetAvailable"],
  [
    "DeploymentTimedOut",
    "nothing went on for too long",
    { d: progress("ReplicaSetUpdated", 700), sets: [old(8), now(5, { has: 3, available: 0 })] },
    "ProgressDeadlineExceeded",
  ],
  [
    "DeploymentTimedOut",
    "it has no deadline",
    {
      d: { ...progress("ReplicaSetUpdated", 700), progressDeadlineSeconds: 2 ** 31 - 1 },
      sets: [old(8), now(5, { has: 3, available: 0 })],
    },
    "nothing",
  ],
  [
    "cleanupDeployment",
    "more old sets than are kept",
    {
      d: { revisionHistoryLimit: 0, status: { observedGeneration: 2, replicas: 10, updatedReplicas: 10, availableReplicas: 10 } },
      sets: [old(0), now(10)],
    },
    "forget old; NewReplicaSetAvailable",
  ],
  [
    "getReplicaFailures",
    "the new set cannot make pods",
    {
      d: calm,
      sets: [
        now(10, {
          available: 0,
          conditions: [{ type: "ReplicaFailure", status: "True", reason: "FailedCreate", lastTransitionTime: time(5) }],
        }),
      ],
    },
    "FailedCreate",
  ],
  [
    "cleanupUnhealthyReplicas",
    "an old set still counts pods that are leaving",
    { d: strict, sets: [old(9, { has: 10 }), now(2)] },
    "nothing",
  ],
  [
    "reconcileOldReplicaSets",
    "a set without replicas still counts pods",
    { d: strict, sets: [oldest(0, { has: 3 }), old(9), now(2)] },
    "old 9>8",
  ],
  [
    "reconcileOldReplicaSets",
    "after an undo the new set still counts pods that are leaving, which Kubernetes takes for spare",
    { d: strict, sets: [old(9), now(2, { has: 5 })] },
    "old 9>8",
  ],
  [
    "cleanupUnhealthyReplicas",
    "older sets lose their sick pods before one with a late status ends the pass",
    { d: strict, sets: [oldest(1, { available: 0 }), old(7, { has: 8 }), now(3)] },
    "oldest 1>0",
  ],
  [
    "scaleDownOldReplicaSetsForRollingUpdate",
    "the oldest set shrinks first",
    { d: calm, sets: [oldest(2), old(6), now(5)] },
    "oldest 2>0; old 6>3",
  ],
  ["ResolveFenceposts", "both limits round to 0", { d: { ...calm, surge: 0, unavailable: "1%" }, sets: [old(10), now(0)] }, "old 10>9"],
  [
    "FindActiveOrLatest",
    "no set is active or current",
    { d: { ...calm, paused: true }, sets: [oldest(0), old(0)] },
    "old 0>10; DeploymentPaused",
  ],
  [
    "scale",
    "it was scaled to the size of its only active set, where Kubernetes stalls",
    { d: { ...calm, replicas: 8 }, sets: [old(8), now(0)] },
    "annotate old; scaledToActiveSet",
  ],
  ["getReplicaSetFraction", "it was scaled to 0 in a rollout", { d: { ...calm, replicas: 0 }, sets: [old(8), now(5)] }, "old 8>0; new 5>0"],
  [
    "checkPausedConditions",
    "it is paused after its deadline",
    { d: { ...progress("ProgressDeadlineExceeded"), paused: true }, sets: [old(10)] },
    "nothing",
  ],
  [
    "oldPodsRunning",
    "an old set still counts a pod",
    { d: { ...calm, strategy: recreate.strategy }, sets: [old(0, { has: 1 })] },
    "nothing",
  ],
  [
    "oldPodsRunning",
    "an old pod's phase is unknown",
    { d: recreate, sets: [old(0)], oldPods: [pod("a", { phase: "Unknown" })] },
    "nothing",
  ],
  [
    "oldPodsRunning",
    "an old set has not seen its scale-down, which Kubernetes ignores",
    { d: recreate, sets: [unobserved(old(0))] },
    "nothing",
  ],
  ["sync", "a paused one loses its history", { d: pausedWithoutHistory, sets: [old(0), now(10)] }, "forget old"],
  [
    "cleanupDeployment",
    "old sets may still have pods",
    { d: pausedWithoutHistory, sets: [oldest(0, { has: 1 }), unobserved(old(0)), now(10)] },
    "nothing",
  ],
]);

function rollBack({ to, d = {}, sets = [old(0), now(10)] }: Given & { readonly to: string }): string {
  const { updated, event } =
    planRollback(deployment({ ...d, annotations: { "deprecated.deployment.rollback.to": to, note: "" } }), sets) ?? {};
  return words(updated?.spec.template.spec.containers[0]?.image, ...Object.keys(updated?.metadata.annotations ?? {}), event?.reason);
}
decisions("deployment: the rollback annotation", rollBack, [
  ["getRollbackTo", "it is no number", { to: "x" }, "nothing"],
  ["syncDeployment", "the deployment is paused", { to: "1", d: { paused: true } }, "nothing"],
  ["rollback", "it names an old revision", { to: "1" }, "v1; DeploymentRollback"],
  ["rollback", "it names the previous revision", { to: "0" }, "v1; DeploymentRollback"],
  ["rollback", "there is no previous one", { to: "0", sets: [now(10)] }, "v2; note; DeploymentRollbackRevisionNotFound"],
  ["rollback", "it names an unknown revision", { to: "7" }, "v2; note; DeploymentRollbackRevisionNotFound"],
  ["rollbackToTemplate", "it names the current revision", { to: "2" }, "v2; note; DeploymentRollbackTemplateUnchanged"],
]);
