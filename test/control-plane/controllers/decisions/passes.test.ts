// The decisions of the workload controllers that depend on errors, watch events and late caches. "|" separates passes.
import { daemonSetRow } from "../../../../src/control-plane/controllers/daemonset/reconcile.ts";
import { deploymentRow } from "../../../../src/control-plane/controllers/deployment/reconcile.ts";
import { jobRow } from "../../../../src/control-plane/controllers/job/reconcile.ts";
import { TRACKING } from "../../../../src/control-plane/controllers/job/tracking.ts";
import { replicaSetRow } from "../../../../src/control-plane/controllers/replicaset/reconcile.ts";
import { ownerReference } from "../../../../src/control-plane/controllers/shared/claim.ts";
import { templateData } from "../../../../src/control-plane/controllers/shared/revisions.ts";
import { statefulSetRow } from "../../../../src/control-plane/controllers/statefulset/reconcile.ts";
import type { DaemonSet, Deployment } from "../../../../src/kube/api/index.ts";
import type { ApiObject } from "../../../../src/kube/client/index.ts";
import { deployment, type PodGiven, pod, set, time } from "../objects.ts";
import { type Describe, scripted } from "./scripted.ts";
import { decisions } from "./table.ts";

const labels = { app: "web" };
const object = (kind: string, name: string, more: object = {}): ApiObject => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: "ns", uid: `uid-${name}`, resourceVersion: "1", generation: 1, creationTimestamp: time(900), labels },
  ...more,
});
const withMeta = (one: ApiObject, metadata: object): ApiObject => ({ ...one, metadata: { ...one.metadata, ...metadata } });
const owned = (one: ApiObject, owner: ApiObject): ApiObject => withMeta(one, { ownerReferences: [ownerReference(owner)] });
const deleting = (one: ApiObject): ApiObject => withMeta(one, { deletionTimestamp: time(0), deletionGracePeriodSeconds: 30 });
const writes: Describe = (verb, kind, { metadata }) => (verb === "status" ? verb : `${verb} ${verb === "create" ? kind : metadata.name}`);

const WEB = deployment();
const webSet = (name: string, image: string) => owned(withMeta(set(name, { replicas: 10, image, revision: 1 }), { labels }), WEB);
const rollout = [WEB, webSet("old", "v1")];
const withCollisions: Describe = (verb, kind, one) => ((one as Deployment).status?.collisionCount ? "collision" : writes(verb, kind, one));
decisions("deployment", scripted(deploymentRow, withCollisions), [
  ["rolloutRolling", "all requests succeed", [{ put: rollout }], "create ReplicaSet; update old; status"],
  [
    "sync",
    "it is paused and scaled while its new set is not cached",
    [{ put: rollout }, { put: [deployment({ paused: true, replicas: 20 })] }],
    "create ReplicaSet; update old; status | nothing",
  ],
  [
    "scale",
    "it is scaled to the size of its only active set, where Kubernetes stalls",
    [{ put: [deployment({ replicas: 8 }), owned(withMeta(set("old", { replicas: 8, desired: 10 }), { labels }), WEB)] }],
    "DiffersFromKubernetes; update old; status",
  ],
  ["syncDeployment", "it selects everything", [{ put: [deployment({ selector: {} })] }], "SelectingAll; status"],
  ["syncStatusOnly", "it is being deleted", [{ put: [deleting(WEB)] }], "status"],
  [
    "rollback",
    "it precedes the rollout",
    [{ put: [...rollout, deployment({ annotations: { "deprecated.deployment.rollback.to": "1" } })] }],
    "update web",
  ],
  [
    "getNewReplicaSet",
    "the set is refused",
    [{ put: rollout, refuse: { create: "Forbidden" } }],
    "create ReplicaSet; ReplicaSetCreateError; status; retry",
  ],
  [
    "getNewReplicaSet",
    "its own set is not cached yet",
    [{ put: rollout, refuse: { create: "AlreadyExists" }, server: [webSet("new", "v2")] }],
    "create ReplicaSet",
  ],
  [
    "getNewReplicaSet",
    "another set has the name",
    [{ put: rollout, refuse: { create: "AlreadyExists" }, server: [set("other")] }],
    "create ReplicaSet; collision; retry",
  ],
  [
    "scaleReplicaSet",
    "the cached set is outdated",
    [{ put: rollout, refuse: { update: "Conflict" } }],
    "create ReplicaSet; update old; retry",
  ],
]);

