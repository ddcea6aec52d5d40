import { once } from "node:events";
import * as http from "node:http";
import * as http2 from "node:http2";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { type Call, ConnectionFollower } from "../../src/faults/calls/index.ts";
import { classifyRequest } from "../../src/faults/calls/methods.ts";
import { until } from "../kit/until.ts";

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Forwards to `server`, and shows the bytes to a follower in pieces of this size. */
async function tap(server: Server, side: "store" | "api", pieceBytes: number) {
  const port = await listen(server);
  const calls: Call[] = [];
  const state = { isLost: false };
  const follower = new ConnectionFollower({
    ...{ side, instance: "", master: () => "m1" },
    onCall: (call) => calls.push(call),
    onLostTrack: () => (state.isLost = true),
  });
  const show = (direction: "fromClient" | "fromServer") => (bytes: Buffer) => {
    for (let at = 0; at < bytes.length; at += pieceBytes) follower[direction](bytes.subarray(at, at + pieceBytes), 0);
  };
  const proxy = createServer((client) => {
    const upstream = connect(port, "127.0.0.1");
    client.on("data", show("fromClient")).pipe(upstream).on("data", show("fromServer")).pipe(client);
    upstream.on("close", () => follower.close("server", 0));
    for (const socket of [client, upstream]) onDone.push(() => socket.on("error", () => {}).destroy());
  });
  const onDone: (() => void)[] = [];
  onTestFinished(() => onDone.forEach((close) => void close()));
  const ended = async (count: number) => {
    await until("the calls have ended", () => calls.length >= count);
    return calls.map(({ method, outcome }) => `${method} ${outcome}`);
  };
  return { url: `http://127.0.0.1:${await listen(proxy)}`, follower, state, ended };
}

const MESSAGE = Buffer.from([0, 0, 0, 0, 2, 8, 1]);

describe.each([1, 7, 65_536])("in pieces of %i bytes", (pieceBytes) => {
  test("gRPC calls are followed through padding and continued headers", async () => {
    const server = http2.createServer({ paddingStrategy: http2.constants.PADDING_STRATEGY_MAX });
    server.on("stream", (stream: http2.ServerHttp2Stream, headers) => {
      const method = headers[":path"]?.split("/").at(-1);
      stream.on("error", () => {});
      if (method === "Lock" || method === "Txn") return;
      stream.respond({ ":status": 200 }, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": { Range: "14", Compact: "11" }[method ?? ""] ?? "0" }));
      stream.pipe(stream);
    });
    const { url, follower, ended } = await tap(server, "store", pieceBytes);
    const session = http2.connect(url, { paddingStrategy: http2.constants.PADDING_STRATEGY_MAX }).on("error", () => {});
    onTestFinished(() => session.destroy());
    const open = (method: string, more = {}) =>
      session
        .request({ ":method": "POST", ":path": `/etcdserverpb.S/${method}`, "content-type": "application/grpc", ...more })
        .on("error", () => {})
        .resume();
    await once(open("Put", { large: "é".repeat(20_000) }).end(MESSAGE), "close");
    await once(open("Range").end(MESSAGE), "close");
    await once(open("Compact").end(MESSAGE), "close");
    open("Watch").write(MESSAGE);
    await ended(4);
    open("LeaseKeepAlive").write(Buffer.concat([MESSAGE, MESSAGE]));
    await ended(6);
    const abandoned = open("Txn").end(MESSAGE);
    open("Lock").end(MESSAGE);
    await until("two calls wait", () => follower.listWaiting(0).length === 2);
    abandoned.close(http2.constants.NGHTTP2_CANCEL);
    expect(await ended(7)).toEqual([
      ...["Put answered", "Range failed", "Compact answered", "Watch answered"],
      ...["LeaseKeepAlive answered", "LeaseKeepAlive answered", "Txn cancelled"],
    ]);
    expect(follower.listWaiting(0)).toMatchObject([{ method: "Lock", expects: "nothing", outcome: "waiting" }]);
  });

  test("HTTP/1.1 requests are followed on one connection until it is lost", async () => {
    const server = http.createServer((request, response) => {
      if (request.method === "DELETE") return void request.socket.destroy();
      response.statusCode = { PUT: 503, PATCH: 404 }[request.method ?? ""] ?? 200;
      if (request.method === "HEAD") response.setHeader("content-length", 9);
      request.pipe(response);
    });
    const { url, ended } = await tap(server, "api", pieceBytes);
    const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    for (const method of ["POST", "HEAD", "PUT", "PATCH", "DELETE"]) {
      const request = http.request(`${url}/api/v1/namespaces/a/pods/b`, { method, agent }, (response) => response.resume());
      if (method === "POST") request.write("GET / HTTP/1.1\r\n\r\n");
      await new Promise((resolve) => request.on("error", resolve).on("close", resolve).end());
    }
    expect(await ended(5)).toEqual([
      "POST pods answered",
      "HEAD pods answered",
      "PUT pods failed",
      "PATCH pods answered",
      "DELETE pods failed",
    ]);
  });
});

test("a connection in another protocol is reported as not followed", async () => {
  const { url, state } = await tap(
    createServer((socket) => socket.resume()),
    "store",
    3,
  );
  const socket = connect(Number(new URL(url).port), "127.0.0.1").on("error", () => {});
  socket.write("PUT /a HTTP/1.1\r\ncontent-length: many\r\n\r\n");
  await until("the follower gives up", () => state.isLost);
  expect(state.isLost).toBe(true);
});

test.each([
  ["api", "/api/v1/namespaces/a/configmaps?watch=true", "WATCH configmaps", "opening"],
  ["api", "/apis/apps/v1/namespaces/a/deployments/b/status", "GET deployments/status", "response"],
  ["api", "/api/v1/namespaces/a", "GET namespaces", "response"],
  ["api", "/api/v1/namespaces/a/pods/b/log?follow=true", "GET pods/log", "opening"],
  ["api", "/version", "GET /version", "response"],
  ["store", "/v3/kv/range", "kv/range", "response"],
  ["store", "/v3beta/lock/lock", "lock/lock", "nothing"],
] as const)("%s: %s is %s", (side, target, method, expects) => {
  expect(classifyRequest(side, { method: "GET", target, header: () => undefined })).toMatchObject({ method, expects });
});
