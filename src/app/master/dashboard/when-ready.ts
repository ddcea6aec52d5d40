import type { ApiRequest, ApiResponse, RunningApiServer } from "../../../control-plane/apiserver/index.js";
import { type Clock, resolvesWithin } from "../../../lib/host/index.js";
import { READY_WAIT_MS_MAX } from "./limits.js";
import { refused } from "./paths.js";

/**
 * A master accepts at the dashboard's shared socket before its cache has the roles, and would refuse every token. The owner needs no roles,
 * and must see the masters while there is no quorum.
 */
export function whenReady(api: Pick<RunningApiServer, "server" | "ready">, clock: Clock): (request: ApiRequest) => Promise<ApiResponse> {
  const isReady = (): Promise<boolean> => resolvesWithin(api.ready, READY_WAIT_MS_MAX, clock);
  return async (request) =>
    request.identity !== undefined || (await isReady()) ? api.server.handle(request) : refused(503, "this master's API is not ready yet");
}
