import { isDeepStrictEqual } from "node:util";
import { type ResolvedAddresses, resolveRestartAddresses } from "./addresses.ts";
import { buildDefaultLayer, newClusterDefaults } from "./default-layer.ts";
import { SettingsRefused } from "./error.ts";
import { nameInFile } from "./keys.ts";
import {
  filterLayer,
  findStoredOrigin,
  type LayerKey,
  layerKeys,
  layerToSpec,
  type Origin,
  type Origins,
  type PortMode,
  type SettingsLayer,
  specToLayer,
  storedSpecToLayer,
} from "./layers.ts";
import type { SpecSources } from "./sources.ts";
import type { ClusterSpec, MasterSpec } from "./spec.ts";
import { checkChangesSinceLastStart, ignoredAddressWarnings, masterCountWarnings, unusedSettingWarnings } from "./warnings.ts";

// Computes the settings with which a cluster starts (its spec). `trimast up` uses this to start a whole cluster, and `trimast master`
// to start one master (control-plane process).
//
// Each source of settings is flattened into a layer. A later layer overrides an earlier one key by key:
//
//   1. defaults
//   2. inherited  Base settings that only some callers have: those of a backup that is being restored, or those of `trimast init`.
//   3. retained   The settings of the last start that still apply. After `trimast up --nodes 5`, a plain `trimast up` keeps five nodes.
//   4. file       The configuration file. Its list `spec.unset` names the inherited and retained settings to discard.
//   5. flags
//
// The cluster's name and its list of masters are not part of any layer, and are resolved separately.

export interface Resolution {
  /** The merged settings. With `--ports auto`, a new cluster's free ports are chosen later and are not in this spec yet. */
  readonly spec: ClusterSpec;
  readonly origins: Origins;
  readonly ports?: PortMode | undefined;
  readonly warnings: readonly string[];
}

interface MergeContext extends SpecSources {
  /** All settings of the last start, as a layer. It is empty for a new cluster. */
  readonly previous: SettingsLayer;
  /** True if the ports are known to come from the configuration, and not from `--ports auto`. */
  readonly hasFixedPorts: boolean;
}

type Layers = Readonly<Record<"inherited" | "retained" | "file" | "flags", SettingsLayer>>;

const DUAL_STACK_WARNING = "dualStack stays true, because Services may have IPv6 addresses   fix: set it to true in the file";

/**
 * Merges the sources, without side effects. Throws SettingsRefused if they conflict. The input has up to two specs:
 * - `stored` is the spec that the last start saved, with a record of where each value came from (`provenance`).
 * - `requested` is the content of the configuration file if `isFromFile` is true. Otherwise it supplies only the name and the masters.
 */
export function resolveSpec(input: SpecSources): Resolution {
  const sources: SpecSources = { ...input, requested: preserveLegacyToken(input) };
  const { masters, portMode } = resolveAddresses(sources);
  const previous = sources.stored ? storedSpecToLayer(sources.stored.spec) : {};
  // On a restart, `portMode` can still be the stored "fixed" although this start was given `--ports auto`.
  const context: MergeContext = { ...sources, previous, hasFixedPorts: portMode === "fixed" && !sources.wantsAutoPorts };

  const layers = buildLayers(context);
  const beforeFlags = { ...layers.inherited, ...layers.retained, ...layers.file };
  const configured = { ...beforeFlags, ...layers.flags };
  // --allowed-users replaces one of the listeners' settings, and keeps the others.
  if (layers.flags.serving !== undefined) configured.serving = { ...beforeFlags.serving, ...layers.flags.serving };
  const triesToDisableDualStack = previous.dualStack === true && configured.dualStack === false;
  if (triesToDisableDualStack) configured.dualStack = true;

  const withDefaults = applyDefaults(context, configured, masters);
  const spec = layerToSpec({ name: resolveClusterName(sources), masters }, withDefaults);

  const removedKeys = layerKeys(previous).filter((key) => !(key in configured) && key !== "kubernetes");
  const warnings = [
    ...(sources.isFromFile ? retainedValueWarnings(context, layers) : []),
    ...checkChangesSinceLastStart(sources, spec, removedKeys),
    ...(triesToDisableDualStack ? [DUAL_STACK_WARNING] : []),
    ...unusedSettingWarnings(sources, withDefaults),
    ...(sources.isFromFile ? [...ignoredAddressWarnings(sources, spec, portMode), ...masterCountWarnings(sources)] : []),
  ];
  const origins = Object.fromEntries(layerKeys(withDefaults).map((key) => [key, findOrigin(key, context, layers)]));
  return { spec, ports: portMode, warnings, origins };
}

/**
 * Versions before 0.6.0 parsed a numeric `store.token` (etcd's --initial-cluster-token) as a number, and so stored `token: 0010` as "10".
 * A cluster that was created that way must keep its stored token, because its member IDs are derived from it.
 */
function preserveLegacyToken({ requested, stored }: SpecSources): ClusterSpec {
  const storedToken = stored?.spec.store.token;
  if (storedToken === undefined || storedToken === requested.store.token) return requested;
  const isSameNumber = Number.isFinite(Number(storedToken)) && storedToken === String(Number(requested.store.token));
  return isSameNumber ? { ...requested, store: { ...requested.store, token: storedToken } } : requested;
}

