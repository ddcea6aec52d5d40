import { isDeepStrictEqual } from "node:util";
import { parseHostAndPort } from "../../lib/base/index.js";
import { hasSecurePeers, type ResolvedAddresses, resolveRestartAddresses } from "./addresses.js";
import { COMPONENTS, ROLES } from "./components.js";
import { changedKeys } from "./effective.js";
import { SettingsRefused } from "./error.js";
import { nameInFile } from "./keys.js";
import {
  filterLayer,
  findStoredOrigin,
  type LayerKey,
  layerKeys,
  layerToSpec,
  type Origin,
  type Origins,
  type Provenance,
  type SettingsLayer,
  specToLayer,
  storedLayer,
} from "./layers.js";
import { isLoopback } from "./loopback.js";
import { checkWeakenedSettings } from "./protections.js";
import type { ClusterSpec } from "./spec.js";

// This module computes the settings with which a cluster starts (its spec), and warns about settings that changed or have no effect.
// It merges several layers, each of which is the flat set of settings from one source: the defaults, the values that were stored when
// the cluster last started, the configuration file, and the flags. A cluster can also have inherited settings (see `SpecSources`), which
// override only the defaults.
//
// A master is one control-plane process. These settings get special treatment:
// - `roles` lists the components that each master runs, such as "store", "apiserver" and "scheduler".
// - `apiUrls` holds the URL of each master's own API server, or null for a master without one.
// - `front` is the API URL that all masters share, and that clients use.
// - `unset`, in the configuration file, lists the settings whose stored values the user wants to discard.

export interface SpecSources {
  /**
   * The command that starts the cluster. `trimast up` starts a whole cluster. It remembers the flags of earlier runs, and has defaults
   * for the API addresses and the number of simulated nodes. `trimast master` starts one master. It has no such defaults, and ignores
   * the stored values if it is given a configuration file.
   */
  readonly command: "up" | "master";
  /** The requested spec. If `isFromFile` is false, only its list of masters is used. */
  readonly requested: ClusterSpec;
  /** True if `requested` was read from a configuration file. */
  readonly isFromFile: boolean;
  /**
   * True if the configuration file is the default one that is shipped with the package, because the user specified none. That file
   * is not allowed to weaken a security setting.
   */
  readonly isShipped?: boolean;
  /** The settings from flags and environment variables. */
  readonly flags?: SettingsLayer;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAuto?: boolean;
  /** The settings with which the cluster was created, or those in the backup that it is restored from. They override only the defaults. */
  readonly inherited?: SettingsLayer;
  /** The settings that were stored in the data directory when the cluster last started. `provenance` records the source of each. */
  readonly stored?: { readonly spec: ClusterSpec; readonly provenance?: Provenance | undefined } | undefined;
}
/** `origins` gives the source of each setting, and `ports` says whether the ports are "auto", "fixed" or of unknown origin (undefined). */
export interface Resolution extends Pick<Provenance, "ports"> {
  /** The merged settings. With `--ports auto`, a new cluster's free ports are chosen later and are not in this spec yet. */
  readonly spec: ClusterSpec;
  readonly origins: Origins;
  readonly warnings: readonly string[];
}

const API_PORT = 6443;
const NODES_BY_DEFAULT = 3;
const isApiAddressKey = (key: LayerKey): boolean => key === "front" || key === "apiUrls";

/**
 * Merges the layers: flags override the file, which overrides the stored values, which override the defaults. Has no
 * side effects. Throws SettingsRefused.
 */
