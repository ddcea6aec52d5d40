export { readThroughStream, serveHttp1 } from "./http1.js";
export { countHttp1, holdUntilSent, noteUnsent, untilDrained, whenRoomForBody } from "./http1-memory.js";
export { SharedMemory, sharedMemory } from "./memory.js";
export { OpenSockets } from "./open-sockets.js";
export { KnownCertificates, type ShownCertificate, shownCertificate } from "./peer-certificate.js";
export { type Drained, Http2Socket, Http2Sockets, type Http2SocketsOptions, type Session, type SessionEvents } from "./sockets.js";
export { connectThrough, refuseProxy } from "./tunnel.js";
export { hasUnanswered, headBytes, linesOf, serveAsOrdinary, type Upgrade } from "./upgrade.js";
export { acceptance, isWebSocket, protocolOf, WebSocketStream } from "./websocket.js";
