import { utf8 } from "../../lib/base/index.ts";
import { archiveEntries } from "./archive-entries.ts";
import type { AddedBlob, BlobStore, ByteSource } from "./blob-store.ts";
import {
  type Digest,
  type DockerArchiveImage,
  decodeDockerArchive,
  decodeManifest,
  hexOf,
  ImageFormatError,
  type IndexEntry,
  isDigest,
  parseReference,
  repositoryName,
  taggedName,
} from "./format/index.ts";
import type { NamedManifest } from "./image-store.ts";
import { uncompressed } from "./uncompressed.ts";

/** Files of an archive by name. Their content lies in the blob store. */
type ArchiveFiles = ReadonlyMap<string, AddedBlob>;

const FILES_MAX = 10_000;
/** Names of one image. All are in the list of images, which is written with each change. */
const NAMES_MAX = 1_000;
const LAYOUT_DIRECTORY = "blobs/sha256/";
const OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json";
/** Where tools write the name of an image. containerd's is complete, OCI's may be a tag alone. */
const NAME_ANNOTATIONS = ["io.containerd.image.name", "org.opencontainers.image.ref.name"] as const;

/** Adds the blobs of an archive, of OCI's image layout or of `docker save`, compressed or not. */
export async function importArchive(blobs: BlobStore, archive: ByteSource, name: string | undefined): Promise<readonly NamedManifest[]> {
  const files = await addFiles(blobs, archive);
  const docker = files.get("manifest.json");
  const index = files.get("index.json");
  // Docker writes both, and only its own file has all tags.
  const dockerImages = docker === undefined ? [] : decodeDockerArchive(await blobs.readSmall(docker.digest));
  if (index !== undefined) {
    const decoded = decodeManifest(await blobs.readSmall(index.digest));
    if (decoded.kind !== "index") throw new ImageFormatError("index.json is not an index");
    return nameEntries(blobs, decoded.entries, { name, dockerTags: tagsByConfig(dockerImages) });
  }
  if (docker === undefined) throw new ImageFormatError("neither an OCI image layout nor an archive of docker save");
  const images: NamedManifest[] = [];
  for (const image of dockerImages) images.push(named(await addManifest(blobs, files, image), image.tags, name));
  return images;
}

async function addFiles(blobs: BlobStore, archive: ByteSource): Promise<ArchiveFiles> {
  const files = new Map<string, AddedBlob>();
  const links: (readonly [string, string])[] = [];
  for await (const { header, data } of archiveEntries(uncompressed(archive))) {
    const name = header.path.replace(/^\.\//, "");
    if (files.size + links.length >= FILES_MAX) throw new ImageFormatError(`the archive has more than ${FILES_MAX} files`);
    if (header.kind === "file") files.set(name, await addFile(blobs, data, limitsOf(name, header.sizeBytes)));
    // Old versions of Docker write a layer once, and link to it from other images.
    else if (header.kind === "symbolicLink") links.push([name, header.link.replace(/^(?:\.\.\/)+/, "")]);
  }
  for (const [name, target] of links) {
    const blob = files.get(target);
    if (blob !== undefined) files.set(name, blob);
  }
  return files;
}

/** A node imports the same archives at each start: what is there by its digest is skipped. */
async function addFile(blobs: BlobStore, data: ByteSource, limits: FileLimits): Promise<AddedBlob> {
  const { digest, sizeBytes } = limits;
  const isHere = digest !== undefined && (await blobs.sizeOf(digest)) === sizeBytes;
  return isHere ? { digest, sizeBytes } : blobs.add(data, limits);
}
interface FileLimits {
  readonly sizeBytes: number;
  readonly digest?: Digest;
}
function limitsOf(name: string, sizeBytes: number): FileLimits {
  const digest = `sha256:${name.slice(LAYOUT_DIRECTORY.length)}`;
  return name.startsWith(LAYOUT_DIRECTORY) && isDigest(digest) ? { sizeBytes, digest } : { sizeBytes };
}

interface Names {
  /** For all images. */
  readonly name: string | undefined;
  readonly dockerTags: ReadonlyMap<string, readonly string[]>;
}
/** An index may name a manifest a thousand times, once for each tag: it is read once. */
async function nameEntries(blobs: BlobStore, entries: readonly IndexEntry[], from: Names): Promise<readonly NamedManifest[]> {
  const names = new Map<Digest, Set<string>>();
  for (const entry of entries) {
    const known = names.get(entry.digest) ?? new Set(await dockerNames(blobs, entry.digest, from));
    names.set(entry.digest, known);
    const annotation = NAME_ANNOTATIONS.map((key) => entry.annotations[key]).find((value) => value !== undefined && /[/:]/.test(value));
    if (annotation !== undefined) known.add(annotation);
  }
  return [...names].map(([digest, all]) => named(digest, [...all], from.name));
}
async function dockerNames(blobs: BlobStore, digest: Digest, { dockerTags }: Names): Promise<readonly string[]> {
  const manifest = decodeManifest(await blobs.readSmall(digest));
  return manifest.kind === "image" ? (dockerTags.get(hexOf(manifest.config.digest)) ?? []) : [];
}
/** The names of configurations are `HEX.json` or `blobs/sha256/HEX`. */
function tagsByConfig(images: readonly DockerArchiveImage[]): ReadonlyMap<string, readonly string[]> {
  const tags = new Map<string, readonly string[]>();
  for (const image of images) {
    const hex = image.config.replace(".json", "").slice(-HEX_CHARS);
    if (!tags.has(hex)) tags.set(hex, image.tags);
  }
  return tags;
}
const HEX_CHARS = 64;

/** An explicit name replaces the archive's own names, which then need not be valid. */
function named(manifest: Digest, own: readonly string[], name: string | undefined): NamedManifest {
  if (name === undefined) return withNames(manifest, own);
  const given = withNames(manifest, [name]);
  return { ...given, replacedNames: own.slice(0, NAMES_MAX).filter((one) => !isAmong(one, given.tags)) };
}
function isAmong(name: string, tags: readonly string[]): boolean {
  try {
    return tags.includes(taggedName(parseReference(name)) ?? "");
  } catch {
    return false;
  }
}
function withNames(manifest: Digest, names: readonly string[]): NamedManifest {
  if (names.length > NAMES_MAX) throw new ImageFormatError(`an image has ${names.length} names, at most ${NAMES_MAX} are allowed`);
  const references = names.map(parseReference);
  const tags = references.flatMap((reference) => taggedName(reference) ?? []);
  return { manifest, tags: [...new Set(tags)], digests: [...new Set(references.map((one) => `${repositoryName(one)}@${manifest}`))] };
}

/** An archive of `docker save` has no manifest: this makes the one that a push would. */
async function addManifest(blobs: BlobStore, files: ArchiveFiles, image: DockerArchiveImage): Promise<Digest> {
  const descriptor = (name: string, mediaType: string): object => {
    const file = files.get(name);
    if (file === undefined) throw new ImageFormatError(`the archive lacks ${JSON.stringify(name)}`);
    return { mediaType, digest: file.digest, size: file.sizeBytes };
  };
  const config = descriptor(image.config, "application/vnd.oci.image.config.v1+json");
  const layers = image.layers.map((layer) => descriptor(layer, "application/vnd.oci.image.layer.v1.tar"));
  const bytes = utf8(JSON.stringify({ schemaVersion: 2, mediaType: OCI_MANIFEST, config, layers }));
  return (await blobs.addBytes(bytes)).digest;
}
