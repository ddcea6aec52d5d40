import { ROLES } from "./components.js";
import { filterLayer, type SettingsLayer } from "./layers.js";
import type { SpecSources } from "./sources.js";

// A cluster's settings are merged from several layers, such as the configuration file and the flags. This module builds the bottom
// layer: the defaults that depend on the command and on the other settings.

const API_PORT = 6443;
const DEFAULT_SIMULATED_NODES = 3;

/** The masters of a new cluster share port 6443 as their common API endpoint. Their own API ports are 16443, 26443 and so on. */
export const newClusterDefaults = ({ requested }: SpecSources, { runtime }: SettingsLayer): SettingsLayer => ({
  roles: ROLES,
  front: `https://127.0.0.1:${API_PORT}`,
  apiUrls: requested.masters.map((_, i) => `https://127.0.0.1:${(i + 1) * 10_000 + API_PORT}`),
  nodes: runtime === undefined ? DEFAULT_SIMULATED_NODES : 0,
  seccompDefault: true,
});

/** `configured` is the merge of all other layers, and `previous` has the settings with which the cluster last started. */
export function buildDefaultLayer(sources: SpecSources, configured: SettingsLayer, previous: SettingsLayer): SettingsLayer {
  if (sources.command === "master") {
    const allMastersHaveApiUrl = configured.apiUrls !== undefined && !configured.apiUrls.includes(null);
    return { roles: allMastersHaveApiUrl ? ROLES : ["store"] };
  }

  return filterLayer(newClusterDefaults(sources, configured), (key) => {
    if (key === "front") return getsSharedAddress(previous);
    if (key === "nodes") return getsSimulatedNodes(sources, configured, previous);
    if (key === "seccompDefault") return getsSeccompDefault(sources, configured, previous);
    return true;
  });
}

/** An existing cluster that has served its API without a shared address keeps doing so. */
function getsSharedAddress(previous: SettingsLayer): boolean {
  const hadApiServers = "apiUrls" in previous;
  const hadSharedAddress = "front" in previous;
  return hadSharedAddress || !hadApiServers;
}

/** A user who selects the masters' components with `roles` gets only those components, and no nodes by default. */
function getsSimulatedNodes({ flags, requested }: SpecSources, configured: SettingsLayer, previous: SettingsLayer): boolean {
  // Roles that are merely carried over from the last start must not take away the nodes that the cluster had then.
  if ("nodes" in previous) return flags?.roles === undefined && requested.roles === undefined;
  return configured.roles === undefined;
}

/** Seccomp is not introduced into an existing cluster, because its pods may need system calls that the profile forbids. */
function getsSeccompDefault({ stored, inherited }: SpecSources, configured: SettingsLayer, previous: SettingsLayer): boolean {
  if ("seccompDefault" in previous) return true;
  const isNewCluster = stored === undefined && inherited === undefined;
  const hasApiServer = (configured.roles ?? ROLES).includes("apiserver");
  return isNewCluster && hasApiServer;
}
