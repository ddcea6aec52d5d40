import type { Bytes } from "../../base/index.ts";
import type { RepeatedBlock } from "./hpack-encoder.ts";

/** An encoded header block, or a repeated one whose fields go into the peer's table. */
export type HeaderBlock = Bytes | RepeatedBlock;

/** Output that waits for flow control: data in order, then possibly the trailers that close the stream. */
export type Pending =
  | { readonly kind: "data"; readonly bytes: Bytes; readonly endStream: boolean }
  | { readonly kind: "headers"; readonly block: HeaderBlock; readonly endStream: boolean };

/** One stream's protocol state; `app` belongs to the layer above. */
export class Http2Stream<App = unknown> {
  readonly id: number;
  sendWindow: number;
  receiveWindow: number;
  /** Bytes processed and not yet returned to the peer's window. */
  consumed = 0;
  /** The window is not enlarged for now. */
  paused = false;
  /** True if a window update is due but is waiting for memory. */
  isUpdateWaiting = false;
  remoteClosed = false;
  localClosed = false;
  headersSeen = false;
  headersSent = false;
  pending: Pending[] | undefined;
  pendingBytes = 0;
  /** This is the stream's share of the connection's `retainedBytes`. */
  retainedBytes = 0;
  /** This stream's share of the connection's `keptBytes`. */
  keptBytes = 0;
  /** A borrowed buffer that `pending` may refer to. The connection releases it when the stream is over. */
  borrowed: Bytes | undefined;
  app: App | undefined;

  constructor(id: number, sendWindow: number, receiveWindow: number) {
    this.id = id;
    this.sendWindow = sendWindow;
    this.receiveWindow = receiveWindow;
  }
}
