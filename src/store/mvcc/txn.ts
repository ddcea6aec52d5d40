import { type LeaseId, NO_BYTES, NO_LEASE } from "../../lib/base/index.ts";
import type {
  Compare,
  CompareResult,
  DeleteRangeRequest,
  DeleteRangeResult,
  EtcdCode,
  OpResult,
  PutRequest,
  PutResult,
  RangeResult,
  RequestOp,
  TxnRequest,
  TxnResult,
} from "../etcd/api/index.ts";
import { NONE } from "./index/revision-log.ts";
import { LEASE_OVERHEAD_BYTES, RECORD_OVERHEAD_BYTES } from "./limits.ts";
import { checkRangeRevision } from "./range.ts";
import { NO_KVS, writeOrder } from "./range-items.ts";
import type { ResponseReader } from "./response-reader.ts";
import type { Store } from "./store.ts";

const NO_PREVIOUS: PutResult = { kind: "put", prevKv: undefined };
const NOT_READ: RangeResult = { kind: "range", kvs: NO_KVS, more: false, count: 0 };

/** Checks a put against the present state; returns undefined when it can be executed. */
export function putFault(store: Store, request: PutRequest): EtcdCode | undefined {
  if (request.lease !== NO_LEASE && store.leases.get(request.lease) === undefined) return "leaseNotFound";
  if (!request.ignoreValue && !request.ignoreLease) return undefined;
  return store.isLive(store.table.find(request.key)) ? undefined : "keyNotFound";
}

/** `reader` is undefined if no client waits for the result. The state changes in the same way with and without it. */
export function executePut(store: Store, request: PutRequest, reader: ResponseReader | undefined): PutResult {
  const slot = request.prevKv && reader !== undefined ? store.table.find(request.key) : NONE;
  const result = reader !== undefined && store.isLive(slot) ? reader.beforePut(slot) : NO_PREVIOUS;
  // Missing only if the same transaction deleted the key, the one overlap that validation allows; etcd crashes there.
  const previous = request.ignoreValue || request.ignoreLease ? store.newest(request.key) : undefined;
  const value = request.ignoreValue ? (previous?.value ?? NO_BYTES) : request.value;
  const lease: LeaseId = request.ignoreLease ? (previous?.lease ?? NO_LEASE) : request.lease;
  store.put(request.key, value, lease);
  return result;
}

export function executeDelete(store: Store, request: DeleteRangeRequest, reader: ResponseReader | undefined): DeleteRangeResult {
  const slots = store.liveSlots(request);
  const withPrevious = request.prevKv ? reader?.beforeDelete(slots) : undefined;
  for (const slot of slots) store.delete(slot);
  return withPrevious ?? { kind: "deleteRange", deleted: slots.length, prevKvs: [] };
}

// ------------------------------------------------------------ transactions

/** True if no branch contains a write. */
export function isReadOnly(request: TxnRequest): boolean {
  const reads = (op: RequestOp): boolean => op.kind === "range" || (op.kind === "txn" && isReadOnly(op));
  return request.success.every(reads) && request.failure.every(reads);
}

/** A transaction whose branches are chosen: all compares, including nested ones, are evaluated before the first write. */
export interface Plan {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** Plans of the nested transactions in `ops`, in their order. */
  readonly nested: readonly Plan[];
}
const NO_PLANS: readonly Plan[] = [];

export function planTxn(store: Store, request: TxnRequest): Plan {
  const succeeded = request.compare.every((compare) => holds(store, compare));
  const ops = succeeded ? request.success : request.failure;
  let nested: Plan[] | undefined;
  for (const op of ops) {
    if (op.kind !== "txn") continue;
    nested ??= [];
    nested.push(planTxn(store, op));
  }
  return { succeeded, ops, nested: nested ?? NO_PLANS };
}

