import { createHash } from "node:crypto";
import { type Bytes, latin1 } from "../../lib/base/index.ts";
import type { WatchEvent } from "../../store/etcd/api/index.ts";

/** The authority's: no seed makes a key, so another process has another one. */
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** Hashes what the store tells of its changes: two runs that differ anywhere differ here. */
export class Trace {
  readonly #hash = createHash("sha256");

  add(events: readonly WatchEvent[]): void {
    for (const event of events) this.#add(event);
  }
  read(): string {
    return this.#hash.copy().digest("hex");
  }

  #add({ type, kv }: WatchEvent): void {
    this.#hash.update(`${type} ${kv.modRevision} `);
    for (const bytes of [kv.key, kv.value]) this.#addBytes(bytes);
  }
  #addBytes(bytes: Bytes): void {
    const text = latin1(bytes).replace(CERTIFICATE, "");
    this.#hash.update(`${text.length} `).update(text, "latin1");
  }
}
