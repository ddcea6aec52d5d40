export { ImageFormatError } from "./error.ts";
export { fileName, nameText } from "./file-name.ts";
export { type LayerEntry, type LayerPath, layerEntryOf, toLayerPath } from "./layer-entry.ts";
export {
  type Descriptor,
  type DockerArchiveImage,
  decodeConfig,
  decodeDockerArchive,
  decodeManifest,
  type ImageConfig,
  isForeign,
  isLayer,
  LAYERS_MAX,
  MANIFEST_BYTES_MAX,
  MANIFEST_TYPES,
  type Manifest,
  manifestType,
} from "./manifest.ts";
export { choosePlatform, type IndexEntry, type Platform } from "./platform.ts";
export {
  DEFAULT_REGISTRY,
  type Digest,
  fullName,
  hexOf,
  isDigest,
  isRegistry,
  isRepository,
  isTag,
  parseReference,
  type Reference,
  repositoryName,
  taggedName,
} from "./reference.ts";
export { type TarEvent, type TarHeader, type TarKind, TarReader } from "./tar.ts";
export { beginsZstdFrame, ZstdFrames } from "./zstd-frames.ts";
