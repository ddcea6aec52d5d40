import type { Bytes, Steps, WorkMeter } from "../../lib/base/index.js";
import { EtcdError, type KeyValue, type RangeRequest, type RangeResult } from "../etcd/api/index.js";
import { NONE } from "./index/revision-log.js";
import { BYTES_PER_WORK, RECORD_WORK } from "./limits.js";
import { buildKeyValue, NO_KVS, passesRevisionFilters, pointRange, recordReadCost, revisionsOf, tryQuickCount } from "./range-items.js";
import { type Ordering, sortedIndexes } from "./sort.js";
import type { Store } from "./store.js";
import { hasRevisionFilters, isDefaultOrder, isSorted, keySpan } from "./validate.js";

// Reads a key range in steps, so that a large read does not block the member's event loop. The read is a generator (`Steps`), and a
// WorkMeter holds the budget of one step: `meter.spend(cost)` returns true when that budget is used up, and the generator then yields.
//
// In the in-memory index, a "slot" is a number that identifies a key. The revision log has one record for each write, and a position
// (`pos`) identifies such a record. As in etcd, a revision has a main number, and a sub number for each write of its transaction.

const ALL_SUB_REVISIONS = Number.POSITIVE_INFINITY;

/**
 * Reads a range at `revision`, seeing only the first `visibleSubRevisions` writes of that revision. Commands may be
 * applied between its steps, and it throws EtcdError "compacted" if one of them compacts that revision.
 */
export function* readRangeInSteps(
  store: Store,
  request: RangeRequest,
  revision: number,
  meter: WorkMeter,
  visibleSubRevisions = ALL_SUB_REVISIONS,
): Steps<RangeResult> {
  const span = keySpan(request);
  if (span.kind === "point") return pointRange(store, request, revision);
  const steps = new RangeReader(store, request, { revision, visibleSubRevisions }, meter).result(span.from, span.to);
  // A read that sees only some writes of its revision also needs the state before that revision.
  const oldestNeeded = visibleSubRevisions === ALL_SUB_REVISIONS ? revision : revision - 1;
  for (;;) {
    if (oldestNeeded < store.compactRevision) throw new EtcdError("compacted");
    const next = steps.next();
    if (next.done) return next.value;
    yield;
  }
}

/**
 * Up to this many records are read in key order. A larger number of records is read in the order in which they were written, which
 * needs a sort but saves backend reads.
 */
const KEY_ORDER_READS_MAX = 32;

/** The point in the store's history that a read sees. */
interface ReadView {
  readonly revision: number;
  readonly visibleSubRevisions: number;
}

/**
 * One running range read. Between steps it keeps slots and never positions: compaction moves records, but a key that
 * exists at a readable revision keeps its slot.
 */
class RangeReader {
  readonly #store: Store;
  readonly #request: RangeRequest;
  readonly #revision: number;
  readonly #visibleSubRevisions: number;
  readonly #meter: WorkMeter;

  constructor(store: Store, request: RangeRequest, view: ReadView, meter: WorkMeter) {
    this.#store = store;
    this.#request = request;
    this.#revision = view.revision;
    this.#visibleSubRevisions = view.visibleSubRevisions;
    this.#meter = meter;
  }

  /** Filters and sorts slots, and reads the values of the returned ones only. */
  *result(from: string, to: string | undefined): Steps<RangeResult> {
    const request = this.#request;
    if (request.countOnly) return { kind: "range", kvs: NO_KVS, more: false, count: yield* this.#count(from, to) };
    const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
    // Even with a sort target, if no order is given, etcd takes the first limit + 1 keys in key order and sorts only those.
    const slotsMax = isDefaultOrder(request) && !hasRevisionFilters(request) ? limit + 1 : Number.POSITIVE_INFINITY;
    let slots: number[] = [];
    const resumeKey = yield* this.#scan(from, to, (slot) => slots.push(slot) < slotsMax);
    const count = slots.length + (resumeKey === undefined ? 0 : yield* this.#count(resumeKey, to));
    if (hasRevisionFilters(request)) slots = yield* this.#filter(slots);
    if (isSorted(request)) slots = yield* this.#sort(slots);
    const more = slots.length > limit;
    if (more) slots.length = limit;
    const readsRecords = !request.keysOnly || request.sortTarget === "value";
    const kvs = yield* this.#readEach<KeyValue>(slots, readsRecords, (pos) => buildKeyValue(this.#store, request, pos));
    return { kind: "range", kvs, more, count };
  }

  /** Returns the position of the key's record that this read sees, or NONE if the key did not exist then. */
  #visiblePosition(slot: number): number {
    const { table, log } = this.#store;
    // Start at the key's newest record, and go back through its older ones.
    let pos = table.head[slot] as number;
    while (
      pos !== NONE &&
      (log.main(pos) > this.#revision || (log.main(pos) === this.#revision && log.sub(pos) >= this.#visibleSubRevisions))
    )
      pos = log.older(pos);
    return pos === NONE || log.isTombstone(pos) ? NONE : pos;
  }

  /** Visits the keys that exist at the revision until `visit` returns false. If it was stopped, returns the key at which to continue. */
  *#scan(start: string, to: string | undefined, visit: (slot: number) => boolean): Steps<string | undefined> {
    const store = this.#store;
    const state = { wantsMore: true, resumeKey: start as string | undefined };
    for (let from = start; ; from = state.resumeKey) {
      state.resumeKey = undefined as string | undefined;
      store.tree.scan(from, to, (slot) => {
        if (this.#visiblePosition(slot) !== NONE) state.wantsMore = visit(slot);
        // Appending a zero byte gives the smallest key that sorts after this one.
        if (this.#meter.spend(1) || !state.wantsMore) state.resumeKey = `${store.table.keys[slot]}\0`;
        return state.resumeKey === undefined;
      });
      if (state.resumeKey === undefined || !state.wantsMore) return state.resumeKey;
      yield;
    }
  }

  *#count(from: string, to: string | undefined): Steps<number> {
    // `tryQuickCount` avoids a scan: it takes the current number of keys, and adjusts it for the keys that were created or deleted
    // after the revision. It returns undefined if there have been too many writes since then.
    const quickCount = this.#visibleSubRevisions === ALL_SUB_REVISIONS ? tryQuickCount(this.#store, from, to, this.#revision) : undefined;
    if (quickCount !== undefined) return quickCount;
    let count = 0;
    yield* this.#scan(from, to, () => {
      count++;
      return true;
    });
    return count;
  }

