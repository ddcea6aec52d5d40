import type { KeyValue, RangeRequest, RangeResult } from "../etcd/api/index.ts";
import { NONE } from "./index/revision-log.ts";
import { BYTES_PER_WORK, READ_STEP_WORK, RECORD_WORK } from "./limits.ts";
import { encodeRecord, IndexKeyValue, type Revisions } from "./record.ts";
import type { Store } from "./store.ts";
import { hasRevisionFilters } from "./validate.ts";

// Helpers for range reads, which work on the in-memory index. The index has three parts:
// - `store.table` has a numbered slot for each key.
// - `store.tree` keeps the keys in order.
// - `store.log` has a position (`pos`) for each write. `log.main(pos)` is the write's main revision, as in etcd's (main, sub) pairs.
// Values are not in the index: they are in the records that the backend stores.

export const NO_KVS: readonly KeyValue[] = [];

/**
 * Estimates the work of loading a record. One unit of work is a visit to one key in the index, and a read may do READ_STEP_WORK units
 * before it must yield to the event loop.
 */
export const recordReadCost = (store: Store, pos: number): number => RECORD_WORK + store.log.bytes(pos) / BYTES_PER_WORK;

/** Returns indexes into `slots`, in the order in which the backend packs their records. In key order, each could cost a read of its whole pack. */
export function writeOrder({ table }: Store, slots: readonly number[]): number[] {
  const positions = slots.map((slot) => table.head[slot] as number);
  return slots.map((_, index) => index).sort((a, b) => (positions[a] as number) - (positions[b] as number));
}

/** Serves a range request for a single key. */
export function pointRange(store: Store, request: RangeRequest, revision: number): RangeResult {
  const slot = store.table.find(request.key);
  const pos = slot === NONE ? NONE : store.posAt(slot, revision);
  if (pos === NONE) return { kind: "range", kvs: NO_KVS, more: false, count: 0 };
  if (request.countOnly) return { kind: "range", kvs: NO_KVS, more: false, count: 1 };
  if (hasRevisionFilters(request) && !passesRevisionFilters(request, revisionsOf(store, pos)))
    return { kind: "range", kvs: NO_KVS, more: false, count: 1 };
  return { kind: "range", kvs: [buildKeyValue(store, request, pos)], more: false, count: 1 };
}

/**
 * Counts the keys that existed at a revision without visiting them: it takes the current count, and undoes the creations and deletions
 * since then. Each page of a long list counts all remaining keys, so this must be cheap.
 *
 * Returns undefined if there have been so many writes that this would block the event loop, or be slower than visiting the keys.
 */
export function tryQuickCount(store: Store, from: string, to: string | undefined, revision: number): number | undefined {
  const { log, table, tree } = store;
  let count = tree.countLive(from, to);
  const revisionsSince = store.readRevision - revision;
  if (revisionsSince <= 0) return count;
  if (revisionsSince > Math.min(count, READ_STEP_WORK)) return undefined;

  let visitedWrites = 0;
  // Visit the writes after `revision`, oldest first, until the callback returns false.
  log.walk(revision + 1, /* sub revision */ 0, (pos) => {
    visitedWrites++;
    if (visitedWrites > READ_STEP_WORK) return false;

    const previousWrite = log.older(pos);
    const wasKeyAlreadyVisited = previousWrite !== NONE && log.main(previousWrite) > revision;
    if (wasKeyAlreadyVisited) return true;

    const slot = log.slot(pos);
    const key = table.keys[slot] as string;
    const isInRange = key >= from && (to === undefined || key < to);
    if (!isInRange) return true;

    const existedThen = store.posAt(slot, revision) !== NONE;
    const existsNow = store.isLive(slot);
    if (existedThen && !existsNow) count++;
    if (existsNow && !existedThen) count--;
    return true;
  });
  return visitedWrites > READ_STEP_WORK ? undefined : count;
}

/** The index has these numbers only for a key's newest write. For an older one, the record is loaded. */
export function revisionsOf(store: Store, pos: number): Revisions {
  const { table, log } = store;
  const slot = log.slot(pos);
  const isNewestWrite = table.head[slot] === pos;
  if (!isNewestWrite) return store.keyValueAt(pos);
  return {
    createRevision: table.createRevision[slot] as number,
    modRevision: log.main(pos),
    version: table.version[slot] as number,
  };
}

export function passesRevisionFilters(request: RangeRequest, kv: Revisions): boolean {
  if (request.maxModRevision !== 0 && kv.modRevision > request.maxModRevision) return false;
  if (request.minModRevision !== 0 && kv.modRevision < request.minModRevision) return false;
  if (request.maxCreateRevision !== 0 && kv.createRevision > request.maxCreateRevision) return false;
  return request.minCreateRevision === 0 || kv.createRevision >= request.minCreateRevision;
}

export function buildKeyValue(store: Store, request: RangeRequest, pos: number): KeyValue {
  if (!request.keysOnly) return store.keyValueAt(pos);
  // etcd has a quirk: a keys_only result includes the lease only if it is sorted by value, because the record is then loaded anyway.
  if (request.sortTarget === "value") return withoutValue(store.keyValueAt(pos));
  return new IndexKeyValue(store.table.keys[store.log.slot(pos)] as string, revisionsOf(store, pos));
}

function withoutValue(kv: KeyValue): KeyValue {
  const { key, createRevision, modRevision, version, lease } = kv;
  const bare = { key, createRevision, modRevision, version, lease, value: kv.value.subarray(0, 0) };
  return { ...bare, encoded: encodeRecord(bare) };
}
