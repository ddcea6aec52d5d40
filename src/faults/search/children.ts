import type { ClientEvent } from "../table/index.js";
import { fieldsOf, parsed } from "./fields.js";
import { type Reference, workOf, writtenId } from "./reference.js";
import { type Action, type Difference, type Finding, type Item, idOf, type Plan, type Snapshot } from "./types.js";

interface Body {
  readonly apiVersion?: string;
  readonly immutable?: boolean;
  readonly metadata?: { readonly uid?: string; readonly ownerReferences?: readonly { readonly uid: string }[] };
  readonly spec?: { readonly replicas?: unknown };
  readonly data?: Readonly<Record<string, string>>;
}
export const bodyOf = (item: Item): Body => (item.resource === "" ? {} : (parsed(item) as Body));

/** The usual ways in which an object says that it is ready. */
const READY: Readonly<Record<string, readonly string[]>> = {
  "status.conditions[Ready].status": ["True"],
  "status.conditions[Available].status": ["True"],
  "status.ready": ["true"],
  "status.phase": ["Ready", "Running"],
  "status.state": ["Ready", "ready", "Running"],
};
const readyField = (item: Item): readonly [string, string] | undefined =>
  [...fieldsOf(item, (uid) => uid)].find(([path, value]) => path.startsWith("status.") && READY[path]?.includes(value));

/** A volume's data is not made again, and a Job has run. */
const NOT_REPLACED = ["persistentvolumeclaims", "jobs.batch", "pods"];
const OWNERS_MAX = 5;

/** The item, its owner, and so on. */
function lineOf(item: Item, snapshot: Snapshot, depth = 0): readonly Item[] {
  const uid = depth < OWNERS_MAX ? bodyOf(item).metadata?.ownerReferences?.[0]?.uid : undefined;
  const owner = uid && [...snapshot.values()].find((other) => other.text.includes(uid) && bodyOf(other).metadata?.uid === uid);
  return [item, ...(owner ? lineOf(owner, snapshot, depth + 1) : [])];
}

/** Server-side apply creates with a patch, so any write of a whole object that has an owner counts. */
function madeBy(events: readonly ClientEvent[], snapshot: Snapshot): ReadonlySet<string> {
  const hasOwner = (item: Item | undefined): boolean => item !== undefined && bodyOf(item).metadata?.ownerReferences !== undefined;
  const writes = workOf(events, new Set()).filter(({ side, subresource }) => side === "api" && subresource === "");
  return new Set(
    writes.flatMap((write) =>
      write.changed
        .map(({ name }) => writtenId(write, name))
        .filter((id) => write.verb === "create" || (write.verb === "patch" && write.resource !== "pods" && hasOwner(snapshot.get(id)))),
    ),
  );
}

/** The running pods that the program has made, directly or through another controller. */
export function podsOf(events: readonly ClientEvent[], snapshot: Snapshot): readonly Item[] {
  const made = madeBy(events, snapshot);
  return [...snapshot.values()].filter((item) => {
    const line = item.resource === "pods" && readyField(item) !== undefined ? lineOf(item, snapshot) : [];
    return line.some((one) => made.has(idOf(one))) && !line.some(({ resource }) => resource === "jobs.batch");
  });
}

function editOf(item: Item, { lens }: Reference): Pick<Extract<Action, { readonly do: "edit child" }>, "path" | "value"> | undefined {
  const { spec, data = {}, immutable } = bodyOf(item);
  if (typeof spec?.replicas === "number") return { path: ["spec", "replicas"], value: spec.replicas + 1 };
  const keys = Object.keys(data);
  // What has a random part is typically written once. "edit" is valid base64 too.
  if (immutable || keys[0] === undefined || keys.some((key) => lens.isMasked(idOf(item), `data.${key}`))) return undefined;
  return { path: ["data", keys[0]], value: "edit" };
}

