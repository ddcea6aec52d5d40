// Tier change: it waits for real timers.
import { expect, onTestFinished, test, vi } from "vitest";
import { utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { openInMemory } from "../../../../src/master/memory/index.ts";
import { type CallContext, type EtcdApi, hasEnded, putRequest, rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { CLOCK } from "../../../../src/store/etcd/rpc/client/connection.ts";
import { RemoteEtcd } from "../../../../src/store/etcd/rpc/client/index.ts";
import * as rpc from "../../../../src/store/etcd/rpc/index.ts";
import { until } from "../../../kit/until.ts";
import { delegate } from "../../../sim/bug-hooks.ts";

const BYTES_MAX = 1024 * 1024;
const READ = rangeRequest({ key: utf8("a") });
const WRITE = putRequest({ key: READ.key, value: utf8("v") });
const WATCH = { ...READ, startRevision: 0, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false };

/** Starts a server that holds the responses for the key "a" until the test releases it. */
async function holdingServer() {
  const store = await openInMemory();
  const [read, written] = [await store.api.range({}, READ), await store.api.put({}, WRITE)];
  const held: { readonly context: CallContext; release(): void }[] = [];
  const hold = <T>(context: CallContext, response: T) =>
    new Promise<T>((resolve) => held.push({ context, release: () => resolve(response) }));
  const api = delegate<EtcdApi>(store.api, {
    range: (context, request) => (utf8Text(request.key) === "a" ? hold(context, read) : store.api.range(context, request)),
    put: (context) => hold(context, written),
  });
  const options = { methods: rpc.etcdMethods(api), receiveBytesMax: BYTES_MAX, nowMs: () => performance.now() };
  const http = rpc.gatewayExchange(rpc.createGateway(options), async () => undefined, BYTES_MAX);
  const port = await rpc.openClientPort({
    endpoint: { kind: "tcp", host: "127.0.0.1", port: 0, secure: false },
    grpc: rpc.wireServer({ ...options, http }),
    http: (_, response) => response.end(),
  });
  const client = new RemoteEtcd({ endpoints: [`http://127.0.0.1:${port.port}`] });
  onTestFinished(async () => {
    client.close();
    await port.close();
    await store.stop();
  });
  /** Sends calls, waits until the server has them all, and then aborts them. */
  const abandon = async (count: number, kind: "read" | "write" = "read") => {
    const controllers = Array.from({ length: count }, () => new AbortController());
    const outcomes = Promise.allSettled(
      controllers.map(({ signal }) => (kind === "read" ? client.range({ signal }, READ) : client.put({ signal }, WRITE))),
    );
    await until("the calls arrive", () => held.length === count);
    for (const controller of controllers) controller.abort();
    expect(new Set((await outcomes).map(({ status }) => status))).toEqual(new Set(["rejected"]));
    return held.splice(0);
  };
  return { client, abandon, store };
}

test("a connection survives reads that are aborted while their responses are on the way", async () => {
  const { abandon } = await holdingServer();
  // Node.js ends a connection after too many frames for streams that it has reset. The reads of the next round would not arrive.
  for (let round = 0; round < 4; round++) for (const { release } of await abandon(300)) release();
});

test("an aborted read without a response is cancelled after its grace period", async () => {
  const { abandon } = await holdingServer();
  const [read] = await abandon(1);
  await until("the server sees its end", () => read !== undefined && hasEnded(read.context));
});

test("an aborted write is cancelled without a grace period", async () => {
  const { abandon } = await holdingServer();
  const timers = vi.spyOn(CLOCK, "after").mockReturnValue({ cancel: vi.fn() });
  onTestFinished(() => timers.mockRestore());
  const [write] = await abandon(1, "write");
  await until("the server sees its end", () => write !== undefined && hasEnded(write.context));
});

// 6,000 responses make Node.js end the connection, which it must report. A call that is sent just then fails with it.
test.each([
  [600, false],
  [6_000, true],
])("a watch goes on or ends after %i writes that are aborted while their responses are on the way", async (count, mayEnd) => {
  const { client, abandon, store } = await holdingServer();
  const heard: string[] = [];
  const sink = { deliver: () => void heard.push("response"), closed: () => void heard.push("end") };
  client.watch({}, sink).create(WATCH);
  await until("the watch is created", () => heard.length === 1);
  for (const { release } of await abandon(count, "write")) release();
  // The event must follow those responses on the connection.
  await new Promise(setImmediate);
  await store.api.put({}, WRITE);
  await until("the watch has its event or its end", () => heard.length === 2);
  const read = async () => client.range({}, rangeRequest({ key: utf8("b") }));
  if (mayEnd) await until("the client has a new connection", () => read().catch(() => false));
  else await read();
});

test("closing the client cancels an aborted read, and leaves no timer", async () => {
  const { client, abandon } = await holdingServer();
  const timers = vi.spyOn(CLOCK, "after").mockReturnValue({ cancel: vi.fn() });
  onTestFinished(() => timers.mockRestore());
  const [read] = await abandon(1);
  client.close();
  await until("the server sees its end", () => read !== undefined && hasEnded(read.context));
  expect(timers.mock.results[0]?.value.cancel).toHaveBeenCalled();
});
