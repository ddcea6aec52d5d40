import { flattenFields, isBookkeeping, isStaleObservedGeneration, parseItem } from "./fields.ts";
import { isRolloutCounter, withoutOldPodTemplates } from "./rollout-history.ts";
import { type Difference, type Item, idOf, isPlainKey, type Snapshot, WHOLE_OBJECT } from "./types.ts";

// Compares two snapshots of the cluster for `trimast try`, which tests a controller by injecting faults: the expected state from a run
// without faults, and the actual state after a fault. A snapshot's items are API objects and plain etcd keys.
//
// Items with random names cannot be matched one to one, so items are compared in groups. For example, the pods web-x7k2p and web-9qd4z
// form the group "pods/default/web-*". An item that has the same name in every run is a group by itself.
//
// The comparison has three steps:
// 1. Items that are identical in both snapshots are set aside, and the remaining items are grouped.
// 2. If a group has more items in one snapshot than in the other, its total size in each snapshot is reported.
// 3. Otherwise the group is compared field by field. Each field must have the same values in both snapshots, in any order.

/** Holds the comparison rules that were learned from the runs without faults. */
export interface ComparisonRules {
  /** Returns whether every run had an item with this ID. If not, the item's name is taken to be random. */
  readonly occursInEveryRun: (id: string) => boolean;
  /**
   * Returns whether a field is excluded because it varies even without faults. A field that varies between a few enum
   * values is excluded only for those values.
   */
  readonly isMasked: (objectName: string, path: string, value?: string) => boolean;
}

export const ABSENT = "(absent)";
const LEASED_SUFFIX = " with a lease";

/**
 * Returns the differences between two snapshots. It ignores the rollout history (old pod templates and rollout counters), which a fault
 * may change harmlessly.
 */
export function findDifferences(expected: Snapshot, actual: Snapshot, rules: ComparisonRules): readonly Difference[] {
  const differences = findAllDifferences(withoutOldPodTemplates(expected), withoutOldPodTemplates(actual), rules);
  return differences.filter(({ path }) => !isRolloutCounter(path));
}

/** Works like `findDifferences`, but also compares the rollout history. */
export function findAllDifferences(expected: Snapshot, actual: Snapshot, rules: ComparisonRules): readonly Difference[] {
  const expectedView = new NormalizedSnapshot(expected, rules);
  const actualView = new NormalizedSnapshot(actual, rules);
  const expectedGroups = expectedView.groupsDifferingFrom(actual);
  const actualGroups = actualView.groupsDifferingFrom(expected);
  const groupNames = [...new Set([...expectedGroups.keys(), ...actualGroups.keys()])].sort();

  const differences = groupNames.flatMap((name) => {
    const expectedItems = expectedGroups.get(name) ?? [];
    const actualItems = actualGroups.get(name) ?? [];
    if (expectedItems.length !== actualItems.length)
      return [describeWrongCount(name, expectedView.countOf(name), actualView.countOf(name))];
    return compareFields(name, expectedView.fieldsOf(expectedItems), actualView.fieldsOf(actualItems), rules);
  });
  return differences.sort((a, b) => reportOrderOf(a) - reportOrderOf(b));
}

/** Missing and surplus objects are reported first, and status fields last. */
function reportOrderOf({ path }: Difference): number {
  if (path === WHOLE_OBJECT) return 0;
  return path.startsWith("status") ? 2 : 1;
}

type ValuesByPath = ReadonlyMap<string, string>;

function compareFields(groupName: string, expectedFields: ValuesByPath, actualFields: ValuesByPath, rules: ComparisonRules): Difference[] {
  const paths = new Set([...expectedFields.keys(), ...actualFields.keys()]);
  return [...paths].flatMap((path) => {
    const expected = expectedFields.get(path);
    const actual = actualFields.get(path);
    if (expected === actual || rules.isMasked(groupName, path, actual ?? ABSENT)) return [];
    // If observedGeneration lags behind the object's generation even without faults, any value is accepted.
    if (isStaleObservedGeneration(path, expected)) return [];
    return [{ object: groupName, path, expected: expected ?? ABSENT, actual: actual ?? ABSENT }];
  });
}

const describeWrongCount = (groupName: string, expected: number, actual: number): Difference => ({
  object: groupName,
  path: WHOLE_OBJECT,
  expected: formatCount(expected),
  actual: formatCount(actual),
  ...(actual < expected && { isMissing: true }),
});

