import { type Plan, plan } from "../../../../src/control-plane/controllers/job/plan.ts";
import { TRACKING } from "../../../../src/control-plane/controllers/job/tracking.ts";
import type { Draft, Job, Pod } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { NOW, type PodGiven, pod, time } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface Given {
  readonly spec?: Draft<Job["spec"]>;
  readonly status?: Draft<NonNullable<Job["status"]>>;
  readonly pods?: readonly Pod[];
  readonly isDeleted?: boolean;
  /** Without a number of completions. */
  readonly isQueue?: boolean;
  /** The cache does not show all earlier writes. */
  readonly isBehind?: boolean;
}
interface TaskGiven extends PodGiven {
  readonly index?: number;
  readonly exit?: number;
  readonly failures?: number;
  readonly isCounted?: boolean;
  /** Seconds since its container ended. */
  readonly endedAgo?: number;
}
function task(name: string, given: TaskGiven = {}): Pod {
  const made = pod(name, given);
  const { index, exit, failures, isCounted = false, endedAgo = 900, restarts = 0 } = given;
  const annotations = {
    ...(index === undefined ? {} : { "batch.kubernetes.io/job-completion-index": String(index) }),
    ...(failures === undefined ? {} : { "batch.kubernetes.io/job-index-failure-count": String(failures) }),
  };
  const state = exit === undefined ? {} : { state: { terminated: { exitCode: exit, finishedAt: time(endedAgo) } } };
  return stored<Pod>({
    ...made,
    metadata: { ...made.metadata, annotations, ...(isCounted ? {} : { finalizers: [TRACKING] }) },
    status: { ...made.status, containerStatuses: [{ name: "c", restartCount: restarts, ...state }] },
  });
}
const ok = (name: string, more: TaskGiven = {}): Pod => task(name, { phase: "Succeeded", ready: false, exit: 0, ...more });
const bad = (name: string, more: TaskGiven = {}): Pod => task(name, { phase: "Failed", ready: false, exit: 1, ...more });

function decide({ spec = {}, status = {}, pods = [], isDeleted = false, isQueue = false, isBehind = false }: Given): string {
  const job = stored<Job>({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "j", namespace: "ns", uid: "uj", creationTimestamp: time(60), ...(isDeleted ? { deletionTimestamp: time(1) } : {}) },
    spec: {
      parallelism: 2,
      ...(isQueue ? {} : { completions: 3 }),
      backoffLimit: 6,
      selector: {},
      template: { spec: { restartPolicy: "Never", containers: [] } },
      ...spec,
    },
    status: { startTime: time(60), uncountedTerminatedPods: {}, ...status },
  });
  return inWords(job, plan({ job, pods, mayAct: !isBehind, nowMs: NOW }));
}
const names = (pods: readonly Pod[]): string => pods.map((p) => p.metadata.name).join(" ");
function inWords(job: Job, p: Plan): string {
  const said = (p.status.conditions ?? []).filter((c) => !(job.status?.conditions ?? []).some((old) => old === c));
  const indexes = p.creates.flatMap((c) => (c.index === undefined ? [] : [c.index]));
  return words(
    p.creates.length > 0 && (indexes.length > 0 ? `make index ${indexes.join(" ")}` : `make ${p.creates.length}`),
    p.deletes.length > 0 && `end ${names(p.deletes)}${p.deletesAreFailures ? " as failed" : ""}`,
    p.release.length > 0 && `count ${names(p.release)}`,
    ...said.map((c) => `${c.type}=${c.status} ${c.reason}`),
    p.status.failedIndexes !== undefined && p.status.failedIndexes !== "" && `failed ${p.status.failedIndexes}`,
    p.requeueAfterMs !== undefined && `look in ${p.requeueAfterMs / 1_000} s`,
  );
}

const indexed = { completionMode: "Indexed", completions: 3, parallelism: 3 } as const;
const rule = (action: string): Draft<Job["spec"]> =>
  ({ podFailurePolicy: { rules: [{ action, onExitCodes: { operator: "In", values: [42] } }] } }) as Draft<Job["spec"]>;
const condition = (type: string, reason: string) =>
  ({ conditions: [{ type, status: "True", reason }] }) as Draft<NonNullable<Job["status"]>>;

