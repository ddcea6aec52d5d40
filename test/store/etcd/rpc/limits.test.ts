// Tier change: it is too slow for the quick tier.
import { Worker } from "node:worker_threads";
import { afterEach, expect, test, vi } from "vitest";
import { decodeMessage } from "../../../../src/lib/wire/grpc/index.ts";
import { ERROR } from "../../../../src/lib/wire/http2/index.ts";
import { ConnectionMemoryBudget, getMemoryBudget } from "../../../../src/lib/wire/socket/memory.ts";
import { until } from "../../../kit/until.ts";
import { call, Field, soon } from "../../../lib/wire/field.ts";
import {
  ACK,
  END_HEADERS,
  END_STREAM,
  frame,
  HELLO,
  message,
  request,
  requestHead,
  settings,
  TYPE,
  uint32,
} from "../../../lib/wire/frames.ts";
import type { Raw } from "../../../lib/wire/raw.ts";

/** What time and memory a client may take of the server that is our own. */

const fields: Field[] = [];
const raws: Raw[] = [];
afterEach(async () => {
  for (const r of raws.splice(0)) r.end();
  for (const f of fields.splice(0)) await f.port.close();
});
async function open(more: Parameters<typeof Field.open>[2] = {}): Promise<Field> {
  const field = await Field.open("wire", undefined, more);
  fields.push(field);
  return field;
}
async function said(field: Field, ...parts: readonly Uint8Array[]): Promise<Raw> {
  const raw = await field.raw();
  raws.push(raw);
  return raw.say(HELLO, ...parts);
}
const timed = (id: number, path: string, timeout: string, body = "x"): Buffer =>
  Buffer.concat([
    frame(TYPE.headers, END_HEADERS, id, requestHead(path, [["grpc-timeout", timeout]])),
    frame(TYPE.data, END_STREAM, id, message(Buffer.from(body))),
  ]);
const PING = frame(TYPE.ping, 0, 0, Buffer.alloc(8));
function statusOf(raw: Raw, id: number): string | undefined {
  for (const found of raw.headersOf(id)) {
    if (found.has("grpc-status")) return `${found.get("grpc-status")} ${decodeMessage(found.get("grpc-message") ?? "")}`;
  }
  return undefined;
}
const debugOf = (raw: Raw): string => (raw.frames.find((f) => f.type === TYPE.goaway)?.payload ?? Buffer.alloc(8)).subarray(8).toString();

test("a client that gave a time gets its status then, and the work is abandoned, once", async () => {
  const field = await open();
  const raw = await said(field, timed(1, "/t.T/Hang", "50m"), timed(3, "/t.T/Hang", "10M"), timed(5, "/t.T/Echo", "50m"));
  await until("a status", async () => statusOf(raw, 1) !== undefined && statusOf(raw, 5) !== undefined);
  expect([statusOf(raw, 1), statusOf(raw, 3), statusOf(raw, 5)]).toEqual(["4 context deadline exceeded", undefined, "0 "]);
  await until("the work is told", async () => field.counts.aborted === 1);
  expect(field.counts.observed.toSorted()).toEqual(["/t.T/Echo 0", "/t.T/Hang 4"]);
});

test("streams of both kinds end by the client's time as well, and so does a request that is never whole", async () => {
  const field = await open();
  const half = frame(TYPE.headers, END_HEADERS, 5, requestHead("/t.T/Echo", [["grpc-timeout", "50m"]]));
  const chat = frame(TYPE.headers, END_HEADERS, 3, requestHead("/t.T/Chat", [["grpc-timeout", "50m"]]));
  const raw = await said(field, timed(1, "/t.T/Endless", "50m", ""), chat, half, frame(TYPE.window, 0, 0, uint32(1 << 30)));
  await until("all have their status", async () => [3, 5].every((id) => statusOf(raw, id) !== undefined));
  expect([statusOf(raw, 3), statusOf(raw, 5)]).toEqual(["4 context deadline exceeded", "4 context deadline exceeded"]);
  await until("the producer stops", async () => field.counts.aborted === 1 && field.counts.closed === 1);
});

test("pings that come too soon end the connection in grpc-go's words, those beside data do not", async () => {
  const field = await open();
  const busy = await said(field);
  for (let i = 0; i < 10; i++) {
    busy.say(PING, request(1 + 2 * i, "/t.T/Echo", Buffer.from("x")));
    await until("an answer", async () => statusOf(busy, 1 + 2 * i) !== undefined);
  }
  expect(busy.has(TYPE.goaway)).toBe(false);
  const idle = await said(field);
  for (let i = 0; i < 5; i++) idle.say(PING);
  expect(await idle.goaway()).toBe(ERROR.enhanceYourCalm);
  expect(debugOf(idle)).toBe("too_many_pings");
});

