import { utf8 } from "../../lib/base/index.ts";
import { KEY_BYTES_MAX, type ObjectVersion, type Side } from "../table/index.ts";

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

/** Looks up acknowledged changes in one page of the store's log. */
export class ChangeIndex {
  /** The key is a revision, with a minus sign for its deletions. */
  readonly #keysByRevision = new Map<number, Set<string>>();

  constructor(changes: readonly Change[]) {
    for (const { revision, key, value } of changes) {
      const signed = value === undefined ? -revision : revision;
      this.#keysByRevision.set(signed, (this.#keysByRevision.get(signed) ?? new Set<string>()).add(key));
    }
  }

  /**
   * Returns whether the log contains the change at its revision. For a write through the Kubernetes API, `name` is the object's name. For an
   * etcd call it is the key. For a range deletion it is the common prefix of the range followed by "*", as in "jobs/*".
   */
  has({ side, name, revision, isGone }: AcknowledgedChange): boolean {
    const keys = this.#keysByRevision.get(isGone ? -revision : revision);
    if (keys === undefined) return false;
    if (side === "api") return [...keys].some((key) => key.endsWith(`/${name}`));
    if (keys.has(name)) return true;
    // A prefix may end in the middle of a UTF-8 character. Decoding has turned those bytes into U+FFFD, so cut the prefix there.
    const rangePrefix = isGone && name.endsWith("*") ? name.slice(0, -1).split("\uFFFD")[0] : undefined;
    // A master's record keeps at most KEY_BYTES_MAX bytes of a key, so a name of that length may be truncated. Its last
    // character is ignored, because the truncation may have split it.
    const prefix = rangePrefix ?? (utf8(name).length >= KEY_BYTES_MAX ? name.slice(0, -1) : undefined);
    return prefix !== undefined && [...keys].some((key) => key.startsWith(prefix));
  }
}
