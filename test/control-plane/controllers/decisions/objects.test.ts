import { plan as planNeeds } from "../../../../src/control-plane/controllers/disruption/plan.ts";
import { plan as planOwnClaims } from "../../../../src/control-plane/controllers/ephemeralvolume/plan.ts";
import { type OwnerState, plan as planOwned } from "../../../../src/control-plane/controllers/gc/plan.ts";
import { plan as planQuota } from "../../../../src/control-plane/controllers/resourcequota/plan.ts";
import { plan as planAccounts } from "../../../../src/control-plane/controllers/serviceaccount/plan.ts";
import { leftMs } from "../../../../src/control-plane/controllers/ttlafterfinished/plan.ts";
import { plan as planProtection } from "../../../../src/control-plane/controllers/volumeprotection/plan.ts";
import type {
  ApiObject,
  Draft,
  Job,
  Namespace,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ResourceQuota,
} from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { NOW, pod, time } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface Budget {
  readonly spec: Draft<NonNullable<PodDisruptionBudget["spec"]>>;
  readonly pods: readonly Pod[];
  /** What the pods' controllers want. */
  readonly scale?: number;
  /** Names of pods, and seconds since their eviction. */
  readonly evicted?: Readonly<Record<string, number>>;
}
function budget({ spec, pods, scale = 0, evicted = {} }: Budget): string {
  const disruptedPods = Object.fromEntries(Object.entries(evicted).map(([name, ago]) => [name, time(ago)]));
  const of = stored<PodDisruptionBudget>({ metadata: { name: "b" }, spec, status: { disruptedPods } });
  const { status, notDeleted } = planNeeds(of, { pods, scale, nowMs: NOW, now: time(0) });
  return words(
    `${status?.disruptionsAllowed} may go`,
    `${status?.currentHealthy} of ${status?.desiredHealthy} are healthy`,
    notDeleted.length > 0 && `not deleted: ${notDeleted.map((p) => p.metadata.name).join(" ")}`,
  );
}
const four = ["a", "b", "c", "d"].map((name) => pod(name));
decisions("disruption", budget, [
  ["getExpectedPodCount", "a number must stay", { spec: { minAvailable: 3 }, pods: four }, "1 may go; 4 of 3 are healthy"],
  [
    "getExpectedPodCount",
    "a share must stay: of what the controllers want, rounded up",
    { spec: { minAvailable: "30%" }, pods: four, scale: 5 },
    "2 may go; 4 of 2 are healthy",
  ],
  [
    "getExpectedPodCount",
    "a share may be missing, rounded up",
    { spec: { maxUnavailable: "30%" }, pods: four, scale: 4 },
    "2 may go; 4 of 2 are healthy",
  ],
  [
    "getExpectedPodCount",
    "more may be missing than there are",
    { spec: { maxUnavailable: 9 }, pods: four, scale: 4 },
    "4 may go; 4 of 0 are healthy",
  ],
  ["getExpectedPodCount", "it says neither", { spec: {}, pods: four }, "0 may go; 4 of 0 are healthy"],
  [
    "countHealthyPods",
    "pods that end or are not ready do not count",
    { spec: { minAvailable: 1 }, pods: [pod("a"), pod("b", { ready: false }), pod("c", { deleting: true })] },
    "0 may go; 1 of 1 are healthy",
  ],
  [
    "buildDisruptedPodMap",
    "a pod was evicted, and its end is not seen yet",
    { spec: { minAvailable: 1 }, pods: four, evicted: { a: 5 } },
    "2 may go; 3 of 1 are healthy",
  ],
  [
    "buildDisruptedPodMap",
    "a pod was evicted long ago and lives",
    { spec: { minAvailable: 1 }, pods: four, evicted: { a: 121 } },
    "3 may go; 4 of 1 are healthy; not deleted: a",
  ],
  ["updatePdbStatus", "no pod is selected", { spec: { minAvailable: 0 }, pods: [] }, "0 may go; 0 of 0 are healthy"],
]);

