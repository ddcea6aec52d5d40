import { isDeepStrictEqual } from "node:util";
import { parseHostAndPort } from "../../lib/base/index.js";
import { type Addresses, hasSecurePeers, resolveRestartAddresses } from "./addresses.js";
import { COMPONENTS, ROLES } from "./components.js";
import { changedKeys } from "./effective.js";
import { SettingsRefused } from "./error.js";
import { nameInFile } from "./keys.js";
import {
  filterLayer,
  findStoredOrigin,
  type Layer,
  type LayerKey,
  layerKeys,
  layerToSpec,
  type Origin,
  type Origins,
  type Provenance,
  specToLayer,
  storedLayer,
} from "./layers.js";
import { isLoopback } from "./loopback.js";
import { assertNotWeakened } from "./protections.js";
import type { ClusterSpec } from "./spec.js";

// This module computes the settings with which a cluster starts, by merging layers (flat sets of settings): defaults, the
// values stored by the last start, the configuration file, and flags. A master is one control-plane process, and `front` is
// the API address that all masters share. The module also produces warnings about settings that changed or have no effect.

export interface SpecSources {
  /**
   * The command that starts the cluster. `trimast up` remembers earlier flags, and chooses addresses and nodes.
   * `trimast master` uses only its configuration file, if it has one.
   */
  readonly command: "up" | "master";
  /** The requested spec. If `isFromFile` is false, only its list of masters is used. */
  readonly requested: ClusterSpec;
  readonly isFromFile: boolean;
  /**
   * True if the user specified no file and the built-in default is used. That file is not allowed to weaken a security
   * setting.
   */
  readonly isShipped?: boolean;
  /** The settings from flags and environment variables. */
  readonly flags?: Layer;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAuto?: boolean;
  /** Settings from the cluster's creation, or from the backup that it was restored from. */
  readonly inherited?: Layer;
  /** The settings of the last start in the data directory. */
  readonly stored?: { readonly spec: ClusterSpec; readonly provenance?: Provenance | undefined } | undefined;
}
/** `origins` gives the source of each setting, and `ports` says whether the ports are "auto", "fixed" or of unknown origin (undefined). */
export interface Resolution extends Pick<Provenance, "ports"> {
  /** If the cluster needs new automatic ports, they are not chosen yet in this specification. */
  readonly spec: ClusterSpec;
  readonly origins: Origins;
  readonly warnings: readonly string[];
}

const API_PORT = 6443;
const NODES_BY_DEFAULT = 3;
const isAddress = (key: LayerKey): boolean => key === "front" || key === "apiUrls";

/**
 * Merges the layers: flags override the file, which overrides the stored values, which override the defaults. Has no
 * side effects. Throws SettingsRefused.
 */
