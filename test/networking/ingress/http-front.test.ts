import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { connect as connectSecurely, type TLSSocket } from "node:tls";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { HttpFront } from "../../../src/networking/ingress/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { opened, type Served } from "./opened.ts";

const address = "127.0.0.1";
const PLAIN = { address, isSecure: false, isHttp2: false };
describe("the server in front of services", () => {
  const backend = http.createServer((request, response) => {
    response.writeHead(201, { "set-cookie": ["a=1", "b=2"], "x-seen": JSON.stringify(request.headers) });
    request.pipe(response);
  });
  let passedOn = "";
  backend.on("upgrade", ({ headers, url }, socket, head) => {
    if (url === "/plain") {
      socket.on("data", (part) => (passedOn += part));
      return void socket.write("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok");
    }
    const from = `x-from: ${headers["x-forwarded-for"]}`;
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nupgrade: echo\r\nconnection: upgrade\r\n${from}\r\n\r\n`);
    socket.write(head);
    socket.pipe(socket);
  });
  const own = selfSigned({ commonName: "a.example", dnsNames: ["a.example"], usages: ["server"] });
  const shown = { cert: own.certPem, key: own.keyPem };
  let front: HttpFront;
  let ports = { http: 0, https: 0 };
  beforeAll(async () => {
    await new Promise<void>((resolve) => backend.listen(0, address, resolve));
    const { port } = backend.address() as AddressInfo;
    front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    ports = await opened(front, {
      route: ({ target: { host } }) => (host === "none" ? undefined : { ...PLAIN, port: host === "gone" ? 1 : port }),
      certificate: (host) => (host === "a.example" ? shown : undefined),
    });
  });
  afterAll(() => {
    front.close();
    backend.close();
    backend.closeAllConnections();
  });
  const toBackend: Served = {
    route: () => ({ ...PLAIN, port: (backend.address() as AddressInfo).port }),
    certificate: () => undefined,
  };
  const ask = (host: string, body = "", method = "POST"): Promise<IncomingMessage> =>
    new Promise((resolve, reject) => {
      const chunked = method === "POST" ? {} : { "transfer-encoding": "chunked" };
      const headers = { host, "x-forwarded-for": "10.0.0.1", ...chunked };
      http.request({ host: address, port: ports.http, method, headers, agent: false }, resolve).on("error", reject).end(body);
    });

  test("passes a request on with who asked, and its answer back whole", async () => {
    const answer = await ask("a.example", "hello");
    expect([answer.statusCode, answer.headers["set-cookie"], await text(answer)]).toEqual([201, ["a=1", "b=2"], "hello"]);
    const seen = JSON.parse(String(answer.headers["x-seen"]));
    expect(seen).toMatchObject({ host: "a.example", "x-forwarded-for": address, "x-forwarded-proto": "http" });
  });
  // With and without a body: two ways through the server.
  test.each(["GET", "POST"])("tells a backend nothing that the client claims about itself: %s", async (method) => {
    const claims = {
      ...{ "x-real-ip": "1.1.1.1", "x-forwarded-port": "1", "x-forwarded-prefix": "/x", "x-forwarded-scheme": "x", "x-scheme": "x" },
      ...{ forwarded: "for=1.1.1.1", proxy: "http://1.1.1.1", X_Forwarded_For: "1.1.1.1", "x-original-forwarded-for": "1.1.1.1" },
    };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = {
        host: address,
        port: ports.http,
        method,
        headers: { host: "a.example:8080", "x-own": "kept", ...claims },
        agent: false,
      };
      http.request(options, resolve).on("error", reject).end();
    });
    answer.resume();
    const {
      connection: _,
      "content-length": _length,
      "transfer-encoding": _coding,
      ...seen
    } = JSON.parse(String(answer.headers["x-seen"]));
    expect(seen).toEqual({
      ...{
        host: "a.example:8080",
        "x-own": "kept",
        "x-real-ip": address,
        "x-forwarded-for": address,
        "x-forwarded-host": "a.example:8080",
      },
      ...{ "x-forwarded-port": "8080", "x-forwarded-proto": "http", "x-forwarded-scheme": "http", "x-scheme": "http" },
    });
  });
  test("says of every request where its body ends: the rest would be another request, which no route allowed", async () => {
    expect(await text(await ask("a.example", "GET /other HTTP/1.1\r\n\r\n", "DELETE"))).toBe("GET /other HTTP/1.1\r\n\r\n");
  });
  test("says what nobody serves, and what does not answer", async () => {
    expect([(await ask("none")).statusCode, (await ask("gone")).statusCode]).toEqual([404, 502]);
  });
  test("shows a host its own certificate", async () => {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      const to = {
        host: address,
        port: ports.https,
        servername: "a.example",
        ca: own.certPem,
        headers: { host: "a.example" },
        agent: false,
      };
      https.get(to, resolve).on("error", reject);
    });
    expect((answer.socket as TLSSocket).authorized).toBe(true);
    expect(JSON.parse(String(answer.headers["x-seen"]))).toMatchObject({ "x-forwarded-proto": "https" });
    answer.resume();
  });
  test("lets a connection go on that changes its protocol", async () => {
    const socket = connect(ports.http, address);
    socket.write("GET / HTTP/1.1\r\nhost: a.example\r\nconnection: upgrade\r\nupgrade: echo\r\nX-Forwarded-For: 10.0.0.1\r\n\r\nhello");
    let seen = "";
    for await (const part of socket) {
      seen += part;
      if (seen.endsWith("hello")) break;
    }
    expect(seen).toMatch(/^HTTP\/1.1 101 /);
    expect(seen).toContain(`x-from: ${address}\r\n`);
    socket.destroy();
  });
  test("ends a connection that was not to change its protocol: what follows has no route", async () => {
    const socket = connect(ports.http, address);
    socket.write("GET /plain HTTP/1.1\r\nhost: a.example\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\nGET /other HTTP/1.1\r\n\r\n");
    const answer = await text(socket);
    expect([answer.split("\r\n", 1)[0], answer.split("\r\n\r\n")[1]]).toEqual(["HTTP/1.1 200 OK", "ok"]);
    expect(passedOn).toBe("");
  });
  test("leaves no connection to a backend behind if a route asks for a header that HTTP does not allow", async () => {
    let connections = 0;
    const count = (): void => void connections++;
    backend.on("connection", count);
    const more = { request: [{ set: [{ name: "x", value: "€" }] }] };
    const changing = await opened(front, { ...toBackend, more });
    const socket = connect(changing.http, address);
    socket.write("GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n");
    expect(await text(socket)).toMatch(/^HTTP\/1.1 502 /);
    backend.off("connection", count);
    expect(connections).toBe(0);
  });
  test("notices that a backend closed an idle connection", async () => {
    const closing = http.createServer(({ socket }, response) => {
      response.writeHead(200, { connection: "keep-alive", "keep-alive": "timeout=100" }).end();
      // Earlier than it says. The server's own time for idle connections is a second at least.
      response.once("finish", () => setTimeout(() => socket.end(), 20));
    });
    await new Promise<void>((resolve) => closing.listen(0, address, resolve));
    const quick = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    const { port } = closing.address() as AddressInfo;
    const at = await opened(quick, { route: () => ({ ...PLAIN, port }), certificate: () => undefined });
    for (let i = 0; i < 3; i++) {
      const idle = once(closing, "connection").then(([socket]) => once(socket, "close"));
      const method = "POST";
      const answer = await new Promise<IncomingMessage>((resolve, reject) =>
        http.request({ host: address, port: at.http, method, agent: false }, resolve).on("error", reject).end("x"),
      );
      expect(answer.resume().statusCode).toBe(200);
      await idle;
    }
    quick.close();
    closing.close();
  });
  test("closes idle connections and those that changed their protocol", async () => {
    const closing = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    const { http: port, https: securePort } = await opened(closing, toBackend);
    const [idle, upgraded] = [connect(port, address), connect(port, address)];
    const secure = connectSecurely({ port: securePort, host: address, rejectUnauthorized: false });
    upgraded.write("GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n");
    await Promise.all([once(idle, "connect"), once(upgraded, "data"), once(secure, "secureConnect")]);
    const sockets = [idle, upgraded, secure];
    const closed = sockets.map((socket) => {
      socket.on("error", () => {});
      return once(socket.resume(), "close");
    });
    closing.close();
    await Promise.all(closed);
  });
  test("closes ports that are just being opened", async () => {
    const closing = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    const opening = opened(closing, toBackend);
    closing.close();
    for (const port of Object.values(await opening))
      await expect(machineNetwork().connect({ address, port })).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });
});
