import { buildHandshakeHeaders, CLOSE, isWebSocket, reportBufferedBytes, WebSocketStream } from "../../../lib/wire/socket/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  discardStream,
  removeTokenProtocol,
  requestInfo,
  type StreamHandlers,
  textResponse,
  type Upgrade,
} from "../chain/index.ts";
import { WATCH_SOCKET_LINGER_MS } from "./limits.ts";
import type { Handle } from "./types.ts";
import { type Framing, WatchEventSplitter } from "./watch-events.ts";

type Stream = Extract<ApiResponse, { readonly kind: "stream" }>;

/**
 * Serves watches over WebSockets, an event per message. The handler chain sees an ordinary watch, so the same errors and limits apply.
 * Source: `HandleWS` in k8s.io/apiserver's endpoints/handlers/watch.go.
 */
export function withWatchSockets(handle: Handle): Handle {
  return (request) => {
    const upgrade = isWebSocket(request) ? request.raw?.upgrade : undefined;
    if (upgrade === undefined || requestInfo(request.method, request.url).verb !== "watch") return handle(request);
    // Only a 200 stream is upgraded here. If the watch is proxied to an aggregated API server, that server responds with 101 itself.
    return handle(request).then((response) =>
      response.kind === "stream" && response.code === 200 ? upgradeToWebSocket(request, upgrade, response) : response,
    );
  };
}

interface HandshakeCheck {
  readonly fails: (request: ApiRequest) => boolean;
  readonly code: number;
  readonly message: string;
  readonly headers?: readonly (readonly [string, string])[];
}

/**
 * The checks are in the same order as in golang.org/x/net/websocket. That package sends no message for the last two, so
 * their messages are Trimast's own.
 */
const HANDSHAKE_CHECKS: readonly HandshakeCheck[] = [
  { fails: (request) => !request.header("sec-websocket-key"), code: 400, message: "mismatch challenge/response" },
  {
    fails: (request) => request.header("sec-websocket-version") !== "13",
    code: 400,
    message: "missing or bad WebSocket Version",
    headers: [["sec-websocket-version", "13"]],
  },
  {
    fails: (request) => !URL.canParse(request.header("origin") ?? ""),
    code: 403,
    message: "a watch over a WebSocket needs an Origin header with a URL, such as the server's own",
  },
  {
    fails: (request) => requestedProtocols(request).includes(","),
    code: 400,
    message: "a watch over a WebSocket takes at most one subprotocol besides a bearer token",
  },
];

const requestedProtocols = (request: ApiRequest): string => removeTokenProtocol(request.header("sec-websocket-protocol") ?? "").trim();

function upgradeToWebSocket(request: ApiRequest, upgrade: Upgrade, watch: Stream): ApiResponse {
  const failedCheck = HANDSHAKE_CHECKS.find(({ fails }) => fails(request));
  if (failedCheck !== undefined) {
    discardStream(watch);
    return textResponse(failedCheck.code, `${failedCheck.message}\n`, new Map(failedCheck.headers));
  }

  const upgradeHeaders = Object.entries({ Connection: "Upgrade", ...buildHandshakeHeaders(request, requestedProtocols(request)) });
  const watchHeaders = [...watch.headers].filter(([name]) => name !== "content-type" && name !== "content-length");
  const framing = String(watch.headers.get("content-type")).includes("protobuf") ? "lengths" : "lines";
  const start = (): StreamHandlers => forwardEvents(watch, upgrade, framing);
  return { kind: "stream", code: 101, headers: new Map([...watchHeaders, ...upgradeHeaders]), start };
}

function forwardEvents(watch: Stream, { socket, head }: Upgrade, framing: Framing): StreamHandlers {
  const webSocket = new WebSocketStream(socket, head, { text: framing === "lines", lingerMs: WATCH_SOCKET_LINGER_MS });
  const splitter = new WatchEventSplitter(framing);
  let hasEnded = false;
  const closeSocket = (code?: number): void => {
    if (!hasEnded) webSocket.close(code);
    hasEnded = true;
  };
  /** Closes both the watch and the socket. The watch is closed in a microtask, because `watch.start` may not have returned yet. */
  const abortWatch = (code?: number): void => {
    if (!hasEnded) queueMicrotask(() => handlers.closed());
    closeSocket(code);
  };

  const handlers = watch.start({
    write: (bytes) => {
      const events = hasEnded ? [] : splitter.push(bytes);
      if (events === "too large") abortWatch(CLOSE.tooLarge);
      else for (const event of events) webSocket.write(event);
      reportBufferedBytes(socket);
      return !hasEnded && !webSocket.writableNeedDrain;
    },
    end: () => closeSocket(),
    get queuedBytes() {
      return webSocket.writableLength;
    },
  });

  webSocket.on("drain", () => {
    if (!hasEnded) handlers.drained();
  });
  // Messages from the client are ignored.
  webSocket.resume().once("end", () => abortWatch());
  return { drained: () => {}, closed: () => abortWatch() };
}
