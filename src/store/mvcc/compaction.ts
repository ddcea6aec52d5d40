import type { EtcdCode } from "../etcd/api/index.ts";
import { NONE } from "./index/revision-log.ts";
import { rescueForOpenRanges } from "./range-records.ts";
import { encodeNumbers, META_COMPACT, META_SWEPT, recordKey } from "./space-keys.ts";
import type { Store } from "./store.ts";

/**
 * Compaction in two steps. `promise` is replicated: from then on older revisions are refused, and the replicated size is smaller. `sweep`
 * runs at each member's own pace: it deletes records from the backend in (main, sub) order. So a restart finds an unbroken end of each
 * key's history, and continues after the last finished sweep.
 */
export class Compactor {
  readonly #store: Store;
  /** The next record to look at; everything below it is swept up to the promised revision. */
  #main = 0;
  #sub = 0;

  constructor(store: Store) {
    this.#store = store;
    // Tombstones exactly at the last sweep's revision were kept, so they are checked again.
    this.#main = store.sweptRevision;
  }

  promise(revision: number): EtcdCode | undefined {
    const store = this.#store;
    if (revision <= store.compactRevision) return "compacted";
    if (revision > store.current) return "futureRevision";
    if (this.#main >= store.compactRevision) {
      this.#main = store.compactRevision;
      this.#sub = 0;
    }
    store.compactRevision = revision;
    store.options.space.put(META_COMPACT, encodeNumbers(revision));
    const freed = store.log.freedUpTo(revision);
    store.recordBytes -= freed - store.freedBefore;
    store.freedBefore = freed;
    return undefined;
  }

  /** Looks at up to `recordsMax` records. */
  sweep(recordsMax: number): "done" | "more" {
    const store = this.#store;
    const { log, compactRevision } = store;
    if (store.sweptRevision === compactRevision) return "done";
    let left = Math.max(1, recordsMax);
    let done = true;
    log.walk(this.#main, this.#sub, (pos) => {
      const main = log.main(pos);
      if (main > compactRevision) return false;
      if (left-- === 0) {
        this.#main = main;
        this.#sub = log.sub(pos);
        done = false;
        return false;
      }
      this.#sweepRecord(pos, main);
      return true;
    });
    log.tidy();
    if (!done) return "more";
    this.#main = compactRevision;
    this.#sub = 0;
    store.sweptRevision = compactRevision;
    store.options.space.put(META_SWEPT, encodeNumbers(compactRevision));
    return "done";
  }

  /**
   * A record at or below the compacted revision replaces its predecessor. A tombstone below it is deleted too. One exactly at it stays,
   * because a watch may start there (etcd #19179).
   */
  #sweepRecord(pos: number, main: number): void {
    const { log } = this.#store;
    const older = log.older(pos);
    if (older !== NONE) this.#remove(older);
    if (main === this.#store.compactRevision || !log.isTombstone(pos)) return;
    const newest = log.newer(pos) === NONE;
    const slot = log.slot(pos);
    this.#remove(pos);
    if (newest) this.#forget(slot);
  }

  #remove(pos: number): void {
    const { log, options, openRanges } = this.#store;
    if (openRanges.size > 0) rescueForOpenRanges(this.#store, pos);
    options.space.delete(recordKey(log.main(pos), log.sub(pos)));
    log.remove(pos);
  }

  #forget(slot: number): void {
    const { table, tree } = this.#store;
    tree.remove(table.keys[slot] as string);
    table.remove(slot);
  }
}
