import { parseHostAndPort } from "../../lib/base/index.ts";
import { hasSecurePeers } from "./addresses.ts";
import { COMPONENTS } from "./components.ts";
import { changedKeys } from "./effective.ts";
import { nameInFile } from "./keys.ts";
import { type LayerKey, type PortMode, type SettingsLayer, specToLayer } from "./layers.ts";
import { isLoopback } from "./loopback.ts";
import { checkWeakenedSettings } from "./protections.ts";
import type { SpecSources } from "./sources.ts";
import type { ClusterSpec } from "./spec.ts";

// When a cluster starts, its flags, configuration file and stored settings are merged into a spec. These functions return warnings
// for the cases in which that spec may surprise the user.
//
// The configuration file is either the user's own, or the built-in one that the package ships as a default. `requested` holds its
// content. A start can also have no file at all, in which case `requested` only lists the masters. `stored` is from the last start.

/**
 * Warns about settings that the file resets to their defaults or makes less secure than at the last start. Throws if such a weakening
 * is not allowed. `removedKeys` are the settings that had a value at the last start, and that no source sets now.
 */
export function checkChangesSinceLastStart(sources: SpecSources, spec: ClusterSpec, removedKeys: readonly LayerKey[]): readonly string[] {
  const { requested, isFromFile, isBuiltInFile = false, stored } = sources;
  if (stored === undefined) return [];
  const userFile = isFromFile && !isBuiltInFile ? requested : undefined;
  const flagged = Object.keys(sources.flags?.serving ?? {});
  // Only a file of the user's own, or the setting's own flag, may weaken a security setting. This call throws for any other weakening.
  const weakened = checkWeakenedSettings({ previous: stored.spec, next: spec, file: userFile, flagged });
  if (!isFromFile) return [];

  // Some settings have another name in the file than in the code, and warnings use the name in the file.
  const removedNames = removedKeys.map(nameInFile);
  const reset = changedKeys(stored.spec, spec)
    .filter(({ key, isDefault }) => isDefault || removedNames.includes(key))
    .map(({ key }) => key);
  return [
    ...(reset.length === 0 ? [] : [`reset to the default, because the file no longer sets it: ${reset.join(", ")}`]),
    ...weakened.filter((key) => !reset.includes(key)).map((key) => `the file changes ${key}: the cluster is less restricted than before`),
  ];
}

/** Only `trimast up` starts nodes, so only it reads these settings. */
const NODE_KEYS: readonly LayerKey[] = ["nodes", "runtime", "containerNodes"];

/** Warns about settings of components that do not run. They are not errors, because older Trimast versions accepted them. */
export function unusedSettingWarnings(sources: SpecSources, { roles = [] }: SettingsLayer): readonly string[] {
  const { command, requested, isFromFile, flags } = sources;
  const userSettings: SettingsLayer = { ...(isFromFile && specToLayer(requested)), ...flags };
  return COMPONENTS.flatMap((component) => {
    // `front` is the API address that all masters share. The built-in file sets it too, so it may not be the user's choice.
    const configuredKeys = component.config.filter((key) => key !== "front" && userSettings[key]);
    // A component outside the masters, such as a node, can run only if the masters serve the API.
    const requiredRole = component.runsOn === "master" ? component.name : "apiserver";
    if (!roles.includes(requiredRole)) return noEffectWarning(configuredKeys, `the masters do not have the role ${requiredRole}`);
    if (command === "up") return [];
    const nodeKeys = configuredKeys.filter((key) => NODE_KEYS.includes(key));
    return noEffectWarning(nodeKeys, "trimast master does not start nodes");
  });
}

const noEffectWarning = (keys: readonly LayerKey[], why: string): readonly string[] =>
  keys.length === 0 ? [] : [`these settings have no effect, because ${why}: ${keys.map(nameInFile).join(", ")}`];

const hostOf = (url: string | undefined): string => (url === undefined ? "localhost" : parseHostAndPort(url).host);

/**
 * Warns about addresses and TLS settings in the file that do not take effect. `portMode` says where the cluster's ports came from:
 * - "auto": Trimast picked free ports.
 * - "fixed": they are the configured ones.
 * - undefined: they differ from the file's, and the older version that created the cluster did not record why.
 */
export function ignoredAddressWarnings({ requested }: SpecSources, spec: ClusterSpec, portMode: PortMode | undefined): readonly string[] {
  const warnings: string[] = [];
  if (portMode === undefined)
    warnings.push(
      "the masters keep their stored addresses, which differ from those in the file   fix: add --ports auto, if that is intended",
    );

  if (portMode === "auto") {
    const requestedApiHost = hostOf(requested.front);
    if (!isLoopback(requestedApiHost) && requestedApiHost !== hostOf(spec.front))
      warnings.push("spec.front is ignored, because the ports are chosen automatically   fix: set the address with --listen ADDRESS");
  }

  if (hasSecurePeers(requested) && !hasSecurePeers(spec))
    warnings.push("the masters still talk to each other in plain text   fix: trimast snapshot save, then snapshot restore with --config");
  return warnings;
}

export function masterCountWarnings({ command, requested }: SpecSources): readonly string[] {
  const count = requested.masters.length;
  if (count % 2 === 1) return [];
  const advice = command === "up" ? "begin with 1, 3 or 5, or change the number later with trimast resize" : "add another one";
  return [`${count} masters tolerate no more failures than ${count - 1} would: ${advice}`];
}
