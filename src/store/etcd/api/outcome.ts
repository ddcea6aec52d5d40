import { EtcdError, GRPC, RemoteError } from "./errors.ts";
import type { CallContext } from "./types.ts";

// Determines from the error of a failed write whether the write may still have been stored. Callers use this to decide
// whether to retry.

/** The outcome of a write that returned an error. A write that is known to be stored never returns one. */
export type FailedOutcome = "notStored" | "unknown";

/**
 * Statuses that mean that the request was rejected. `resourceExhausted` is not one: etcd applies a write that exceeds its quota, and then
 * reports it.
 */
const REJECTION_CODES: ReadonlySet<number> = new Set([
  GRPC.invalidArgument,
  GRPC.notFound,
  GRPC.permissionDenied,
  GRPC.failedPrecondition,
  GRPC.outOfRange,
  GRPC.unauthenticated,
]);

/** Returns "notStored" only if the write was never sent, was refused, or can no longer commit. Only then is it safe to retry. */
export function outcomeOf(error: unknown): FailedOutcome {
  if (error instanceof RemoteError) return error.isUnsent || REJECTION_CODES.has(error.code) ? "notStored" : "unknown";
  if (!(error instanceof EtcdError)) return "unknown";
  // Trimast and etcd both return "noLeader" and "tooManyRequests" before they propose the write to Raft.
  const isRejected = REJECTION_CODES.has(error.grpc) || error.code === "noLeader" || error.code === "tooManyRequests";
  return isRejected || error.isUnsent ? "notStored" : "unknown";
}

/** True if the caller has cancelled the request or disconnected. The deadline is not checked, because that needs a clock. */
export const hasEnded = ({ signal, caller }: Pick<CallContext, "signal" | "caller">): boolean =>
  caller?.hasEnded === true || signal?.aborted === true;

/** Marks the error of a write that is known not to have reached any member's Raft log, and can therefore be retried. */
export function asUnsent<E>(error: E): E {
  return error instanceof EtcdError || error instanceof RemoteError ? Object.assign(error, { isUnsent: true }) : error;
}

/**
 * The timeout of a write that its member has neither proposed nor forwarded. As in etcd, it is sent with the status DeadlineExceeded,
 * after which etcd's Go client retries the write. It keeps the text of other timeouts, because the clients of all Trimast releases
 * identify errors by their text, and would not take etcd's "context deadline exceeded" for a missing quorum.
 * @internal
 */
export class UnproposedTimeout extends EtcdError {
  override readonly isUnsent = true;
}
