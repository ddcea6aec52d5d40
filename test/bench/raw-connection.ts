import { connect, type Socket } from "node:net";
import tls from "node:tls";
import type { Bytes } from "../../src/lib/base/index.ts";
import { PREFACE } from "../../src/lib/wire/http2/index.ts";

export const TYPE = { data: 0, headers: 1, rstStream: 3, settings: 4, ping: 6, goaway: 7, windowUpdate: 8 } as const;
export const FLAG = { endStream: 1, ack: 1, endHeaders: 4 } as const;
const HEAD_BYTES = 9;
const DEFAULT_WINDOW = 65_535;
/** No benchmark exhausts this flow-control window, so it is never replenished and no server waits for this client. */
const WINDOW = 0x7fff_ffff;
const INITIAL_WINDOW_SIZE = 4;
/** Frames other than DATA are truncated to this size, which is enough for an error message. */
const CONTROL_BYTES_KEPT = 1_024;
/** The read buffer is large enough to take a server's whole write in one read. */
const READ_BYTES = 1024 * 1024;
/** All connections share this buffer, because Node.js delivers each read before it starts the next. */
export const INPUT = Buffer.allocUnsafeSlow(READ_BYTES);

export function frame(type: number, flags: number, streamId: number, payload: Bytes): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUIntBE(payload.length, 0, 3);
  head[3] = type;
  head[4] = flags;
  head.writeUInt32BE(streamId, 5);
  return Buffer.concat([head, payload]);
}
function greeting(): Buffer {
  const setting = Buffer.alloc(6);
  setting.writeUInt16BE(INITIAL_WINDOW_SIZE, 0);
  setting.writeUInt32BE(WINDOW, 2);
  const more = Buffer.alloc(4);
  more.writeUInt32BE(WINDOW - DEFAULT_WINDOW);
  return Buffer.concat([Buffer.from(PREFACE, "latin1"), frame(TYPE.settings, 0, 0, setting), frame(TYPE.windowUpdate, 0, 0, more)]);
}

export interface RawHandlers {
  /** A part of a stream's data lies in `INPUT`. */
  data(from: number, end: number, streamId: number): void;
  /** A response has begun. */
  headers?(): void;
  /** All that was just read has been passed on. */
  read?(): void;
  /** The server ended a stream or the connection. */
  failed(why: string): void;
}

/** An HTTP/2 client for generating load. It only scans frames, since copying responses would cost more than the measured server. */
export class RawConnection {
  readonly #on: RawHandlers;
  readonly #socket: Socket;
  /** These fields track the current frame: its remaining payload bytes, and as much of its header as has arrived. */
  #frameLeft = 0;
  readonly #head = Buffer.alloc(HEAD_BYTES);
  #headHave = 0;
  #control = "";

  constructor(url: string, on: RawHandlers) {
    this.#on = on;
    const { hostname, port, protocol } = new URL(url);
    const callback = (bytes: number): boolean => {
      this.#read(bytes);
      return true;
    };
    const at = { host: hostname, port: Number(port), noDelay: true, onread: { buffer: INPUT, callback } };
    this.#socket = protocol === "https:" ? tls.connect({ ...at, rejectUnauthorized: false, ALPNProtocols: ["h2"] }) : connect(at);
    this.#socket.on("error", (error) => on.failed(error.message));
    this.#socket.on("end", () => on.failed("the server closed the connection"));
    this.write(greeting());
  }

  write(frames: Buffer): void {
    this.#socket.write(frames);
  }
  close(): void {
    this.#socket.removeAllListeners("end");
    this.#socket.destroy();
  }

  #read(length: number): void {
    let at = 0;
    while (at < length) {
      if (this.#headHave < HEAD_BYTES) {
        this.#head[this.#headHave++] = INPUT[at++] as number;
        if (this.#headHave === HEAD_BYTES) this.#frameBegins();
        continue;
      }
      const end = Math.min(at + this.#frameLeft, length);
      this.#frameLeft -= end - at;
      if (this.#head[3] === TYPE.data) this.#on.data(at, end, this.#head.readUInt32BE(5));
      else this.#control += INPUT.toString("latin1", at, Math.min(end, at + CONTROL_BYTES_KEPT - this.#control.length));
      if (this.#frameLeft === 0) this.#frameEnds();
      at = end;
    }
    this.#on.read?.();
  }
  #frameBegins(): void {
    this.#frameLeft = ((this.#head[0] as number) << 16) | ((this.#head[1] as number) << 8) | (this.#head[2] as number);
    if (this.#frameLeft === 0) this.#frameEnds();
  }

  #frameEnds(): void {
    this.#headHave = 0;
    const [type, flags] = [this.#head[3], this.#head[4] as number];
    if (type === TYPE.data) return;
    const payload = this.#control;
    this.#control = "";
    const isAnswer = (flags & FLAG.ack) !== 0;
    if (type === TYPE.settings && !isAnswer) this.write(frame(TYPE.settings, FLAG.ack, 0, Buffer.alloc(0)));
    if (type === TYPE.ping && !isAnswer) this.write(frame(TYPE.ping, FLAG.ack, 0, Buffer.from(payload, "latin1")));
    const isOver = type === TYPE.rstStream || type === TYPE.goaway || (type === TYPE.headers && (flags & FLAG.endStream) !== 0);
    if (isOver) this.#on.failed(`the server ended it: frame ${type}, ${JSON.stringify(payload)}`);
    else if (type === TYPE.headers) this.#on.headers?.();
  }
}
