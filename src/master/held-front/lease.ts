import { NO_BYTES, utf8 } from "../../lib/base/index.ts";
import { type CallContext, type EtcdApi, putRequest, type RequestOp, rangeRequest } from "../../store/etcd/api/index.ts";
import type { Lease } from "./plan.ts";

// Masters compete for the cluster's virtual API address (the "front") through a lease. It is an ordinary key in the store, not an
// etcd lease, with the value "HOLDER DURATION_MS". It is changed only by compare-and-swap on its mod revision.

export type LeaseStore = Pick<EtcdApi, "range" | "txn">;

const LEASE_KEY = utf8("/trimast.dev/front");
const LEASE_RANGE = { key: LEASE_KEY, rangeEnd: NO_BYTES };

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

/** Resolves with false if the key is no longer at `modRevision`. */
export function writeLease(store: LeaseStore, context: CallContext, { holder, leaseMs, modRevision }: Lease): Promise<boolean> {
  const change = putRequest({ key: LEASE_KEY, value: utf8(`${holder} ${Math.ceil(leaseMs)}`) });
  return compareAndSwap(store, context, { modRevision, change });
}

/** Resolves with false if the key is no longer at `modRevision`. */
export function deleteLease(store: LeaseStore, context: CallContext, modRevision: number): Promise<boolean> {
  return compareAndSwap(store, context, { modRevision, change: { kind: "deleteRange", ...LEASE_RANGE, prevKv: false } });
}

async function compareAndSwap(
  store: LeaseStore,
  context: CallContext,
  { modRevision, change }: { readonly modRevision: number; readonly change: RequestOp },
): Promise<boolean> {
  const compare = [{ ...LEASE_RANGE, result: "equal", target: { kind: "mod", number: modRevision } }] as const;
  return (await store.txn(context, { kind: "txn", compare, success: [change], failure: [] })).succeeded;
}