export function resolveSpec(input: SpecSources): Resolution {
  const sources: SpecSources = { ...input, requested: preserveLegacyToken(input) };
  const { command, requested, isFromFile, flags = {}, wantsAuto: autoPorts = false, inherited = {}, stored } = sources;
  const { masters, ports } = resolveAddresses(sources);
  // The file's API addresses apply only if the cluster has fixed ports.
  const ignoresAddresses = autoPorts || ports !== "fixed";
  const file = isFromFile ? filterLayer(specToLayer(requested), (key) => !(ignoresAddresses && isAddress(key))) : {};
  const previousLayer = stored ? storedLayer(stored.spec) : {};
  const previousOrigin = (key: LayerKey): Origin => findStoredOrigin(key, previousLayer, stored?.provenance);
  const isUnset = (key: LayerKey): boolean => requested.unset?.includes(nameInFile(key)) === true;
  // The cluster's addresses depend on these keys, so they keep their stored values.
  const isImmutable = (key: LayerKey): boolean => key === "dualStack" || (ignoresAddresses && isAddress(key));
  const keepsStoredValue = (key: LayerKey): boolean => {
    if (!isFromFile) return true;
    if (command !== "up") return false;
    return isImmutable(key) || (!isUnset(key) && previousOrigin(key) !== "file");
  };
  const retained = filterLayer(previousLayer, keepsStoredValue);
  const explicit = { ...filterLayer(inherited, (key) => !isUnset(key)), ...retained, ...file, ...flags };
  const undoesDualStack = previousLayer.dualStack === true && explicit.dualStack === false;
  if (undoesDualStack) explicit.dualStack = true;
  const defaults = defaultsFor(sources, explicit, previousLayer);
  const apiUrls = masters.map((_, i) => explicit.apiUrls?.[i] ?? defaults.apiUrls?.[i] ?? null);
  const layer = { ...defaults, ...explicit, apiUrls };
  if (layer.roles?.includes("apiserver") && apiUrls.includes(null))
    throw new SettingsRefused(
      "file",
      `${masters[apiUrls.indexOf(null)]?.name} has no \`apiserver\` address, and roles are ${layer.roles.join(", ")}`,
      "add `apiserver: HOST:6443` to each master, or start stores alone: --roles store",
    );
  const spec = layerToSpec({ name: (command === "up" ? stored?.spec.name : undefined) ?? requested.name, masters }, layer);
  const originOf = (key: LayerKey): Origin => {
    if (key in flags) return "flag";
    if (key in file) return "file";
    if (key in retained) return previousOrigin(key);
    // "chosen" means that the value was settled earlier, when the cluster was created or restored.
    return key in explicit ? "chosen" : "default";
  };
  const hasUnknownOrigin = (key: LayerKey): boolean =>
    isFromFile &&
    originOf(key) === "unknown" &&
    !isImmutable(key) &&
    !isDeepStrictEqual(retained[key], newClusterDefaults(sources, {})[key]);
  const warnings = [
    ...layerKeys(retained).filter(hasUnknownOrigin).map(nameInFile).map(unknownOriginWarning),
    ...(isFromFile ? layerKeys(retained).filter(isUnset).map(nameInFile).map(immutableWarning) : []),
    ...changeWarnings(
      sources,
      spec,
      layerKeys(previousLayer).filter((key) => !(key in explicit)),
    ),
    ...(undoesDualStack ? [DUAL_STACK_WARNING] : []),
    ...unusedWarnings(command, { ...(isFromFile && specToLayer(requested)), ...flags }, layer),
    ...(isFromFile ? addressWarnings(sources, spec, ports) : []),
  ];
  return { spec, ports, warnings, origins: Object.fromEntries(layerKeys(layer).map((key) => [key, originOf(key)])) };
}

/**
 * Versions before 0.6.0 parsed `token: 0010` as "10". A cluster that was created that way must keep the token, because
 * its member IDs are derived from it.
 */
function preserveLegacyToken({ requested, stored }: SpecSources): ClusterSpec {
  const token = stored?.spec.store.token;
  const isSameNumber = token !== undefined && Number.isFinite(Number(token)) && token === String(Number(requested.store.token));
  if (!isSameNumber || token === requested.store.token) return requested;
  return { ...requested, store: { ...requested.store, token } };
}

function resolveAddresses({ command, requested, isFromFile, wantsAuto: autoPorts = false, stored }: SpecSources): Addresses {
  if (command === "master" || stored === undefined) return { masters: requested.masters, ports: autoPorts ? "auto" : "fixed" };
  return resolveRestartAddresses({ stored: stored.spec, requested, isFromFile, autoPorts, ports: stored.provenance?.ports });
}

/** The masters' API ports are 16443, 26443 and so on. `front` is the load-balancing proxy in front of them. */
const newClusterDefaults = ({ requested }: SpecSources, { runtime }: Layer): Layer => ({
  roles: ROLES,
  front: `https://127.0.0.1:${API_PORT}`,
  apiUrls: requested.masters.map((_, i) => `https://127.0.0.1:${(i + 1) * 10_000 + API_PORT}`),
  nodes: runtime === undefined ? NODES_BY_DEFAULT : 0,
  seccompDefault: true,
});

/**
 * Returns the defaults that apply. An existing cluster gets a default only to replace a removed value, because a new
 * default could break it: its pods may need what seccomp forbids, for example.
 */
