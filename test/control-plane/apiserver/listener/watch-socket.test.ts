import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type ApiResponse, type ByteSink, textResponse } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { listen } from "../../../../src/control-plane/apiserver/listener/index.ts";
import { EVENT_BYTES_MAX } from "../../../../src/control-plane/apiserver/listener/limits.ts";
import { WatchEventSplitter } from "../../../../src/control-plane/apiserver/listener/watch-events.ts";
import { type Bytes, utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import type { Listener } from "../../../../src/lib/http/index.ts";
import { type WebSocketEvent, WebSocketReader } from "../../../../src/lib/wire/websocket/index.ts";
import { TestCa } from "../../../kit/certificates.ts";
import { until } from "../../../kit/until.ts";
import { upgrade } from "../../../kit/upgrades.ts";

describe("cutting a stream into events", () => {
  test.each([
    { framing: "lines", stream: '{"a":"ü"}\n{}\n{"b', events: ['{"a":"ü"}\n', "{}\n"] },
    { framing: "lengths", stream: "\0\0\0\x03a\nb\0\0\0\x01c\0\0\0\x02d", events: ["a\nb", "c"] },
  ] as const)("$framing: the same events wherever writes end", ({ framing, stream, events }) => {
    const bytes = utf8(stream);
    for (let size = 1; size <= bytes.length; size++) {
      const cutter = new WatchEventSplitter(framing);
      const got: Bytes[] = [];
      for (let at = 0; at < bytes.length; at += size) got.push(...(cutter.push(bytes.subarray(at, at + size)) as Bytes[]));
      expect(got.map((event) => utf8Text(event))).toEqual(events);
    }
  });
  test("an event that does not end is refused", () => {
    expect(new WatchEventSplitter("lines").push(new Uint8Array(EVENT_BYTES_MAX + 1))).toBe("too large");
  });
});

/** The server side of the latest watch: its sink, and how often each callback was called. */
let watch: { readonly sink: ByteSink; closed: number; drained: number };
function answer(url: string): ApiResponse {
  if (url.includes("secrets")) return textResponse(403, "forbidden");
  const type = url.includes("protobuf") ? "application/vnd.kubernetes.protobuf;stream=watch" : "application/json";
  const start = (sink: ByteSink) => {
    const own = { sink, closed: 0, drained: 0 };
    watch = own;
    return { drained: () => void own.drained++, closed: () => void own.closed++ };
  };
  return { kind: "stream", code: 200, headers: new Map([["content-type", type]]), start };
}

const ca = new TestCa();
let listeners: readonly Listener[];
beforeAll(async () => {
  const { keyPem: key, certPem: cert } = ca.issue("server");
  const tls = { key, cert, ca: ca.ca.certPem };
  listeners = await listen({ tls, clock: createNodeClock(), handle: async ({ url }) => answer(url) }, [{ host: "127.0.0.1", port: 0 }]);
});
afterAll(async () => {
  await Promise.all(listeners.map((listener) => listener.close()));
  ca.remove();
});

const PODS = "/api/v1/pods?watch=true";
function ask(path: string, more: Readonly<Record<string, string>> = {}) {
  const origin = `https://127.0.0.1:${listeners[0]?.port}`;
  const headers = { upgrade: "websocket", "sec-websocket-version": "13", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==", origin, ...more };
  return upgrade(`${origin}${path}`, {}, Object.fromEntries(Object.entries(headers).filter(([, value]) => value !== "")));
}
async function open(path = PODS, more: Readonly<Record<string, string>> = {}) {
  const opened = await ask(path, more);
  if (opened.kind === "refused") throw new Error(opened.text);
  const reader = new WebSocketReader({ from: "server" });
  const events: WebSocketEvent[] = [];
  opened.socket.on("data", (chunk: Buffer) => events.push(...reader.push(chunk)));
  const seen = async (count: number): Promise<readonly string[]> => {
    await until(`${count} frames came`, () => events.length >= count);
    return events.map((e) =>
      e.kind === "message" ? `${e.isText ? "text" : "binary"} ${utf8Text(e.bytes)}` : `${e.kind} ${"code" in e && e.code}`,
    );
  };
  return { ...opened, seen };
}
/** A client's frame, masked with zeros. */
const frame = (op: number, text = ""): Buffer => Buffer.from([0x80 | op, 0x80 | text.length, 0, 0, 0, 0, ...utf8(text)]);

test.each([
  { path: PODS, written: "{}\n[]\n", messages: ["text {}\n", "text []\n"] },
  { path: "/apis/shop.example/v1/watch/carts", written: "{}\n[]\n", messages: ["text {}\n", "text []\n"] },
  { path: `${PODS}&protobuf`, written: "\0\0\0\x02ab\0\0\0\x01c", messages: ["binary ab", "binary c"] },
])("$path: a message per event, and a normal close at the watch's end", async ({ path, written, messages }) => {
  const { headers, seen } = await open(path);
  expect(headers["sec-websocket-accept"]).toBe("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=");
  watch.sink.write(utf8(written));
  watch.sink.end();
  expect(await seen(3)).toEqual([...messages, "close 1000"]);
  expect(watch.closed).toBe(0);
});

test("the subprotocol is echoed, and the token beside it is not", async () => {
  const { headers } = await open(PODS, { "sec-websocket-protocol": "base64url.bearer.authorization.k8s.io.c2VjcmV0, any" });
  expect(headers["sec-websocket-protocol"]).toBe("any");
});

test.each([
  { headers: { "sec-websocket-key": "" }, code: 400, text: "challenge" },
  { headers: { "sec-websocket-version": "8" }, code: 400, text: "Version" },
  { headers: { origin: "" }, code: 403, text: "Origin" },
  { headers: { "sec-websocket-protocol": "a, b" }, code: 400, text: "one subprotocol" },
])("a handshake with $headers gets $code, and its watch is released", async ({ headers, code, text }) => {
  expect(await ask(PODS, headers)).toMatchObject({ code, text: expect.stringContaining(text) });
  expect(watch.closed).toBe(1);
});

test("refusals of the chain, and of a foreign page, stay ordinary responses", async () => {
  expect(await ask("/api/v1/secrets?watch=true")).toMatchObject({ code: 403, text: "forbidden" });
  expect(await ask(PODS, { origin: "https://pages.example" })).toMatchObject({ code: 403 });
});

test("messages of the client are ignored, and its pings are answered", async () => {
  const { socket } = await open();
  const reply = new Promise<Buffer>((done) => socket.once("data", done));
  socket.write(Buffer.concat([frame(1, "hello"), frame(9, "p")]));
  expect([...(await reply)]).toEqual([0x8a, 1, 0x70]);
  expect(watch.closed).toBe(0);
});

test.each([
  { name: "a close frame", sent: frame(8), closes: "close 1000" },
  { name: "an unmasked frame", sent: Buffer.from([0x81, 0]), closes: "close 1002" },
])("$name ends the watch once", async ({ sent, closes }) => {
  const { socket, seen } = await open();
  socket.write(sent);
  expect(await seen(1)).toEqual([closes]);
  await until("the connection is closed", () => socket.destroyed);
  expect(watch.closed).toBe(1);
});

test("a lost connection ends the watch", async () => {
  (await open()).socket.destroy();
  await until("the watch has ended", () => watch.closed === 1);
});

test("the watch sees that its client does not read, and when it does again", async () => {
  const { socket, seen } = await open();
  socket.pause();
  const line = utf8(`${"x".repeat(500_000)}\n`);
  expect([1, 2, 3].map(() => watch.sink.write(line))).toContain(false);
  expect(watch.sink.queuedBytes).toBeGreaterThan(0);
  socket.resume();
  expect(await seen(3)).toHaveLength(3);
  await until("it is told", () => watch.drained > 0);
});
