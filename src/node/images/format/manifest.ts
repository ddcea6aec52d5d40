import { type Bytes, isRecord, utf8Text } from "../../../lib/base/index.ts";
import { ImageFormatError } from "./error.ts";
import type { IndexEntry, Platform } from "./platform.ts";
import { type Digest, isDigest } from "./reference.ts";

/** Names a blob. */
export interface Descriptor {
  readonly mediaType: string;
  readonly digest: Digest;
  readonly sizeBytes: number;
  /** The blob itself, in base64. */
  readonly data?: string;
  /** Other places that have it. */
  readonly urls?: readonly string[];
}
export type Manifest =
  | { readonly kind: "index"; readonly entries: readonly IndexEntry[] }
  | { readonly kind: "image"; readonly config: Descriptor; readonly layers: readonly Descriptor[] };

/** What an image says about the containers made of it. */
export interface ImageConfig {
  readonly platform: Platform;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: readonly string[];
  readonly workingDirectory: string;
  /** `user`, `user:group`, names or numbers; "" is root. */
  readonly user: string;
  readonly stopSignal: string;
  readonly volumes: readonly string[];
  /** Digests of the layers as uncompressed archives, lowest first. */
  readonly diffIds: readonly Digest[];
}

export const MANIFEST_TYPES = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
] as const;
const LAYER = /^application\/vnd\.(?:oci\.image\.layer|docker\.image\.rootfs)\./;
/** Whether a blob is a tar archive that files come from, compressed or not; others are encrypted, or no layers at all. Tools may leave the type out. */
export const isLayer = ({ mediaType }: Descriptor): boolean =>
  mediaType === "" || (LAYER.test(mediaType) && !mediaType.endsWith("+encrypted"));
const FOREIGN = /^application\/vnd\.(?:oci\.image\.layer\.nondistributable|docker\.image\.rootfs\.foreign)\./;
/** Layers that registries need not have, since their owner allows no copies: clients get them from another place. */
export const isForeign = ({ mediaType, urls = [] }: Descriptor): boolean => FOREIGN.test(mediaType) && urls.length > 0;

export const MANIFEST_BYTES_MAX = 4 * 1024 * 1024;
export const LAYERS_MAX = 127;
/** Of artifacts, which are no file systems one over the other. Ours: a registry looks for each before it takes the manifest. */
const ARTIFACT_LAYERS_MAX = 4_000;
/** Configurations of images; others are of charts, signatures, models and the like. */
const IMAGE_CONFIGS: ReadonlySet<string> = new Set([
  "",
  "application/vnd.oci.image.config.v1+json",
  "application/vnd.docker.container.image.v1+json",
]);
const INDEX_ENTRIES_MAX = 1000;

type Json = Readonly<Record<string, unknown>>;

export function decodeManifest(bytes: Bytes): Manifest {
  const json = parseObject(bytes, "manifest");
  if (Array.isArray(json["manifests"])) {
    return { kind: "index", entries: boundedList(json["manifests"], INDEX_ENTRIES_MAX, "manifests").map(toIndexEntry) };
  }
  if (Array.isArray(json["fsLayers"])) throw new ImageFormatError("manifests of Docker's schema 1 are not supported: push the image anew");
  if (!Array.isArray(json["layers"])) throw new ImageFormatError("neither an index nor a manifest of an image");
  const config = toDescriptor(json["config"], "config");
  const countMax = IMAGE_CONFIGS.has(config.mediaType) ? LAYERS_MAX : ARTIFACT_LAYERS_MAX;
  return { kind: "image", config, layers: boundedList(json["layers"], countMax, "layers").map((layer) => toDescriptor(layer, "layer")) };
}

/** The media type under which a registry keeps a manifest. OCI's may leave it out. */
export function manifestType(bytes: Bytes): string {
  const { mediaType, manifests } = parseObject(bytes, "manifest");
  if (typeof mediaType === "string" && mediaType !== "") return mediaType;
  return Array.isArray(manifests) ? MANIFEST_TYPES[0] : MANIFEST_TYPES[2];
}

