import { createHash, type Hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, open, readdir, readFile, rename, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { Bytes } from "../../lib/base/index.ts";
import { DiskRoom, NoRoomError } from "./disk-room.ts";
import { type Digest, hexOf, ImageFormatError, MANIFEST_BYTES_MAX } from "./format/index.ts";

export interface BlobLimits {
  /** Undefined: whatever the bytes say. */
  readonly digest?: Digest;
  readonly sizeBytes?: number;
}
export interface AddedBlob {
  readonly digest: Digest;
  readonly sizeBytes: number;
}
/** Opens a source at an offset, or from its beginning: the offset that it returns tells. */
export type OpenAt = (offset: number) => Promise<{ readonly offset: number; readonly source: ByteSource }>;
export type ByteSource = AsyncIterable<Bytes>;

/** No layer of a sensible image is larger; a source without an end stops here. */
const BLOB_BYTES_MAX = 64 * 1024 ** 3;

/** What is added and not downloaded cannot be resumed by another process. */
const ADDED = "add-";

async function hashFile(path: string): Promise<{ readonly hash: Hash; readonly offset: number }> {
  const hash = createHash("sha256");
  let offset = 0;
  for await (const chunk of createReadStream(path, { highWaterMark: READ_BYTES })) {
    hash.update(chunk as Bytes);
    offset += (chunk as Bytes).length;
  }
  return { hash, offset };
}
const READ_BYTES = 256 * 1024;

/** Files that are named after the SHA-256 of what they hold. */
export class BlobStore {
  readonly #blobs: string;
  readonly #partial: string;
  readonly #downloads = new Map<Digest, Promise<AddedBlob>>();
  #lastTemporary = 0;

  private constructor(directory: string) {
    this.#blobs = join(directory, "blobs/sha256");
    this.#partial = join(directory, "partial");
  }
  static async open(directory: string): Promise<BlobStore> {
    const store = new BlobStore(directory);
    await mkdir(store.#blobs, { recursive: true });
    await mkdir(store.#partial, { recursive: true });
    const names = await readdir(store.#partial);
    for (const name of names) if (name.startsWith(ADDED)) await rm(join(store.#partial, name), { force: true });
    return store;
  }

  path(digest: Digest): string {
    return join(this.#blobs, hexOf(digest));
  }
  async sizeOf(digest: Digest): Promise<number | undefined> {
    return stat(this.path(digest)).then(
      ({ size }) => size,
      () => undefined,
    );
  }
  /** The whole of a manifest or a configuration. */
  async readSmall(digest: Digest): Promise<Bytes> {
    const size = await this.sizeOf(digest);
    if (size === undefined) throw new ImageFormatError(`the blob ${digest} is missing`);
    if (size > MANIFEST_BYTES_MAX) throw new ImageFormatError(`the blob ${digest} is larger than ${MANIFEST_BYTES_MAX} bytes`);
    return readFile(this.path(digest));
  }
  /** `range`: its first and its last byte. Default: all. */
  read(digest: Digest, range: { readonly start?: number; readonly end?: number } = {}): Readable {
    return createReadStream(this.path(digest), { ...range, highWaterMark: READ_BYTES });
  }
  /** Removes all blobs but these, and what unfinished downloads left. */
  async retain(digests: ReadonlySet<Digest>): Promise<void> {
    const names = new Set([...digests].map(hexOf));
    for (const name of await readdir(this.#blobs)) if (!names.has(name)) await rm(join(this.#blobs, name), { force: true });
    for (const name of await readdir(this.#partial)) await rm(join(this.#partial, name), { force: true });
  }

  /** Keeps the bytes if they are what `limits` say. */
  async add(source: ByteSource, limits: BlobLimits = {}): Promise<AddedBlob> {
    const path = join(this.#partial, `${ADDED}${++this.#lastTemporary}`);
    try {
      return await this.#write(path, { source, limits, hash: createHash("sha256"), offset: 0 });
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    }
  }

  /** Takes a file over that lies on the same file system. It goes if it is not what `limits` say. */
  async adopt(path: string, limits: BlobLimits): Promise<AddedBlob> {
    try {
      const added = await this.#write(path, { source: Readable.from([]), limits, ...(await hashFile(path)) });
      // What is acknowledged must be found after a power failure.
      const directory = await open(this.#blobs);
      await directory.sync().finally(() => directory.close());
      return added;
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    }
  }
  async list(): Promise<readonly Digest[]> {
    return (await readdir(this.#blobs)).map((name): Digest => `sha256:${name}`);
  }
  remove(digest: Digest): Promise<void> {
    return rm(this.path(digest), { force: true });
  }

  addBytes(bytes: Bytes, limits: BlobLimits = {}): Promise<AddedBlob> {
    return this.add(Readable.from([bytes]), limits);
  }

  /**
   * As `add`, for a download that may end early: what came is kept, and the next call goes on there.
   */
  resume(blob: AddedBlob, from: OpenAt): Promise<AddedBlob> {
    // Two images that share a layer may be pulled at the same time: one file is written by one download.
    const running = this.#downloads.get(blob.digest) ?? this.#resume(blob, from).finally(() => this.#downloads.delete(blob.digest));
    this.#downloads.set(blob.digest, running);
    return running;
  }
  async #resume(blob: AddedBlob, from: OpenAt): Promise<AddedBlob> {
    const path = join(this.#partial, hexOf(blob.digest));
    const present = await stat(path).then(
      ({ size }) => size,
      () => 0,
    );
    const { offset, source } = present === blob.sizeBytes ? { offset: present, source: Readable.from([]) } : await from(present);
    const hash = createHash("sha256");
    if (offset > 0) for await (const chunk of createReadStream(path, { end: offset - 1 })) hash.update(chunk as Bytes);
    try {
      return await this.#write(path, { source, limits: blob, hash, offset });
    } catch (error) {
      // Wrong bytes stay wrong: only an early end can be continued.
      if (error instanceof ImageFormatError || error instanceof NoRoomError) await rm(path, { force: true });
      throw error;
    }
  }

  async #write(path: string, from: { source: ByteSource; limits: BlobLimits; hash: Hash; offset: number }): Promise<AddedBlob> {
    const { source, limits, hash } = from;
    const sizeMax = limits.sizeBytes ?? BLOB_BYTES_MAX;
    const file = await open(path, from.offset === 0 ? "w" : "r+", 0o600);
    const room = new DiskRoom(this.#partial);
    let size = from.offset;
    try {
      for await (const chunk of source) {
        room.take(chunk.length);
        if (size + chunk.length > sizeMax) throw new ImageFormatError(`a blob is larger than the ${sizeMax} bytes that were announced`);
        hash.update(chunk);
        await file.write(chunk, 0, chunk.length, size);
        size += chunk.length;
      }
      if (size < (limits.sizeBytes ?? 0)) throw new Error(`a blob ended after ${size} of ${limits.sizeBytes} bytes`);
      await file.datasync();
    } finally {
      await file.close();
    }
    const digest: Digest = `sha256:${hash.digest("hex")}`;
    if (limits.digest !== undefined && digest !== limits.digest) {
      throw new ImageFormatError(`a blob's digest is ${digest}, and not ${limits.digest}`);
    }
    await rename(path, this.path(digest));
    return { digest, sizeBytes: size };
  }
}
