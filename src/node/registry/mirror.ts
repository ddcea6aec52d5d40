import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readFile, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { PassThrough, type Readable } from "node:stream";
import type { Bytes } from "../../lib/base/index.ts";
import { type Digest, hexOf, isDigest, MANIFEST_BYTES_MAX, MANIFEST_TYPES, manifestType } from "../images/format/index.ts";
import { BlobStore, openRepository, type RegistryClientOptions, readBody, registryUrl } from "../images/index.ts";
import type { StoredManifest } from "./catalog/index.ts";
import { Refusal } from "./errors.ts";

export interface MirrorOptions extends Pick<RegistryClientOptions, "retryDelayMs"> {
  readonly directory: string;
  /** Limit of all blobs together; the least recently used are removed. */
  readonly bytesMax?: number;
  wallMs(): number;
}
export interface FetchedManifest extends StoredManifest {
  readonly digest: Digest;
}
/** Where another registry has an image. */
export interface Place {
  readonly registry: string;
  readonly repository: string;
}

/** Place of blobs from releases that did not record places: they serve all while their registry does not answer. */
const ANYWHERE: Place = { registry: "", repository: "" };
const ACCEPTED = MANIFEST_TYPES.flatMap((type) => ["accept", type]);
const CACHE_BYTES_MAX = 20 * 1024 ** 3;
/** A registry that is slow must not keep nodes from asking it themselves. */
const ATTEMPTS_MAX = 2;

