import { existsSync } from "node:fs";
import { isIP } from "node:net";
import { type MachineFile, type MasterSettings, machineFilePath, updateClusterFile } from "../../cluster/directory/index.js";
import { type ClusterSpec, type MasterSpec, namedSettingFiles, type Resolution } from "../../cluster/settings/index.js";
import { assertDefined } from "../../lib/base/index.js";
import { checkFront } from "../../master/held-front/index.js";
import {
  buildClusterSpec,
  buildMasterSpec,
  httpsUrl,
  type ListedMaster,
  resolveMachineSpec,
  settingsPath,
  toListedMasters,
  withSettingsFile,
} from "../../master/machine/index.js";
import { OperationError } from "../base/index.js";
import { checkNewSettings, readSchedulerWarnings, rememberedCluster } from "../start/index.js";

// These functions read and validate the settings of a master that was set up with `trimast init` or `join`: those that
// the cluster was created with, overridden by the operator's settings.yaml.

/** Throws if this machine cannot hold the virtual IP, or lacks a file that the settings name. */
export function throwIfSettingsUnusable(spec: ClusterSpec): void {
  if (spec.holdFront) checkFront(spec);
  const missing = namedSettingFiles(spec).find((file) => !existsSync(file));
  if (missing !== undefined)
    throw new OperationError("wrongSettings", `the cluster's settings name ${missing}, which this machine lacks`, {
      fix: "copy it here, then repeat the command",
    });
}

export interface LocalMaster {
  /** The settings that the cluster was created with, with settings.yaml applied. */
  readonly settings: MasterSettings;
  readonly master: MasterSpec;
  readonly spec: ClusterSpec;
}

/** Reads the settings of this machine's master. Without `listed`, the other masters are those in cluster.json. */
export async function readLocalMaster(dataDir: string, machine: MachineFile, listed?: readonly ListedMaster[]): Promise<LocalMaster> {
  const settings = await withSettingsFile(assertDefined(machine.settings, "a master's settings"), settingsPath(dataDir));
  const master = buildMasterSpec(settings, machine.name, machine.address);
  return {
    settings,
    master,
    spec: buildClusterSpec(settings, master, listed ?? toListedMasters(readLastSpec(dataDir) ?? { masters: [] })),
  };
}

/**
 * Resolves settings.yaml, and throws if it drops a security setting of the last start. The result lists only this
 * machine's master.
 */
export async function resolveCheckedSettings(dataDir: string, { settings, name, address }: MachineFile): Promise<Resolution> {
  const foundingSettings = assertDefined(settings, "a master's settings");
  return resolveMachineSpec(foundingSettings, settingsPath(dataDir), {
    masters: [buildMasterSpec(foundingSettings, name, address)],
    last: readLastSpec(dataDir),
  });
}

/** Throws if the master must not start with settings.yaml or with a new file that it names. Returns warnings. */
export async function checkSettings(dataDir: string, machine: MachineFile): Promise<readonly string[]> {
  const { spec, warnings } = await resolveCheckedSettings(dataDir, machine);
  await checkNewSettings(spec, readLastSpec(dataDir));
  return warnings;
}

/** Checks a running master's next start. All files are read, since one that was in use may have been edited since. */
export async function checkNextStart(dataDir: string, machine: MachineFile): Promise<void> {
  const { spec } = await resolveCheckedSettings(dataDir, machine);
  throwIfSettingsUnusable(spec);
  await checkNewSettings(spec, undefined);
  if (spec.loops?.includes("scheduler")) await readSchedulerWarnings(spec.schedulerConfig);
}

/** Returns the settings of the last start. A damaged cluster.json is set aside, and the next start writes it again. */
export const readLastSpec = (dataDir: string): ClusterSpec | undefined => rememberedCluster(dataDir, true)?.spec;

/**
 * Records the settings that the next start is compared with. The caller must have checked that they drop no security
 * setting.
 */
export function recordSpec(dataDir: string, spec: ClusterSpec): void {
  updateClusterFile(dataDir, (file) => ({ formatVersion: 1, masters: [], ...file, spec, origin: machineFilePath(dataDir) }));
}

/** Returns the settings for a virtual IP that the masters hold. */
export function frontSettings(ip: string, ports: MasterSettings["ports"]): Pick<MasterSettings["cluster"], "front" | "holdFront"> {
  if (isIP(ip) === 0)
    throw new OperationError("wrongValue", `--front ${ip}: must be an IP address`, {
      fix: "for a name or a load balancer: spec.front in the settings (--config of init)",
    });
  return { front: httpsUrl(ip, ports.api), holdFront: true };
}
