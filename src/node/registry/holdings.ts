import { type Digest, decodeManifest } from "../images/format/index.ts";
import type { Catalog } from "./catalog/index.ts";

/** Manifests whose blobs are remembered: a manifest never changes below its digest. */
const REMEMBERED_MAX = 5_000;

/**
 * Which repository holds which blobs: those that its manifests name, and those that were sent for a manifest that is still to come. A blob lies on
 * the masters' disks once, but its digest alone must not open it to readers of other repositories.
 */
export class Holdings {
  readonly #catalog: Catalog;
  readonly #named = new Map<Digest, ReadonlySet<Digest>>();
  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  async has(repository: string, digest: Digest): Promise<boolean> {
    return (await this.missing(repository, [digest])).length === 0;
  }
  /** Those of `digests` that the repository does not hold. */
  async missing(repository: string, digests: readonly Digest[]): Promise<readonly Digest[]> {
    const left = new Set(digests);
    for (const digest of digests) if ((await this.#catalog.heldMs(repository, digest)) !== undefined) left.delete(digest);
    if (left.size === 0) return [];
    for await (const manifest of this.#catalog.manifestsOf(repository)) {
      const named = await this.#blobsOf(repository, manifest);
      for (const digest of left) if (named.has(digest)) left.delete(digest);
      if (left.size === 0) return [];
    }
    return [...left];
  }
  /** Every repository that holds a blob, one after the other. */
  async *holders(digest: Digest): AsyncGenerator<string> {
    for (const repository of await this.#catalog.repositories()) if (await this.has(repository, digest)) yield repository;
  }

  async #blobsOf(repository: string, digest: Digest): Promise<ReadonlySet<Digest>> {
    const known = this.#named.get(digest);
    if (known !== undefined) return known;
    const stored = await this.#catalog.manifest(repository, digest);
    if (stored === undefined) return new Set();
    const manifest = decodeManifest(stored.bytes);
    const blobs = new Set(manifest.kind === "image" ? [manifest.config, ...manifest.layers].map((blob) => blob.digest) : []);
    const [oldest] = this.#named.keys();
    if (this.#named.size >= REMEMBERED_MAX && oldest !== undefined) this.#named.delete(oldest);
    this.#named.set(digest, blobs);
    return blobs;
  }
}
