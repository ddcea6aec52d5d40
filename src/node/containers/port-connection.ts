import { Duplex, type Readable, type Writable } from "node:stream";
import type { Bytes } from "../../lib/base/index.ts";
import { type PipedChild, signalChild } from "../../lib/host/programs/index.ts";

/** A connection that another process holds: its standard input and output are the connection's bytes. */
export class PortConnection extends Duplex {
  readonly #process: PipedChild;
  readonly #output: Readable;
  readonly #input: Writable;

  constructor(process: PipedChild) {
    // The process ends with the server's side of the connection, and nothing can be sent then.
    super({ allowHalfOpen: false });
    this.#process = process;
    this.#output = process.stdout;
    this.#input = process.stdin;
    this.#input.on("error", () => {});
    this.#output.on("data", (bytes: Bytes) => {
      if (!this.push(bytes)) this.#output.pause();
    });
    this.#output.once("end", () => this.push(null));
  }
  override _read(): void {
    this.#output.resume();
  }
  override _write(bytes: Bytes, _encoding: string, done: () => void): void {
    // What a closed connection does not take is lost, as with every socket.
    this.#input.write(bytes, () => done());
  }
  override _final(done: () => void): void {
    this.#input.end(() => done());
  }
  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    signalChild(this.#process, "SIGKILL");
    done(error);
  }
}
