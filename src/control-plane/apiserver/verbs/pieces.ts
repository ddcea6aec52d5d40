import type { ApiRequest } from "../chain/index.ts";
import type { Exchange } from "./exchange.ts";
import { LARGE_BODY_BYTES } from "./limits.ts";

const LARGE = new WeakSet<ApiRequest>();

export function noteBodySize(request: ApiRequest, bytes: number): void {
  if (bytes >= LARGE_BODY_BYTES) LARGE.add(request);
}

export const isLarge = (x: Exchange): boolean => LARGE.has(x.request);
/** Between two pieces of work on a large body the thread serves others: it carries the quorum's heartbeats and the store's clients too. */
export const pause = (x: Exchange): Promise<void> => new Promise((resume) => x.api.clock.soon(resume));
