import { isRemovedMaster, type MachineFile } from "../../cluster/directory/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { readLocalMaster, withCurrentAddress } from "../machine/index.ts";
import { buildNodeArguments, superviseNode, waitForDiskSpace } from "../service/index.ts";

// `trimast serve` runs a machine's master (control plane) and its node. On a full disk the master cannot start, but the node can free
// space by evicting pods and deleting volumes through the other masters. The service therefore runs only the node until there is space.

/**
 * Returns true if no other master reports a leader. Without a quorum the node cannot evict pods to free space, so this
 * master must try to start despite the full disk.
 */
export async function isMasterNeeded(dataDir: string, machine: MachineFile): Promise<boolean> {
  if (machine.role !== "master") return false;
  const { spec } = await readLocalMaster(dataDir, machine);
  const { createStatusFetcher } = await import("../observe/remote/index.ts");
  // The fetcher expects the contents of cluster.json. Only `spec` matters here, so the other fields are placeholders.
  const fetchStatus = createStatusFetcher(dataDir, { formatVersion: 1, spec, origin: "", masters: [] });
  const urls = spec.masters.flatMap(({ name, advertiseClientUrls }) => (name === machine.name ? [] : advertiseClientUrls.slice(0, 1)));
  const statuses = await Promise.all(urls.map((url) => fetchStatus(url)));
  return !statuses.some((status) => status !== undefined && status.leader !== "");
}

/**
 * Runs the node without the master, and exits the process once there is space and at least `minWaitMs` has passed. Returns immediately
 * if running the node would not help.
 */
export async function runNodeUntilDiskHasSpace(dataDir: string, storedMachine: MachineFile, log: Log, minWaitMs: number): Promise<void> {
  const spec = storedMachine.role === "master" ? (await readLocalMaster(dataDir, storedMachine)).spec : undefined;
  const isOnlyMaster = spec?.masters.length === 1;
  if (storedMachine.node === undefined || isOnlyMaster || isRemovedMaster(dataDir, storedMachine.name)) return;

  log.warn("the disk is full: only the node runs until space is freed", {
    dataDir,
    fix: "delete the pod and the PVC that filled it, or other files",
  });
  for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => process.exit(0));
  const virtualIpUrl = spec?.front;
  void superviseNode(dataDir, () => buildNodeArguments(dataDir, withCurrentAddress(storedMachine, virtualIpUrl), spec), log);
  await waitForDiskSpace(dataDir, minWaitMs);

  // The node needs a restart too, because it probes its file system's features at startup, which fails on a full disk.
  log.info("disk space is available again, exiting to restart", { dataDir });
  process.exit(0);
}
