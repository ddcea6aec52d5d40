import { plan, statusOf } from "../../../../src/control-plane/controllers/statefulset/plan.ts";
import type { Draft, Pod, StatefulSet } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { NOW, type PodGiven, pod, time } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface Given {
  readonly spec?: Draft<StatefulSet["spec"]>;
  readonly pods?: readonly Pod[];
  /** A new template is to be rolled out. */
  readonly isUpdating?: boolean;
  readonly isDeleted?: boolean;
}
const at = (n: number, given: PodGiven & { readonly isNew?: boolean } = {}): Pod => {
  const name = `db-${n}`;
  const labels = {
    "controller-revision-hash": given.isNew ? "r2" : "r1",
    "statefulset.kubernetes.io/pod-name": name,
    "apps.kubernetes.io/pod-index": `${n}`,
  };
  return pod(name, { ...given, labels });
};
function decide({ spec = {}, pods = [], isUpdating = false, isDeleted = false }: Given): string {
  const set = stored<StatefulSet>({
    metadata: { name: "db", namespace: "ns", uid: "us", creationTimestamp: time(900), ...(isDeleted && { deletionTimestamp: time(1) }) },
    spec: {
      replicas: 3,
      selector: {},
      template: { spec: { containers: [] } },
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0 } },
      ...spec,
    },
  });
  const observed = { set, pods, current: "r1", update: isUpdating ? "r2" : "r1", collisions: 0, nowMs: NOW };
  const steps = plan(observed)
    .phases.flatMap(({ actions }) => actions)
    .map((a) => {
      if (a.kind === "create") return `make ${a.ordinal}${isUpdating && a.revision === "update" ? " new" : ""}`;
      return a.kind === "delete" ? `end ${a.pod.metadata.name}` : a.kind === "mend" && a.labels && `label ${a.pod.metadata.name}`;
    });
  return words(...steps, isUpdating && statusOf({ ...observed, created: [] }).currentRevision === "r2" && "rolled out");
}
const parallel = { podManagementPolicy: "Parallel" } as const;
const rolling = (rollingUpdate: object): Draft<StatefulSet["spec"]> => ({ updateStrategy: { type: "RollingUpdate", rollingUpdate } });
const all = (more: object = {}): readonly Pod[] => [0, 1, 2].map((n) => at(n, more));

