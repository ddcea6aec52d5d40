import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import net, { type AddressInfo, type Socket } from "node:net";
import { Duplex, PassThrough } from "node:stream";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { dialTcp, HttpClient, type Target } from "../../../src/lib/http/index.ts";
import { TestCa } from "../../kit/certificates.ts";
import { until } from "../../kit/until.ts";
import { whole } from "./clients.ts";
import { Field, Streamed, textResponse } from "./field.ts";

let field: Field;
let target: Target;
beforeAll(async () => {
  field = await Field.open();
  target = { host: "127.0.0.1", port: field.port, tls: { ca: field.ca.ca.certPem } };
});
afterAll(() => field.close());

const servers: net.Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((done) => server.close(done));
});
async function listening(server: net.Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  return (server.address() as AddressInfo).port;
}
const get = (path: string) => ({ method: "GET", path, headers: [] }) as const;
async function textOf(sent: Promise<{ readonly response: IncomingMessage }>): Promise<string> {
  return (await whole((await sent).response)).toString();
}

describe("a request", () => {
  const client = new HttpClient();

  test("takes its headers, a body of bytes or of a stream, and a client certificate along", async () => {
    const { certPem: cert, keyPem: key } = field.ca.issue("ann");
    field.on("/told", async (request) => {
      const body = (await request.body()).toString();
      return textResponse(200, [request.method, request.header("x-many"), request.certificate?.commonName, body].join(" "));
    });
    const asked = {
      target: { ...target, tls: { ...target.tls, cert, key } },
      method: "POST",
      path: "/told",
      headers: ["X-Many", "1", "x-many", "2"],
    };
    expect(await textOf(client.send({ ...asked, body: Buffer.from("bytes") }))).toBe("POST 1, 2 ann bytes");
    const body = new PassThrough();
    body.end("stream");
    expect(await textOf(client.send({ ...asked, body }))).toBe("POST 1, 2 ann stream");
  });

  test("names its host, with a port that is not the scheme's own, unless it has a name already", async () => {
    const server = http.createServer((request, response) => response.end(request.headers.host));
    const port = await listening(server);
    const plain = { host: "127.0.0.1", port };
    expect(await textOf(client.send({ target: plain, ...get("/") }))).toBe(`127.0.0.1:${port}`);
    expect(await textOf(client.send({ target: plain, ...get("/"), headers: ["Host", "x.example"] }))).toBe("x.example");
    const dial = (_: Target, signal: AbortSignal) => dialTcp(plain, signal);
    expect(await textOf(new HttpClient({ dial }).send({ target: { host: "x.example", port: 80 }, ...get("/") }))).toBe("x.example");
  });

  test("rejects with the system's error if nothing listens, and for a certificate of another authority", async () => {
    const server = net.createServer();
    const port = await listening(server);
    await new Promise((done) => servers.pop()?.close(done));
    await expect(client.send({ target: { ...target, port }, ...get("/") })).rejects.toMatchObject({ code: "ECONNREFUSED", port });
    const other = new TestCa();
    await expect(client.send({ target: { ...target, tls: { ca: other.ca.certPem } }, ...get("/") })).rejects.toThrow(/certificate/);
    other.remove();
  });

  test("has a limit for connecting, which a silent TLS server reaches, and none for its response", async () => {
    const sockets = new Set<Socket>();
    const port = await listening(net.createServer((socket) => sockets.add(socket.on("error", () => {}).resume())));
    const silent = client.send({ target: { ...target, port }, ...get("/"), connectMs: 50 });
    await expect(silent).rejects.toMatchObject({ code: "ETIMEDOUT" });
    for (const socket of sockets) await until("the connection is closed", () => socket.readableEnded || socket.destroyed);
    for (const socket of sockets) socket.destroy();
  });

  test("ends with its signal: before it, while it connects, and while its response is read", async () => {
    const why = new Error("not needed");
    await expect(client.send({ target, ...get("/echo"), signal: AbortSignal.abort(why) })).rejects.toBe(why);

    const never = new HttpClient({ dial: () => new Promise(() => {}) });
    const connecting = new AbortController();
    const waiting = never.send({ target, ...get("/echo"), signal: connecting.signal });
    connecting.abort(why);
    await expect(waiting).rejects.toBe(why);

    const streamed = new Streamed();
    field.on("/stream", () => streamed.answer(200, (sink) => void sink.write(Buffer.from("begun"))));
    const reading = new AbortController();
    const { response } = await client.send({ target, ...get("/stream"), signal: reading.signal });
    response.on("error", () => {}).resume();
    reading.abort(why);
    await until("the server learns of it", () => streamed.closed === 1);
  });

  test("can become another protocol", async () => {
    field.on("/up", ({ raw }) => {
      raw?.upgrade?.socket.on("data", (bytes: Buffer) => raw.upgrade?.socket.end(bytes));
      return {
        ...new Streamed().answer(101),
        headers: new Map([
          ["connection", "Upgrade"],
          ["upgrade", "test/1"],
        ]),
      };
    });
    const sent = await client.send({ target, ...get("/up"), headers: ["Connection", "Upgrade", "Upgrade", "test/1"] });
    if (sent.kind !== "upgraded") throw new Error("not upgraded");
    sent.socket.write("and back");
    expect((await whole(sent.socket)).toString()).toBe("and back");
  });
});

