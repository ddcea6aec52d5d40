// Tier change: it is too slow for the quick tier.
import { once } from "node:events";
import { connect } from "node:net";
import tls from "node:tls";
import { gunzipSync } from "node:zlib";
import { describe, expect, onTestFinished, test } from "vitest";
import { listenPlain } from "../../../src/lib/http/index.ts";
import type { HttpResponse } from "../../../src/lib/http/types.ts";
import { getMemoryBudget } from "../../../src/lib/wire/socket/index.ts";
import { until } from "../../kit/until.ts";
import { Raw } from "../wire/raw.ts";
import { ask, client, PROTOCOLS, type Protocol } from "./clients.ts";
import { ERRORS, Field, LIMITS, Streamed, textResponse } from "./field.ts";

const MB = 1024 * 1024;
async function open(connectionsBytesMax = LIMITS.connectionsBytesMax): Promise<Field> {
  const field = await Field.open({ limits: { connectionsBytesMax } });
  onTestFinished(() => field.close());
  return field;
}
function clientOf(protocol: Protocol, field: Field) {
  const made = client(protocol, field.trust);
  onTestFinished(() => made.close());
  return made;
}
/** Returns the buffered bytes that count against the budget with this limit, excluding the headers of open requests. */
function bodyBytesIn(limit: number): number {
  getMemoryBudget(limit).recount();
  return getMemoryBudget(limit).buffered;
}
const inPieces = (pieces: () => Iterator<Uint8Array>): HttpResponse => ({
  kind: "bytes",
  code: 200,
  headers: new Map(),
  body: [],
  pieces: { heldBytes: 0, [Symbol.iterator]: pieces },
});

describe.each(PROTOCOLS)("a body in pieces over %s", (protocol) => {
  test("is produced no faster than it is read, and arrives whole", async () => {
    const field = await open();
    const piece = Buffer.alloc(64 * 1024, 1);
    const count = 600;
    let made = 0;
    field.on("/large", () =>
      inPieces(function* () {
        for (; made < count; made++) yield piece;
      }),
    );
    const down = await clientOf(protocol, field).begin({ path: "/large", body: "" }).down;
    const other = clientOf(protocol, field);
    for (let before = -1; before !== made;) {
      before = made;
      for (let i = 0; i < 5; i++) await ask(other, { method: "POST", path: "/echo", body: "x" });
    }
    expect(made).toBeLessThan(count / 2);
    let bytes = 0;
    for await (const chunk of down) bytes += (chunk as Buffer).length;
    expect(bytes).toBe(count * piece.length);
  });

  test("is compressed on request, and aborted if a piece fails", async () => {
    const field = await open();
    field.on("/words", () => inPieces(() => ["one ", "", "two"].map((text) => Buffer.from(text)).values()));
    field.on("/fails", () =>
      inPieces(function* () {
        yield Buffer.from("one");
        throw new Error("broken");
      }),
    );
    const by = clientOf(protocol, field);
    const got = await ask(by, { path: "/words", headers: { "accept-encoding": "gzip" } });
    expect([got.headers["content-encoding"], gunzipSync(got.body).toString()]).toEqual(["gzip", "one two"]);
    await expect(ask(by, { path: "/fails" })).rejects.toThrow();
  });
});

