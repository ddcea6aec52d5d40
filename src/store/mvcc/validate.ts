import { type Bytes, latin1, NO_LEASE } from "../../lib/base/index.ts";
import {
  type DeleteRangeRequest,
  type EtcdCode,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  TXN_DEPTH_MAX,
  type TxnRequest,
} from "../etcd/api/index.ts";
import { hasOverlap } from "./overlaps.ts";

const SORT_ORDERS: readonly string[] = ["none", "ascend", "descend"];
const SORT_TARGETS: readonly string[] = ["key", "version", "create", "mod", "value"];

/**
 * Returns the first error that etcd's API layer would find, in the same order; undefined when the request is valid. Pure: used by the
 * gateway and by apply.
 */
export function validateRange(request: RangeRequest): EtcdCode | undefined {
  if (request.key.length === 0) return "emptyKey";
  if (!SORT_ORDERS.includes(request.sortOrder)) return "invalidSortOption";
  if (!SORT_TARGETS.includes(request.sortTarget)) return "invalidSortOption";
  return undefined;
}

/** For RangeStream, which pages in key order. */
export function validateRangeStream(request: RangeRequest): EtcdCode | undefined {
  const fault = validateRange(request);
  if (fault !== undefined) return fault;
  if (!isDefaultOrder(request)) return "streamSortUnsupported";
  return hasRevisionFilters(request) ? "streamFilterUnsupported" : undefined;
}

/** No order, or the index's own order: then the limit can be applied while reading. */
export const isDefaultOrder = (r: RangeRequest): boolean => r.sortOrder === "none" || (r.sortTarget === "key" && r.sortOrder === "ascend");
/** The answer needs sorting. Any target except the key sorts, ascending when no order is given (as etcd). */
export const isSorted = (r: RangeRequest): boolean => r.sortTarget !== "key" || r.sortOrder === "descend";
export const hasRevisionFilters = (r: RangeRequest): boolean =>
  r.minModRevision !== 0 || r.maxModRevision !== 0 || r.minCreateRevision !== 0 || r.maxCreateRevision !== 0;

export function validatePut(request: PutRequest): EtcdCode | undefined {
  if (request.key.length === 0) return "emptyKey";
  if (request.ignoreValue && request.value.length !== 0) return "valueProvided";
  if (request.ignoreLease && request.lease !== NO_LEASE) return "leaseProvided";
  return undefined;
}

export function validateDelete(request: DeleteRangeRequest): EtcdCode | undefined {
  return request.key.length === 0 ? "emptyKey" : undefined;
}

/** `txnOpsMax` is Infinity at apply: one member's configuration must not decide there. */
export function validateTxn(request: TxnRequest, options: { readonly txnOpsMax: number }): EtcdCode | undefined {
  const fault = validateOps(request, options.txnOpsMax, 1);
  if (fault !== undefined) return fault;
  return hasOverlap(request.success) || hasOverlap(request.failure) ? "duplicateKey" : undefined;
}

function validateOps(request: TxnRequest, opsMax: number, depth: number): EtcdCode | undefined {
  const ops = Math.max(request.compare.length, request.success.length, request.failure.length);
  if (ops > opsMax || depth > TXN_DEPTH_MAX) return "tooManyOps";
  for (const compare of request.compare) if (compare.key.length === 0) return "emptyKey";
  return validateBranch(request.success, opsMax - ops, depth) ?? validateBranch(request.failure, opsMax - ops, depth);
}
function validateBranch(ops: readonly RequestOp[], opsMax: number, depth: number): EtcdCode | undefined {
  for (const op of ops) {
    const fault = validateOp(op, opsMax, depth);
    if (fault !== undefined) return fault;
  }
  return undefined;
}
function validateOp(op: RequestOp, opsMax: number, depth: number): EtcdCode | undefined {
  switch (op.kind) {
    case "range":
      return validateRange(op);
    case "put":
      return validatePut(op);
    case "deleteRange":
      return validateDelete(op);
    case "txn":
      return validateOps(op, opsMax, depth + 1);
    default:
      return "keyNotFound";
  }
}

/** A request's range in the form that the index uses. */
export type KeySpan =
  { readonly kind: "point"; readonly key: Bytes } | { readonly kind: "span"; readonly from: string; readonly to: string | undefined };

export function keySpan(range: { readonly key: Bytes; readonly rangeEnd: Bytes }): KeySpan {
  if (range.rangeEnd.length === 0) return { kind: "point", key: range.key };
  return { kind: "span", from: latin1(range.key), to: spanEnd(range.rangeEnd) };
}
/** "\0" means no upper end. */
export const spanEnd = (rangeEnd: Bytes): string | undefined => (rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : latin1(rangeEnd));
