import type { IncomingRequest } from "../../lib/http/types.ts";

/**
 * Whether the client may send such a request. The API server looked at the path alone; a request that means other repositories too, or instead, is
 * judged by the paths that name them.
 */
export type MayRequest = (method: string, path: string) => Promise<boolean>;

/** A request with its client's rights. */
export interface Asked {
  readonly request: IncomingRequest;
  readonly mayRequest: MayRequest;
}
