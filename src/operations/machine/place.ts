import { realpathSync } from "node:fs";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { isMachineDirectory, type MachineFile, readClusterFile } from "../../cluster/directory/index.ts";
import { describePortOwner, findPortsInUse } from "../../cluster/processes/index.ts";
import type { MasterSpec } from "../../cluster/settings/index.ts";
import {
  chooseDefaultAddress,
  findReplacementAddress,
  hostOf,
  type LinkAddress,
  listLocalAddresses,
  validateMachineName,
} from "../../master/machine/index.ts";
import { OperationError } from "../base/index.ts";
import { hasSystemd, UNIT_PATH, type UnitOptions, unitOwnership } from "../service/index.ts";
import { throwIfDiskFull, throwIfUnrelatedFiles } from "../start/index.ts";

// `trimast init`, `join` and `recover` set up a machine. This module chooses its name and address, and has the
// preflight checks that run before anything is written.

/** The user's options for a machine. Absent values are detected, or kept from an earlier setup. */
export interface MachineSetupOptions {
  readonly dataDir: string;
  readonly name?: string | undefined;
  readonly address?: string | undefined;
  /** Absolute paths of image archives for the node. */
  readonly images?: readonly string[] | undefined;
  readonly hasNode: boolean;
  /** The command of the systemd unit. If it is undefined, no unit is installed. */
  readonly systemdUnit: UnitCommand | undefined;
}
export type UnitCommand = Omit<UnitOptions, "dataDir">;
/** `link` is the network interface that has the address. `node` is absent if the machine runs no pods. */
export type MachineSetup = Pick<MachineFile, "name" | "address" | "link" | "node">;

/** Chooses the name, address and node of a new machine. An address in the options takes precedence over `detectedAddress`. */
export function chooseMachineSetup(options: MachineSetupOptions, detectedAddress?: string): MachineSetup {
  const { name = hostname().toLowerCase(), images = [], hasNode } = options;
  const nameProblem = validateMachineName(name);
  if (nameProblem !== undefined)
    throw new OperationError("wrongValue", `${name} cannot be the machine's name: ${nameProblem}`, { fix: "add --name NAME" });
  if (!hasNode && images.length > 0)
    throw new OperationError("wrongValue", "--images cannot be used with --no-node, because only a node uses images");
  return { name, ...resolveLocalAddress(options.address ?? detectedAddress), ...(hasNode && { node: { images } }) };
}

function resolveLocalAddress(address: string | undefined): LinkAddress {
  const localAddresses = listLocalAddresses();
  const match = address === undefined ? chooseDefaultAddress(localAddresses) : localAddresses.find((local) => local.address === address);
  if (match !== undefined) return match;
  if (address === undefined)
    throw new OperationError("preflightFailed", "this machine has no address that other machines can reach", {
      fix: "to run a cluster on a single machine, use trimast up",
    });
  const problem = isIP(address) === 0 ? "is not an IP address" : "is not a local address that other machines can reach";
  throw new OperationError("wrongValue", `${address} ${problem}`, {
    fix: `--address ${chooseDefaultAddress(localAddresses)?.address ?? "IP"}`,
  });
}

/**
 * Throws if the options differ from the machine's existing setup. Rerunning a command may only complete that setup, not
 * change it.
 */
export function throwIfSetupDiffers({ name, address, images, hasNode }: MachineSetupOptions, machine: MachineFile): void {
  const differences = {
    "--name": name !== undefined && name !== machine.name,
    "--address": address !== undefined && address !== machine.address,
    "--images": images !== undefined && images.join() !== machine.node?.images.join(),
    "--no-node": !hasNode && machine.node !== undefined,
  };
  const [flag] = Object.entries(differences).find(([, differs]) => differs) ?? [];
  if (flag !== undefined) throw alreadySetUpError(machine, flag);
}
export const alreadySetUpError = ({ role, name, address }: MachineFile, flag: string): OperationError =>
  new OperationError("wrongMachineState", `this machine is already set up as ${role} ${name} at ${address}, with a different ${flag}`, {
    fix: `omit ${flag}, or run trimast uninstall to start over`,
  });

/**
 * Returns the machine with its address updated, if the address of its network interface has changed. The same interface may also hold the
 * masters' virtual IP, which must not be mistaken for the new address. That IP is the host of `sharedApiUrl` (the `--front` setting).
 */
export function withCurrentAddress(machine: MachineFile, sharedApiUrl = machine.settings?.cluster.front): MachineFile {
  const address = findReplacementAddress(machine, sharedApiUrl && hostOf(sharedApiUrl));
  return address === undefined ? machine : { ...machine, address };
}

export function throwIfUninstalling({ phase, name }: MachineFile): void {
  if (phase.kind === "uninstalling")
    throw new OperationError("wrongMachineState", `${name} is partly uninstalled`, { fix: "trimast uninstall, then repeat the command" });
}

/** Checks the directory, the disk, systemd and the container runtime. Call it before anything is written. */
export async function runPreflightChecks(dataDir: string, setup: MachineSetup, unit: UnitCommand | undefined): Promise<void> {
  if (!isMachineDirectory(dataDir)) {
    if (readClusterFile(dataDir) !== undefined)
      throw new OperationError("wrongMachineState", `${dataDir} contains a cluster created by trimast up or trimast master`, {
        fix: "use another --data-dir",
      });
    // The directory holds no cluster yet, so no master's subdirectory is expected in it.
    throwIfUnrelatedFiles(dataDir, { masters: [] });
  }
  throwIfDiskFull(dataDir);
  if (unit !== undefined && hasSystemd()) checkCanInstallUnit(dataDir, unit);
  if (setup.node !== undefined) await checkCanRunNode();
}

function checkCanInstallUnit(dataDir: string, { program }: UnitCommand): void {
  if (unitOwnership(dataDir) === "other")
    throw new OperationError("preflightFailed", `${UNIT_PATH} exists, and was not written for ${dataDir}`, {
      fix: "remove it, or add --no-service",
    });
  if (realpathSync(program).includes("/_npx/"))
    throw new OperationError("preflightFailed", "npx runs this command from a cache, which a service cannot rely on", {
      fix: "install the package with npm install --global",
    });
}

async function checkCanRunNode(): Promise<void> {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    throw new OperationError("preflightFailed", "the machine's node needs root on Linux", {
      fix: "repeat the command with sudo, or add --no-node",
    });
  const { checkMachine } = await import("../../node/containers/index.ts");
  const problem = (await checkMachine()).find(({ level }) => level === "bad");
  if (problem !== undefined)
    throw new OperationError("preflightFailed", `no pods can run here: ${problem.text}`, {
      fix: `${problem.fix ?? "trimast doctor"}; or add --no-node`,
    });
}

export async function throwIfPortsInUse(master: MasterSpec): Promise<void> {
  const [taken] = await findPortsInUse([master]);
  if (taken !== undefined)
    throw new OperationError("portInUse", `port ${taken.port} (${taken.use}) is used by ${describePortOwner(taken.port)}`, {
      fix: "stop that program",
    });
}
