import { ROLES } from "./components.ts";
import { filterLayer, type SettingsLayer } from "./layers.ts";
import type { SpecSources } from "./sources.ts";

// Each time a cluster starts, its settings are merged from several layers. From the highest precedence to the lowest, they are:
// 1. The flags (`sources.flags`).
// 2. The configuration file (`sources.requested`).
// 3. The settings that are carried over from the last start (`sources.stored`).
// 4. The settings with which the cluster was created, or those of the backup that it is restored from (`sources.inherited`).
// 5. The defaults, which this module builds. A default takes effect only if no other layer sets its key.
//
// The setting `roles` lists the components that the masters (control-plane processes) run, such as "store" and "apiserver".

const API_PORT = 6443;
const DEFAULT_SIMULATED_NODES = 3;

/** The masters of a new cluster share one API address (`front`) on port 6443. Their own API ports are 16443, 26443 and so on. */
export const newClusterDefaults = ({ requested }: SpecSources, { runtime, nodeGroups }: SettingsLayer): SettingsLayer => ({
  roles: ROLES,
  front: `https://127.0.0.1:${API_PORT}`,
  apiUrls: requested.masters.map((_, i) => `https://127.0.0.1:${(i + 1) * 10_000 + API_PORT}`),
  // A `runtime` adds a node that runs real containers, so no simulated nodes are needed.
  nodes: runtime === undefined && nodeGroups === undefined ? DEFAULT_SIMULATED_NODES : 0,
  seccompDefault: true,
});

/**
 * `configured` is the merge of layers 1 to 4. `lastStart` has all settings of the cluster's last start, including those that are not
 * carried over. It is empty for a new cluster.
 */
export function buildDefaultLayer(sources: SpecSources, configured: SettingsLayer, lastStart: SettingsLayer): SettingsLayer {
  // `trimast master` starts a single master, and has no default addresses. Without API addresses, it runs only the store.
  if (sources.command === "master") {
    const allMastersHaveApiUrl = configured.apiUrls !== undefined && !configured.apiUrls.includes(null);
    return { roles: allMastersHaveApiUrl ? ROLES : ["store"] };
  }

  // `trimast up` uses the defaults of a new cluster, of which three apply only under a condition.
  return filterLayer(newClusterDefaults(sources, configured), (key) => {
    if (key === "front") return getsSharedAddress(lastStart);
    if (key === "nodes") return getsSimulatedNodes(sources, configured, lastStart);
    if (key === "seccompDefault") return getsSeccompDefault(sources, configured, lastStart);
    return true;
  });
}

/** An existing cluster that has served its API without a shared address keeps doing so. */
function getsSharedAddress(lastStart: SettingsLayer): boolean {
  const hadApiServers = "apiUrls" in lastStart;
  const hadSharedAddress = "front" in lastStart;
  return hadSharedAddress || !hadApiServers;
}

/** A user who selects `roles` gets only those components, and no nodes by default. */
function getsSimulatedNodes({ flags, requested }: SpecSources, configured: SettingsLayer, lastStart: SettingsLayer): boolean {
  const areRolesInFlagsOrFile = flags?.roles !== undefined || requested.roles !== undefined;
  // At a restart, `configured.roles` may just be the last start's default. Only the flags and the file show that the user chose roles.
  const isRestartWithNodes = "nodes" in lastStart;
  if (isRestartWithNodes) return !areRolesInFlagsOrFile;
  return configured.roles === undefined;
}

/**
 * The seccomp default applies to new clusters, and to clusters that already have the setting. Any other cluster stays without seccomp,
 * because its pods may need system calls that the profile forbids.
 */
function getsSeccompDefault({ stored, inherited }: SpecSources, configured: SettingsLayer, lastStart: SettingsLayer): boolean {
  if ("seccompDefault" in lastStart) return true;
  const isNewCluster = stored === undefined && inherited === undefined;
  const hasApiServer = (configured.roles ?? ROLES).includes("apiserver");
  return isNewCluster && hasApiServer;
}
