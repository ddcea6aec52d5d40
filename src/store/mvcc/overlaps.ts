import { Heap, latin1 } from "../../lib/base/index.js";
import type { DeleteRangeRequest, RequestOp } from "../etcd/api/index.js";

// Implements etcd's check for "duplicate key given in txn request" (`checkIntervals`), by sorting the writes of a
// transaction's branch.

/** A put of the key `from`, or a delete of [from, to). */
interface Write {
  readonly from: string;
  /** The exclusive end of a delete's range. It is undefined for a put. */
  readonly to: string | undefined;
  /**
   * The position at which etcd checks this write within its branch: direct deletes first, then each nested transaction, then each
   * direct put.
   */
  checkOrder: number;
}
const DIRECT_DELETE_ORDER = -1;

/**
 * Whether a branch puts a key twice, or puts into an interval that it deletes. Deletes may overlap. The two branches of one nested
 * transaction are not compared, because only one is executed. Nested transactions can hold 200,000 writes within the default limits, so
 * they are sorted and not compared in pairs: every member runs this at apply.
 */
export function hasOverlap(ops: readonly RequestOp[]): boolean {
  // A branch with one plain operation, as in nearly all transactions, cannot conflict.
  if (ops.length < 2 && ops[0]?.kind !== "txn") return false;
  return collectWrites(ops) === "overlap";
}

/** Collects all writes of the branch, including those of nested transactions. */
function collectWrites(ops: readonly RequestOp[]): Write[] | "overlap" {
  const writes: Write[] = [];
  for (const [opIndex, op] of ops.entries()) {
    if (op.kind === "put") writes.push({ from: latin1(op.key), to: undefined, checkOrder: ops.length + opIndex });
    else if (op.kind === "deleteRange") writes.push(toDeleteInterval(op));
    else if (
      op.kind === "txn" &&
      (addNested(writes, op.success, opIndex) === "overlap" || addNested(writes, op.failure, opIndex) === "overlap")
    )
      return "overlap";
  }
  // A lone nested transaction has already been checked by the recursion.
  return ops.length > 1 && hasConflict(writes.sort(byKey)) ? "overlap" : writes;
}

function addNested(writes: Write[], branch: readonly RequestOp[], checkOrder: number): "overlap" | undefined {
  const nested = collectWrites(branch);
  if (nested === "overlap") return nested;
  for (const write of nested) {
    write.checkOrder = checkOrder;
    writes.push(write);
  }
  return undefined;
}

/**
 * Here a range_end of "\0" is taken literally, so that such a delete overlaps no put: etcd accepts a delete "from this key on" together
 * with a put.
 */
function toDeleteInterval(op: DeleteRangeRequest): Write {
  const from = latin1(op.key);
  return { from, to: op.rangeEnd.length === 0 ? `${from}\0` : latin1(op.rangeEnd), checkOrder: DIRECT_DELETE_ORDER };
}

/** Deletes come before puts of the same key. */
function byKey(a: Write, b: Write): number {
  if (a.from !== b.from) return a.from < b.from ? -1 : 1;
  return Number(a.to === undefined) - Number(b.to === undefined);
}

/**
 * A put conflicts with a put of the same key that has another `checkOrder`, and with a covering delete that has a lower one. A
 * delete with a higher `checkOrder` is accepted, because etcd compares a put only with the deletes that it has already seen.
 */
function hasConflict(sorted: readonly Write[]): boolean {
  const deletes = new Heap<Write>((a, b) => a.checkOrder < b.checkOrder);
  let lastPut: Write | undefined;
  for (const write of sorted) {
    if (write.to !== undefined) {
      deletes.push(write);
      continue;
    }
    if (lastPut?.from === write.from && lastPut.checkOrder !== write.checkOrder) return true;
    lastPut = write;
    while (deletes.size > 0 && (deletes.peek()?.to ?? "") <= write.from) deletes.pop();
    if ((deletes.peek()?.checkOrder ?? write.checkOrder) < write.checkOrder) return true;
  }
  return false;
}
