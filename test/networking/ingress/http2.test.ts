import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import http2, { type ClientHttp2Session, type IncomingHttpHeaders } from "node:http2";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { type Backend, HttpFront } from "../../../src/networking/ingress/front/index.ts";
import { BACKEND_CANCELS_MAX, BACKEND_SETTINGS_ACK_MS } from "../../../src/networking/ingress/front/limits.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { missingProgram } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { ManualClock } from "../../kube/client/manual-clock.ts";
import { opened } from "./opened.ts";

const address = "127.0.0.1";
const MUCH_BYTES = 64 * 1024 * 1024;
const CANCELLED_DOWNLOADS = 400;
const CHUNK = Buffer.alloc(64 * 1024, "trimast ");

/** Called with the path of a request whose client is gone. */
let left = (_path: string): void => {};
/** Called with the hashes of both bodies that came to /mirrored. */
let hashed = (_hashes: readonly string[]): void => {};
const mirrored: string[] = [];
/** Called when a body begins to arrive. */
let began = (): void => {};

/** Says what it saw, or hashes what it gets, or sends much. */
function answer(request: IncomingMessage | http2.Http2ServerRequest, response: http.ServerResponse | http2.Http2ServerResponse): void {
  const { url = "", headers, method, httpVersion } = request;
  request.on("aborted", () => left(url));
  response.on("close", () => {
    if (!response.writableFinished) left(url);
  });
  if (url === "/never") return;
  if (url === "/much") return void Readable.from(chunks()).pipe(response as http.ServerResponse);
  const hash = createHash("sha256");
  request.once("data", () => began());
  request.on("data", (part: Buffer) => hash.update(part));
  request.on("end", () => {
    const digest = hash.digest("hex");
    if (url === "/mirrored" && mirrored.push(digest) === 2) hashed(mirrored.splice(0));
    const seen = { method, url, httpVersion, host: headers[":authority"] ?? headers.host, from: headers["x-forwarded-proto"] };
    response.setHeader("x-seen", JSON.stringify(seen));
    (response as http.ServerResponse).end(digest);
  });
}
function* chunks(): Generator<Buffer> {
  for (let left = MUCH_BYTES; left > 0; left -= CHUNK.length) yield CHUNK;
}
const MUCH_HASH = (): string => {
  const hash = createHash("sha256");
  for (const chunk of chunks()) hash.update(chunk);
  return hash.digest("hex");
};

