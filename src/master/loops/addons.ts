import type { LocalGroup, RunningApiServer } from "../../control-plane/apiserver/index.ts";
import type { ControllersOptions, RunningControllers } from "../../control-plane/controllers/index.ts";
import { type Node, RESOURCES } from "../../kube/api/index.ts";
import { InformerFactory, pickContext, type RestClient } from "../../kube/client/index.ts";
import { ADDONS_KEY, hasAddon } from "../../kube/meta/index.ts";
import { DelayedTask } from "../../lib/host/index.ts";
import { ADDONS_LEASE } from "./handover.ts";

export interface AddonsOptions extends Omit<ControllersOptions, "client"> {
  readonly api: Pick<RunningApiServer, "serveGroup" | "beforeDiscovery">;
  readonly client: RestClient;
  /** A client that works before the API is ready. It is needed because API discovery waits for the list of nodes. */
  readonly nodesClient: RestClient;
}
const RETRY_MS = 10_000;

/**
 * Runs the cluster's add-ons: the controllers for volumes and load balancer addresses, and the metrics API. Only nodes that run
 * Trimast's own kubelet need them, and those nodes have the label `ADDONS_KEY`. Many clusters have no such nodes, so the code is
 * loaded and the leader election Lease is acquired only when the first one appears.
 */
export function startAddons({ api, client, nodesClient, ...options }: AddonsOptions): Pick<RunningControllers, "nudge" | "stop"> {
  const { clock, log } = options;
  const informers = new InformerFactory(pickContext({ ...options, client: nodesClient }));
  const nodes = informers.of<Node>(RESOURCES.nodes, { labelSelector: `${ADDONS_KEY}=true` });
  let controllers: RunningControllers | undefined;
  let metrics: LocalGroup | undefined;
  let isStopped = false;

  const syncAddons = async (): Promise<void> => {
    const { metricsGroup, startAddonControllers } = await import("../addons/index.ts");
    if (isStopped) return;
    controllers ??= startAddonControllers({ ...options, client: () => client, election: { ...options.election, name: ADDONS_LEASE } });
    metrics ??= metricsGroup({ client, clock, log });
    const needsMetricsApi = nodes.lister.list().some((node) => hasAddon(node, "metrics"));
    api.serveGroup(needsMetricsApi ? metrics : undefined);
  };
  const logFailure = ({ message }: Error): void => log.warn("cannot start the add-on controllers", { why: message });
  // The task is retried until it resolves with true.
  const syncTask = new DelayedTask({ clock, onError: logFailure, rerunDelayMs: RETRY_MS, run: () => syncAddons().then(() => true) });

  const scheduleSync = (): void => syncTask.scheduleAfter(0);
  nodes.addHandlers({
    add: scheduleSync,
    delete: scheduleSync,
    update: (old, updated) => {
      if (hasAddon(old, "metrics") !== hasAddon(updated, "metrics")) scheduleSync();
    },
  });

  // API discovery waits for this callback, so that its response includes the metrics API if a node needs it.
  api.beforeDiscovery(async () => {
    if (isStopped) return;
    informers.start();
    await nodes.syncedOrStopped();
    if (nodes.lister.list().length > 0) await syncAddons().catch(logFailure);
  });

  return {
    // This makes standby controllers retry their leader election immediately.
    nudge: () => controllers?.nudge(),
    stop: async () => {
      isStopped = true;
      syncTask.stop();
      await Promise.all([informers.stop(), controllers?.stop()]);
    },
  };
}
