// Where they are shared with the store's port.
export { asNewConnection, buildHandshakeHeaders, isWebSocket, protocolOf, WebSocketStream } from "../wire/socket/index.js";
export type { ListenAt } from "./address.js";
export { answerText } from "./answer-text.js";
export { type Answered, type ClientOptions, HttpClient, type OutgoingRequest } from "./client.js";
export { type ClientTls, type Dial, dialTcp, dialThrough, type Target } from "./connect.js";
export { dialText, hostPort } from "./dial-text.js";
export { forwardStream } from "./forward-stream.js";
export { hopByHop } from "./hops.js";
export { type Listener, type ListenerOptions, type ListenerTls, listen } from "./listener.js";
export { listenPlain, type PlainListener, type PlainOptions } from "./plain.js";
export { dialWithProxyFromEnv } from "./proxy-variables.js";
export { shortSocketPath } from "./socket-path.js";
export { SpdyConnection, SpdyStream } from "./spdy-connection.js";
export { acceptStreams } from "./spdy-streams.js";
export { streamed } from "./streamed.js";
