import type { Steps, WorkMeter } from "../../lib/base/index.ts";
import {
  type Compare,
  EtcdError,
  type KeyValue,
  type OpResult,
  type RangeRequest,
  type RangeResult,
  rangeRequest,
  type TxnRequest,
  type TxnResult,
} from "../etcd/api/index.ts";
import { BYTES_PER_WORK, RECORD_WORK } from "./limits.ts";
import { readRangeInSteps } from "./long-range.ts";
import { checkRangeRevision, revisionToRead } from "./range.ts";
import { viewAt } from "./read-view.ts";
import type { Store } from "./store.ts";
import { compareMissingKey, satisfiesComparison } from "./txn.ts";
import type { ReadHooks } from "./types.ts";

/**
 * Executes a read-only transaction in steps, so that it does not block the event loop: `run` is a generator that yields
 * whenever the `WorkMeter` has counted enough work for one step. All of the transaction's compares and ranges see the
 * revision at which this object was created.
 */
export class ReadOnlyTxn {
  readonly #store: Store;
  readonly #meter: WorkMeter;
  readonly #revision: number;
  readonly #hooks: ReadHooks | undefined;

  constructor(store: Store, meter: WorkMeter, hooks: ReadHooks | undefined) {
    this.#hooks = hooks;
    this.#store = store;
    this.#meter = meter;
    this.#revision = store.readRevision;
  }

  /** Throws EtcdError, including `compacted` if a command between two steps compacts the revision that it reads. */
  *run(request: TxnRequest): Steps<TxnResult> {
    let succeeded = true;
    for (const compare of request.compare) succeeded &&= yield* this.#evaluateCompare(compare);
    const responses: OpResult[] = [];
    for (const op of succeeded ? request.success : request.failure) {
      if (op.kind === "txn") responses.push(yield* this.run(op));
      else if (op.kind === "range") responses.push(yield* this.#range(op, this.#hooks));
    }
    return { kind: "txn", succeeded, responses };
  }

  *#range(request: RangeRequest, hooks?: ReadHooks): Steps<RangeResult> {
    const errorCode = checkRangeRevision(this.#store, request);
    if (errorCode !== undefined) throw new EtcdError(errorCode);
    const revision = revisionToRead(this.#store, request, this.#revision);
    const result = yield* readRangeInSteps(this.#store, request, viewAt(revision), this.#meter, hooks);
    // `readRangeInSteps` counts neither work nor memory for a single key. Count them here, because a transaction may read many large keys one by one.
    const firstRecordBytes = result.kvs[0]?.encoded?.length ?? 0;
    if (request.rangeEnd.length === 0) hooks?.reserve(firstRecordBytes, firstRecordBytes);
    if (this.#meter.spend(RECORD_WORK + firstRecordBytes / BYTES_PER_WORK)) yield;
    return result;
  }

  *#evaluateCompare(compare: Compare): Steps<boolean> {
    const { key, rangeEnd, target, result } = compare;
    const { kvs } = yield* this.#range(rangeRequest({ key, rangeEnd, keysOnly: target.kind !== "value" && target.kind !== "lease" }));
    // As in etcd, a missing key fails any value comparison, and has zero for all other targets.
    if (kvs.length === 0) return target.kind !== "value" && satisfiesComparison(result, compareMissingKey(compare));
    const work = target.kind === "value" ? RECORD_WORK + target.value.length / BYTES_PER_WORK : RECORD_WORK;
    for (const kv of kvs) {
      if (!satisfiesComparison(result, compareWithTarget(kv, compare))) return false;
      if (this.#meter.spend(work)) yield;
    }
    return true;
  }
}

function compareWithTarget(kv: KeyValue, { target }: Compare): number {
  switch (target.kind) {
    case "version":
      return Math.sign(kv.version - target.number);
    case "create":
      return Math.sign(kv.createRevision - target.number);
    case "mod":
      return Math.sign(kv.modRevision - target.number);
    case "lease":
      return Math.sign(Number(kv.lease - target.lease));
    case "value":
      return Buffer.compare(kv.value, target.value);
    default:
      // etcd treats an unknown target as equal.
      return 0;
  }
}