decisions("job", decide, [
  // What ends a job, in the order in which it is looked at.
  ["syncJob", "success was decided before", { status: condition("SuccessCriteriaMet", "SuccessPolicy"), pods: [task("a")] }, "end a"],
  [
    "syncJob",
    "success was decided before, and no pod is left",
    { status: condition("SuccessCriteriaMet", "SuccessPolicy") },
    "Complete=True SuccessPolicy",
  ],
  [
    "syncJob",
    "failure was decided before, and no pod is left",
    { status: condition("FailureTarget", "DeadlineExceeded") },
    "Failed=True DeadlineExceeded",
  ],
  [
    "getFailJobMessage",
    "a rule fails the job",
    { spec: rule("FailJob"), pods: [bad("a", { exit: 42 }), task("b")] },
    "end b as failed; count a; FailureTarget=True PodFailurePolicy",
  ],
  [
    "syncJob",
    "more failures than allowed",
    { spec: { backoffLimit: 1 }, pods: [bad("a"), bad("b")] },
    "count a b; FailureTarget=True BackoffLimitExceeded",
  ],
  [
    "pastBackoffLimitOnFailure",
    "containers were restarted as often as allowed",
    {
      spec: { backoffLimit: 2, template: { spec: { restartPolicy: "OnFailure", containers: [] } } },
      pods: [task("a", { restarts: 2 })],
    },
    "end a as failed; FailureTarget=True BackoffLimitExceeded",
  ],
  [
    "pastActiveDeadline",
    "its time is over",
    { spec: { activeDeadlineSeconds: 60 }, pods: [task("a")] },
    "end a as failed; FailureTarget=True DeadlineExceeded",
  ],
  ["syncJob", "its time is not over", { spec: { activeDeadlineSeconds: 90, parallelism: 1 }, pods: [task("a")] }, "look in 30 s"],
  [
    "pastActiveDeadline",
    "it is suspended, and its time stands still",
    { spec: { activeDeadlineSeconds: 60, suspend: true }, status: condition("Suspended", "JobSuspended") },
    "nothing",
  ],
  [
    "syncJob",
    "more indexes failed than allowed",
    { spec: { ...indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 0 }, pods: [bad("a", { index: 0 }), task("b", { index: 1 })] },
    "end b as failed; count a; FailureTarget=True MaxFailedIndexesExceeded; failed 0",
  ],
  [
    "syncJob",
    "all indexes are done, and one failed",
    {
      spec: { ...indexed, backoffLimitPerIndex: 0 },
      status: { completedIndexes: "1,2" },
      pods: [bad("a", { index: 0 })],
    },
    "count a; FailureTarget=True FailedIndexes; failed 0",
  ],
  [
    "calculateFailedIndexes",
    "pods that end with the job do not fail their indexes",
    {
      spec: { ...indexed, backoffLimitPerIndex: 0 },
      status: { ...condition("FailureTarget", "MaxFailedIndexesExceeded"), failedIndexes: "0" },
      pods: [task("b", { index: 1, deleting: true })],
    },
    "count b; failed 0",
  ],
  [
    "matchSuccessPolicy",
    "the indexes that succeeded are enough, which is stored before the other pods are stopped",
    {
      spec: { ...indexed, successPolicy: { rules: [{ succeededIndexes: "0" }] } },
      pods: [ok("a", { index: 0 }), task("b", { index: 1 })],
    },
    "count a; SuccessCriteriaMet=True SuccessPolicy",
  ],
  [
    "syncJob",
    "it ends, but pods may be unseen",
    { spec: { activeDeadlineSeconds: 60 }, isBehind: true },
    "FailureTarget=True DeadlineExceeded",
  ],
  [
    "syncJob",
    "a rule fails it while pods may be unseen",
    { spec: rule("FailJob"), pods: [bad("a", { exit: 42 })], isBehind: true },
    "count a; FailureTarget=True PodFailurePolicy",
  ],
  [
    "getFailJobMessage",
    "a rule matches a pod that a user deleted",
    { spec: rule("FailJob"), pods: [bad("a", { exit: 42, deleting: true })] },
    "count a; FailureTarget=True PodFailurePolicy",
  ],
  [
    "getFailJobMessage",
    "a rule matches a pod that the job stopped (Kubernetes fails the job)",
    { spec: rule("FailJob"), pods: [bad("a", { exit: 42, deleting: true, isCounted: true })] },
    "make 2",
  ],
  [
    "syncJob",
    "all succeeded",
    { status: { succeeded: 3 } },
    "SuccessCriteriaMet=True CompletionsReached; Complete=True CompletionsReached",
  ],
  ["syncJob", "of a work queue one succeeded, and others run", { isQueue: true, status: { succeeded: 1 }, pods: [task("a")] }, "nothing"],
  [
    "syncJob",
    "of a work queue one succeeded, and none is left",
    { isQueue: true, status: { succeeded: 1 } },
    "SuccessCriteriaMet=True CompletionsReached; Complete=True CompletionsReached",
  ],
  ["syncJob", "it is suspended now", { spec: { suspend: true }, pods: [task("a")] }, "end a; Suspended=True JobSuspended"],
  ["syncJob", "it goes on", { status: condition("Suspended", "JobSuspended") }, "make 2; Suspended=False JobResumed"],
  ["syncJob", "it is being deleted", { isDeleted: true, pods: [task("a")] }, "count a"],
  // Pods to make and to end.
  ["manageJob", "no pod yet", {}, "make 2"],
  ["manageJob", "earlier writes are unseen", { isBehind: true }, "nothing"],
  ["manageJob", "one success is left to do", { status: { succeeded: 2 } }, "make 1"],
  ["manageJob", "fewer at a time than run", { spec: { parallelism: 1 }, pods: [task("a"), task("b", { ready: false })] }, "end b"],
  [
    "manageJob",
    "a pod that ends is replaced at once",
    { spec: { parallelism: 1 }, pods: [task("a", { deleting: true, isCounted: true })] },
    "make 1",
  ],
  [
    "manageJob",
    "a pod that ends is not replaced yet, where only failed ones are",
    { spec: { parallelism: 1, podReplacementPolicy: "Failed" }, pods: [task("a", { deleting: true })] },
    "nothing",
  ],
  ["getRemainingTime", "a pod failed a moment ago", { pods: [bad("a", { endedAgo: 3 })] }, "count a; look in 7 s"],
  [
    "firstPendingIndexes",
    "indexes that neither run nor succeeded",
    { spec: indexed, status: { completedIndexes: "1" }, pods: [task("a", { index: 0 })] },
    "make index 2",
  ],
  [
    "appendDuplicatedIndexPodsForRemoval",
    "two pods of an index, and one without",
    { spec: indexed, pods: [task("a", { index: 0 }), task("b", { index: 0 }), task("c"), task("d", { index: 1 })] },
    "end b c",
  ],
  ["appendDuplicatedIndexPodsForRemoval", "an index beyond the last", { spec: indexed, pods: [task("a", { index: 3 })] }, "end a"],
  [
    "getPodCreationInfoForIndependentIndexes",
    "an index waits, the others go on",
    { spec: { ...indexed, backoffLimitPerIndex: 2 }, pods: [bad("a", { index: 0, failures: 0, endedAgo: 4 })] },
    "make index 1 2; look in 6 s",
  ],
  // Pods that are counted and may go.
  ["canRemoveFinalizer", "a pod succeeded", { pods: [ok("a"), task("b"), task("c")] }, "count a"],
  [
    "canRemoveFinalizer",
    "a pod failed whose index goes on: its successor needs its count",
    {
      spec: { ...indexed, backoffLimitPerIndex: 2 },
      pods: [bad("a", { index: 0 }), task("b", { index: 1 }), task("c", { index: 2 })],
    },
    "make index 0",
  ],
  [
    "matchPodFailurePolicy",
    "an ignored failure",
    { spec: { backoffLimit: 0, ...rule("Ignore") }, pods: [bad("a", { exit: 42 })] },
    "make 2; count a",
  ],
  [
    "matchPodFailurePolicy",
    "a failure that ends its index",
    { spec: { ...indexed, backoffLimitPerIndex: 5, ...rule("FailIndex") }, pods: [bad("a", { index: 0, exit: 42 })] },
    "make index 1 2; count a; failed 0",
  ],
  [
    "enactJobFinished",
    "a pod is still ending",
    { status: condition("FailureTarget", "DeadlineExceeded"), pods: [task("a", { deleting: true, isCounted: true })] },
    "nothing",
  ],
]);
