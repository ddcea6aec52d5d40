import { isDeepStrictEqual } from "node:util";
import { omitUndefined } from "../../lib/base/index.js";
import { LOOPS } from "./components.js";
import { DEFAULT_STORE } from "./keys.js";
import type { ClusterSpec, GrpcAdapter, ServingSettings } from "./spec.js";
import { deriveRoles } from "./spec.js";

// A cluster's settings are merged from several sources: flags, the configuration file, the values stored by the last
// start, and defaults. Each source is a layer. This module converts between layers and the `ClusterSpec`, and tracks
// which source set each value.

/**
 * The settings from one source. They are flat, so that one source can override another key by key. Master names, store
 * addresses and TLS settings are not layered. Nor are `loops` (whether the controllers and the scheduler run), which
 * follows from the roles, and `unset` (the keys that a configuration file explicitly clears).
 */
export interface Layer extends Partial<Omit<ClusterSpec, "name" | "masters" | "loops" | "unset">> {
  /** These are in the order of the masters, with null for a master without an API. */
  readonly apiUrls?: readonly (string | null)[];
  /** The settings of the masters' listeners, such as the allowed users, hosts and origins. */
  readonly serving?: ServingSettings;
  readonly grpcServer?: GrpcAdapter;
}
export type LayerKey = keyof Layer;
export const layerKeys = (layer: Layer): readonly LayerKey[] => Object.keys(layer) as LayerKey[];
export const filterLayer = (layer: Layer, isKept: (key: LayerKey) => boolean): Layer =>
  Object.fromEntries(Object.entries(layer).filter(([key]) => isKept(key as LayerKey)));

export function specToLayer({ name: _name, loops: _loops, unset: _unset, masters, ...settings }: ClusterSpec): Layer {
  const { grpcServer, ...serving } = masters[0]?.serving ?? {};
  const apiUrls = masters.map(({ apiUrl }) => apiUrl ?? null);
  return {
    ...settings,
    ...omitUndefined({ grpcServer }),
    ...(apiUrls.some((url) => url !== null) && { apiUrls }),
    ...(Object.keys(serving).length > 0 && { serving }),
  };
}

/**
 * Converts a stored spec to a layer. A stored spec has no list of roles, so they are derived from its API addresses and from
 * `loops`, which lists whether the controllers and the scheduler run. A restore by version 0.1.0 dropped `loops`; the roles
 * are then left unset.
 */
export function storedLayer(spec: ClusterSpec): Layer {
  const roles = deriveRoles(spec);
  return { ...specToLayer(spec), ...((spec.loops !== undefined || !roles.includes("apiserver")) && { roles }) };
}

export function layerToSpec({ name, masters }: Pick<ClusterSpec, "name" | "masters">, layer: Layer): ClusterSpec {
  const { roles = [], front, apiUrls = [], serving, grpcServer, store = DEFAULT_STORE, ...settings } = layer;
  // `front` is the API address that all masters share. It and `loops` apply only if the masters serve the API.
  const hasApi = roles.includes("apiserver");
  return {
    name,
    ...settings,
    ...(hasApi && omitUndefined({ front, loops: LOOPS.filter((loop) => roles.includes(loop)) })),
    masters: masters.map(({ apiUrl: _url, serving: _serving, ...master }, i) => ({
      ...master,
      ...(hasApi && omitUndefined({ apiUrl: apiUrls[i] ?? undefined })),
      ...((serving ?? grpcServer) && { serving: { ...serving, ...omitUndefined({ grpcServer }) } }),
    })),
    store,
  };
}

/**
 * Where a setting came from. `chosen` means that it was fixed by an earlier startup, through a flag or as the default
 * for a new cluster.
 */
export type Origin = "flag" | "file" | "chosen" | "default" | "unknown";
export type Origins = Readonly<Partial<Record<LayerKey, Origin>>>;

/**
 * Records where each stored setting came from. It includes the values, to detect when an older version has changed the
 * spec without updating this record.
 */
export interface Provenance {
  readonly file: Layer;
  readonly chosen: Layer;
  /** This is absent if it was never recorded how the ports were chosen. */
  readonly ports?: "auto" | "fixed" | undefined;
}

export function buildProvenance(
  spec: ClusterSpec,
  { origins, ports }: Pick<Provenance, "ports"> & { readonly origins: Origins },
): Provenance {
  const settingsFrom = (...kinds: readonly Origin[]): Layer =>
    filterLayer(storedLayer(spec), (key) => kinds.includes(origins[key] ?? "chosen"));
  return { file: settingsFrom("file"), chosen: settingsFrom("flag", "chosen", "default"), ports };
}

export function findStoredOrigin(key: LayerKey, stored: Layer, provenance: Provenance | undefined): Origin {
  // These keys can only come from the file. They may grant access, which must be revoked when they are removed from it.
  if (key === "store" || key === "serving") return "file";
  if (key === "grpcServer") return "chosen";
  return (["chosen", "file"] as const).find((origin) => isDeepStrictEqual(provenance?.[origin][key], stored[key])) ?? "unknown";
}
