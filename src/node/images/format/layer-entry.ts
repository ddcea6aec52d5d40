import { ImageFormatError } from "./error.ts";
import type { TarHeader } from "./tar.ts";

/** A path below the root of a layer: no part is empty, `.` or `..`. The root itself has no parts. */
export type LayerPath = readonly string[];

/** What an entry of a layer does. */
export type LayerEntry =
  | { readonly kind: "make"; readonly path: LayerPath; readonly header: TarHeader }
  /** Removes what lower layers have at this path. */
  | { readonly kind: "remove"; readonly path: LayerPath }
  /** Removes what lower layers have in this directory. */
  | { readonly kind: "empty"; readonly path: LayerPath }
  | { readonly kind: "skip" };

const PATH_CHARS_MAX = 4096;
const WHITEOUT = ".wh.";
const OPAQUE = ".wh..wh..opq";
/** Other files of AUFS, which some tools left in layers. */
const AUFS_DATA = ".wh..wh.";

export function layerEntryOf(header: TarHeader): LayerEntry {
  const path = toLayerPath(header.path);
  // Archives of a temporary folder have its mode here, with which no other user could enter the container's root. Source: containerd.
  if (path.length === 0 && header.kind === "directory") return { kind: "skip" };
  const name = path.at(-1) ?? "";
  const directory = path.slice(0, -1);
  if (name === OPAQUE) return { kind: "empty", path: directory };
  if (name.startsWith(AUFS_DATA)) return { kind: "skip" };
  if (name.startsWith(WHITEOUT)) return { kind: "remove", path: [...directory, ...onlyPart(name.slice(WHITEOUT.length))] };
  return { kind: "make", path, header };
}

/** Throws if the path leads out of the layer. A leading slash means the layer's root. */
export function toLayerPath(path: string): LayerPath {
  if (path.length > PATH_CHARS_MAX || path.includes("\0")) throw new ImageFormatError("layer: invalid path");
  const parts = path.split("/").filter((part) => part !== "" && part !== ".");
  if (parts.includes("..")) throw new ImageFormatError(`layer: the path ${JSON.stringify(path)} leaves the root`);
  return parts;
}

/** A removal of `.` or `..` would remove the directory around it. */
function onlyPart(name: string): LayerPath {
  if (name === "" || name === "." || name === "..") throw new ImageFormatError("layer: a removal without a name");
  return [name];
}