const RS = set("rs");
const A = owned(pod("a"), RS);
const surplus = [set("rs", { replicas: 0 }), A];
decisions("replicaset", scripted(replicaSetRow, writes), [
  ["syncReplicaSet", "its new pod is not cached yet", [{ put: [RS] }, { put: [RS] }], "create Pod; status | status"],
  ["syncReplicaSet", "it is being deleted", [{ put: [deleting(RS)] }], "status"],
  [
    "slowStartBatch",
    "the first pod is refused",
    [{ put: [set("rs", { replicas: 2 })], refuse: { create: "Forbidden" } }, {}],
    "create Pod; FailedCreate; status; retry | create Pod; create Pod; status",
  ],
  [
    "manageReplicas",
    "a deletion is refused",
    [{ put: surplus, refuse: { delete: "Forbidden" } }, {}],
    "delete a; FailedDelete; status; retry | delete a; status",
  ],
  ["manageReplicas", "the pod is already gone", [{ put: surplus, refuse: { delete: "NotFound" } }], "delete a; status"],
  [
    "updateReplicaSetStatus",
    "it conflicts twice",
    [{ put: [set("rs", { has: 0 }), A], refuse: { status: "Conflict" } }],
    "status; status; retry",
  ],
  ["claimPods", "the server has begun to delete the set", [{ put: [RS, pod("a")], server: [deleting(RS)] }], "retry"],
  [
    "updatePod",
    "another owner releases a pod",
    [{ put: [RS, owned(A, WEB)] }, { put: [withMeta(A, { ownerReferences: [] })] }],
    "create Pod; status | patch a",
  ],
  [
    "getIndirectlyRelatedPods",
    "a set without an owner ignores crowded nodes",
    [{ put: [set("rs", { replicas: 2 }), A, owned(pod("b"), RS), owned(pod("c", { node: "n2", restarts: 1 }), RS)] }],
    "delete c; status",
  ],
]);

const DEFAULTS = {
  dnsPolicy: "ClusterFirst",
  restartPolicy: "Always",
  schedulerName: "default-scheduler",
  securityContext: {},
  terminationGracePeriodSeconds: 30,
};
const CONTAINER = {
  name: "c",
  image: "i:1",
  imagePullPolicy: "IfNotPresent",
  resources: {},
  terminationMessagePath: "/end",
  terminationMessagePolicy: "File",
};
const template = { metadata: { labels }, spec: { containers: [CONTAINER], ...DEFAULTS } };
const workload = (kind: string, name: string, spec: object = {}) =>
  object(kind, name, { spec: { selector: { matchLabels: labels }, template, updateStrategy: { type: "OnDelete" }, ...spec } });
const revision = (owner: ApiObject, name = "r2", number = 2, of: object = template) =>
  owned(object("ControllerRevision", name, { revision: number, data: templateData(of) }), owner);

const DS = workload("DaemonSet", "ds");
const DS_CHANGED = withMeta(DS, { generation: 2 });
const daemons = [DS, revision(DS), object("Node", "n1")];
const daemon = owned(pod("a"), DS);
const [failedA, failedB] = [owned(pod("a", { phase: "Failed" }), DS), owned(pod("b", { phase: "Failed" }), DS)];
const withGeneration: Describe = (verb, kind, one) =>
  verb !== "status" ? writes(verb, kind, one) : (one as DaemonSet).status?.observedGeneration === 2 ? "observed" : undefined;
