import type { ClientEvent } from "../table/index.js";
import { type Baseline, selectReconcileWrites, toSnapshotId } from "./baseline.js";
import { flattenFields, parseItem } from "./fields.js";
import { type Action, type Difference, type Finding, type Item, idOf, type Phase, type Plan, type Snapshot } from "./types.js";

// Generates the fault plans with which `trimast try` checks that a controller repairs its children (the objects and pods that it
// creates). A plan either damages a child, by deleting, editing or failing it, or keeps new pods pending. The `text` of a plan or
// finding is shown in the report about that controller, so "its pods" means the controller's pods.
//
// Plans are derived from the `Baseline`, which records several runs of the user's test steps without faults. Only the first run is
// used here. A run is an array with one `Phase` for each step, where step 0 is the controller's startup. A phase holds the controller's
// requests during that step (`events`), and the cluster's state after it (`snapshot`). A snapshot maps IDs such as
// "deployments.apps/default/web" to items, which are API objects or plain etcd keys.
//
// Each action of a plan runs `before` or `after` the step with the given number.

interface ObjectBody {
  readonly apiVersion?: string;
  readonly immutable?: boolean;
  readonly metadata?: { readonly uid?: string; readonly ownerReferences?: readonly { readonly uid: string }[] };
  readonly spec?: { readonly replicas?: unknown };
  readonly data?: Readonly<Record<string, string>>;
}
/** Parses an API object. An item without a resource is a plain etcd key, which has none of these fields. */
export const parseBody = (item: Item): ObjectBody => (item.resource === "" ? {} : (parseItem(item) as ObjectBody));

/** Objects commonly report readiness with these fields and values. */
const READY_VALUES: Readonly<Record<string, readonly string[]>> = {
  "status.conditions[Ready].status": ["True"],
  "status.conditions[Available].status": ["True"],
  "status.ready": ["true"],
  "status.phase": ["Ready", "Running"],
  "status.state": ["Ready", "ready", "Running"],
};
/** Keeps UIDs as they are when `flattenFields` converts an item to pairs of field path and value. */
const keepUid = (uid: string): string => uid;
/** Returns the path and value of the first field that reports the item as ready, if there is one. */
const findReadyField = (item: Item): readonly [string, string] | undefined =>
  [...flattenFields(item, keepUid)].find(([path, value]) => path.startsWith("status.") && READY_VALUES[path]?.includes(value));

/**
 * A controller need not recreate deleted objects of these types: a new PVC would not bring the data back, and a Job has already run.
 * Pods are tested separately, by `podPlans`.
 */
const RESOURCES_NOT_RECREATED = ["persistentvolumeclaims", "jobs.batch", "pods"];
const OWNER_DEPTH_MAX = 5;

/** Returns the item followed by its chain of owners. */
function findOwnerChain(item: Item, snapshot: Snapshot, depth = 0): readonly Item[] {
  const uid = depth < OWNER_DEPTH_MAX ? parseBody(item).metadata?.ownerReferences?.[0]?.uid : undefined;
  const owner = uid && [...snapshot.values()].find((other) => other.text.includes(uid) && parseBody(other).metadata?.uid === uid);
  return [item, ...(owner ? findOwnerChain(owner, snapshot, depth + 1) : [])];
}

/**
 * Returns the IDs of the objects that the controller created. Server-side apply creates objects with a patch request, so a patch also
 * counts as a creation if the object has an owner reference and is not a pod.
 */
function idsCreatedBy(events: readonly ClientEvent[], snapshot: Snapshot): ReadonlySet<string> {
  const hasOwner = (item: Item | undefined): boolean => item !== undefined && parseBody(item).metadata?.ownerReferences !== undefined;
  // `selectReconcileWrites` returns the successful writes, except those to Leases, Events and the given IDs. Of these, keep the writes
  // that went to the Kubernetes API (`side` is "api") rather than directly to etcd. `write.changed` lists the objects that were written.
  const noExcludedIds = new Set<string>();
  const writes = selectReconcileWrites(events, noExcludedIds).filter(({ side, subresource }) => side === "api" && subresource === "");
  return new Set(
    writes.flatMap((write) =>
      write.changed
        .map(({ name }) => toSnapshotId(write, name))
        .filter((id) => write.verb === "create" || (write.verb === "patch" && write.resource !== "pods" && hasOwner(snapshot.get(id)))),
    ),
  );
}

/** Returns the running pods that the controller created, directly or through another controller. */
export function findRunningPods(events: readonly ClientEvent[], snapshot: Snapshot): readonly Item[] {
  const createdIds = idsCreatedBy(events, snapshot);
  return [...snapshot.values()].filter((item) => {
    const ownerChain = item.resource === "pods" && findReadyField(item) !== undefined ? findOwnerChain(item, snapshot) : [];
    return (
      ownerChain.some((podOrOwner) => createdIds.has(idOf(podOrOwner))) && !ownerChain.some(({ resource }) => resource === "jobs.batch")
    );
  });
}

