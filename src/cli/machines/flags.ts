import { resolve } from "node:path";
import { MACHINE_DIRECTORY, readMachineFile } from "../../cluster/directory/index.ts";
import { readFlagOrEnv } from "../../cluster/settings/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import type { MachineSetupOptions } from "../../operations/machine/index.ts";
import { EXIT } from "../errors.ts";
import { readSettingFlags } from "../settings.ts";

// Reads the flags of `trimast init`, `join` and `recover`, which set up this machine as a master or worker of a
// multi-machine cluster and install its systemd service.

/** The flags that `init`, `join` and `recover` share. */
export interface MachineSetupFlags {
  readonly dataDir?: string;
  readonly name?: string;
  readonly address?: string;
  readonly images?: readonly string[];
  /** Whether the machine runs a Kubernetes node. `--no-node` turns it off. */
  readonly node: boolean;
  /** Whether to install a systemd unit. `--no-service` turns it off. */
  readonly service: boolean;
}

export const resolveMachineDir = ({ dataDir }: Pick<MachineSetupFlags, "dataDir">): string =>
  resolve(readFlagOrEnv(dataDir, "data-dir", process.env)?.value ?? MACHINE_DIRECTORY);

export function readMachineSetupFlags(flags: MachineSetupFlags): MachineSetupOptions {
  const dataDir = resolveMachineDir(flags);
  // After setup, the --images paths are only compared with the stored ones, so the archives need not exist any more.
  const images = hasFinishedSetup(dataDir) ? flags.images?.map((file) => resolve(file)) : readSettingFlags(flags, ["images"]).images;
  const unit = {
    nodeJsPath: process.execPath,
    program: assertDefined(process.argv[1], "the path of the program"),
    noRestartExitCode: EXIT.noRestart,
  };
  return { dataDir, name: flags.name, address: flags.address, images, hasNode: flags.node, systemdUnit: flags.service ? unit : undefined };
}

/** Returns whether this machine has finished founding a cluster or joining one. */
function hasFinishedSetup(dataDir: string): boolean {
  const phase = readMachineFile(dataDir)?.phase.kind;
  return phase !== undefined && phase !== "founding" && phase !== "joining";
}