decisions("daemonset", scripted(daemonSetRow, withGeneration), [
  ["syncDaemonSet", "it is being deleted", [{ put: [...daemons, deleting(DS)] }], "nothing"],
  [
    "syncDaemonSet",
    "it changes while its new pod is not cached",
    [{ put: daemons }, { put: [DS_CHANGED] }, { put: [daemon] }],
    "create Pod | nothing | observed",
  ],
  ["syncDaemonSet", "its new pod arrives during a pass", [{ put: daemons }, { put: [DS], during: [daemon] }], "create Pod | nothing"],
  [
    "resolveControllerRef",
    "a pod of an earlier set of its name arrives",
    [{ put: daemons }, { put: [owned(daemon, withMeta(DS, { uid: "earlier" }))] }],
    "create Pod | nothing",
  ],
  ["updatePod", "another owner takes its pod", [{ put: [...daemons, daemon] }, { put: [A] }], "nothing | create Pod"],
  [
    "syncNodes",
    "a pod is refused",
    [{ put: daemons, refuse: { create: "Forbidden" } }, {}],
    "create Pod; FailedCreate; retry | create Pod",
  ],
  [
    "failedPodsBackoffKey",
    "a change of the set ends the backoff",
    [{ put: [...daemons, failedA] }, { put: [failedB, DS_CHANGED], remove: [failedA] }],
    "FailedDaemonPod; delete a | FailedDaemonPod; delete b; observed",
  ],
  [
    "Backoff.GC",
    "a failure of an hour ago does not lengthen the backoff",
    [
      { put: [...daemons, failedA] },
      { put: [failedB], remove: [failedA], waitMs: 3_600_000 },
      { put: [failedA], remove: [failedB], waitMs: 1_000 },
    ],
    "FailedDaemonPod; delete a | FailedDaemonPod; delete b | FailedDaemonPod; delete a",
  ],
  ["constructHistory", "an old revision has the same number", [{ put: [DS, revision(DS), revision(DS, "r1", 2, {})] }], "update r2"],
]);

const statefulSet = (spec: object) => workload("StatefulSet", "db", spec);
const DB = statefulSet({});
const db = (replicas: number, spec: object = {}) => [statefulSet({ replicas, ...spec }), revision(DB)];
const member = (n: number, given: PodGiven = {}) =>
  owned(
    pod(`db-${n}`, {
      ...given,
      labels: { ...labels, "statefulset.kubernetes.io/pod-name": `db-${n}`, "apps.kubernetes.io/pod-index": `${n}` },
    }),
    DB,
  );