interface Owned {
  readonly owners: readonly OwnerState[];
  readonly finalizers?: readonly string[];
  readonly hasDependents?: boolean;
  readonly dependentWaits?: boolean;
}
function owned({ owners, finalizers = [], hasDependents = false, dependentWaits = false }: Owned): string {
  const object = stored<ApiObject>({ metadata: { name: "x", finalizers } });
  const references = owners.map((state, i) => ({
    state,
    reference: { apiVersion: "v1", kind: "ConfigMap", name: `o${i}`, uid: `o${i}`, blockOwnerDeletion: true },
  }));
  const action = planOwned({ object, owners: references, hasDependents, dependentWaits });
  if (action.kind === "setOwners") return `keeps ${action.owners.map((o) => o.name).join(" ")}`;
  return action.kind === "none" ? "stays" : words(`goes, ${action.policy}`, action.unblock !== undefined && "holds nothing back");
}
decisions("gc", owned, [
  ["attemptToDeleteItem", "it has no owner", { owners: [] }, "stays"],
  ["attemptToDeleteItem", "its owner lives", { owners: ["solid"] }, "stays"],
  ["attemptToDeleteItem", "one of its owners is gone, one goes", { owners: ["dangling", "solid", "waiting"] }, "keeps o1"],
  ["attemptToDeleteItem", "all owners are gone", { owners: ["dangling", "dangling"] }, "goes, Background"],
  [
    "attemptToDeleteItem",
    "its owner waits for it, and it has dependents",
    { owners: ["waiting"], hasDependents: true },
    "goes, Foreground",
  ],
  [
    "attemptToDeleteItem",
    "its owner waits for it, and a dependent for its own: a circle",
    { owners: ["waiting"], hasDependents: true, dependentWaits: true },
    "goes, Foreground; holds nothing back",
  ],
  ["attemptToDeleteItem", "its owner waits for it alone", { owners: ["waiting"] }, "goes, Background"],
  ["attemptToDeleteItem", "it was to leave its dependents", { owners: ["dangling"], finalizers: ["orphan"] }, "goes, Orphan"],
  [
    "attemptToDeleteItem",
    "it was to wait for its dependents",
    { owners: ["dangling"], finalizers: ["foregroundDeletion"] },
    "goes, Foreground",
  ],
]);

interface Quota {
  readonly hard: Readonly<Record<string, string>>;
  readonly scopes?: readonly string[];
  readonly pods?: readonly Pod[];
  readonly used?: Readonly<Record<string, string>>;
}
function quota({ hard, scopes, pods = [], used }: Quota): string {
  const of = stored<ResourceQuota>({
    metadata: { name: "q" },
    spec: { hard, ...(scopes && { scopes }) },
    ...(used && { status: { hard, used } }),
  } as never);
  const status = planQuota(of, [{ of: { group: "", resource: "pods" }, objects: pods }], NOW);
  return status === undefined ? "nothing" : words(...Object.entries(status.used ?? {}).map(([name, amount]) => `${name} ${amount}`));
}
const asking = (name: string, cpu: string, more: object = {}): Pod =>
  stored<Pod>({ ...pod(name), spec: { containers: [{ name: "c", resources: { requests: { cpu }, limits: { cpu } } }], ...more } });
const idle = stored<Pod>({ ...pod("b"), status: { phase: "Running", qosClass: "BestEffort" } });
decisions("resourcequota", quota, [
  [
    "syncResourceQuota",
    "pods and what they ask for",
    { hard: { pods: "9", "requests.cpu": "2" }, pods: [asking("a", "100m"), asking("b", "1")] },
    "pods 2; requests.cpu 1100m",
  ],
  [
    "syncResourceQuota",
    "a pod that is over",
    { hard: { pods: "9", "count/pods": "9" }, pods: [pod("a", { phase: "Succeeded" })] },
    "pods 0; count/pods 1",
  ],
  ["syncResourceQuota", "it is counted already", { hard: { pods: "9" }, pods: [pod("a")], used: { pods: "1" } }, "nothing"],
  [
    "syncResourceQuota",
    "what it cannot count stays as it was",
    { hard: { "count/widgets.example.com": "9", pods: "9" }, used: { "count/widgets.example.com": "4", pods: "3" } },
    "count/widgets.example.com 4; pods 0",
  ],
  [
    "podMatchesScopeFunc",
    "pods that ask for nothing",
    { hard: { pods: "9" }, scopes: ["BestEffort"], pods: [asking("a", "1"), idle] },
    "pods 1",
  ],
  [
    "podMatchesScopeFunc",
    "pods with a deadline",
    { hard: { pods: "9" }, scopes: ["Terminating"], pods: [asking("a", "1", { activeDeadlineSeconds: 5 }), pod("b")] },
    "pods 1",
  ],
]);

