import { Heap, latin1 } from "../../lib/base/index.ts";
import type { DeleteRangeRequest, RequestOp } from "../etcd/api/index.ts";

// Implements etcd's check for "duplicate key given in txn request" (`checkIntervals`).
//
// etcd visits the operations of a branch in a fixed order: all deletes, then each nested transaction, then each put. It rejects a put if
// an earlier operation puts or deletes the same key. Deletes may overlap each other.
//
// Nested transactions can hold 200,000 writes within the default limits, and every member runs this check at apply. So the writes are not
// compared in pairs: each is labelled with its place in etcd's order, and they are then sorted by key and checked in one pass.

interface Put {
  readonly kind: "put";
  readonly key: string;
  checkOrder: number;
}

interface Delete {
  readonly kind: "delete";
  readonly key: string;
  /** The end is exclusive. */
  readonly rangeEnd: string;
  checkOrder: number;
}

type Write = Put | Delete;

/** In the branch [put, txn, delete], the delete gets the place -1, all writes of the txn get 1, and the put gets 3. */
const CHECK_ORDER = {
  delete: -1,
  nestedTxn: (opIndex: number): number => opIndex,
  put: (opIndex: number, opCount: number): number => opCount + opIndex,
};

/** Whether a branch puts a key twice, or puts into an interval that it deletes. */
export function hasOverlap(ops: readonly RequestOp[]): boolean {
  // A branch with one plain operation, as in nearly all transactions, cannot conflict.
  if (ops.length < 2 && ops[0]?.kind !== "txn") return false;
  return collectWrites(ops) === "overlap";
}

/** Collects all writes of the branch, including those of nested transactions. */
function collectWrites(ops: readonly RequestOp[]): Write[] | "overlap" {
  const writes: Write[] = [];
  for (const [opIndex, op] of ops.entries()) {
    if (op.kind === "put") {
      writes.push({ kind: "put", key: latin1(op.key), checkOrder: CHECK_ORDER.put(opIndex, ops.length) });
    } else if (op.kind === "deleteRange") {
      writes.push(toDelete(op));
    } else if (op.kind === "txn") {
      // Only one of the two branches is executed. They share a place in the order, so that they never conflict with each other.
      const checkOrder = CHECK_ORDER.nestedTxn(opIndex);
      if (addNestedWrites(writes, op.success, checkOrder) === "overlap") return "overlap";
      if (addNestedWrites(writes, op.failure, checkOrder) === "overlap") return "overlap";
    }
  }
  // A lone nested transaction has already been checked by the recursion.
  return ops.length > 1 && hasConflict(writes.sort(byKey)) ? "overlap" : writes;
}

function addNestedWrites(writes: Write[], branch: readonly RequestOp[], checkOrder: number): "overlap" | "added" {
  const nested = collectWrites(branch);
  if (nested === "overlap") return nested;
  for (const write of nested) {
    write.checkOrder = checkOrder;
    writes.push(write);
  }
  return "added";
}

/**
 * Here a range_end of "\0" is taken literally, so that such a delete overlaps no put: etcd accepts a delete "from this key on" together
 * with a put.
 */
function toDelete(op: DeleteRangeRequest): Delete {
  const key = latin1(op.key);
  const isSingleKey = op.rangeEnd.length === 0;
  return { kind: "delete", key, rangeEnd: isSingleKey ? `${key}\0` : latin1(op.rangeEnd), checkOrder: CHECK_ORDER.delete };
}

/** Deletes come before puts of the same key. */
function byKey(a: Write, b: Write): number {
  if (a.key !== b.key) return a.key < b.key ? -1 : 1;
  return Number(a.kind === "put") - Number(b.kind === "put");
}

/**
 * Sweeps over the keys in ascending order. A put conflicts with a delete that covers its key and that etcd checks before it. It is enough
 * to test the covering delete that is checked first, so the deletes whose ranges have begun are kept in a heap by `checkOrder`.
 */
function hasConflict(writesByKey: readonly Write[]): boolean {
  const startedDeletes = new Heap<Delete>((a, b) => a.checkOrder < b.checkOrder);
  let previousPut: Put | undefined;
  for (const write of writesByKey) {
    if (write.kind === "delete") {
      startedDeletes.push(write);
      continue;
    }

    // Two puts of one key with the same `checkOrder` are in opposite branches of a nested transaction, which is allowed.
    const isDuplicatePut = previousPut?.key === write.key && previousPut.checkOrder !== write.checkOrder;
    if (isDuplicatePut) return true;
    previousPut = write;

    popEndedDeletes(startedDeletes, write.key);
    const earliestCoveringDelete = startedDeletes.peek();
    if (earliestCoveringDelete !== undefined && earliestCoveringDelete.checkOrder < write.checkOrder) return true;
  }
  return false;
}

/** Pops deletes until the top one covers `key`. Keys are visited in ascending order, so the popped ones cover no later key either. */
function popEndedDeletes(deletes: Heap<Delete>, key: string): void {
  for (let top = deletes.peek(); top !== undefined && top.rangeEnd <= key; top = deletes.peek()) deletes.pop();
}