export function decodeConfig(bytes: Bytes, { anyRootfs = false } = {}): ImageConfig {
  const json = parseObject(bytes, "configuration");
  const run = isRecord(json["config"]) ? json["config"] : {};
  const rootfs = isRecord(json["rootfs"]) ? json["rootfs"] : {};
  const kind = text(rootfs["type"], "rootfs.type");
  if (!anyRootfs && kind !== "" && kind !== "layers") throw new ImageFormatError(`rootfs.type: ${JSON.stringify(kind)} is not supported`);
  const diffIds = boundedList(rootfs["diff_ids"] ?? [], LAYERS_MAX, "rootfs.diff_ids").map((id) => toDigest(id, "rootfs.diff_ids"));
  return {
    platform: toPlatform(json),
    entrypoint: texts(run["Entrypoint"], "Entrypoint"),
    command: texts(run["Cmd"], "Cmd"),
    env: texts(run["Env"], "Env"),
    workingDirectory: text(run["WorkingDir"], "WorkingDir"),
    user: text(run["User"], "User"),
    stopSignal: text(run["StopSignal"], "StopSignal"),
    volumes: isRecord(run["Volumes"]) ? Object.keys(run["Volumes"]) : [],
    diffIds,
  };
}

/** `manifest.json` of an archive that `docker save` wrote. */
export interface DockerArchiveImage {
  /** Names of files in the archive. */
  readonly config: string;
  readonly layers: readonly string[];
  readonly tags: readonly string[];
}
export function decodeDockerArchive(bytes: Bytes): readonly DockerArchiveImage[] {
  const list = parseJson(bytes, "manifest.json");
  return boundedList(list, INDEX_ENTRIES_MAX, "manifest.json").map((image) => {
    if (!isRecord(image)) throw new ImageFormatError("manifest.json: not a list of images");
    const config = text(image["Config"], "Config");
    return { config, layers: texts(image["Layers"], "Layers").slice(0, LAYERS_MAX + 1), tags: texts(image["RepoTags"], "RepoTags") };
  });
}

function toIndexEntry(value: unknown): IndexEntry {
  const json = isRecord(value) ? value : {};
  const platform = isRecord(json["platform"]) ? toPlatform(json["platform"]) : undefined;
  const annotations = isRecord(json["annotations"]) ? Object.entries(json["annotations"]) : [];
  const named = annotations.filter((pair): pair is [string, string] => typeof pair[1] === "string");
  return { ...toDescriptor(value, "manifests"), platform, annotations: Object.fromEntries(named) };
}
function toDescriptor(value: unknown, what: string): Descriptor {
  if (!isRecord(value)) throw new ImageFormatError(`${what}: not a descriptor`);
  const size = value["size"];
  if (typeof size !== "number" || !Number.isSafeInteger(size) || size < 0) throw new ImageFormatError(`${what}: invalid size`);
  const [data, urls] = [text(value["data"], "data"), texts(value["urls"], "urls")];
  return {
    mediaType: text(value["mediaType"], "mediaType"),
    digest: toDigest(value["digest"], what),
    sizeBytes: size,
    ...(data === "" ? {} : { data }),
    ...(urls.length === 0 ? {} : { urls }),
  };
}
function toPlatform(json: Json): Platform {
  const features = texts(json["os.features"], "os.features");
  return {
    os: text(json["os"], "os"),
    architecture: text(json["architecture"], "architecture"),
    variant: text(json["variant"], "variant"),
    ...(features.length === 0 ? {} : { features }),
  };
}
function toDigest(value: unknown, what: string): Digest {
  if (typeof value === "string" && isDigest(value)) return value;
  throw new ImageFormatError(`${what}: invalid digest ${JSON.stringify(value)}`);
}

function text(value: unknown, field: string): string {
  if (value === undefined || value === null) return "";
  if (typeof value !== "string") throw new ImageFormatError(`${field}: not a text`);
  return value;
}
function texts(value: unknown, field: string): readonly string[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value) || !value.every((item) => typeof item === "string"))
    throw new ImageFormatError(`${field}: not a list of texts`);
  return value as readonly string[];
}
function boundedList(value: unknown, countMax: number, field: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new ImageFormatError(`${field}: not a list`);
  if (value.length > countMax) throw new ImageFormatError(`${field}: ${value.length} entries, at most ${countMax} are allowed`);
  return value;
}
function parseObject(bytes: Bytes, what: string): Json {
  const json = parseJson(bytes, what);
  if (!isRecord(json)) throw new ImageFormatError(`${what}: not an object`);
  return json;
}
function parseJson(bytes: Bytes, what: string): unknown {
  if (bytes.length > MANIFEST_BYTES_MAX) throw new ImageFormatError(`${what}: larger than ${MANIFEST_BYTES_MAX} bytes`);
  try {
    return JSON.parse(utf8Text(bytes));
  } catch {
    throw new ImageFormatError(`${what}: not JSON`);
  }
}
