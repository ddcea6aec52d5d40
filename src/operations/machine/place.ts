import { existsSync, realpathSync } from "node:fs";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { resolve } from "node:path";
import {
  isMachineDirectory,
  MACHINE_DIRECTORY,
  type MachineFile,
  type MasterSettings,
  machineFilePath,
  readClusterFile,
  updateClusterFile,
} from "../../cluster/directory/index.js";
import { describePortOwner, portsTaken } from "../../cluster/processes/index.js";
import { type ClusterSpec, type MasterSpec, namedSettingFiles, pick } from "../../cluster/settings/index.js";
import { present } from "../../lib/base/index.js";
import { checkFront } from "../../master/held-front/index.js";
import {
  hostOf,
  type LinkAddress,
  type ListedMaster,
  listedIn,
  masterAt,
  movedAddress,
  ownAddresses,
  refuseName,
  resolveMachine,
  settingsPath,
  specOf,
  usualAddress,
  withSettingsFile,
} from "../../master/machine/index.js";
import { hasSystemd, UNIT_PATH, unitOf } from "../service/index.js";
import { checkNewSettings, refuseForeignFiles, refuseFullDisk, rememberedCluster } from "../start/index.js";
import { CliError } from "../../cli/errors.js";
import { flagLayer } from "../../cli/settings.js";

export interface PlaceFlags {
  readonly dataDir?: string;
  readonly name?: string;
  readonly address?: string;
  readonly images?: readonly string[];
  /** False: `--no-node`. */
  readonly node: boolean;
  /** False: `--no-service`. */
  readonly service: boolean;
}
export type Place = Pick<MachineFile, "name" | "address" | "link" | "node">;

export const machineDirOf = ({ dataDir }: Pick<PlaceFlags, "dataDir">): string =>
  resolve(pick(dataDir, "data-dir", process.env)?.value ?? MACHINE_DIRECTORY);

/** Name, address and node of a machine that is set up. `detected`: its address, unless a flag names one. */
export function placeOf(flags: PlaceFlags, detected?: string): Place {
  const { name = hostname().toLowerCase() } = flags;
  const { images = [] } = flagLayer(flags, ["images"]);
  const why = refuseName(name);
  if (why !== undefined) throw new CliError("TE0002", `${name} cannot be the machine's name: ${why}`, { fix: "add --name NAME" });
  if (!flags.node && images.length > 0) throw new CliError("TE0002", "--images is for the node, and --no-node leaves that out");
  return { name, ...addressOf(flags.address ?? detected), ...(flags.node && { node: { images } }) };
}

function addressOf(address: string | undefined): LinkAddress {
  const own = ownAddresses();
  const found = address === undefined ? usualAddress(own) : own.find((one) => one.address === address);
  if (found !== undefined) return found;
  if (address === undefined)
    throw new CliError("TE1005", "this machine has no address that others could reach", { fix: "for one machine alone: trimast up" });
  const why = isIP(address) === 0 ? "is no IP address" : "is not an address at which other machines reach this one";
  throw new CliError("TE0002", `${address} ${why}`, { fix: `--address ${usualAddress(own)?.address ?? "IP"}` });
}

/** A command that is repeated finishes what the first one began. It cannot change that. */
export function refuseOtherPlace(flags: PlaceFlags, machine: MachineFile): void {
  const images = flags.images?.map((file) => resolve(file));
  const differences = {
    "--name": flags.name !== undefined && flags.name !== machine.name,
    "--address": flags.address !== undefined && flags.address !== machine.address,
    "--images": images !== undefined && images.join() !== machine.node?.images.join(),
    "--no-node": !flags.node && machine.node !== undefined,
  };
  const [flag] = Object.entries(differences).find(([, differs]) => differs) ?? [];
  if (flag !== undefined) throw alreadySetUp(machine, flag);
}
export const alreadySetUp = ({ role, name, address }: MachineFile, flag: string): CliError =>
  new CliError("TE1001", `this machine is the ${role} ${name} at ${address} already, and was set up with another ${flag}`, {
    fix: `leave ${flag} out; to begin again: trimast uninstall`,
  });

/** With the address that has replaced its own, if one has. The cluster's shared address is no machine's own. */
export function atPresentAddress(machine: MachineFile, front = machine.settings?.cluster.front): MachineFile {
  const address = movedAddress(machine, front && hostOf(front));
  return address === undefined ? machine : { ...machine, address };
}

