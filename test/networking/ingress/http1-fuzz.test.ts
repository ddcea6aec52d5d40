// Differential fuzzing of the ingress proxy's HTTP/1.1 parser against Node's (llhttp), over in-memory streams. Request smuggling needs two
// parsers that accept the same bytes and disagree on where a message ends.
// Tier change: it is too slow for the quick tier.
import http, { type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { BodyReader, readFields, readRequestHead, readResponseHead } from "../../../src/networking/ingress/http1/index.ts";

const CASES = Number(process.env["TRIMAST_FUZZ_CASES"] ?? 3_000);
const FIELDS = [
  ...["Content-Length: 5", "content-length: 0", "Content-Length: 05", "Content-Length: +5", "Content-Length: 5, 5", "Content-Length : 5"],
  ...["Transfer-Encoding: chunked", "transfer-encoding:\tCHUNKED ", "Transfer-Encoding: gzip, chunked", "Transfer-Encoding: identity"],
  ...["Transfer-Encoding: chunked\xa0", "Content-Length: \xa05", "Transfer_Encoding: chunked", " folded", "Upgrade: h2c", "Host: b"],
  ...["Connection: close", "Connection: keep-alive", "Connection: content-length", "X-A: 1", "X-A: \xa0\xe9\xa0", "X-B:", "Accept: */*"],
];
const BODIES = ["", "hello", "5\r\nhello\r\n0\r\n\r\n", "2;a=b\r\nhe\r\n03\r\nllo\r\n0\r\nX-T: 1\r\n\r\n"];
const NOISE = ["\r", "\n", "\r\n", " ", "\t", "\0", "\v", "\x7f", "\x85", "\xa0", ":", ";", ",", '"', "0", "f", "-", ""];
const STATUS_LINES = ["HTTP/1.1 200 OK", "HTTP/1.1 200 OK", "HTTP/1.0 200 OK", "HTTP/1.1 404", "HTTP/1.1 204 None", "HTTP/1.1 304 Same"];
const NEXT_REQUEST = "GET /next HTTP/1.1\r\nhost: a\r\n\r\n";

const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
const pick = (random: Random, choices: readonly string[]): string => choices[random.below(choices.length)] ?? "";
const someFields = (random: Random): string => Array.from({ length: random.below(3) }, () => `${pick(random, FIELDS)}\r\n`).join("");

/** Inserts, replaces or deletes up to two bytes. */
function mutate(random: Random, message: string): string {
  let mutated = message;
  for (let left = random.below(3); left > 0; left--) {
    const at = random.below(mutated.length);
    mutated = mutated.slice(0, at) + pick(random, NOISE) + mutated.slice(at + random.below(2));
  }
  return mutated;
}

function randomResponse(random: Random): string {
  const body = pick(random, BODIES);
  const framing = body.includes("\r") ? "Transfer-Encoding: chunked\r\n" : `Content-Length: ${body.length}\r\n`;
  return mutate(random, `${pick(random, STATUS_LINES)}\r\n${someFields(random)}${pick(random, [framing, framing, ""])}\r\n${body}`);
}

const memorySocket = (): Duplex => new Duplex({ read: () => {}, write: (_chunk, _encoding, done) => done() });

/** The requests that Node's server finds in these bytes. */
async function requestsByNode(wire: string): Promise<readonly IncomingMessage[]> {
  const requests: IncomingMessage[] = [];
  const socket = memorySocket();
  http.createServer({ requireHostHeader: false }, (request) => requests.push(request)).emit("connection", socket);
  socket.push(latin1(wire));
  await setImmediate();
  socket.destroy();
  return requests;
}

interface ParsedResponse {
  readonly status: number;
  readonly body: string;
}

/** Parses these bytes, followed by EOF, with Node's client. Returns undefined if the response is malformed or incomplete. */
function responseByNode(wire: string): Promise<ParsedResponse | undefined> {
  const socket = memorySocket();
  return new Promise((resolve) => {
    const request = http.request({ createConnection: () => socket as Socket }, (response) => {
      let body = "";
      response.on("data", (part: Buffer) => (body += part.toString("latin1")));
      response.on("error", () => {});
      response.on("close", () => resolve(response.complete ? { status: response.statusCode ?? 0, body } : undefined));
    });
    request.on("error", () => resolve(undefined)).end();
    request.on("socket", () => {
      socket.push(latin1(wire));
      socket.push(null);
    });
  });
}

/** Reads as `BackendRequest` does. `end` is the offset at which the next response would begin. */
function responseByIngress(packets: readonly string[]): (ParsedResponse & { readonly lines: string; readonly end: number }) | undefined {
  let received = "";
  for (const [i, packet] of packets.entries()) {
    received += packet;
    const head = readResponseHead(latin1(received), "GET");
    if (head === "malformed") return undefined;
    if (head === "more") continue;
    const reader = new BodyReader(head.framing);
    const response = { status: head.status, lines: head.lines, body: "", end: head.bytes };
    for (const part of [received.slice(head.bytes), ...packets.slice(i + 1)]) {
      const used = reader.read(latin1(part), (data) => (response.body += Buffer.from(data).toString("latin1")));
      if (used === "malformed") return undefined;
      response.end += used === "more" ? part.length : used;
      if (used !== "more") return response;
    }
    return head.framing.kind === "close" ? response : undefined;
  }
  return undefined;
}

test("a request that the fast path accepts is the same request to Node, and ends at the same byte", async () => {
  const random = seededRandom(1);
  let accepted = 0;
  for (let i = 0; i < CASES; i++) {
    const wire = mutate(random, `GET /a?b HTTP/1.1\r\nHost: a\r\n${someFields(random)}\r\n${pick(random, BODIES)}`);
    const head = readRequestHead(latin1(wire));
    if (head === undefined) continue;
    accepted++;
    const label = JSON.stringify(wire);
    const [first, ...others] = await requestsByNode(wire.slice(0, head.bytes) + NEXT_REQUEST);
    expect([first?.method, first?.url, first?.headers.host], label).toEqual([head.method, head.path, head.host]);
    expect(readFields(head.all), label).toEqual({ ...first?.headers });
    if (!head.isLast)
      expect(
        others.map(({ url }) => url),
        label,
      ).toEqual(["/next"]);
    for (let cut = 0; cut < head.bytes; cut++) if (readRequestHead(latin1(wire.slice(0, cut)))) expect.fail(`${label} is whole at ${cut}`);
  }
  expect(accepted).toBeGreaterThan(CASES / 10);
});

/** Go's client, and therefore most proxies, accept these deviations although llhttp rejects them. */
const LENIENT = [
  /(?:^|[^\r])\n/, // lines that end in LF alone
  /\r\n[0-9a-f]+[\t ]*[;\t ][^\n]*\n/i, // blanks after a chunk's size, and extensions, which are dropped unread
  /(?:content-length|transfer-encoding):[^\n]*\t/i, // tabs around a value
];

test("a response that both accept has the same status and body, and ingress accepts more only in known ways", async () => {
  const random = seededRandom(2);
  let compared = 0;
  for (let i = 0; i < CASES; i++) {
    const wire = randomResponse(random);
    const ours = responseByIngress([wire]);
    if (ours === undefined || ours.status < 200) continue;
    const label = JSON.stringify(wire);
    // The forwarded headers must not contain Transfer-Encoding or a bare CR or LF, which could change the framing for the client.
    expect(ours.lines, label).not.toMatch(/^transfer-encoding:|[^\r]\n|\r[^\n]/im);
    const theirs = await responseByNode(wire.slice(0, ours.end));
    if (theirs === undefined && LENIENT.some((pattern) => pattern.test(wire))) continue;
    compared++;
    expect({ status: ours.status, body: ours.body }, label).toEqual(theirs);
  }
  expect(compared).toBeGreaterThan(CASES / 10);
});

test("a response is read the same wherever its packets are split", () => {
  const random = seededRandom(3);
  for (let i = 0; i < CASES; i++) {
    const wire = randomResponse(random);
    const whole = JSON.stringify(responseByIngress([wire]));
    const splits = Array.from(wire, (_, at) => [wire.slice(0, at), wire.slice(at)]);
    const differing = [...splits, [...wire]].find((packets) => JSON.stringify(responseByIngress(packets)) !== whole);
    expect(differing).toBeUndefined();
  }
});
