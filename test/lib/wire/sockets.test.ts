import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { expect, test } from "vitest";
import { Http2Sockets, type SessionEvents } from "../../../src/lib/wire/socket/index.ts";

/** A connection that says what it is told to, and a socket that remembers each write. */
class Speaker {
  readonly written: number[] = [];
  #unwritten = 0;
  #events: SessionEvents | undefined;

  constructor(sockets: Http2Sockets) {
    const socket = new Duplex({
      read: () => {},
      write: (chunk: Buffer, _encoding, done) => {
        this.written.push(chunk.length);
        done();
      },
    });
    const connection = {
      isSettled: true,
      queuedBytes: 0,
      keptBytes: 0,
      retainedBytes: 0,
      receive: () => {},
      ping: () => {},
      cut: () => {},
      lost: () => {},
      pace: () => {},
      takeOutput: () => {
        const bytes = this.#unwritten;
        this.#unwritten = 0;
        return bytes === 0 ? undefined : Buffer.alloc(bytes);
      },
    };
    const unwritten = { get: () => this.#unwritten };
    sockets.take(socket as unknown as Socket, (events) => {
      this.#events = events;
      return { heldBytes: 0, connection: Object.defineProperty(connection, "unwrittenBytes", unwritten) as never };
    });
  }
  say(bytes: number): void {
    this.#unwritten += bytes;
    this.#events?.dirty();
  }
}
const endOfTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("output is written once a turn; what is much, as soon as another connection speaks", async () => {
  const sockets = new Http2Sockets({ nowMs: () => 0, keepAlive: { intervalMs: 0, timeoutMs: 0 } });
  const [a, b, c] = [new Speaker(sockets), new Speaker(sockets), new Speaker(sockets)];
  await endOfTurn();
  for (let i = 0; i < 100; i++) a.say(100);
  expect(a.written).toEqual([]);
  b.say(100);
  expect(a.written).toEqual([10_000]);
  c.say(100);
  a.say(1);
  expect(b.written).toEqual([]);
  await endOfTurn();
  expect([a, b, c].map((s) => s.written)).toEqual([[10_000, 1], [100], [100]]);
  sockets.close();
});
