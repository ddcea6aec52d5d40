export { acceptBacklog } from "./backlog.js";
export { readThroughStream, serveHttp1 } from "./http1.js";
export { Http1Drainer } from "./http1-drainer.js";
export {
  chargeConnectionMemory,
  chargeUntilSent,
  reportBufferedBytes,
  trackHttp1Memory,
  trackRequestMemory,
  untilDrained,
  whenMemoryForBody,
} from "./http1-memory.js";
export { logExceededLimits, reportExceededLimit } from "./limit-log.js";
export { CONNECTIONS_BYTES_MAX, FIRST_REQUEST_MS_MAX } from "./limits.js";
export { ConnectionMemoryBudget, getMemoryBudget } from "./memory.js";
export { asNewConnection } from "./new-connection.js";
export { OpenSockets } from "./open-sockets.js";
export { ResponseQueue } from "./response-queue.js";
export { type Drained, Http2Socket, Http2Sockets, type Http2SocketsOptions, type Session, type SessionEvents } from "./sockets.js";
export { ThreadTotals } from "./thread-totals.js";
export { connectThrough, validateProxyUrl } from "./tunnel.js";
export { declineUpgradesWithBody, hasBody, hasUnanswered, headBytes, linesOf, serveAsOrdinary, type Upgrade } from "./upgrade.js";
export { buildHandshakeHeaders, CLOSE, isWebSocket, protocolOf, WebSocketStream } from "./websocket.js";
