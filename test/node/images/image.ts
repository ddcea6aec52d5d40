import { gzipSync } from "node:zlib";
import type { Digest } from "../../../src/node/images/format/index.ts";
import { type Entry, sha256, tar } from "./tar.ts";

/** An image in memory: what a registry serves, and what archives hold. */
export interface TestImage {
  readonly manifest: Buffer;
  readonly config: Buffer;
  readonly layers: readonly Buffer[];
  /** All of the above. */
  readonly blobs: ReadonlyMap<Digest, Buffer>;
}
export interface ImageParts {
  readonly layers: readonly (readonly Entry[])[];
  readonly config?: Readonly<Record<string, unknown>>;
  /** Instead of the true ones. */
  readonly diffIds?: readonly string[];
  readonly compress?: (archive: Buffer) => Buffer;
}

export function makeImage({ layers, config = {}, diffIds, compress = gzipSync }: ImageParts): TestImage {
  const archives = layers.map(tar);
  const compressed = archives.map((archive) => compress(archive));
  const rootfs = { type: "layers", diff_ids: diffIds ?? archives.map(sha256) };
  const configuration = json({ architecture: "amd64", os: "linux", config, rootfs });
  const manifest = json({
    schemaVersion: 2,
    config: descriptor("application/vnd.oci.image.config.v1+json", configuration),
    layers: compressed.map((layer) => descriptor("application/vnd.oci.image.layer.v1.tar+gzip", layer)),
  });
  const blobs = new Map([manifest, configuration, ...compressed].map((blob) => [sha256(blob), blob]));
  return { manifest, config: configuration, layers: compressed, blobs };
}

export const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
export const descriptor = (mediaType: string, blob: Buffer): object => ({ mediaType, digest: sha256(blob), size: blob.length });

/** As `skopeo copy oci-archive:` and `docker save` of today write it. */
export function ociArchive(image: TestImage, name: string): Buffer {
  const entry = {
    ...descriptor("application/vnd.oci.image.manifest.v1+json", image.manifest),
    annotations: { "org.opencontainers.image.ref.name": name },
  };
  return tar([
    { path: "oci-layout", text: '{"imageLayoutVersion":"1.0.0"}' },
    ...[...image.blobs].map(([digest, blob]): Entry => ({ path: `blobs/sha256/${digest.slice(7)}`, text: blob })),
    { path: "index.json", text: JSON.stringify({ schemaVersion: 2, manifests: [entry] }) },
  ]);
}
