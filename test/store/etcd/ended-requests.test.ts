// Tier change: it is too slow for the quick tier.
import { request as httpRequest } from "node:http";
import { type ClientHttp2Stream, connect, constants } from "node:http2";
import { json } from "node:stream/consumers";
import { MessageChannel } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { KVService, PutRequest } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { type MemoryMember, openInMemory } from "../../../src/master/memory/index.ts";
import { type CallContext, type EtcdApi, hasEnded, outcomeOf, putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import * as rpc from "../../../src/store/etcd/rpc/index.ts";
import { EtcdStub } from "../../../src/store/etcd/rpc/stub/index.ts";
import { serveThread, ThreadCalls } from "../../../src/store/etcd/thread/index.ts";
import { createKv, Session } from "../../../src/store/kv/index.ts";
import { openSecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { delegate } from "../../sim/bug-hooks.ts";

// A request's cancellation must reach the member over every transport. test/sim/writes/ended.test.ts covers what the member then does
// during a partition.

/** Writes of keys that end with this name are held in front of the member, as if they waited for a leader. */
const HELD = "held";
const BYTES_MAX = 1024 * 1024;
/** Long enough for a request to arrive before its deadline on a busy machine. */
const TIMEOUT = { "grpc-timeout": "1S" };
const nowMs = (): number => performance.now();
const ignore = (): void => {};

let store: MemoryMember;
let api: EtcdApi;
let held: { readonly context: CallContext; readonly key: Uint8Array; release(): Promise<unknown> } | undefined;
const closing: (() => unknown)[] = [];

function hold<T>(context: CallContext, key: Uint8Array | undefined, write: (context: CallContext) => Promise<T>): Promise<T> {
  if (key === undefined || !utf8Text(key).endsWith(HELD)) return write(context);
  // The member's own check of the deadline would hide a server that does not report the end.
  const { deadlineMonotonicMs: _, ...timeless } = context;
  return new Promise((resolve, reject) => {
    held = { context, key, release: () => write(timeless).then(resolve, reject) };
  });
}
beforeEach(async () => {
  held = undefined;
  store = await openInMemory();
  api = delegate<EtcdApi>(store.api, {
    put: (context, request) => hold(context, request.key, (c) => store.api.put(c, request)),
    txn: (context, request) => hold(context, request.success.find((op) => op.kind === "put")?.key, (c) => store.api.txn(c, request)),
  });
});
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
  await store.stop();
});

/** Cancels the held write by calling `end`, and checks that it is not stored. Without `end`, the request must time out. */
async function expectDropped(end?: () => unknown): Promise<void> {
  const { context, key, release } = await until("the write arrives", () => held);
  if (end !== undefined) expect(hasEnded(context)).toBe(false);
  end?.();
  await until("its end arrives", () => hasEnded(context));
  await release();
  expect((await store.api.range({}, rangeRequest({ key }))).count, violation("an ended write is stored")).toBe(0);
}

async function serve(adapter: "wire" | "grpc-js"): Promise<string> {
  const options = { methods: rpc.etcdMethods(api), receiveBytesMax: BYTES_MAX, nowMs };
  const gateway = rpc.createGateway(options);
  const http = rpc.gatewayExchange(gateway, async () => undefined, BYTES_MAX);
  const port = await rpc.openClientPort({
    endpoint: { kind: "tcp", host: "127.0.0.1", port: 0, secure: false },
    grpc: adapter === "wire" ? rpc.wireServer({ ...options, http }) : await rpc.grpcJsServer(options),
    http: rpc.gatewayListener(gateway, (_, response) => response.end(), BYTES_MAX),
  });
  closing.push(() => port.close());
  return `http://127.0.0.1:${port.port}`;
}

const jsonPut = (key: string): string => JSON.stringify({ key: btoa(key) });
function grpcPut(key: string): Buffer {
  const message = PutRequest.bytes({ key: utf8(key) });
  return Buffer.concat([Buffer.from([0, 0, 0, 0, message.length]), message]);
}
const GRPC = { headers: { ":path": KVService.put.path, "content-type": "application/grpc", te: "trailers" }, body: grpcPut };
const GATEWAY = { headers: { ":path": "/v3/kv/put" }, body: jsonPut };

