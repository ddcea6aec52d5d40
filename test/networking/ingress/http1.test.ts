import { once } from "node:events";
import http, { type IncomingMessage } from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { BodyReader, type Framing, readRequestHead, readResponseHead, writeFields } from "../../../src/networking/ingress/http1/index.ts";
import { HttpFront } from "../../../src/networking/ingress/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { opened } from "./opened.ts";

const address = "127.0.0.1";
const bytes = (from: string): Buffer => Buffer.from(from, "latin1");

describe("requests that are read here", () => {
  test("are whole, without a body, and leave what follows alone", () => {
    const head = "GET /a?b HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 1\r\nConnection: close\r\nAccept: *\r\n\r\n";
    const read = readRequestHead(bytes(`${head}GET`));
    expect(read).toMatchObject({ method: "GET", path: "/a?b", host: "a", lines: "Accept: *\r\n", isLast: true, bytes: head.length });
  });
  test.each([
    ["a body", "GET / HTTP/1.1\r\nhost: a\r\ncontent-length: 0\r\n\r\n"],
    ["a body in chunks", "GET / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"],
    ["another method", "POST / HTTP/1.1\r\nhost: a\r\n\r\n"],
    ["two hosts", "GET / HTTP/1.1\r\nhost: a\r\nhost: a\r\n\r\n"],
    ["another protocol", "GET / HTTP/1.1\r\nupgrade: x\r\nconnection: upgrade\r\n\r\n"],
    ["fields for this connection", "GET / HTTP/1.1\r\nconnection: x\r\nx: 1\r\n\r\n"],
    ["a whole address", "GET http://a/ HTTP/1.1\r\n\r\n"],
    ["another version", "GET / HTTP/1.0\r\n\r\n"],
    ["an end that is to come", "GET / HTTP/1.1\r\nhost: a\r\n"],
    ["a line that ends in LF alone", "GET / HTTP/1.1\r\nhost: a\nx: 1\r\n\r\n"],
    ["a CR within a line", "GET / HTTP/1.1\r\nhost: a\rx: 1\r\n\r\n"],
    ["a folded line", "GET / HTTP/1.1\r\nhost: a\r\n b\r\n\r\n"],
    ["a space before the colon", "GET / HTTP/1.1\r\nhost : a\r\n\r\n"],
    ["a NUL", "GET / HTTP/1.1\r\nhost: a\0\r\n\r\n"],
  ])("are not those with %s", (_, from) => expect(readRequestHead(bytes(from))).toBeUndefined());
  test("are not changed into others by what routes set", () => {
    for (const fields of [{ x: "a\r\ny: b" }, { "x\r\ny": "a" }, { x: "€" }, { "x:y": "a" }])
      expect(() => writeFields(fields)).toThrow("cannot say");
  });
});

describe("bodies end where their heads say it", () => {
  const read = (framing: Framing, parts: readonly string[]): readonly unknown[] => {
    const reader = new BodyReader(framing);
    let body = "";
    for (const part of parts) {
      const result = reader.read(bytes(part), (own) => (body += Buffer.from(own).toString("latin1")));
      if (result !== "more") return [result, body, reader.trailers];
    }
    return ["more", body, reader.trailers];
  };
  const CHUNKED = "5;x=y\r\nhello\r\n1\r\n!\r\n0\r\nLast: word\r\n\r\nHTTP/1.1 200";
  test("whatever pieces they come in", () => {
    const end = CHUNKED.indexOf("HTTP");
    expect(read({ kind: "chunked" }, [CHUNKED])).toEqual([end, "hello!", { last: "word" }]);
    expect(read({ kind: "chunked" }, [...CHUNKED])).toEqual([1, "hello!", { last: "word" }]);
    for (let i = 1; i < end; i++)
      expect(read({ kind: "chunked" }, [CHUNKED.slice(0, i), CHUNKED.slice(i)])).toEqual([end - i, "hello!", { last: "word" }]);
    expect(read({ kind: "length", bytes: 3 }, ["ab", "cd"])).toEqual([1, "abc", {}]);
    expect(read({ kind: "length", bytes: 0 }, [""])).toEqual([0, "", {}]);
    expect(read({ kind: "close" }, ["ab", "cd"])).toEqual(["more", "abcd", {}]);
  });
  test.each(["x\r\n", "-1\r\n", "5\nhello", "1\r\nab\r\n", "0x1\r\na", " 1\r\na", "1".repeat(13), "0\r\nx y\r\n\r\n", "1;a\rb\r\n"])(
    "or are malformed: %j",
    (from) => expect(read({ kind: "chunked" }, [`${from}${"x".repeat(5_000)}`])[0]).toBe("malformed"),
  );
});

