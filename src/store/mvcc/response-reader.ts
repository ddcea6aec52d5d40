import { runAll, WorkMeter } from "../../lib/base/index.ts";
import type { DeleteRangeResult, KeyValue, PutResult, RangeRequest, RangeResult } from "../etcd/api/index.ts";
import { DeferredRange, PreviousValues, type WithPrevious } from "./deferred-range.ts";
import { APPLY_SPANS_MAX, BYTES_PER_WORK, READ_STEP_WORK } from "./limits.ts";
import { shortRange } from "./range.ts";
import { NO_KVS, recordReadCost, writeOrder } from "./range-items.ts";
import { FIELD_TAG, planRange } from "./range-plan.ts";
import { viewInCommand } from "./read-view.ts";
import type { Store } from "./store.ts";

/**
 * Reads what the response of one command needs besides its effect: ranges and previous values. Nothing here changes the state, so only
 * the member that has the client runs it. It reads about one step's worth of records, and defers the rest.
 */
export class ResponseReader {
  readonly #store: Store;
  #spansLeft = 0;
  #workLeft = 0;

  constructor(store: Store) {
    this.#store = store;
  }

  beginCommand(): this {
    this.#spansLeft = APPLY_SPANS_MAX;
    this.#workLeft = READ_STEP_WORK;
    return this;
  }

  range(request: RangeRequest): RangeResult {
    const isSingleKey = request.rangeEnd.length === 0;
    const mayRead = this.#workLeft > 0 && (isSingleKey || this.#spansLeft-- > 0);
    const result = mayRead ? shortRange(this.#store, request) : undefined;
    if (result === undefined) return new DeferredRange(this.#store, isSingleKey ? asSpan(request) : request);
    for (const kv of result.kvs) this.#workLeft -= (request.keysOnly ? 0 : (kv.encoded?.length ?? 0)) / BYTES_PER_WORK;
    return result;
  }

  /** Must be called before the key is written. `slot` must be live. */
  beforePut(slot: number): WithPrevious<PutResult> {
    const kvs = this.#readIfShort([slot]);
    if (kvs !== undefined) return { kind: "put", prevKv: kvs[0] };
    return { kind: "put", prevKv: undefined, previous: this.#plan([slot], FIELD_TAG.put) };
  }

  /** Must be called before the keys are deleted. The slots must be live, and in key order. */
  beforeDelete(slots: readonly number[]): WithPrevious<DeleteRangeResult> {
    const prevKvs = this.#readIfShort(slots);
    if (prevKvs !== undefined) return { kind: "deleteRange", deleted: slots.length, prevKvs };
    return { kind: "deleteRange", deleted: slots.length, prevKvs: NO_KVS, previous: this.#plan(slots, FIELD_TAG.deleteRange) };
  }

  #readIfShort(slots: readonly number[]): KeyValue[] | undefined {
    const store = this.#store;
    const newest = (index: number): number => store.table.head[slots[index] as number] as number;
    let workLeft = this.#workLeft;
    for (let i = 0; i < slots.length; i++) {
      if (workLeft <= 0) return undefined;
      workLeft -= recordReadCost(store, newest(i));
    }
    this.#workLeft = workLeft;
    if (slots.length === 1) return [store.keyValueAt(newest(0))];
    const kvs = new Array<KeyValue>(slots.length);
    for (const index of writeOrder(store, slots)) kvs[index] = store.keyValueAt(newest(index));
    return kvs;
  }

  #plan(slots: readonly number[], tag: number): PreviousValues {
    const store = this.#store;
    const view = viewInCommand(store, store.readRevision);
    return new PreviousValues(store, runAll(planRange(store, { slots, view, tag }, new WorkMeter(READ_STEP_WORK))));
  }
}

/** Only a read of a span can see a part of a revision. This span contains the one key. */
const asSpan = (request: RangeRequest): RangeRequest => ({ ...request, rangeEnd: Buffer.concat([request.key, Uint8Array.of(0)]) });