describe("the memory limit over HTTP/1.1", () => {
  function silentReader(field: Field, request: string): tls.TLSSocket {
    const socket = tls.connect(field.trust).on("error", () => {});
    onTestFinished(() => void socket.destroy());
    socket.write(request);
    return socket;
  }

  test("disconnects clients that do not read, and serves the others", async () => {
    const field = await open(40 * MB);
    const body = [Buffer.alloc(16 * MB)];
    let served = 0;
    field.on("/large", () => {
      served++;
      return { kind: "bytes", code: 200, headers: new Map(), body };
    });
    for (let i = 0; i < 4; i++) silentReader(field, "GET /large HTTP/1.1\r\nHost: a\r\n\r\n");
    await until("all were served", async () => served === 4);
    expect((await ask(clientOf("HTTP/1.1", field), { method: "POST", path: "/echo", body: "x" })).code).toBe(200);
    expect(Math.round(getMemoryBudget(40 * MB).total / MB)).toBe(32);
  });

  test("does not count a chunked body that has arrived against a response that lasts", async () => {
    const field = await open(9 * MB);
    const watch = new Streamed();
    field.on("/watch", async (request) => {
      await request.body();
      return watch.answer();
    });
    const socket = silentReader(field, "POST /watch HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n");
    await until("it is counted", async () => bodyBytesIn(9 * MB) === LIMITS.bodyBytesMax);
    socket.write("0\r\n\r\n");
    await until("it is not counted any more", async () => watch.sink !== undefined && bodyBytesIn(9 * MB) === 0);
  });

  test("lets large uploads wait for room, while small ones pass", async () => {
    const field = await open(7 * MB);
    const memory = getMemoryBudget(7 * MB);
    const stalled = [1, 2].map(() => silentReader(field, `POST /echo HTTP/1.1\r\nHost: a\r\nContent-Length: ${2 * MB}\r\n\r\nx`));
    await until("they are counted", async () => bodyBytesIn(7 * MB) === 4 * MB);
    let begun = false;
    let isRead = false;
    field.on("/large", async (request) => {
      begun = true;
      const { length } = await request.body();
      isRead = true;
      return textResponse(200, String(length));
    });
    const large = ask(clientOf("HTTP/1.1", field), { method: "POST", path: "/large", body: Buffer.alloc(MB) });
    await until("it has arrived", async () => begun);
    const small = { method: "POST", path: "/echo", headers: { "content-length": "20000" }, body: Buffer.alloc(20_000) };
    expect((await ask(clientOf("HTTP/1.1", field), small)).code).toBe(200);
    expect([isRead, Math.round(memory.total / MB)]).toEqual([false, 4]);
    for (const socket of stalled) socket.destroy();
    expect((await large).body.toString()).toBe(String(MB));
    await until("nothing is counted", async () => memory.total === 0);
  });
});

test("a full listener closes its oldest silent connection for a new client", async () => {
  const options = { limits: { ...LIMITS, connectionsMax: 3 }, errors: ERRORS, handle: async () => textResponse(200, "served") };
  const listener = await listenPlain(options, { host: "127.0.0.1", port: 0 });
  onTestFinished(() => listener.close());
  const silent: Raw[] = [];
  for (let i = 0; i < 3; i++) silent.push(await Raw.open(listener.port));
  const next = new Raw(connect(listener.port, "127.0.0.1")).say(Buffer.from("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
  onTestFinished(() => {
    for (const raw of [...silent, next]) raw.end();
  });
  await until("it is served", async () => next.bytes.includes("served") && silent.some((raw) => raw.isOver));
  expect(silent.map((raw) => raw.isOver)).toEqual([true, false, false]);
});

test("long heads are accepted up to their limit, and incomplete ones count against the memory of all connections", async () => {
  const field = await Field.open({ limits: { headBytesMax: MB, connectionsBytesMax: 2 * MB + 1, handshakeMs: 240_000 } });
  onTestFinished(() => field.close());
  const say = (text: string) => {
    const socket = tls.connect({ ...field.trust, ALPNProtocols: ["http/1.1"] }).on("error", () => {});
    onTestFinished(() => void socket.destroy());
    socket.write(text);
    return socket;
  };
  const line = `GET /echo?${"a".repeat(MB / 2)}`;
  const whole = say(`${line} HTTP/1.1\r\nhost: x\r\n\r\n`);
  expect(String(await once(whole, "data"))).toMatch(/200 OK.*Connection: close/s);
  const small = say("GET /echo HTTP/1.1\r\nhost: x\r\n\r\n");
  await once(small, "data");
  const sockets = Array.from({ length: 8 }, () => say(line).resume());
  await until("those beyond the limit are closed", () => sockets.filter(({ destroyed }) => destroyed).length >= 4);
  expect(small.destroyed).toBe(false);
});