/** Only a restart with `trimast up` takes the stored addresses into account. Any other start uses the requested ones. */
function resolveAddresses({ command, requested, isFromFile, wantsAutoPorts = false, stored }: SpecSources): ResolvedAddresses {
  if (command === "master" || stored === undefined) return { masters: requested.masters, portMode: wantsAutoPorts ? "auto" : "fixed" };
  return resolveRestartAddresses({ stored: stored.spec, requested, isFromFile, wantsAutoPorts, storedPortMode: stored.provenance?.ports });
}

function resolveClusterName({ command, requested, stored }: SpecSources): string {
  if (command === "master") return requested.name;
  return stored?.spec.name ?? requested.name;
}

const isListedAsUnset = (key: LayerKey, { requested }: MergeContext): boolean => requested.unset?.includes(nameInFile(key)) === true;

/** `front` is the API URL that all masters share, and `apiUrls` lists the API URLs of the individual masters. */
const API_ADDRESS_KEYS: readonly LayerKey[] = ["front", "apiUrls"];

/** An address whose port Trimast has picked stays the same across restarts, whatever the file says. */
const isAutoAssignedAddress = (key: LayerKey, { hasFixedPorts }: MergeContext): boolean => !hasFixedPorts && API_ADDRESS_KEYS.includes(key);

/** The cluster's addresses depend on these settings, so their stored values cannot be discarded. */
const isPermanent = (key: LayerKey, context: MergeContext): boolean => key === "dualStack" || isAutoAssignedAddress(key, context);

function buildLayers(context: MergeContext): Layers {
  const { inherited = {}, previous, requested, isFromFile, flags = {} } = context;
  return {
    inherited: filterLayer(inherited, (key) => !isListedAsUnset(key, context)),
    retained: filterLayer(previous, (key) => isRetained(key, context)),
    file: isFromFile ? filterLayer(specToLayer(requested), (key) => !isAutoAssignedAddress(key, context)) : {},
    flags,
  };
}

/** Returns true if a setting's value is carried over from the last start. */
function isRetained(key: LayerKey, context: MergeContext): boolean {
  const { isFromFile, command, previous, stored } = context;
  // The store keeps the release, so a value that it has refused does not fail the next start too.
  if (key === "kubernetes") return false;
  // Without a file, the cluster restarts with the settings that it had.
  if (!isFromFile) return true;
  // `trimast master` treats its file as the complete configuration.
  if (command === "master") return false;

  if (isPermanent(key, context)) return true;
  if (isListedAsUnset(key, context)) return false;
  // A value that came from the file is not retained, so that deleting it from the file restores the default.
  return findStoredOrigin(key, previous, stored?.provenance) !== "file";
}

/** Throws if a master is to run an API server, but has no address for it even with the defaults. */
function applyDefaults(context: MergeContext, configured: SettingsLayer, masters: readonly MasterSpec[]): SettingsLayer {
  const defaults = buildDefaultLayer(context, configured, context.previous);
  const apiUrls = masters.map((_, i) => configured.apiUrls?.[i] ?? defaults.apiUrls?.[i] ?? null);
  const withDefaults = { ...defaults, ...configured, apiUrls };

  const masterWithoutUrl = masters.find((_, i) => apiUrls[i] === null);
  if (withDefaults.roles?.includes("apiserver") && masterWithoutUrl !== undefined)
    throw new SettingsRefused(
      "file",
      `${masterWithoutUrl.name} has no \`apiserver\` address, but its roles (${withDefaults.roles.join(", ")}) require one`,
      "add `apiserver: HOST:6443` to each master, or run only the store with --roles store",
    );
  return withDefaults;
}

/** Returns where a setting's final value came from. The origins are saved with the spec, for `isRetained` to use at the next start. */
function findOrigin(key: LayerKey, { previous, stored }: MergeContext, layers: Layers): Origin {
  if (key in layers.flags) return "flag";
  if (key in layers.file) return "file";
  if (key in layers.retained) return findStoredOrigin(key, previous, stored?.provenance);
  // An inherited value was "chosen" by an earlier command, such as `trimast init`.
  if (key in layers.inherited) return "chosen";
  return "default";
}

/** Warns about values that are retained although the user may have tried to remove them. */
function retainedValueWarnings(context: MergeContext, layers: Layers): readonly string[] {
  const { retained } = layers;
  const defaults = newClusterDefaults(context, /* configured settings */ {});
  // A stored value has an unknown origin if, for example, an older Trimast version saved it. The value may have come from the file,
  // and the user may have deleted it there to get the default back.
  const possiblyDeleted = layerKeys(retained)
    .filter((key) => findOrigin(key, context, layers) === "unknown" && !isPermanent(key, context))
    .filter((key) => !isDeepStrictEqual(retained[key], defaults[key]));
  const retainedDespiteUnset = layerKeys(retained).filter((key) => isListedAsUnset(key, context));
  return [...possiblyDeleted.map(unknownOriginWarning), ...retainedDespiteUnset.map(cannotUnsetWarning)];
}

const unknownOriginWarning = (key: LayerKey): string =>
  `${nameInFile(key)} keeps its stored value, whose source is unknown   fix: set it in the file, or list it in spec.unset`;

const cannotUnsetWarning = (key: LayerKey): string =>
  `spec.unset: ${nameInFile(key)} cannot be unset, because the cluster's addresses depend on it   fix: remove it from spec.unset`;