export function resolveSpec(input: SpecSources): Resolution {
  const sources: SpecSources = { ...input, requested: preserveLegacyToken(input) };
  const { command, requested, isFromFile, flags = {}, wantsAuto = false, inherited = {}, stored } = sources;
  const { masters, ports } = resolveAddresses(sources);
  // The file's API addresses apply only if the cluster has fixed ports.
  const ignoresAddresses = wantsAuto || ports !== "fixed";
  const file = isFromFile ? filterLayer(specToLayer(requested), (key) => !(ignoresAddresses && isApiAddressKey(key))) : {};
  const previousLayer = stored ? storedLayer(stored.spec) : {};
  const previousOrigin = (key: LayerKey): Origin => findStoredOrigin(key, previousLayer, stored?.provenance);
  const isUnset = (key: LayerKey): boolean => requested.unset?.includes(nameInFile(key)) === true;
  // The cluster's addresses depend on these keys, so `spec.unset` cannot discard their stored values.
  const isImmutable = (key: LayerKey): boolean => key === "dualStack" || (ignoresAddresses && isApiAddressKey(key));
  // Without a file, every stored value is kept. With a file, `trimast master` keeps none. `trimast up` keeps the values that did not
  // come from the file, such as earlier flags, so that a setting that is deleted from the file returns to its default.
  const keepsStoredValue = (key: LayerKey): boolean => {
    if (!isFromFile) return true;
    if (command !== "up") return false;
    return isImmutable(key) || (!isUnset(key) && previousOrigin(key) !== "file");
  };
  const retained = filterLayer(previousLayer, keepsStoredValue);
  // These are the values from all sources except the defaults.
  const configured = { ...filterLayer(inherited, (key) => !isUnset(key)), ...retained, ...file, ...flags };
  // Dual-stack networking cannot be turned off again, because Services may already have IPv6 addresses.
  const undoesDualStack = previousLayer.dualStack === true && configured.dualStack === false;
  if (undoesDualStack) configured.dualStack = true;
  const defaults = defaultsFor(sources, configured, previousLayer);
  const apiUrls = masters.map((_, i) => configured.apiUrls?.[i] ?? defaults.apiUrls?.[i] ?? null);
  const layer = { ...defaults, ...configured, apiUrls };
  if (layer.roles?.includes("apiserver") && apiUrls.includes(null))
    throw new SettingsRefused(
      "file",
      `${masters[apiUrls.indexOf(null)]?.name} has no \`apiserver\` address, but its roles (${layer.roles.join(", ")}) require one`,
      "add `apiserver: HOST:6443` to each master, or run only the store with --roles store",
    );
  const spec = layerToSpec({ name: (command === "up" ? stored?.spec.name : undefined) ?? requested.name, masters }, layer);
  const originOf = (key: LayerKey): Origin => {
    if (key in flags) return "flag";
    if (key in file) return "file";
    if (key in retained) return previousOrigin(key);
    // Any other configured value is inherited. Its origin is "chosen", which means that an earlier command chose it.
    return key in configured ? "chosen" : "default";
  };
  // A stored value whose source was not recorded is kept. But it may have come from the file, and the user may have deleted it there to
  // get the default back. So a warning is printed if such a value differs from the default.
  const hasUnknownOrigin = (key: LayerKey): boolean =>
    isFromFile &&
    originOf(key) === "unknown" &&
    !isImmutable(key) &&
    !isDeepStrictEqual(retained[key], newClusterDefaults(sources, {})[key]);
  const removedKeys = layerKeys(previousLayer).filter((key) => !(key in configured));
  const warnings = [
    ...layerKeys(retained).filter(hasUnknownOrigin).map(nameInFile).map(unknownOriginWarning),
    ...(isFromFile ? layerKeys(retained).filter(isUnset).map(nameInFile).map(immutableWarning) : []),
    ...changeWarnings(sources, spec, removedKeys),
    ...(undoesDualStack ? [DUAL_STACK_WARNING] : []),
    ...unusedWarnings(command, { ...(isFromFile && specToLayer(requested)), ...flags }, layer),
    ...(isFromFile ? addressWarnings(sources, spec, ports) : []),
  ];
  return { spec, ports, warnings, origins: Object.fromEntries(layerKeys(layer).map((key) => [key, originOf(key)])) };
}

/**
 * `store.token` is the equivalent of etcd's --initial-cluster-token.
 *
 * Trimast versions before 0.6.0 parsed a token that looks like a number as a number, and so stored `token: 0010` as "10". A cluster that
 * was created that way must keep its stored token, because its member IDs are derived from it.
 */
function preserveLegacyToken({ requested, stored }: SpecSources): ClusterSpec {
  const token = stored?.spec.store.token;
  const isSameNumber = token !== undefined && Number.isFinite(Number(token)) && token === String(Number(requested.store.token));
  if (!isSameNumber || token === requested.store.token) return requested;
  return { ...requested, store: { ...requested.store, token } };
}

function resolveAddresses({ command, requested, isFromFile, wantsAuto = false, stored }: SpecSources): ResolvedAddresses {
  if (command === "master" || stored === undefined) return { masters: requested.masters, ports: wantsAuto ? "auto" : "fixed" };
  return resolveRestartAddresses({ stored: stored.spec, requested, isFromFile, autoPorts: wantsAuto, ports: stored.provenance?.ports });
}

/**
 * The masters share port 6443, and their own API ports are 16443, 26443 and so on. `nodes` is the number of simulated nodes. A cluster
 * with a container runtime gets none.
 */
const newClusterDefaults = ({ requested }: SpecSources, { runtime }: SettingsLayer): SettingsLayer => ({
  roles: ROLES,
  front: `https://127.0.0.1:${API_PORT}`,
  apiUrls: requested.masters.map((_, i) => `https://127.0.0.1:${(i + 1) * 10_000 + API_PORT}`),
  nodes: runtime === undefined ? NODES_BY_DEFAULT : 0,
  seccompDefault: true,
});

/**
 * Returns the defaults that apply. For some settings, an existing cluster gets the default only if it already had a value for that
 * setting. Introducing the setting could break the cluster: for example, its pods may need system calls that `seccompDefault` forbids.
 */
