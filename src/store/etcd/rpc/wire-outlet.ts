import { type Bytes, releaseBuffer } from "../../../lib/base/index.ts";
import type { GrpcCall } from "../../../lib/wire/grpc/index.ts";
import type { Http2Socket } from "../../../lib/wire/socket/index.ts";
import type { Caller } from "../api/index.ts";
import { statusOf } from "./status.ts";

type Socket = Pick<Http2Socket, "isBusy" | "waitForDrain" | "forget" | "reportLimit" | "destroy">;

/** Sends the response of one call, either whole or in pieces at the pace of its client. */
export class WireOutlet implements Caller {
  readonly #call: GrpcCall;
  hasBegun = false;
  readonly #socket: Socket;
  readonly #observe: (code: number) => void;
  #resume: (() => void) | undefined;

  constructor(socket: Socket, observe: (code: number) => void, call: GrpcCall) {
    this.#socket = socket;
    this.#observe = observe;
    this.#call = call;
  }

  get hasEnded(): boolean {
    return !this.#call.isOpen;
  }

  /** Announces the size of the message. `heldBytes` are charged to the connection until the call ends. */
  begin(bytes: number, heldBytes: number): void {
    // As in etcd, the time that a client takes to read does not count as the time of its request.
    this.#observe(0);
    this.hasBegun = true;
    this.#call.beginMessage(bytes, heldBytes, () => this.drained());
  }

  /** Sends and releases a piece. It resolves when there is room for the next one, or the call has ended. */
  write(piece: Bytes): Promise<void> {
    return this.#writeAll([piece]);
  }

  /** Like `begin` and `write`, for one message of a stream. Nothing can end the call between its parts. */
  writeMessage(parts: readonly Bytes[], heldBytes: number): Promise<void> {
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    this.#call.beginMessage(bytes, heldBytes, () => this.drained());
    return this.#writeAll(parts);
  }

  async #writeAll(pieces: readonly Bytes[]): Promise<void> {
    let isSent = true;
    for (const piece of pieces) isSent = this.#call.writePiece(piece);
    if (!isSent) await this.#untilDrained();
    // A call that has ended may still have the pieces in its queue.
    if (this.hasEnded) return;
    for (const piece of pieces) releaseBuffer(piece);
    if (!this.#socket.isBusy) return;
    this.#socket.waitForDrain(this);
    await this.#untilDrained();
    this.#socket.forget(this);
  }

  #untilDrained(): Promise<void> {
    return new Promise((resolve) => {
      this.#resume = resolve;
    });
  }
  drained(): void {
    this.#resume?.();
  }

  done(bytes: Bytes): void {
    if (this.hasBegun) return this.#call.end({ code: 0, message: "" });
    this.#observe(0);
    this.#call.finish(bytes);
  }
  failed(error: unknown): void {
    const status = statusOf(error);
    if (!this.hasBegun) {
      this.#observe(status.code);
      return this.#call.end(status);
    }
    if (this.hasEnded) return;
    this.#socket.reportLimit(`its response cannot be completed: ${status.message}`);
    // Within a message, grpc-go turns any status into an internal error. After a lost connection, its clients repeat the read.
    this.#socket.destroy();
  }
}
