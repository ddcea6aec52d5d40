import type { KeyValue, RangeRequest, RangeResult } from "../etcd/api/index.js";
import { NONE } from "./index/revision-log.js";
import { BYTES_PER_WORK, READ_STEP_WORK, RECORD_WORK } from "./limits.js";
import { encodeRecord, IndexKeyValue } from "./record.js";
import type { Store } from "./store.js";
import { hasRevisionFilters } from "./validate.js";

/** Helpers that short and long ranges share: reading single keys, and counting from the index. */

export const NO_KVS: readonly KeyValue[] = [];

export const recordReadCost = (store: Store, pos: number): number => RECORD_WORK + store.log.bytes(pos) / BYTES_PER_WORK;

export function pointRange(store: Store, request: RangeRequest, at: number): RangeResult {
  const slot = store.table.find(request.key);
  const pos = slot === NONE ? NONE : store.posAt(slot, at);
  if (pos === NONE) return { kind: "range", kvs: NO_KVS, more: false, count: 0 };
  if (request.countOnly) return { kind: "range", kvs: NO_KVS, more: false, count: 1 };
  if (hasRevisionFilters(request) && !passesRevisionFilters(request, revisionsOf(store, pos)))
    return { kind: "range", kvs: NO_KVS, more: false, count: 1 };
  return { kind: "range", kvs: [buildKeyValue(store, request, pos)], more: false, count: 1 };
}

/**
 * Counts the keys that existed at a revision, by correcting the current count with the records since. Each page of a long list counts all
 * remaining keys, so this must be cheap. Returns undefined if it would take more than one step, or more than visiting each key.
 */
export function tryQuickCount(store: Store, from: string, to: string | undefined, at: number): number | undefined {
  const { log, table, tree } = store;
  let count = tree.countLive(from, to);
  if (at >= store.readRevision) return count;
  if (store.readRevision - at > Math.min(count, READ_STEP_WORK)) return undefined;
  let left = READ_STEP_WORK;
  log.walk(at + 1, 0, (pos) => {
    if (--left < 0) return false;
    const [older, slot] = [log.older(pos), log.slot(pos)];
    // Only a key's first record since then counts.
    if (older !== NONE && log.main(older) > at) return true;
    const key = table.keys[slot] as string;
    if (key >= from && (to === undefined || key < to)) count += Number(store.posAt(slot, at) !== NONE) - Number(store.isLive(slot));
    return true;
  });
  return left < 0 ? undefined : count;
}

interface Revisions {
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
}
/** Revisions from the index for a key's newest record, otherwise from the stored record. */
export function revisionsOf(store: Store, pos: number): Revisions {
  const { table, log } = store;
  const slot = log.slot(pos);
  if (table.head[slot] !== pos) return store.keyValueAt(pos);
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
  if (request.sortTarget === "value") return withoutValue(store.keyValueAt(pos));
  return new IndexKeyValue(store.table.keys[store.log.slot(pos)] as string, revisionsOf(store, pos));
}
/** A sort by value reads the record, and then etcd returns its lease too (a quirk of keys_only). */
function withoutValue(kv: KeyValue): KeyValue {
  const { key, createRevision, modRevision, version, lease } = kv;
  const bare = { key, createRevision, modRevision, version, lease, value: kv.value.subarray(0, 0) };
  return { ...bare, encoded: encodeRecord(bare) };
}
