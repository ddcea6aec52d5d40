import { MACHINE_DIRECTORY } from "../../cluster/directory/index.ts";
import { type ClusterView, clusterMembers } from "../../cluster/members/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import type { Warning } from "../../operations/base/index.ts";
import { type LaunchEvent, MasterStartError } from "../../operations/machine/index.ts";
import { SYSTEMD_UNIT_NAME, unitWarnings } from "../../operations/service/index.ts";
import type { JoinCommand } from "../../operations/tokens/index.ts";
import { addNpxIfNeeded } from "../hints.ts";
import type { Out } from "../out.ts";
import { kubeconfigExportCommand } from "../platform.ts";
import { quorumLines } from "../printers.ts";
import { ok, warn } from "../style.ts";
import { toMasterStartCliError } from "../verbs/master.ts";
import { printWarnings } from "../warnings.ts";

// Prints the output that `trimast init`, `join`, `recover` and `remove` share. These commands manage the machines of a
// multi-machine cluster.

const dataDirFlag = (dataDir: string): string => (dataDir === MACHINE_DIRECTORY ? "" : ` --data-dir ${shellQuote(dataDir)}`);

/** Prints the events that `init`, `join` and `recover` have in common. */
export function printSetupEvent(event: Warning | LaunchEvent, dataDir: string, out: Out): void {
  switch (event.kind) {
    case "warning":
      return printWarnings([event.text], out);
    case "unitStarted":
      out.print(ok(out.style, `${SYSTEMD_UNIT_NAME} is running, and will start at boot`));
      return printWarnings(unitWarnings(process.execPath, process.env), out);
    case "manualStartNeeded": {
      const hint = `run this command under a service manager that restarts it whenever it exits: trimast serve${dataDirFlag(dataDir)}`;
      return out.print(warn(out.style, addNpxIfNeeded(hint)));
    }
    case "ready":
      // For example, "master m1 is ready" or "node m1 is ready".
      return out.print(ok(out.style, `${event.part} ${event.name} is ready`));
  }
}

export function printJoinCommands(dataDir: string, joinCommands: readonly JoinCommand[], out: Out): void {
  const createTokenCommand = `${addNpxIfNeeded("trimast token create")}${dataDirFlag(dataDir)}`;
  out.print(
    `\n  Run one of these commands on each additional master. Each can be used once, within an hour.\n  To get another command, run \`${createTokenCommand}\`. Add --worker to join a worker.\n`,
  );
  for (const { command } of joinCommands) out.print(`    ${command}\n`);
  out.print(`  For kubectl here: ${kubeconfigExportCommand(kubeconfigPath(dataDir))}`);
}

/** Prints how many master failures the cluster tolerates, and which masters are non-voting learners. */
export function printVoters(view: ClusterView, out: Out): void {
  for (const line of quorumLines(out.style, view)) out.print(line);
  // As in etcd, a member that was added but has never started has an empty name.
  const learners = (clusterMembers(view.members) ?? []).filter((m) => m.isLearner && m.name !== "").map((m) => m.name);
  if (learners.length > 0) out.print(`    non-voting, because an even number of voters adds no fault tolerance: ${learners.join(", ")}`);
}

/** Rethrows an operation's error. If a master failed to start, the error gets the code of the underlying cause. */
export async function rethrowStartError(error: unknown): Promise<never> {
  throw error instanceof MasterStartError ? await toMasterStartCliError(error.master, error.cause) : error;
}