interface OwnClaim {
  readonly volumes: readonly object[];
  /** The owner of the claim that is there. */
  readonly claimOf?: string;
}
function ownClaims({ volumes, claimOf }: OwnClaim): string {
  const of = stored<Pod>({ metadata: { name: "p", namespace: "ns", uid: "up" }, spec: { containers: [], volumes } } as never);
  const ownerReferences = claimOf === "" ? [] : [{ apiVersion: "v1", kind: "Pod", name: "x", uid: claimOf ?? "", controller: true }];
  const there = stored<PersistentVolumeClaim>({ metadata: { name: "p-v", ownerReferences } });
  const actions = planOwnClaims(of, () => (claimOf === undefined ? undefined : there));
  return words(...actions.map((a) => ("fault" in a ? "refuses another's" : `make ${a.create.metadata.name}`)));
}
const ephemeral = { name: "v", ephemeral: { volumeClaimTemplate: { spec: {} } } };
decisions("ephemeralvolume", ownClaims, [
  ["handleVolume", "no claim yet", { volumes: [ephemeral, { name: "e", emptyDir: {} }] }, "make p-v"],
  ["handleVolume", "its claim is there", { volumes: [ephemeral], claimOf: "up" }, "nothing"],
  ["PVCIsForPod", "the claim of the name is another pod's", { volumes: [ephemeral], claimOf: "uq" }, "refuses another's"],
  ["PVCIsForPod", "the claim of the name is nobody's", { volumes: [ephemeral], claimOf: "" }, "refuses another's"],
]);

interface Finished {
  readonly ttl?: number;
  readonly endedAgo?: number;
  readonly isDeleted?: boolean;
}
function expire({ ttl, endedAgo, isDeleted = false }: Finished): string {
  const conditions = endedAgo === undefined ? [] : [{ type: "Complete", status: "True", lastTransitionTime: time(endedAgo) }];
  const metadata = { name: "j", ...(isDeleted && { deletionTimestamp: time(1) }) };
  const ms = leftMs(
    stored<Job>({ metadata, spec: { ...(ttl !== undefined && { ttlSecondsAfterFinished: ttl }) }, status: { conditions } } as never),
    NOW,
  );
  return ms === undefined ? "stays" : ms === 0 ? "goes" : `goes in ${ms / 1_000} s`;
}
decisions("ttlafterfinished", expire, [
  ["needsCleanup", "it has no such time", { endedAgo: 5 }, "stays"],
  ["needsCleanup", "it still runs", { ttl: 5 }, "stays"],
  ["processTTL", "its time is not over", { ttl: 9, endedAgo: 5 }, "goes in 4 s"],
  ["processTTL", "its time is over", { ttl: 5, endedAgo: 5 }, "goes"],
  ["processJob", "it is being deleted", { ttl: 5, endedAgo: 5, isDeleted: true }, "stays"],
]);

interface Protected {
  readonly isDeleted?: boolean;
  readonly isHeld?: boolean;
  readonly isUsed?: boolean;
}
function protect({ isDeleted = false, isHeld = false, isUsed = false }: Protected): string {
  const metadata = { name: "c", finalizers: isHeld ? ["hold", "other"] : ["other"], ...(isDeleted && { deletionTimestamp: time(1) }) };
  const after = planProtection(stored<ApiObject>({ metadata }), "hold", () => isUsed);
  return after === undefined ? "nothing" : after.join(" ");
}
decisions("volumeprotection", protect, [
  ["processPVC", "it lives without protection", {}, "other hold"],
  ["processPVC", "it lives and is protected", { isHeld: true }, "nothing"],
  ["processPVC", "it is deleted and used", { isHeld: true, isDeleted: true, isUsed: true }, "nothing"],
  ["processPVC", "it is deleted and not used", { isHeld: true, isDeleted: true }, "other"],
  ["processPVC", "it is deleted and was let go", { isDeleted: true }, "nothing"],
]);

interface Homed {
  readonly phase?: "Active" | "Terminating";
  readonly there?: readonly string[];
}
const accounts = ({ phase, there = [] }: Homed): string =>
  words(
    ...planAccounts(phase && stored<Namespace>({ metadata: { name: "n" }, status: { phase } }), new Set(there)).map(
      (name) => `make ${name}`,
    ),
  );
decisions("serviceaccount", accounts, [
  ["syncNamespace", "a new namespace", { phase: "Active" }, "make default"],
  ["syncNamespace", "it is there", { phase: "Active", there: ["default"] }, "nothing"],
  ["syncNamespace", "the namespace goes", { phase: "Terminating" }, "nothing"],
  ["syncNamespace", "the namespace is gone", {}, "nothing"],
]);
