import { EtcdError, GRPC, RemoteError } from "./errors.js";
import type { CallContext } from "./types.js";

/** What a failed write did. A write that is stored does not fail. */
export type FailedOutcome = "notStored" | "unknown";

/** Statuses of requests that were judged and refused. Not `resourceExhausted`: etcd applies a write that exceeds its quota, and then reports it. */
const REFUSALS: ReadonlySet<number> = new Set([
  GRPC.invalidArgument,
  GRPC.notFound,
  GRPC.permissionDenied,
  GRPC.failedPrecondition,
  GRPC.outOfRange,
  GRPC.unauthenticated,
]);

/** "notStored" needs a reason: the write never left, was refused, or cannot commit any more. Only then is it safe to send it again. */
export function outcomeOf(error: unknown): FailedOutcome {
  if (error instanceof RemoteError) return error.isUnsent || REFUSALS.has(error.code) ? "notStored" : "unknown";
  if (!(error instanceof EtcdError)) return "unknown";
  // Members, and etcd, report these two before they propose.
  const isRefused = REFUSALS.has(error.grpc) || error.code === "noLeader" || error.code === "tooManyRequests";
  return isRefused || error.isUnsent ? "notStored" : "unknown";
}

/** True if the request must start nothing more. Its deadline is not considered, because that needs a clock. */
export const hasEnded = ({ signal, caller }: Pick<CallContext, "signal" | "caller">): boolean =>
  caller?.hasEnded === true || signal?.aborted === true;

/** The same error, for a write that is known to be in no log. */
export function asUnsent<E>(error: E): E {
  return error instanceof EtcdError || error instanceof RemoteError ? Object.assign(error, { isUnsent: true }) : error;
}
