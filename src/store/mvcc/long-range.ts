import type { Bytes, Steps, WorkMeter } from "../../lib/base/index.ts";
import { EtcdError, type KeyValue, type RangeRequest, type RangeResult } from "../etcd/api/index.ts";
import { NONE } from "./index/revision-log.ts";
import { BYTES_PER_WORK, CACHE_ENTRY_BYTES, RANGE_CACHED_BYTES_MAX, READ_STEP_WORK, RECORD_WORK } from "./limits.ts";
import { buildKeyValue, NO_KVS, passesRevisionFilters, pointRange, recordReadCost, revisionsOf, tryQuickCount } from "./range-items.ts";
import { bufferBytes, FIELD_TAG, planBytes, planRange } from "./range-plan.ts";
import { OpenRange } from "./range-records.ts";
import { ALL_SUB_REVISIONS, isCompacted, type ReadView, visiblePosition } from "./read-view.ts";
import { StoredKeyValue } from "./record.ts";
import { indexesByInteger, type Ordering, sortedIndexes } from "./sort.ts";
import type { Store } from "./store.ts";
import type { ReadHooks } from "./types.ts";
import { hasRevisionFilters, isDefaultOrder, isSorted, keySpan } from "./validate.ts";

// Reads a key range in steps, so that a large read does not block the member's event loop. Each loop charges its work to a meter, and
// yields when the budget of one step is spent.
//
// Every write of a key creates a record, which is stored in the backend on disk. An in-memory index finds a key's records:
//
//   key --tree--> slot --table--> position of the newest record --log--> position of the previous record --log--> ...
//
// - `tree` has the keys in order. A key's slot is its row number in `table`.
// - `table` has one row for each key. A position (`pos`) identifies an entry in `log`.
// - `log` has one entry for each record, which includes the record's revision.
//
// A read collects the slots in the range, filters and sorts them, and only then loads the records that it returns.

/** The cost of reading a key's data from the index alone, in the units of the WorkMeter. */
const INDEX_READ_WORK = RECORD_WORK / 8;
/** The base cost of comparing two values. It is higher than for two numbers, because Buffer.compare calls into Node's native code. */
const COMPARE_BYTES_WORK = 4;

/** More keys without values than this are encoded without an object for each. */
const KEYS_ONLY_OBJECTS_MAX = READ_STEP_WORK / RECORD_WORK;

