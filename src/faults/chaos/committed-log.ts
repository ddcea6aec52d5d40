import { utf8 } from "../../lib/base/index.js";
import { KEY_BYTES_MAX, type ObjectVersion, type Side } from "../table/index.js";

/** A change that a master (control-plane process) acknowledged to a client, as recorded in its request log. */
export interface AcknowledgedChange extends ObjectVersion {
  /** Says whether the client used the Kubernetes API or the store's etcd API. */
  readonly side: Side;
}

/** One put or deletion in the store's log. */
export interface Change {
  readonly revision: number;
  readonly key: string;
  /** The value is undefined for a deletion. */
  readonly value: string | undefined;
}

/** Indexes the final log, on which all masters agree, to look up each key's value at any revision. */
export class CommittedLog {
  readonly changes: readonly Change[];
  readonly lastRevision: number;
  readonly #byKey = new Map<string, Change[]>();
  readonly #byRevision = new Map<number, Change[]>();
  readonly #byValue = new Map<string, Change[]>();

  constructor(changes: readonly Change[]) {
    this.changes = changes;
    this.lastRevision = changes.at(-1)?.revision ?? 1;
    for (const change of changes) {
      append(this.#byRevision, change.revision, change);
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
  /**
   * Returns whether the log contains an acknowledged change at its revision. The change comes from a client's history, or from a
   * master's own record of the requests that it acknowledged.
   *
   * For a write through the Kubernetes API (`side` is "api"), `name` is the object's name. For an etcd call (`side` is "store")
   * it is the key. For a range deletion it is the common prefix of the range followed by "*", as in "jobs/*".
   */
  has({ side, name, revision, isGone: isDeletion }: AcknowledgedChange): boolean {
    // A prefix may end in the middle of a UTF-8 character. Decoding has turned those bytes into U+FFFD, so cut the prefix there.
    const prefix = isDeletion && name.endsWith("*") ? name.slice(0, -1).split("\uFFFD")[0] : undefined;
    // A master's record keeps at most KEY_BYTES_MAX bytes of a key, so a name of that length may be truncated. Its last
    // character is ignored, because the truncation may have split it.
    const isSameKey = (key: string): boolean => key === name || (utf8(name).length >= KEY_BYTES_MAX && key.startsWith(name.slice(0, -1)));
    const matchesName = (key: string): boolean => {
      if (side === "api") return key.endsWith(`/${name}`);
      return prefix === undefined ? isSameKey(key) : key.startsWith(prefix);
    };
    return (this.#byRevision.get(revision) ?? []).some(
      ({ key, value }) => (value === undefined) === (isDeletion === true) && matchesName(key),
    );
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
