import type { BlobStore } from "./blob-store.ts";
import { choosePlatform, type Descriptor, type Digest, decodeManifest, ImageFormatError, type Platform } from "./format/index.ts";

/** Images name processors as Go does. */
const GO_ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };
export function machinePlatform(): Platform {
  const variant = process.arch === "arm64" ? "v8" : process.arch === "arm" ? "v7" : "";
  return { os: "linux", architecture: GO_ARCHITECTURES[process.arch] ?? process.arch, variant };
}

/** An index has one for each platform: more are not followed. */
const INDEX_DEPTH_MAX = 3;

export interface PlatformManifest {
  readonly digest: Digest;
  readonly config: Descriptor;
  readonly layers: readonly Descriptor[];
}
/** The manifest for a platform, through the indexes above it. `fetch` brings a manifest that is not here yet. */
export async function resolveManifest(
  blobs: BlobStore,
  digest: Digest,
  platform: Platform,
  fetch: (digest: Digest) => Promise<unknown> = async () => {},
): Promise<PlatformManifest> {
  let at = digest;
  for (let depth = 0; depth <= INDEX_DEPTH_MAX; depth++) {
    if ((await blobs.sizeOf(at)) === undefined) await fetch(at);
    const manifest = decodeManifest(await blobs.readSmall(at));
    if (manifest.kind === "image") return { digest: at, config: manifest.config, layers: manifest.layers };
    const entry = choosePlatform(manifest.entries, platform);
    if (entry === undefined) break;
    at = entry.digest;
  }
  throw new ImageFormatError(`no match for platform ${platform.os}/${platform.architecture} in manifest ${digest}`);
}
