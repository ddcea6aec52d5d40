import { NO_BYTES, utf8 } from "../../lib/base/index.js";
import { type CallContext, type EtcdApi, putRequest, type RequestOp, rangeRequest } from "../../store/etcd/api/index.js";
import type { Lease } from "./plan.js";

// Masters compete for the cluster's virtual API address (the "front") through a lease. It is an ordinary key in the store, not an
// etcd lease, with the value "HOLDER DURATION_MS". It is changed only by compare-and-swap on its mod revision.

export type LeaseStore = Pick<EtcdApi, "range" | "txn">;

const LEASE_KEY = utf8("/trimast.dev/front");

/** A value in an unknown format counts as another holder's lease, with `defaultLeaseMs` as its duration. */
function parseLease(value: Uint8Array, defaultLeaseMs: number): Omit<Lease, "modRevision"> {
  const [holder = "", durationText] = Buffer.from(value).toString().split(" ");
  return { holder, leaseMs: Number.isSafeInteger(Number(durationText)) ? Number(durationText) : defaultLeaseMs };
}

/** Returns undefined if nobody holds the lease. `leaseMs` is the duration to assume if the stored value has no valid one. */
export async function readLease(
  store: LeaseStore,
  context: CallContext,
  { serializable, leaseMs }: { readonly serializable: boolean; readonly leaseMs: number },
): Promise<Lease | undefined> {
  const [keyValue] = (await store.range(context, rangeRequest({ key: LEASE_KEY, serializable }))).kvs;
  return keyValue && { ...parseLease(keyValue.value, leaseMs), modRevision: keyValue.modRevision };
}

/** Writes `next`, or deletes the key if it is undefined. Resolves with false if the key is no longer at `modRevision`. */
export async function replaceLease(
  store: LeaseStore,
  context: CallContext,
  { modRevision, next }: { readonly modRevision: number; readonly next?: Omit<Lease, "modRevision"> },
): Promise<boolean> {
  const range = { key: LEASE_KEY, rangeEnd: NO_BYTES };
  const change: RequestOp =
    next === undefined
      ? { kind: "deleteRange", ...range, prevKv: false }
      : putRequest({ key: LEASE_KEY, value: utf8(`${next.holder} ${Math.ceil(next.leaseMs)}`) });
  const compare = [{ ...range, result: "equal", target: { kind: "mod", number: modRevision } }] as const;
  return (await store.txn(context, { kind: "txn", compare, success: [change], failure: [] })).succeeded;
}
