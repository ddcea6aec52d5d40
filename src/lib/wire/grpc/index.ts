export type { ClientStream, ClientStreamHandlers, GrpcClientSessionOptions } from "./client.ts";
export { GrpcClientSession } from "./client.ts";
export type { GrpcMessage } from "./messages.ts";
export { decodeMessage, encodeMessage, MESSAGE_HEAD_BYTES, MessageReader, messageHead, putMessageHead, timeoutMs } from "./messages.ts";
export type { CallHandler, GrpcCall, GrpcServerHandlers, GrpcServerSessionOptions, RequestHead } from "./server.ts";
export { GrpcServerSession } from "./server.ts";