interface Said {
  readonly text: string;
  /** The backend ends the connection then. */
  readonly isEnded?: boolean;
}
const ANSWERS: readonly Said[] = [
  { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok" },
  { text: "HTTP/1.1 200\r\nContent-Length:2\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n" },
  { text: "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early\r\nlink: x\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\n\r\nok", isEnded: true },
  { text: "HTTP/1.0 200 OK\r\n\r\nok", isEnded: true },
  { text: "HTTP/1.1 204 No Content\r\n\r\n" },
  { text: "HTTP/1.1 304 Not Modified\r\ncontent-length: 9\r\n\r\n" },
  { text: "HTTP/1.1 200 OK\r\nset-cookie: a\r\nset-cookie: b\r\ncontent-length: 0\r\n\r\n" },
  { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\ntransfer-encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n" },
  { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\ncontent-length: 3\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\ncontent-length: 2, 2\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\ncontent-length: +2\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\nx: a\r\n b\r\ncontent-length: 2\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\nx : a\r\ncontent-length: 2\r\n\r\nok" },
  { text: "ICY 200 OK\r\ncontent-length: 2\r\n\r\nok" },
  { text: "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\nnot hex\r\n" },
];
describe("answers", () => {
  let said: Said = { text: "" };
  const connections: Socket[] = [];
  /** The connection of each request. */
  const asked: Socket[] = [];
  const backend: Server = createServer({ allowHalfOpen: true }, (socket) => {
    connections.push(socket);
    socket.on("error", () => {});
    socket.on("data", () => {
      asked.push(socket);
      socket.write(bytes(said.text));
      if (said.isEnded === true) socket.end();
    });
    socket.on("end", () => socket.end());
  });
  const front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
  let port = 0;
  beforeAll(async () => {
    await new Promise<void>((resolve) => backend.listen(0, address, resolve));
    const to = { address, port: (backend.address() as AddressInfo).port, isSecure: false, isHttp2: false };
    ({ http: port } = await opened(front, { route: () => to, certificate: () => undefined }));
  });
  afterAll(() => {
    front.close();
    for (const socket of connections) socket.destroy();
    backend.close();
  });
  const ask = (at: number, path = "/"): Promise<unknown> =>
    new Promise((resolve) => {
      const request = http.get({ host: address, port: at, path, agent: false }, async (answer: IncomingMessage) => {
        const body = await text(answer).catch(() => "cut short");
        resolve(body === "cut short" ? "refused" : [answer.statusCode, answer.headers["set-cookie"], body]);
      });
      request.on("error", () => resolve("refused"));
    });

  test.each(ANSWERS)("are read as Node.js does: $text", async (answer) => {
    said = answer;
    const direct = await ask((backend.address() as AddressInfo).port);
    const through = await ask(port);
    const isRefused = Array.isArray(through) && through[0] === 502;
    expect(isRefused ? "refused" : through).toEqual(direct);
  });
  test.each(["HTTP/1.1 200 OK\nset-cookie: a\ncontent-length: 2\n\nok", "HTTP/1.1 200 OK\r\nset-cookie: a\ncontent-length: 2\r\n\nok"])(
    "may end their lines in LF alone, as Go's client takes them: %j",
    async (answer) => {
      said = { text: answer };
      expect(await ask(port)).toEqual([200, ["a"], "ok"]);
      expect(readResponseHead(bytes(answer.slice(0, 40)), "GET")).toBe("more");
    },
  );
  test("have a date, whether the backend says it or not", async () => {
    const dateOf = (head: string): Promise<string | undefined> => {
      said = { text: `HTTP/1.1 200 OK\r\n${head}content-length: 0\r\n\r\n` };
      return new Promise((resolve) => {
        http.get({ host: address, port, agent: false }, (answer) => resolve(answer.resume().headersDistinct["date"]?.join()));
      });
    };
    expect(await dateOf("Date: Thu, 01 Jan 2026 00:00:00 GMT\r\n")).toBe("Thu, 01 Jan 2026 00:00:00 GMT");
    expect(Date.parse((await dateOf("x: date\r\n")) ?? "")).toBeGreaterThan(Date.now() - 60_000);
  });
  test("keep fields to their connection that any of its Connection fields names", async () => {
    const head = readResponseHead(bytes("HTTP/1.1 200 OK\r\nconnection: a\r\nconnection: b\r\na: 1\r\nb: 2\r\nc: 3\r\n\r\n"), "GET");
    expect(head).toMatchObject({ lines: "c: 3\r\n" });
  });
  test("of one connection are given to the requests that they are for, in order", async () => {
    said = { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok" };
    const socket = connect(port, address);
    socket.write(
      "GET /1 HTTP/1.1\r\nhost: a\r\n\r\nHEAD /2 HTTP/1.1\r\nhost: a\r\n\r\nPOST /3 HTTP/1.1\r\nhost: a\r\ncontent-length: 2\r\n\r\nhi",
    );
    socket.write("GET /4 HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n");
    const parts = (await text(socket)).split("HTTP/1.1 200 OK\r\n").slice(1);
    expect(parts.map((part) => part.split("\r\n\r\n")[1])).toEqual(["ok", "", "ok", "ok"]);
  });
  test("that nobody asked for are given to no other request", async () => {
    said = { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nokHTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nevil" };
    expect(await ask(port)).toEqual([200, undefined, "ok"]);
    const used = asked.at(-1);
    said = { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok" };
    expect(await ask(port)).toEqual([200, undefined, "ok"]);
    expect(asked.at(-1)).not.toBe(used);
  });
  test("are waited for on another connection if an idle one ends with the request", async () => {
    said = { text: "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok" };
    await ask(port);
    const kept = asked.at(-1) as Socket;
    const before = asked.length;
    kept.removeAllListeners("data");
    kept.once("data", () => {
      asked.push(kept);
      kept.destroy();
    });
    expect(await ask(port)).toEqual([200, undefined, "ok"]);
    expect(asked.slice(before).map((socket) => socket === kept)).toEqual([true, false]);
  });
  test("cannot be longer than their head says, nor endless before it ends", () => {
    expect(readResponseHead(bytes(`HTTP/1.1 200 OK\r\nx: ${"a".repeat(20_000)}`), "GET")).toBe("malformed");
    expect(readResponseHead(bytes("HTTP/1.1 200 OK\r\nx: a"), "GET")).toBe("more");
  });
  test("end for a client that leaves", async () => {
    said = { text: "HTTP/1.1 200 OK\r\ncontent-length: 20\r\n\r\nthe first part" };
    const client = connect(port, address);
    client.write("GET / HTTP/1.1\r\nhost: a\r\n\r\n");
    await once(client, "data");
    const used = asked.at(-1) as Socket;
    const gone = once(used, "end");
    client.destroy();
    await gone;
  });
});
