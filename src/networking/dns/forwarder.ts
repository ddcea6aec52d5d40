import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { connect } from "node:net";
import { type Bytes, concatBytes, minOf } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { CACHE_ENTRIES_MAX, CACHE_SECONDS_MAX, DNS_PORT, FORWARD_MS_MAX, FORWARD_TOTAL_MS_MAX, FORWARDED_MAX } from "./limits.ts";
import { HEADER_BYTES, read16, readName, readRecords, TYPE } from "./message/index.ts";

export type Transport = "udp" | "tcp";
/** `10.0.0.1` or `10.0.0.1:5353`. */
export type ServerAddress = string;

interface Cached {
  readonly answer: Bytes;
  readonly atMs: number;
  readonly seconds: number;
}

/** Asks other servers, and remembers for a short while what they said. */
export class Forwarder {
  readonly #clock: Clock;
  /** In the order of their last use. */
  readonly #cache = new Map<string, Cached>();
  readonly #asking = new Map<string, Promise<Bytes>>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The answer to a whole query, with its id. Rejects when no server answers. */
  async ask(query: Bytes, servers: readonly ServerAddress[], transport: Transport): Promise<Bytes> {
    const key = `${transport} ${servers.join()} ${Buffer.from(query.subarray(2)).toString("latin1")}`;
    const cached = this.#find(key);
    if (cached !== undefined) return withId(cached, query);
    let asking = this.#asking.get(key);
    if (asking === undefined) {
      if (this.#asking.size >= FORWARDED_MAX) throw new Error("too many questions wait for other servers");
      asking = this.#askAll(query, servers, transport).finally(() => this.#asking.delete(key));
      this.#asking.set(key, asking);
      this.#keep(key, await asking);
    }
    return withId(await asking, query);
  }

  async #askAll(query: Bytes, servers: readonly ServerAddress[], transport: Transport): Promise<Bytes> {
    let failure = new Error("there is no server for names outside of the cluster");
    const deadlineMs = this.#clock.monotonicMs() + FORWARD_TOTAL_MS_MAX;
    // Twice, since a packet may be lost.
    for (const server of [...servers, ...servers]) {
      if (this.#clock.monotonicMs() >= deadlineMs) break;
      try {
        return await (transport === "udp" ? askByUdp : askByTcp)(query, server);
      } catch (error) {
        failure = error as Error;
      }
    }
    throw failure;
  }
  #find(key: string): Bytes | undefined {
    const cached = this.#cache.get(key);
    if (cached === undefined) return undefined;
    this.#cache.delete(key);
    const age = Math.floor((this.#clock.monotonicMs() - cached.atMs) / 1_000);
    if (age >= cached.seconds) return undefined;
    this.#cache.set(key, cached);
    return aged(cached.answer, age);
  }
  #keep(key: string, answer: Bytes): void {
    const seconds = lifeOf(answer);
    if (seconds === 0) return;
    const [oldest] = this.#cache.keys();
    if (this.#cache.size >= CACHE_ENTRIES_MAX && oldest !== undefined) this.#cache.delete(oldest);
    this.#cache.set(key, { answer, atMs: this.#clock.monotonicMs(), seconds });
  }
}

const recordsOf = (answer: Bytes) => {
  const name = readName(answer, HEADER_BYTES);
  return (name === undefined ? undefined : readRecords(answer, name.end + 4))?.filter(({ type }) => type !== TYPE.OPT) ?? [];
};
/** 0: it is not kept, such as a failure. */
function lifeOf(answer: Bytes): number {
  const code = read16(answer, 2) & 0x0f;
  const records = recordsOf(answer);
  return records.length === 0 || (code !== 0 && code !== 3) ? 0 : minOf([CACHE_SECONDS_MAX, ...records.map(({ ttl }) => ttl)]);
}
function withId(answer: Bytes, query: Bytes): Bytes {
  const copy = Uint8Array.from(answer);
  copy.set(query.subarray(0, 2));
  return copy;
}
/** Its records live as much shorter as it was kept. */
function aged(answer: Bytes, seconds: number): Bytes {
  const copy = Buffer.from(answer);
  for (const { ttl, ttlAt } of recordsOf(answer)) copy.writeUInt32BE(Math.max(0, ttl - seconds), ttlAt);
  return copy;
}

function placeOf(server: ServerAddress): { readonly host: string; readonly port: number } {
  const [, host = server, port = DNS_PORT] = /^([^:]+|\[.+\]):(\d+)$/.exec(server) ?? [];
  return { host: host.replace(/^\[|\]$/g, ""), port: Number(port) };
}
/** Whether these bytes answer that question. Packets of other origin may arrive too. */
const answers = (answer: Bytes, query: Bytes): boolean => {
  const [asked, repeated] = [readName(query, HEADER_BYTES), readName(answer, HEADER_BYTES)];
  return read16(answer, 0) === read16(query, 0) && asked?.text.toLowerCase() === repeated?.text.toLowerCase();
};

/** A port and an id of its own for each question, which others cannot guess. */
function askByUdp(query: Bytes, server: ServerAddress): Promise<Bytes> {
  const { host, port } = placeOf(server);
  const sent = Buffer.from(query);
  sent.writeUInt16BE(randomInt(65_536), 0);
  return new Promise((resolve, reject) => {
    const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
    const end = (settle: () => void): void => {
      clearTimeout(timer);
      socket.close();
      settle();
    };
    const timer = setTimeout(() => end(() => reject(new Error(`${server} does not answer`))), FORWARD_MS_MAX);
    socket.once("error", (error) => end(() => reject(error)));
    socket.on("message", (answer) => {
      if (answers(answer, sent)) end(() => resolve(answer));
    });
    // On a connected socket the kernel drops packets from other addresses, and a closed port or a missing route becomes an `error`.
    socket.once("connect", () => socket.send(sent));
    socket.connect(port, host);
  });
}

function askByTcp(query: Bytes, server: ServerAddress): Promise<Bytes> {
  return new Promise((resolve, reject) => {
    const parts: Bytes[] = [];
    const socket = connect({ ...placeOf(server), timeout: FORWARD_MS_MAX });
    socket.once("timeout", () => socket.destroy(new Error(`${server} does not answer`)));
    socket.once("error", reject);
    socket.once("close", () => reject(new Error(`${server} ended the connection`)));
    socket.on("data", (part: Buffer) => {
      parts.push(part);
      const all = concatBytes(parts);
      if (all.length < 2 || all.length < 2 + read16(all, 0)) return;
      resolve(all.subarray(2, 2 + read16(all, 0)));
      socket.destroy();
    });
    socket.write(framed(query));
  });
}
/** A message over TCP begins with its length. */
export const framed = (message: Bytes): Bytes => concatBytes([Uint8Array.of(message.length >> 8, message.length & 0xff), message]);
