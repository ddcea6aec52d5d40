import { describe, expect, test, vi } from "vitest";
import {
  KVService,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseService,
  RangeRequest,
  RangeResponse,
  WatchResponse,
  WatchService,
} from "../../../../src/lib/wire/gen/etcd-rpc.ts";
import { Reader } from "../../../../src/lib/wire/protobuf.ts";
import { EtcdError } from "../../../../src/store/etcd/api/index.ts";
import { createGateway, type GatewayResponse } from "../../../../src/store/etcd/rpc/index.ts";
import type { RpcMethod } from "../../../../src/store/etcd/rpc/method.ts";

/** Written over with every answer, as a method may do. */
const ANSWER = Buffer.alloc(64);

/** Answers with the limit that was asked for as its count, and with a stream of what it was sent. */
const METHODS: readonly RpcMethod[] = [
  {
    kind: "unary",
    path: KVService.range.path,
    cancellable: false,
    handle: (_context, bytes) => RangeResponse.bytes({ count: RangeRequest.decode(Reader.create(bytes)).limit }),
  },
  {
    kind: "bidi",
    path: LeaseService.leaseKeepAlive.path,
    open: (_context, stream) => ({
      message: (bytes) => {
        const asked = LeaseKeepAliveRequest.decode(Reader.create(bytes));
        if (asked.id < 0n) stream.fail(new EtcdError("leaseNotFound"));
        else stream.write(ANSWER.subarray(0, Buffer.from(LeaseKeepAliveResponse.bytes({ id: asked.id })).copy(ANSWER)));
      },
      ended: () => stream.end(),
      drained: () => {},
      closed: () => {},
    }),
  },
];
const gateway = createGateway({ methods: METHODS, nowMs: () => 0 });
const ask = (method: string, path: string, body = ""): Promise<GatewayResponse | undefined> =>
  gateway({ method, path, headers: {}, body: Buffer.from(body), signal: new AbortController().signal });

describe("the JSON gateway", () => {
  const PATHS: readonly {
    readonly method: string;
    readonly path: string;
    readonly status: number | undefined;
    readonly location?: string;
  }[] = [
    { method: "POST", path: "/v3/kv/range", status: 200 },
    { method: "POST", path: "/v3/kv/r%61nge", status: 200 },
    { method: "POST", path: "/v3beta/kv/range", status: 200 },
    { method: "POST", path: "/v3/kv/range/", status: 404 },
    { method: "POST", path: "//v3/kv/range", status: 307, location: "/v3/kv/range" },
    { method: "POST", path: "/v3/./kv/../kv/range", status: 307, location: "/v3/kv/range" },
    { method: "GET", path: "/v3", status: 307, location: "/v3/" },
    { method: "GET", path: "//health", status: 307, location: "/health" },
    { method: "GET", path: "/health", status: undefined },
    { method: "OPTIONS", path: "/health", status: 200 },
  ];
  for (const { method, path, status, location } of PATHS)
    test(`${method} ${path}: ${status ?? "somebody else's"}`, async () => {
      const answer = await ask(method, path, "{}");
      expect(answer?.status).toBe(status);
      expect(answer?.headers["location"]).toBe(location);
    });

  test("one value is a request, whatever follows it; nothing is an empty one", async () => {
    expect((await ask("POST", "/v3/kv/range", '{"limit":3}{"limit":4} x'))?.body).toBe('{"count":"3"}');
    expect((await ask("POST", "/v3/kv/range", " "))?.body).toBe("{}");
  });

  test("a stream takes each value of the body, and ends with the first that cannot be read", async () => {
    const lines: string[] = [];
    const { body = "" } = (await ask("POST", "/v3/lease/keepalive", '{"ID":1} {"ID":"2"}{"ID":true}{"ID":3}')) ?? {};
    for await (const line of body) lines.push(String(line));
    expect(lines.map((line) => JSON.parse(line))).toEqual([{ result: { ID: "1" } }, { result: { ID: "2" } }]);
    expect((await ask("POST", "/v3/lease/keepalive", ""))?.body).toBe("");
  });

  test("a stream whose first answer is an error has the error's status", async () => {
    expect((await ask("POST", "/v3/lease/keepalive", '{"ID":-1}'))?.status).toBe(404);
    expect((await ask("POST", "/v3/lease/keepalive", '{"ID":1}{"ID":-1}'))?.status).toBe(200);
  });
});

test.each([
  { headers: { "grpc-metadata-hasleader": "true" }, context: { requireLeader: true } },
  { headers: { "grpc-metadata-hasleader": "true, false" }, context: { requireLeader: true } },
  { headers: { "grpc-metadata-hasleader": "false, true" }, context: {} },
  { headers: { "grpc-metadata-hasleader": "True" }, context: {} },
  { headers: { hasleader: "true" }, context: {} },
  { headers: { "grpc-metadata-token": "a", authorization: "b" }, context: { token: "a" } },
  { headers: { "grpc-metadata-authorization": "c" }, context: { token: "c" } },
])("the gateway turns $headers into $context", async ({ headers, context }) => {
  const { signal } = new AbortController();
  const handle = vi.fn(() => RangeResponse.bytes({}));
  const serve = createGateway({ methods: [{ kind: "unary", path: KVService.range.path, cancellable: false, handle }], nowMs: () => 0 });
  await serve({ method: "POST", path: "/v3/kv/range", headers, body: Buffer.from("{}"), signal });
  expect(handle).toHaveBeenCalledWith({ signal, caller: { hasEnded: true }, ...context }, expect.anything());
});

test("the gateway passes the User-Agent on if it is configured to record it", async () => {
  const handle = vi.fn((_context: unknown) => RangeResponse.bytes({}));
  const methods = [{ kind: "unary", path: KVService.range.path, cancellable: false, handle }] as const;
  const request = { method: "POST", path: "/v3/kv/range", headers: { "user-agent": "app/1" }, body: Buffer.from("{}") };
  await createGateway({ methods, nowMs: () => 0, keepsUserAgent: true })({ ...request, signal: new AbortController().signal });
  expect(handle.mock.calls[0]?.[0]).toMatchObject({ userAgent: "app/1" });
});

test("large events share a line only if they are equal", async () => {
  const values = ["a", "b", "b", "a"].map((letter) => Buffer.alloc(30_000, letter));
  const open: Extract<RpcMethod, { kind: "bidi" }>["open"] = (_context, stream) => ({
    message: () => {
      for (const value of values) stream.write(WatchResponse.bytes({ events: [{ kv: { value } }] }));
    },
    ended: () => stream.end(),
    drained: () => {},
    closed: () => {},
  });
  const watching = createGateway({ methods: [{ kind: "bidi", path: WatchService.watch.path, open }], nowMs: () => 0 });
  const request = { method: "POST", path: "/v3/watch", headers: {}, body: Buffer.from("{}"), signal: new AbortController().signal };
  const received: string[] = [];
  for await (const line of (await watching(request))?.body ?? "") received.push(JSON.parse(String(line)).result.events[0].kv.value);
  expect(received.map((value) => atob(value)[0])).toEqual(["a", "b", "b", "a"]);
});
