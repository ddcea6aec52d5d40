import { type Bytes, keptBytes, NO_BYTES, NumberMap, noteGarbage, releaseBuffer, utf8Text } from "../../base/index.ts";
import {
  DEFAULT_MAX_FRAME,
  DEFAULT_WINDOW,
  ERROR,
  type ErrorCode,
  FLAG,
  FRAME,
  FRAME_HEADER_BYTES,
  PREFACE,
  SETTING,
  WINDOW_MAX,
} from "./constants.ts";
import { COST, FloodGuard } from "./flood.ts";
import { type HeaderList, HpackDecoder, heapBytesOf } from "./hpack.ts";
import { DEFAULT_TABLE_BYTES, HpackEncoder, type RepeatedBlock } from "./hpack-encoder.ts";
import {
  BURST_BYTES,
  CONNECTION_WINDOW_BYTES,
  FRAME_BYTES_MAX,
  FRAME_PIECES_MAX,
  HEADER_BLOCK_FRAMES_MAX,
  HEADER_CACHE_BLOCK_BYTES_MAX,
  HEADER_CACHE_BYTES_MAX,
  HEADER_CACHE_ENTRIES,
  HEADER_LIST_BYTES_MAX,
  OUT_CUT_BYTES,
  PARTIAL_DATA_BYTES_MIN,
  STREAM_OVERHEAD_BYTES,
  STREAM_WINDOW_BYTES,
  STREAMS_MAX,
} from "./limits.ts";
import { OutBuffer } from "./out-buffer.ts";
import { PingPolicy } from "./ping-policy.ts";
import { type HeaderBlock, Http2Stream, type Pending } from "./stream.ts";

export interface Http2Handlers<App> {
  /** Request or response headers, or trailers. When the peer repeats a header block, `list` is the same object again. */
  headers(stream: Http2Stream<App>, list: HeaderList, endStream: boolean): void;
  /** `bytes` is a view of the received chunk. */
  data(stream: Http2Stream<App>, bytes: Bytes, endStream: boolean): void;
  /**
   * A request whose headers and only data arrived in one chunk, as with nearly every unary call. The data is `input` from `from` to `end`.
   * There is no stream yet: `adopt` creates one. Return false to get the request through `headers` and `data` instead.
   */
  whole?(streamId: number, list: HeaderList, input: Buffer, from: number, end: number): boolean;
  /** The stream ended early: reset by the peer, or closed with the connection. */
  reset(stream: Http2Stream<App>, code: number): void;
  /** All data of this stream that waited for flow control has been written. */
  drained(stream: Http2Stream<App>): void;
  /** There is output: call `takeOutput` at the end of the loop turn. */
  dirty(): void;
  /** The connection is over: write the remaining output and close the socket. */
  closed(reason: string): void;
}

export interface Http2Options<App> {
  readonly role: "server" | "client";
  readonly handlers: Http2Handlers<App>;
  /** Monotonic milliseconds, only for flood limits. */
  readonly nowMs: () => number;
  /** Streams that the peer may have open at once. Default: STREAMS_MAX. */
  readonly streamsMax?: number;
  /** Least time between two PINGs of a client; if absent, there is no limit. */
  readonly pingMsMin?: number;
}

/** Back pressure from the socket and from the server's memory. Without it, only the peer's windows delay anything. */
export interface Pacing {
  /** Bytes of earlier output that the kernel has not taken yet. */
  socketBytes(): number;
  /** Calls `update`, immediately or later, when there is memory for another window of a stream's data. */
  whenRoom(update: () => void): void;
  /** Calls `run` when a peer has had enough time to acknowledge a PING. */
  afterRoundTrip?(run: () => void): void;
}

/** Header blocks before and after the data of an answer. */
export interface AnswerBlocks {
  readonly head: RepeatedBlock;
  readonly trailers: RepeatedBlock;
}

/** A connection error: RFC 9113 5.4.1. */
class ConnectionError extends Error {
  override readonly name = "ConnectionError";
  readonly code: ErrorCode;
  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

const NO_STREAM = 0;
const STREAM_ID_MAX = 0x7fff_ffff;
/** The acknowledgement of this PING proves that the client has read the first GOAWAY. */
const FAREWELL_PING = Buffer.from("goodbye?");
const TOO_MANY_FRAMES = "too many frames without work in them";
interface WaitingHead {
  readonly streamId: number;
  readonly list: HeaderList;
}
interface DecodedBlock {
  readonly block: Buffer;
  readonly list: HeaderList;
}
/** A call into Node costs as much as comparing so many bytes here. */
const SHORT_BLOCK_BYTES = 64;
/** Most blocks are only a few bytes long once their fields are in the table. A token is never put there. */
function sameBytes(block: Buffer, input: Buffer, from: number, end: number): boolean {
  if (block.length !== end - from) return false;
  if (block.length > SHORT_BLOCK_BYTES) return block.compare(input, from, end) === 0;
  for (let i = 0, at = from; at < end; i++, at++) if (block[i] !== input[at]) return false;
  return true;
}
/** Payload length of the frame whose header starts at `at`. */
const lengthAt = (input: Buffer, at: number): number =>
  ((input[at] as number) << 16) | ((input[at + 1] as number) << 8) | (input[at + 2] as number);
const streamIdAt = (input: Buffer, at: number): number =>
  (((input[at + 5] as number) & 0x7f) << 24) |
  ((input[at + 6] as number) << 16) |
  ((input[at + 7] as number) << 8) |
  (input[at + 8] as number);
const TABLE_OF_NOTHING = Uint8Array.of(0x20);

/** Priorities are ignored, but a stream that depends on itself is an error (RFC 7540 5.3.1). */
function checkDependency(streamId: number, input: Buffer, at: number): void {
  if ((input.readUInt32BE(at) & STREAM_ID_MAX) === streamId) throw new ConnectionError(ERROR.protocol, "a stream depends on itself");
}

/** One HTTP/2 connection without its socket: bytes go in through `receive`, frames come out of `takeOutput`. */
export class Http2Connection<App = unknown> {
  readonly #options: Http2Options<App>;
  readonly #hpack = new HpackDecoder();
  readonly #encoder = new HpackEncoder();
  readonly #cache = new Map<string, DecodedBlock>();
  #cacheVersion = 0;
  #cacheBytes = 0;
  #keptBytes = 0;
  /** The last header block, valid until the dynamic table changes. */
  #last: DecodedBlock | undefined;
  /** Headers in this chunk that wait for their data, in order. `#headsTaken` of them were delivered together with it. */
  #heads: WaitingHead[] = [];
  #headsTaken = 0;
  readonly #out = new OutBuffer();
  readonly #streams = new NumberMap<Http2Stream<App>>();
  readonly #blocked = new Set<Http2Stream<App>>();
  /** Pieces of an incomplete frame, and how many bytes it needs. */
  #rest: Buffer[] = [];
  #restBytes = 0;
  #restNeeds = 0;
  /** A DATA frame whose beginning was delivered, with the number of bytes that follow. */
  #partial: { readonly streamId: number; readonly flags: number; readonly bytes: number } | undefined;
  #prefaceLeft: number;
  #settled = false;
  #closed = false;
  #draining = false;
  #isLeaving = false;
  /** The last stream id of our final GOAWAY. A later GOAWAY must not raise it (RFC 9113 6.8). */
  #lastAcceptedStream: number | undefined;
  #lastPeerStream = 0;
  /** The peer skipped the stream ids between these two when it last skipped any. */
  #skipped: readonly [number, number] = [0, 0];
  #nextStream = 1;
  #sendWindow = DEFAULT_WINDOW;
  #receiveWindow = CONNECTION_WINDOW_BYTES;
  #consumed = 0;
  #peerInitialWindow = DEFAULT_WINDOW;
  #peerMaxFrame = DEFAULT_MAX_FRAME;
  #peerMaxStreams = Number.POSITIVE_INFINITY;
  /** A header block that is continued in CONTINUATION frames. */
  #block: { readonly streamId: number; readonly endStream: boolean; readonly parts: Bytes[]; bytes: number; frames: number } | undefined;
  readonly #flood: FloodGuard;
  readonly #pings: PingPolicy | undefined;
  readonly #streamsMax: number;
  #pendingBytes = 0;
  #retainedBytes = 0;
  #dequeuedBytes = 0;
  #pacing: Pacing | undefined;
  #isBurstOver = false;
  /** This is the reason if the connection was closed because its peer exceeded a limit. */
  exceededLimit: string | undefined;
  /** RFC 7541 4.2: a smaller table must be confirmed at the beginning of the next block, or the peer cannot decode it. */
  #tableUpdateDue = false;

