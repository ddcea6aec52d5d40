import type { ApiRequest, ApiResponse } from "../../../control-plane/apiserver/index.ts";
import { buildHandshakeHeaders, protocolOf, WebSocketStream } from "../../../lib/http/index.ts";
import type { HttpResponse, IncomingRequest } from "../../../lib/http/types.ts";
import { refusal } from "../answers.ts";
import type { DoorParts, Pass } from "../door/index.ts";
import { FEED_LIMITS, FEED_PROTOCOL } from "../feed/index.ts";
import { Feed } from "./feed.ts";
import { Shared } from "./shared.ts";
import type { Source, Sources } from "./sources.ts";

export interface FeedParts extends Pick<DoorParts, "accessOf"> {
  readonly sources: Sources;
  /** Name of the master that serves the page. */
  readonly master: string;
  readonly version: string;
  readonly nowMs: () => number;
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
}
export type SharedSources = { readonly [K in keyof Sources]: Shared<Awaited<ReturnType<Sources[K]["read"]>>> };

/** Live data of all open pages. */
export class Feeds {
  readonly #parts: FeedParts;
  readonly #shared: SharedSources;
  readonly #open = new Set<Feed>();

  constructor(parts: FeedParts) {
    this.#parts = parts;
    const shared = Object.entries(parts.sources).map(([topic, source]) => [topic, new Shared(source as Source<object>)]);
    this.#shared = Object.fromEntries(shared) as SharedSources;
  }

  open(request: IncomingRequest, pass: Pass): HttpResponse {
    const upgrade = request.raw?.upgrade;
    const headers = upgrade && protocolOf(request, [FEED_PROTOCOL]) ? buildHandshakeHeaders(request, FEED_PROTOCOL) : undefined;
    if (upgrade === undefined || headers === undefined) return refusal(400, `a WebSocket with the subprotocol ${FEED_PROTOCOL} is needed`);
    if (this.#open.size >= FEED_LIMITS.PAGES_MAX) return refusal(503, `${FEED_LIMITS.PAGES_MAX} pages are open here: close one`);
    return {
      kind: "stream",
      code: 101,
      headers: new Map([["Connection", "Upgrade"], ...Object.entries(headers)]),
      start: () => {
        const socket = new WebSocketStream(upgrade.socket, upgrade.head);
        const feed = new Feed({ ...this.#parts, socket, shared: this.#shared, request: pass(request) });
        this.#open.add(feed);
        socket.once("close", () => {
          feed.close();
          this.#open.delete(feed);
        });
        return { drained: () => {}, closed: () => feed.close() };
      },
    };
  }
  close(): void {
    for (const feed of this.#open) feed.close();
  }
}