const claim = (n: number) => object("PersistentVolumeClaim", `data-db-${n}`);
const withClaims = (policy: object, metadata: object = {}) => ({
  volumeClaimTemplates: [{ metadata: { name: "data", ...metadata }, spec: {} }],
  persistentVolumeClaimRetentionPolicy: policy,
});
const SCALED = withClaims({ whenScaled: "Delete" });
const DELETED = withClaims({ whenDeleted: "Delete" });
const RETAINED = withClaims({});
const PARALLEL = { podManagementPolicy: "Parallel" };
const ofSet = (n: number) => owned(claim(n), DB);
const ofPod = (n: number) => owned(claim(n), member(n));
const secondIsUnready = [member(0), member(1, { ready: false }), member(2)];
const withOwners: Describe = (verb, kind, { metadata: { name, ownerReferences = [], finalizers = [] } }) => {
  const details = kind === "PersistentVolumeClaim" ? [...ownerReferences.map((owner) => `for ${owner.name}`), ...finalizers] : [];
  return verb === "status" ? undefined : [verb, name, ...details].join(" ");
};
decisions("statefulset", scripted(statefulSetRow, withOwners), [
  [
    "EnsureReady",
    "it is scaled down while its last pod is not cached",
    [{ put: [...db(2), member(0)] }, { put: db(0) }, { put: [member(1)] }],
    "create db-1 | nothing | delete db-1",
  ],
  ["EnsureReady", "its deletion of a pod is not cached", [{ put: [...db(0), member(0)] }, { put: db(2) }], "delete db-0 | nothing"],
  [
    "EnsureReady",
    "a new claim is cached last",
    [{ put: db(1, withClaims({ whenDeleted: "Delete" })) }, { put: [member(0)] }, { put: [claim(0)] }],
    "create data-db-0; create db-0 | nothing | update data-db-0 for db",
  ],
  [
    "UpdateStatefulPod",
    "a claim's update is refused while a pod is missing",
    [{ put: [...db(2, RETAINED), member(1), ofSet(1)], refuse: { update: "Forbidden" } }],
    "update data-db-1; FailedUpdate; create data-db-0; create db-0; retry",
  ],
  [
    "UpdateStatefulPod",
    "a claim's update is refused while a pod is to be deleted",
    [{ put: [...db(1, withClaims({ whenDeleted: "Delete" })), member(0), member(1), claim(0)], refuse: { update: "Forbidden" } }, {}],
    "update data-db-0 for db; FailedUpdate; retry | update data-db-0 for db; delete db-1",
  ],
  [
    "UpdatePodClaimForRetentionPolicy",
    "the set's deletion has orphaned a claim, and is not cached",
    [{ put: [...db(1, withClaims({ whenDeleted: "Delete" })), member(0), claim(0)], server: [deleting(DB)] }],
    "retry",
  ],
  [
    "UpdatePodClaimForRetentionPolicy",
    "the set was orphaned and created again during a scale-down",
    [{ put: [...db(0, SCALED), member(0), claim(0)], server: [withMeta(DB, { uid: "next" })] }],
    "retry",
  ],
  [
    "CreateStatefulPod",
    "a cached claim gets its owner in the same pass, which may be the set's last",
    [{ put: [...db(1, withClaims({ whenDeleted: "Delete" })), claim(0)] }],
    "create db-0; update data-db-0 for db",
  ],
  [
    "CreateStatefulPod",
    "the set is deleted meanwhile, which is no failure to create",
    [{ put: [...db(1, withClaims({ whenDeleted: "Delete" })), claim(0)], server: [deleting(DB)] }],
    "create db-0; retry",
  ],
  [
    "DeleteStatefulPod",
    "it is refused",
    [{ put: [...db(0), member(0)], refuse: { delete: "Forbidden" } }, {}],
    "delete db-0; FailedDelete; retry | delete db-0",
  ],
  [
    "CreateStatefulPod",
    "a claim is refused",
    [{ put: db(1, SCALED), refuse: { create: "Forbidden" } }],
    "create data-db-0; FailedCreate; retry",
  ],
  ["createPersistentVolumeClaims", "a claim is being deleted", [{ put: [...db(1, SCALED), deleting(claim(0))] }], "FailedCreate; retry"],
  [
    "getPersistentVolumeClaims",
    "the template has an owner and a finalizer",
    [{ put: db(1, withClaims({}, { finalizers: ["a.dev/keep"], ownerReferences: [ownerReference(WEB)] })) }],
    "create data-db-0 for web a.dev/keep; create db-0",
  ],
  [
    "PodClaimIsStale",
    "a claim still belongs to the former pod",
    [{ put: [...db(1, SCALED), owned(claim(0), member(0))] }, { remove: [claim(0)] }],
    "nothing | create data-db-0; create db-0",
  ],
  [
    "hasUnexpectedController",
    "a claim has another controller",
    [{ put: [...db(1, SCALED), owned(claim(0), WEB)] }],
    "create db-0; ConflictingController",
  ],
  [
    "updateStatefulSet",
    "all condemned pods own their claims before one goes",
    [{ put: [...db(0, SCALED), member(0), member(1), claim(0), claim(1)] }],
    "update data-db-1 for db-1; update data-db-0 for db-0; delete db-1",
  ],
  [
    "updateStatefulSet",
    "a claim cannot be given to its pod",
    [{ put: [...db(0, SCALED), member(0), claim(0)], refuse: { update: "Conflict" } }],
    "update data-db-0 for db-0; retry",
  ],
  [
    "processReplica",
    "a failed pod is wanted again: its claim stays, unlike in Kubernetes",
    [{ put: [...db(1, SCALED), member(0, { phase: "Failed" }), owned(claim(0), member(0))] }],
    "update data-db-0; delete db-0; DiffersFromKubernetes",
  ],
  [
    "processCondemned",
    "a pending pod's claim is being deleted",
    [{ put: [...db(0, withClaims({})), member(0, { phase: "Pending" }), deleting(claim(0))] }],
    "delete db-0",
  ],
  [
    "truncateHistory",
    "it also runs after an error",
    [{ put: [...db(1, { revisionHistoryLimit: 0 }), revision(DB, "r1", 1, {})], refuse: { create: "Forbidden" } }],
    "create db-0; FailedCreate; delete r1; retry",
  ],
  ["truncateHistory", "the limit is negative", [{ put: [...db(0, { revisionHistoryLimit: -1 }), revision(DB, "r1", 1, {})] }], "nothing"],
  [
    "setMatchesLatestExistingRevision",
    "the revision differs only in defaults and empty fields",
    [{ put: [...db(0), revision(DB, "r2", 2, { metadata: { labels, creationTimestamp: null }, spec: { containers: [CONTAINER] } })] }],
    "nothing",
  ],
  [
    "deletePod",
    "a client deletes a pod: its successor does not wait",
    [{ put: [...db(1), member(0), deleting(member(0))], remove: [member(0)] }],
    "create db-0",
  ],
  [
    "deletePod",
    "the controller deletes a pod: its successor does not wait",
    [{ put: [...db(0), member(0)] }, { put: [...db(1), deleting(member(0))], remove: [member(0)] }],
    "delete db-0 | create db-0",
  ],
  [
    "processReplica",
    "claims get their owner only below the first unready pod",
    [{ put: [...db(3, DELETED), ...secondIsUnready, ...[0, 1, 2].map(claim)] }],
    "update data-db-0 for db",
  ],
  [
    "processReplica",
    "with Parallel, an unready pod's claim gets its owner",
    [{ put: [...db(3, { ...DELETED, ...PARALLEL }), ...secondIsUnready, claim(1)] }],
    "update data-db-1 for db",
  ],
  [
    "processReplica",
    "with Parallel, a failed pod's claim gets no owner",
    [{ put: [...db(1, { ...DELETED, ...PARALLEL }), member(0, { phase: "Failed" }), claim(0)] }],
    "delete db-0",
  ],
  [
    "createMissingPersistentVolumeClaims",
    "a pending pod's claim gets its owner",
    [{ put: [...db(1, DELETED), member(0, { phase: "Pending" }), claim(0)] }],
    "update data-db-0 for db",
  ],
  [
    "processReplica",
    "all claims lose their owner, with a warning for each that would keep it in Kubernetes",
    [{ put: [...db(3, RETAINED), ...secondIsUnready, ...[0, 1, 2].map(ofSet)] }],
    "update data-db-0; update data-db-1; update data-db-2; DiffersFromKubernetes; DiffersFromKubernetes",
  ],
  [
    "processReplica",
    "the claims of a missing and of a condemned pod lose their owners behind an unready pod",
    [{ put: [...db(2, RETAINED), member(0, { ready: false }), member(2), ofSet(1), ofPod(2)] }],
    "update data-db-1; update data-db-2; DiffersFromKubernetes; DiffersFromKubernetes",
  ],
  [
    "processReplica",
    "a terminating pod is wanted again: its claim stays, unlike in Kubernetes",
    [{ put: [...db(1, SCALED), deleting(member(0)), ofPod(0)] }],
    "update data-db-0; DiffersFromKubernetes",
  ],
  [
    "processReplica",
    "with Parallel, that claim stays in Kubernetes too",
    [{ put: [...db(1, { ...SCALED, ...PARALLEL }), deleting(member(0)), ofPod(0)] }],
    "update data-db-0",
  ],
  [
    "processReplica",
    "a failed pod stays while its claim cannot be released",
    [{ put: [...db(1, SCALED), member(0, { phase: "Failed" }), ofPod(0)], refuse: { update: "Conflict" } }],
    "update data-db-0; retry",
  ],
  [
    "updateClaimOwnerRefForSetAndPod",
    "a healthy pod is wanted again: its claim returns to the set",
    [{ put: [...db(1, DELETED), member(0), ofPod(0)] }],
    "update data-db-0; update data-db-0 for db",
  ],
  [
    "CreateStatefulPod",
    "a refused pod's claim gets no owner, unlike in Kubernetes",
    [{ put: [...db(1, DELETED), claim(0)], refuse: { create: "Forbidden" } }],
    "create db-0; FailedCreate; DiffersFromKubernetes; retry",
  ],
  [
    "CreateStatefulPod",
    "a refused pod's claim loses its owner",
    [{ put: [...db(1, RETAINED), ofSet(0)], refuse: { create: "Forbidden" } }],
    "update data-db-0; create db-0; FailedCreate; retry",
  ],
  [
    "slowStartBatch",
    "an error ends the pass after its batch",
    [{ put: db(5, PARALLEL), refuse: { "create db-1": "Forbidden" } }],
    "create db-0; create db-1; create db-2; FailedCreate; retry",
  ],
  [
    "slowStartBatch",
    "existing pods keep their places in the batches",
    [{ put: [...db(5, { ...RETAINED, ...PARALLEL }), deleting(member(0, { phase: "Failed" })), deleting(claim(1)), claim(2)] }],
    "FailedCreate; create db-2; retry",
  ],
  [
    "slowStartBatch",
    "a scale-down finishes its batch too",
    [{ put: [...db(0, PARALLEL), ...[0, 1, 2, 3].map((n) => member(n))], refuse: { "delete db-2": "Forbidden" } }],
    "delete db-3; delete db-2; delete db-1; FailedDelete; retry",
  ],
  [
    "runForAll",
    "a refused creation prevents the scale-down",
    [{ put: [...db(1, PARALLEL), member(1)], refuse: { create: "Forbidden" } }],
    "create db-0; FailedCreate; retry",
  ],
]);

