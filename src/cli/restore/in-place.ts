import { join } from "node:path";
import { listVolumes } from "../../cluster/directory/index.ts";
import { escapeControls } from "../../lib/base/index.ts";
import { restoreInPlace } from "../../operations/lifecycle/index.ts";
import type { InPlaceOptions, RestoredInPlace } from "../../operations/restore/index.ts";
import { promptForConfirmation } from "../confirm.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { printStartEvents } from "../start-events.ts";
import { ok, warn } from "../style.ts";
import { printWarnings } from "../warnings.ts";

const NEW_CLUSTER_FLAGS = ["config", "masters", "ports", "name"] as const;
type Flags = Readonly<Partial<Record<(typeof NEW_CLUSTER_FLAGS)[number] | "dataDir" | "from", string>>> & { readonly yes?: boolean };

/** Implements `trimast snapshot restore --in-place`. */
export async function runRestoreInPlace(request: Omit<InPlaceOptions, "dataDir">, flags: Flags, out: Out): Promise<ExitCode> {
  const conflicting = NEW_CLUSTER_FLAGS.find((name) => flags[name] !== undefined);
  if (conflicting !== undefined)
    throw new CliError("TE0001", `--${conflicting} cannot be used with --in-place, which keeps the cluster's masters and settings`, {
      fix:
        conflicting === "name" ? "--name means a member here: choose the cluster with --data-dir or TRIMAST_NAME" : "leave one of them out",
    });
  const dataDir = resolveNonServiceDataDir(flags.dataDir, process.env);
  const printStart = printStartEvents(dataDir, out);
  const outcome = await restoreInPlace({
    ...request,
    dataDir,
    from: flags.from,
    confirm: async () => flags.yes === true || confirm(request.file, dataDir),
    report: (event) => (event.kind === "restored" ? printRestored(event.restored, dataDir, out) : printStart(event)),
  });
  if (outcome === "done") return EXIT.done;
  out.print(warn(out.style, "nothing was changed"));
  return EXIT.failed;
}

async function confirm(file: string, dataDir: string): Promise<boolean> {
  const what = `the data of the cluster in ${dataDir} with that of ${file}`;
  if (!process.stdin.isTTY) throw new CliError("TE0205", `--in-place replaces ${what}`, { fix: "repeat the command with --yes" });
  const wayBack = `to be able to return, first run: trimast snapshot save FILE --data-dir ${escapeControls(shellQuote(dataDir))}`;
  return promptForConfirmation(`${wayBack}\nstop the masters, and replace ${escapeControls(what)}?`);
}

function printRestored({ members, formerFolder, volumes, warnings }: RestoredInPlace, dataDir: string, out: Out): void {
  const names = [...members.keys()];
  const [first] = members.values();
  out.print(ok(out.style, `${names.join(", ")} restored at revision ${first?.revision}; addresses and kubeconfigs are unchanged`));
  out.print(
    ok(out.style, `the former data is kept in ${join(dataDir, names.length === 1 ? names.join() : `{${names.join()}}`, formerFolder)}`),
  );
  if (volumes.kind === "restored") out.print(ok(out.style, `restored ${listVolumes(volumes.volumes)}`));
  if (volumes.kind === "missing") out.print(warn(out.style, `not in the backup: the files of ${listVolumes(volumes.volumes)}`));
  printWarnings(warnings, out);
}
