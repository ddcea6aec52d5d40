import type { ApiRequest, ApiResponse } from "./chain/index.ts";

// Behind a shared address, a client cannot see which master a connection leads to. Trimast's clients request these names, so that they can
// give up a silent connection early if it leads to a leader that was replaced, and only then.

const MASTER_HEADER = "trimast-master";
const SILENT_LEADER_HEADER = "trimast-silent-leader";

export interface MasterNames {
  readonly own: string;
  /** The leader of the store that this master has recently suspected, and has not heard since. */
  readonly silentLeader: string | undefined;
}

/** Adds the names to the response if the request has the header `trimast-master`. They are read when the response is ready. */
export function withMasterNames(
  request: ApiRequest,
  response: Promise<ApiResponse>,
  readNames: (() => MasterNames) | undefined,
): Promise<ApiResponse> {
  if (readNames === undefined || request.header(MASTER_HEADER) === undefined) return response;
  return response.then((original) => {
    const { own, silentLeader } = readNames();
    const headers = new Map(original.headers).set(MASTER_HEADER, encodeURIComponent(own));
    if (silentLeader !== undefined) headers.set(SILENT_LEADER_HEADER, encodeURIComponent(silentLeader));
    return { ...original, headers };
  });
}
