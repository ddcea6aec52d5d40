// Where they are shared with the store's port.
export { asNewConnection, buildHandshakeHeaders, isWebSocket, protocolOf, WebSocketStream } from "../wire/socket/index.ts";
export type { ListenAt } from "./address.ts";
export { answerText } from "./answer-text.ts";
export { type Answered, type ClientOptions, HttpClient, type OutgoingRequest } from "./client.ts";
export { type ClientTls, type Dial, dialTcp, dialThrough, type Target } from "./connect.ts";
export { dialText, hostPort } from "./dial-text.ts";
export { forwardStream } from "./forward-stream.ts";
export { gzipStream } from "./gzip.ts";
export { hopByHop } from "./hops.ts";
export { type Listener, type ListenerOptions, type ListenerTls, listen } from "./listener.ts";
export { listenPlain, type PlainListener, type PlainOptions } from "./plain.ts";
export { dialWithProxyFromEnv } from "./proxy-variables.ts";
export { acceptsGzip } from "./response.ts";
export { shortSocketPath } from "./socket-path.ts";
export { SpdyConnection, SpdyStream } from "./spdy-connection.ts";
export { acceptStreams } from "./spdy-streams.ts";
export { streamed } from "./streamed.ts";
