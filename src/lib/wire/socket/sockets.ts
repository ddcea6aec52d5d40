import type { Socket } from "node:net";
import { ERROR, HTTP2_LIMITS, type Http2Connection, writeOutput } from "../http2/index.ts";
import { reportExceededLimit } from "./limit-log.ts";
import {
  COUNTED_BYTES_MIN,
  FLUSH_THRESHOLD_BYTES,
  GOAWAY_ACK_TIMEOUT_MS,
  HANDSHAKE_TIMEOUT_MS,
  KEEPALIVE_CHECKS_PER_PERIOD,
  LATE_PERIODS_MAX,
  LINGER_MS,
  PAUSE_THRESHOLD_BYTES,
  RESPONSES_SHARE,
  UNSENT_BYTES_ALWAYS_ALLOWED,
} from "./limits.ts";
import { type ConnectionMemoryBudget, getMemoryBudget, type MemoryAccount, UNCOUNTED } from "./memory.ts";
import { totalStalledMs } from "./stalls.ts";

/** The protocol on a socket, without the socket: HTTP/2 and the layers above it. */
export interface Session {
  readonly connection: Pick<
    Http2Connection,
    | "isSettled"
    | "queuedBytes"
    | "keptBytes"
    | "unwrittenBytes"
    | "receive"
    | "takeOutput"
    | "ping"
    | "cut"
    | "drain"
    | "lost"
    | "pace"
    | "isBurstOver"
    | "nextBurst"
  > & {
    // These cannot be picked, because the published declarations of the connection leave them out.
    readonly retainedBytes: number;
    readonly dequeuedBytes: number;
    readonly exceededLimit?: string | undefined;
    /** Only protocols that count a peer's frames by the second need to know of a stall. */
    expectBacklog?(stalledMs: number): void;
    /** A protocol without this method is drained immediately. */
    sendAway?(): void;
  };
  /** Memory used by unfinished requests. */
  readonly heldBytes: number;
  /** The responses that are being sent in pieces hold this memory. */
  readonly responseBytes?: number;
  /** This is the total size of their pieces so far. */
  readonly pieceBytes?: number;
}
export interface SessionEvents {
  /** There is output. */
  dirty(): void;
  /** Nothing more will be written. */
  closed(): void;
}
/** Waits until a socket has room again. */
export interface Drained {
  drained(): void;
}
export interface Http2SocketsOptions {
  readonly nowMs: () => number;
  /** After `intervalMs` without data we send a PING, and close the connection after `timeoutMs` without an answer. 0: never. */
  readonly keepAlive: { readonly intervalMs: number; readonly timeoutMs: number };
  /** Memory limit for all connections together. Default: CONNECTIONS_BYTES_MAX. */
  readonly bytesMax?: number | undefined;
}

interface Shared {
  readonly flusher: Flusher;
  readonly memory: ConnectionMemoryBudget;
  readonly keepAlive: Http2SocketsOptions["keepAlive"];
  forget(socket: Http2Socket): void;
}

/** All HTTP/2 connections of one server. */
export class Http2Sockets {
  readonly #sockets = new Set<Http2Socket>();
  readonly #shared: Shared;
  readonly #looking: NodeJS.Timeout | undefined;

  constructor({ nowMs, keepAlive, bytesMax }: Http2SocketsOptions) {
    this.#shared = {
      flusher: new Flusher(),
      memory: getMemoryBudget(bytesMax),
      keepAlive,
      forget: (socket) => void this.#sockets.delete(socket),
    };
    const { intervalMs, timeoutMs } = keepAlive;
    if (intervalMs <= 0 || timeoutMs <= 0) return;
    const periodMs = Math.max(1, Math.min(intervalMs, timeoutMs) / KEEPALIVE_CHECKS_PER_PERIOD);
    let [seenMs, awakeMs] = [nowMs(), 0];
    // One timer for all connections: a timer per connection, reset with every chunk, would cost too much. Time in which this process did
    // not run does not count as idle: data that arrived meanwhile is still unread.
    const look = (): void => {
      const now = nowMs();
      awakeMs += Math.min(now - seenMs, LATE_PERIODS_MAX * periodMs);
      seenMs = now;
      for (const socket of this.#sockets) socket.lookForSilence(awakeMs);
    };
    this.#looking = setInterval(look, periodMs).unref();
  }

