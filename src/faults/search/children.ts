import type { ClientEvent } from "../table/index.js";
import { type Baseline, selectReconcileWrites, toSnapshotId } from "./baseline.js";
import { flattenFields, parseItem } from "./fields.js";
import { type Action, type Difference, type Finding, type Item, idOf, type Phase, type Plan, type Snapshot } from "./types.js";

// Generates the fault plans with which `trimast try` checks that a controller repairs its children (the objects and pods
// that it creates). A plan deletes or edits a child, or keeps pods pending. Plans are derived from the baseline, which
// records the user's test steps without faults. In a plan's description, "it" is the controller.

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
const findReadyField = (item: Item): readonly [string, string] | undefined =>
  [...flattenFields(item, (uid) => uid)].find(([path, value]) => path.startsWith("status.") && READY_VALUES[path]?.includes(value));

/** A controller need not recreate these: a volume's data is lost, and a Job has already run. Pods have their own plans. */
const RESOURCES_NOT_RECREATED = ["persistentvolumeclaims", "jobs.batch", "pods"];
const OWNER_DEPTH_MAX = 5;

/** Returns the item followed by its chain of owners. */
function findOwnerChain(item: Item, snapshot: Snapshot, depth = 0): readonly Item[] {
  const uid = depth < OWNER_DEPTH_MAX ? parseBody(item).metadata?.ownerReferences?.[0]?.uid : undefined;
  const owner = uid && [...snapshot.values()].find((other) => other.text.includes(uid) && parseBody(other).metadata?.uid === uid);
  return [item, ...(owner ? findOwnerChain(owner, snapshot, depth + 1) : [])];
}

/**
 * Returns the IDs of the objects that the controller created. Server-side apply creates with a patch, so any write of a
 * whole owned object counts.
 */
function idsCreatedBy(events: readonly ClientEvent[], snapshot: Snapshot): ReadonlySet<string> {
  const hasOwner = (item: Item | undefined): boolean => item !== undefined && parseBody(item).metadata?.ownerReferences !== undefined;
  const writes = selectReconcileWrites(events, new Set()).filter(({ side, subresource }) => side === "api" && subresource === "");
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
    return ownerChain.some((one) => createdIds.has(idOf(one))) && !ownerChain.some(({ resource }) => resource === "jobs.batch");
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
  // Data with a random part is typically written only once. The value "edit" is also valid base64.
  if (immutable || keys[0] === undefined || keys.some((key) => rules.isMasked(idOf(item), `data.${key}`))) return undefined;
  return { path: ["data", keys[0]], value: "edit" };
}

/**
 * Returns plans that delete or edit one child of each kind. Only kinds that the controller watches are tested, because
 * it cannot notice damage to others.
 */
function driftPlans(baseline: Baseline): readonly Plan[] {
  const {
    runs: [run = []],
    checkpoints,
    rules,
  } = baseline;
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
      const [id, edit, before] = [idOf(item), chooseEdit(item, baseline), step + 1];
      const deleted: Plan = { kind: "child-deleted", text: `its ${id} is deleted`, actions: [{ before, do: "delete child", id }] };
      if (edit === undefined) return [deleted];
      const text = `${edit.path.join(".")} of its ${id} is edited`;
      return [deleted, { kind: "child-edited", text, actions: [{ before, do: "edit child", id, ...edit }] }];
    });
}

/**
 * Returns whether the object's status claims that all its pods are ready. `Available` and `Running` do not count,
 * because they also hold with fewer pods, as for a Deployment during a rollout.
 */
const reportsAllPodsReady = (item: Item | undefined): boolean =>
  item !== undefined &&
  [...flattenFields(item, (uid) => uid)].some(
    ([path, value]) => READY_VALUES[path]?.includes(value) && value !== "Running" && !path.includes("Available"),
  );

/**
 * Returns a plan that keeps the pods which this step adds pending, to check that their owners do not report readiness
 * early.
 */