  *#filter(slots: readonly number[]): Steps<number[]> {
    const passed = yield* this.#readEach(slots, this.#isHistorical, (pos) =>
      passesRevisionFilters(this.#request, revisionsOf(this.#store, pos)),
    );
    const chosen: number[] = [];
    for (let i = 0; i < slots.length; i++) {
      if (passed[i]) chosen.push(slots[i] as number);
      if (this.#meter.spend(1)) yield;
    }
    return chosen;
  }
  /**
   * True for a read of a past revision. It must load records to get their revisions, because the index holds only the
   * newest ones.
   */
  get #isHistorical(): boolean {
    return this.#revision < this.#store.readRevision;
  }

  /** Equal elements stay in key order, in both directions. */
  *#sort(slots: number[]): Steps<number[]> {
    // The slots are already in ascending key order, so a sort by key is only needed for the descending order.
    if (this.#request.sortTarget === "key") return slots.reverse();
    const order = yield* sortedIndexes(slots.length, yield* this.#createOrdering(slots), this.#meter);
    const sorted: number[] = [];
    for (let i = 0; i < order.length; i++) {
      sorted.push(slots[order[i] as number] as number);
      if (this.#meter.spend(1)) yield;
    }
    return sorted;
  }
  *#createOrdering(slots: readonly number[]): Steps<Ordering> {
    const store = this.#store;
    const { sortTarget, sortOrder } = this.#request;
    const sign = sortOrder === "descend" ? -1 : 1;
    if (sortTarget === "value") {
      let bytes = 0;
      const values = yield* this.#readEach(slots, /* readsRecords */ true, (pos) => {
        bytes += store.log.bytes(pos);
        return store.keyValueAt(pos).value;
      });
      const comparisonCost = COMPARE_BYTES_WORK + bytes / Math.max(1, slots.length) / BYTES_PER_WORK;
      // `work` is the cost of one comparison, which is charged to the meter during the sort.
      return { work: comparisonCost, compare: (a, b) => sign * Buffer.compare(values[a] as Bytes, values[b] as Bytes) };
    }
    const revisionField = sortTarget === "create" ? "createRevision" : "modRevision";
    const field = sortTarget === "version" ? "version" : revisionField;
    const numbers = yield* this.#readEach(slots, this.#isHistorical, (pos) => revisionsOf(store, pos)[field]);
    return { work: 1, compare: (a, b) => sign * ((numbers[a] as number) - (numbers[b] as number)) };
  }

  /**
   * Calls `read` for each slot, and returns the results in the order of `slots`. `readsRecords` says whether `read` loads records from
   * the backend, rather than using only the index. Records are loaded in write order, because the backend stores them in checksummed
   * groups in that order. In key order, each record could cost a read of its whole group.
   */
  *#readEach<T>(slots: readonly number[], readsRecords: boolean, read: (pos: number) => T): Steps<T[]> {
    const store = this.#store;
    const order = readsRecords && slots.length > KEY_ORDER_READS_MAX ? yield* this.#sortByWriteOrder(slots) : undefined;
    const results = new Array<T>(slots.length);
    for (let i = 0; i < slots.length; i++) {
      const index = order?.[i] ?? i;
      const slot = slots[index] as number;
      const pos = this.#visiblePosition(slot);
      results[index] = read(pos);
      if (this.#meter.spend(readsRecords || store.table.head[slot] !== pos ? recordReadCost(store, pos) : INDEX_READ_WORK)) yield;
    }
    return results;
  }
  *#sortByWriteOrder(slots: readonly number[]): Steps<Uint32Array> {
    // Sorting by position approximates the write order. The in-memory revision log is allocated in blocks of thousands of records,
    // and within each block, positions increase with the revision.
    const positions = yield* this.#readEach(slots, /* readsRecords */ false, (pos) => pos);
    const compare = (a: number, b: number): number => (positions[a] as number) - (positions[b] as number);
    return yield* sortedIndexes(slots.length, { work: 1, compare }, this.#meter);
  }
}

/** The cost of reading a key's data from the index alone, in the units of the WorkMeter. */
const INDEX_READ_WORK = RECORD_WORK / 8;
/** The base cost of comparing two values. It is higher than for two numbers, because Buffer.compare calls into Node's native code. */
const COMPARE_BYTES_WORK = 4;
