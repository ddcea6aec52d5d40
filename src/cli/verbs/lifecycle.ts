import { removeContext } from "../../cluster/context/index.ts";
import { detectClusterKind, listVolumes } from "../../cluster/directory/index.ts";
import { advise } from "../../cluster/settings/index.ts";
import { listVerbsEndedBy } from "../../faults/table/index.ts";
import { escapeControls } from "../../lib/base/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import {
  type DeleteOptions,
  deleteClusterFiles,
  type ResetLosses,
  resetCluster,
  type StartEvent,
  startCluster,
  stopCluster,
} from "../../operations/lifecycle/index.ts";
import { observeLocalCluster } from "../../operations/observe/index.ts";
import { promptForConfirmation } from "../confirm.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import { runOnHollowNodes } from "../nodes/hollow-faults.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { printStartEvents } from "../start-events.ts";
import { ok, warn } from "../style.ts";
import { endFaults, reportRestored, resolveVictims } from "./chaos-run.ts";
import { forProgress, type OutputFlags, printFaultJson } from "./fault-output.ts";

export interface LifecycleFlags extends OutputFlags {
  readonly dataDir?: string;
  readonly all?: boolean;
  readonly rolling?: boolean;
  readonly yes?: boolean;
}

const dataDirIn = (flags: LifecycleFlags): string => resolveNonServiceDataDir(flags.dataDir, process.env);

export async function start(names: readonly string[], flags: LifecycleFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirIn(flags);
  const all = flags.all === true;
  const victims = await resolveVictims(dataDir, names, { isRepair: true });
  // `startCluster` refuses both names and `--all`, and neither of them.
  if (all !== names.length > 0) await endFaults(dataDir, { verbs: listVerbsEndedBy("start"), ...(!all && { victims }) });
  if (victims.services.length > 0 && !all) return reportRestored(dataDir, { action: "start", ...victims }, flags, out);
  const ofNodes =
    all || names.length === 0
      ? undefined
      : await runOnHollowNodes({ dataDir, names: victims.masters, action: "start", output: flags.output }, out);
  if (ofNodes !== undefined) return ofNodes;
  const print = printStartEvents(dataDir, forProgress(out, flags));
  const started = { masters: [] as string[], nodes: [] as string[] };
  const report = (event: StartEvent): void => {
    if (event.kind === "masterStarted") started.masters.push(event.name);
    if (event.kind === "nodeStarted") started.nodes.push(event.name);
    print(event);
  };
  await startCluster({ dataDir, names: all ? names : victims.masters, all, report });
  return flags.output === "json" ? printFaultJson({ action: "start", ...started }, await observeLocalCluster(dataDir), out) : EXIT.done;
}

export async function down(flags: LifecycleFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirIn(flags);
  const stopped = await stopCluster(dataDir, printStartEvents(dataDir, out));
  if (stopped === 0) out.print(ok(out.style, `nothing runs in ${dataDir}`));
  else out.print(ok(out.style, `${stopped} master${stopped === 1 ? "" : "s"} stopped, data kept in ${dataDir}`));
  out.print(addDataDirToHint(`    next: ${advise("needsStart", detectClusterKind(dataDir))}`, dataDir));
  return EXIT.done;
}

export async function reset(flags: LifecycleFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirIn(flags);
  const result = await resetCluster({
    dataDir,
    confirm: async (losses) => flags.yes === true || confirmed(dataDir, losses),
    removeContext: () => removeContextOrWarn(dataDir, out),
  });
  if (result.kind === "noCluster") {
    out.print(ok(out.style, `no Trimast data in ${dataDir}`));
    return EXIT.done;
  }
  if (result.kind === "declined") {
    out.print(warn(out.style, "nothing was deleted"));
    return EXIT.failed;
  }
  const { stoppedMasterCount, losses, keptFiles } = result;
  const how = stoppedMasterCount > 0 ? ` (${stoppedMasterCount} master${stoppedMasterCount === 1 ? "" : "s"} stopped)` : "";
  out.print(ok(out.style, describeDeletion(`${dataDir}${how}`, keptFiles)));
  for (const loss of describeLosses(losses)) out.print(ok(out.style, `deleted ${loss}`));
  out.print(addDataDirToHint("    next: trimast up", dataDir));
  return EXIT.done;
}

/** Call this after all processes of the directory have ended. */
export async function deleteCluster(
  dataDir: string,
  files: Pick<DeleteOptions, "masterNames" | "fileToDeleteLast">,
  out: Out,
): Promise<void> {
  const kept = await deleteClusterFiles({ dataDir, ...files, removeContext: () => removeContextOrWarn(dataDir, out) });
  out.print(ok(out.style, describeDeletion(dataDir, kept)));
}

const describeDeletion = (what: string, kept: readonly string[]): string =>
  kept.length === 0 ? `deleted ${what}` : `deleted the cluster in ${what}; kept what is not Trimast's: ${kept.join(", ")}`;

async function removeContextOrWarn(dataDir: string, out: Out): Promise<void> {
  for (const { why, fix } of await removeContext(dataDir))
    out.complain(warn(out.errorStyle, `the context for kubectl may be left: ${why}\n    fix:  ${fix}`));
}

const describeLosses = ({ volumes, backupCount }: ResetLosses): readonly string[] => [
  ...(volumes.length > 0 ? [listVolumes(volumes)] : []),
  ...(backupCount > 0 ? [pluralize(backupCount, "automatic backup")] : []),
];

async function confirmed(dataDir: string, losses: ResetLosses): Promise<boolean> {
  const named = describeLosses(losses);
  const what = named.length === 0 ? dataDir : `${dataDir}, with ${named.join(", and ")}`;
  if (!process.stdin.isTTY) throw new CliError("TE0205", `reset deletes everything in ${what}`, { fix: "trimast reset --yes" });
  return promptForConfirmation(`delete everything in ${escapeControls(what)}?`);
}