function pendingPodsPlan({ runs: [run = []], rules, locks }: Baseline, step: number): Plan | undefined {
  const podsAt = (stepIndex: number) => findRunningPods(eventsUntil(run, stepIndex), run[stepIndex]?.snapshot ?? new Map());
  const [{ snapshot = new Map<string, Item>() } = {}, before] = [run[step], run[step - 1]?.snapshot];
  const [pods, events] = [podsAt(step), eventsUntil(run, step)];
  const added = pods.filter((pod) => !before?.has(idOf(pod)));
  if (before === undefined || added.length === 0) return undefined;
  const areFirstPods = podsAt(step - 1).length === 0;
  const isReady = (item: Item | undefined): boolean => item !== undefined && findReadyField(item) !== undefined;
  const createdIds = idsCreatedBy(events, snapshot);
  const written = new Set(selectReconcileWrites(events, locks).map((write) => toSnapshotId(write, write.name)));
  const ownerIds = added.flatMap((pod) => findOwnerChain(pod, snapshot).map(idOf));
  const becameReady = (id: string): boolean => isReady(snapshot.get(id)) && !isReady(before.get(id));
  const candidates = [...written].filter(
    (id) => rules.isStableId(id) && !createdIds.has(id) && (areFirstPods ? becameReady(id) : reportsAllPodsReady(snapshot.get(id))),
  );
  // Check the objects that own the new pods. A single candidate is assumed to own them even without an owner reference.
  const owners = candidates.filter((id) => candidates.length === 1 || ownerIds.includes(id));
  return {
    kind: "pod-unready",
    text: `its ${areFirstPods ? "" : "new "}pods stay pending during step ${step}`,
    actions: [
      { before: step, do: "cordon" },
      { after: step, do: "uncordon", owners, ...(!areFirstPods && { pods: pods.length }) },
    ],
  };
}
const eventsUntil = (run: readonly Phase[], step: number): readonly ClientEvent[] => run.slice(0, step + 1).flatMap(({ events }) => events);

function podPlans(baseline: Baseline): readonly Plan[] {
  const [run = []] = baseline.runs;
  const step = run.findIndex(({ events, snapshot }) => findRunningPods(events, snapshot).length > 0);
  const phase = run[step];
  if (phase === undefined) return [];
  const unready = [...run.keys()].flatMap((stepIndex) => pendingPodsPlan(baseline, stepIndex) ?? []);
  const createdIds = idsCreatedBy(phase.events, phase.snapshot);
  const watchesPods = baseline.checkpoints[step]?.watches.some(({ resource }) => resource === "pods");
  // A controller that creates pods directly but does not watch them cannot notice that one has failed.
  if (findRunningPods(phase.events, phase.snapshot).some((pod) => createdIds.has(idOf(pod))) && !watchesPods) return unready;
  return [
    ...unready,
    { kind: "pod-fails", text: "one of its pods fails", actions: [{ before: step + 1, do: "fail pod" }] },
    { kind: "pod-evicted", text: "one of its pods is evicted", actions: [{ before: step + 1, do: "evict pod" }] },
  ];
}

/** Returns no plans for a controller that exits when its work is done (`isJob`), because it is not there to repair anything. */
export const childPlans = (baseline: Baseline): readonly Plan[] => (baseline.isJob ? [] : [...podPlans(baseline), ...driftPlans(baseline)]);

/** Checks that none of these owners reports readiness while fewer than `pods` of the controller's pods are running. */
export function checkEarlyReadiness(
  { owners, pods = 1 }: { readonly owners: readonly string[]; readonly pods?: number },
  events: readonly ClientEvent[],
  snapshot: Snapshot,
): Finding | undefined {
  const running = findRunningPods(events, snapshot).length;
  const runningText = running === 0 ? "no pod runs" : `only ${running} of ${pods} run`;
  const differences = owners.flatMap((object) => {
    const item = snapshot.get(object);
    const field = item && (running === 0 || reportsAllPodsReady(item)) ? findReadyField(item) : undefined;
    return field === undefined
      ? []
      : [
          {
            object,
            path: field[0],
            expected: `${field[1]}, and its pods run`,
            actual: `${field[1]}, and ${runningText}`,
            breaksRule: true as const,
          },
        ];
  });
  if (differences.length === 0 || running >= pods) return undefined;
  return { kind: "state", text: `it reports readiness before ${running === 0 ? "any of its pods runs" : "its new pods run"}`, differences };
}

/**
 * Returns whether a difference shows that the damage was not repaired: something is still missing, edited or unready.
 * Other differences are side effects of a repair, such as counters, new random values and the PVC of a removed replica.
 */
export const isUnrepaired = (damage: Action, { object, path, isMissing }: Difference): boolean =>
  isMissing === true ||
  Object.hasOwn(READY_VALUES, path) ||
  (damage.do === "edit child" && object === damage.id && path === damage.path.join("."));
