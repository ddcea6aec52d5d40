import type { Duplex, Readable } from "node:stream";
import type { Bytes } from "../base/index.ts";

/** The certificate that a client presented, with the fields that Kubernetes uses. */
export interface ClientCertificateInfo {
  /** The last common name, as in Go: another choice could log in a different user than the one that was approved. */
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** SHA-256 of the certificate, in hexadecimal digits. */
  readonly fingerprint: string;
  /**
   * The fingerprint of the last certificate in the verified chain, or the client's own if it is untrusted. It is kept for library users;
   * Trimast reads `authorities`.
   */
  readonly rootFingerprint: string;
  /** True if the certificate is valid for client authentication and its chain is verified up to one of the listener's CAs. */
  readonly isTrusted: boolean;
  /** The certificate's `publicKeyHash`, or empty if it is untrusted. Programs that call `handle` themselves may omit it. */
  readonly keyHash?: string;
  /** The `authorityId` of each of the listener's CAs in its chain. Empty or absent like `keyHash`. */
  readonly authorities?: readonly string[];
  /** Period in which the whole chain is valid, both ends included; milliseconds since 1970. */
  readonly fromMs: number;
  readonly untilMs: number;
}

/** A request that a listener received, over HTTP/1.1 or HTTP/2. */
export interface IncomingRequest {
  readonly method: string;
  /** Path and query, undecoded. */
  readonly url: string;
  /** Lower-case names; a repeated header's values joined by ", ". */
  header(name: string): string | undefined;
  headerNames(): readonly string[];
  /** Rejects with `BodyErrors.tooLarge` beyond `bodyBytesMax`. Called once. */
  body(): Promise<Bytes>;
  /** The client's certificate, valid or not. */
  readonly certificate: ClientCertificateInfo | undefined;
  readonly remoteAddress: string;
  /** True if the response may use `pieces`. */
  readonly takesPieces?: boolean;
  /** The name that the client checks our certificate against. */
  readonly serverName?: string | undefined;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
  /** The same as `signal.aborted`, without the cost of creating the signal. */
  readonly isGone?: boolean;
  /** Aborts the response, whether it has begun or not, by resetting the HTTP/2 stream or closing the HTTP/1.1 connection. */
  readonly reset?: () => void;
  /** For requests that are forwarded unchanged: proxies and upgraded connections. Missing without a socket. */
  readonly raw?: RawRequest;
}
export interface RawRequest {
  /** Name, value, name, value. */
  readonly headers: readonly string[];
  /** Replaces `body()`, without its limit. */
  readonly body: Readable;
  /**
   * Set if the client requests a protocol upgrade. A response with code 101 and a stream writes to this socket, and must read from it
   * itself.
   */
  readonly upgrade?: Upgrade;
}
export interface Upgrade {
  readonly socket: Duplex;
  /** Data that the client sent right after its request. */
  readonly head: Bytes;
}

export type Headers = ReadonlyMap<string, string | readonly string[]>;
export interface BytesResponse {
  readonly kind: "bytes";
  readonly code: number;
  readonly headers: Headers;
  readonly body: readonly Bytes[];
  /** Replaces `body`, which is then empty. Allowed only if the request has `takesPieces`. */
  readonly pieces?: Pieces;
}
/** A large body that is produced as the client reads it. Each piece is little work, and may be empty. It can be iterated more than once. */
export interface Pieces extends Iterable<Bytes> {
  /** The memory that the body holds until it is sent. */
  readonly heldBytes: number;
}
/** Headers go out at once; `start` writes for as long as it likes. */
export interface StreamResponse<Sink = ByteSink> {
  readonly kind: "stream";
  readonly code: number;
  readonly headers: Headers;
  start(sink: Sink): StreamHandlers;
}
export type HttpResponse = BytesResponse | StreamResponse;

export interface ByteSink {
  /** Returns false if the client does not read; `drained` is called when it does again. The bytes are queued in both cases. */
  write(bytes: Bytes): boolean;
  end(): void;
  readonly queuedBytes: number;
}
export interface StreamHandlers {
  drained(): void;
  /** The client or the connection is gone; called once, not after `end`. */
  closed(): void;
}

/** Answers every request, including HTTP/1.1 upgrades: a response with code 101 takes over the socket. */
export type Handle = (request: IncomingRequest) => Promise<HttpResponse>;

export interface ListenerLimits {
  /** Connections at once: each costs some tens of kilobytes for TLS. */
  readonly connectionsMax: number;
  /** Bytes that all connections together may keep in memory: incomplete requests, responses that clients do not read. */
  readonly connectionsBytesMax: number;
  /** Streams that a client may have open at once on an HTTP/2 connection. */
  readonly streamsMax: number;
  /** Time for the TLS handshake, and again for the first request's headers. */
  readonly handshakeMs: number;
  /** Timeout of idle HTTP/1.1 connections. */
  readonly idleMs: number;
  /** Idle time after which an HTTP/2 client gets a PING, and its time to answer: a machine that vanishes closes no connection. */
  readonly silenceMs: number;
  readonly pingMs: number;
  /** Maximum size of the request line and headers over HTTP/1.1. The default is Node's 16 KiB. */
  readonly headBytesMax?: number;
  /** Largest body that `IncomingRequest.body` returns. */
  readonly bodyBytesMax: number;
  /** Buffered bytes of a body that no handler reads yet; above this the client's window is not enlarged. */
  readonly bodyAheadBytes: number;
  /** Responses from this size on are compressed, if the client accepts gzip. */
  readonly gzipBytesMin: number;
}
/** What `IncomingRequest.body` rejects with. */
export interface BodyErrors {
  tooLarge(): Error;
  wentAway(): Error;
}
/** The rules for the bodies of one listener. */
export interface BodyRules {
  readonly limits: Pick<ListenerLimits, "bodyBytesMax" | "bodyAheadBytes">;
  readonly errors: BodyErrors;
}