function defaultsFor(sources: SpecSources, explicit: Layer, previousLayer: Layer): Layer {
  const { command, requested, flags, stored, inherited } = sources;
  const allMastersHaveApiUrl = explicit.apiUrls?.includes(null) === false;
  if (command === "master") return { roles: allMastersHaveApiUrl ? ROLES : ["store"] };
  const usesDefaultNodeCount = "nodes" in previousLayer ? (flags?.roles ?? requested.roles) === undefined : explicit.roles === undefined;
  const applies: Partial<Record<LayerKey, boolean>> = {
    front: "front" in previousLayer || !("apiUrls" in previousLayer),
    nodes: usesDefaultNodeCount,
    seccompDefault:
      "seccompDefault" in previousLayer || ((stored ?? inherited) === undefined && explicit.roles?.includes("apiserver") !== false),
  };
  return filterLayer(newClusterDefaults(sources, explicit), (key) => applies[key] ?? true);
}

const unknownOriginWarning = (name: string): string =>
  `${name} keeps its stored value, whose source is unknown   fix: set it in the file, or list it in spec.unset`;

const DUAL_STACK_WARNING = "dualStack stays true, because Services may have IPv6 addresses   fix: set it to true in the file";

const immutableWarning = (name: string): string =>
  `spec.unset: ${name} cannot be unset, because the cluster's addresses depend on it   fix: take it out of spec.unset`;

/**
 * Returns warnings for the keys that the file weakens or resets to their defaults. Throws if a security setting would
 * be weakened without permission.
 */
function changeWarnings(
  { requested, isFromFile, isShipped: isBuiltInFile = false, stored }: SpecSources,
  spec: ClusterSpec,
  removed: readonly LayerKey[],
): readonly string[] {
  if (stored === undefined) return [];
  const weakened = assertNotWeakened({ previous: stored.spec, next: spec, file: isFromFile && !isBuiltInFile ? requested : undefined });
  if (!isFromFile) return [];
  const reset = changedKeys(stored.spec, spec)
    .filter(({ key, isDefault }) => isDefault || removed.map(nameInFile).includes(key))
    .map(({ key }) => key);
  return [
    ...(reset.length === 0 ? [] : [`reset to the default, because the file no longer sets it: ${reset.join(", ")}`]),
    ...weakened.filter((key) => !reset.includes(key)).map((key) => `the file changes ${key}: the cluster is less restricted than before`),
  ];
}

/** Warns about settings that have no effect. They are not errors, because older versions accepted them. */
function unusedWarnings(command: "up" | "master", explicit: Layer, { roles = [] }: Layer): readonly string[] {
  return COMPONENTS.flatMap((component) => {
    // `component.config` lists the settings that a component uses. Components outside the masters, such as nodes, need the API.
    const role = component.runsOn === "master" ? component.name : "apiserver";
    const unused = component.config.filter(
      (key) => key !== "front" && explicit[key] && (!roles.includes(role) || (command !== "up" && UP_ONLY_KEYS.includes(key))),
    );
    const why = roles.includes(role) ? "trimast master does not start nodes" : `the masters do not have the role ${role}`;
    return unused.length === 0 ? [] : [`these settings have no effect, because ${why}: ${unused.map(nameInFile).join(", ")}`];
  });
}
/** These set the number of simulated nodes, the container runtime, and the number of nodes that run real containers. */
const UP_ONLY_KEYS: readonly LayerKey[] = ["nodes", "runtime", "containerNodes"];

function addressWarnings({ command, requested }: SpecSources, spec: ClusterSpec, ports: Provenance["ports"]): readonly string[] {
  const { front } = requested;
  const masterCount = requested.masters.length;
  const hostOf = (url: string | undefined): string => (url === undefined ? "localhost" : parseHostAndPort(url).host);
  return [
    ports === undefined &&
      "the masters keep the data directory's addresses, which differ from the file's   fix: add --ports auto, if that is intended",
    ports === "auto" &&
      !isLoopback(hostOf(front)) &&
      hostOf(front) !== hostOf(spec.front) &&
      "automatic ports replace front   fix: --listen ADDRESS",
    hasSecurePeers(requested) &&
      !hasSecurePeers(spec) &&
      "the masters still talk to each other in plain text   fix: trimast snapshot save, then snapshot restore with --config",
    masterCount % 2 === 0 &&
      `${masterCount} masters survive no more failures than ${masterCount - 1}: ${command === "up" ? "trimast up cannot change the number of masters later, so begin with 1, 3 or 5" : "add another one"}`,
  ].filter((warning) => warning !== false);
}
