import { flattenFields, isBookkeeping, isGenerationUnchecked, parseItem } from "./fields.js";
import { isRolloutCounter, withoutFormerTemplates } from "./rollout-history.js";
import { type Difference, type Item, idOf, type Snapshot } from "./types.js";

// Compares two snapshots of the cluster for `trimast try`, which tests a controller by injecting faults: the expected
// state from a run without faults, and the actual state after a fault. Random names, UIDs and timestamps are normalized
// first. An item is an API object or a plain etcd key. Items with random names cannot be matched one to one, so they are compared
// in groups that have a normalized name, such as "pods/default/web-*". An item with a stable name is a group by itself.
// In a `Difference`, `object` is the name of the group, and `path` is the field that differs, or "" if the number of items differs.

/** Holds the comparison rules that were learned from the runs without faults. */
export interface ComparisonRules {
  /** Returns whether an item's ID is the same in every run. Other items are grouped by resource, namespace, generateName and owner. */
  readonly isStableId: (id: string) => boolean;
  /**
   * Returns whether a field is excluded because it varies even without faults. A field that varies between a few enum
   * values is excluded only for those values.
   */
  readonly isMasked: (objectName: string, path: string, value?: string) => boolean;
}

export const ABSENT = "(absent)";
const LEASED_SUFFIX = " with a lease";

/** Returns the group name for all keys that have this prefix and an etcd lease, such as "locks/* with a lease". */
export const formatLeasedKeysLabel = (keyPrefix: string): string => `${keyPrefix}*${LEASED_SUFFIX}`;
/**
 * Returns whether a key prefix has more leased keys than in the runs without faults, which suggests that a lock has two
 * holders. It returns false for a prefix that has no leased keys at all in the runs without faults.
 */
export const isExtraLeasedKey = ({ object, path, expected, isMissing }: Difference): boolean =>
  object.endsWith(LEASED_SUFFIX) && path === "" && expected !== ABSENT && !isMissing;

interface Meta {
  readonly uid?: string;
  readonly generateName?: string;
  readonly ownerReferences?: readonly { readonly uid: string }[];
}
const metadataCache = new WeakMap<Item, Meta>();
function readMetadata(item: Item): Meta {
  const isPlainKey = item.resource === "";
  const meta = metadataCache.get(item) ?? (isPlainKey ? {} : ((parseItem(item) as { readonly metadata?: Meta }).metadata ?? {}));
  metadataCache.set(item, meta);
  return meta;
}

/** A chain of owners is followed to this depth. */
const OWNER_DEPTH_MAX = 4;

/** Wraps a snapshot and gives its items names that are the same in every run. */
class NormalizedSnapshot {
  readonly #snapshot: Snapshot;
  readonly #rules: ComparisonRules;
  #byUid: ReadonlyMap<string | undefined, Item> | undefined;

  constructor(snapshot: Snapshot, rules: ComparisonRules) {
    this.#snapshot = snapshot;
    this.#rules = rules;
  }