/** Returns the first error in the chosen branches before anything is executed, so that a transaction never stops half way. */
export function planFault(store: Store, plan: Plan): EtcdCode | undefined {
  let nested = 0;
  for (const op of plan.ops) {
    let fault: EtcdCode | undefined;
    if (op.kind === "range") fault = checkRangeRevision(store, op);
    else if (op.kind === "put") fault = putFault(store, op);
    else if (op.kind === "txn") fault = planFault(store, plan.nested[nested++] as Plan);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

export function executePlan(store: Store, plan: Plan, reader: ResponseReader | undefined): TxnResult {
  const responses: OpResult[] = [];
  let nested = 0;
  for (const op of plan.ops) {
    if (op.kind === "range") responses.push(reader?.range(op) ?? NOT_READ);
    else if (op.kind === "put") responses.push(executePut(store, op, reader));
    else if (op.kind === "deleteRange") responses.push(executeDelete(store, op, reader));
    else if (op.kind === "txn") responses.push(executePlan(store, plan.nested[nested++] as Plan, reader));
  }
  return { kind: "txn", succeeded: plan.succeeded, responses };
}

function holds(store: Store, compare: Compare): boolean {
  const { target, result } = compare;
  if (compare.rangeEnd.length === 0) {
    const slot = store.table.find(compare.key);
    if (store.isLive(slot)) return satisfiesComparison(result, orderOf(store, slot, compare));
    return target.kind !== "value" && satisfiesComparison(result, compareMissingKey(compare));
  }
  const slots = store.liveSlots(compare);
  if (slots.length === 0) return target.kind !== "value" && satisfiesComparison(result, compareMissingKey(compare));
  const passes = (slot: number): boolean => satisfiesComparison(result, orderOf(store, slot, compare));
  return target.kind === "value" ? writeOrder(store, slots).every((index) => passes(slots[index] as number)) : slots.every(passes);
}

/** A missing key compares as zero everywhere, except by value. */
export function compareMissingKey({ target }: Compare): number {
  if (target.kind === "lease") return target.lease > 0n ? -1 : target.lease < 0n ? 1 : 0;
  return target.kind === "value" || target.kind === "mismatch" ? 0 : Math.sign(0 - target.number);
}

function orderOf(store: Store, slot: number, { target }: Compare): number {
  const { table, log } = store;
  const head = table.head[slot] as number;
  switch (target.kind) {
    case "version":
      return Math.sign((table.version[slot] as number) - target.number);
    case "create":
      return Math.sign((table.createRevision[slot] as number) - target.number);
    case "mod":
      return Math.sign(log.main(head) - target.number);
    case "lease": {
      const lease = store.leaseOf(slot);
      return lease < target.lease ? -1 : lease > target.lease ? 1 : 0;
    }
    case "value":
      return Buffer.compare(store.keyValueAt(head).value, target.value);
    default:
      // etcd treats an unknown target as equal.
      return 0;
  }
}

export function satisfiesComparison(result: CompareResult, order: number): boolean {
  switch (result) {
    case "equal":
      return order === 0;
    case "notEqual":
      return order !== 0;
    case "greater":
      return order > 0;
    case "less":
      return order < 0;
    default:
      return true;
  }
}

// ------------------------------------------------------------ what a write may cost

export const LEASE_COST = LEASE_OVERHEAD_BYTES;
export const putCost = (request: PutRequest): number => RECORD_OVERHEAD_BYTES + request.key.length + request.value.length;

/**
 * Cost of the more expensive branch, whether chosen or not: etcd does the same, and the result is equal on all members. 0 without a put.
 */
export function txnCost(request: TxnRequest): number {
  return Math.max(branchCost(request.success), branchCost(request.failure));
}
function branchCost(ops: readonly RequestOp[]): number {
  let cost = 0;
  for (const op of ops) {
    if (op.kind === "put") cost += putCost(op);
    else if (op.kind === "txn") cost += txnCost(op);
  }
  return cost;
}