/** Images of other registries, fetched without credentials when a node asks for them, and kept on this master's disk. */
export class Mirror {
  readonly #options: MirrorOptions;
  readonly #blobs: BlobStore;
  readonly #tags: string;
  /** Which repositories have a blob: DIGEST/PLACE, empty files. */
  readonly #places: string;
  private constructor(options: MirrorOptions, blobs: BlobStore) {
    this.#options = options;
    this.#blobs = blobs;
    this.#tags = join(options.directory, "tags");
    this.#places = join(options.directory, "places");
  }
  static async open(options: MirrorOptions): Promise<Mirror> {
    const mirror = new Mirror(options, await BlobStore.open(options.directory));
    await mkdir(mirror.#tags, { recursive: true });
    if (!existsSync(mirror.#places)) for (const digest of await mirror.#blobs.list()) await mirror.#note(ANYWHERE, digest);
    return mirror;
  }

  /** A tag is looked up anew each time. If its registry does not answer, it is what it was last. */
  async manifest(place: Place, reference: string): Promise<FetchedManifest> {
    if (isDigest(reference) && (await this.#isKept(place, reference, "manifests"))) return this.#kept(reference);
    const tagFile = join(this.#tags, createHash("sha256").update(`${place.registry}/${place.repository}:${reference}`).digest("hex"));
    try {
      const response = await this.#get(place, `manifests/${reference}`, ACCEPTED);
      const bytes = await readBody(response, MANIFEST_BYTES_MAX);
      const { digest } = await this.#blobs.addBytes(bytes, isDigest(reference) ? { digest: reference } : {});
      await this.#note(place, digest);
      await writeFile(`${tagFile}.new`, digest);
      await rename(`${tagFile}.new`, tagFile);
      return { digest, bytes, type: manifestType(bytes) };
    } catch (error) {
      const last = await readFile(tagFile, "utf8").catch(() => "");
      if (isDigest(last) && isUnavailable(error) && (await this.#blobs.sizeOf(last)) !== undefined) return this.#kept(last);
      throw error;
    }
  }

  /** The size, and the bytes from this disk or, while they are stored, from the registry. */
  async blob(place: Place, digest: Digest): Promise<{ readonly sizeBytes: number; read(range: Range): AsyncIterable<Bytes> }> {
    const sizeBytes = await this.#blobs.sizeOf(digest);
    if (sizeBytes !== undefined && (await this.#isKept(place, digest, "blobs"))) {
      await this.#touch(digest);
      return { sizeBytes, read: (range) => this.#blobs.read(digest, range) };
    }
    const response = await this.#get(place, `blobs/${digest}`, []);
    await this.#note(place, digest);
    const announced = Number(response.headers["content-length"]);
    if (!Number.isSafeInteger(announced)) throw new Refusal("UNAVAILABLE", `${place.registry} does not say how large ${digest} is`);
    return { sizeBytes: announced, read: (range) => part(this.#storing(response, { digest, sizeBytes: announced }), range) };
  }

  async #get({ registry, repository }: Place, path: string, headers: readonly string[], method: "GET" | "HEAD" = "GET") {
    const { retryDelayMs } = this.#options;
    const { client, url } = openRepository(
      { url: registryUrl(registry), isRegistry: true },
      { name: repository, action: "pull", credentials: undefined },
      { attemptsMax: ATTEMPTS_MAX, ...(retryDelayMs === undefined ? {} : { retryDelayMs }) },
    );
    return client.send({ method, url: new URL(path, url), headers });
  }
  /** Passes the bytes on as they come. A client that leaves ends the download. */
  async *#storing(source: Readable, blob: { readonly digest: Digest; readonly sizeBytes: number }): AsyncGenerator<Bytes> {
    const copy = new PassThrough();
    copy.on("error", () => {});
    const stored = this.#blobs.add(copy, blob).then(
      () => this.#shrink(),
      () => copy.destroy(),
    );
    try {
      for await (const chunk of source as AsyncIterable<Bytes>) {
        if (!copy.destroyed && !copy.write(chunk)) await Promise.race([once(copy, "drain"), once(copy, "close")]);
        yield chunk;
      }
      copy.end();
    } finally {
      if (!copy.writableEnded) copy.destroy(new Error("the client left"));
      source.destroy();
      await stored;
    }
  }

  /** Whether it is on this disk, and a part of that repository: a digest must not open what came for another one. */
  async #isKept(place: Place, digest: Digest, kind: "blobs" | "manifests"): Promise<boolean> {
    if ((await this.#blobs.sizeOf(digest)) === undefined) return false;
    if (existsSync(this.#noteOf(place, digest))) return true;
    try {
      (await this.#get(place, `${kind}/${digest}`, kind === "blobs" ? [] : ACCEPTED, "HEAD")).resume();
    } catch (error) {
      if (isUnavailable(error) && existsSync(this.#noteOf(ANYWHERE, digest))) return true;
      throw error;
    }
    await this.#note(place, digest);
    return true;
  }
  #noteOf({ registry, repository }: Place, digest: Digest): string {
    return join(this.#places, hexOf(digest), createHash("sha256").update(`${registry}/${repository}`).digest("hex"));
  }
  async #note(place: Place, digest: Digest): Promise<void> {
    await mkdir(join(this.#places, hexOf(digest)), { recursive: true });
    await writeFile(this.#noteOf(place, digest), "");
  }
  async #kept(digest: Digest): Promise<FetchedManifest> {
    await this.#touch(digest);
    const bytes = await this.#blobs.readSmall(digest);
    return { digest, bytes, type: manifestType(bytes) };
  }
  async #touch(digest: Digest): Promise<void> {
    const now = this.#options.wallMs() / 1000;
    await utimes(this.#blobs.path(digest), now, now).catch(() => {});
  }
  async #shrink(): Promise<void> {
    const { bytesMax = CACHE_BYTES_MAX } = this.#options;
    const files = await Promise.all(
      (await this.#blobs.list()).map(async (digest) => ({ digest, stats: await stat(this.#blobs.path(digest)).catch(() => undefined) })),
    );
    let bytes = files.reduce((sum, { stats }) => sum + (stats?.size ?? 0), 0);
    for (const { digest, stats } of files.sort((a, b) => (a.stats?.mtimeMs ?? 0) - (b.stats?.mtimeMs ?? 0))) {
      if (bytes <= bytesMax) return;
      bytes -= stats?.size ?? 0;
      await rm(this.#blobs.path(digest), { force: true });
      await rm(join(this.#places, hexOf(digest)), { recursive: true, force: true });
    }
  }
}

interface Range {
  readonly start: number;
  readonly end: number;
}
/** Cut out of a whole blob, which is read to its end so that all of it is stored. */
async function* part(source: AsyncIterable<Bytes>, { start, end }: Range): AsyncGenerator<Bytes> {
  let at = 0;
  for await (const chunk of source) {
    const piece = chunk.subarray(Math.max(0, start - at), Math.max(0, end + 1 - at));
    at += chunk.length;
    if (piece.length > 0) yield piece;
  }
}

const isUnavailable = (error: unknown): boolean => error instanceof Error && "code" in error && error.code === "unavailable";