test("a client may ping for each piece of a large answer that it reads, however long ago the answer was ready", async () => {
  const field = await open({ keepAlive: { minTimeMs: 60_000, intervalMs: 0, timeoutMs: 0 } });
  const bytes = 1024 * 1024;
  const reader = await said(field, request(1, "/t.T/Big", Buffer.from(String(bytes))));
  const received = (): number => reader.frames.reduce((sum, f) => sum + (f.type === TYPE.data ? f.payload.length : 0), 0);
  const whole = message(Buffer.alloc(bytes)).length;
  for (let seen = 0; seen < whole && !reader.has(TYPE.goaway);) {
    await until("more data, or an end", async () => received() > seen || reader.has(TYPE.goaway));
    const more = received() - seen;
    seen += more;
    reader.say(PING, frame(TYPE.window, 0, 0, uint32(more)), frame(TYPE.window, 0, 1, uint32(more)));
  }
  expect(debugOf(reader)).toBe("");
  expect(received()).toBe(whole);
});

test("with a call in progress the least time between pings is what was set", async () => {
  const patient = await open({ keepAlive: { minTimeMs: 60_000, intervalMs: 0, timeoutMs: 0 } });
  const quick = await open({ keepAlive: { minTimeMs: 1, intervalMs: 0, timeoutMs: 0 } });
  const hang = request(1, "/t.T/Hang", Buffer.from("x"));
  const cut = await said(patient, hang);
  for (let i = 0; i < 5; i++) cut.say(PING);
  expect(await cut.goaway()).toBe(ERROR.enhanceYourCalm);
  const kept = await said(quick, hang);
  for (let i = 1; i <= 6; i++) {
    kept.say(PING);
    await until("it is answered", async () => kept.frames.filter((f) => f.type === TYPE.ping).length === i);
  }
  expect(kept.has(TYPE.goaway)).toBe(false);
});

test("an idle client may ping as often as a busy one, and a ping may follow each cancelled call", async () => {
  let nowMs = 0;
  const field = await open({ nowMs: () => nowMs });
  const raw = await said(field);
  const ping = async (...before: Uint8Array[]): Promise<void> => {
    const count = raw.frames.filter((f) => f.type === TYPE.ping).length;
    raw.say(...before, PING);
    await until("a reply", () => raw.has(TYPE.goaway) || raw.frames.filter((f) => f.type === TYPE.ping).length > count);
  };
  for (; nowMs < 60_000; nowMs += 10_000) await ping();
  for (let id = 1; id < 12; id += 2) await ping(request(id, "/t.T/Hang", Buffer.from("x")), frame(TYPE.rst, 0, id, uint32(ERROR.cancel)));
  expect(debugOf(raw)).toBe("");
});

test("a half-open connection is found: who does not answer our ping is cut, who does stays", async () => {
  // The living one is in this process: a shorter time would pass while neither of the two gets a processor.
  const field = await open({ keepAlive: { minTimeMs: 0, intervalMs: 80, timeoutMs: 4_000 } });
  const dead = await said(field);
  const living = await said(field);
  let answered = 0;
  living.socket.on("data", () => {
    const asked = living.frames.filter((f) => f.type === TYPE.ping).length;
    for (; answered < asked; answered++) living.say(frame(TYPE.ping, ACK, 0, Buffer.alloc(8)));
  });
  await until("the silent one is cut", async () => dead.isOver);
  await until("the other was asked twice", async () => answered >= 2);
  expect(living.isOver).toBe(false);
});

/** Says "ping" when it was asked whether it lives, and has answered; then whether its connection still is. */
const LIVING = `
  const { parentPort, workerData } = require("node:worker_threads");
  const session = require("node:http2").connect("http://127.0.0.1:" + workerData.port);
  session.on("error", () => {});
  session.on("ping", () => setTimeout(() => { Atomics.store(workerData.asked, 0, 1); Atomics.notify(workerData.asked, 0); }, 20));
  session.on("remoteSettings", () => parentPort.postMessage("connected"));
  parentPort.on("message", () => session.closed || session.destroyed ? parentPort.postMessage("cut") : session.ping((e) => parentPort.postMessage(e ? "cut" : "lives")));
`;
test("an answer that came while this process stood still is heard before its client is cut", async () => {
  const asked = new Int32Array(new SharedArrayBuffer(4));
  let skippedMs = 0;
  // A minute passes while the client, which runs elsewhere, answers and this process does not hear it.
  const standStill = (): void => {
    if (skippedMs === 0 && Atomics.wait(asked, 0, 0, 200) !== "timed-out") skippedMs = 60_000;
  };
  const nowMs = (): number => {
    setImmediate(standStill);
    return performance.now() + skippedMs;
  };
  const field = await open({ nowMs, keepAlive: { minTimeMs: 0, intervalMs: 20, timeoutMs: 30_000 } });
  const client = new Worker(LIVING, { eval: true, workerData: { port: field.port.port, asked } });
  const said: string[] = [];
  client.on("message", (text: string) => said.push(text));
  await until("it was asked while nobody listened", async () => skippedMs > 0);
  client.postMessage("?");
  await until("it says how it is", async () => said.length === 2);
  expect(said).toEqual(["connected", "lives"]);
  await client.terminate();
});