  /** Starts HTTP/2 on a socket. */
  take(socket: Socket, session: (events: SessionEvents, at: Http2Socket) => Session): void {
    this.#sockets.add(new Http2Socket(socket, this.#shared, session));
  }
  /** Closes all connections gracefully. Each serves its open streams and those on their way, and then ends. */
  sendAway(): void {
    for (const socket of this.#sockets) socket.sendAway();
  }
  /** Closes all connections at once. */
  close(): void {
    clearInterval(this.#looking);
    for (const socket of [...this.#sockets]) socket.destroy();
  }
}

/**
 * Writes the output of each connection once, at the end of the loop turn. Large output is written as soon as another connection has output.
 */
class Flusher {
  #dirty: Http2Socket[] = [];

  add(socket: Http2Socket): void {
    if (this.#dirty.length === 0) process.nextTick(this.#flush);
    // One event may go to watchers on a hundred connections: the first clients can read while we still write to the last.
    else this.#dirty.at(-1)?.writeMuch();
    this.#dirty.push(socket);
  }

  readonly #flush = (): void => {
    const dirty = this.#dirty;
    this.#dirty = [];
    for (const socket of dirty) socket.flush();
  };
}

const PING_PAYLOAD = Buffer.from("trimast?");

/**
 * One connection's socket. Received bytes are processed at once, output is written once per loop turn. A client that does not read, or
 * stays silent, is disconnected.
 */
export class Http2Socket implements MemoryAccount {
  readonly #socket: Socket;
  readonly #shared: Shared;
  readonly #session: Session;
  /** Streams that wait until the socket drains. */
  readonly #waiting = new Set<Drained>();
  #below: { readonly bytes: number; readonly run: () => void } | undefined;
  lastReportedBytes = UNCOUNTED;
  #dirty = false;
  #ending = false;
  /** Whether data arrived since the last check; when the silence began; when we sent a PING. */
  #heard = true;
  #stalledMs = totalStalledMs();
  #silentSinceMs = 0;
  #askedMs: number | undefined;
  /** Disconnects a client that does not send its settings in time, or does not close after we have. */
  #timer: NodeJS.Timeout | undefined;
  #roundTripTimer: NodeJS.Timeout | undefined;

  constructor(socket: Socket, shared: Shared, session: (events: SessionEvents, at: Http2Socket) => Session) {
    this.#socket = socket;
    this.#shared = shared;
    shared.memory.add(this);
    this.#session = session({ dirty: () => this.#markDirty(), closed: () => this.#finish() }, this);
    this.#session.connection.pace({
      socketBytes: () => socket.writableLength,
      whenRoom: (update) => this.#whenRoom(update),
      afterRoundTrip: (run) => this.#afterRoundTrip(run),
    });
    this.#markDirty();
    socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    socket.on("drain", () => this.#drained());
    this.#timer = setTimeout(() => setImmediate(() => this.#unsettled()), HANDSHAKE_TIMEOUT_MS);
    socket.on("close", () => {
      clearTimeout(this.#timer);
      clearTimeout(this.#roundTripTimer);
      this.#session.connection.lost("socket closed");
      shared.memory.unregister(this);
      shared.forget(this);
    });
    socket.on("end", () => this.#finish());
  }

  /** Streams whose data is passed on as it arrives use no memory, and need not wait. */
  #whenRoom(update: () => void): void {
    if (this.#session.heldBytes < COUNTED_BYTES_MIN) update();
    else this.#shared.memory.whenMemoryAvailable(HTTP2_LIMITS.STREAM_WINDOW_BYTES, update);
  }

  /** The extra turn reads the requests that arrived while this process did not run. */
  #afterRoundTrip(run: () => void): void {
    this.#roundTripTimer = setTimeout(() => setImmediate(run), GOAWAY_ACK_TIMEOUT_MS);
  }

  /** Closes the connection, unless its settings arrived while this process did not run. */
  #unsettled(): void {
    if (this.#timer !== undefined && !this.#ending) this.destroy();
  }
  sendAway(): void {
    const { connection } = this.#session;
    if (connection.sendAway === undefined) connection.drain();
    else connection.sendAway();
  }
  destroy(): void {
    this.#session.connection.lost("destroyed");
    this.#socket.destroy();
  }

  get heldBytes(): number {
    const { heldBytes, responseBytes = 0, connection } = this.#session;
    return heldBytes + responseBytes + this.unsentBytes + connection.retainedBytes + this.requestStateBytes;
  }
  get sentBytes(): number {
    return this.#session.connection.dequeuedBytes + (this.#session.pieceBytes ?? 0);
  }
  get requestStateBytes(): number {
    return this.#session.connection.keptBytes;
  }
  /** Bytes of answers that wait for flow control or for the kernel. */
  get unsentBytes(): number {
    return this.#session.connection.queuedBytes + this.#socket.writableLength;
  }
  /**
   * Answers that can wait should do so while more than this is unsent. The value follows the shared budget, so that a client that reads
   * is slowed down before its connection is closed for the memory that it takes.
   */
  get unsentBytesMax(): number {
    const { memory } = this.#shared;
    if (this.unsentBytes <= UNSENT_BYTES_ALWAYS_ALLOWED) return UNSENT_BYTES_ALWAYS_ALLOWED;
    memory.updateUsage(this);
    return memory.buffered > memory.bytesMax * RESPONSES_SHARE ? UNSENT_BYTES_ALWAYS_ALLOWED : HTTP2_LIMITS.OUT_WAIT_BYTES;
  }
  /** Calls `run` once, in a later loop turn, when at most `bytes` are unsent. A second call replaces the first. */
  whenBelow(bytes: number, run: () => void): void {
    this.#below = { bytes, run };
    this.#lookBelow();
  }
  #lookBelow(): void {
    const below = this.#below;
    if (below === undefined || this.unsentBytes > below.bytes) return;
    this.#below = undefined;
    setImmediate(below.run);
  }
  disconnect(why: string): void {
    if (this.#socket.writableLength === 0) return this.#session.connection.cut(ERROR.enhanceYourCalm, why);
    // A client that does not read its responses would not read the reason either.
    if (!this.#ending) this.reportLimit(why);
    this.destroy();
  }
  reportLimit(why: string): void {
    reportExceededLimit(this.#socket, why);
  }

  /** A machine that loses power, or a pulled cable, closes no connection: without this check it would stay for ever. */
  lookForSilence(nowMs: number): void {
    const { intervalMs, timeoutMs } = this.#shared.keepAlive;
    if (this.#heard) {
      this.#heard = false;
      this.#silentSinceMs = nowMs;
      this.#askedMs = undefined;
    } else if (this.#askedMs !== undefined) {
      if (nowMs - this.#askedMs >= timeoutMs) this.destroy();
    } else if (nowMs - this.#silentSinceMs >= intervalMs && this.#session.connection.isSettled) {
      this.#askedMs = nowMs;
      this.#session.connection.ping(PING_PAYLOAD);
    }
  }

  /** Only writes, before the turn ends: it must not close or wake the connection that has output now. */
  writeMuch(): void {
    if (this.#session.connection.unwrittenBytes >= FLUSH_THRESHOLD_BYTES) this.#write();
  }
  #write(): void {
    writeOutput(this.#socket, this.#session.connection.takeOutput());
  }

  /** Writes all output of this loop turn at once. */
  flush(): void {
    this.#dirty = false;
    this.#write();
    if (this.#socket.writableLength > HTTP2_LIMITS.OUT_CUT_BYTES) return this.disconnect("too much data waits for this connection");
    // Stop reading requests from a client that does not read its responses.
    if (this.isFull) this.#socket.pause();
    // Everything went to the kernel at once, so there may be no `drain` event. Wait for the next turn: otherwise a producer that always has
    // data would block the others.
    const hasMore = this.#waiting.size > 0 || this.#session.connection.isBurstOver;
    if (hasMore && this.#socket.writableLength === 0) setImmediate(() => this.#drained());
    if (this.#below !== undefined) this.#lookBelow();
    this.#shared.memory.updateUsage(this);
    if (this.#ending && !this.#socket.writableEnded) this.#linger();
  }

  /** Whether producers should wait for the socket's `drain`. Flow control is separate for each stream, and reported by `write`. */
  get isFull(): boolean {
    // Include output that this turn has not written yet: otherwise a producer that always has data would never see the socket fill.
    return this.#socket.writableLength + this.#session.connection.unwrittenBytes > HTTP2_LIMITS.OUT_PAUSE_BYTES;
  }
  /** True if producers that lose nothing by waiting should pause, instead of filling a buffer. */
  get isBusy(): boolean {
    return this.#socket.writableLength + this.#session.connection.unwrittenBytes > PAUSE_THRESHOLD_BYTES;
  }
  waitForDrain(waiting: Drained): void {
    this.#waiting.add(waiting);
  }
  forget(waiting: Drained): void {
    this.#waiting.delete(waiting);
  }

  #receive(chunk: Buffer): void {
    const { connection } = this.#session;
    this.#heard = true;
    const stalledMs = totalStalledMs();
    if (stalledMs > this.#stalledMs) connection.expectBacklog?.(stalledMs - this.#stalledMs);
    this.#stalledMs = stalledMs;
    connection.receive(chunk);
    this.#shared.memory.updateUsage(this);
    if (this.#timer === undefined || this.#ending || !connection.isSettled) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Sends the remaining output; a peer that neither reads it nor closes is disconnected soon. */
  #linger(): void {
    this.#socket.end();
    // Read and discard: unread data would turn our close into a reset, which may overtake the last frames.
    this.#socket.resume();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.destroy(), LINGER_MS);
  }

  #drained(): void {
    this.#socket.resume();
    this.#lookBelow();
    for (const one of [...this.#waiting]) {
      // The remaining streams stay first in line: otherwise one that always has data would fill the socket each time.
      if (this.isFull) break;
      this.#waiting.delete(one);
      one.drained();
    }
    this.#session.connection.nextBurst();
  }

  #markDirty(): void {
    if (this.#dirty) return;
    this.#dirty = true;
    this.#shared.flusher.add(this);
  }

  #finish(): void {
    const { exceededLimit } = this.#session.connection;
    if (exceededLimit !== undefined && !this.#ending) this.reportLimit(exceededLimit);
    this.#ending = true;
    this.#markDirty();
  }
}
