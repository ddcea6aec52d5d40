import { failure } from "../../../kube/meta/index.ts";
import { type ListenerOptions as HttpOptions, type ListenAt, type Listener, listen as listenHttp } from "../../../lib/http/index.ts";
import type { BodyErrors, Handle as HttpHandle } from "../../../lib/http/types.ts";
import { BODY_BYTES_MAX } from "../verbs/index.ts";
import { LIMITS } from "./limits.ts";
import { type AllowedPages, guardPages } from "./pages.ts";
import type { Handle } from "./types.ts";
import { withWatchCompression } from "./watch-gzip.ts";
import { withWatchSockets } from "./watch-socket.ts";

export interface ListenerOptions extends Pick<HttpOptions, "tls" | "clock"> {
  readonly handle: Handle;
  /** Absent: none. */
  readonly pages?: AllowedPages;
}

/** Errors with Kubernetes' texts, which the chain turns into a Status. */
const BODY_ERRORS: BodyErrors = {
  tooLarge: () => failure("RequestEntityTooLarge", `Request entity too large: limit is ${BODY_BYTES_MAX}`, { details: {} }),
  wentAway: () => failure("BadRequest", "the client went away", { details: {} }),
};

/** The API on one or more sockets, one of them perhaps inherited and shared with other masters. */
export function listen({ handle, pages, tls, clock }: ListenerOptions, at: readonly ListenAt[]): Promise<readonly Listener[]> {
  // Requests from sockets lack `identity`, which therefore reads as undefined.
  const guarded = guardPages(pages ?? { hosts: [], origins: [] }, withWatchCompression(withWatchSockets(handle))) as HttpHandle;
  return listenHttp({ tls, clock, limits: LIMITS, errors: BODY_ERRORS, handle: guarded }, at);
}
