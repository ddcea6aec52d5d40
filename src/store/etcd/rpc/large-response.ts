import { type Bytes, borrowExactly, NO_BYTES, releaseBuffer } from "../../../lib/base/index.ts";
import type { ResponseQueue } from "../../../lib/wire/socket/index.ts";
import {
  type CallContext,
  EtcdError,
  hasEnded,
  type LargeReadPort,
  type OpResult,
  type RecordStream,
  type RequestOp,
  type WithHeader,
} from "../api/index.ts";
import { encodeLargeResult, type Gap } from "../codec/index.ts";
import { ENCODING_SCHEDULER } from "./encoding-scheduler.ts";
import { COPIED_PIECE_BYTES, FEW_KEYS_MAX, LONG_READS_WAITING_MAX, UNQUEUED_BYTES_MAX, WHOLE_RESPONSE_BYTES_MAX } from "./limits.ts";
import { WireOutlet } from "./wire-outlet.ts";

/** Requests for a few single keys get no `LargeResponse`, which would double their cost. */
export const mayReturnManyKeys = (op: RequestOp): boolean => countReturnedKeys(op) > FEW_KEYS_MAX;

function countReturnedKeys(op: RequestOp): number {
  if (op.kind === "txn") return Math.max(op.success.reduce(addReturnedKeys, 0), op.failure.reduce(addReturnedKeys, 0));
  if (op.kind === "empty" || (op.kind !== "range" && !op.prevKv)) return 0;
  return op.kind === "put" || op.rangeEnd.length === 0 ? 1 : Number.POSITIVE_INFINITY;
}
const addReturnedKeys = (sum: number, op: RequestOp): number => sum + countReturnedKeys(op);

/** Owns the memory and the open ranges of one call whose response may be large, from its admission to its last byte. */
export class LargeResponse implements LargeReadPort {
  readonly #context: CallContext;
  readonly #queue: ResponseQueue | undefined;
  /** Only our own gRPC server can send a message in pieces. */
  readonly #outlet: WireOutlet | undefined;
  readonly #streams: RecordStream[] = [];
  /** The queue counts these bytes until the connection does. */
  #reservedBytes = 0;
  /** The current attempt of the read has requested these bytes. */
  #neededBytes = 0;
  #isAdmitted = false;
  #isClosed = false;
  /** Other transports take a unary response whole, but a stream chunk by chunk. */
  readonly #isSentInPieces: boolean;

  constructor(context: CallContext, queue: ResponseQueue | undefined, { isStream } = { isStream: false }) {
    this.#context = context;
    this.#queue = queue;
    this.#outlet = context.caller instanceof WireOutlet ? context.caller : undefined;
    this.#isSentInPieces = isStream || this.#outlet !== undefined;
  }

  get hasEnded(): boolean {
    return this.#isClosed || hasEnded(this.#context);
  }

  reserve(responseBytes: number, bytesIfStreamed: number): boolean {
    // A call that requires a leader may have failed while its read goes on.
    if (this.#isClosed) throw new EtcdError("requestCanceled");
    this.#neededBytes += this.#isSentInPieces ? bytesIfStreamed : responseBytes;
    if (this.#neededBytes <= UNQUEUED_BYTES_MAX) return true;
    this.#isAdmitted ||= this.#queue?.isOpen ?? true;
    if (this.#isAdmitted) this.#setReserved(Math.max(this.#reservedBytes, this.#neededBytes));
    return this.#isAdmitted;
  }

  async waitForMemory(): Promise<void> {
    const bytes = this.#neededBytes;
    this.reset();
    if (this.#queue === undefined) return;
    if (this.#queue.length >= LONG_READS_WAITING_MAX) throw new EtcdError("tooManyRequests");
    this.#isAdmitted = await this.#queue.enter(bytes, this);
    if (!this.#isAdmitted) throw new EtcdError("requestCanceled");
    this.#reservedBytes = bytes;
  }

  own(stream: RecordStream): void {
    if (this.#isClosed) stream.close();
    else this.#streams.push(stream);
  }

  reset(): void {
    this.#neededBytes = 0;
    for (const stream of this.#streams.splice(0)) stream.close();
  }

  /** Resolves with the response, or with no bytes if the outlet has got them. */
  async encode(result: WithHeader<OpResult>): Promise<Bytes> {
    const gaps: Gap[] = [];
    const rest = await ENCODING_SCHEDULER.runToCompletion(encodeLargeResult(result, gaps));
    const outlet = this.#outlet;
    if (gaps.length === 0 && (outlet === undefined || rest.length <= WHOLE_RESPONSE_BYTES_MAX)) return rest;
    const bytes = gaps.reduce((sum, { records }) => sum + records.bytes, rest.length);
    if (outlet === undefined) return this.#collect(this.#pieces(rest, gaps), bytes);
    outlet.begin(bytes, Math.max(this.#neededBytes, rest.length));
    this.#handOverMemory();
    for await (const piece of this.#pieces(rest, gaps)) await outlet.write(piece);
    return NO_BYTES;
  }

  /** Sends and releases the parts of a stream's next message. Without an outlet, it yields the message for the transport to send. */
  async *sendMessage(parts: readonly Bytes[]): AsyncGenerator<Bytes> {
    if (this.hasEnded) throw new EtcdError("requestCanceled");
    this.#handOverMemory();
    if (this.#outlet !== undefined) return await this.#outlet.writeMessage(parts, this.#neededBytes);
    const message = Buffer.concat(parts);
    for (const part of parts) releaseBuffer(part);
    yield message;
  }

  /** The gateway, grpc-js and the API's thread need a whole message. */
  async #collect(pieces: AsyncIterable<Bytes>, bytes: number): Promise<Bytes> {
    const whole = Buffer.allocUnsafeSlow(bytes);
    let offset = 0;
    for await (const piece of pieces) {
      await ENCODING_SCHEDULER.runOnce(() => whole.set(piece, offset));
      offset += piece.length;
      releaseBuffer(piece);
    }
    return whole;
  }

  async *#pieces(rest: Bytes, gaps: readonly Gap[]): AsyncGenerator<Bytes> {
    for await (const piece of fillGaps(rest, gaps)) {
      yield piece;
      if (this.hasEnded) throw new EtcdError("requestCanceled");
    }
  }

  close(): void {
    this.#isClosed = true;
    this.reset();
    this.#handOverMemory();
  }

  /** The connection counts the response at the end of this iteration of the event loop. */
  #handOverMemory(): void {
    if (this.#reservedBytes > 0) setImmediate(() => this.#setReserved(0));
  }

  #setReserved(bytes: number): void {
    this.#queue?.adjust(bytes - this.#reservedBytes);
    this.#reservedBytes = bytes;
  }
}

/** The consumer releases each piece, so the parts of `rest` are copies. */
async function* fillGaps(rest: Bytes, gaps: readonly Gap[]): AsyncGenerator<Bytes> {
  let offset = 0;
  for (const gap of [...gaps, { offset: rest.length, records: undefined }]) {
    while (offset < gap.offset) {
      const piece = borrowExactly(Math.min(COPIED_PIECE_BYTES, gap.offset - offset));
      piece.set(rest.subarray(offset, offset + piece.length));
      offset += piece.length;
      yield piece;
    }
    for (let piece = await gap.records?.next(); piece !== undefined; piece = await gap.records?.next()) yield piece;
  }
  releaseBuffer(rest);
}