function defaultsFor(sources: SpecSources, configured: SettingsLayer, previousLayer: SettingsLayer): SettingsLayer {
  const { command, requested, flags, stored, inherited } = sources;
  const allMastersHaveApiUrl = configured.apiUrls?.includes(null) === false;
  if (command === "master") return { roles: allMastersHaveApiUrl ? ROLES : ["store"] };
  // The default number of simulated nodes applies only if the user has not specified `roles`. If the cluster has a stored node count,
  // only the current flags and file are checked for `roles`. Otherwise, stored and inherited values are checked too.
  const usesDefaultNodeCount = "nodes" in previousLayer ? (flags?.roles ?? requested.roles) === undefined : configured.roles === undefined;
  // The defaults of the settings that are not listed here always apply.
  const applies: Partial<Record<LayerKey, boolean>> = {
    // An existing cluster that has API servers but no shared address does not get one.
    front: "front" in previousLayer || !("apiUrls" in previousLayer),
    nodes: usesDefaultNodeCount,
    // This default applies if the cluster had the setting before, or if it is a new cluster with an API server.
    seccompDefault:
      "seccompDefault" in previousLayer || ((stored ?? inherited) === undefined && configured.roles?.includes("apiserver") !== false),
  };
  return filterLayer(newClusterDefaults(sources, configured), (key) => applies[key] ?? true);
}

const unknownOriginWarning = (name: string): string =>
  `${name} keeps its stored value, whose source is unknown   fix: set it in the file, or list it in spec.unset`;

const DUAL_STACK_WARNING = "dualStack stays true, because Services may have IPv6 addresses   fix: set it to true in the file";

const immutableWarning = (name: string): string =>
  `spec.unset: ${name} cannot be unset, because the cluster's addresses depend on it   fix: remove it from spec.unset`;

/**
 * Returns warnings for the settings that the file makes less secure or resets to their defaults. Throws if a security setting would be
 * weakened in a way that is not allowed, for example by the default file that is shipped with the package.
 */
function changeWarnings(
  { requested, isFromFile, isShipped = false, stored }: SpecSources,
  spec: ClusterSpec,
  removed: readonly LayerKey[],
): readonly string[] {
  if (stored === undefined) return [];
  const weakened = checkWeakenedSettings({ previous: stored.spec, next: spec, file: isFromFile && !isShipped ? requested : undefined });
  if (!isFromFile) return [];
  const reset = changedKeys(stored.spec, spec)
    .filter(({ key, isDefault }) => isDefault || removed.map(nameInFile).includes(key))
    .map(({ key }) => key);
  return [
    ...(reset.length === 0 ? [] : [`reset to the default, because the file no longer sets it: ${reset.join(", ")}`]),
    ...weakened.filter((key) => !reset.includes(key)).map((key) => `the file changes ${key}: the cluster is less restricted than before`),
  ];
}

/** Warns about settings that have no effect. They are not errors, because older Trimast versions accepted them. */
function unusedWarnings(command: "up" | "master", configured: SettingsLayer, { roles = [] }: SettingsLayer): readonly string[] {
  return COMPONENTS.flatMap((component) => {
    // `component.config` lists the settings that a component uses. Components outside the masters, such as nodes, need the API.
    const role = component.runsOn === "master" ? component.name : "apiserver";
    // A setting is unused if the masters do not have that role, or if only `trimast up` reads it. `front` is exempt from this warning.
    const unused = component.config.filter(
      (key) => key !== "front" && configured[key] && (!roles.includes(role) || (command !== "up" && UP_ONLY_KEYS.includes(key))),
    );
    const why = roles.includes(role) ? "trimast master does not start nodes" : `the masters do not have the role ${role}`;
    return unused.length === 0 ? [] : [`these settings have no effect, because ${why}: ${unused.map(nameInFile).join(", ")}`];
  });
}
/** Only `trimast up` reads these: the number of simulated nodes, the container runtime, and the number of nodes with real containers. */
const UP_ONLY_KEYS: readonly LayerKey[] = ["nodes", "runtime", "containerNodes"];

/** Warns about addresses and TLS settings in the file that do not take effect, and about an even number of masters. */
function addressWarnings({ command, requested }: SpecSources, spec: ClusterSpec, ports: Provenance["ports"]): readonly string[] {
  const { front } = requested;
  const masterCount = requested.masters.length;
  const hostOf = (url: string | undefined): string => (url === undefined ? "localhost" : parseHostAndPort(url).host);
  const evenCountAdvice =
    command === "up" ? "trimast up cannot change the number of masters later, so begin with 1, 3 or 5" : "add another one";
  // The stored addresses differ from the file's, and there is no record of whether they were chosen automatically.
  const hasUnexplainedAddresses = ports === undefined;
  return [
    hasUnexplainedAddresses &&
      "the masters keep their stored addresses, which differ from those in the file   fix: add --ports auto, if that is intended",
    ports === "auto" &&
      !isLoopback(hostOf(front)) &&
      hostOf(front) !== hostOf(spec.front) &&
      "spec.front is ignored, because the ports are chosen automatically   fix: set the address with --listen ADDRESS",
    hasSecurePeers(requested) &&
      !hasSecurePeers(spec) &&
      "the masters still talk to each other in plain text   fix: trimast snapshot save, then snapshot restore with --config",
    masterCount % 2 === 0 && `${masterCount} masters tolerate no more failures than ${masterCount - 1} would: ${evenCountAdvice}`,
  ].filter((warning) => warning !== false);
}
