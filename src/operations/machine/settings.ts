import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { type MachineFile, type MasterSettings, machineFilePath, updateClusterFile } from "../../cluster/directory/index.ts";
import { type ClusterSpec, listReferencedFiles, type MasterSpec, type Resolution } from "../../cluster/settings/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import { checkVip } from "../../master/held-front/index.ts";
import {
  buildClusterSpec,
  buildMasterSpec,
  httpsUrl,
  type ListedMaster,
  resolveMachineSpec,
  settingsPath,
  toListedMasters,
  withSettingsFile,
} from "../../master/machine/index.ts";
import { OperationError } from "../base/index.ts";
import {
  readSchedulerWarnings,
  readStoredCluster,
  throwIfCannotStartAgain,
  validateNewlyReferencedFiles,
  validateReferencedFiles,
} from "../start/index.ts";

// This module reads and validates the settings of a master (control-plane process) that was set up with `trimast init` or `join`.
// Three files in the data directory are involved:
// - machine.json (`MachineFile`) holds the settings that the cluster was created with.
// - settings.yaml holds the operator's overrides. Applying them yields the complete configuration, a `ClusterSpec`.
// - cluster.json holds the `ClusterSpec` of the last startup.

/** Throws if this machine cannot assign the cluster's virtual IP, or if a file that the settings refer to is missing. */
export function throwIfSettingsUnusable(spec: ClusterSpec): void {
  const usesVirtualIp = spec.holdFront;
  if (usesVirtualIp) checkVip(spec);
  const missing = listReferencedFiles(spec).find((file) => !existsSync(file));
  if (missing !== undefined)
    throw new OperationError("wrongSettings", `the cluster's settings refer to ${missing}, which is missing on this machine`, {
      fix: "copy it here, then repeat the command",
    });
}

export interface LocalMaster {
  /** The settings that the cluster was created with, with settings.yaml applied. */
  readonly settings: MasterSettings;
  readonly master: MasterSpec;
  /** The whole cluster as these settings and the member list describe it. `master` is this machine's entry in it. */
  readonly spec: ClusterSpec;
}

/** Reads the settings of this machine's master. `members` defaults to the masters in cluster.json. */
export async function readLocalMaster(dataDir: string, machine: MachineFile, members?: readonly ListedMaster[]): Promise<LocalMaster> {
  const settings = await withSettingsFile(assertDefined(machine.settings, "a master's settings"), settingsPath(dataDir));
  const master = buildMasterSpec(settings, machine.name, machine.address);
  const masters = members ?? toListedMasters(readLastSpec(dataDir) ?? { masters: [] });
  return { settings, master, spec: buildClusterSpec(settings, master, masters) };
}

/**
 * Applies settings.yaml to the initial settings, and returns the resulting spec with any warnings. The spec lists only this machine's
 * master. Throws if TLS or encryption at rest was in effect at the last startup, and settings.yaml drops it without confirming that
 * in `spec.unset`.
 */
export async function resolveCheckedSettings(dataDir: string, { settings, name, address }: MachineFile): Promise<Resolution> {
  const initialSettings = assertDefined(settings, "a master's settings");
  return resolveMachineSpec(initialSettings, settingsPath(dataDir), {
    masters: [buildMasterSpec(initialSettings, name, address)],
    previousSpec: readLastSpec(dataDir),
  });
}

/** Validates settings.yaml and any files that it newly refers to. Throws if they are invalid, and otherwise returns warnings. */
export async function validateMachineSettingsFile(dataDir: string, machine: MachineFile): Promise<readonly string[]> {
  const { spec, warnings } = await resolveCheckedSettings(dataDir, machine);
  await validateNewlyReferencedFiles(spec, readLastSpec(dataDir));
  return warnings;
}

/**
 * Checks that a running master would be able to restart. It reads all referenced files, because any of them may have
 * been edited since startup.
 */
export async function checkCanRestart(dataDir: string, machine: MachineFile): Promise<void> {
  // The service repeats this process's command line, whose path may be a link to another release by now.
  throwIfCannotStartAgain(dataDir, process.argv[1]);
  const { spec } = await resolveCheckedSettings(dataDir, machine);
  throwIfSettingsUnusable(spec);
  await validateReferencedFiles(spec);
  // This call throws if the scheduler's configuration file is invalid. Its warnings do not prevent a restart, so they are discarded.
  if (spec.loops?.includes("scheduler")) await readSchedulerWarnings(spec.schedulerConfig);
}

/** Returns the spec of the last startup. A corrupt cluster.json is moved aside, and is rewritten on the next startup. */
export function readLastSpec(dataDir: string): ClusterSpec | undefined {
  const mayMoveCorruptFile = true;
  return readStoredCluster(dataDir, mayMoveCorruptFile)?.spec;
}

/**
 * Saves the spec in cluster.json. The next startup compares its own spec with this one to detect dropped security settings, so the
 * caller must have verified that this one drops none.
 */
export function recordSpec(dataDir: string, spec: ClusterSpec): void {
  updateClusterFile(dataDir, (file) => ({ formatVersion: 1, masters: [], ...file, spec, origin: machineFilePath(dataDir) }));
}

/** Returns the settings for `--front IP`. The masters then hold that address as the API's virtual IP, as kube-vip does. */
export function virtualIpSettings(ip: string, ports: MasterSettings["ports"]): Pick<MasterSettings["cluster"], "front" | "holdFront"> {
  if (isIP(ip) === 0)
    throw new OperationError("wrongValue", `--front ${ip}: must be an IP address`, {
      fix: "to use a DNS name or a load balancer, set spec.front in the file that you pass to trimast init --config",
    });
  return { front: httpsUrl(ip, ports.api), holdFront: true };
}