describe("HTTP/2 at the server in front of services", () => {
  const own = selfSigned({ commonName: "backend", usages: ["server"] });
  const pem = { cert: own.certPem, key: own.keyPem };
  const servers = {
    http: http.createServer(answer),
    h2c: http2.createServer(answer),
    h2: http2.createSecureServer(pem, answer),
  };
  const front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
  let ports = { http: 0, https: 0 };
  const sessions: ClientHttp2Session[] = [];
  const backendOf = (host: string): Backend => {
    const kind = host === "h2c" || host === "h2" ? host : "http";
    return { address, port: (servers[kind].address() as AddressInfo).port, isSecure: kind === "h2", isHttp2: kind !== "http" };
  };
  beforeAll(async () => {
    for (const server of Object.values(servers)) await new Promise<void>((resolve) => server.listen(0, address, resolve));
    ports = await opened(front, {
      route: ({ target }) => (target.host === "none" ? undefined : backendOf(target.host)),
      certificate: () => undefined,
    });
    sessions.push(http2.connect(`http://${address}:${ports.http}`));
    sessions.push(http2.connect(`https://${address}:${ports.https}`, { rejectUnauthorized: false }));
  });
  afterAll(() => {
    for (const session of sessions) session.destroy();
    front.close();
    servers.http.closeAllConnections();
    for (const server of Object.values(servers)) server.close();
  });
  const ask = async (headers: http2.OutgoingHttpHeaders, body?: Readable, i = 0): Promise<{ head: IncomingHttpHeaders; body: string }> => {
    const stream = (sessions[i] as ClientHttp2Session).request(headers, { endStream: body === undefined });
    body?.pipe(stream);
    const [head] = (await once(stream, "response")) as [IncomingHttpHeaders];
    return { head, body: await text(stream) };
  };

  test.each(["http", "h2c", "h2"])("goes to backends that speak %s", async (host) => {
    for (const [i, from] of ["http", "https"].entries()) {
      const { head } = await ask({ ":authority": host, ":path": "/a/%2e%2e/x?y" }, undefined, i);
      const httpVersion = host === "http" ? "1.1" : "2.0";
      expect(JSON.parse(String(head["x-seen"]))).toEqual({ method: "GET", url: "/x?y", httpVersion, host, from });
    }
  });
  test.each(["http", "h2c"])("streams large bodies to and from a backend that speaks %s", async (host) => {
    expect((await ask({ ":authority": host, ":method": "POST", ":path": "/" }, Readable.from(chunks()))).body).toBe(MUCH_HASH());
    const stream = (sessions[1] as ClientHttp2Session).request({ ":authority": host, ":path": "/much" });
    const hash = createHash("sha256");
    for await (const part of stream) hash.update(part);
    expect(hash.digest("hex")).toBe(MUCH_HASH());
  });
  test.each([
    ["", { ":authority": "http", ":method": "HEAD" }, 200],
    ["", { ":authority": "none", ":method": "HEAD" }, 404],
    ["no Ingress has this host and path\n", { ":authority": "none" }, 404],
    ["the request names two hosts\n", { ":authority": "http", host: "none" }, 400],
  ])("answers with '%s' to %j", async (body, headers, status) => {
    const answer = await ask(headers);
    expect([answer.head[":status"], answer.body]).toEqual([status, body]);
  });
  test("serves requests that offer HTTP/2 as ordinary ones, one after the other, with their bodies", async () => {
    const socket = connect(ports.http, address);
    const offer = "connection: upgrade, http2-settings\r\nupgrade: h2c\r\nhttp2-settings: AAMAAABkAAQAAP__\r\n";
    let received = "";
    socket.on("data", (part) => (received += part));
    for (const path of ["/1", "/2"]) {
      socket.write(`POST ${path} HTTP/1.1\r\nhost: h2c\r\n${offer}content-length: 5\r\n\r\nhello`);
      const answer = await until("the answer has ended", () => received.endsWith("\r\n0\r\n\r\n") && received);
      received = "";
      expect(answer).toMatch(/^HTTP\/1.1 200 OK/);
      expect(answer).toContain(`"url":"${path}"`);
      expect(answer).toContain(createHash("sha256").update("hello").digest("hex"));
    }
    socket.destroy();
  });
  test("takes the host of a request from its target, and refuses two hosts", async () => {
    const raw = async (request: string): Promise<string> => {
      const socket = connect(ports.http, address);
      socket.write(`${request}\r\nconnection: close\r\n\r\n`);
      return text(socket);
    };
    expect(await raw("GET http://other/x HTTP/1.1\r\nhost: none")).toContain('"url":"/x","httpVersion":"1.1","host":"other"');
    expect(await raw("GET / HTTP/1.1\r\nhost: http\r\nhost: none")).toMatch(/^HTTP\/1.1 400 /);
    expect(await raw("GET / HTTP/1.1\r\nhost: http\r\nconnection: upgrade\r\nupgrade: x\r\ncontent-length: 5")).toMatch(/^HTTP\/1.1 400 /);
  });
  test("serves clients that name no host", async () => {
    const socket = connect(ports.http, address);
    socket.write("GET /x HTTP/1.0\r\n\r\n");
    expect(await text(socket)).toContain('"url":"/x","httpVersion":"1.1","host":""');
  });
  needing(missingProgram("curl")).test("is what curl speaks", async () => {
    const version = async (...flags: readonly string[]): Promise<string> =>
      (await promisify(execFile)("curl", ["-sk", "-o", "/dev/null", "-w", "%{http_version} %{http_code}", "-H", "Host: http", ...flags]))
        .stdout;
    expect(await version(`https://${address}:${ports.https}/`)).toBe("2 200");
    expect(await version("--http1.1", `https://${address}:${ports.https}/`)).toBe("1.1 200");
    expect(await version("--http2-prior-knowledge", `http://${address}:${ports.http}/`)).toBe("2 200");
    expect(await version("--http2", "-d", "x", `http://${address}:${ports.http}/`)).toBe("1.1 200");
  });

  test.each([
    ["http", "HTTP/1.1"],
    ["http", "HTTP/2"],
    ["h2c", "HTTP/1.1"],
    ["h2c", "HTTP/2"],
  ])("tells a backend that speaks %s when a client over %s leaves half way", async (host, protocol) => {
    for (const path of ["/upload", "/much"]) {
      const gone = new Promise<string>((resolve) => (left = resolve));
      const arrived = new Promise<void>((resolve) => (began = resolve));
      const method = path === "/upload" ? "POST" : "GET";
      const session = protocol === "HTTP/2" ? http2.connect(`http://${address}:${ports.http}`) : undefined;
      const client =
        session?.request({ ":path": path, ":authority": host, ":method": method }, { endStream: method === "GET" }) ??
        connect(ports.http, address);
      client.on("error", () => {});
      const head = `${method} ${path} HTTP/1.1\r\nhost: ${host}\r\n`;
      if (session === undefined) client.write(method === "GET" ? `${head}\r\n` : `${head}content-length: 1000000\r\n\r\n`);
      if (method === "POST") client.write("the first part");
      await (method === "GET" ? once(client, "data") : arrived);
      client.destroy();
      session?.destroy();
      expect(await gone).toBe(path);
    }
  });

  test("notices that a backend ended its connection", async () => {
    const quick = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    const at = await opened(quick, { route: () => backendOf("h2c"), certificate: () => undefined });
    for (let i = 0; i < 3; i++) {
      const connected = once(servers.h2c, "connection") as Promise<[Socket]>;
      const answer = await new Promise<IncomingMessage>((resolve) => http.get({ host: address, port: at.http, agent: false }, resolve));
      expect(answer.resume().statusCode).toBe(200);
      const [socket] = await connected;
      const closed = once(socket, "close");
      socket.end();
      await closed;
    }
    quick.close();
  });
  test("goes on after many clients have cancelled their downloads from one backend", async () => {
    const quick = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    onTestFinished(() => quick.close());
    const at = await opened(quick, { route: () => backendOf("h2c"), certificate: () => undefined });
    const streamCounts = new Map<unknown, number>();
    const count = ({ session }: http2.ServerHttp2Stream) => streamCounts.set(session, (streamCounts.get(session) ?? 0) + 1);
    servers.h2c.on("stream", count);
    onTestFinished(() => void servers.h2c.off("stream", count));
    // Node.js ends a connection after too many frames for streams that it has reset, and its requests then fail.
    for (let i = 0; i < CANCELLED_DOWNLOADS; i++) {
      const gone = new Promise((resolve) => (left = resolve));
      const options = { host: address, port: at.http, path: "/much", agent: false };
      const answer = await new Promise<IncomingMessage>((resolve) => http.get(options, resolve));
      expect(answer.destroy().statusCode).toBe(200);
      await gone;
    }
    expect(Math.max(...streamCounts.values())).toBeLessThanOrEqual(BACKEND_CANCELS_MAX);
  });
  test("goes on after a cancel, and keeps the backend's connection open", async () => {
    const clock = new ManualClock();
    const quick = new HttpFront({ clock, network: machineNetwork() });
    const relayed: Socket[] = [];
    const relay = createServer((socket) => {
      const backend = connect(backendOf("h2c").port, address).on("error", () => {});
      socket.on("error", () => {}).on("close", () => backend.destroy());
      socket.pipe(backend).pipe(socket);
      relayed.push(backend);
    });
    onTestFinished(() => {
      quick.close();
      relay.close();
    });
    await once(relay.listen(0, address), "listening");
    const to = { ...backendOf("h2c"), port: (relay.address() as AddressInfo).port };
    const at = await opened(quick, { route: () => to, certificate: () => undefined });
    const get = (path: string) =>
      new Promise<IncomingMessage>((resolve) => http.get({ host: address, port: at.http, path, agent: false }, resolve));
    const download = await get("/much");
    const [first] = relayed;
    const gone = new Promise((resolve) => (left = resolve));
    download.destroy();
    await gone;
    expect((await get("/")).resume().statusCode).toBe(200);
    await clock.advance(BACKEND_SETTINGS_ACK_MS);
    expect((await get("/")).resume().statusCode).toBe(200);
    expect(first?.destroyed).toBe(false);
  });
  test("survives clients that cancel at once, and offers of protocols between unfinished answers", async () => {
    const session = http2.connect(`http://${address}:${ports.http}`);
    await once(session, "remoteSettings");
    for (const authority of ["none", "http"])
      for (let i = 0; i < 20; i++) {
        const stream = session.request({ ":authority": authority, expect: "100-continue" });
        stream.on("error", () => {});
        stream.close(http2.constants.NGHTTP2_CANCEL);
      }
    session.destroy();
    const socket = connect(ports.http, address);
    const offer = "GET / HTTP/1.1\r\nhost: http\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n";
    socket.write(`POST /never HTTP/1.1\r\nhost: http\r\ncontent-length: 0\r\n\r\n${offer}`);
    expect(await text(socket)).toBe("");
    expect((await ask({ ":authority": "http" })).head[":status"]).toBe(200);
  });
  test("survives routes that ask for headers that cannot be said", async () => {
    const odd = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    const headers = [{ set: [{ name: "x", value: "a\nb€" }] }];
    for (const more of [{ request: headers }, { response: headers }]) {
      const at = await opened(odd, { route: () => backendOf("http"), certificate: () => undefined, more });
      for (const change of ["", "connection: upgrade\r\nupgrade: x\r\n"]) {
        const socket = connect(at.http, address);
        socket.write(`GET / HTTP/1.1\r\nhost: a\r\n${change}connection: close\r\n\r\n`);
        expect(await text(socket)).toMatch(/^$|^HTTP\/1.1 502 /);
      }
    }
    odd.close();
  });
  test.each(["http", "h2c"])("gives mirrors that speak %s the same request", async (host) => {
    const copied = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    const seen = new Promise((resolve) => (hashed = (hash) => resolve(hash)));
    const mirrors = [backendOf(host), { ...backendOf("http"), port: 1 }];
    const at = await opened(copied, { route: () => backendOf("http"), certificate: () => undefined, more: { mirrors } });
    const once = new Promise<string>((resolve) => {
      const request = http.request({ host: address, port: at.http, path: "/mirrored", method: "POST", agent: false });
      request.on("response", (response) => resolve(text(response)));
      request.end("hello");
    });
    const hash = createHash("sha256").update("hello").digest("hex");
    expect([await once, await seen]).toEqual([hash, [hash, hash]]);
    copied.close();
  });

  describe("disconnects", () => {
    const clock = new ManualClock();
    const slow = new HttpFront({ clock, network: machineNetwork() });
    test("backends that take too long, and says so", async () => {
      const { http: port } = await opened(slow, { ...served, more: { timeoutMs: 700 } });
      const before = clock.pending.length;
      const answered = new Promise<IncomingMessage>((resolve) => http.get({ host: address, port, path: "/never", agent: false }, resolve));
      await until("it waits", () => clock.pending.slice(before).length > 0 && clock.pending.includes(700));
      const gone = new Promise<string>((resolve) => (left = resolve));
      await clock.advance(700);
      expect([(await answered).resume().statusCode, await gone]).toEqual([504, "/never"]);
    });
    afterAll(() => slow.close());
    const served = { route: () => backendOf("http"), certificate: () => undefined };
    test("clients that say nothing, or nothing more", async () => {
      const { http: port } = await opened(slow, served);
      const silent = connect(port, address);
      await once(silent, "connect");
      const session = http2.connect(`http://${address}:${port}`);
      await once(session, "remoteSettings");
      const closed = [once(silent.resume(), "close"), once(session, "close")];
      // Its frame is longer than any may be.
      const wrong = connect(port, address);
      wrong.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0\xff\xff\xff\0\0\0\0\0\x01", "latin1");
      closed.push(once(wrong.resume(), "close"));
      // Newer versions of Node.js close that connection by themselves.
      await until("all are known", () => clock.pending.length === (wrong.destroyed ? 2 : 3));
      await clock.advance(120_000);
      await Promise.all(closed);
    });
    test.each(["HTTP/1.1", "HTTP/2"])("clients that do not read their answer, over %s", async (protocol) => {
      const { http: port } = await opened(slow, served);
      const before = clock.pending.length;
      const session = protocol === "HTTP/2" ? http2.connect(`http://${address}:${port}`) : undefined;
      const client = session?.request({ ":path": "/much" }) ?? connect(port, address);
      client.on("error", () => {});
      if (session === undefined) client.write("GET /much HTTP/1.1\r\nhost: a\r\n\r\n");
      await until("the answer waits", () => clock.pending.slice(before).includes(120_000));
      const closed = new Promise((resolve) => client.on("close", resolve));
      await clock.advance(120_000);
      client.resume();
      await closed;
      session?.destroy();
    });
  });
});
