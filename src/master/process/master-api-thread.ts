import { ownedPath } from "../../cluster/directory/index.ts";
import { apiAddress } from "../../cluster/pki/index.ts";
import { configuredDashboardUrl } from "../../cluster/processes/index.ts";
import type { ClusterSpec, MasterSpec } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import type { ApiArguments } from "./api/api-messages.ts";
import { type ApiThread, startApiThread } from "./api/api-thread-host.ts";
import type { StartOptions } from "./master-options.ts";
import { getServiceCommand } from "./start/launch-mode.ts";

/** Starts the API thread, which loads its code while the store opens. Returns undefined for a master without an API. */
export function startApiThreadIfNeeded(options: StartOptions, spec: MasterSpec): ApiThread | undefined {
  const { log, fatal, loaded = () => {} } = options;
  const args = apiArguments(options, spec);
  const isStoreOnly = args === undefined;
  if (isStoreOnly) {
    loaded(isStoreOnly);
    return undefined;
  }
  const { clockOffsetMs } = options.faults;
  return startApiThread({
    args: { ...args, clockOffsetMs },
    log: log.with({ member: spec.name }),
    onLoaded: () => loaded(isStoreOnly),
    onFatal: fatal,
  });
}

/** Returns the API server URLs that other machines can connect to: this master's in `reachedAt`, and the other masters' in `others`. */
function apiAddresses({ masters }: ClusterSpec, name: string): Pick<ApiArguments["spec"], "reachedAt" | "others"> {
  const apiUrlsFor = (selected: readonly MasterSpec[]): readonly string[] => selected.flatMap((master) => apiAddress({}, master) ?? []);
  const [reachedAt] = apiUrlsFor(masters.filter((master) => master.name === name));
  return { ...omitUndefined({ reachedAt }), others: apiUrlsFor(masters.filter((master) => master.name !== name)) };
}

/** Returns the API thread's arguments as plain data, or undefined for a master without an API. */
function apiArguments(options: StartOptions, { apiUrl, serving }: MasterSpec): ApiArguments | undefined {
  if (apiUrl === undefined) return undefined;
  const { cluster, name, start: launchMode, dataDir, frontFd, joinsFront, apiFd, dashboard = configuredDashboardUrl(cluster) } = options;
  return {
    name,
    settings: { ...cluster, ...omitUndefined({ serving }) },
    spec: {
      url: apiUrl,
      ...omitUndefined({ front: cluster.front }),
      ...apiAddresses(cluster, name),
      // Under `trimast serve`, the cluster may grow: more masters may join while this master is running.
      mayGrow: getServiceCommand(launchMode) === "serve",
    },
    clusterDir: launchMode.clusterDir ?? dataDir,
    auditLog: ownedPath(dataDir, "audit.log"),
    dashboard: dashboard === undefined ? undefined : { url: dashboard, fd: options.dashboardFd },
    // The descriptors are inherited listening sockets. `joinsFront` means that other masters already serve the front.
    ...omitUndefined({ frontFd, joinsFront, apiFd }),
  };
}
