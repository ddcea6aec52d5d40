import { randomUUID } from "node:crypto";
import { createWriteStream } from "node:fs";
import { mkdir, readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Bytes } from "../../lib/base/index.ts";
import { DiskRoom, NoRoomError } from "../images/index.ts";
import { Refusal } from "./errors.ts";

const UPLOADS_MAX = 100;
/** An upload without requests for this long is removed. */
const IDLE_MS = 60 * 60_000;

/** Blobs that clients send in pieces, as files of this master. */
export class Uploads {
  readonly #directory: string;
  readonly #wallMs: () => number;
  /** The repository of each upload: its id opens it to no other. */
  readonly #repositories = new Map<string, string>();
  constructor(directory: string, wallMs: () => number) {
    this.#directory = directory;
    this.#wallMs = wallMs;
  }
  async open(): Promise<void> {
    await rm(this.#directory, { recursive: true, force: true });
    await mkdir(this.#directory, { recursive: true });
  }

  async begin(repository = ""): Promise<string> {
    if ((await readdir(this.#directory)).length >= UPLOADS_MAX) await this.removeIdle();
    if ((await readdir(this.#directory)).length >= UPLOADS_MAX) throw new Refusal("UNAVAILABLE", `${UPLOADS_MAX} uploads are open already`);
    const id = randomUUID();
    await pipeline([], createWriteStream(this.path(id)));
    this.#repositories.set(id, repository);
    return id;
  }
  /** Throws Refusal if the upload is not one of this repository. */
  check(id: string, repository: string): void {
    if (this.#repositories.get(id) !== repository) throw unknown();
  }
  path(id: string): string {
    return join(this.#directory, /^[0-9a-f-]{36}$/.test(id) ? id : "none");
  }
  async size(id: string): Promise<number> {
    const stats = await stat(this.path(id)).catch(() => undefined);
    if (stats === undefined) throw unknown();
    return stats.size;
  }
  /** Returns the size so far. What came before an error stays, and the client may go on behind it. */
  async append(id: string, body: Readable, start: number | undefined): Promise<number> {
    const size = await this.size(id);
    if (start !== undefined && start !== size) throw new Refusal("BLOB_UPLOAD_INVALID", `the next byte is ${size}, and not ${start}`);
    try {
      await pipeline(body, (source: AsyncIterable<Bytes>) => this.#withRoom(source), createWriteStream(this.path(id), { flags: "a" }));
    } catch (error) {
      // What came is of no use, and takes the room of others.
      if (error instanceof NoRoomError) await this.remove(id);
      throw error;
    }
    return this.size(id);
  }
  remove(id: string): Promise<void> {
    this.#repositories.delete(id);
    return rm(this.path(id), { force: true });
  }
  async removeIdle(): Promise<void> {
    for (const id of await readdir(this.#directory)) {
      const stats = await stat(this.path(id)).catch(() => undefined);
      if (stats !== undefined && stats.mtimeMs < this.#wallMs() - IDLE_MS) await this.remove(id);
    }
  }

  async *#withRoom(source: AsyncIterable<Bytes>): AsyncGenerator<Bytes> {
    const room = new DiskRoom(this.#directory);
    for await (const chunk of source) {
      room.take(chunk.length);
      yield chunk;
    }
  }
}

const unknown = (): Refusal => new Refusal("BLOB_UPLOAD_UNKNOWN", "there is no such upload: begin it again");