test("streams at once are as many as were set, and the client is told", async () => {
  const field = await open({ streamsMax: 2 });
  const raw = await said(field, ...[1, 3, 5].map((id) => request(id, "/t.T/Hang", Buffer.from("x"))));
  await until("the third is refused", async () => raw.has(TYPE.rst, 5));
  expect(raw.frames.find((f) => f.type === TYPE.rst)?.payload.readUInt32BE(0)).toBe(ERROR.refusedStream);
  const pairs = raw.frames.find((f) => f.type === TYPE.settings)?.payload ?? Buffer.alloc(0);
  const found = Array.from({ length: pairs.length / 6 }, (_, i) => [pairs.readUInt16BE(i * 6), pairs.readUInt32BE(i * 6 + 2)]);
  expect(found).toContainEqual([3, 2]);
});

test("all connections together keep no more than their limit: the greediest is cut, the others are served", async () => {
  const field = await open({ connectionsBytesMax: 1024 * 1024 });
  const begun = (id: number, bytes: number): Buffer => {
    const body = message(Buffer.alloc(2 * bytes)).subarray(0, bytes);
    const data = Array.from({ length: Math.ceil(bytes / 16_000) }, (_, i) =>
      frame(TYPE.data, 0, id, body.subarray(i * 16_000, (i + 1) * 16_000)),
    );
    return Buffer.concat([frame(TYPE.headers, END_HEADERS, id, requestHead("/t.T/Echo")), ...data]);
  };
  const modest = await Promise.all([1, 2, 3, 4, 5].map(() => said(field, begun(1, 100_000))));
  const greedy = await said(field, begun(1, 400_000), begun(3, 400_000));
  expect(await greedy.goaway()).toBe(ERROR.enhanceYourCalm);
  expect(debugOf(greedy)).toMatch(/keeps the most/);
  expect(modest.some((m) => m.has(TYPE.goaway))).toBe(false);
  const client = field.client();
  expect((await call(client, "/t.T/Echo", "still", soon())).toString()).toBe("still");
  client.close();
});

test("a large response arrives whole through windows that never close, after the client has paused", async () => {
  const field = await open();
  const bytes = 24 * 1024 * 1024;
  const wide = [settings([4, 1 << 30]), frame(TYPE.window, 0, 0, uint32(1 << 30))];
  const raw = await said(field, ...wide, request(1, "/t.T/Big", Buffer.from(String(bytes))));
  raw.socket.pause();
  await until("the response is queued", async () => field.counts.observed.length === 1);
  raw.socket.resume();
  await until("its status arrives", async () => raw.socket.bytesRead > bytes && statusOf(raw, 1) === "0 ");
});

test("a large upload waits for its window while memory is short, and is not cut", async () => {
  const connectionsBytesMax = 16 * 1024 * 1024;
  const [field, memory] = [await open({ connectionsBytesMax }), getMemoryBudget(connectionsBytesMax)];
  const other = { heldBytes: connectionsBytesMax - 1_500_000, lastReportedBytes: 0, disconnect: vi.fn() };
  memory.add(other);
  memory.updateUsage(other);
  const client = field.client();
  const echo = call(client, "/t.T/Echo", Buffer.alloc(2_000_000), soon());
  await until("its first window has arrived", async () => memory.total - other.heldBytes > 1_000_000);
  await call(client, "/t.T/Echo", "small", soon());
  expect([field.counts.contexts.length, other.disconnect.mock.calls.length]).toEqual([1, 0]);
  memory.unregister(other);
  expect((await echo).length).toBe(2_000_000);
  client.close();
});

test("what was kept and is not any more counts no more", () => {
  const cut: string[] = [];
  const memory = new ConnectionMemoryBudget(100);
  const holder = (name: string, bytes: number) => {
    const one = { heldBytes: bytes, lastReportedBytes: 0, disconnect: () => void cut.push(name) };
    memory.add(one);
    return one;
  };
  const a = holder("a", 60);
  const b = holder("b", 30);
  memory.updateUsage(a);
  memory.updateUsage(b);
  a.heldBytes = 0;
  // `a` drained without a word: nobody is cut for what it kept.
  const c = holder("c", 60);
  memory.updateUsage(c);
  expect([cut, memory.total]).toEqual([[], 90]);
  b.heldBytes = 50;
  memory.updateUsage(b);
  expect([cut, memory.total]).toEqual([["c"], 50]);
  memory.unregister(b);
  expect(memory.total).toBe(0);
});
