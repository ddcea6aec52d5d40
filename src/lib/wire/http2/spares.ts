import type { Bytes } from "../../base/index.js";
import { SPARE_SIZES } from "./limits.js";

/**
 * Written output buffers that any connection can reuse. Allocating one costs as much as answering two reads, and V8 counts memory outside its heap
 * towards the next full collection: a leader that allocated each batch for its followers collected its heap five times a second.
 */
const SHELVES: readonly Shelf[] = SPARE_SIZES.map((size) => ({ ...size, spares: [], surplus: undefined }));
interface Shelf {
  readonly bytes: number;
  readonly countMax: number;
  readonly spares: Buffer[];
  /**
   * Buffers beyond `countMax`, kept until the next full GC. TLS holds each buffer beyond the turn, and one event may go to hundreds of
   * connections.
   */
  surplus: WeakRef<Buffer[]> | undefined;
}
/** The buffers that were made here, by the memory that their parts are views of. */
const OWN = new WeakMap<ArrayBufferLike, Buffer>();

function shelfFor(bytes: number): Shelf | undefined {
  for (const shelf of SHELVES) if (bytes <= shelf.bytes) return shelf;
  return undefined;
}

/** A buffer of at least this size. It is not zeroed. */
export function bufferFor(bytes: number): Buffer {
  const shelf = shelfFor(bytes);
  const spare = shelf?.spares.pop() ?? shelf?.surplus?.deref()?.pop();
  if (spare !== undefined) return spare;
  const buffer = Buffer.allocUnsafeSlow(shelf?.bytes ?? bytes);
  if (shelf !== undefined) OWN.set(buffer.buffer, buffer);
  return buffer;
}

/** Nothing reads these bytes any more, nor any other part of their buffer. */
export function release(bytes: Bytes): void {
  const buffer = OWN.get(bytes.buffer);
  if (buffer === undefined) return;
  const shelf = shelfFor(buffer.length);
  if (shelf === undefined) return;
  const spares = shelf.spares.length < shelf.countMax ? shelf.spares : shelf.surplus?.deref();
  if (spares === undefined) shelf.surplus = new WeakRef([buffer]);
  else spares.push(buffer);
}

/** The part of a socket that output is written to. */
export interface OutputSink {
  readonly writable: boolean;
  readonly writableLength: number;
  /** Set by TLS sockets. */
  readonly encrypted?: boolean;
  write(bytes: Bytes, done?: () => void): unknown;
}

/** Writes what `takeOutput` returned, and reuses its buffer when the socket is done with it. */
export function writeOutput(sink: OutputSink, bytes: Bytes | undefined): void {
  if (bytes === undefined || !sink.writable) return;
  // TLS always reports later. A plain socket mostly has it in the kernel at once, and a callback would cost it a tick.
  if (sink.encrypted === true) sink.write(bytes, () => release(bytes));
  else {
    sink.write(bytes);
    if (sink.writableLength === 0) release(bytes);
  }
}
