import { ROLES } from "./components.js";
import { filterLayer, type SettingsLayer } from "./layers.js";
import type { SpecSources } from "./sources.js";

// A cluster's settings are merged from several layers, such as the configuration file and the flags. This module builds the bottom
// layer: the defaults that depend on the command and on the other settings.

const API_PORT = 6443;
const DEFAULT_SIMULATED_NODES = 3;

/** The masters of a new cluster share one API address (`front`) on port 6443. Their own API ports are 16443, 26443 and so on. */
export const newClusterDefaults = ({ requested }: SpecSources, { runtime }: SettingsLayer): SettingsLayer => ({
  roles: ROLES,
  front: `https://127.0.0.1:${API_PORT}`,
  apiUrls: requested.masters.map((_, i) => `https://127.0.0.1:${(i + 1) * 10_000 + API_PORT}`),
  nodes: runtime === undefined ? DEFAULT_SIMULATED_NODES : 0,
  seccompDefault: true,
});

/** `configured` is the merge of all other layers, and `previous` has the settings with which the cluster last started. */
export function buildDefaultLayer(sources: SpecSources, configured: SettingsLayer, previous: SettingsLayer): SettingsLayer {
  // `trimast master` starts a single master, and has no default addresses. Without API addresses, it runs only the store.
  if (sources.command === "master") {
    const allMastersHaveApiUrl = configured.apiUrls !== undefined && !configured.apiUrls.includes(null);
    return { roles: allMastersHaveApiUrl ? ROLES : ["store"] };
  }

  // `trimast up` uses the defaults of a new cluster, of which three apply only under a condition.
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
  // `configured.roles` may merely be carried over from the last start. A cluster that had nodes then loses them only if the user
  // selects roles again.
  const areRolesSelectedNow = flags?.roles !== undefined || requested.roles !== undefined;
  if ("nodes" in previous) return !areRolesSelectedNow;
  return configured.roles === undefined;
}

/** Seccomp is not introduced into an existing cluster, because its pods may need system calls that the profile forbids. */
function getsSeccompDefault({ stored, inherited }: SpecSources, configured: SettingsLayer, previous: SettingsLayer): boolean {
  if ("seccompDefault" in previous) return true;
  const isNewCluster = stored === undefined && inherited === undefined;
  const hasApiServer = (configured.roles ?? ROLES).includes("apiserver");
  return isNewCluster && hasApiServer;
}