/**
 * Chooses a field of the child and a new value that its controller should revert. Returns undefined if there is no such
 * field.
 */
function chooseEdit(item: Item, { rules }: Baseline): Pick<Extract<Action, { readonly do: "edit child" }>, "path" | "value"> | undefined {
  const { spec, data = {}, immutable } = parseBody(item);
  if (typeof spec?.replicas === "number") return { path: ["spec", "replicas"], value: spec.replicas + 1 };
  const keys = Object.keys(data);
  // A masked field is one that varies between the baseline runs, such as a generated password. Controllers typically write such data
  // only once and do not restore it, so it is not edited. The new value "edit" is valid base64, so that it also works for a Secret.
  if (immutable || keys[0] === undefined || keys.some((key) => rules.isMasked(idOf(item), `data.${key}`))) return undefined;
  return { path: ["data", keys[0]], value: "edit" };
}

/**
 * Returns plans that delete or edit one child of each resource type. Only types that the controller watches are tested, because
 * it cannot notice damage to others.
 */
function driftPlans(baseline: Baseline): readonly Plan[] {
  const {
    runs: [run = []],
    checkpoints,
    rules,
  } = baseline;
  // Collect the owned objects that each step creates. A plan can only refer to an object with a stable ID, which is the same in every
  // run. `checkpoints[step].watches` lists the watches that the controller had open after that step in all baseline runs.
  const children = run.flatMap(({ events, snapshot }, step) =>
    [...idsCreatedBy(events, snapshot)]
      .flatMap((id) => (rules.isStableId(id) && !run[step - 1]?.snapshot.has(id) ? (snapshot.get(id) ?? []) : []))
      .filter((item) => parseBody(item).metadata?.ownerReferences !== undefined && !RESOURCES_NOT_RECREATED.includes(item.resource))
      .filter((item) => checkpoints[step]?.watches.some(({ resource }) => resource === item.resource))
      .map((item) => ({ item, step })),
  );
  return children
    .filter(({ item }, i) => children.findIndex((other) => other.item.resource === item.resource) === i)
    .flatMap(({ item, step }): readonly Plan[] => {
      const id = idOf(item);
      const edit = chooseEdit(item, baseline);
      const nextStep = step + 1;
      const deleted: Plan = {
        kind: "child-deleted",
        text: `its ${id} is deleted`,
        actions: [{ before: nextStep, do: "delete child", id }],
      };
      if (edit === undefined) return [deleted];
      const text = `${edit.path.join(".")} of its ${id} is edited`;
      return [deleted, { kind: "child-edited", text, actions: [{ before: nextStep, do: "edit child", id, ...edit }] }];
    });
}

/**
 * Returns whether the object's status claims that all its pods are ready. `Available` and `Running` do not count,
 * because they also hold with fewer pods, as for a Deployment during a rollout.
 */
const reportsAllPodsReady = (item: Item | undefined): boolean =>
  item !== undefined &&
  [...flattenFields(item, keepUid)].some(
    ([path, value]) => READY_VALUES[path]?.includes(value) && value !== "Running" && !path.includes("Available"),
  );

/**
 * Returns a plan that cordons the nodes during this step, so that the step's new pods stay pending. The plan checks that the owners
 * of those pods do not report readiness early. Returns undefined for step 0, and for a step that adds no pods.
 */
