import { existsSync, lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  backupsDirectory,
  type LocalVolume,
  localVolumes,
  type MachineFile,
  masterDirectory,
  pkiDirectory,
  readClusterFile,
  readMachineFile,
  writeMachineFile,
} from "../../cluster/directory/index.ts";
import { type ClusterView, checkSafeToStop, clusterMembers, hasQuorum } from "../../cluster/members/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { observeWholeCluster } from "../observe/index.ts";
import { nodeRoot, removeUnit, stopService, throwIfServiceInOtherContainer } from "../service/index.ts";

export interface UninstallOptions {
  readonly dataDir: string;
  /** Removes only the service and the pods. */
  readonly keepData: boolean;
  readonly confirm: (plan: UninstallPlan) => Promise<boolean>;
  /** Deletes the data directory's files, like `trimast reset`. */
  readonly deleteFiles: (deletion: { readonly masterNames: readonly string[]; readonly fileToDeleteLast: string }) => Promise<void>;
}

export type StoredData =
  | { readonly kind: "store" | "backups" | "keys"; readonly path: string; readonly bytes: number }
  | { readonly kind: "node"; readonly path: string }
  | { readonly kind: "volumes"; readonly volumes: readonly LocalVolume[] };

export interface UninstallPlan {
  readonly machine: MachineFile;
  /** The data that would be deleted. */
  readonly data: readonly StoredData[];
}

/** Reports that the systemd unit has been removed. */
export type UninstallEvent = { readonly kind: "unitRemoved" };

export type UninstallResult =
  | { readonly kind: "declined" }
  /** Neither `init` nor `join` has set up the directory. `hadUnit` is true if a systemd unit existed anyway and was removed. */
  | { readonly kind: "notSetUp"; readonly hadUnit: boolean }
  | { readonly kind: "dataKept"; readonly name: string }
  | { readonly kind: "deleted"; readonly name: string; readonly mayStillBeInCluster: boolean };

/**
 * Implements `trimast uninstall`, like `kubeadm reset`: it removes the service, pods and data that `init` or `join` set
 * up on this machine. Files that Trimast did not write are kept.
 */
export async function uninstallMachine(options: UninstallOptions, report: Report<UninstallEvent>): Promise<UninstallResult> {
  const { dataDir, keepData } = options;
  const machine = readMachineFile(dataDir);
  if (machine === undefined) return { kind: "notSetUp", hadUnit: await removeUnit(dataDir) };
  await throwIfServiceInOtherContainer(dataDir);
  const { name } = machine;
  const view = readClusterFile(dataDir) && (await observeWholeCluster(dataDir));
  if (view !== undefined) throwIfQuorumWouldBeLost(view, machine);
  if (!(await options.confirm({ machine, data: keepData ? [] : listData(dataDir, machine) }))) return { kind: "declined" };

  // In this phase the service does not start, and the only command accepted is another `trimast uninstall`.
  writeMachineFile(dataDir, { ...machine, phase: { kind: "uninstalling" } });
  if (await removeUnit(dataDir)) report({ kind: "unitRemoved" });
  await stopService(dataDir);
  await removePods(dataDir);
  if (keepData) {
    // Restore the original phase, so that the machine can be started again.
    writeMachineFile(dataDir, machine);
    return { kind: "dataKept", name };
  }
  // Delete machine.json last, so that a rerun after an interruption still recognizes the directory.
  await options.deleteFiles({ masterNames: [name], fileToDeleteLast: "machine.json" });
  return { kind: "deleted", name, mayStillBeInCluster: mayStillBeListed(view, machine) };
}

async function removePods(dataDir: string): Promise<void> {
  if (existsSync(nodeRoot(dataDir))) await (await import("../../node/process/index.ts")).clearNodes(nodeRoot(dataDir));
}

function throwIfQuorumWouldBeLost({ members, quorum }: ClusterView, { name }: MachineFile): void {
  const hasOthers = members.some((m) => m.name !== name && m.status !== undefined);
  // A cluster that has no quorum cannot lose one, and the only voter takes its cluster with it unless there are learners.
  if (hasOthers && hasQuorum(quorum) && checkSafeToStop(members, name) !== "safe")
    throw new OperationError("machineNeeded", `the other masters would have no quorum without ${name}`, {
      fix: `trimast remove ${name}, then repeat the command`,
    });
}

/** Returns whether a cluster may continue to exist with this machine in it, so that the user must also run `trimast remove` there. */
function mayStillBeListed(view: ClusterView | undefined, { name, role }: MachineFile): boolean {
  const memberList = (view && clusterMembers(view.members)) ?? [];
  const isOneOfSeveralMembers = memberList.length > 1 && memberList.some((m) => m.name === name);
  return role === "worker" || isOneOfSeveralMembers;
}

function listData(dataDir: string, { name }: MachineFile): readonly StoredData[] {
  const volumes = localVolumes(dataDir);
  const folders = [
    ["store", masterDirectory(dataDir, name)],
    ["backups", backupsDirectory(dataDir)],
    ["keys", pkiDirectory(dataDir)],
  ] as const;
  return [
    ...folders.flatMap(([kind, path]) => (existsSync(path) ? [{ kind, path, bytes: directorySize(path) }] : [])),
    ...(existsSync(nodeRoot(dataDir)) ? [{ kind: "node", path: nodeRoot(dataDir) } as const] : []),
    ...(volumes.length > 0 ? [{ kind: "volumes", volumes } as const] : []),
  ];
}

const directorySize = (directory: string): number =>
  readdirSync(directory, { recursive: true, encoding: "utf8" }).reduce(
    (sum, name) => sum + (lstatSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0),
    0,
  );
