import {
  adviseOnRetiredVoter,
  controlSocketPath,
  findStoreFolder,
  findUnfinishedSetup,
  hasMemberData,
  isRemovedMaster,
  lostDataError,
  type MachineFile,
  masterDirectory,
  REMOVED_FILE,
  readMachineFile,
  updateClusterFile,
  withMaster,
  writeMachineFile,
} from "../../cluster/directory/index.ts";
import { findMissingSharedKeyFile, prepareCertificates, waitForClock } from "../../cluster/pki/index.ts";
import { advise } from "../../cluster/settings/index.ts";
import { classifyWriteFailure } from "../../lib/host/folders/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { getProcessRef } from "../../lib/host/process/index.ts";
import { buildClusterSpec, MACHINE_LIMITS, MembershipReconciler } from "../../master/machine/index.ts";
import { OperationError } from "../base/index.ts";
import {
  checkCanRestart,
  type LocalMaster,
  MasterStartError,
  readLocalMaster,
  recordSpec,
  validateMachineSettingsFile,
  withCurrentAddress,
} from "../machine/index.ts";
import { requireClusterFile } from "../observe/index.ts";
import { buildNodeArguments, claimService, isDiskFull, readServiceProcesses, superviseNode } from "../service/index.ts";
import { isMasterNeeded, runNodeUntilDiskHasSpace } from "./full-disk.ts";

/** Returns the instructions for adding a master back to a cluster that was created with `trimast init`. */
const rejoinAdvice = (): string => advise("memberLost", "init");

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
  claimService(dataDir);

  // On a full disk, run only the node, so that it can free space by evicting pods. The process then exits, and is restarted.
  // Evictions need a working store, so this is skipped if this master is needed for a quorum.
  if (machine.node !== undefined && isDiskFull(dataDir) && !(await isMasterNeeded(dataDir, machine)))
    await runNodeUntilDiskHasSpace(dataDir, machine, log, /* minWaitMs */ 0);

  if (machine.role === "worker") await serveWorker(dataDir, machine, log);
  else await serveMaster(dataDir, machine, log).catch((error: unknown) => handleMasterStartFailure(dataDir, machine, log, error));
  return new Promise(() => {});
}

/** Reads machine.json, and throws unless `trimast init` or `join` has finished setting up the machine. */
function readReadyMachine(dataDir: string): MachineFile {
  const machine = readMachineFile(dataDir);
  if (machine?.phase.kind === "ready") return machine;
  const { what: message, fix } = findUnfinishedSetup(dataDir) ?? {
    what: `${dataDir} is not the data directory of trimast init or join`,
    fix: `trimast init, or ${rejoinAdvice()}`,
  };
  throw new OperationError("wrongMachineState", message, { fix });
}

async function serveWorker(dataDir: string, machine: MachineFile, log: Log): Promise<void> {
  const currentMachine = watchMachineAddress(dataDir, machine, log);
  for (const name of ["SIGTERM", "SIGINT"]) process.on(name, () => process.exit(0));
  await superviseNode(dataDir, () => buildNodeArguments(dataDir, currentMachine), log);
}

async function serveMaster(dataDir: string, storedMachine: MachineFile, log: Log): Promise<void> {
  // The settings are read twice: the virtual IP is needed to find the machine's address, and the final spec contains that address.
  const virtualIpUrl = (await readLocalMaster(dataDir, storedMachine)).spec.front;
  const machine = watchMachineAddress(dataDir, storedMachine, log, virtualIpUrl);
  const localMaster = await readLocalMaster(dataDir, machine);
  const { spec, master, settings } = localMaster;
  const { name } = master;
  const { runMaster } = await import("../../master/process/index.ts");
  const { readStoredIds } = await import("../member-data/index.ts");
  const directory = masterDirectory(dataDir, name);

  throwIfCannotServe(dataDir, localMaster);
  // A master that has just joined has no data yet, but it has stored IDs. If both are missing, the data was lost.
  if (!hasMemberData(directory) && (await readStoredIds(directory)) === undefined) throw lostDataError(dataDir, spec, name);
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

  const { createStatusFetcher } = await import("../observe/remote/index.ts");
  // The reconciler runs in the background, and keeps this master's entry in the store's member list up to date.
  new MembershipReconciler({
    member,
    fetchStatus: (url) => createStatusFetcher(dataDir, requireClusterFile(dataDir))(url),
    onMembersChanged: (members) => recordSpec(dataDir, buildClusterSpec(settings, master, members)),
  });
}

function throwIfCannotServe(dataDir: string, { master }: LocalMaster): void {
  const removedFile = `${findStoreFolder(masterDirectory(dataDir, master.name))}/${REMOVED_FILE}`;
  if (isRemovedMaster(dataDir, master.name))
    throw new OperationError("wrongMachineState", `${master.name} was removed from its cluster`, {
      fix: `trimast uninstall; or, to bring it back: ${rejoinAdvice()}. ${adviseOnRetiredVoter(removedFile)}`,
    });
  // Without the shared keys, startup would generate new CAs, which the other masters would reject.
  const missing = findMissingSharedKeyFile(dataDir, master);
  if (missing !== undefined)
    throw new OperationError("certificatesMissing", `${master.name} needs ${missing}, which all masters share`, {
      fix: rejoinAdvice(),
    });
}

async function handleMasterStartFailure(dataDir: string, machine: MachineFile, log: Log, error: unknown): Promise<never> {
  const isOutOfSpace = error instanceof OperationError ? error.reason === "diskFull" : classifyWriteFailure(error) === "noRoom";
  if (isOutOfSpace) {
    log.error("the master cannot start", { why: (error as Error).message });
    await runNodeUntilDiskHasSpace(dataDir, machine, log, MACHINE_LIMITS.FULL_DISK_RETRY_MS);
  }
  throw new MasterStartError(machine.name, error);
}

/**
 * Updates machine.json with the current IP address, and returns the file's contents. If the address changes later, the process exits so
 * that it restarts with the new one. The cluster's virtual IP, which a master may hold, never counts as the machine's address.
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