function formatCount(count: number): string {
  if (count === 0) return ABSENT;
  return count === 1 ? "exists" : `${count} exist`;
}

interface Meta {
  readonly uid?: string;
  readonly generateName?: string;
  readonly ownerReferences?: readonly { readonly uid: string }[];
}

const metadataCache = new WeakMap<Item, Meta>();

function readMetadata(item: Item): Meta {
  if (isPlainKey(item)) return {};
  const meta = metadataCache.get(item) ?? (parseItem(item) as { readonly metadata?: Meta }).metadata ?? {};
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

  /** Returns the items that are missing or different in the other snapshot, by group name. */
  groupsDifferingFrom(other: Snapshot): ReadonlyMap<string, readonly Item[]> {
    const groups = new Map<string, Item[]>();
    for (const [id, item] of this.#snapshot) {
      const counterpart = other.get(id);
      const isIdentical = counterpart?.text === item.text && counterpart.isLeased === item.isLeased;
      if (isIdentical) continue;
      // Events and leader election locks are never compared.
      if (isBookkeeping(item) || (counterpart !== undefined && isBookkeeping(counterpart))) continue;

      const name = this.#groupNameOf(item);
      groups.set(name, [...(groups.get(name) ?? []), item]);
    }
    return groups;
  }
  /** Returns the number of items in the group with this name. */
  countOf(name: string): number {
    return [...this.#snapshot.values()].filter((item) => !isBookkeeping(item) && this.#groupNameOf(item) === name).length;
  }
  /** Maps each field path to the values that `items` have in that field, sorted and joined with commas. */
  fieldsOf(items: readonly Item[]): ReadonlyMap<string, string> {
    const values = new Map<string, string[]>();
    for (const item of items)
      for (const [path, value] of flattenFields(item, (uid) => this.#describeUid(uid)))
        values.set(path, [...(values.get(path) ?? []), value]);
    return new Map([...values].map(([path, all]) => [path, all.sort().join(", ")]));
  }

  /** Returns the item's ID, or a pattern such as "pods/default/web-* of statefulsets.apps/default/web". */
  #groupNameOf(item: Item, depth = 0): string {
    // A key with an etcd lease is always grouped by its prefix, as in "locks/* with a lease".
    if (!item.isLeased && this.#rules.occursInEveryRun(idOf(item))) return idOf(item);

    const { generateName = "", ownerReferences } = readMetadata(item);
    const ownerReference = ownerReferences?.[0];
    const owner = ownerReference && depth < OWNER_DEPTH_MAX ? this.#itemByUid(ownerReference.uid) : undefined;

    // generateName derives from the owner's name, so it is useless if that name is random too.
    const hasRandomOwner = owner !== undefined && !this.#rules.occursInEveryRun(idOf(owner));
    const namePrefix = hasRandomOwner ? "" : generateName;
    const namespaceOrKeyPrefix = item.name.slice(0, item.name.lastIndexOf("/") + 1);

    let groupName = idOf({ resource: item.resource, name: `${namespaceOrKeyPrefix}${namePrefix}*` });
    if (item.isLeased) groupName += LEASED_SUFFIX;
    if (owner !== undefined) groupName += ` of ${this.#groupNameOf(owner, depth + 1)}`;
    return groupName;
  }
  /** UIDs differ between runs, so a UID in a field is replaced with the group name of the object that it refers to. */
  #describeUid(uid: string): string {
    const item = this.#itemByUid(uid);
    return item === undefined ? "<UID of no present object>" : `<UID of ${this.#groupNameOf(item)}>`;
  }
  #itemByUid(uid: string): Item | undefined {
    this.#byUid ??= new Map([...this.#snapshot.values()].map((item) => [readMetadata(item).uid, item]));
    return this.#byUid.get(uid);
  }
}

/** Returns the group name for all keys that have this prefix and an etcd lease, such as "locks/* with a lease". */
export const formatLeasedKeysLabel = (keyPrefix: string): string => `${keyPrefix}*${LEASED_SUFFIX}`;

/** Returns whether a prefix that normally has leased keys now has too many, which suggests that a lock has two holders. */
export const isExtraLeasedKey = ({ object, path, expected, isMissing }: Difference): boolean =>
  object.endsWith(LEASED_SUFFIX) && path === WHOLE_OBJECT && expected !== ABSENT && !isMissing;
