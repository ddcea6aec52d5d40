import type { Bytes, LeaseId } from "../../../lib/base/index.ts";
import type {
  AuthApi,
  CallContext,
  CompactRequest,
  Compare,
  CompareTarget,
  DeleteRangeRequest,
  EtcdApi,
  Permission,
  PutRequest,
  RangeRequest,
  RoleRange,
  WatchCreateRequest,
  WatchSink,
  WatchStream,
} from "../api/index.ts";

// The types of the etcd API as an embedding program sees it. They are more lenient than the store's own: most request
// fields are optional, and keys and values may be strings.

/** A key or a value. A string is stored as UTF-8. */
export type BytesInput = Bytes | string;

/** Allows a string wherever `T` has bytes, and a plain bigint wherever it has a lease ID. */
type Widened<T> = { readonly [K in keyof T]: T[K] extends Bytes ? BytesInput : T[K] extends LeaseId ? bigint : T[K] };
/** A request as callers may write it: strings for bytes, and only the fields `Needed` are required. */
type Input<T, Needed extends keyof T> = Pick<Widened<T>, Needed> & Partial<Widened<T>>;

export type RangeInput = Input<RangeRequest, "key">;
export type PutInput = Input<PutRequest, "key" | "value">;
export type DeleteRangeInput = Input<DeleteRangeRequest, "key">;
export type WatchCreateInput = Input<WatchCreateRequest, "key">;
export type CompareInput = Input<Omit<Compare, "target">, "key" | "result"> & { readonly target: Widened<CompareTarget> };
export interface TxnInput {
  readonly kind?: "txn";
  readonly compare?: readonly CompareInput[];
  readonly success?: readonly RequestOpInput[];
  readonly failure?: readonly RequestOpInput[];
}
/** Within a transaction, `kind` is required. "empty" stands for a RequestOp in which no request is set. */
export type RequestOpInput =
  | (RangeInput & { readonly kind: "range" })
  | (PutInput & { readonly kind: "put" })
  | (DeleteRangeInput & { readonly kind: "deleteRange" })
  | (TxnInput & { readonly kind: "txn" })
  | { readonly kind: "empty" };

export interface KvWatchStream extends WatchStream {
  create(request: WatchCreateInput): void;
}

export interface KvAuthApi extends AuthApi {
  roleGrantPermission(
    context: CallContext,
    request: { readonly role: string; readonly permission: Input<Permission, "key" | "type"> | undefined },
  ): ReturnType<AuthApi["roleGrantPermission"]>;
  roleRevokePermission(context: CallContext, request: Input<RoleRange, "role" | "key">): ReturnType<AuthApi["roleRevokePermission"]>;
}

/** `EtcdApi` with checked arguments: a wrong one rejects with TypeError. Keys and values may be strings; results always have bytes. */
export interface KvApi extends EtcdApi {
  range(context: CallContext, request: RangeInput): ReturnType<EtcdApi["range"]>;
  rangeStream(context: CallContext, request: RangeInput): ReturnType<EtcdApi["rangeStream"]>;
  put(context: CallContext, request: PutInput): ReturnType<EtcdApi["put"]>;
  deleteRange(context: CallContext, request: DeleteRangeInput): ReturnType<EtcdApi["deleteRange"]>;
  txn(context: CallContext, request: TxnInput): ReturnType<EtcdApi["txn"]>;
  compact(context: CallContext, request: Input<CompactRequest, "revision">): ReturnType<EtcdApi["compact"]>;
  watch(context: CallContext, sink: WatchSink): KvWatchStream;
  leaseGrant(context: CallContext, request: { readonly id?: bigint; readonly ttl: number }): ReturnType<EtcdApi["leaseGrant"]>;
  leaseRevoke(context: CallContext, id: bigint): ReturnType<EtcdApi["leaseRevoke"]>;
  leaseKeepAlive(context: CallContext, id: bigint): ReturnType<EtcdApi["leaseKeepAlive"]>;
  leaseTimeToLive(context: CallContext, request: { readonly id: bigint; readonly keys?: boolean }): ReturnType<EtcdApi["leaseTimeToLive"]>;
  readonly auth: KvAuthApi;
}