describe("connections", () => {
  test("that are new may have unread bytes, as they do when a server sends TLS session tickets", async () => {
    const server = net.createServer((socket) => socket.resume());
    const port = await listening(server);
    const client = new HttpClient({
      dial: async (to, signal) => {
        const [[accepted], socket] = await Promise.all([once(server, "connection"), dialTcp(to, signal)]);
        // The event loop does not poll between this write and the request, so the bytes are certainly unread.
        accepted.write("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 5\r\n\r\nearly");
        return socket;
      },
    });
    expect(await textOf(client.send({ target: { host: "127.0.0.1", port }, ...get("/") }))).toBe("early");
  });

  test("lead where `dial` leads them, through any stream", async () => {
    const targets: Target[] = [];
    const through = new HttpClient({
      dial: async (to, signal) => {
        targets.push(to);
        const socket = await dialTcp(target, signal);
        return Duplex.from({ readable: socket, writable: socket } as never);
      },
    });
    const pod = { host: "10.1.2.3", port: 443, tls: { ...target.tls, servername: "localhost" } };
    expect(await textOf(through.send({ target: pod, method: "POST", path: "/echo", headers: [], body: Buffer.from("x") }))).toBe("x");
    expect(targets).toEqual([pod]);
  });

  test("that the server closes when they are used again are replaced, for requests that may arrive twice", async () => {
    const answered = new WeakSet<object>();
    // Each connection is good for one answer.
    const server = http.createServer((request, response) => {
      if (answered.has(request.socket)) return void request.socket.destroy();
      answered.add(request.socket);
      response.end("yes");
    });
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const to = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
    const twice = async (client: HttpClient): Promise<string> => {
      await textOf(client.send({ target: to, ...get("/") }));
      return textOf(client.send({ target: to, ...get("/") }));
    };
    expect(await twice(new HttpClient({ keepAlive: true, resends: true }))).toBe("yes");
    await expect(twice(new HttpClient({ keepAlive: true }))).rejects.toThrow("socket hang up");
    server.closeAllConnections();
    await new Promise((done) => server.close(done));
  });

  test("that end within a response are not replaced: its request was answered", async () => {
    const asked: Socket[] = [];
    const server = http.createServer(({ socket }, response) => {
      if (asked.push(socket) === 1) response.end("yes");
      else response.write("begun");
    });
    const port = await listening(server);
    const again = new HttpClient({ keepAlive: true, resends: true });
    const to = { host: "127.0.0.1", port };
    await textOf(again.send({ target: to, ...get("/") }));
    const { response } = await again.send({ target: to, ...get("/") });
    asked.at(-1)?.resetAndDestroy();
    await expect(whole(response)).rejects.toThrow("aborted");
    // If the request were sent again, it would arrive before this one.
    await new HttpClient().send({ target: to, ...get("/") });
    server.closeAllConnections();
    expect(asked).toHaveLength(3);
  });

  test("are reused if wanted, but never with another client certificate", async () => {
    let dialed = 0;
    const client = new HttpClient({
      keepAlive: true,
      dial: (to, signal) => {
        dialed++;
        return dialTcp(to, signal);
      },
    });
    const ask = async (to: Target): Promise<string> => textOf(client.send({ target: to, ...get("/who") }));
    field.on("/who", ({ certificate }) => textResponse(200, certificate?.commonName ?? ""));
    const { certPem: cert, keyPem: key } = field.ca.issue("eve");
    for (let i = 0; i < 3; i++) expect(await ask(target)).toBe("");
    expect(dialed).toBe(1);
    expect(await ask({ ...target, tls: { ...target.tls, cert, key } })).toBe("eve");
    expect(dialed).toBe(2);
  });
});
