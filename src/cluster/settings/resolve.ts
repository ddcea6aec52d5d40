import { isDeepStrictEqual } from "node:util";
import { placeOfUrl } from "../../lib/base/index.js";
import { type Addresses, hasSecurePeers, restartAddresses } from "./addresses.js";
import { COMPONENTS, ROLES } from "./components.js";
import { changedKeys } from "./effective.js";
import { SettingsRefused } from "./error.js";
import { nameInFile } from "./keys.js";
import {
  keysOf,
  type Layer,
  type LayerKey,
  layerOf,
  type Origin,
  type Origins,
  only,
  type Provenance,
  specFrom,
  storedLayer,
  storedOrigin,
} from "./layers.js";
import { isLoopback } from "./loopback.js";
import { guardProtections } from "./protections.js";
import type { ClusterSpec } from "./spec.js";

// This module computes the settings with which a cluster starts, by merging layers (flat sets of settings): defaults,
// the values stored by the last start, the configuration file, and flags. It also produces warnings about settings that
// changed or have no effect.

export interface SpecSources {
  /**
   * The command that starts the cluster. `trimast up` remembers earlier flags, and chooses addresses and nodes.
   * `trimast master` uses only its configuration file, if it has one.
   */
  readonly way: "up" | "master";
  /**
   * The requested spec. If `isFile` is false, it does not come from a configuration file, and only its masters are
   * used.
   */
  readonly wanted: ClusterSpec;
  readonly isFile: boolean;
  /** True if the file is the built-in default, because the user named none. It may not weaken a security setting. */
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
export interface Resolution extends Pick<Provenance, "ports"> {
  /** If the cluster needs new automatic ports, they are not chosen yet in this specification. */
  readonly spec: ClusterSpec;
  readonly origins: Origins;
  readonly warnings: readonly string[];
}

const API_PORT = 6443;
const NODES_BY_DEFAULT = 3;
const isAddress = (key: LayerKey): boolean => key === "front" || key === "apiUrls";

/** Flags override the file, which overrides the data directory, which overrides the defaults. Pure; throws SettingsRefused. */
export function resolveSpec(input: SpecSources): Resolution {
  const sources: SpecSources = { ...input, wanted: withFoundingToken(input) };
  const { way, wanted, isFile, flags = {}, wantsAuto = false, inherited = {}, stored } = sources;
  const { masters, ports } = addressesOf(sources);
  const ignoresAddresses = wantsAuto || ports !== "fixed";
  const file = isFile ? only(layerOf(wanted), (key) => !(ignoresAddresses && isAddress(key))) : {};
  const before = stored ? storedLayer(stored.spec) : {};
  const originBefore = (key: LayerKey): Origin => storedOrigin(key, before, stored?.provenance);
  const isUnset = (key: LayerKey): boolean => wanted.unset?.includes(nameInFile(key)) === true;
  // The cluster's addresses depend on these keys, so they keep their stored values.
  const isLasting = (key: LayerKey): boolean => key === "dualStack" || (ignoresAddresses && isAddress(key));
  const keepsStoredValue = (key: LayerKey): boolean => {
    if (!isFile) return true;
    if (way !== "up") return false;
    return isLasting(key) || (!isUnset(key) && originBefore(key) !== "file");
  };
  const kept = only(before, keepsStoredValue);
  const stated = { ...only(inherited, (key) => !isUnset(key)), ...kept, ...file, ...flags };
  const undoesDualStack = before.dualStack === true && stated.dualStack === false;
  if (undoesDualStack) stated.dualStack = true;
  const defaults = defaultsFor(sources, stated, before);
  const apiUrls = masters.map((_, i) => stated.apiUrls?.[i] ?? defaults.apiUrls?.[i] ?? null);
  const layer = { ...defaults, ...stated, apiUrls };
  if (layer.roles?.includes("apiserver") && apiUrls.includes(null))
    throw new SettingsRefused(
      "file",
      `${masters[apiUrls.indexOf(null)]?.name} has no \`apiserver\` address, and roles are ${layer.roles.join(", ")}`,
      "add `apiserver: HOST:6443` to each master, or start stores alone: --roles store",
    );
  const spec = specFrom({ name: (way === "up" ? stored?.spec.name : undefined) ?? wanted.name, masters }, layer);
  const originOf = (key: LayerKey): Origin => {
    if (key in flags) return "flag";
    if (key in file) return "file";
    if (key in kept) return originBefore(key);
    return key in stated ? "chosen" : "default";
  };
  const isLeftOver = (key: LayerKey): boolean =>
    isFile && originOf(key) === "unknown" && !isLasting(key) && !isDeepStrictEqual(kept[key], newCluster(sources, {})[key]);
  const warnings = [
    ...keysOf(kept).filter(isLeftOver).map(nameInFile).map(leftOverWarning),
    ...(isFile ? keysOf(kept).filter(isUnset).map(nameInFile).map(lastingWarning) : []),
    ...changeWarnings(
      sources,
      spec,
      keysOf(before).filter((key) => !(key in stated)),
    ),
    ...(undoesDualStack ? [DUAL_STACK_STAYS] : []),
    ...unusedWarnings(way, { ...(isFile && layerOf(wanted)), ...flags }, layer),
    ...(isFile ? addressWarnings(sources, spec, ports) : []),
  ];
  return { spec, ports, warnings, origins: Object.fromEntries(keysOf(layer).map((key) => [key, originOf(key)])) };
}

/** Releases before 0.6.0 read `token: 0010` as "10". A cluster that was founded so keeps that token, because its IDs follow from it. */
function withFoundingToken({ wanted, stored }: SpecSources): ClusterSpec {
  const token = stored?.spec.store.token;
  const isSameNumber = token !== undefined && Number.isFinite(Number(token)) && token === String(Number(wanted.store.token));
  if (!isSameNumber || token === wanted.store.token) return wanted;
  return { ...wanted, store: { ...wanted.store, token } };
}

function addressesOf({ way, wanted, isFile, wantsAuto = false, stored }: SpecSources): Addresses {
  if (way === "master" || stored === undefined) return { masters: wanted.masters, ports: wantsAuto ? "auto" : "fixed" };
  return restartAddresses({ stored: stored.spec, wanted, isFile, wantsAuto, ports: stored.provenance?.ports });
}

/** The masters' API ports are 16443, 26443 and so on. `front` is the load-balancing proxy in front of them. */
const newCluster = ({ wanted }: SpecSources, { runtime }: Layer): Layer => ({
  roles: ROLES,
  front: `https://127.0.0.1:${API_PORT}`,
  apiUrls: wanted.masters.map((_, i) => `https://127.0.0.1:${(i + 1) * 10_000 + API_PORT}`),
  nodes: runtime === undefined ? NODES_BY_DEFAULT : 0,
  seccompDefault: true,
});

/**
 * Returns the defaults that apply. An existing cluster gets a default only to replace a removed value, because a new
 * default could break it: its pods may need what seccomp forbids, for example.
 */
function defaultsFor(sources: SpecSources, stated: Layer, before: Layer): Layer {
  const { way, wanted, flags, stored, inherited } = sources;
  if (way === "master") return { roles: stated.apiUrls?.includes(null) === false ? ROLES : ["store"] };
  const hasNodes = "nodes" in before ? (flags?.roles ?? wanted.roles) === undefined : stated.roles === undefined;
  const applies: Partial<Record<LayerKey, boolean>> = {
    front: "front" in before || !("apiUrls" in before),
    nodes: hasNodes,
    seccompDefault: "seccompDefault" in before || ((stored ?? inherited) === undefined && stated.roles?.includes("apiserver") !== false),
  };
  return only(newCluster(sources, stated), (key) => applies[key] ?? true);
}

const leftOverWarning = (name: string): string =>
  `${name} stays as in the data directory, which has no record of what set it   fix: set it in the file, or list it in spec.unset`;

const DUAL_STACK_STAYS = "dualStack stays true, as Services may have IPv6 addresses   fix: set it to true in the file";

const lastingWarning = (name: string): string =>
  `spec.unset: ${name} stays, as the cluster's addresses depend on it   fix: take it out of spec.unset`;

/** Throws if a protection would be lost. Otherwise it names each key that a file weakens or returns to its default. */
function changeWarnings(
  { wanted, isFile, isShipped = false, stored }: SpecSources,
  spec: ClusterSpec,
  removed: readonly LayerKey[],
): readonly string[] {
  if (stored === undefined) return [];
  const weakened = guardProtections({ last: stored.spec, next: spec, file: isFile && !isShipped ? wanted : undefined });
  if (!isFile) return [];
  const reset = changedKeys(stored.spec, spec)
    .filter(({ key, isDefault }) => isDefault || removed.map(nameInFile).includes(key))
    .map(({ key }) => key);
  return [
    ...(reset.length === 0 ? [] : [`back to the default, as the file no longer has it: ${reset.join(", ")}`]),
    ...weakened.filter((key) => !reset.includes(key)).map((key) => `the file changes ${key}: the cluster is less restricted than before`),
  ];
}

/** Warns of settings that have no effect. Earlier releases accepted them, so they are not refused. */
function unusedWarnings(way: "up" | "master", stated: Layer, { roles = [] }: Layer): readonly string[] {
  return COMPONENTS.flatMap((component) => {
    const role = component.runsOn === "master" ? component.name : "apiserver";
    const unused = component.config.filter(
      (key) => key !== "front" && stated[key] && (!roles.includes(role) || (way !== "up" && ONLY_UP.includes(key))),
    );
    const why = roles.includes(role) ? "a master that is started alone starts no nodes" : `the masters lack the role ${role}`;
    return unused.length === 0 ? [] : [`without effect, as ${why}: ${unused.map(nameInFile).join(", ")}`];
  });
}
const ONLY_UP: readonly LayerKey[] = ["nodes", "runtime", "containerNodes"];

function addressWarnings({ way, wanted }: SpecSources, spec: ClusterSpec, ports: Provenance["ports"]): readonly string[] {
  const { front } = wanted;
  const masterCount = wanted.masters.length;
  const hostOf = (url: string | undefined): string => (url === undefined ? "localhost" : placeOfUrl(url).host);
  return [
    ports === undefined &&
      "the masters keep the data directory's addresses, which differ from the file's   fix: add --ports auto, if that is intended",
    ports === "auto" &&
      !isLoopback(hostOf(front)) &&
      hostOf(front) !== hostOf(spec.front) &&
      "automatic ports replace front   fix: --listen ADDRESS",
    hasSecurePeers(wanted) &&
      !hasSecurePeers(spec) &&
      "the masters still talk to each other in plain text   fix: trimast snapshot save, then snapshot restore with --config",
    masterCount % 2 === 0 &&
      `${masterCount} masters survive no more failures than ${masterCount - 1}: ${way === "up" ? "a cluster of up keeps its number of masters, so begin with 1, 3 or 5" : "add another one"}`,
  ].filter((warning) => warning !== false);
}