/** Not every program promises to repair a child. One that watches the child's kind does. One child stands for its kind. */
function driftPlans(reference: Reference): readonly Plan[] {
  const {
    runs: [run = []],
    checkpoints,
    lens,
  } = reference;
  const children = run.flatMap(({ events, snapshot }, step) =>
    [...madeBy(events, snapshot)]
      .flatMap((id) => (lens.isFixed(id) && !run[step - 1]?.snapshot.has(id) ? (snapshot.get(id) ?? []) : []))
      .filter((item) => bodyOf(item).metadata?.ownerReferences !== undefined && !NOT_REPLACED.includes(item.resource))
      .filter((item) => checkpoints[step]?.watches.some(({ resource }) => resource === item.resource))
      .map((item) => ({ item, step })),
  );
  return children
    .filter(({ item }, i) => children.findIndex((other) => other.item.resource === item.resource) === i)
    .flatMap(({ item, step }): readonly Plan[] => {
      const [id, edit, before] = [idOf(item), editOf(item, reference), step + 1];
      const deleted: Plan = { kind: "child-deleted", text: `its ${id} is deleted`, actions: [{ before, do: "delete child", id }] };
      if (edit === undefined) return [deleted];
      const text = `${edit.path.join(".")} of its ${id} is edited`;
      return [deleted, { kind: "child-edited", text, actions: [{ before, do: "edit child", id, ...edit }] }];
    });
}

function podPlans({ runs: [run = []], checkpoints, lens, locks }: Reference): readonly Plan[] {
  const step = run.findIndex(({ events, snapshot }) => podsOf(events, snapshot).length > 0);
  const phase = run[step];
  if (phase === undefined) return [];
  const { events, snapshot } = phase;
  const pods = podsOf(events, snapshot);
  const isReadyIn = (state: Snapshot | undefined, id: string): boolean => {
    const item = state?.get(id);
    return item !== undefined && readyField(item) !== undefined;
  };
  const made = madeBy(events, snapshot);
  const written = new Set(workOf(events, locks).map((write) => writtenId(write, write.name)));
  const turned = [...written].filter(
    (id) => lens.isFixed(id) && !made.has(id) && isReadyIn(snapshot, id) && !isReadyIn(run[step - 1]?.snapshot, id),
  );
  const above = pods.flatMap((pod) => lineOf(pod, snapshot).map(idOf));
  const owners = turned.filter((id) => turned.length === 1 || above.includes(id));
  const actions = [
    { before: step, do: "cordon" },
    { after: step, do: "uncordon", owners },
  ] as const;
  const unready: readonly Plan[] = step === 0 ? [] : [{ kind: "pod-unready", text: `its pods stay pending during step ${step}`, actions }];
  if (pods.some((pod) => made.has(idOf(pod))) && !checkpoints[step]?.watches.some(({ resource }) => resource === "pods")) return unready;
  return [
    ...unready,
    { kind: "pod-fails", text: "one of its pods fails", actions: [{ before: step + 1, do: "fail pod" }] },
    { kind: "pod-evicted", text: "one of its pods is evicted", actions: [{ before: step + 1, do: "evict pod" }] },
  ];
}

export const childPlans = (reference: Reference): readonly Plan[] =>
  reference.isJob ? [] : [...podPlans(reference), ...driftPlans(reference)];

/** While none of the program's pods runs, none of these owners may say that it is ready. */
export function earlyReadiness(owners: readonly string[], events: readonly ClientEvent[], snapshot: Snapshot): Finding | undefined {
  const differences = owners.flatMap((object) => {
    const item = snapshot.get(object);
    const field = item && readyField(item);
    return field === undefined
      ? []
      : [{ object, path: field[0], expected: `${field[1]}, and its pods run`, actual: `${field[1]}, and no pod runs` }];
  });
  if (differences.length === 0 || podsOf(events, snapshot).length > 0) return undefined;
  return { kind: "state", text: "it reports readiness before any of its pods runs", differences };
}

/** A repair leaves traces, such as counters, new random values and a scaled-away replica's claim. It is complete when nothing is missing, edited or unready. */
export const isUnrepaired = (damage: Action, { object, path, isMissing }: Difference): boolean =>
  isMissing === true ||
  Object.hasOwn(READY, path) ||
  (damage.do === "edit child" && object === damage.id && path === damage.path.join("."));
