import type { Socket } from "node:net";
import { asBuffer, type Bytes } from "../../../lib/base/index.ts";
import { type Fields, type Framing, writeFields } from "../http1/index.ts";
import type { Sink } from "./flow.ts";
import { JOINED_BYTES_MAX } from "./limits.ts";

const CHUNK_END = "\r\n";

/** Writes a message of HTTP/1.1: its head goes out together with what follows at once. */
export class MessageWriter implements Sink {
  readonly #socket: Socket;
  readonly #framing: Framing;
  /** undefined: it is on its way. */
  #head: string | undefined;
  #leftBytes: number;
  #isOver = false;
  #ready: (() => void) | undefined;

  /** `head`: up to its empty line, one character a byte. */
  constructor(socket: Socket, head: string, framing: Framing) {
    this.#socket = socket;
    this.#framing = framing;
    this.#head = head;
    this.#leftBytes = framing.kind === "length" ? framing.bytes : 0;
    // What follows may take its time, and the head says something by itself.
    process.nextTick(flush, this);
  }
  get isOver(): boolean {
    return this.#isOver || this.#socket.destroyed;
  }
  flush(): void {
    if (this.#head === undefined || this.isOver) return;
    this.#socket.write(this.#head, "latin1");
    this.#head = undefined;
  }

  write(bytes: Bytes): boolean {
    if (this.isOver || bytes.length === 0) return true;
    if (this.#framing.kind === "chunked") return this.#send(`${bytes.length.toString(16)}\r\n`, bytes, CHUNK_END);
    if (this.#framing.kind === "length") {
      this.#leftBytes -= bytes.length;
      // The other side would take the rest for another message.
      if (this.#leftBytes < 0) {
        this.#socket.destroy();
        return true;
      }
    }
    return this.#send("", bytes, "");
  }
  onReady(run: () => void): void {
    this.#ready = run;
    this.#socket.on("drain", run).on("close", run);
  }
  /** False: the body is shorter than its head says, so the connection was closed. */
  end(trailers: Fields): boolean {
    if (this.isOver) return false;
    if (this.#leftBytes > 0) {
      this.#socket.destroy();
      return false;
    }
    if (this.#framing.kind === "chunked") {
      const last = `0\r\n${writeFields(trailers)}\r\n`;
      this.#socket.write((this.#head ?? "") + last, "latin1");
      this.#head = undefined;
    } else this.flush();
    this.#isOver = true;
    this.#leave();
    return true;
  }

  /** The socket goes on to the next message. */
  #leave(): void {
    const run = this.#ready;
    if (run === undefined) return;
    this.#socket.off("drain", run).off("close", run);
    run();
  }
  /** Several small writes cost much more than a copy. */
  #send(before: string, bytes: Bytes, after: string): boolean {
    const text = (this.#head ?? "") + before;
    this.#head = undefined;
    if (text === "") return this.#socket.write(bytes);
    if (bytes.length > JOINED_BYTES_MAX) {
      this.#socket.write(text, "latin1");
      const hasRoom = this.#socket.write(bytes);
      return after === "" ? hasRoom : this.#socket.write(after, "latin1");
    }
    const all = Buffer.allocUnsafe(text.length + bytes.length + after.length);
    all.write(text, 0, "latin1");
    asBuffer(bytes).copy(all, text.length);
    if (after !== "") all.write(after, text.length + bytes.length, "latin1");
    return this.#socket.write(all);
  }
}
const flush = (writer: MessageWriter): void => writer.flush();
