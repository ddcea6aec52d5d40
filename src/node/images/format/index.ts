export { ImageFormatError } from "./error.js";
export { fileName, nameText } from "./file-name.js";
export { type LayerEntry, type LayerPath, layerEntryOf, toLayerPath } from "./layer-entry.js";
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
} from "./manifest.js";
export { choosePlatform, type IndexEntry, type Platform } from "./platform.js";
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
} from "./reference.js";
export { type TarEvent, type TarHeader, type TarKind, TarReader } from "./tar.js";
export { beginsZstdFrame, ZstdFrames } from "./zstd-frames.js";
