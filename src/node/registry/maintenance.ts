import { stat } from "node:fs/promises";
import { type Digest, decodeManifest } from "../images/format/index.ts";
import { type BlobStore, LoopYielder } from "../images/index.ts";
import type { Catalog } from "./catalog/index.ts";
import { COPIES, type Copies } from "./copies.ts";
import { PREFIX } from "./route.ts";

/** Blobs come before the manifest that names them, and clients may send them long before. */
export const GRACE_MS = 60 * 60_000;

export interface Maintained {
  readonly name: string;
  readonly catalog: Catalog;
  readonly blobs: BlobStore;
  readonly copies: Copies;
  wallMs(): number;
}

/** Forgets blobs that no manifest names, removes their files, and makes copies where a master was lost. All masters may do so at once. */
export async function maintain({ name, catalog, blobs, copies, wallMs }: Maintained): Promise<void> {
  await catalog.releaseHeld(wallMs() - GRACE_MS);
  const named = await namedBlobs(catalog);
  const living = await livingMasters(name, catalog, copies);
  const recorded = new Set<Digest>();
  for await (const { digest, record, revision } of catalog.blobs()) {
    recorded.add(digest);
    if (!named.has(digest)) {
      if (record.usedMs < wallMs() - GRACE_MS) await catalog.forgetBlob(digest, revision);
      continue;
    }
    if (!record.masters.includes(name)) continue;
    if ((await blobs.sizeOf(digest)) !== record.sizeBytes) {
      await catalog.dropMaster(digest, name);
      continue;
    }
    const holders = record.masters.filter((master) => living.has(master));
    // One of them is enough to make the copy.
    if (holders.length < Math.min(COPIES, living.size) && holders[0] === name) await copies.spread(digest, record.sizeBytes, holders);
  }
  for (const digest of await blobs.list()) {
    const stats = recorded.has(digest) ? undefined : await stat(blobs.path(digest)).catch(() => undefined);
    if (stats !== undefined && stats.mtimeMs < wallMs() - GRACE_MS) await blobs.remove(digest);
  }
}

async function namedBlobs(catalog: Catalog): Promise<ReadonlySet<Digest>> {
  const named = new Set<Digest>();
  const turns = new LoopYielder();
  for await (const { bytes } of catalog.manifests()) {
    const manifest = decodeManifest(bytes);
    if (manifest.kind === "image") for (const { digest } of [manifest.config, ...manifest.layers]) named.add(digest);
    await turns.next();
  }
  return named;
}

async function livingMasters(self: string, catalog: Catalog, copies: Copies): Promise<ReadonlySet<string>> {
  const names = [...(await catalog.masters()).keys()];
  const isLiving = async (name: string): Promise<boolean> =>
    name === self ||
    copies.ask(name, { method: "GET", path: PREFIX, headers: [] }).then(
      (response) => response.resume().statusCode === 200,
      () => false,
    );
  const living = await Promise.all(names.map(isLiving));
  return new Set(names.filter((_, i) => living[i]));
}
