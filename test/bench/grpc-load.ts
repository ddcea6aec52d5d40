import { connect } from "node:net";
import tls from "node:tls";
import type { Bytes } from "../../src/lib/base/index.ts";
import { messageHead } from "../../src/lib/wire/grpc/index.ts";
import { Http2Connection, repeatedBlock, writeOutput } from "../../src/lib/wire/http2/index.ts";
import type { Shape } from "./h2load.ts";

export interface GrpcLoad {
  readonly endpoint: string;
  readonly path: string;
  /** The requests, which are sent in turn. h2load can only repeat one, and so only use one key. */
  readonly messages: readonly Bytes[];
  readonly shape: Shape;
  readonly seconds: number;
  /** Ends the load after this many requests instead. */
  readonly requests?: number | undefined;
}

/** Keeps `shape.streams` unary calls in flight on each connection. Rejects if any call fails. */
export async function loadGrpc(load: GrpcLoad): Promise<{ perSecond: number; meanMs: number; succeeded: number }> {
  const { messages, shape, requests } = load;
  const startMs = performance.now();
  let sent = 0;
  const isOver = (): boolean => (requests === undefined ? performance.now() - startMs >= load.seconds * 1_000 : sent >= requests);
  const next = (): Bytes | undefined => (sent > 0 && isOver() ? undefined : messages[sent++ % messages.length]);
  await Promise.all(Array.from({ length: shape.connections }, () => loadConnection(load, next)));
  const tookMs = performance.now() - startMs;
  return { perSecond: (sent * 1_000) / tookMs, meanMs: (tookMs * shape.connections * shape.streams) / sent, succeeded: sent };
}

function loadConnection({ endpoint, path, shape }: GrpcLoad, next: () => Bytes | undefined): Promise<void> {
  const { hostname, port, host, protocol } = new URL(endpoint);
  const address = { host: hostname, port: Number(port) };
  const socket = protocol === "https:" ? tls.connect({ ...address, ALPNProtocols: ["h2"], rejectUnauthorized: false }) : connect(address);
  const head = repeatedBlock([
    [":method", "POST"],
    [":scheme", protocol.slice(0, -1)],
    [":path", path],
    [":authority", host],
    ["content-type", "application/grpc"],
    ["te", "trailers"],
  ]);
  return new Promise<void>((resolve, reject) => {
    const fail = (why: unknown): void => reject(new Error(`${endpoint}${path}: ${why}`));
    const connection = new Http2Connection({
      role: "client",
      nowMs: () => performance.now(),
      handlers: {
        headers: (_, list, isLast) => {
          if (isLast && !list.some(([name, value]) => name === "grpc-status" && value === "0")) fail(list.join(" "));
        },
        data: () => {},
        reset: (_, code) => fail(`reset with code ${code}`),
        drained: () => {},
        dirty: () => {},
        closed: fail,
      },
    });
    const refill = (): void => {
      while (connection.streamCount < shape.streams && connection.canOpen) {
        const message = next();
        const stream = message && connection.open();
        if (message === undefined || stream === undefined) break;
        connection.sendHeaders(stream, head, false);
        connection.sendData(stream, messageHead(message.length), message, true);
      }
      if (connection.streamCount === 0) resolve();
      writeOutput(socket, connection.takeOutput());
    };
    socket.setNoDelay().on("error", fail);
    socket.on("close", () => fail("the connection closed"));
    socket.on("data", (chunk: Buffer) => {
      connection.receive(chunk);
      refill();
    });
    writeOutput(socket, connection.takeOutput());
  }).finally(() => socket.destroy());
}
