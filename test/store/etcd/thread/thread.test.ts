// Tier change: it is too slow for the quick tier.
import { MessageChannel } from "node:worker_threads";
import * as fc from "fast-check";
import { afterEach, describe, expect, test } from "vitest";
import { NO_LEASE } from "../../../../src/lib/base/index.ts";
import { prefixEnd, putRequest, rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { etcdMethods, type RpcMethod, statusOf } from "../../../../src/store/etcd/rpc/index.ts";
import { EtcdStub } from "../../../../src/store/etcd/rpc/stub/index.ts";
import { decodeFrames, frameBytes, KINDS, openedBy, openNumber, putFrame } from "../../../../src/store/etcd/thread/frames.ts";
import { serveThread, ThreadCalls } from "../../../../src/store/etcd/thread/index.ts";
import { STREAM_WINDOW_BYTES } from "../../../../src/store/etcd/thread/limits.ts";
import { openAlone } from "../../../kit/alone.ts";
import { openBehindThread } from "../../../kit/behind-thread.ts";
import { property } from "../../../kit/property.ts";
import { until } from "../../../kit/until.ts";

const uint32 = fc.integer({ min: 0, max: 0xffff_ffff });
const frames = fc.array(
  fc.record({ kind: fc.constantFrom(...KINDS), call: uint32, number: uint32, body: fc.uint8Array({ maxLength: 40 }) }),
);

const closing: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

describe("frames between threads", () => {
  property([frames])("are read as they were written, whatever is in them", (list) => {
    const bytes = Buffer.alloc(list.reduce((sum, { body }) => sum + frameBytes(body), 0));
    list.reduce((at, frame) => putFrame(bytes, at, frame), 0);
    const read = decodeFrames(bytes);
    expect(read.map((f) => ({ ...f, body: [...f.body] }))).toEqual(list.map((f) => ({ ...f, body: [...f.body] })));
  });

  test.each([
    [undefined, undefined],
    [0, 1],
    [-5, 1],
    [1.2, 2],
    [60_000, 60_000],
    [1e9, undefined],
  ])("a caller that waits %s ms is said to wait %s", (waits, said) => {
    expect(openedBy(openNumber(37, waits))).toEqual({ method: 37, waitMs: said });
  });
});

describe("a store in another thread", () => {
  test("a watch that is paused keeps no more than its window on the way, and misses nothing", async () => {
    const store = await openBehindThread();
    closing.push(() => store.close());
    const key = Buffer.from("w/");
    const seen: number[] = [];
    let bytes = 0;
    const stream = store.api.watch(
      {},
      {
        deliver: ({ events }) => {
          for (const { kv } of events) {
            seen.push(Number(Buffer.from(kv.key).toString().slice(2)));
            bytes += kv.value.length;
          }
        },
        closed: () => {},
      },
    );
    const range = { key, rangeEnd: prefixEnd(key), startRevision: 0 };
    stream.create({ ...range, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false });
    const value = Buffer.alloc(1024 ** 2, "v");
    const put = (i: number) => store.api.put({}, putRequest({ key: Buffer.from(`w/${i}`), value }));
    await put(0);
    await until("the watch is on", async () => seen.length === 1);
    stream.pause();
    const count = (3 * STREAM_WINDOW_BYTES) / value.length;
    for (let i = 1; i <= count; i++) await put(i);
    expect(seen).toEqual([0]);
    stream.resume();
    // What was on its way comes at once; the rest only because the store hears that this was taken.
    expect(bytes).toBeLessThanOrEqual(STREAM_WINDOW_BYTES + 2 * value.length);
    await until("all events are there", async () => seen.length > count);
    expect(seen).toEqual(Array.from({ length: count + 1 }, (_, i) => i));
    stream.close();
  });

  test("calls that wait for an answer end when the thread is no longer asked", async () => {
    const { port1, port2 } = new MessageChannel();
    const silent: RpcMethod = { kind: "unary", path: "/etcdserverpb.KV/Range", cancellable: false, handle: () => new Promise(() => {}) };
    const server = serveThread({ port: port1, methods: [silent], nowMs: () => performance.now(), statusOf });
    const api = new EtcdStub(new ThreadCalls({ port: port2, paths: [silent.path], nowMs: () => performance.now() }));
    const answer = api.range({}, rangeRequest({ key: Buffer.from("a") }));
    api.close();
    server.close();
    await expect(answer).rejects.toThrow("no longer asked");
  });

  test("a deadline is the caller's: its clock begins elsewhere", async () => {
    const store = await openAlone();
    const { port1, port2 } = new MessageChannel();
    const contexts: (number | undefined)[] = [];
    const methods = etcdMethods({
      ...store.api,
      leaseGrant: async (context, { id, ttl }) => {
        contexts.push(context.deadlineMonotonicMs);
        return { header: store.member.header(), id, ttl };
      },
    } as typeof store.api);
    const server = serveThread({ port: port1, methods, nowMs: () => 1_000_000, statusOf });
    const api = new EtcdStub(new ThreadCalls({ port: port2, paths: methods.map((m) => m.path), nowMs: () => 500 }));
    closing.push(async () => {
      api.close();
      server.close();
      await store.close();
    });
    await api.leaseGrant({ deadlineMonotonicMs: 2_500 }, { id: NO_LEASE, ttl: 5 });
    await api.leaseGrant({}, { id: NO_LEASE, ttl: 5 });
    expect(contexts).toEqual([1_002_000, undefined]);
  });

  test("a stream of answers that its reader leaves is ended in the store", async () => {
    const { port1, port2 } = new MessageChannel();
    let isOver = false;
    const endless: RpcMethod = {
      kind: "serverStream",
      path: "/etcdserverpb.Maintenance/Snapshot",
      async *handle() {
        try {
          for (;;) yield Buffer.alloc(1024 ** 2);
        } finally {
          isOver = true;
        }
      },
    };
    const server = serveThread({ port: port1, methods: [endless], nowMs: () => 0, statusOf });
    const calls = new ThreadCalls({ port: port2, paths: [endless.path], nowMs: () => 0 });
    closing.push(async () => {
      calls.close();
      server.close();
    });
    const method = { path: endless.path, request: { bytes: () => Buffer.alloc(0) }, response: { decode: () => "chunk" } };
    for await (const chunk of calls.serverStream(method, {}, {})) {
      expect(chunk).toBe("chunk");
      break;
    }
    await until("the stream is over", async () => isOver);
  });
});
