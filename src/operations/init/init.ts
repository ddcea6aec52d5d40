import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { isDeepStrictEqual } from "node:util";
import {
  holdsMemberData,
  MACHINE_FORMAT,
  type MachineFile,
  type MasterSettings,
  masterDirectory,
  readMachineFile,
  replaceFile,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { DEFAULT_STORE, LOOPS, readSettingsFile } from "../../cluster/settings/index.js";
import { readText } from "../../lib/host/text/index.js";
import { MACHINE_LIMITS, masterAt, settingsPath, urlAt, withSettingsFile } from "../../master/machine/index.js";
import { CliError, EXIT, type ExitCode } from "../../cli/errors.js";
import { inDirectory } from "../../cli/hints.js";
import type { Out } from "../../cli/out.js";
import { flagLayer } from "../../cli/settings.js";
import { ok } from "../../cli/style.js";
import { finishFounding, launch, printInvitations } from "../machine/index.js";
import { alreadySetUp, machineDirOf, type PlaceFlags, placeOf, refuseOtherPlace, refuseSettings, refuseTakenPorts, refuseUnfitMachine, refuseUninstalled } from "../machine/index.js";

export interface InitFlags extends PlaceFlags {
  readonly config?: string;
  readonly front?: string;
  readonly tlsSan?: readonly string[];
}

const NEW_CLUSTER: MasterSettings = {
  cluster: { name: "trimast", loops: LOOPS, seccompDefault: true, store: DEFAULT_STORE },
  ports: MACHINE_LIMITS.PORTS,
  tls: { client: { kind: "cluster" }, peer: { kind: "cluster" } },
};

/** Founds a cluster of one master. Repeated, it finishes what was interrupted, and never founds a second one. */
export async function init(flags: InitFlags, out: Out): Promise<ExitCode> {
  const dataDir = machineDirOf(flags);
  const existing = readMachineFile(dataDir);
  const isBegun =
    existing !== undefined && (existing.phase.kind !== "founding" || holdsMemberData(masterDirectory(dataDir, existing.name)));
  const machine = isBegun ? await resume(dataDir, existing, flags) : await begin(dataDir, flags);
  const invitations = machine.phase.kind === "founding" ? await finishFounding(dataDir, machine) : undefined;
  out.print(
    ok(
      out.style,
      `${machine.name} at ${machine.address} ${invitations ? "has founded a cluster" : "is a master already"}   data ${dataDir}`,
    ),
  );
  await launch({ dataDir, machine, wantsUnit: flags.service }, out);
  if (invitations === undefined) out.print(inDirectory("    next: trimast status, or trimast token create", dataDir));
  else printInvitations(dataDir, invitations, out);
  return EXIT.done;
}

async function begin(dataDir: string, flags: InitFlags): Promise<MachineFile> {
  const place = placeOf(flags);
  const settings = { ...NEW_CLUSTER, cluster: { ...NEW_CLUSTER.cluster, ...frontOf(flags), ...flagLayer(flags, ["tlsSan"]) } };
  const text = flags.config === undefined ? undefined : await settingsFileText(flags.config, dataDir);
  const effective = await withSettingsFile(settings, flags.config ?? settingsPath(dataDir));
  if (flags.front !== undefined && (effective.cluster.front !== settings.cluster.front || !effective.cluster.holdFront))
    throw new CliError("TE0002", `--front and ${flags.config} both set the shared address`, { fix: "leave one of them out" });
  if (flags.tlsSan !== undefined && !isDeepStrictEqual(effective.cluster.tlsSan, settings.cluster.tlsSan))
    throw new CliError("TE0002", `--tls-san and ${flags.config} both set tlsSan`, { fix: "leave one of them out" });
  const master = masterAt(effective, place.name, place.address);
  refuseSettings({ ...effective.cluster, masters: [master] });
  await refuseUnfitMachine(dataDir, place, flags);
  await refuseTakenPorts(master);
  const machine = writeMachineFile(dataDir, {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "founding" },
    role: "master",
    ...place,
    settings,
  });
  if (text !== undefined) replaceFile(settingsPath(dataDir), text);
  return machine;
}

export function frontOf(
  { front }: Pick<InitFlags, "front">,
  ports = NEW_CLUSTER.ports,
): Pick<MasterSettings["cluster"], "front" | "holdFront"> {
  if (front === undefined) return {};
  if (isIP(front) === 0)
    throw new CliError("TE0002", `--front ${front}: it is an IP address`, {
      fix: "for a name or a load balancer: spec.front in the settings (--config of init)",
    });
  return { front: urlAt(front, ports.api), holdFront: true };
}

/** The text is copied into each master's data directory, where it must mean the same. */
async function settingsFileText(file: string, dataDir: string): Promise<string> {
  const [here, copied] = [await readSettingsFile(file), await readSettingsFile(file, settingsPath(dataDir))];
  if (isDeepStrictEqual(here, copied)) return readText(file);
  throw new CliError("TE0101", `${file} has relative paths, and is copied to each master`, { fix: "write absolute paths" });
}

async function resume(dataDir: string, machine: MachineFile, flags: InitFlags): Promise<MachineFile> {
  const { phase, role, name, token } = machine;
  if (phase.kind === "recovering") throw new CliError("TE1001", `the recovery of ${name} has not finished`, { fix: "trimast recover" });
  refuseUninstalled(machine);
  if (token !== undefined && token.id !== "" && phase.kind !== "founding")
    throw new CliError("TE1001", `this machine ${phase.kind === "ready" ? "has joined" : "is joining"} a cluster as the ${role} ${name}`);
  refuseOtherPlace(flags, machine);
  if (flags.front !== undefined && frontOf(flags).front !== machine.settings?.cluster.front) throw alreadySetUp(machine, "--front");
  const kept = existsSync(settingsPath(dataDir)) ? readFileSync(settingsPath(dataDir), "utf8") : undefined;
  const hasOtherNames = flags.tlsSan && !isDeepStrictEqual(flagLayer(flags, ["tlsSan"]).tlsSan, machine.settings?.cluster.tlsSan);
  if (hasOtherNames || (flags.config !== undefined && (await settingsFileText(flags.config, dataDir)) !== kept))
    throw new CliError("TE1001", alreadySetUp(machine, hasOtherNames ? "--tls-san" : "--config").message, {
      fix: `edit ${settingsPath(dataDir)} on each master, then: trimast restart --rolling`,
    });
  await refuseUnfitMachine(dataDir, machine, flags);
  return machine;
}
