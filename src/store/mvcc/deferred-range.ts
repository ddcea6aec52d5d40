import { runAll, type Steps, WorkMeter } from "../../lib/base/index.js";
import type { KeyValue, OpResult, RangeRequest, RangeResult, TxnResult } from "../etcd/api/index.js";
import { LONG_RANGE_WORK_PER_STEP } from "./limits.js";
import { readRangeInSteps } from "./long-range.js";
import { revisionToRead } from "./range.js";
import type { Store } from "./store.js";

/**
 * The lazy result of a large range read inside a transaction that writes. Applying the transaction only records which
 * revision the read sees. The member that serves the client then reads the keys with `steps`, a generator that yields
 * to the event loop. Accessing a field instead reads them all at once.
 */
export class DeferredRange implements RangeResult {
  readonly kind = "range";
  readonly steps: () => Steps<RangeResult>;
  #result: RangeResult | undefined;

  constructor(store: Store, request: RangeRequest) {
    const revision = revisionToRead(store, request);
    // A transaction's writes get the revision after `store.current`. A read at that revision must see the writes that the transaction
    // has made so far, but not its later ones: in [put a, range, put b], the range sees only a.
    const seesOwnTransaction = revision > store.current;
    const visibleWrites = seesOwnTransaction ? store.pendingWriteCount : undefined;
    this.steps = () =>
      readRangeInSteps(store, request, revision, new WorkMeter(LONG_RANGE_WORK_PER_STEP), { visibleSubRevisions: visibleWrites });
  }
  get #materialized(): RangeResult {
    this.#result ??= runAll(this.steps());
    return this.#result;
  }
  get kvs(): readonly KeyValue[] {
    return this.#materialized.kvs;
  }
  get more(): boolean {
    return this.#materialized.more;
  }
  get count(): number {
    return this.#materialized.count;
  }
}

export const hasDeferredRange = (op: OpResult): boolean =>
  op.kind === "txn" ? op.responses.some(hasDeferredRange) : op instanceof DeferredRange;

/** Returns the result with all deferred ranges read. Throws an EtcdError if their revision has been compacted. */
export function* readDeferredRanges(txn: TxnResult): Steps<TxnResult> {
  const responses: OpResult[] = [];
  for (const op of txn.responses) {
    if (op.kind === "txn") responses.push(yield* readDeferredRanges(op));
    else if (op instanceof DeferredRange) {
      responses.push(yield* op.steps());
      yield;
    } else responses.push(op);
  }
  return { kind: "txn", succeeded: txn.succeeded, responses };
}
