import { type Change, ChangeIndex } from "../../src/faults/chaos/index.ts";

/** Indexes the final log, on which all masters agree, to look up each key's value at any revision. */
export class CommittedLog extends ChangeIndex {
  readonly changes: readonly Change[];
  readonly lastRevision: number;
  readonly #byKey = new Map<string, Change[]>();
  readonly #byValue = new Map<string, Change[]>();

  constructor(changes: readonly Change[]) {
    super(changes);
    this.changes = changes;
    this.lastRevision = changes.at(-1)?.revision ?? 1;
    for (const change of changes) {
      append(this.#byKey, change.key, change);
      if (change.value !== undefined) append(this.#byValue, `${change.key}=${change.value}`, change);
    }
  }

  /** Returns the key's value right after `revision`. */
  valueAt(key: string, revision: number): string | undefined {
    const list = this.#byKey.get(key) ?? [];
    let low = 0;
    let high = list.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((list[middle] as Change).revision <= revision) low = middle + 1;
      else high = middle;
    }
    return list[low - 1]?.value;
  }
  /** Returns the changes that set the key to this value. */
  puts(key: string, value: string): readonly Change[] {
    return this.#byValue.get(`${key}=${value}`) ?? [];
  }
  /** Returns the revisions at which the key was deleted. */
  deletes(key: string): readonly number[] {
    return (this.#byKey.get(key) ?? []).filter((change) => change.value === undefined).map((change) => change.revision);
  }
  keys(): Iterable<string> {
    return this.#byKey.keys();
  }
}

function append<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  const list = map.get(key);
  if (list) list.push(value);
  else map.set(key, [value]);
}
