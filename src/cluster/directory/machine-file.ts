import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TlsSettings } from "../../lib/host/index.ts";
import { DIRECTORY_MODE } from "../limits/index.ts";
import type { ClusterSpec, ServingSettings } from "../settings/index.ts";
import { ClusterFileBroken, ClusterFileTooNew } from "./cluster-file.ts";
import { replaceFile } from "./durable-file.ts";

// This module reads and writes machine.json, which describes a machine that was set up with `trimast init` or `trimast join`
// (like kubeadm's commands): its role, its address, and the progress of the setup. A machine with the role "master" runs the control
// plane, including a member of the etcd-compatible store. The property names are stored in that file, so they cannot change.

/** The default data directory of `trimast init` and `trimast join`. */
export const MACHINE_DIRECTORY = "/var/lib/trimast";

/**
 * To join, a machine sends a POST with a bootstrap token to this path of a master's API. Errors are returned as a
 * Kubernetes Status.
 */
export const JOIN_PATH = "/trimast/v1/join";

/** The settings that all masters of a cluster share. The list of masters is not among them, because the store has it. */
export interface MasterSettings {
  readonly cluster: Omit<ClusterSpec, "masters">;
  readonly ports: { readonly client: number; readonly peer: number; readonly api: number };
  readonly tls: TlsSettings;
  readonly serving?: ServingSettings;
}

/** The cluster's settings that apply to nodes. A worker keeps the values that it got when it joined. */
export type NodeSettings = Pick<ClusterSpec, "seccompDefault" | "podLogsDir" | "containerLogsDir">;

/**
 * The setup state. The systemd service starts only in the phase `ready`. Any other phase means that a setup command is still running or
 * was interrupted. `founding` means that `trimast init` is bootstrapping a new cluster. The other phases are named after their
 * commands.
 */
export type MachinePhase = { readonly kind: "ready" | "founding" | "joining" | "uninstalling" } | RecoveringPhase;

/** `trimast recover` is replacing a cluster that lost its quorum. The fields let the command continue after a crash. */
interface RecoveringPhase {
  readonly kind: "recovering";
  /** The path of the backup to restore. It is set as soon as that file exists. */
  readonly backup?: string;
  /** The old cluster's ID, which can no longer be read from the member's data once the restore has overwritten that. */
  readonly replaces?: string;
  /** True until the restore begins to overwrite the member's data. Releases before 0.6.0 do not write it. */
  readonly isDataIntact?: boolean;
}

/** A master of the cluster that `trimast recover` replaced. It may come back at this address with its old data. */
export interface OldMaster {
  readonly name: string;
  readonly peerUrl: string;
  /**
   * True if this master goes on serving as part of the old cluster. The master reports this after an operator has told it to ignore
   * the recovery.
   */
  readonly goesOn?: boolean;
}

export const ignoresRecovery = (master: OldMaster): boolean => Boolean(master.goesOn);
export const markAsIgnoringRecovery = (master: OldMaster): OldMaster => ({ ...master, goesOn: true });

/** The information that `trimast recover` keeps about the clusters that it replaced. */
export interface RecoveryInfo {
  /** The Unix time, in milliseconds, at which the recovery began. */
  readonly beganWallMs: number;
  /** The known IDs of the replaced clusters, newest first. */
  readonly ancestors: readonly string[];
  readonly oldMasters: readonly OldMaster[];
}

/** The contents of machine.json, which `init`, `join` and `recover` write. It has everything that the service needs to start. */
export interface MachineFile {
  readonly formatVersion: typeof MACHINE_FORMAT;
  readonly phase: MachinePhase;
  readonly role: "master" | "worker";
  readonly name: string;
  readonly address: string;
  /**
   * The name of the network interface (a "link" in `ip link`) that has `address`, such as "eth0". If the interface gets another address,
   * the machine switches to the new address.
   */
  readonly link: string;
  /** This is absent if the machine runs no pods. `images` holds the paths of the image archives that were passed with --images. */
  readonly node?: NodeSettings & { readonly images: readonly string[] };
  /** Set on masters only. A machine that joins for the first time lacks this until the cluster has accepted its join request. */
  readonly settings?: MasterSettings;
  /**
   * `id` identifies the bootstrap token that was used for the last join. `claim` is a random secret with which this machine claims the
   * token in its join request. The secret lets this machine, and no other, retry an interrupted join with the same token.
   */
  readonly token?: { readonly id: string; readonly claim: string };
  /** Kept here from the start of `trimast recover` until the new cluster has saved it in its store. */
  readonly recovery?: RecoveryInfo;
  /**
   * The highest store revision that `recover` has seen or assigned on this machine. The next recovery starts the new cluster at a
   * higher revision, even if the store's data is lost by then.
   */
  readonly knownRevision?: number;
}
export const MACHINE_FORMAT = 1;

export const machineFilePath = (dataDir: string): string => join(dataDir, "machine.json");
export const isMachineDirectory = (dataDir: string): boolean => existsSync(machineFilePath(dataDir));

/** Returns undefined if neither `init` nor `join` has run with this directory. */
export function readMachineFile(dataDir: string): MachineFile | undefined {
  if (!isMachineDirectory(dataDir)) return undefined;
  const path = machineFilePath(dataDir);
  const value = parseJsonOrNull(readFileSync(path, "utf8"));
  if (typeof value?.formatVersion === "number" && value.formatVersion > MACHINE_FORMAT)
    throw new ClusterFileTooNew(`${path} has format ${value.formatVersion}; this release reads ${MACHINE_FORMAT}`);
  if (typeof value?.name !== "string" || typeof value.address !== "string" || typeof value.phase?.kind !== "string")
    throw new MachineFileBroken(`${path} is damaged`);
  return value as MachineFile;
}
export class MachineFileBroken extends ClusterFileBroken {}

const COMMAND_BY_PHASE = { founding: "init", joining: "join", recovering: "recover", uninstalling: "uninstall" } as const;

/**
 * Describes the setup command that is still running or was interrupted, if any. The service cannot start until that
 * command completes.
 */
export function findUnfinishedSetup(dataDir: string): { readonly what: string; readonly fix: string } | undefined {
  const machine = readMachineFile(dataDir);
  if (machine === undefined || machine.phase.kind === "ready") return undefined;
  // `trimast recover` also passes through the phase "founding", while it bootstraps the new cluster.
  const isBootstrapOfRecovery = machine.phase.kind === "founding" && machine.recovery !== undefined;
  const phase = isBootstrapOfRecovery ? "recovering" : machine.phase.kind;
  const command = `trimast ${COMMAND_BY_PHASE[phase]}`;
  return {
    what: `${machine.name} is ${phase}`,
    fix: `wait for ${command} to finish; if it was interrupted, repeat ${command}`,
  };
}

function parseJsonOrNull(text: string): Partial<MachineFile> | null {
  try {
    return JSON.parse(text) as Partial<MachineFile> | null;
  } catch {
    return null;
  }
}

export function writeMachineFile(dataDir: string, machine: MachineFile): MachineFile {
  mkdirSync(dataDir, { recursive: true, mode: DIRECTORY_MODE });
  replaceFile(machineFilePath(dataDir), `${JSON.stringify(machine, undefined, 2)}\n`);
  return machine;
}
