import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import type { Bytes } from "../../lib/base/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { type ClientTls, HttpClient } from "../../lib/http/index.ts";
import type { Digest } from "../images/format/index.ts";
import type { BlobStore } from "../images/index.ts";
import type { BlobRecord, Catalog } from "./catalog/index.ts";
import { Refusal } from "./errors.ts";
import { copyPath } from "./route.ts";

/** An acknowledged blob lies on so many disks, or on all if there are fewer masters. */
export const COPIES = 2;
const CONNECT_MS = 3_000;
/** A master that says nothing for so long is given up. It computes the digest of what it got before it answers. */
const SILENCE_MS = 2 * 60_000;

export interface MasterRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: readonly string[];
  readonly body?: Readable | undefined;
  readonly signal?: AbortSignal;
}

/** The blobs of the other masters. */
export class Copies {
  readonly #name: string;
  readonly #catalog: Catalog;
  readonly #blobs: BlobStore;
  readonly #tls: ClientTls;
  readonly #http = new HttpClient();
  constructor(from: { readonly name: string; readonly catalog: Catalog; readonly blobs: BlobStore; readonly tls: ClientTls }) {
    this.#name = from.name;
    this.#catalog = from.catalog;
    this.#blobs = from.blobs;
    this.#tls = from.tls;
  }

  /** Rejects if there is no answer. */
  async ask(master: string, { method, path, headers, body, signal }: MasterRequest): Promise<IncomingMessage> {
    const url = (await this.#catalog.masters()).get(master);
    if (url === undefined) throw new Refusal("UNAVAILABLE", `there is no master ${master}`);
    const tls = url.protocol === "https:" ? { tls: this.#tls } : {};
    const target = { ...parseHostAndPort(url), ...tls };
    const limits = { connectMs: CONNECT_MS, silenceMs: SILENCE_MS };
    return (await this.#http.send({ target, method, path, headers, body, signal, ...limits })).response;
  }

  /** Brings a blob of this master to others until enough have it, and records which masters have it. */
  async spread(digest: Digest, sizeBytes: number, holders: readonly string[] = [this.#name]): Promise<void> {
    const others = [...(await this.#catalog.masters()).keys()].filter((name) => name !== this.#name && !holders.includes(name));
    const wanted = Math.min(COPIES, await this.#catalog.countMasters());
    const having = [...holders];
    let failure: unknown;
    for (const name of others) {
      if (having.length >= wanted) break;
      try {
        await this.#send(name, digest, sizeBytes);
        having.push(name);
      } catch (error) {
        failure = error;
      }
    }
    if (having.length < wanted)
      throw new Refusal(
        "UNAVAILABLE",
        `only ${having.length} of ${wanted} masters could keep the blob: ${failure instanceof Error ? failure.message : "the others are not there yet"}`,
      );
    await this.#catalog.recordBlob(digest, sizeBytes, having);
  }
  /** A record may be older than the loss of all disks that it names, as after a restore. */
  async isThere(digest: Digest, { masters, sizeBytes }: BlobRecord): Promise<boolean> {
    if ((await this.#blobs.sizeOf(digest)) === sizeBytes) return true;
    for (const master of masters) if (master !== this.#name && (await this.#has(master, digest))) return true;
    return false;
  }
  #has(master: string, digest: Digest): Promise<boolean> {
    return this.ask(master, { method: "HEAD", path: copyPath(digest), headers: [] }).then(
      (response) => response.resume().statusCode === 200,
      () => false,
    );
  }
  async #send(master: string, digest: Digest, sizeBytes: number): Promise<void> {
    if (await this.#has(master, digest)) return;
    const response = await this.ask(master, {
      method: "PUT",
      path: copyPath(digest),
      headers: ["content-length", `${sizeBytes}`],
      body: this.#blobs.read(digest),
    });
    response.resume();
    if (response.statusCode !== 201) throw new Error(`${master} answers with code ${response.statusCode}`);
  }

  /** From this disk or another master's. If that ends in the middle, the next one goes on. */
  async *read(digest: Digest, sizeBytes: number, range: { readonly start: number; readonly end: number }): AsyncGenerator<Bytes> {
    let at = range.start;
    if ((await this.#blobs.sizeOf(digest)) === sizeBytes) {
      yield* this.#blobs.read(digest, range);
      return;
    }
    const holders = (await this.#catalog.blob(digest))?.masters.filter((name) => name !== this.#name) ?? [];
    for (const master of holders) {
      if (at > range.end) return;
      try {
        const headers = ["range", `bytes=${at}-${range.end}`];
        const response = await this.ask(master, { method: "GET", path: copyPath(digest), headers });
        if (response.statusCode !== 206) {
          response.resume();
          continue;
        }
        for await (const chunk of response as AsyncIterable<Bytes>) {
          at += chunk.length;
          yield chunk;
        }
      } catch {
        // The next one has it too.
      }
    }
    if (at <= range.end) throw new Refusal("UNAVAILABLE", "no master that has the blob answers");
  }
}
