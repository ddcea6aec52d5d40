import { setTimeout as sleep } from "node:timers/promises";
import type { Log } from "../../lib/host/index.js";
import type { EtcdSettings } from "./flags.js";
import type { EtcdMemberConfig } from "./member-config.js";

// The first member of a cluster that has grown still has flags that name only itself. If it loses its data, it has no peer to ask, and
// bootstraps the cluster again. Its former peers stop it when they dial it, but only if it has not acknowledged a write by then.

/** Peers dial every 500 ms, and then need two handshakes. */
const WAIT_MS = 900;

/** A member that advertises no peer URL, as under envtest, is not set up to grow. */
export const mayHaveFormerPeers = (settings: EtcdSettings, { cluster, initialState }: EtcdMemberConfig): boolean =>
  cluster.masters.length === 1 && initialState === "new" && Boolean(settings.get("initial-advertise-peer-urls"));

/** This runs while the peer port is open and the client ports are not. */
export function waitForFormerPeers(log: Log): Promise<void> {
  log.info("waiting for members of an existing cluster before serving a new one", { waitMs: WAIT_MS });
  return sleep(WAIT_MS);
}
