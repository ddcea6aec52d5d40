import type { Socket as UdpSocket } from "node:dgram";
import { createServer } from "node:http";
import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import { type Bytes, concatBytes, EXPOSITION_TYPE, familiesText, NO_BYTES } from "../../lib/base/index.ts";
import { type AddressAndPort, HttpSockets, type Listener, type NodeNetwork, OpenSockets } from "../network/index.ts";
import { ordersOf, reordered } from "./address-order.ts";
import { AnswerCache } from "./answer-cache.ts";
import { type Answered, DnsMetrics } from "./dns-metrics.ts";
import { framed, type Transport } from "./forwarder.ts";
import { METRICS_CONNECTIONS_MAX, TCP_CONNECTIONS_MAX, TCP_IDLE_MS_MAX } from "./limits.ts";
import { CODE, read16, readQuery, udpBytesMax, writeAnswer, writeRefusal } from "./message/index.ts";
import { answerOf, Resolver, type ResolverOptions } from "./resolver.ts";

export interface DnsServerOptions extends ResolverOptions {
  readonly network: NodeNetwork;
  readonly address: string;
}
export interface DnsPlaces {
  readonly udp: AddressAndPort;
  readonly tcp: AddressAndPort;
  /** Over HTTP, at any path. */
  readonly metrics: AddressAndPort;
}

/** Answers the cluster's names from what this process knows, and passes on the others. */
export class DnsServer {
  readonly #options: DnsServerOptions;
  readonly #resolver: Resolver;
  readonly #cache: AnswerCache;
  readonly #metrics = new DnsMetrics();
  readonly #connections = new OpenSockets(TCP_CONNECTIONS_MAX);
  readonly #scrapers = new HttpSockets(
    createServer((request, response) => {
      request.resume();
      response.writeHead(200, { "content-type": EXPOSITION_TYPE }).end(familiesText(this.#metrics.families(this.#cache.size)));
    }),
    METRICS_CONNECTIONS_MAX,
  );
  readonly #listeners: Listener[] = [];
  #udp: UdpSocket | undefined;
  #isClosed = false;
  constructor(options: DnsServerOptions) {
    this.#options = options;
    this.#resolver = new Resolver(options);
    this.#cache = new AnswerCache(options.zone.revision);
  }

  async listen(): Promise<DnsPlaces> {
    const { network, address } = this.#options;
    const udp = await network.bindUdp({ address, port: 0 });
    // A client that went away makes later calls fail, and says nothing about other clients.
    udp.on("error", () => {});
    udp.on("message", (query, { port, address: from }) => {
      // The server may be closed before another one answers: a closed socket throws.
      const send = (answer: Bytes | undefined): void => void (answer && this.#udp?.send(answer, port, from, () => {}));
      const kept = this.#kept(query);
      if (kept !== undefined) send(kept);
      else void this.answer(query, "udp", from).then(send);
    });
    this.#udp = udp;
    const tcp = await this.#listen((socket) => this.#serve(socket));
    const metrics = await this.#listen(this.#scrapers.accept);
    const places = { udp: { address, port: udp.address().port }, tcp, metrics };
    if (this.#isClosed) this.close();
    return places;
  }
  async #listen(accept: (socket: Socket) => void): Promise<AddressAndPort> {
    const { network, address } = this.#options;
    const listener = await network.listen({ address, port: 0 }, accept);
    this.#listeners.push(listener);
    return { address, port: listener.port };
  }
  /** Also closes sockets that `listen` is just opening. */
  close(): void {
    this.#isClosed = true;
    this.#udp?.close();
    this.#udp = undefined;
    for (const listener of this.#listeners) listener.close();
    this.#connections.close();
    this.#scrapers.close();
  }

  /** An answer that was given before. */
  #kept(query: Bytes): Bytes | undefined {
    const beganMs = this.#options.clock.monotonicMs();
    const answer = this.#cache.find(query);
    this.#metrics.looked(answer !== undefined);
    if (answer !== undefined) this.#count({ query, answer, transport: "udp" }, beganMs);
    return answer;
  }
  /** undefined: what came is no query. `from`: the client's address. */
  async answer(query: Bytes, transport: Transport, from = ""): Promise<Bytes | undefined> {
    const beganMs = this.#options.clock.monotonicMs();
    const answer = await this.#answer(query, transport, from);
    if (answer !== undefined) this.#count({ query, answer, transport }, beganMs);
    return answer;
  }
  #count(answered: Omit<Answered, "seconds">, beganMs: number): void {
    this.#metrics.answered({ ...answered, seconds: (this.#options.clock.monotonicMs() - beganMs) / 1_000 });
  }
  async #answer(bytes: Bytes, transport: Transport, from: string): Promise<Bytes | undefined> {
    const read = readQuery(bytes);
    if (read.kind === "ignore") return undefined;
    if (read.kind !== "query") return writeRefusal(read.id, read.kind === "malformed" ? CODE.format : CODE.notImplemented);
    const { query } = read;
    const bytesMax = transport === "udp" ? udpBytesMax(query) : undefined;
    try {
      const found = await this.#resolver.find(query.question, from);
      if (found === undefined) return await this.#resolver.forward(bytes, query.question, transport);
      const answer = writeAnswer(query, reordered(found.answer), bytesMax);
      if (transport === "udp" && found.isLasting) this.#cache.keep(bytes, answer, ordersOf(found.answer));
      return answer;
    } catch {
      return writeAnswer(query, answerOf(CODE.failure), bytesMax);
    }
  }

  #serve(socket: Socket): void {
    if (!this.#connections.add(socket)) return;
    socket.setTimeout(TCP_IDLE_MS_MAX, () => socket.destroy());
    // No query is read while the client does not take its answers. An error means that it disconnected.
    pipeline(socket, (parts: AsyncIterable<Bytes>) => this.#answers(parts, socket.remoteAddress), socket).catch(() => {});
  }
  async *#answers(parts: AsyncIterable<Bytes>, from: string | undefined): AsyncGenerator<Bytes, void, undefined> {
    let rest = NO_BYTES;
    for await (const part of parts) {
      rest = concatBytes([rest, part]);
      while (rest.length >= 2 && rest.length >= 2 + read16(rest, 0)) {
        const end = 2 + read16(rest, 0);
        const answer = await this.answer(rest.subarray(2, end), "tcp", from);
        rest = rest.subarray(end);
        if (answer === undefined) return;
        yield framed(answer);
      }
    }
  }
}
