import { Readable } from "node:stream";
import { ByteCollector, type Bytes } from "../base/index.ts";
import type { HttpExchange } from "../wire/http/index.ts";
import type { BodyRules } from "./types.ts";

/** The destination of the body: kept until it is requested, then passed on as a whole or as a stream. */
type Taker =
  | { readonly kind: "none" }
  | { readonly kind: "whole"; resolve(bytes: Bytes): void; reject(error: Error): void }
  | { readonly kind: "stream"; readonly to: Readable };

/** A request's body over HTTP/2. Its data arrives before the handler is known. */
export class RequestBody {
  readonly #exchange: HttpExchange;
  readonly #rules: BodyRules;
  readonly #announced: number;
  #taker: Taker = { kind: "none" };
  readonly #parts = new ByteCollector();
  #bytes = 0;
  /** Bytes that wait here and are counted against the connection. */
  #heldBytes = 0;
  #ended = false;
  /** The client sends the body only after a 100 Continue (RFC 9110 10.1.1). */
  #awaited: boolean;
  /** The body exceeded the limit and is discarded. */
  #refused = false;
  #gone = false;
  /** True while the stream's reader waits for data. Until then, pieces are collected here instead of being queued one by one in the stream. */
  #isWanted = false;

  constructor(exchange: HttpExchange, rules: BodyRules, facts: { readonly announced: number; readonly awaited: boolean }) {
    this.#exchange = exchange;
    this.#rules = rules;
    this.#announced = facts.announced;
    this.#awaited = facts.awaited;
  }

  /** Rejects beyond the limit as soon as that is known. */
  whole(): Promise<Bytes> {
    const { bodyBytesMax } = this.#rules.limits;
    if (this.#announced > bodyBytesMax || this.#bytes > bodyBytesMax || this.#refused) return Promise.reject(this.#rules.errors.tooLarge());
    if (this.#gone) return Promise.reject(this.#rules.errors.wentAway());
    if (this.#ended) return Promise.resolve(this.#parts.take());
    return new Promise((resolve, reject) => {
      this.#taker = { kind: "whole", resolve, reject };
      this.#want();
    });
  }

  stream(): Readable {
    if (this.#taker.kind === "stream") return this.#taker.to;
    const to: Readable = new Readable({
      read: () => {
        this.#isWanted = true;
        this.#pass(to);
        if (this.#isWanted) this.#want();
      },
    });
    // The reader learns of the error in another way; without a listener it would be uncaught.
    to.on("error", () => {});
    this.#taker = { kind: "stream", to };
    this.#pass(to);
    if (this.#gone) to.destroy(this.#rules.errors.wentAway());
    if (this.#refused) to.destroy(this.#rules.errors.tooLarge());
    return to;
  }

  take(bytes: Bytes, last: boolean): void {
    this.#ended ||= last;
    this.#bytes += bytes.length;
    if (this.#refused) return;
    const taker = this.#taker;
    this.#parts.append(bytes);
    if (taker.kind === "stream") return this.#pass(taker.to);
    if (this.#bytes > this.#rules.limits.bodyBytesMax || !this.#hold(this.#bytes)) {
      this.#refuse();
      if (taker.kind === "whole") taker.reject(this.#rules.errors.tooLarge());
      return;
    }
    if (taker.kind === "none" && this.#bytes > this.#rules.limits.bodyAheadBytes) this.#exchange.pause();
    if (last && taker.kind === "whole") taker.resolve(this.#parts.take());
  }

  gone(): void {
    this.#gone = true;
    this.#parts.take();
    if (this.#taker.kind === "whole") this.#taker.reject(this.#rules.errors.wentAway());
    if (this.#taker.kind === "stream" && !this.#ended) this.#taker.to.destroy(this.#rules.errors.wentAway());
  }

  #pass(to: Readable): void {
    if ((this.#isWanted || this.#ended) && this.#parts.length > 0) {
      this.#isWanted = false;
      to.push(this.#parts.take());
    }
    if (this.#ended) to.push(null);
    const waitingBytes = to.readableLength + this.#parts.length;
    if (this.#hold(waitingBytes)) {
      if (!this.#isWanted && waitingBytes >= to.readableHighWaterMark) this.#exchange.pause();
      return;
    }
    this.#refuse();
    to.destroy(this.#rules.errors.tooLarge());
  }

  #want(): void {
    if (this.#awaited && !this.#ended) this.#exchange.respond(100, []);
    this.#awaited = false;
    this.#exchange.resume();
  }
  #refuse(): void {
    this.#refused = true;
    this.#parts.take();
    this.#hold(0);
  }
  /** False: its connection keeps too much. */
  #hold(bytes: number): boolean {
    const by = bytes - this.#heldBytes;
    this.#heldBytes = bytes;
    return this.#exchange.hold(by);
  }
}
