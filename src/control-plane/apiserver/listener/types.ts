import type { ApiRequest, ApiResponse } from "../chain/index.ts";

/** Answers every request, including HTTP/1.1 upgrades (exec, attach, port-forward): a response with code 101 takes over the socket. */
export type Handle = (request: ApiRequest) => Promise<ApiResponse>;
