import { isDeepStrictEqual } from "node:util";
import { omitUndefined } from "../../lib/base/index.ts";
import { LOOPS } from "./components.ts";
import type { ClusterSpec, GrpcAdapter, MasterSpec, ServingSettings } from "./spec.ts";
import { deriveRoles } from "./spec.ts";
import { DEFAULT_STORE } from "./store-keys.ts";

// A cluster's settings are merged from several sources. In order of precedence, they are the flags, the configuration file, the
// settings that were stored when the cluster last started, and the defaults. The settings from one source form a layer. This
// module converts between layers and the merged `ClusterSpec`, and tracks which source set each value.
//
// The type `ClusterSpec` has two uses: for a parsed configuration file, and for the merged result. They describe differently which
// components the masters (control-plane processes) run:
// - A parsed file, like a layer, has `roles`. An example is ["store", "apiserver", "scheduler"].
// - The merged result has an `apiUrl` for each master that runs an API server, and lists the control loops, such as "scheduler" and
//   "controllers", in `loops`.

/**
 * The settings from one source. A layer is flat, so that one source can override another key by key. It omits the fields of a
 * spec that are not merged: `name`, `masters`, `loops`, and `unset` (the keys that a configuration file explicitly clears).
 */
export interface SettingsLayer extends Partial<Omit<ClusterSpec, "name" | "masters" | "loops" | "unset">> {
  /** The URL of each master's API server, in the order of the masters. It is null for a master without an API server. */
  readonly apiUrls?: readonly (string | null)[];
  /** The settings of the masters' listeners, such as the allowed users, hosts and origins. */
  readonly serving?: ServingSettings;
  /** The gRPC implementation on the etcd client port. A spec keeps it inside each master's `serving`. */
  readonly grpcServer?: GrpcAdapter;
}
export type LayerKey = keyof SettingsLayer;
export const layerKeys = (layer: SettingsLayer): readonly LayerKey[] => Object.keys(layer) as LayerKey[];
export const filterLayer = (layer: SettingsLayer, isKept: (key: LayerKey) => boolean): SettingsLayer =>
  Object.fromEntries(Object.entries(layer).filter(([key]) => isKept(key as LayerKey)));

/** Flattens a spec into a layer. All masters have the same listener settings, so those of the first one are used. */
export function specToLayer({ name: _name, loops: _loops, unset: _unset, masters, ...settings }: ClusterSpec): SettingsLayer {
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
 * Converts the spec that was stored when the cluster last started to a layer, and reconstructs `roles` from it. `--open-store` is left
 * out, so that no later `up`, `master` or restore opens the store by accident.
 */
export function storedSpecToLayer({ storeBindHost: _storeBindHost, ...spec }: ClusterSpec): SettingsLayer {
  const roles = deriveRoles(spec);
  // Version 0.1.0 dropped `loops` when it restored a backup, so the roles of such a cluster cannot be reconstructed.
  const hasLostLoops = roles.includes("apiserver") && spec.loops === undefined;
  return hasLostLoops ? specToLayer(spec) : { ...specToLayer(spec), roles };
}

/** Builds a spec from the cluster's name, its masters, and the layer that results from merging all sources. */
export function layerToSpec({ name, masters }: Pick<ClusterSpec, "name" | "masters">, layer: SettingsLayer): ClusterSpec {
  const { roles = [], front, apiUrls = [], serving, grpcServer, store = DEFAULT_STORE, ...settings } = layer;
  const hasApi = roles.includes("apiserver");
  const hasServingSettings = serving !== undefined || grpcServer !== undefined;
  const applyToMaster = ({ apiUrl: _url, serving: _serving, ...master }: MasterSpec, index: number): MasterSpec => ({
    ...master,
    ...(hasApi && omitUndefined({ apiUrl: apiUrls[index] ?? undefined })),
    ...(hasServingSettings && { serving: { ...serving, ...omitUndefined({ grpcServer }) } }),
  });

  // The shared API address (`front`) and the control loops apply only if the masters run API servers.
  const loops = LOOPS.filter((loop) => roles.includes(loop));
  const apiSettings = hasApi ? omitUndefined({ front, loops }) : {};
  return { name, ...settings, ...apiSettings, masters: masters.map(applyToMaster), store };
}

/**
 * Where the value of a setting came from:
 * - "flag": a flag of the current command.
 * - "file": the configuration file.
 * - "chosen": an earlier command chose the value, from its flags or the defaults, and stored it so that it survives restarts.
 * - "default": the built-in default.
 * - "unknown": the value was stored, but there is no matching record of its source.
 */
export type Origin = "flag" | "file" | "chosen" | "default" | "unknown";
export type Origins = Readonly<Partial<Record<LayerKey, Origin>>>;

/** Whether Trimast picked free ports when it created the cluster, or used the configured or default ones. */
export type PortMode = "auto" | "fixed";

/**
 * Records where each stored setting came from. A setting that came from the configuration file must be dropped when it is removed
 * from that file, whereas the others are kept. The record includes the values, to detect when an older version of Trimast has
 * changed the spec without updating the record.
 */
export interface Provenance {
  /** The settings that came from the configuration file. */
  readonly file: SettingsLayer;
  /** The settings that a command chose from its flags or the defaults. */
  readonly chosen: SettingsLayer;
  readonly ports?: PortMode | undefined;
}

/**
 * Builds the record that is stored together with `spec`. For example, `--nodes 5` has the origin "flag" now, and is recorded as "chosen"
 * so that the next start keeps the five nodes without the flag. Defaults and settings without an origin are recorded in the same way.
 */
export function buildProvenance(
  spec: ClusterSpec,
  { origins, ports }: Pick<Provenance, "ports"> & { readonly origins: Origins },
): Provenance {
  const settingsFrom = (...kinds: readonly Origin[]): SettingsLayer =>
    filterLayer(storedSpecToLayer(spec), (key) => kinds.includes(origins[key] ?? "chosen"));
  return { file: settingsFrom("file"), chosen: settingsFrom("flag", "chosen", "default"), ports };
}

/** Returns the origin of one of the settings that were stored when the cluster last started. */
export function findStoredOrigin(key: LayerKey, stored: SettingsLayer, provenance: Provenance | undefined): Origin {
  // The etcd store's settings and the listener settings come from the configuration file, except for --allowed-users. They may grant access,
  // which must be revoked when they are removed from the file. So they count as "file" whatever the record says.
  if (key === "store" || key === "serving") return "file";
  // This setting comes from the --grpc-server flag, not from the configuration file.
  if (key === "grpcServer") return "chosen";

  // The record counts only if it still has the same value as the stored spec.
  if (isDeepStrictEqual(provenance?.chosen[key], stored[key])) return "chosen";
  if (isDeepStrictEqual(provenance?.file[key], stored[key])) return "file";
  return "unknown";
}
