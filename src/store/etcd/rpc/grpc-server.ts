import type { Socket } from "node:net";
import { KEEPALIVE_INTERVAL_MS, KEEPALIVE_MIN_TIME_MS, KEEPALIVE_TIMEOUT_MS } from "./limits.ts";
import type { RpcMethod } from "./method.ts";

/** The server port: connections are handed in, so that one port can serve more than gRPC. Two adapters have it. */
export interface GrpcServer {
  /** `commonName`: of the client's verified certificate, if it identifies users. `refusal`: what every call is told instead of an answer. */
  take(socket: Socket, commonName?: string, refusal?: string, certificateName?: string): void;
  /** Sends GOAWAY on all connections. Calls in progress continue. */
  sendAway?(): void;
  /** Ends what runs, at once. */
  close(): void;
}

export interface GrpcServerOptions {
  readonly methods: readonly RpcMethod[];
  readonly receiveBytesMax: number;
  /** Monotonic now, the clock of CallContext's deadlines. */
  readonly nowMs: () => number;
  /** Puts the User-Agent into each call's context. It is off by default, because calls with an empty context are cheaper. */
  readonly keepsUserAgent?: boolean;
  readonly observe?: (path: string, code: number, tookMs?: number) => void;
  /** Concurrent streams of a connection. etcd: no limit. */
  readonly streamsMax?: number;
  /** Half-open connections and clients that ask too often whether we live. etcd's --grpc-keepalive-*. */
  readonly keepAlive?: KeepAlive;
}

export interface KeepAlive {
  /** Less between two PINGs of a client, for no work of ours, is too often. */
  readonly minTimeMs: number;
  /** After so long a silence we ask, and cut after so long without an answer. 0: never. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

export const DEFAULT_KEEP_ALIVE: KeepAlive = {
  minTimeMs: KEEPALIVE_MIN_TIME_MS,
  intervalMs: KEEPALIVE_INTERVAL_MS,
  timeoutMs: KEEPALIVE_TIMEOUT_MS,
};