/** Reads a range as `view` sees it. Commands may be applied between its steps, and it throws EtcdError "compacted" if one compacts the view. */
export function* readRangeInSteps(
  store: Store,
  request: RangeRequest,
  view: ReadView,
  meter: WorkMeter,
  hooks?: ReadHooks,
): Steps<RangeResult> {
  const span = keySpan(request);
  if (span.kind === "point") return pointRange(store, request, view.revision);
  const steps = new RangeReader(store, request, { view, hooks }, meter).read(span.from, span.to);
  for (;;) {
    if (isCompacted(store, view)) throw new EtcdError("compacted");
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

interface ReadOptions {
  readonly view: ReadView;
  readonly hooks: ReadHooks | undefined;
}

type ScanOutcome = { readonly kind: "endOfRange" } | { readonly kind: "stopped" | "budgetSpent"; readonly resumeKey: string };

/**
 * One running range read. Between steps it keeps slots and never positions: compaction moves records, but a key that
 * exists at a readable revision keeps its slot.
 */
class RangeReader {
  readonly #store: Store;
  readonly #request: RangeRequest;
  readonly #view: ReadView;
  readonly #meter: WorkMeter;
  readonly #hooks: ReadHooks | undefined;

  constructor(store: Store, request: RangeRequest, { view, hooks }: ReadOptions, meter: WorkMeter) {
    this.#store = store;
    this.#request = request;
    this.#view = view;
    this.#meter = meter;
    this.#hooks = hooks;
  }

  *read(from: string, to: string | undefined): Steps<RangeResult> {
    const request = this.#request;
    if (request.countOnly) return { kind: "range", kvs: NO_KVS, more: false, count: yield* this.#count(from, to) };

    const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
    // Without a sort order or filters, the scan stops one key beyond the limit, which shows whether there are more.
    const canStopEarly = isDefaultOrder(request) && !hasRevisionFilters(request);
    const slotsMax = canStopEarly ? limit + 1 : Number.POSITIVE_INFINITY;
    let slots: number[] = [];
    const resumeKey = yield* this.#scan(from, to, (slot) => {
      slots.push(slot);
      return slots.length < slotsMax;
    });
    const unscannedCount = resumeKey === undefined ? 0 : yield* this.#count(resumeKey, to);
    const count = slots.length + unscannedCount;

    if (hasRevisionFilters(request)) slots = yield* this.#filter(slots);
    // As in etcd, a request with a sort target but no sort order is sorted too, even though its scan may have stopped early.
    if (isSorted(request)) slots = yield* this.#sort(slots);
    const more = slots.length > limit;
    if (more) slots.length = limit;

    const hooks = this.#hooks;
    const { keysOnly } = request;
    if (hooks?.stream !== undefined && (yield* this.#isWorthStreaming(slots))) {
      // The plan must be admitted before it is made, and it then gives the size of the response.
      hooks.reserve(0, planBytes(slots.length, keysOnly));
      const unordered = isSorted(request) ? { from, to } : undefined;
      const selection = { slots, view: this.#view, tag: FIELD_TAG.range, keysOnly, unordered, firstPieceKeysMax: hooks.firstPieceKeysMax };
      const plan = yield* planRange(this.#store, selection, this.#meter);
      hooks.reserve(planBytes(slots.length, keysOnly) + plan.bytes, bufferBytes(plan));
      return { kind: "range", kvs: NO_KVS, records: hooks.stream(new OpenRange(this.#store, plan)), more, count };
    }
    const readsRecords = !keysOnly || request.sortTarget === "value";
    const bytes = yield* this.#measure(slots);
    const isLarge = !keysOnly && bytes > RANGE_CACHED_BYTES_MAX;
    hooks?.reserve(bytes, bytes);
    const read = (pos: number): KeyValue =>
      isLarge ? new StoredKeyValue(this.#store.recordAt(pos)) : buildKeyValue(this.#store, request, pos);
    return { kind: "range", kvs: yield* this.#readEach(slots, readsRecords, read), more, count };
  }

  *#isWorthStreaming(slots: readonly number[]): Steps<boolean> {
    const { keysOnly, sortTarget } = this.#request;
    // In this one case keys alone include their leases, which the index does not have for old records.
    if (slots.length === 0 || (keysOnly && sortTarget === "value")) return false;
    if (this.#hooks?.firstPieceKeysMax !== undefined || (keysOnly && slots.length > KEYS_ONLY_OBJECTS_MAX)) return true;
    return (yield* this.#measure(slots, RANGE_CACHED_BYTES_MAX)) > RANGE_CACHED_BYTES_MAX;
  }

  /** Returns the memory that the keys would take as objects. It stops counting above `bytesMax`. */
  *#measure(slots: readonly number[], bytesMax = Number.POSITIVE_INFINITY): Steps<number> {
    const { log, table } = this.#store;
    let bytes = slots.length * CACHE_ENTRY_BYTES;
    for (const slot of slots) {
      if (bytes > bytesMax) break;
      bytes += this.#request.keysOnly ? (table.keys[slot] as string).length : log.bytes(this.#visiblePosition(slot));
      if (this.#meter.spend(1)) yield;
    }
    return bytes;
  }

  #visiblePosition(slot: number): number {
    return visiblePosition(this.#store, slot, this.#view);
  }

  /** Visits the keys that exist at the revision until `visit` returns false. If it was stopped, returns the key at which to continue. */
  *#scan(from: string, to: string | undefined, visit: (slot: number) => boolean): Steps<string | undefined> {
    let step = this.#scanOneStep(from, to, visit);
    while (step.kind === "budgetSpent") {
      yield;
      step = this.#scanOneStep(step.resumeKey, to, visit);
    }
    return step.kind === "stopped" ? step.resumeKey : undefined;
  }

  #scanOneStep(from: string, to: string | undefined, visit: (slot: number) => boolean): ScanOutcome {
    const { tree, table } = this.#store;
    let outcome: ScanOutcome = { kind: "endOfRange" };
    tree.scan(from, to, (slot) => {
      const keyExists = this.#visiblePosition(slot) !== NONE;
      const wantsMore = keyExists ? visit(slot) : true;
      const isBudgetSpent = this.#meter.spend(1);
      if (wantsMore && !isBudgetSpent) return true;

      // Appending a zero byte gives the smallest key that sorts after this one.
      outcome = { kind: wantsMore ? "budgetSpent" : "stopped", resumeKey: `${table.keys[slot]}\0` };
      return false;
    });
    return outcome;
  }

  *#count(from: string, to: string | undefined): Steps<number> {
    // Unless there have been many writes since the revision, the index can count the keys without a scan.
    const { revision, visibleSubRevisions } = this.#view;
    const quickCount = visibleSubRevisions === ALL_SUB_REVISIONS ? tryQuickCount(this.#store, from, to, revision) : undefined;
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
   * True for a read of a past revision. The index has the version and create revision only of each key's newest record, so such a read
   * must load records to filter or sort by them.
   */
  get #isHistorical(): boolean {
    return this.#view.revision < this.#store.readRevision;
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
      const averageBytes = bytes / Math.max(1, slots.length);
      const comparisonCost = COMPARE_BYTES_WORK + averageBytes / BYTES_PER_WORK;
      return { comparisonCost, compare: (a, b) => sign * Buffer.compare(values[a] as Bytes, values[b] as Bytes) };
    }
    const revisionField = sortTarget === "create" ? "createRevision" : "modRevision";
    const field = sortTarget === "version" ? "version" : revisionField;
    const numbers = yield* this.#readEach(slots, this.#isHistorical, (pos) => revisionsOf(store, pos)[field]);
    return { comparisonCost: 1, compare: (a, b) => sign * ((numbers[a] as number) - (numbers[b] as number)) };
  }

  /**
   * Calls `read` with the position of each slot's visible record, and returns the results in the order of `slots`.
   *
   * `readsRecords` is true if `read` loads records from the backend, and false if it uses only the index. The backend stores records
   * in checksummed groups, in the order of their writes. Loading them in that order avoids reading a whole group for each record.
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
      const isServedByIndex = !readsRecords && store.table.head[slot] === pos;
      if (this.#meter.spend(isServedByIndex ? INDEX_READ_WORK : recordReadCost(store, pos))) yield;
    }
    return results;
  }

  *#sortByWriteOrder(slots: readonly number[]): Steps<Uint32Array> {
    // Sorting by position approximates the write order. The in-memory revision log is allocated in blocks of thousands of records,
    // and within each block, positions increase with the revision.
    const positions = yield* this.#readEach(slots, /* readsRecords */ false, (pos) => pos);
    return yield* indexesByInteger(positions, this.#meter);
  }
}