function pendingPodsPlan({ runs: [run = []], rules, bookkeepingIds }: Baseline, step: number): Plan | undefined {
  const podsAt = (stepIndex: number) => findRunningPods(eventsUntil(run, stepIndex), run[stepIndex]?.snapshot ?? new Map());
  const snapshot: Snapshot = run[step]?.snapshot ?? new Map();
  const previousSnapshot = run[step - 1]?.snapshot;
  const events = eventsUntil(run, step);
  const runningPods = podsAt(step);
  const addedPods = runningPods.filter((pod) => !previousSnapshot?.has(idOf(pod)));
  if (previousSnapshot === undefined || addedPods.length === 0) return undefined;
  const areFirstPods = podsAt(step - 1).length === 0;
  const isReady = (item: Item | undefined): boolean => item !== undefined && findReadyField(item) !== undefined;
  const createdIds = idsCreatedBy(events, snapshot);
  // Writes to bookkeeping objects, such as leader election locks, are not part of reconciliation.
  const writtenIds = new Set(selectReconcileWrites(events, bookkeepingIds).map((write) => toSnapshotId(write, write.name)));
  const ownerIds = addedPods.flatMap((pod) => findOwnerChain(pod, snapshot).map(idOf));
  const becameReady = (id: string): boolean => isReady(snapshot.get(id)) && !isReady(previousSnapshot.get(id));
  // Find the objects on which the controller reports readiness, typically the user's custom resources: the controller writes to them
  // but did not create them. If this step starts the first pods, select the objects that became ready during the step. If pods were
  // already running, select the objects whose status says that all pods are ready.
  const readinessReporterIds = [...writtenIds].filter(
    (id) => rules.isStableId(id) && !createdIds.has(id) && (areFirstPods ? becameReady(id) : reportsAllPodsReady(snapshot.get(id))),
  );
  // Keep those that own the new pods. If there is only one such object, it is assumed to own them even without an owner reference.
  const owners = readinessReporterIds.filter((id) => readinessReporterIds.length === 1 || ownerIds.includes(id));
  return {
    kind: "pod-unready",
    text: `its ${areFirstPods ? "" : "new "}pods stay pending during step ${step}`,
    actions: [
      { before: step, do: "cordon" },
      // Before it uncordons the nodes, this action calls `checkEarlyReadiness`. `pods` is the number of pods that must be running before
      // the owners may report readiness. It defaults to 1.
      { after: step, do: "uncordon", owners, ...(!areFirstPods && { pods: runningPods.length }) },
    ],
  };
}
const eventsUntil = (run: readonly Phase[], step: number): readonly ClientEvent[] => run.slice(0, step + 1).flatMap(({ events }) => events);

/** Returns the plans that keep pods pending, and plans that fail or evict a pod after the first step that creates running pods. */
function podPlans(baseline: Baseline): readonly Plan[] {
  const [run = []] = baseline.runs;
  const step = run.findIndex(({ events, snapshot }) => findRunningPods(events, snapshot).length > 0);
  const phase = run[step];
  if (phase === undefined) return [];
  const pendingPlans = [...run.keys()].flatMap((stepIndex) => pendingPodsPlan(baseline, stepIndex) ?? []);
  const createdIds = idsCreatedBy(phase.events, phase.snapshot);
  const watchesPods = baseline.checkpoints[step]?.watches.some(({ resource }) => resource === "pods");
  // A controller that creates pods directly but does not watch them cannot notice that one has failed.
  if (findRunningPods(phase.events, phase.snapshot).some((pod) => createdIds.has(idOf(pod))) && !watchesPods) return pendingPlans;
  return [
    ...pendingPlans,
    { kind: "pod-fails", text: "one of its pods fails", actions: [{ before: step + 1, do: "fail pod" }] },
    { kind: "pod-evicted", text: "one of its pods is evicted", actions: [{ before: step + 1, do: "evict pod" }] },
  ];
}

/** Returns no plans for a controller that exits when its work is done (`isJob`), because it is not there to repair anything. */
export const childPlans = (baseline: Baseline): readonly Plan[] => (baseline.isJob ? [] : [...podPlans(baseline), ...driftPlans(baseline)]);

/** Checks that none of these owners reports readiness while fewer than `requiredPodCount` of the controller's pods are running. */
export function checkEarlyReadiness(
  { owners, pods: requiredPodCount = 1 }: { readonly owners: readonly string[]; readonly pods?: number },
  events: readonly ClientEvent[],
  snapshot: Snapshot,
): Finding | undefined {
  const runningCount = findRunningPods(events, snapshot).length;
  const runningText = runningCount === 0 ? "no pod runs" : `only ${runningCount} of ${requiredPodCount} run`;
  const differences = owners.flatMap((object) => {
    const item = snapshot.get(object);
    const field = item && (runningCount === 0 || reportsAllPodsReady(item)) ? findReadyField(item) : undefined;
    if (field === undefined) return [];
    const [path, value] = field;
    // `object` is the owner's ID. `breaksRule` makes this count as a bug in the controller. Without it, a mere difference in field values
    // could be attributed to a race that also occurs without faults.
    return [{ object, path, expected: `${value}, and its pods run`, actual: `${value}, and ${runningText}`, breaksRule: true as const }];
  });
  if (differences.length === 0 || runningCount >= requiredPodCount) return undefined;
  return {
    kind: "state",
    text: `it reports readiness before ${runningCount === 0 ? "any of its pods runs" : "its new pods run"}`,
    differences,
  };
}

/**
 * Returns whether a difference from the baseline shows that the controller did not repair the effect of the `damage` action:
 * something is still missing, edited or unready.
 * Other differences are side effects of a repair, such as counters, new random values and the PVC of a removed replica.
 */
export const isUnrepaired = (damage: Action, { object, path, isMissing }: Difference): boolean =>
  isMissing === true ||
  Object.hasOwn(READY_VALUES, path) ||
  (damage.do === "edit child" && object === damage.id && path === damage.path.join("."));
