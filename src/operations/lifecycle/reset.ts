import { existsSync } from "node:fs";
import { join } from "node:path";
import { removeControlSocket } from "../../cluster/control/index.ts";
import {
  BACKUP_FILE,
  backupsDirectory,
  ClusterFileBroken,
  clusterFolder,
  controlSocketPath,
  findMasters,
  isFolder,
  type LocalVolume,
  listFolder,
  listUnrelatedFiles,
  localVolumes,
  masterDirectory,
  readClusterFile,
  readRestoreMarker,
  removeTrimastFiles,
  throwIfRestoreRuns,
  unregisterClusterName,
} from "../../cluster/directory/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import { pause } from "../../cluster/members/index.ts";
import { OperationError } from "../base/index.ts";
import { discardVolumes } from "../restore/index.ts";
import { stopAll } from "./stop.ts";

const NODE_EXIT_TIMEOUT_MS = 30_000;
const NODE_POLL_MS = 200;
/** The name of the control socket of a foreground `trimast up`. */
const SUPERVISOR_SOCKET_NAME = "run";

export interface DeleteOptions {
  readonly dataDir: string;
  /** The masters whose folders are in the directory. */
  readonly masterNames: readonly string[];
  /** This file is deleted last, so that the directory is still recognized if the command is interrupted and rerun. */
  readonly fileToDeleteLast: string;
  /** Removes the cluster's context from the user's kubeconfig files. */
  readonly removeContext: () => Promise<void>;
}

/** Describes the contents of the directory that users may not expect a reset to delete. */
export interface ResetLosses {
  readonly volumes: readonly LocalVolume[];
  /** The number of automatic backups in the default folder. */
  readonly backupCount: number;
}

export interface ResetOptions extends Pick<DeleteOptions, "dataDir" | "removeContext"> {
  readonly confirm: (losses: ResetLosses) => Promise<boolean>;
}

export type ResetResult =
  | { readonly kind: "noCluster" }
  | { readonly kind: "declined" }
  | {
      readonly kind: "deleted";
      readonly stoppedMasterCount: number;
      readonly losses: ResetLosses;
      readonly keptFiles: readonly string[];
    };

/** Implements `trimast reset`: it stops a local cluster, and deletes its data, logs, keys and settings. */
export async function resetCluster({ dataDir, confirm, removeContext }: ResetOptions): Promise<ResetResult> {
  const masterNames = readMasterNames(dataDir) ?? readRestoringMasterNames(dataDir);
  if (masterNames === undefined) return { kind: "noCluster" };
  const backups = listFolder(backupsDirectory(dataDir)).filter((name) => BACKUP_FILE.test(name) && name.endsWith(".db"));
  const losses = { volumes: localVolumes(dataDir), backupCount: backups.length };
  if (!(await confirm(losses))) return { kind: "declined" };

  const stoppedMasterCount = await stopAll(dataDir).catch((error: unknown) => {
    // If cluster.json is unreadable, `readMasterNames` has already checked that no master is running.
    if (error instanceof ClusterFileBroken) return 0;
    throw error;
  });
  const keptFiles = await deleteClusterFiles({ dataDir, masterNames, fileToDeleteLast: "cluster.json", removeContext });
  return { kind: "deleted", stoppedMasterCount, losses, keptFiles };
}

/**
 * Deletes a cluster's files. Resolves with the files that were kept because Trimast did not create them. If a master's directory is
 * still in use, this rejects with DirectoryLocked and deletes nothing.
 */
export async function deleteClusterFiles(options: DeleteOptions): Promise<readonly string[]> {
  const directories = options.masterNames.map((name) => masterDirectory(options.dataDir, name)).filter(isFolder);
  throwIfRestoreRuns(options.dataDir);
  return whileLocked(directories, () => deleteLockedFiles(options));
}

async function deleteLockedFiles({ dataDir, masterNames, fileToDeleteLast, removeContext }: DeleteOptions): Promise<readonly string[]> {
  await removeLocalNodes(dataDir);
  // An interrupted restore may have left volumes in its staging folder. All other volumes were removed with the nodes.
  await discardVolumes(dataDir, /* volumes outside the staging folder */ {});
  await removeContext();
  // Free the name that `--name` registered for this cluster.
  unregisterClusterName(dataDir);
  // Remove the control sockets explicitly, because one with a very long path is created outside the directory.
  for (const name of [...masterNames, SUPERVISOR_SOCKET_NAME]) removeControlSocket(controlSocketPath(dataDir, name));

  const trimastFilePatterns = clusterFolder(masterNames);
  const keptTopLevelEntries = removeTrimastFiles(dataDir, trimastFilePatterns, fileToDeleteLast);
  const keptFullPaths = listUnrelatedFiles(dataDir, trimastFilePatterns);
  if (keptTopLevelEntries.length === 0) return [];
  // Prefer full paths, because "m1/notes.txt" tells the user more than "m1". That list can be empty although something is left, because
  // `listUnrelatedFiles` skips files such as .gitignore.
  return keptFullPaths.length > 0 ? keptFullPaths : keptTopLevelEntries;
}

/**
 * Removes the files of the nodes that run containers on this machine. It retries, because a node needs some time to
 * stop its pods after the masters have exited.
 */
async function removeLocalNodes(dataDir: string): Promise<void> {
  const root = join(dataDir, "node");
  if (!existsSync(root)) return;
  const { removeNodes } = await import("../../node/containers/index.ts");
  const deadlineMs = performance.now() + NODE_EXIT_TIMEOUT_MS;
  while (!(await removeNodes(root))) {
    if (performance.now() > deadlineMs)
      throw new OperationError("noResponse", `containers still use ${root}: nothing was deleted`, {
        fix: "trimast reset --yes, once they have exited",
      });
    await pause(NODE_POLL_MS);
  }
}

/** Returns the names of the directory's masters, or undefined if it has no cluster. */
function readMasterNames(dataDir: string): readonly string[] | undefined {
  try {
    const file = readClusterFile(dataDir);
    return file && [...file.spec.masters, ...(file.spareMasters ?? [])].map((m) => m.name);
  } catch (error) {
    if (!(error instanceof ClusterFileBroken)) throw error;
  }
  // cluster.json is unreadable, so look for the masters in the directory itself. Without that file, this command cannot stop a
  // running master, and the user has to do it.
  const masters = findMasters(dataDir);
  const runningMaster = masters.find((m) => m.process !== undefined);
  if (runningMaster)
    throw new OperationError("clusterRunning", `${runningMaster.name} is still running in ${dataDir}`, {
      fix: `kill ${runningMaster.process?.pid}, then repeat the command`,
    });
  return masters.length === 0 ? undefined : masters.map((m) => m.name);
}

/**
 * Returns the masters that an interrupted restore has recorded in its marker file. Such a directory has no cluster.json
 * yet.
 */
function readRestoringMasterNames(dataDir: string): readonly string[] | undefined {
  const marker = readRestoreMarker(dataDir);
  if (marker === "absent" || marker === "unreadable") return undefined;
  // The marker lists relative paths, so "." means that this is one member's own directory and not a cluster's.
  const isSingleMemberDirectory = marker.members.includes(".");
  return isSingleMemberDirectory ? undefined : marker.members;
}