describe.each([
  ["gRPC", "wire", GRPC],
  ["gRPC", "grpc-js", GRPC],
  ["the gateway over HTTP/2", "wire", GATEWAY],
] as const)("%s at the server %s", (_, adapter, { headers, body }) => {
  // The wire server has a faster path for calls whose headers repeat.
  describe.each([0, 3])("after %i calls", (earlier) => {
    test.each(["reset", "disconnect", "deadline"])("a %s drops the write", async (end) => {
      const session = connect(await serve(adapter)).on("error", ignore);
      closing.push(() => session.destroy());
      const send = (key: string, more = {}): ClientHttp2Stream =>
        session
          .request({ ":method": "POST", ...headers, ...more })
          .on("error", ignore)
          .resume()
          .end(body(key));
      for (let i = 0; i < earlier; i++) await new Promise((resolve) => send("warm").on("close", resolve));
      const stream = send(HELD, end === "deadline" ? TIMEOUT : {});
      await expectDropped({ reset: () => stream.close(constants.NGHTTP2_CANCEL), disconnect: () => session.destroy() }[end]);
    });
  });
});

test.each(["disconnect", "deadline"])("a %s drops a write of the gateway over HTTP/1.1", async (end) => {
  const request = httpRequest(`${await serve("wire")}/v3/kv/put`, {
    method: "POST",
    agent: false,
    headers: end === "deadline" ? TIMEOUT : {},
  });
  closing.push(() => request.destroy());
  request.on("error", ignore).end(jsonPut(HELD));
  await expectDropped(end === "deadline" ? undefined : () => request.destroy());
});

describe("the gateway names its limit when it ends a request whose body is too large", () => {
  const body = Buffer.alloc(BYTES_MAX + 1, " ");
  const refusal = [413, { code: 8, message: `the request body is larger than the limit of ${BYTES_MAX} bytes` }];

  test("over HTTP/1.1", async () => {
    const response = await fetch(`${await serve("wire")}/v3/kv/put`, { method: "POST", body });
    expect([response.status, await response.json()]).toEqual(refusal);
  });

  test("over HTTP/2", async () => {
    const session = connect(await serve("wire"));
    closing.push(() => session.destroy());
    const stream = session.request({ ":method": "POST", ...GATEWAY.headers }).end(body);
    const status = await new Promise((resolve) => stream.on("response", (headers) => resolve(headers[":status"])));
    expect([status, await json(stream)]).toEqual(refusal);
  });
});

const CARRIERS: Readonly<Record<string, () => Promise<EtcdApi>>> = {
  "an embedded member": async () => api,
  "another thread": async () => {
    const { port1, port2 } = new MessageChannel();
    const methods = rpc.etcdMethods(api);
    const server = serveThread({ port: port1, methods, nowMs, statusOf: rpc.statusOf });
    const stub = new EtcdStub(new ThreadCalls({ port: port2, paths: methods.map(({ path }) => path), nowMs }));
    closing.push(server.close, () => stub.close());
    return stub;
  },
  "a remote store": async () => {
    const remote = new RemoteEtcd({ endpoints: [await serve("wire")] });
    closing.push(() => remote.close());
    return remote;
  },
};

describe.each(Object.entries(CARRIERS))("over %s", (_, open) => {
  test.each([{ signal: AbortSignal.abort() }, { caller: { hasEnded: true } }])(
    "a write that has already ended is not stored",
    async (context) => {
      const put = putRequest({ key: utf8("k"), value: utf8("v") });
      expect(await (await open()).put(context, put).catch(outcomeOf)).toBe("notStored");
      expect((await store.api.range({}, rangeRequest({ key: put.key }))).count).toBe(0);
    },
  );

  test.each(["abort", "close"])("a write of trimast/kv is dropped at its %s", async (end) => {
    const session = new Session({ api: await open(), clock: createNodeClock(), random: createNodeRandom() });
    closing.push(() => session.close());
    const controller = new AbortController();
    const put = createKv(session, ignore)
      .put(HELD, "v", { signal: controller.signal })
      .catch((error: Error) => error.name);
    await expectDropped(() => (end === "abort" ? controller.abort() : void session.close()));
    expect(await put).toBe("OutcomeUnknown");
  });

  test("a create of the API is dropped when its client leaves", async () => {
    const server = await openSecureApi({ etcd: await open() });
    closing.push(() => server.stop());
    const controller = new AbortController();
    const create = { method: "POST", path: "/api/v1/namespaces", body: { metadata: { name: HELD } }, signal: controller.signal } as const;
    const created = server.as("admin", ["system:masters"]).json(create).catch(ignore);
    await expectDropped(() => controller.abort());
    await created;
  });
});
