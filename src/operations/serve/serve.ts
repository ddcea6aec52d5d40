import {
  controlSocketPath,
  findUnfinishedSetup,
  hasMemberData,
  isRemovedMaster,
  lostDataError,
  type MachineFile,
  masterDirectory,
  readMachineFile,
  updateClusterFile,
  withMaster,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { findMissingSharedKeyFile, prepareCertificates, waitForClock } from "../../cluster/pki/index.js";
import { advise } from "../../cluster/settings/index.js";
import { classifyWriteFailure } from "../../lib/host/folders/index.js";
import type { Log } from "../../lib/host/index.js";
import { createNodeClock } from "../../lib/host/node/index.js";
import { getProcessRef } from "../../lib/host/process/index.js";
import { buildClusterSpec, MACHINE_LIMITS, MembershipReconciler } from "../../master/machine/index.js";
import { OperationError } from "../base/index.js";
import {
  checkCanRestart,
  type LocalMaster,
  MasterStartError,
  readLocalMaster,
  recordSpec,
  validateMachineSettingsFile,
  withCurrentAddress,
} from "../machine/index.js";
import { requireClusterFile } from "../observe/index.js";
import { buildNodeArguments, isDiskFull, readServiceProcesses, recordProcess, superviseNode, waitForDiskSpace } from "../service/index.js";

/**
 * Implements `trimast serve`, the long-running service of a machine that `trimast init` or `join` has set up. The
 * master (control plane) runs in this process, and the node in a child process. It never creates a cluster or adds a
 * member. It rejects if the service cannot start, and otherwise never resolves.
 */
export async function serveMachine(dataDir: string, log: Log): Promise<never> {
  const { service } = readServiceProcesses(dataDir);
  if (service !== undefined)
    throw new OperationError("locked", `process ${service.pid} already serves ${dataDir}`, { fix: "systemctl status trimast" });
  const machine = readReadyMachine(dataDir);
  recordProcess(dataDir, "service", process.pid);
  if (machine.node !== undefined && isDiskFull(dataDir) && !(await isMasterNeeded(dataDir, machine)))
    await runNodeUntilDiskHasSpace(dataDir, machine, log, /* minWaitMs */ 0);
  if (machine.role === "master")
    await serveMaster(dataDir, machine, log).catch(async (error: unknown) => {
      const isOutOfSpace = error instanceof OperationError ? error.reason === "diskFull" : classifyWriteFailure(error) === "noRoom";
      if (isOutOfSpace) {
        log.error("the master cannot start", { why: (error as Error).message });
        await runNodeUntilDiskHasSpace(dataDir, machine, log, MACHINE_LIMITS.FULL_DISK_RETRY_MS);
      }
      throw new MasterStartError(machine.name, error);
    });
  else {
    const currentMachine = watchMachineAddress(dataDir, machine, log);
    for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => process.exit(0));
    await superviseNode(dataDir, () => buildNodeArguments(dataDir, currentMachine), log);
  }
  return new Promise(() => {});
}

/**
 * Returns true if no other master reports a leader. Without a quorum the node cannot evict pods to free space, so this
 * master must try to start despite the full disk.
 */
async function isMasterNeeded(dataDir: string, machine: MachineFile): Promise<boolean> {
  if (machine.role !== "master") return false;
  const { spec } = await readLocalMaster(dataDir, machine);
  const { createStatusFetcher } = await import("../observe/remote/index.js");
  // The fetcher expects the contents of cluster.json. Only `spec` matters here, so the other fields are placeholders.
  const fetchStatus = createStatusFetcher(dataDir, { formatVersion: 1, spec, origin: "", masters: [] });
  const urls = spec.masters.flatMap(({ name, advertiseClientUrls }) => (name === machine.name ? [] : advertiseClientUrls.slice(0, 1)));
  const statuses = await Promise.all(urls.map((url) => fetchStatus(url)));
  return !statuses.some((status) => status !== undefined && status.leader !== "");
}

/**
 * Runs the node without the master. The node can free disk space by evicting pods and deleting volumes through the other masters.
 * Once there is space and at least `minWaitMs` has passed, this process exits, so that the service manager restarts it. The
 * restart is needed because the node probes its file system's features at startup, which fails on a full disk. Returns
 * immediately if running the node would not help.
 */
async function runNodeUntilDiskHasSpace(dataDir: string, storedMachine: MachineFile, log: Log, minWaitMs: number): Promise<void> {
  const spec = storedMachine.role === "master" ? (await readLocalMaster(dataDir, storedMachine)).spec : undefined;
  if (storedMachine.node === undefined || spec?.masters.length === 1 || isRemovedMaster(dataDir, storedMachine.name)) return;
  log.warn("the disk is full: only the node runs until space is freed", {
    dataDir,
    fix: "delete the pod and the PVC that filled it, or other files",
  });
  for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => process.exit(0));
  // `spec.front` is the URL of the cluster's virtual IP, which must not be mistaken for the machine's own address.
  void superviseNode(dataDir, () => buildNodeArguments(dataDir, withCurrentAddress(storedMachine, spec?.front), spec), log);
  await waitForDiskSpace(dataDir, minWaitMs);
  log.info("disk space is available again, exiting to restart", { dataDir });
  process.exit(0);
}

