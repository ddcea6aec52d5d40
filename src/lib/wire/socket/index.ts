export { acceptBacklog } from "./backlog.ts";
export { readThroughStream, serveHttp1 } from "./http1.ts";
export { Http1Drainer } from "./http1-drainer.ts";
export {
  chargeConnectionMemory,
  chargeUntilSent,
  reportBufferedBytes,
  trackHttp1Memory,
  trackRequestMemory,
  untilDrained,
  whenMemoryForBody,
} from "./http1-memory.ts";
export { logExceededLimits, reportExceededLimit } from "./limit-log.ts";
export { CONNECTIONS_BYTES_MAX, FIRST_REQUEST_MS_MAX } from "./limits.ts";
export { ConnectionMemoryBudget, getMemoryBudget } from "./memory.ts";
export { asNewConnection } from "./new-connection.ts";
export { OpenSockets } from "./open-sockets.ts";
export { ResponseQueue } from "./response-queue.ts";
export { type Drained, Http2Socket, Http2Sockets, type Http2SocketsOptions, type Session, type SessionEvents } from "./sockets.ts";
export { ThreadTotals } from "./thread-totals.ts";
export { connectThrough, validateProxyUrl } from "./tunnel.ts";
export { declineUpgradesWithBody, hasBody, hasUnanswered, headBytes, linesOf, serveAsOrdinary, type Upgrade } from "./upgrade.ts";
export { buildHandshakeHeaders, CLOSE, isWebSocket, protocolOf, WebSocketStream } from "./websocket.ts";
