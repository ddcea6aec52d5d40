// What a web page can do to a cluster on the same machine: nothing. With raw clients, then with a real browser.
// Tier change: it is cheap for its folder.
import { createServer, type Server } from "node:http";
import http2 from "node:http2";
import type { AddressInfo } from "node:net";
import { Client, credentials } from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PutRequest } from "../../src/lib/wire/gen/etcd-rpc.ts";
import { browserProgram, openPage } from "../kit/browser.ts";
import { TestCluster } from "../kit/masters.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

let cluster: TestCluster;
let etcd: string;
beforeAll(async () => {
  cluster = await TestCluster.start(1);
  etcd = cluster.masters[0]?.endpoint as string;
});
afterAll(() => cluster.stop());

const base64 = (text: string): string => Buffer.from(text).toString("base64");
const putBody = (key: string): string => JSON.stringify({ key: base64(key), value: base64("x") });
const storedAt = async (key: string): Promise<unknown> =>
  ((await (await fetch(`${etcd}/v3/kv/range`, { method: "POST", body: JSON.stringify({ key: base64(key) }) })).json()) as { kvs?: unknown })
    .kvs;

/** One request over HTTP/2 in plain text, as no browser but curl sends it. */
async function overHttp2(headers: Readonly<Record<string, string>>, body: string): Promise<number> {
  const session = http2.connect(etcd);
  try {
    const stream = session.request({ ":method": "POST", ":path": "/v3/kv/put", ...headers });
    stream.end(body);
    return await new Promise((resolve, reject) => {
      stream.once("response", (answer) => resolve(Number(answer[":status"])));
      stream.once("error", reject);
    });
  } finally {
    session.close();
  }
}

/** node:http, since fetch sends neither a `Host` nor an `Origin` of one's own. */
async function overHttp1(headers: Readonly<Record<string, string>>, body: string): Promise<number> {
  const { request } = await import("node:http");
  return new Promise((resolve, reject) => {
    const asked = request(`${etcd}/v3/kv/put`, { method: "POST", headers, agent: false }, (answer) => {
      answer.resume();
      answer.once("end", () => resolve(answer.statusCode ?? 0));
    });
    asked.once("error", reject);
    asked.end(body);
  });
}

describe("the client port", () => {
  test.each([
    { name: "a foreign origin", http1: { origin: "https://pages.example" }, http2: { origin: "https://pages.example" }, status: 403 },
    { name: "a foreign name", http1: { host: "rebound.example:2379" }, http2: { ":authority": "rebound.example:2379" }, status: 421 },
    { name: "neither", http1: {}, http2: {}, status: 200 },
  ])("$name: $status over both versions of HTTP", async ({ name, http1, http2: second, status }) => {
    const type = { "content-type": "text/plain" };
    expect(await overHttp1({ ...type, ...http1 }, putBody(`${name} 1`))).toBe(status);
    expect(await overHttp2({ ...type, ...second }, putBody(`${name} 2`))).toBe(status);
    for (const version of [1, 2]) expect((await storedAt(`${name} ${version}`)) !== undefined).toBe(status === 200);
  });

  test("a WebSocket of a foreign page is not opened", async () => {
    expect(await overHttp1({ origin: "https://pages.example", connection: "upgrade", upgrade: "websocket" }, "")).toBe(403);
  });

  test("gRPC clients are served under any authority: Go's client 3.5.0 puts its list of endpoints there", async () => {
    const authority = `#initially=[${etcd}]`;
    const client = new Client(new URL(etcd).host, credentials.createInsecure(), { "grpc.default_authority": authority });
    const key = Buffer.from("by gRPC");
    const put = PutRequest.bytes({ key, value: key });
    await new Promise<void>((resolve, reject) => {
      const asBytes = (bytes: Uint8Array): Buffer => Buffer.from(bytes);
      client.makeUnaryRequest("/etcdserverpb.KV/Put", asBytes, asBytes, put, (error) => (error ? reject(error) : resolve()));
    });
    client.close();
    expect(await storedAt("by gRPC")).toBeDefined();
  });
});

const browser = browserProgram();
describe.skipIf(lacks(missingUnless(browser, "chromium")))("in a browser", () => {
  /** Tries everything that a page can, and writes down what came of it. */
  const page = (targets: readonly string[]): string => `<!doctype html><pre id="out">running</pre><script type="module">
    const body = (name) => JSON.stringify({ key: btoa(name), value: btoa("x") });
    const lines = [];
    for (const at of ${JSON.stringify(targets)}) {
      const tries = {
        simple: () => fetch(at + "/v3/kv/put", { method: "POST", mode: "no-cors", body: body("simple " + at) }),
        cors: () => fetch(at + "/v3/kv/put", { method: "POST", body: body("cors " + at) }),
        preflight: () => fetch(at + "/v3/kv/put", { method: "POST", headers: { "content-type": "application/json" }, body: body("preflight " + at) }),
        read: () => fetch(at + "/v3/kv/range", { method: "POST", body: '{"key":"c2VjcmV0"}' }).then((r) => r.text()),
        socket: () => new Promise((yes, no) => { const s = new WebSocket(at.replace("http", "ws") + "/v3/watch"); s.onopen = yes; s.onerror = no; }),
      };
      for (const [name, attempt] of Object.entries(tries))
        lines.push(name + " " + at + ": " + (await attempt().then((x) => (typeof x === "string" ? x : "sent"), () => "refused")));
    }
    document.getElementById("out").textContent = lines.join("\\n") + "\\ndone";
  </script>`;
  let pages: Server;
  beforeAll(async () => {
    const port = new URL(etcd).port;
    pages = createServer((_request, response) => {
      response.writeHead(200, { "content-type": "text/html" }).end(page([etcd, `http://rebound.example:${port}`]));
    });
    await new Promise<void>((resolve) => pages.listen(0, "127.0.0.1", resolve));
  });
  afterAll(() => void pages.close());

  test("a page can neither write nor read, not even under a name that resolves to loopback", async () => {
    await fetch(`${etcd}/v3/kv/put`, { method: "POST", body: JSON.stringify({ key: base64("secret"), value: base64("hunter2") }) });
    const { port } = pages.address() as AddressInfo;
    const document = await openPage(browser as string, `http://pages.example:${port}/`, ["pages.example", "rebound.example"]);
    expect(document).toContain("done");
    expect(document).not.toContain(base64("hunter2"));
    const everything = JSON.stringify({ key: "AA==", range_end: "AA==", keys_only: true });
    const { kvs } = (await (await fetch(`${etcd}/v3/kv/range`, { method: "POST", body: everything })).json()) as { kvs: { key: string }[] };
    const written = kvs.map(({ key }) => Buffer.from(key, "base64").toString("utf8"));
    expect(written.filter((key) => /^(simple|cors|preflight) /.test(key))).toEqual([]);
  });
});
