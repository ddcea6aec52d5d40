import type { Digests } from "./digest.ts";
import { STALE_METAS_MAX } from "./limits.ts";
import type { SpaceKey } from "./types.ts";

/** Callers' keys never contain this char, and it sorts after all chars that they may contain. */
const MARK_CODE = 0x100;
const MARK = String.fromCharCode(MARK_CODE);
/** Used as the highest key while the database is empty. */
const NO_KEY = "\u0000";

export const isMetaKey = (key: SpaceKey): boolean => key.charCodeAt(key.length - 1) === MARK_CODE;

/** A key right after the highest one ever stored, so that the newest meta is the last key of the database. */
export function metaKeyBehind(digests: Digests): SpaceKey {
  let top: SpaceKey = NO_KEY;
  for (const digest of digests.values()) if (digest.topKey > top) top = digest.topKey;
  return top + MARK;
}

/**
 * Keys of the checkpoints' metas. New revisions have the highest keys, so a checkpoint of them covers a range that no file covers yet, and
 * LevelDB keeps its file without ever rewriting it. With a meta at one fixed key, all files would overlap (measured at full load: 3.3
 * against 5.9 us of CPU per key). The price: metas of earlier checkpoints stay until a later checkpoint covers their position.
 */
export class MetaKeys {
  newest: SpaceKey | undefined;
  readonly #stale: Set<SpaceKey>;

  constructor(newest: SpaceKey | undefined, stale: readonly SpaceKey[]) {
    this.newest = newest;
    this.#stale = new Set(stale);
  }

  /**
   * Metas to delete in the batch that writes `next` and whose lowest key is `lowest`. A meta that sorts after `next` would be taken for the
   * newest, so it must be deleted in the same batch.
   */
  obsolete(next: SpaceKey, lowest: SpaceKey): readonly SpaceKey[] {
    const all = this.newest === undefined ? [...this.#stale] : [...this.#stale, this.newest];
    const tooMany = all.length > STALE_METAS_MAX;
    return all.filter((key) => key !== next && (tooMany || key > lowest || key > next));
  }

  /** Called when the batch is durable. */
  advance(next: SpaceKey, deleted: readonly SpaceKey[]): void {
    if (this.newest !== undefined) this.#stale.add(this.newest);
    for (const key of deleted) this.#stale.delete(key);
    this.#stale.delete(next);
    this.newest = next;
  }
}
