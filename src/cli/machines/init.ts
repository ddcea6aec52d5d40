import { type InitEvent, initMachine } from "../../operations/init/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { readSettingFlags } from "../settings.ts";
import { ok } from "../style.ts";
import { type MachineSetupFlags, readMachineSetupFlags } from "./flags.ts";
import { printJoinCommands, printSetupEvent, rethrowStartError } from "./print.ts";

export interface InitFlags extends MachineSetupFlags {
  readonly config?: string;
  /** The value of --front: a virtual IP address for the API, which one healthy master (control-plane machine) holds at a time. */
  readonly front?: string;
  readonly tlsSan?: readonly string[];
}

/**
 * Implements `trimast init`, which creates a new cluster with this machine as its first master, and prints the `trimast
 * join` commands for further masters.
 */
export async function init(flags: InitFlags, out: Out): Promise<ExitCode> {
  const setup = readMachineSetupFlags(flags);
  const { dataDir } = setup;
  const { tlsSan } = readSettingFlags(flags, ["tlsSan"]);
  const options = { ...setup, config: flags.config, front: flags.front, tlsSan };
  const joinCommands = await initMachine(options, (event) => printEvent(event, dataDir, out)).catch(rethrowStartError);
  // There are no join commands if this machine had already been initialized.
  if (joinCommands === undefined) out.print(addDataDirToHint("    next: trimast status, or trimast token create", dataDir));
  else printJoinCommands(dataDir, joinCommands, out);
  return EXIT.done;
}

function printEvent(event: InitEvent, dataDir: string, out: Out): void {
  if (!("machine" in event)) return printSetupEvent(event, dataDir, out);
  const status = event.kind === "clusterCreated" ? "has created a cluster" : "is a master already";
  out.print(ok(out.style, `${event.machine.name} at ${event.machine.address} ${status}   data ${dataDir}`));
}