  /** Returns the items that are missing or different in the other snapshot, grouped by their normalized names. */
  groupsDifferingFrom(other: Snapshot): ReadonlyMap<string, readonly Item[]> {
    const groups = new Map<string, Item[]>();
    for (const [id, item] of this.#snapshot) {
      const counterpart = other.get(id);
      // Bookkeeping items, such as Events and leader locks, are never compared.
      if ((counterpart?.text === item.text && counterpart.isLeased === item.isLeased) || isBookkeeping(item)) continue;
      if (counterpart !== undefined && isBookkeeping(counterpart)) continue;
      const name = this.#stableName(item);
      groups.set(name, [...(groups.get(name) ?? []), item]);
    }
    return groups;
  }
  /** Returns the number of items that have this normalized name. */
  countOf(name: string): number {
    return [...this.#snapshot.values()].filter((item) => !isBookkeeping(item) && this.#stableName(item) === name).length;
  }
  /** Maps each field path to the values that `items` have in that field, sorted and joined with commas. */
  fieldsOf(items: readonly Item[]): ReadonlyMap<string, string> {
    const values = new Map<string, string[]>();
    for (const item of items)
      for (const [path, value] of flattenFields(item, (uid) => this.#uidText(uid))) values.set(path, [...(values.get(path) ?? []), value]);
    return new Map([...values].map(([path, all]) => [path, all.sort().join(", ")]));
  }

  /** Returns the item's ID if it is stable, and otherwise a pattern such as "pods/default/web-* of statefulsets.apps/default/web". */
  #stableName(item: Item, depth = 0): string {
    if (!item.isLeased && this.#rules.isStableId(idOf(item))) return idOf(item);
    const { generateName = "", ownerReferences: [ownerReference] = [] } = readMetadata(item);
    const owner = ownerReference && depth < OWNER_DEPTH_MAX ? this.#itemByUid(ownerReference.uid) : undefined;
    // generateName derives from the owner's name, so omit it if that name is random too.
    const namePrefix = owner !== undefined && !this.#rules.isStableId(idOf(owner)) ? "" : generateName;
    const name = `${item.name.slice(0, item.name.lastIndexOf("/") + 1)}${namePrefix}*`;
    return `${idOf({ resource: item.resource, name })}${item.isLeased ? LEASED_SUFFIX : ""}${owner ? ` of ${this.#stableName(owner, depth + 1)}` : ""}`;
  }
  #uidText(uid: string): string {
    const item = this.#itemByUid(uid);
    return item === undefined ? "<UID of no present object>" : `<UID of ${this.#stableName(item)}>`;
  }
  #itemByUid(uid: string): Item | undefined {
    this.#byUid ??= new Map([...this.#snapshot.values()].map((item) => [readMetadata(item).uid, item]));
    return this.#byUid.get(uid);
  }
}

function formatCount(count: number): string {
  if (count === 0) return ABSENT;
  return count === 1 ? "exists" : `${count} exist`;
}

const countDifference = (object: string, expected: number, actual: number): Difference => ({
  object,
  path: "",
  expected: formatCount(expected),
  actual: formatCount(actual),
  ...(actual < expected && { isMissing: true }),
});

/**
 * Returns the differences between two snapshots: first missing and surplus objects, then differing fields. It ignores the rollout
 * history, which a fault may change harmlessly: old pod templates (ControllerRevisions and a Deployment's empty ReplicaSets), and
 * rollout counters such as the annotation deployment.kubernetes.io/revision.
 */
export const findDifferences = (expected: Snapshot, actual: Snapshot, rules: ComparisonRules): readonly Difference[] =>
  findAllDifferences(withoutFormerTemplates(expected), withoutFormerTemplates(actual), rules).filter(({ path }) => !isRolloutCounter(path));

/** Works like `findDifferences`, but also compares the rollout history. */
export function findAllDifferences(expected: Snapshot, actual: Snapshot, rules: ComparisonRules): readonly Difference[] {
  const [expectedView, actualView] = [new NormalizedSnapshot(expected, rules), new NormalizedSnapshot(actual, rules)];
  const [expectedGroups, actualGroups] = [expectedView.groupsDifferingFrom(actual), actualView.groupsDifferingFrom(expected)];
  const unsorted = [...new Set([...expectedGroups.keys(), ...actualGroups.keys()])].sort().flatMap((object): readonly Difference[] => {
    const [expectedItems = [], actualItems = []] = [expectedGroups.get(object), actualGroups.get(object)];
    if (expectedItems.length !== actualItems.length)
      return [countDifference(object, expectedView.countOf(object), actualView.countOf(object))];
    const [expectedFields, actualFields] = [expectedView.fieldsOf(expectedItems), actualView.fieldsOf(actualItems)];
    const paths = [...new Set([...expectedFields.keys(), ...actualFields.keys()])].filter(
      (path) =>
        expectedFields.get(path) !== actualFields.get(path) &&
        !rules.isMasked(object, path, actualFields.get(path) ?? ABSENT) &&
        // An observedGeneration is compared only if it equals metadata.generation in the expected state.
        !isGenerationUnchecked(path, expectedFields.get(path)),
    );
    return paths.map((path) => ({ object, path, expected: expectedFields.get(path) ?? ABSENT, actual: actualFields.get(path) ?? ABSENT }));
  });
  const rank = ({ path }: Difference): number => {
    if (path === "") return 0;
    return path.startsWith("status") ? 2 : 1;
  };
  return unsorted.sort((a, b) => rank(a) - rank(b));
}
