import * as grpc from "@grpc/grpc-js";
import type { Bytes } from "../../base/index.ts";
import { endpointOf, type Link, type LinkHandlers, type Net } from "../index.ts";
import { ADMISSION_MS_MAX } from "./limits.ts";
import { openPeerPort } from "./peer-port.ts";
import { type AdmitSocket, isLoopback } from "./socket-owner.ts";

export interface NetLimits {
  readonly linkQueueBytesMax: number;
  readonly frameBytesMax: number;
  /** A link on which nothing arrives for this long is closed. Default: PEER_SILENCE_MS. */
  readonly silenceMs?: number;
}

/** Answers a unary call to the peer port; returns undefined for an unknown path. */
export type PeerPortCalls = (path: string, request: Bytes) => Promise<Bytes> | undefined;

/** The library needs the paths of unary calls in advance. */
export interface UnaryCalls {
  readonly paths: readonly string[];
  readonly answer: PeerPortCalls;
}

const STREAM_PATH = "/trimast.peer.v1.Peer/Stream";
const identity = (bytes: Buffer): Buffer => bytes;
const METHOD = {
  path: STREAM_PATH,
  requestStream: true,
  responseStream: true,
  requestSerialize: (bytes: Buffer): Buffer => bytes,
  requestDeserialize: identity,
  responseSerialize: (bytes: Buffer): Buffer => bytes,
  responseDeserialize: identity,
} as const;
const SERVICE = { stream: METHOD };

/** The common part of both ends of a bidirectional gRPC stream. */
interface Duplex {
  write(bytes: Buffer, done?: (error?: Error | null) => void): boolean;
  end(): void;
  on(event: "data", run: (bytes: Buffer) => void): unknown;
  on(event: "error" | "end" | "close" | "cancelled" | "status", run: (cause?: unknown) => void): unknown;
}

/**
 * Implements links as long-lived plaintext gRPC streams, with one message per frame. grpc-js hides the sockets that it dials, so they
 * carry no user proof.
 */
export function grpcNet(limits: NetLimits, admit?: AdmitSocket, calls?: UnaryCalls): Net {
  const options: grpc.ChannelOptions = {
    "grpc.max_receive_message_length": limits.frameBytesMax,
    "grpc.max_send_message_length": limits.frameBytesMax,
    // Each dial gets its own channel: with a shared one, the back-off after a failed dial would delay the next.
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_retries": 0,
    "grpc.enable_http_proxy": 0,
  };
  return {
    dial: (address, handlers) => dial(address, handlers, options, limits),
    listen: (address, accept) => listen(address, accept, options, { limits, admit, calls }),
  };
}

const hostPort = (address: string): string => address.replace(/^https?:\/\//, "").replace(/\/$/, "");

function dial(address: string, handlers: LinkHandlers, options: grpc.ChannelOptions, limits: NetLimits): Link {
  const client = new grpc.Client(hostPort(address), grpc.credentials.createInsecure(), options);
  const call = client.makeBidiStreamRequest(STREAM_PATH, METHOD.requestSerialize, METHOD.responseDeserialize, new grpc.Metadata());
  const link = wrap(call as unknown as Duplex, handlers, limits, () => {
    call.cancel();
    client.close();
  });
  call.on("metadata", () => handlers.onOpen?.());
  const at = endpointOf(address);
  if (at.kind === "tcp" && (at.host === "localhost" || isLoopback(at.host))) queueMicrotask(() => handlers.onQueued?.(ADMISSION_MS_MAX));
  return link;
}

async function listen(
  address: string,
  accept: (link: Link) => LinkHandlers,
  options: grpc.ChannelOptions,
  { limits, admit, calls }: { readonly limits: NetLimits; readonly admit: AdmitSocket | undefined; readonly calls: UnaryCalls | undefined },
): Promise<{ close(): Promise<void> }> {
  const server = new grpc.Server(options);
  server.addService(SERVICE as unknown as grpc.ServiceDefinition, {
    stream: (call: grpc.ServerDuplexStream<Buffer, Buffer>) => {
      // Send the headers at once: they show the dialling side that the member answers.
      call.sendMetadata(new grpc.Metadata());
      const late: { handlers?: LinkHandlers } = {};
      const link = wrap(
        call as unknown as Duplex,
        { onFrame: (f) => late.handlers?.onFrame(f), onClose: (why) => late.handlers?.onClose(why) },
        limits,
        () => call.end(),
      );
      late.handlers = accept(link);
    },
  });
  if (calls !== undefined) serveUnary(server, calls);
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  const port = await openPeerPort(endpointOf(address), { admit, serve: (socket) => injector.injectConnection(socket) });
  return {
    close: () => {
      server.forceShutdown();
      return port.close();
    },
  };
}

function serveUnary(server: grpc.Server, { paths, answer }: UnaryCalls): void {
  for (const path of paths) {
    const handle: grpc.handleUnaryCall<Buffer, Buffer> = ({ request }, respond) => {
      const answered = answer(path, request);
      if (answered === undefined) return respond({ code: grpc.status.UNIMPLEMENTED });
      answered.then(
        (bytes) => respond(null, Buffer.from(bytes)),
        (error: unknown) => respond({ code: grpc.status.UNKNOWN, details: String(error) }),
      );
    };
    server.register(path, handle, identity, identity, "unary");
  }
}

function wrap(stream: Duplex, handlers: LinkHandlers, limits: NetLimits, shut: () => void): Link {
  let queued = 0;
  let closed = false;
  const close = (reason: string): void => {
    if (closed) return;
    closed = true;
    shut();
    handlers.onClose(reason);
  };
  stream.on("data", (bytes) => {
    if (!closed) handlers.onFrame(bytes);
  });
  stream.on("error", (cause) => close(cause instanceof Error ? cause.message : "error"));
  stream.on("end", () => close("ended"));
  stream.on("cancelled", () => close("cancelled"));
  stream.on("close", () => close("closed"));
  return {
    send: (frame: Bytes) => {
      if (closed) return "closed";
      if (queued > limits.linkQueueBytesMax) return "full";
      queued += frame.length;
      const buffer = Buffer.isBuffer(frame) ? frame : Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength);
      stream.write(buffer, () => {
        queued -= frame.length;
      });
      return "sent";
    },
    close: () => close("closed here"),
  };
}