decisions("statefulset", decide, [
  ["updateStatefulSet", "no pod yet: the first", {}, "make 0"],
  ["updateStatefulSet", "no pod yet, in no order", { spec: parallel }, "make 0; make 1; make 2"],
  ["processReplica", "a pod is not ready: the next one waits", { pods: [at(0, { ready: false })] }, "nothing"],
  ["processReplica", "a pod is not available yet", { spec: { minReadySeconds: 900 }, pods: [at(0)] }, "nothing"],
  ["processReplica", "a pod is ending", { pods: [at(0, { deleting: true }), at(1)] }, "nothing"],
  ["processReplica", "a pod is ending, in no order", { spec: parallel, pods: [at(0, { deleting: true }), at(1)] }, "make 2"],
  ["processReplica", "a pod failed", { pods: [at(0, { phase: "Failed" }), at(1)] }, "end db-0"],
  ["processReplica", "a pod succeeded", { pods: [at(0, { phase: "Succeeded" })] }, "end db-0"],
  [
    "identityMatches",
    "a pod lost the labels that name it",
    { spec: { replicas: 1 }, pods: [pod("db-0", { labels: { "controller-revision-hash": "r1" } })] },
    "label db-0",
  ],
  ["getStartOrdinal", "numbers begin elsewhere", { spec: { ordinals: { start: 4 }, replicas: 1 }, pods: [at(0)] }, "make 4"],
  ["updateStatefulSet", "the set is being deleted", { isDeleted: true, pods: [at(0)] }, "nothing"],
  ["processCondemned", "too many: the last one", { spec: { replicas: 1 }, pods: all() }, "end db-2"],
  ["processCondemned", "too many, in no order", { spec: { ...parallel, replicas: 1 }, pods: all() }, "end db-2; end db-1"],
  ["processCondemned", "the last one is ending", { spec: { replicas: 1 }, pods: [at(0), at(1), at(2, { deleting: true })] }, "nothing"],
  ["processCondemned", "an earlier one is not ready", { spec: { replicas: 1 }, pods: [at(0), at(1, { ready: false }), at(2)] }, "end db-2"],
  [
    "processCondemned",
    "the last one is not ready, and an earlier one neither",
    { spec: { replicas: 1 }, pods: [at(0), at(1, { ready: false }), at(2, { ready: false })] },
    "nothing",
  ],
  ["updateStatefulSet", "a new template: the last pod first", { isUpdating: true, pods: all() }, "end db-2"],
  [
    "updateStatefulSet",
    "a new template, and a new pod is not ready",
    { isUpdating: true, pods: [at(0), at(1), at(2, { isNew: true, ready: false })] },
    "nothing",
  ],
  [
    "updateStatefulSet",
    "a new template for people to roll out",
    { isUpdating: true, spec: { updateStrategy: { type: "OnDelete" } }, pods: all() },
    "nothing",
  ],
  [
    "updateStatefulSet",
    "a new template above a partition",
    { isUpdating: true, spec: rolling({ partition: 2 }), pods: [at(0), at(1), at(2, { isNew: true })] },
    "nothing",
  ],
  [
    "newVersionedStatefulSetPod",
    "a pod below the partition is missing",
    { isUpdating: true, spec: rolling({ partition: 2 }), pods: [] },
    "make 0",
  ],
  [
    "newVersionedStatefulSetPod",
    "a pod above the partition is missing",
    { isUpdating: true, spec: rolling({ partition: 0 }), pods: [] },
    "make 0 new",
  ],
  [
    "updateStatefulSetAfterInvariantEstablished",
    "two may be missing",
    { isUpdating: true, spec: { ...parallel, ...rolling({ partition: 0, maxUnavailable: 2 }) }, pods: all() },
    "end db-2; end db-1",
  ],
  [
    "updateStatefulSetAfterInvariantEstablished",
    "two may be missing, and one is",
    {
      isUpdating: true,
      spec: { ...parallel, ...rolling({ partition: 0, maxUnavailable: 2 }) },
      pods: [at(0, { ready: false }), at(1), at(2)],
    },
    "end db-0; end db-2",
  ],
  [
    "updateStatefulSetAfterInvariantEstablished",
    "without maxUnavailable, a missing pod below the partition uses up the budget",
    { isUpdating: true, spec: { ...parallel, ...rolling({ partition: 1 }) }, pods: [at(1), at(2)] },
    "make 0",
  ],
  [
    "updateStatefulSetAfterInvariantEstablished",
    "unavailable old pods are replaced outside the budget, and available ones stay",
    { isUpdating: true, spec: parallel, pods: [at(0, { ready: false }), at(1, { ready: false }), at(2)] },
    "end db-1; end db-0",
  ],
  [
    "updateStatefulSetAfterInvariantEstablished",
    "a failed old pod is deleted once",
    { isUpdating: true, spec: parallel, pods: [at(0, { phase: "Failed" }), at(1), at(2)] },
    "end db-0",
  ],
  ["completeUpdate", "all pods are new and ready", { isUpdating: true, pods: all({ isNew: true }) }, "rolled out"],
  [
    "completeUpdate",
    "users have replaced all pods",
    { isUpdating: true, spec: { updateStrategy: { type: "OnDelete" } }, pods: all({ isNew: true }) },
    "rolled out",
  ],
  [
    "getStatefulSetMaxUnavailable",
    "a percentage rounds down",
    { isUpdating: true, spec: rolling({ maxUnavailable: "50%" }), pods: all() },
    "end db-2",
  ],
  ["processReplica", "a failed pod is already being deleted", { pods: [at(0, { phase: "Failed", deleting: true })] }, "nothing"],
  [
    "processReplica",
    "a wanted pod is not ready: the scale-down waits",
    { spec: { replicas: 1 }, pods: [at(0, { ready: false }), at(1)] },
    "nothing",
  ],
]);