const indexedJob = (nameLength: number) => workload("Job", "j".repeat(nameLength), { completionMode: "Indexed", completions: 1 });
const SUSPENDED = workload("Job", "j", {
  suspend: true,
  podReplacementPolicy: "Failed",
  podFailurePolicy: { rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [143] } }] },
});
const stopped = deleting(owned(pod("a"), SUSPENDED));
const exited = (exitCode: number) => ({
  ...stopped,
  status: { phase: "Failed", containerStatuses: [{ name: "c", state: { terminated: { exitCode } } }] },
});
const withPrefix: Describe = (verb, _, { metadata }) => (verb === "create" ? metadata.name.slice(0, -5) : undefined);
decisions("job", scripted(jobRow, withPrefix), [
  ["podGenerateNameWithIndex", "the name just fits", [{ put: [indexedJob(55)] }], `${"j".repeat(55)}-0-`],
  ["podGenerateNameWithIndex", "the name is shortened", [{ put: [indexedJob(59)] }], `${"j".repeat(55)}-0-`],
  [
    "getFailJobMessage",
    "a stopped pod matches, and is gone before the pass",
    [{ put: [SUSPENDED, stopped, exited(143), exited(143)], remove: [exited(143)] }],
    "DiffersFromKubernetes",
  ],
  ["getFailJobMessage", "a stopped pod has another exit code", [{ put: [SUSPENDED, stopped, exited(1)] }], "nothing"],
  [
    "getFailJobMessage",
    "a pod that a user deleted fails the Job here too, so it causes no warning",
    [{ put: [SUSPENDED, withMeta(exited(143), { finalizers: [TRACKING] })] }, { put: [exited(143)] }],
    "nothing | nothing",
  ],
]);