/** Reads machine.json, and throws unless `trimast init` or `join` has finished setting up the machine. */
function readReadyMachine(dataDir: string): MachineFile {
  const machine = readMachineFile(dataDir);
  if (machine?.phase.kind === "ready") return machine;
  // `advise("memberLost", "init")` returns the instructions for replacing a lost member of a cluster created with `trimast init`.
  const { what: message, fix } = findUnfinishedSetup(dataDir) ?? {
    what: `${dataDir} is not the data directory of trimast init or join`,
    fix: `trimast init, or ${advise("memberLost", "init")}`,
  };
  throw new OperationError("wrongMachineState", message, { fix });
}

/**
 * Saves and returns the machine's current IP address. If the address changes later, the process exits so that it
 * restarts with the new one. The cluster's virtual IP, which a master may hold, never counts as the machine's address.
 */
function watchMachineAddress(dataDir: string, storedMachine: MachineFile, log: Log, virtualIpUrl?: string): MachineFile {
  const machine = withCurrentAddress(storedMachine, virtualIpUrl);
  if (machine !== storedMachine) {
    writeMachineFile(dataDir, machine);
    log.warn("the machine's address has changed since the last start", { from: storedMachine.address, to: machine.address });
  }
  const addressTimer = setInterval(() => {
    if (withCurrentAddress(machine, virtualIpUrl) === machine) return;
    clearInterval(addressTimer);
    log.warn("the machine's address has changed: exiting to restart", { from: machine.address });
    process.kill(process.pid, "SIGTERM");
  }, MACHINE_LIMITS.ADDRESS_POLL_MS);
  return machine;
}

async function serveMaster(dataDir: string, storedMachine: MachineFile, log: Log): Promise<void> {
  const virtualIpUrl = (await readLocalMaster(dataDir, storedMachine)).spec.front;
  const machine = watchMachineAddress(dataDir, storedMachine, log, virtualIpUrl);
  const localMaster = await readLocalMaster(dataDir, machine);
  const { spec, master, settings } = localMaster;
  const { name } = master;
  const { runMaster } = await import("../../master/process/index.js");
  const { storedIds } = await import("../member-data/index.js");
  const directory = masterDirectory(dataDir, name);
  throwIfCannotServe(dataDir, localMaster);
  // A master that has just joined has no data yet, but `storedIds` finds its member and cluster IDs. If both the data and the IDs are
  // missing, the data was lost.
  if (!hasMemberData(directory) && (await storedIds(directory)) === undefined) throw lostDataError(dataDir, spec, name);
  // TLS fails if the system clock is behind the certificates' validity period, as it can be just after boot.
  await waitForClock({ dataDir, clock: createNodeClock(), log });
  for (const warning of await validateMachineSettingsFile(dataDir, machine)) log.warn(warning);
  prepareCertificates(dataDir, spec, [master]);
  recordSpec(dataDir, spec);
  const socket = controlSocketPath(dataDir, name);
  const onControlSocketReady = (): void => {
    // Record this master's process in cluster.json. The record has the start time as well as the pid, because pids are reused.
    updateClusterFile(dataDir, (file) => file && withMaster(file, { ...getProcessRef(process.pid), name, socket }));
    if (machine.node !== undefined) void superviseNode(dataDir, () => buildNodeArguments(dataDir, machine, spec), log);
  };
  const paths = { dataDir: directory, clusterDir: dataDir, controlSocket: socket };
  const { member } = await runMaster(
    {
      cluster: spec,
      name,
      ...paths,
      initialState: "existing",
      // Take the member ID and the cluster ID from the data directory, instead of deriving them from the configuration.
      dataDecides: true,
      // Tell the master that a service manager restarts it, by running `trimast serve`.
      service: "serve",
      // The master calls this before a requested restart, and keeps running if it could not start with the current settings.
      checkNextStart: () => checkCanRestart(dataDir, machine),
    },
    log,
    onControlSocketReady,
  );
  // Import this now, because a package upgrade deletes the running version's files.
  const { createStatusFetcher } = await import("../observe/remote/index.js");
  new MembershipReconciler({
    member,
    fetchStatus: (url) => createStatusFetcher(dataDir, requireClusterFile(dataDir))(url),
    onMembersChanged: (members) => recordSpec(dataDir, buildClusterSpec(settings, master, members)),
  });
}

function throwIfCannotServe(dataDir: string, { master }: LocalMaster): void {
  if (isRemovedMaster(dataDir, master.name))
    throw new OperationError("wrongMachineState", `${master.name} was removed from its cluster`, {
      fix: `trimast uninstall; or, to bring it back: ${advise("memberLost", "init")}`,
    });
  // Without the shared keys, startup would generate new CAs, which the other masters would reject.
  const missing = findMissingSharedKeyFile(dataDir, master);
  if (missing !== undefined)
    throw new OperationError("certificatesMissing", `${master.name} needs ${missing}, which all masters share`, {
      fix: advise("memberLost", "init"),
    });
}
