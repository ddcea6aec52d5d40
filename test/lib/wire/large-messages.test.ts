import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { borrowExactly } from "../../../src/lib/base/index.ts";
import { GrpcServerSession } from "../../../src/lib/wire/grpc/index.ts";
import { type Http2Socket, Http2Sockets } from "../../../src/lib/wire/socket/index.ts";
import { END_HEADERS, END_STREAM, frame, framesOf, HELLO, message, requestHead, TYPE, uint32 } from "./frames.ts";

const FRAME_BYTES = 16_384;
const BODY = Buffer.from(Array.from({ length: 150_000 }, (_, at) => at % 251));
const MESSAGE = message(BODY);
const REQUEST = Buffer.concat([
  HELLO,
  frame(TYPE.headers, END_HEADERS, 1, requestHead("/t.T/Echo")),
  ...Array.from({ length: Math.ceil(MESSAGE.length / FRAME_BYTES) }, (_, n) => {
    const end = (n + 1) * FRAME_BYTES;
    return frame(TYPE.data, end >= MESSAGE.length ? END_STREAM : 0, 1, MESSAGE.subarray(end - FRAME_BYTES, end));
  }),
]);
const MORE_WINDOW = Buffer.concat([0, 1].map((id) => frame(TYPE.window, 0, id, uint32(MESSAGE.length))));

/** Echoes one request from a borrowed buffer. */
function echo(method: "finish" | "write" = "finish") {
  const response = borrowExactly(BODY.length);
  const nothing = () => {};
  const { connection } = new GrpcServerSession({
    receiveBytesMax: MESSAGE.length,
    nowMs: () => 0,
    handlers: {
      begin: (call) => ({
        message: (bytes) => response.set(bytes),
        ended: () => call[method](response),
        cancelled: nothing,
        drained: nothing,
      }),
      http: () => expect.unreachable(),
      gunzip: () => "malformed",
      dirty: nothing,
      closed: nothing,
    },
  });
  return { connection, isReleased: () => !response.equals(BODY) };
}

test("a large message is the same wherever its frames are cut, and its response outlasts a closed window", async () => {
  const property = fc.property(fc.array(fc.nat(REQUEST.length), { maxLength: 30, size: "max" }), (cuts) => {
    const { connection } = echo();
    const at = [0, ...cuts.sort((a, b) => a - b), REQUEST.length];
    for (const [n, to] of at.slice(1).entries()) connection.receive(REQUEST.subarray(at[n], to));
    connection.receive(MORE_WINDOW);
    const data = framesOf(connection.takeOutput() ?? Buffer.alloc(0)).filter(({ type }) => type === TYPE.data);
    return Buffer.concat(data.map(({ payload }) => payload)).equals(MESSAGE);
  });
  await fc.assert(property);
});

test.each([
  ["it is sent", MORE_WINDOW],
  ["the client cancels", frame(TYPE.rst, 0, 1, uint32(8))],
])("a borrowed response is released when %s, and not before", (_, then) => {
  const { connection, isReleased } = echo();
  connection.receive(REQUEST);
  expect(isReleased()).toBe(false);
  connection.receive(then);
  expect(isReleased()).toBe(true);
});

test.each([
  ["finish", "its last byte is sent", MORE_WINDOW],
  ["write", "its last byte is sent", MORE_WINDOW],
  ["write", "its stream is reset", frame(TYPE.rst, 0, 1, uint32(8))],
] as const)("a response of %s counts in full until %s", (method, _, then) => {
  const { connection } = echo(method);
  connection.receive(REQUEST);
  connection.takeOutput();
  expect(connection.queuedBytes + connection.retainedBytes).toBeGreaterThanOrEqual(BODY.length);
  connection.receive(then);
  expect(connection.retainedBytes).toBe(0);
});

test("the memory budget sees a half-read response as buffered, and sees progress in reads but not in pings", () => {
  const sockets = new Http2Sockets({ nowMs: () => 0, keepAlive: { intervalMs: 0, timeoutMs: 0 } });
  onTestFinished(() => sockets.close());
  const { connection } = echo();
  let account!: Http2Socket;
  sockets.take(new Duplex({ read: () => {}, write: (_chunk, _encoding, done) => done() }) as unknown as Socket, (_events, at) => {
    account = at;
    return { heldBytes: 0, connection };
  });
  const progressAfter = (bytes: Buffer) => {
    const before = account.sentBytes;
    connection.receive(bytes);
    account.flush();
    return account.sentBytes - before;
  };
  progressAfter(REQUEST);
  expect(progressAfter(frame(TYPE.ping, 0, 0, Buffer.alloc(8)))).toBe(0);
  expect(progressAfter(Buffer.concat([0, 1].map((id) => frame(TYPE.window, 0, id, uint32(FRAME_BYTES)))))).toBe(FRAME_BYTES);
  expect(account.heldBytes - account.requestStateBytes).toBe(BODY.length);
});
