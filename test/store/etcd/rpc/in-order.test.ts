import { connect } from "node:http2";
import { expect, onTestFinished, test } from "vitest";
import type { Bytes } from "../../../../src/lib/base/index.ts";
import { HTTP2_LIMITS } from "../../../../src/lib/wire/http2/index.ts";
import { answerInOrder } from "../../../../src/store/etcd/rpc/in-order.ts";
import type { RpcMethod } from "../../../../src/store/etcd/rpc/index.ts";
import { until } from "../../../kit/until.ts";
import { Later } from "../../../lib/http/field.ts";
import { Field } from "../../../lib/wire/field.ts";
import { message } from "../../../lib/wire/frames.ts";

async function streamOf(answer: (bytes: Bytes) => Bytes | Promise<Bytes>) {
  const method: RpcMethod = {
    kind: "bidi",
    path: "/t.T/Renew",
    open: (_context, stream) => answerInOrder(stream, { pendingMax: 10, what: "renewals", answer }),
  };
  const field = await Field.open("wire", undefined, { methods: [method] });
  const session = connect(`http://127.0.0.1:${field.port.port}`, { maxSessionMemory: 100 });
  session.on("error", () => {});
  onTestFinished(async () => {
    session.destroy();
    await field.port.close();
  });
  return { session, open: () => session.request({ ":method": "POST", ":path": method.path, "content-type": "application/grpc" }) };
}

test("a client that sends faster than it is answered is slowed down, and gets every answer in order", async () => {
  const gate = new Later();
  let begun = 0;
  const { session, open } = await streamOf(async (bytes) => {
    begun++;
    const copy = Buffer.from(bytes);
    await gate.promise;
    return copy;
  });
  const count = (3 * HTTP2_LIMITS.STREAM_WINDOW_BYTES) / 256;
  const sent = Buffer.concat(Array.from({ length: count }, (_, i) => message(Buffer.from(String(i).padEnd(256)))));
  const stream = open();
  const received: Buffer[] = [];
  stream.on("data", (chunk: Buffer) => received.push(chunk));
  const trailers = new Promise((resolve) => stream.on("trailers", resolve));
  const ended = new Promise((resolve) => stream.on("end", resolve));
  stream.end(sent);
  await until("the window is used up", async () => session.socket.bytesWritten >= HTTP2_LIMITS.STREAM_WINDOW_BYTES);
  for (let i = 0; i < 2; i++) await new Promise((resolve) => session.ping(resolve));
  expect(session.socket.bytesWritten).toBeLessThan(2 * HTTP2_LIMITS.STREAM_WINDOW_BYTES);
  expect(begun).toBe(10);
  gate.settle();
  expect(await trailers).toMatchObject({ "grpc-status": "0" });
  await ended;
  expect(Buffer.concat(received).equals(sent)).toBe(true);
});
