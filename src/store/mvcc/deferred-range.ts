import { type Steps, WorkMeter } from "../../lib/base/index.ts";
import { EtcdError, type OpResult, type RangeRequest, type RangeResult, type RecordStream } from "../etcd/api/index.ts";
import { CACHE_ENTRY_BYTES, LONG_RANGE_WORK_PER_STEP } from "./limits.ts";
import { readRangeInSteps } from "./long-range.ts";
import { revisionToRead } from "./range.ts";
import { NO_KVS } from "./range-items.ts";
import { bufferBytes, planBytes, type RangePlan } from "./range-plan.ts";
import { OpenRange } from "./range-records.ts";
import { isCompacted, viewInCommand } from "./read-view.ts";
import type { Store } from "./store.ts";
import type { RangeRecords, ReadHooks } from "./types.ts";

// Apply reads only a small response itself. For the rest, it leaves placeholders in the result, which the member completes in steps.

/** Stands for a large range inside a transaction that writes. Applying the transaction only notes which view the range has. */
export class DeferredRange implements RangeResult {
  readonly kind = "range";
  readonly kvs = NO_KVS;
  readonly more = false;
  readonly count = 0;
  readonly read: (hooks: ReadHooks | undefined) => Steps<RangeResult>;

  constructor(store: Store, request: RangeRequest) {
    const view = viewInCommand(store, revisionToRead(store, request));
    this.read = (hooks) => readRangeInSteps(store, request, view, new WorkMeter(LONG_RANGE_WORK_PER_STEP), hooks);
  }
}

/**
 * Lists the previous values of a write. A client cannot read them again later, so they are planned during apply, and opened before any
 * other command is applied. From then on a compaction keeps them for the response, even while that waits for memory.
 */
export class PreviousValues {
  readonly #store: Store;
  readonly #plan: RangePlan;

  constructor(store: Store, plan: RangePlan) {
    this.#store = store;
    this.#plan = plan;
  }

  open(): RangeRecords {
    if (isCompacted(this.#store, this.#plan.view)) throw new EtcdError("compacted");
    return new OpenRange(this.#store, this.#plan);
  }

  reserve({ reserve, stream }: ReadHooks): void {
    const { bytes, sizes } = this.#plan;
    const wholeBytes = bytes + sizes.length * CACHE_ENTRY_BYTES;
    reserve(wholeBytes, stream === undefined ? wholeBytes : planBytes(sizes.length) + bufferBytes(this.#plan));
  }
}

export type WithPrevious<T> = T & { readonly previous?: PreviousValues };

export const hasDeferredParts = (op: OpResult): boolean =>
  op.kind === "txn" ? op.responses.some(hasDeferredParts) : "previous" in op || op instanceof DeferredRange;

/** Reads the deferred ranges, and returns the complete result. It may be started again, and throws if their revision is compacted. */
export type ReadDeferred = (hooks: ReadHooks | undefined) => Steps<OpResult>;

/** Must be called before the next command is applied. `stream` takes ownership of previous values, which the result has as `records`. */
export function openDeferredParts(op: OpResult, stream: (records: RangeRecords) => RecordStream): ReadDeferred {
  if (op.kind === "txn") {
    const parts = op.responses.map((response) => openDeferredParts(response, stream));
    return function* (hooks) {
      const responses: OpResult[] = [];
      for (const read of parts) responses.push(yield* read(hooks));
      return { kind: "txn", succeeded: op.succeeded, responses };
    };
  }
  const { previous, ...rest } = op as WithPrevious<typeof op>;
  const complete = previous === undefined ? op : { ...rest, records: stream(previous.open()) };
  return function* (hooks) {
    if (hooks !== undefined) previous?.reserve(hooks);
    if (!(op instanceof DeferredRange)) return complete;
    const result = yield* op.read(hooks);
    yield;
    return result;
  };
}
