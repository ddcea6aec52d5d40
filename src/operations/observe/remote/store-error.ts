import { EtcdError, RemoteError } from "../../../store/etcd/api/index.ts";
import { proxyAdviceIn } from "../../../store/etcd/rpc/client/index.ts";
import { OperationError } from "../../base/index.ts";
import { OTHER_SERVER } from "../../store-tls/index.ts";

const NO_QUORUM_CODES: ReadonlySet<string> = new Set(["noLeader", "timeout", "timeoutLeaderFail", "timeoutConnectionLost"]);
/** These are gRPC status codes. */
const UNAVAILABLE = 14;
const DEADLINE_EXCEEDED = 4;

/** Turns the failure of a call to the store into an OperationError. Any other error is returned unchanged. */
export function toStoreOperationError(error: unknown, endpoints: readonly string[], timeoutMs: number): unknown {
  if (error instanceof EtcdError && NO_QUORUM_CODES.has(error.code))
    return new OperationError("unavailable", error.message, { cause: error });
  if (!(error instanceof RemoteError)) return error;
  const advice = proxyAdviceIn(error, endpoints);
  const asked = `${endpoints.join(", ")}${advice === undefined ? "" : ` (${advice})`}`;
  if (error.code === UNAVAILABLE && error.message.includes(OTHER_SERVER))
    return new OperationError("noEndpoint", `no answer from ${asked}: a server there ${OTHER_SERVER}, and was sent nothing`, {
      cause: error,
    });
  if (error.code === UNAVAILABLE) return new OperationError("noEndpoint", `no answer from ${asked}`, { cause: error });
  if (error.code === DEADLINE_EXCEEDED)
    return new OperationError("unavailable", `no answer within ${timeoutMs} ms from ${asked}`, { cause: error });
  return new OperationError("storeRefused", error.message, { cause: error });
}