export function refuseUninstalled({ phase, name }: MachineFile): void {
  if (phase.kind === "uninstalling")
    throw new CliError("TE1001", `${name} is partly uninstalled`, { fix: "trimast uninstall, then again" });
}

/** Before anything is written. */
export async function refuseUnfitMachine(dataDir: string, place: Place, flags: Pick<PlaceFlags, "service">): Promise<void> {
  if (!isMachineDirectory(dataDir)) {
    if (readClusterFile(dataDir) !== undefined)
      throw new CliError("TE1001", `${dataDir} holds a cluster of trimast up or trimast master`, { fix: "name another --data-dir" });
    refuseForeignFiles(dataDir, { masters: [] });
  }
  refuseFullDisk(dataDir);
  if (flags.service && hasSystemd()) refuseUnit(dataDir);
  if (place.node !== undefined) await refuseNode();
}

function refuseUnit(dataDir: string): void {
  if (unitOf(dataDir) === "other")
    throw new CliError("TE1005", `${UNIT_PATH} exists, and was not written for ${dataDir}`, { fix: "remove it, or add --no-service" });
  if (realpathSync(installedProgram()).includes("/_npx/"))
    throw new CliError("TE1005", "npx runs this command from a cache, which a service cannot rely on", {
      fix: "install the package with npm install --global",
    });
}
export const installedProgram = (): string => present(process.argv[1], "the path of the program");

async function refuseNode(): Promise<void> {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    throw new CliError("TE1005", "the machine's node needs root on Linux", { fix: "repeat the command with sudo, or add --no-node" });
  const { checkMachine } = await import("../../node/containers/index.js");
  const problem = (await checkMachine()).find(({ level }) => level === "bad");
  if (problem !== undefined)
    throw new CliError("TE1005", `no pods can run here: ${problem.text}`, { fix: `${problem.fix ?? "trimast doctor"}; or add --no-node` });
}

export async function refuseTakenPorts(master: MasterSpec): Promise<void> {
  const [taken] = await portsTaken([master]);
  if (taken !== undefined)
    throw new CliError("TE0107", `port ${taken.port} (${taken.use}) is used by ${describePortOwner(taken.port)}`, {
      fix: "end that program",
    });
}

/** What would keep the service from starting. */
export function refuseSettings(spec: ClusterSpec): void {
  if (spec.holdFront) checkFront(spec);
  const missing = namedSettingFiles(spec).find((file) => !existsSync(file));
  if (missing !== undefined)
    throw new CliError("TE0101", `the cluster's settings name ${missing}, which this machine lacks`, { fix: "copy it here, then again" });
}

export interface OwnMaster {
  /** With those of settings.yaml. */
  readonly settings: MasterSettings;
  readonly master: MasterSpec;
  readonly spec: ClusterSpec;
}

/** The master of a machine, among the others that it last knew of. */
export async function ownMaster(dataDir: string, machine: MachineFile, listed?: readonly ListedMaster[]): Promise<OwnMaster> {
  const settings = await withSettingsFile(present(machine.settings, "a master's settings"), settingsPath(dataDir));
  const master = masterAt(settings, machine.name, machine.address);
  return { settings, master, spec: specOf(settings, master, listed ?? lastListed(dataDir)) };
}

/** Compares settings.yaml with the last start. Returns warnings; throws if the master must not start with it. */
export async function checkSettings(dataDir: string, { settings, name, address }: MachineFile): Promise<readonly string[]> {
  if (settings === undefined) return [];
  const sources = { masters: [masterAt(settings, name, address)], last: rememberedCluster(dataDir, true)?.spec };
  const { spec, warnings } = await resolveMachine(settings, settingsPath(dataDir), sources);
  await checkNewSettings(spec, sources.last);
  return warnings;
}

/** cluster.json is only a copy here: a damaged one is written again. */
function lastListed(dataDir: string): readonly ListedMaster[] {
  return listedIn(rememberedCluster(dataDir, true)?.spec ?? { masters: [] });
}

export function rememberSpec(dataDir: string, spec: ClusterSpec): void {
  updateClusterFile(dataDir, (file) => ({ formatVersion: 1, masters: [], ...file, spec, origin: machineFilePath(dataDir) }));
}
