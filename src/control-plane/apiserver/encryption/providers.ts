import type { Bytes } from "../../../lib/base/index.ts";
import type { Clock, Soon } from "../../../lib/host/index.ts";
import { bufferOf, type Cipher } from "./ciphers.ts";
import { KeysAway, Unreadable } from "./errors.ts";
import { type Direction, type EncryptionMetrics, NOT_GRPC } from "./metrics.ts";

/** A value as it was before it was encrypted. */
export interface Plain {
  readonly value: Bytes;
  /** Written today, it would be encrypted in another way: a write is due even if nothing else changes. */
  readonly isStale: boolean;
}
/** What reads and writes the values with one prefix. */
export interface KeyedCipher {
  encrypt(value: Bytes, at: Bytes): Buffer;
  decrypt(data: Buffer, at: Bytes): Soon<Plain>;
}
export const local = (cipher: Cipher): KeyedCipher => ({
  encrypt: cipher.encrypt,
  decrypt: (data, at) => ({ value: cipher.decrypt(data, at), isStale: false }),
});

/** A way to store values. */
export interface Way {
  /** What such values begin with; empty: they are stored as they are. */
  readonly prefix: Buffer;
  /** The parts of the prefix, as metrics have them. */
  readonly labels: readonly string[];
  /** undefined: stored as they are. */
  readonly cipher: KeyedCipher | undefined;
}
export const AS_IT_IS: Way = { prefix: Buffer.alloc(0), labels: ["identity"], cipher: undefined };

/** All encrypted values begin with it. */
const ENCRYPTED = Buffer.from("k8s:enc:");
const begins = (value: Buffer, prefix: Buffer): boolean =>
  value.length >= prefix.length && value.compare(prefix, 0, prefix.length, 0, prefix.length) === 0;

/** The providers of one resource, in their order. The first way writes; each value is read by the first one that can. */
export class Providers {
  readonly #resource: string;
  readonly #ways: readonly Way[];
  readonly #clock: Clock;
  readonly #metrics: EncryptionMetrics;
  constructor(resource: string, ways: readonly Way[], of: { readonly clock: Clock; readonly metrics: EncryptionMetrics }) {
    this.#resource = resource;
    this.#ways = ways;
    this.#clock = of.clock;
    this.#metrics = of.metrics;
  }

  encrypt(value: Bytes, at: Bytes): Bytes {
    const way = this.#ways[0] as Way;
    const began = this.#clock.monotonicMs();
    if (way.cipher === undefined) {
      this.#told("to_storage", way, "OK", began);
      return value;
    }
    try {
      const data = way.cipher.encrypt(value, at);
      this.#told("to_storage", way, "OK", began);
      return Buffer.concat([way.prefix, data]);
    } catch (error) {
      this.#told("to_storage", way, NOT_GRPC, began);
      throw error;
    }
  }

  /** Throws KeysAway where the value may be readable later, and otherwise Unreadable. */
  decrypt(value: Bytes, at: Bytes): Soon<Plain> {
    return this.#decryptFrom(0, bufferOf(value), at, undefined);
  }
  /** Names of keys may begin alike, and two providers may share a name: one that fails does not end the search. */
  #decryptFrom(first: number, value: Buffer, at: Bytes, failure: unknown): Soon<Plain> {
    let why = failure;
    for (let i = first; i < this.#ways.length; i++) {
      const way = this.#ways[i] as Way;
      if (!begins(value, way.prefix) || (way.cipher === undefined && begins(value, ENCRYPTED))) continue;
      const began = this.#clock.monotonicMs();
      const done = (plain: Plain): Plain => {
        this.#told("from_storage", way, "OK", began);
        return i === 0 || plain.isStale ? plain : { value: plain.value, isStale: true };
      };
      if (way.cipher === undefined) return done({ value, isStale: false });
      const failed = (error: unknown): unknown => {
        this.#told("from_storage", way, NOT_GRPC, began);
        return why instanceof KeysAway ? why : error;
      };
      try {
        const plain = way.cipher.decrypt(value.subarray(way.prefix.length), at);
        if (!(plain instanceof Promise)) return done(plain);
        return plain.then(done, (error: unknown) => this.#decryptFrom(i + 1, value, at, failed(error)));
      } catch (error) {
        why = failed(error);
      }
    }
    throw why instanceof KeysAway ? why : new Unreadable(why instanceof Error ? why.message : "no provider has its key");
  }

  #told(direction: Direction, { labels }: Way, status: string, began: number): void {
    const ms = this.#clock.monotonicMs() - began;
    for (const label of labels) this.#metrics.transformed(direction, this.#resource, label, { status, ms });
  }
}
