import { failure, internalError, StatusError, timeout } from "../../kube/meta/index.ts";
import { EtcdError, GRPC, isUnavailable, RemoteError } from "../../store/etcd/api/index.ts";

const TRANSIENT_CODES = ["noLeader", "timeout", "timeoutLeaderFail", "timeoutConnectionLost", "leaderChanged", "stopped"];
const TOO_MANY_REQUESTS = 429;
const SERVER_ERROR = 500;

/** Builds a 500 Status with no `reason`, which is how kube-apiserver passes on etcd's errors. */
const errorWithoutReason = (message: string): StatusError =>
  new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: SERVER_ERROR });

/** Converts an etcd error to an API Status, for a request that has stored nothing. Returns undefined for any other error. */
export function translateStoreError(error: unknown): StatusError | undefined {
  if (error instanceof RemoteError && error.code === GRPC.deadlineExceeded) return timeout("the store did not answer in time");
  // The gRPC layer of a remote store refuses a message above its limit, and names both sizes.
  if (error instanceof RemoteError && error.code === GRPC.resourceExhausted) return errorWithoutReason(error.message);
  if (!(error instanceof EtcdError)) {
    if (!isUnavailable(error)) return undefined;
    return failure("ServiceUnavailable", "the store cannot be reached at the moment", { details: { retryAfterSeconds: 1 }, cause: error });
  }
  if (error.code === "requestTooLarge") return errorWithoutReason(error.message);
  if (!TRANSIENT_CODES.includes(error.code)) return internalError(error.message, error);
  // After "timeoutConnectionLost", the store's client has already failed over from an unresponsive endpoint to a healthy one, so the
  // request can be retried immediately.
  const retryAfterSeconds = error.code === "timeoutConnectionLost" ? 0 : 1;
  return failure("ServiceUnavailable", `the store has no quorum or no leader at the moment: ${error.message}`, {
    details: { retryAfterSeconds },
    cause: error,
  });
}

/**
 * Converts the error of a request that may have stored something. client-go automatically retries after a 429, or a 5xx
 * with Retry-After. That could apply the write twice, so such errors are replaced with a plain 500.
 */
export function withUnknownOutcome(error: StatusError): StatusError {
  const { code = SERVER_ERROR, details, message } = error.status;
  const isAutoRetried = code === TOO_MANY_REQUESTS || (code >= SERVER_ERROR && details?.retryAfterSeconds !== undefined);
  return isAutoRetried ? errorWithoutReason(`${message}; the write may or may not be stored: read before you send it again`) : error;
}
