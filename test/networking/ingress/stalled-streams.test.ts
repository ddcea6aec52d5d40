// Tier change: it moves hundreds of megabytes.
import { once } from "node:events";
import http2 from "node:http2";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { HttpFront } from "../../../src/networking/ingress/front/index.ts";
import { BACKEND_SESSIONS_MAX, STREAMS_MAX, WINDOW_BYTES } from "../../../src/networking/ingress/front/limits.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { until } from "../../kit/until.ts";
import { opened } from "./opened.ts";

/** The test's own ends must not be the ones that stop reading. */
const ROOMY = { maxSessionMemory: 100_000 };
const BODY = Buffer.alloc(4 * WINDOW_BYTES);
const PIECE_BYTES = 16 * 1024;

async function proxyToBackend(settings = {}) {
  /** Each entry counts the bytes that a stalled body has sent. */
  const bodies: { sent: number }[] = [];
  const endless = () => {
    const body = { sent: 0 };
    bodies.push(body);
    return new Readable({
      highWaterMark: 0,
      read() {
        body.sent += PIECE_BYTES;
        this.push(BODY.subarray(0, PIECE_BYTES));
      },
    });
  };
  const backend = http2.createServer({ ...ROOMY, settings }).on("stream", (stream: http2.ServerHttp2Stream, { ":path": path }) => {
    stream.on("error", () => {});
    if (path === "/hold") return;
    stream.respond({ ":status": 200 });
    if (path === "/ping") stream.end("pong");
    else (path === "/echo" ? stream : endless()).pipe(stream);
  });
  await once(backend.listen(0, "127.0.0.1"), "listening");
  const front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
  const to = { address: "127.0.0.1", port: (backend.address() as AddressInfo).port, isSecure: false, isHttp2: true };
  const { http } = await opened(front, { route: () => to, certificate: () => undefined });
  const clients: http2.ClientHttp2Session[] = [];
  onTestFinished(async () => {
    for (const client of clients) client.destroy();
    await front.close();
    await new Promise((resolve) => backend.close(resolve));
  });
  const connect = () => {
    const client = http2.connect(`http://127.0.0.1:${http}`, ROOMY).on("error", () => {});
    clients.push(client);
    return (path: string, method = "GET") => client.request({ ":path": path, ":method": method }).on("error", () => {});
  };
  const fillWindows = (count: number) =>
    until("each stalled stream has filled its window", () => bodies.filter(({ sent }) => sent > WINDOW_BYTES).length === count);
  return { connect, endless, fillWindows };
}

test("one connection carries all its streams of large bodies through a backend that echoes them", async () => {
  const request = (await proxyToBackend()).connect();
  const echo = async () => Buffer.concat(await request("/echo", "POST").end(BODY).toArray()).length;
  expect(await Promise.all(Array.from({ length: STREAMS_MAX }, echo))).toEqual(Array(STREAMS_MAX).fill(BODY.length));
});

test("uploads that the backend does not read leave their connection's last stream free", async () => {
  const { connect, endless, fillWindows } = await proxyToBackend();
  const request = connect();
  for (let i = 1; i < STREAMS_MAX; i++) endless().pipe(request("/hold", "POST"));
  await fillWindows(STREAMS_MAX - 1);
  expect(await text(request("/ping"))).toBe("pong");
});

test.for([
  { why: "their data", stalled: 60 * BACKEND_SESSIONS_MAX, settings: {} },
  { why: "the backend's limit on streams", stalled: 4 * BACKEND_SESSIONS_MAX, settings: { maxConcurrentStreams: 2 } },
])("clients that stop reading do not block another client through $why", async ({ stalled, settings }) => {
  const { connect, fillWindows } = await proxyToBackend(settings);
  const other = connect();
  expect(await text(other("/ping"))).toBe("pong");
  for (let i = 0, request = other; i < stalled; i++) {
    if (i % STREAMS_MAX === 0) request = connect();
    request("/download").pause();
  }
  await fillWindows(stalled);
  expect(await Promise.all(Array.from({ length: 20 }, () => text(other("/ping"))))).toEqual(Array(20).fill("pong"));
});
