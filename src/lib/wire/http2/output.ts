import { type Bytes, POOLED_BYTES_MIN, releaseBuffer } from "../../base/index.ts";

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
  // TLS always reports later. A plain socket mostly has small output in the kernel at once, and a callback would cost it a tick.
  if (sink.encrypted === true || bytes.length >= POOLED_BYTES_MIN) sink.write(bytes, () => releaseBuffer(bytes));
  else {
    sink.write(bytes);
    if (sink.writableLength === 0) releaseBuffer(bytes);
  }
}
