import { EtcdError, GRPC, RemoteError } from "../etcd/api/index.ts";
import type { Entry } from "./types.ts";

// Defines the errors that the client of the `trimast/kv` library (the handle) throws, and decides which errors of the
// store it retries.

/** A write's `ifRevision` did not match. Nothing was written. */
export class RevisionConflict extends Error {
  override readonly name = "RevisionConflict";
  /** The key's current entry, or undefined if it does not exist. */
  readonly current: Entry | undefined;
  constructor(key: string, expected: number, current: Entry | undefined) {
    const state = (revision: number): string => (revision === 0 ? "absent" : `at revision ${revision}`);
    super(`"${key}" is ${state(current?.revision ?? 0)}, not ${state(expected)}: read it again, or use update()`);
    this.current = current;
  }
}

/** Others have changed the keys of a `transaction` in each of its attempts. Nothing was written. */
export class TransactionConflict extends Error {
  override readonly name = "TransactionConflict";
}

/** A write was sent but got no response. It may have been applied, or may still be. */
export class OutcomeUnknown extends Error {
  override readonly name = "OutcomeUnknown";
  constructor(operation: string, cause: unknown) {
    super(`${operation} may or may not have been applied (${messageOf(cause)}): read the key, or repeat it with ifRevision`, { cause });
  }
}

/** A majority of the store's members did not respond in time. No key was written. */
export class StoreUnavailable extends Error {
  override readonly name = "StoreUnavailable";
  constructor(operation: string, cause: unknown) {
    super(`${operation} failed (${messageOf(cause)}): check that a majority of the store's members are running and can be reached`, {
      cause,
    });
  }
}

/** The handle was closed. */
export class StoreClosed extends Error {
  override readonly name = "StoreClosed";
  constructor() {
    super("the store's handle is closed");
  }
}

/** A lease expired, was revoked, or could not be renewed in time. */
export class LeaseLost extends Error {
  override readonly name = "LeaseLost";
}

/** A lock or a leadership is not held any more. */
export class LockLost extends Error {
  override readonly name = "LockLost";
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function getGrpcCode(error: unknown): number | undefined {
  if (error instanceof EtcdError) return error.grpc;
  return error instanceof RemoteError ? error.code : undefined;
}
export const hasCode = (error: unknown, code: EtcdError["code"]): boolean => error instanceof EtcdError && error.code === code;

/** These gRPC statuses are not caused by the request itself. etcd's client reconnects after the first two. */
const TRANSIENT_CODES: readonly (number | undefined)[] = [GRPC.unavailable, GRPC.internal, GRPC.deadlineExceeded, GRPC.cancelled];
/** Returns whether a retry may succeed. */
export const isTransient = (error: unknown): boolean => TRANSIENT_CODES.includes(getGrpcCode(error)) || hasCode(error, "tooManyRequests");
/**
 * These statuses report a problem that the caller has to fix: an exceeded quota or limit, corrupt data, or an
 * unsupported call.
 */
const ACTIONABLE_CODES: readonly (number | undefined)[] = [GRPC.resourceExhausted, GRPC.dataLoss, GRPC.unimplemented];
export const isActionableStoreError = (error: unknown): boolean => ACTIONABLE_CODES.includes(getGrpcCode(error));