  constructor(options: Http2Options<App>) {
    this.#options = options;
    this.#flood = new FloodGuard(options.nowMs);
    this.#streamsMax = options.streamsMax ?? STREAMS_MAX;
    const { pingMsMin: minTimeMs, nowMs } = options;
    this.#pings = minTimeMs === undefined ? undefined : new PingPolicy({ minTimeMs, nowMs });
    this.#prefaceLeft = options.role === "server" ? PREFACE.length : 0;
    if (options.role === "client") this.#out.bytes(Buffer.from(PREFACE, "latin1"));
    this.#sendSettings();
  }

  get isClosed(): boolean {
    return this.#closed;
  }
  /** The peer's preface and settings have arrived. */
  get isSettled(): boolean {
    return this.#settled;
  }
  get streamCount(): number {
    return this.#streams.size;
  }
  /** Bytes of frames that `takeOutput` has not returned yet. */
  get unwrittenBytes(): number {
    return this.#out.length;
  }
  /** Bytes accepted for sending that are not passed to the socket yet. */
  get queuedBytes(): number {
    return this.#out.length + this.#pendingBytes;
  }
  /** Counts the sent parts of messages, which stay in memory until the rest is sent too. */
  get retainedBytes(): number {
    return this.#retainedBytes;
  }
  /** Counts all data that was sent after waiting. Unlike the socket's count, it does not grow for a peer that only pings. */
  get dequeuedBytes(): number {
    return this.#dequeuedBytes;
  }
  /** Memory that open streams take whether or not data flows: their headers, and what `keep` reported. */
  get keptBytes(): number {
    return this.#keptBytes + (this.#block?.bytes ?? 0);
  }
  /** Adjusts the memory that is charged for the stream until it is closed in both directions. `bytes` may be negative. */
  keep(stream: Http2Stream<App>, bytes: number): void {
    if (this.#streams.get(stream.id) !== stream) return;
    stream.keptBytes += bytes;
    this.#keptBytes += bytes;
  }

  /** True if large data waits for `nextBurst`. */
  get isBurstOver(): boolean {
    return this.#isBurstOver;
  }

  pace(pacing: Pacing): void {
    this.#pacing = pacing;
  }

  // ---------------------------------------------------------------- in

  /** Processes bytes from the socket, in pieces of any size. Never throws: a peer's protocol error ends the stream or the connection. */
  receive(chunk: Buffer): void {
    if (this.#closed) return;
    noteGarbage(chunk.length);
    try {
      const input = this.#joined(chunk);
      if (input !== undefined) this.#parse(input);
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.#fail(error.code, error.message);
    }
  }

  /** Call this before `receive` if the thread has stood still since the last input. */
  expectBacklog(stalledMs: number): void {
    this.#flood.expectBacklog(stalledMs);
  }

  /**
   * Joins the chunk with the earlier pieces. Returns undefined while the frame is incomplete: small pieces are joined once, not each time.
   */
  #joined(chunk: Buffer): Buffer | undefined {
    if (this.#restBytes === 0) return chunk;
    this.#rest.push(chunk);
    this.#restBytes += chunk.length;
    if (this.#rest.length > FRAME_PIECES_MAX) this.#rest = [Buffer.concat(this.#rest)];
    if (this.#restBytes < this.#restNeeds) return undefined;
    const input = Buffer.concat(this.#rest, this.#restBytes);
    this.#rest = [];
    this.#restBytes = 0;
    return input;
  }

  /** Copies the beginning of a frame, which would otherwise keep the whole chunk alive until the rest arrives. */
  #keep(rest: Buffer, needs: number): void {
    this.#rest = [keptBytes(rest, "connections")];
    this.#restBytes = rest.length;
    this.#restNeeds = needs;
  }

  #parse(input: Buffer): void {
    let at = this.#prefaceLeft > 0 ? this.#preface(input) : this.#finishPartial(input);
    if (at < 0) return;
    let needs = FRAME_HEADER_BYTES;
    while (!this.#closed && input.length - at >= FRAME_HEADER_BYTES) {
      const length = lengthAt(input, at);
      if (length > FRAME_BYTES_MAX) throw new ConnectionError(ERROR.frameSize, `frame of ${length} bytes`);
      const end = at + FRAME_HEADER_BYTES + length;
      if (end > input.length) {
        needs = end - at;
        break;
      }
      const type = input[at + 3] as number;
      const flags = input[at + 4] as number;
      const streamId = streamIdAt(input, at);
      const from = at + FRAME_HEADER_BYTES;
      at = end;
      if (type === FRAME.headers && flags === FLAG.endHeaders && this.#head(streamId, input, from, end)) continue;
      if (type === FRAME.data && flags === FLAG.endStream && this.#data(streamId, input, from, end)) continue;
      if (this.#heads.length > 0) this.#begin();
      this.#frame(type, flags, streamId, input, from, end);
    }
    if (this.#heads.length > 0) this.#begin();
    if (at < input.length && !this.#closed && !this.#beginPartial(input, at)) this.#keep(input.subarray(at), needs);
  }

  /** Delivers the beginning of the incomplete frame at `at` as a frame of its own. Returns false if the frame must be handled whole. */
  #beginPartial(input: Buffer, at: number): boolean {
    const from = at + FRAME_HEADER_BYTES;
    const arrived = input.length - from;
    if (arrived < PARTIAL_DATA_BYTES_MIN || input[at + 3] !== FRAME.data) return false;
    const [flags, streamId] = [input[at + 4] as number, streamIdAt(input, at)];
    if ((flags & FLAG.padded) !== 0 || !this.#streams.has(streamId)) return false;
    this.#partial = { streamId, flags, bytes: lengthAt(input, at) - arrived };
    this.#frame(FRAME.data, 0, streamId, input, from, input.length);
    return true;
  }

  /** Delivers the rest of such a frame, if there is one. Returns the index after it; -1 while it is incomplete. */
  #finishPartial(input: Buffer): number {
    if (this.#partial === undefined) return 0;
    const { streamId, flags, bytes } = this.#partial;
    if (input.length < bytes) {
      this.#keep(input, bytes);
      return -1;
    }
    this.#partial = undefined;
    this.#frame(FRAME.data, flags, streamId, input, 0, bytes);
    return bytes;
  }

  /**
   * Sets headers aside whose data may be in the same chunk: clients often send the headers of several requests first. Only `#data` or
   * `#begin` delivers them. Returns false if `#frame` must handle them.
   */
  #head(streamId: number, input: Buffer, from: number, end: number): boolean {
    const waiting = this.#heads.length;
    if (this.#options.handlers.whole === undefined || !this.#settled || this.#block !== undefined || this.#draining) return false;
    if ((streamId & 1) === 0 || streamId <= this.#lastPeerStream || this.#streams.size + waiting >= this.#streamsMax) return false;
    const list = this.#decode(input, from, end);
    this.#notePeerStream(streamId);
    if (list === "tooLarge") this.#open(streamId, list, false);
    else this.#heads.push({ streamId, list });
    return true;
  }

  /**
   * Delivers a request as a whole if this frame is all the data of the oldest waiting headers. Returns false if `#frame` must handle it.
   */
  #data(streamId: number, input: Buffer, from: number, end: number): boolean {
    const head = this.#heads[this.#headsTaken];
    if (head === undefined || head.streamId !== streamId || end - from > this.#receiveWindow) return false;
    this.#headsTaken++;
    if (this.#options.handlers.whole?.(streamId, head.list, input, from, end)) {
      this.#takeWindow(end - from);
      return true;
    }
    this.#open(streamId, head.list, false);
    return false;
  }

  /** Creates streams for headers whose data has not arrived yet. */
  #begin(): void {
    const heads = this.#heads;
    for (let i = this.#headsTaken; i < heads.length && !this.#closed; i++) {
      const { streamId, list } = heads[i] as WaitingHead;
      this.#open(streamId, list, false);
    }
    this.#heads = [];
    this.#headsTaken = 0;
  }

  /** Returns the index after the preface; -1 while it is incomplete. */
  #preface(input: Buffer): number {
    const have = Math.min(input.length, PREFACE.length);
    if (input.toString("latin1", 0, have) !== PREFACE.slice(0, have)) throw new ConnectionError(ERROR.protocol, "wrong preface");
    if (input.length < PREFACE.length) {
      // Wait for one more byte only, so that a wrong preface is refused at its first wrong byte.
      if (have > 0) this.#keep(input, 1);
      return -1;
    }
    this.#prefaceLeft = 0;
    return PREFACE.length;
  }

  #frame(type: number, flags: number, streamId: number, input: Buffer, from: number, end: number): void {
    if (!this.#settled && type !== FRAME.settings) throw new ConnectionError(ERROR.protocol, "the first frame is not SETTINGS");
    if (this.#block !== undefined && (type !== FRAME.continuation || streamId !== this.#block.streamId)) {
      throw new ConnectionError(ERROR.protocol, "a header block is interrupted");
    }
    switch (type) {
      case FRAME.data:
        return this.#onData(flags, streamId, input, from, end);
      case FRAME.headers:
        return this.#onHeaders(flags, streamId, input, from, end);
      case FRAME.continuation:
        return this.#onContinuation(flags, input.subarray(from, end));
      case FRAME.windowUpdate:
        return this.#onWindowUpdate(streamId, input, from, end);
      case FRAME.rstStream:
        return this.#onReset(streamId, input, from, end);
      case FRAME.settings:
        return this.#onSettings(flags, streamId, input, from, end);
      case FRAME.ping:
        return this.#onPing(flags, streamId, input, from, end);
      case FRAME.goaway:
        return this.#onGoaway(streamId, input, from, end);
      case FRAME.priority:
        return this.#onPriority(streamId, input, from, end);
      case FRAME.pushPromise:
        throw new ConnectionError(ERROR.protocol, "PUSH_PROMISE");
      default:
        // RFC 9113 4.1: unknown frame types are ignored, but many of them are a flood.
        this.#admitFrame();
    }
  }

  #onPriority(streamId: number, input: Buffer, from: number, end: number): void {
    if (streamId === NO_STREAM) throw new ConnectionError(ERROR.protocol, "PRIORITY on stream 0");
    this.#admitFrame();
    if (end - from === 5) return checkDependency(streamId, input, from);
    const stream = this.#streams.get(streamId);
    if (stream === undefined) throw new ConnectionError(ERROR.frameSize, "PRIORITY");
    this.#resetStream(stream, ERROR.frameSize);
  }

  /** Range of the payload without its padding. */
  #unpad(flags: number, input: Buffer, from: number, end: number): readonly [number, number] {
    if ((flags & FLAG.padded) === 0) return [from, end];
    const padding = from < end ? (input[from] as number) : 0;
    if (from + 1 + padding > end) throw new ConnectionError(ERROR.protocol, "padding longer than its frame");
    return [from + 1, end - padding];
  }

  #onData(flags: number, streamId: number, input: Buffer, from: number, end: number): void {
    const length = end - from;
    const endStream = (flags & FLAG.endStream) !== 0;
    this.#takeWindow(length);
    const stream = this.#streams.get(streamId);
    if (stream?.remoteClosed) return this.#resetStream(stream, ERROR.streamClosed);
    if (stream === undefined) {
      if (streamId === NO_STREAM || this.#isIdle(streamId)) throw new ConnectionError(ERROR.protocol, "DATA on an idle stream");
      if (!this.#flood.admitLateData(length)) throw new ConnectionError(ERROR.enhanceYourCalm, TOO_MANY_FRAMES);
      return;
    }
    stream.receiveWindow -= length;
    if (stream.receiveWindow < 0) return this.#resetStream(stream, ERROR.flowControl);
    const [start, stop] = this.#unpad(flags, input, from, end);
    if (start === stop && !endStream) this.#admitFrame();
    if (endStream) stream.remoteClosed = true;
    else this.#giveBack(stream, length);
    this.#options.handlers.data(stream, input.subarray(start, stop), endStream);
    this.#forgetIfDone(stream);
  }

  #takeWindow(length: number): void {
    this.#receiveWindow -= length;
    if (this.#receiveWindow < 0) throw new ConnectionError(ERROR.flowControl, "more data than the connection's window");
    this.#consumed += length;
    if (this.#consumed < CONNECTION_WINDOW_BYTES / 2) return;
    this.#windowUpdate(NO_STREAM, this.#consumed);
    this.#receiveWindow += this.#consumed;
    this.#consumed = 0;
  }

  #giveBack(stream: Http2Stream<App>, length: number): void {
    stream.consumed += length;
    if (stream.paused || stream.isUpdateWaiting || stream.consumed < STREAM_WINDOW_BYTES / 2) return;
    if (this.#pacing === undefined) return this.#updateStream(stream);
    stream.isUpdateWaiting = true;
    this.#pacing.whenRoom(() => this.#updateStream(stream));
  }
  #updateStream(stream: Http2Stream<App>): void {
    stream.isUpdateWaiting = false;
    if (stream.paused || stream.remoteClosed || !this.#streams.has(stream.id)) return;
    this.#windowUpdate(stream.id, stream.consumed);
    stream.receiveWindow += stream.consumed;
    stream.consumed = 0;
  }

  #onHeaders(flags: number, streamId: number, input: Buffer, from: number, end: number): void {
    if (streamId === NO_STREAM) throw new ConnectionError(ERROR.protocol, "HEADERS on stream 0");
    const [unpadded, stop] = this.#unpad(flags, input, from, end);
    let start = unpadded;
    if ((flags & FLAG.priority) !== 0) start += 5;
    if (start > stop) throw new ConnectionError(ERROR.protocol, "HEADERS too short");
    if (start > unpadded) checkDependency(streamId, input, unpadded);
    const endStream = (flags & FLAG.endStream) !== 0;
    if ((flags & FLAG.endHeaders) !== 0) return this.#headerBlock(streamId, endStream, this.#decode(input, start, stop));
    const block = input.subarray(start, stop);
    this.#block = { streamId, endStream, parts: [keptBytes(block, "connections")], bytes: block.length, frames: 1 };
  }

  #onContinuation(flags: number, part: Buffer): void {
    const block = this.#block;
    if (block === undefined) throw new ConnectionError(ERROR.protocol, "CONTINUATION without HEADERS");
    block.bytes += part.length;
    block.frames++;
    // CVE-2024-27316: header blocks that never end, and endless empty CONTINUATION frames.
    if (block.frames > HEADER_BLOCK_FRAMES_MAX) throw new ConnectionError(ERROR.enhanceYourCalm, "header block too long");
    block.parts.push(keptBytes(part, "connections"));
    if ((flags & FLAG.endHeaders) === 0) return;
    this.#block = undefined;
    this.#headerBlock(block.streamId, block.endStream, this.#decode(Buffer.concat(block.parts), 0, block.bytes));
  }

  #headerBlock(streamId: number, endStream: boolean, list: HeaderList | "tooLarge"): void {
    const known = this.#streams.get(streamId);
    if (known !== undefined) return this.#moreHeaders(known, list, endStream);
    if (!this.#isIdle(streamId)) {
      if (streamId > this.#skipped[0] && streamId < this.#skipped[1])
        throw new ConnectionError(ERROR.protocol, `stream ${streamId} is opened after a higher one`);
      // The peer sent these headers before it received our reset.
      this.#admitFrame();
      return;
    }
    if (this.#options.role === "client" || (streamId & 1) === 0)
      throw new ConnectionError(ERROR.protocol, `stream ${streamId} is not the peer's to open`);
    this.#notePeerStream(streamId);
    if (!this.#draining && this.#streams.size < this.#streamsMax) return this.#open(streamId, list, endStream);
    if (!endStream) this.#flood.inviteLateData(STREAM_WINDOW_BYTES);
    this.#reset(streamId, ERROR.refusedStream);
    this.#charge(COST.unservedStream);
  }

  /** A request may come with frames of its own, such as a WINDOW_UPDATE, PRIORITY, or a PING beside its reset. */
  #notePeerStream(streamId: number): void {
    if (streamId > this.#lastPeerStream + 2) this.#skipped = [this.#lastPeerStream, streamId];
    this.#lastPeerStream = streamId;
    this.#flood.inviteReplies();
  }

  /** Opens a stream that the peer started. */
  #open(streamId: number, list: HeaderList | "tooLarge", endStream: boolean): void {
    const stream = new Http2Stream<App>(streamId, this.#peerInitialWindow, STREAM_WINDOW_BYTES);
    this.#streams.set(streamId, stream);
    if (list !== "tooLarge") this.keep(stream, STREAM_OVERHEAD_BYTES + heapBytesOf(list));
    this.#moreHeaders(stream, list, endStream);
  }

  #moreHeaders(stream: Http2Stream<App>, list: HeaderList | "tooLarge", endStream: boolean): void {
    if (stream.remoteClosed) return this.#resetStream(stream, ERROR.streamClosed);
    if (list === "tooLarge") return this.#resetStream(stream, ERROR.enhanceYourCalm, COST.unservedStream);
    if (this.#options.role === "server" && stream.headersSeen && (!endStream || list.some(([name]) => name.startsWith(":"))))
      return this.#resetStream(stream, ERROR.protocol);
    stream.headersSeen = true;
    if (endStream) stream.remoteClosed = true;
    this.#options.handlers.headers(stream, list, endStream);
    this.#forgetIfDone(stream);
  }

  /** Clients repeat their header blocks byte for byte. While the dynamic table does not change, equal bytes have the same meaning. */
  #decode(input: Buffer, from: number, end: number): HeaderList | "tooLarge" {
    if (this.#last !== undefined && sameBytes(this.#last.block, input, from, end)) return this.#last.list;
    const key = input.toString("latin1", from, end);
    if (this.#cacheVersion === this.#hpack.version) {
      const known = this.#cache.get(key);
      if (known !== undefined) {
        this.#last = known;
        return known.list;
      }
    } else {
      this.#cache.clear();
      this.#cacheVersion = this.#hpack.version;
    }
    this.#last = undefined;
    const block = input.subarray(from, end);
    const list = this.#hpack.decode(block);
    if (list === "compression") throw new ConnectionError(ERROR.compression, "header block cannot be decoded");
    if (list === "tooLarge") return list;
    if (this.#hpack.version !== this.#cacheVersion || block.length > HEADER_CACHE_BLOCK_BYTES_MAX) return list;
    const bytes = heapBytesOf(list);
    if (bytes > HEADER_CACHE_BYTES_MAX) return list;
    // The cache is full of blocks that were not repeated (for example with a different timeout each time). Clear it to make room for those
    // that are.
    if (this.#cache.size >= HEADER_CACHE_ENTRIES || this.#cacheBytes + bytes > HEADER_CACHE_BYTES_MAX) this.#cache.clear();
    this.#cacheBytes = bytes + (this.#cache.size === 0 ? 0 : this.#cacheBytes);
    this.#cache.set(key, { block: keptBytes(block, "connections"), list });
    return list;
  }

  #onWindowUpdate(streamId: number, input: Buffer, from: number, end: number): void {
    if (end - from !== 4) throw new ConnectionError(ERROR.frameSize, "WINDOW_UPDATE");
    const by = input.readUInt32BE(from) & 0x7fff_ffff;
    if (streamId === NO_STREAM) {
      if (by === 0) throw new ConnectionError(ERROR.protocol, "WINDOW_UPDATE by 0");
      this.#admitFrame();
      const wasOpen = this.#sendWindow > 0;
      this.#sendWindow += by;
      if (this.#sendWindow > WINDOW_MAX) throw new ConnectionError(ERROR.flowControl, "window beyond 2^31-1");
      // If the connection window was open, blocked streams wait for their own windows. Scanning them on every update would let a peer burn
      // our CPU.
      if (!wasOpen) this.#pumpBlocked();
      return;
    }
    const stream = this.#streams.get(streamId);
    if (stream === undefined) {
      if (this.#isIdle(streamId)) throw new ConnectionError(ERROR.protocol, "WINDOW_UPDATE on an idle stream");
      this.#admitFrame();
      return;
    }
    if (by === 0) return this.#resetStream(stream, ERROR.protocol);
    this.#admitFrame();
    stream.sendWindow += by;
    if (stream.sendWindow > WINDOW_MAX) return this.#resetStream(stream, ERROR.flowControl);
    if (stream.pending !== undefined) this.#pump(stream);
  }

  #onReset(streamId: number, input: Buffer, from: number, end: number): void {
    if (end - from !== 4) throw new ConnectionError(ERROR.frameSize, "RST_STREAM");
    if (streamId === NO_STREAM || this.#isIdle(streamId)) throw new ConnectionError(ERROR.protocol, "RST_STREAM on an idle stream");
    const stream = this.#streams.get(streamId);
    // The reset was sent before the end of the response reached the peer.
    if (stream === undefined) return this.#admitFrame();
    // Cancelling is how clients end a watch or a single keep-alive. Only work that is abandoned before any response is a rapid reset.
    if (!stream.headersSent) this.#charge(COST.unservedStream);
    this.#pings?.spoke();
    this.#drop(stream, input.readUInt32BE(from));
  }

  #onSettings(flags: number, streamId: number, input: Buffer, from: number, end: number): void {
    if (streamId !== NO_STREAM) throw new ConnectionError(ERROR.protocol, "SETTINGS on a stream");
    if ((flags & FLAG.ack) !== 0) {
      if (end !== from) throw new ConnectionError(ERROR.frameSize, "SETTINGS ack with a payload");
      if (!this.#settled) throw new ConnectionError(ERROR.protocol, "the first frame is an ack");
      this.#admitFrame();
      return;
    }
    if ((end - from) % 6 !== 0) throw new ConnectionError(ERROR.frameSize, "SETTINGS");
    this.#admitFrame();
    this.#settled = true;
    let window = this.#peerInitialWindow;
    for (let at = from; at < end; at += 6) {
      const id = input.readUInt16BE(at);
      const value = input.readUInt32BE(at + 2);
      if (id === SETTING.initialWindowSize) window = value;
      this.#setting(id, value);
    }
    // Apply the window once per frame: with thousands of sizes in one frame, a peer could make us update all streams each time.
    if (window !== this.#peerInitialWindow) this.#initialWindow(window);
    this.#out.frame(0, FRAME.settings, FLAG.ack, NO_STREAM);
    this.#options.handlers.dirty();
  }

  #setting(id: number, value: number): void {
    switch (id) {
      case SETTING.initialWindowSize:
        if (value > WINDOW_MAX) throw new ConnectionError(ERROR.flowControl, "initial window beyond 2^31-1");
        return;
      case SETTING.maxFrameSize:
        if (value < DEFAULT_MAX_FRAME || value > 0xff_ffff) throw new ConnectionError(ERROR.protocol, "max frame size out of range");
        this.#peerMaxFrame = value;
        return;
      case SETTING.enablePush:
        if (value > 1) throw new ConnectionError(ERROR.protocol, "ENABLE_PUSH is neither 0 nor 1");
        return;
      case SETTING.headerTableSize:
        if (value >= DEFAULT_TABLE_BYTES) return;
        this.#tableUpdateDue = true;
        this.#encoder.turnOff();
        return;
      case SETTING.maxConcurrentStreams:
        this.#peerMaxStreams = value;
        return;
      default:
        return;
    }
  }

  #initialWindow(value: number): void {
    const by = value - this.#peerInitialWindow;
    this.#peerInitialWindow = value;
    for (const stream of this.#streams.values()) {
      stream.sendWindow += by;
      if (stream.sendWindow > WINDOW_MAX) throw new ConnectionError(ERROR.flowControl, "window beyond 2^31-1");
    }
    this.#pumpBlocked();
  }

  #pumpBlocked(): void {
    for (const stream of [...this.#blocked]) {
      if (this.#sendWindow <= 0) return;
      this.#pump(stream);
    }
  }

  #onPing(flags: number, streamId: number, input: Buffer, from: number, end: number): void {
    if (streamId !== NO_STREAM) throw new ConnectionError(ERROR.protocol, "PING on a stream");
    if (end - from !== 8) throw new ConnectionError(ERROR.frameSize, "PING");
    this.#admitFrame();
    if ((flags & FLAG.ack) !== 0) {
      if (this.#isLeaving && sameBytes(FAREWELL_PING, input, from, end)) this.drain();
      return;
    }
    // grpc-go's exact text: its clients slow down when they receive it.
    if (this.#pings?.ping()) throw new ConnectionError(ERROR.enhanceYourCalm, "too_many_pings");
    this.#out.frame(8, FRAME.ping, FLAG.ack, NO_STREAM);
    this.#out.bytes(input.subarray(from, end));
    this.#options.handlers.dirty();
  }

  #onGoaway(streamId: number, input: Buffer, from: number, end: number): void {
    if (streamId !== NO_STREAM || end - from < 8) throw new ConnectionError(ERROR.protocol, "GOAWAY");
    this.#admitFrame();
    this.#draining = true;
    const last = input.readUInt32BE(from) & 0x7fff_ffff;
    const debug = utf8Text(input.subarray(from + 8, Math.min(end, from + 8 + 200)));
    if (this.#options.role === "client") {
      for (const stream of this.#streams.values()) if (stream.id > last) this.#drop(stream, ERROR.refusedStream);
      if (this.#streams.size === 0) this.#end(`the peer goes away: ${debug}`);
    }
  }

  /** True if the stream was never opened: its id is above the highest one that its side has used. */
  #isIdle(streamId: number): boolean {
    const peers = (streamId & 1) === (this.#options.role === "server" ? 1 : 0);
    return peers ? streamId > this.#lastPeerStream : streamId >= this.#nextStream;
  }

  #admitFrame(): void {
    if (!this.#flood.admitFrame()) throw new ConnectionError(ERROR.enhanceYourCalm, TOO_MANY_FRAMES);
  }
  /** Charges the peer for a stream that ended without being served. */
  #charge(cost: number): void {
    if (!this.#flood.charge(cost)) throw new ConnectionError(ERROR.enhanceYourCalm, "too many streams reset");
  }

  // ---------------------------------------------------------------- out

  /** True if the peer accepts another stream from us. */
  get canOpen(): boolean {
    return !this.#closed && !this.#draining && this.#streams.size < this.#peerMaxStreams && this.#nextStream <= 0x7fff_fff0;
  }
  /** Opens a client's next stream; returns undefined while the peer accepts no more. */
  open(): Http2Stream<App> | undefined {
    if (!this.canOpen) return undefined;
    const stream = new Http2Stream<App>(this.#nextStream, this.#peerInitialWindow, STREAM_WINDOW_BYTES);
    this.#nextStream += 2;
    this.#streams.set(stream.id, stream);
    return stream;
  }

  /** Creates the stream of a request that arrived as a whole, for an answer that comes later or in pieces. */
  adopt(streamId: number): Http2Stream<App> {
    const stream = new Http2Stream<App>(streamId, this.#peerInitialWindow, STREAM_WINDOW_BYTES);
    stream.headersSeen = true;
    stream.remoteClosed = true;
    this.#streams.set(streamId, stream);
    return stream;
  }

  sendHeaders(stream: Http2Stream<App>, block: HeaderBlock, endStream: boolean): void {
    if (stream.localClosed || this.#closed) return;
    if (stream.pending !== undefined) {
      stream.pending.push({ kind: "headers", block, endStream });
      return;
    }
    this.#writeHeaders(stream, block, endStream);
    this.#forgetIfDone(stream);
    this.#options.handlers.dirty();
  }

  /** Sends `prefix` and `bytes` as one piece of data. Returns false if flow control or the socket delays it; `drained` is called later. */
  sendData(stream: Http2Stream<App>, prefix: Bytes, bytes: Bytes, endStream: boolean): boolean {
    if (stream.localClosed || this.#closed) return true;
    if (this.queuedBytes > OUT_CUT_BYTES) {
      // The peer requests far more than it reads: without this limit, a single peer with a closed window could fill our memory.
      this.#fail(ERROR.enhanceYourCalm, "too much data waits for this connection");
      return true;
    }
    const length = prefix.length + bytes.length;
    const fits = length <= stream.sendWindow && length <= this.#sendWindow && (length <= BURST_BYTES || this.#pacing === undefined);
    if (stream.pending === undefined && fits && prefix.length <= this.#peerMaxFrame) {
      if (length <= this.#peerMaxFrame) this.#writeFrame(stream.id, prefix, bytes, endStream);
      else this.#writeFrames(stream.id, prefix, bytes, endStream);
      stream.sendWindow -= length;
      this.#sendWindow -= length;
      if (endStream) stream.localClosed = true;
      this.#forgetIfDone(stream);
      this.#options.handlers.dirty();
      return true;
    }
    stream.pending ??= [];
    stream.pending.push({ kind: "data", bytes: prefix.length === 0 ? bytes : Buffer.concat([prefix, bytes]), endStream });
    stream.pendingBytes += length;
    this.#pendingBytes += length;
    // Do not announce: nothing waits yet, and calling `drained` inside a write would surprise the caller.
    this.#pump(stream, false);
    return stream.pending === undefined;
  }

  #writeFrame(streamId: number, prefix: Bytes, bytes: Bytes, endStream: boolean): void {
    const length = prefix.length + bytes.length;
    this.#noteDataFrame(length);
    if (endStream) this.#out.frame(length, FRAME.data, FLAG.endStream, streamId);
    else this.#out.data(length, streamId, this.#peerMaxFrame);
    this.#out.bytes(prefix);
    this.#out.bytes(bytes);
  }
  #writeFrames(streamId: number, prefix: Bytes, bytes: Bytes, endStream: boolean): void {
    const frameBytes = this.#peerMaxFrame;
    const length = prefix.length + bytes.length;
    this.#out.reserve(length + Math.ceil(length / frameBytes) * FRAME_HEADER_BYTES);
    let at = frameBytes - prefix.length;
    this.#writeFrame(streamId, prefix, bytes.subarray(0, at), false);
    for (; at < bytes.length; at += frameBytes)
      this.#writeFrame(streamId, NO_BYTES, bytes.subarray(at, at + frameBytes), endStream && at + frameBytes >= bytes.length);
  }

  /** Resumes sending large data. Call it in a later loop turn, when the socket has drained. */
  nextBurst(): void {
    if (!this.#isBurstOver) return;
    this.#isBurstOver = false;
    this.#pumpBlocked();
  }
  /** Splits large data into bursts. With large windows, a 100 MB response would otherwise be framed in one turn. Small data is never delayed. */
  #endsBurst(bytes: Bytes): boolean {
    if (bytes.length <= BURST_BYTES || this.#pacing === undefined) return false;
    if (this.#out.length + this.#pacing.socketBytes() < BURST_BYTES) return false;
    this.#isBurstOver = true;
    return true;
  }

  /** The peer may fill this stream's window, which is not enlarged until `resume`. */
  pause(stream: Http2Stream<App>): void {
    stream.paused = true;
  }
  resume(stream: Http2Stream<App>): void {
    stream.paused = false;
    if (!this.#closed && !stream.remoteClosed && this.#streams.has(stream.id)) this.#giveBack(stream, 0);
  }

  /**
   * Lets each open stream use the connection's whole window. It is for a connection that exists for one stream.
   */
  widenStreamWindows(): void {
    for (const stream of this.#streams.values()) {
      stream.consumed = CONNECTION_WINDOW_BYTES - stream.receiveWindow;
      if (stream.consumed > 0) this.#updateStream(stream);
    }
  }

  reset(stream: Http2Stream<App>, code: ErrorCode): void {
    if (this.#closed || !this.#streams.has(stream.id)) return;
    this.#flood.inviteReplies();
    if (!stream.remoteClosed) this.#flood.inviteLateData(stream.receiveWindow);
    this.#reset(stream.id, code);
    this.#remove(stream);
  }

  /**
   * Ends a stream whose data, which we just delivered, is not a valid request. `reset` is called, and it counts as the peer's protocol
   * error.
   */
  malformed(stream: Http2Stream<App>): void {
    if (!this.#closed && this.#streams.has(stream.id)) this.#resetStream(stream, ERROR.protocol);
  }

  /**
   * Closes a server's connection without refusing any call (RFC 9113 6.8). A first GOAWAY tells the client to open no more streams, and
   * those that are already on their way are accepted. A round trip later, the connection drains.
   */
  sendAway(): void {
    if (this.#options.role === "client") return this.drain();
    if (this.#closed || this.#isLeaving || this.#lastAcceptedStream !== undefined) return;
    this.#isLeaving = true;
    this.#goaway(ERROR.none, "", STREAM_ID_MAX);
    this.ping(FAREWELL_PING);
    this.#pacing?.afterRoundTrip?.(() => this.drain());
  }

  /** Accepts no new streams; running ones may finish. */
  drain(): void {
    if (this.#closed || this.#lastAcceptedStream !== undefined) return;
    this.#draining = true;
    this.#lastAcceptedStream = this.#lastPeerStream;
    this.#goaway(ERROR.none, "");
    if (this.#streams.size === 0) this.#end("drained");
  }

  ping(payload: Bytes): void {
    if (this.#closed) return;
    this.#flood.inviteReplies();
    this.#out.frame(8, FRAME.ping, 0, NO_STREAM);
    this.#out.bytes(payload);
    this.#options.handlers.dirty();
  }

  /** Closes the connection for a reason of our own, which is sent to the peer. */
  cut(code: ErrorCode, why: string): void {
    if (!this.#closed) this.#fail(code, why);
  }

  /** Called when the socket has closed. */
  lost(reason: string): void {
    if (!this.#closed) this.#end(reason);
  }

  /** Returns the frames since the last call; undefined when there are none. */
  takeOutput(): Bytes | undefined {
    return this.#out.length === 0 ? undefined : this.#out.take();
  }

  /**
   * Called when a DATA frame is written, not when its data is queued: a client sends a PING to measure bandwidth for about every frame that
   * it reads, even long after the answer was queued.
   */
  #noteDataFrame(bytes: number): void {
    this.#flood.inviteReplies(bytes);
    this.#pings?.spoke();
  }

  #writeHeaders(stream: Http2Stream<App>, headers: HeaderBlock, endStream: boolean): void {
    this.#pings?.spoke();
    this.#flood.inviteReplies();
    if (!stream.headersSent) this.#flood.noteResponse();
    stream.headersSent = true;
    const fields = headers instanceof Uint8Array ? headers : this.#encoder.encode(headers);
    // After this we do not use the table, so any smaller size is confirmed as 0.
    const block = this.#tableUpdateDue ? Buffer.concat([TABLE_OF_NOTHING, fields]) : fields;
    this.#tableUpdateDue = false;
    const first = Math.min(block.length, this.#peerMaxFrame);
    const whole = first === block.length;
    const flags = (endStream ? FLAG.endStream : 0) | (whole ? FLAG.endHeaders : 0);
    this.#out.frame(first, FRAME.headers, flags, stream.id);
    this.#out.bytes(whole ? block : block.subarray(0, first));
    for (let at = first; at < block.length; at += this.#peerMaxFrame) {
      const part = block.subarray(at, at + this.#peerMaxFrame);
      this.#out.frame(part.length, FRAME.continuation, at + part.length >= block.length ? FLAG.endHeaders : 0, stream.id);
      this.#out.bytes(part);
    }
    if (endStream) stream.localClosed = true;
  }

  /** Writes as much of the waiting data as the windows allow. */
  #pump(stream: Http2Stream<App>, announce = true): void {
    const pending = stream.pending;
    if (pending === undefined) return;
    // Without this the output would be copied each time that its buffer grows.
    const sendable = Math.min(stream.pendingBytes, stream.sendWindow, this.#sendWindow, BURST_BYTES - this.#out.length);
    if (sendable > this.#peerMaxFrame && !this.#pacing?.socketBytes()) this.#out.reserve(sendable + this.#peerMaxFrame);
    while (pending.length > 0) {
      const item = pending[0] as Pending;
      if (item.kind === "headers") {
        pending.shift();
        this.#writeHeaders(stream, item.block, item.endStream);
        continue;
      }
      if (!this.#pumpData(stream, pending, item)) break;
    }
    this.#options.handlers.dirty();
    if (pending.length > 0) {
      this.#blocked.add(stream);
      return;
    }
    stream.pending = undefined;
    this.#blocked.delete(stream);
    this.#forgetIfDone(stream);
    if (announce) this.#options.handlers.drained(stream);
  }

  #pumpData(stream: Http2Stream<App>, pending: Pending[], item: Extract<Pending, { kind: "data" }>): boolean {
    const take = Math.min(item.bytes.length, stream.sendWindow, this.#sendWindow, this.#peerMaxFrame);
    if ((take <= 0 && item.bytes.length > 0) || this.#endsBurst(item.bytes)) return false;
    const all = take === item.bytes.length;
    this.#out.frame(take, FRAME.data, all && item.endStream ? FLAG.endStream : 0, stream.id);
    this.#out.bytes(item.bytes.subarray(0, take));
    this.#noteDataFrame(take);
    stream.sendWindow -= take;
    this.#sendWindow -= take;
    stream.pendingBytes -= take;
    this.#pendingBytes -= take;
    this.#dequeuedBytes += take;
    this.#setRetained(stream, all ? 0 : stream.retainedBytes + take);
    if (all) {
      pending.shift();
      if (item.endStream) stream.localClosed = true;
    } else {
      pending[0] = { kind: "data", bytes: item.bytes.subarray(take), endStream: item.endStream };
    }
    return true;
  }

  #setRetained(stream: Http2Stream<App>, bytes: number): void {
    this.#retainedBytes += bytes - stream.retainedBytes;
    stream.retainedBytes = bytes;
  }

  #sendSettings(): void {
    const settings: [number, number][] = [
      [SETTING.initialWindowSize, STREAM_WINDOW_BYTES],
      [SETTING.maxHeaderListSize, HEADER_LIST_BYTES_MAX],
      ...(this.#options.role === "server"
        ? ([[SETTING.maxConcurrentStreams, this.#streamsMax]] as [number, number][])
        : ([[SETTING.enablePush, 0]] as [number, number][])),
    ];
    this.#flood.inviteReplies();
    this.#out.frame(settings.length * 6, FRAME.settings, 0, NO_STREAM);
    for (const [id, value] of settings) {
      this.#out.uint16(id);
      this.#out.uint32(value);
    }
    this.#windowUpdate(NO_STREAM, CONNECTION_WINDOW_BYTES - DEFAULT_WINDOW);
  }

  #windowUpdate(streamId: number, by: number): void {
    this.#out.frame(4, FRAME.windowUpdate, 0, streamId);
    this.#out.uint32(by);
    this.#options.handlers.dirty();
  }

  #reset(streamId: number, code: ErrorCode): void {
    this.#out.frame(4, FRAME.rstStream, 0, streamId);
    this.#out.uint32(code);
    this.#options.handlers.dirty();
  }
  /** Resets a stream after a protocol error of the peer. A peer can cause any number of these, so they are counted (CVE-2025-8671). */
  #resetStream(stream: Http2Stream<App>, code: ErrorCode, cost: number = COST.streamError): void {
    if (!stream.remoteClosed) this.#flood.inviteLateData(stream.receiveWindow);
    this.#reset(stream.id, code);
    this.#drop(stream, code);
    this.#charge(cost);
  }

  #goaway(code: ErrorCode, debug: string, lastStream = this.#lastAcceptedStream ?? this.#lastPeerStream): void {
    const text = Buffer.from(debug, "utf8");
    this.#out.frame(8 + text.length, FRAME.goaway, 0, NO_STREAM);
    this.#out.uint32(lastStream);
    this.#out.uint32(code);
    this.#out.bytes(text);
    this.#options.handlers.dirty();
  }

  // ---------------------------------------------------------------- ends

  #forgetIfDone(stream: Http2Stream<App>): void {
    if (!stream.localClosed || !stream.remoteClosed || stream.pending !== undefined) return;
    this.#remove(stream);
  }

  #remove(stream: Http2Stream<App>): void {
    if (!this.#streams.delete(stream.id)) return;
    this.#blocked.delete(stream);
    this.#keptBytes -= stream.keptBytes;
    this.#pendingBytes -= stream.pendingBytes;
    this.#setRetained(stream, 0);
    stream.pending = undefined;
    stream.pendingBytes = 0;
    if (stream.borrowed !== undefined) releaseBuffer(stream.borrowed);
    stream.borrowed = undefined;
    stream.localClosed = true;
    if (this.#draining && this.#streams.size === 0) this.#end("drained");
  }

  #drop(stream: Http2Stream<App>, code: number): void {
    this.#remove(stream);
    this.#options.handlers.reset(stream, code);
  }

  #fail(code: ErrorCode, message: string): void {
    if (code === ERROR.enhanceYourCalm) this.exceededLimit = message;
    this.#goaway(code, message);
    this.#end(message);
  }

  #end(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#rest = [];
    this.#block = undefined;
    this.#cache.clear();
    for (const stream of this.#streams.values()) this.#drop(stream, ERROR.cancel);
    this.#options.handlers.closed(reason);
  }
}
