import { resolve } from "node:path";
import { getClusterNameOfDirectory, MasterFailed, masterDirectory } from "../../cluster/directory/index.ts";
import { ignoresHangup } from "../../lib/host/start/index.ts";
import { type UpEvent, type UpPlan, upCluster } from "../../operations/up/index.ts";
import { CliError, EXIT, type ExitCode, toCliError } from "../errors.ts";
import { shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { checkFlags, readUpSettings, type UpFlags } from "./flags.ts";
import { bindKeys } from "./hot-keys.ts";
import { printUpEvent } from "./print.ts";
import { createReport } from "./report.ts";

/** A program that runs `up` in its own process, and stops it through `signal` instead of an OS signal. */
export interface UpOwner {
  readonly signal: AbortSignal;
  /** Called when the masters serve. `nodes` settles when the nodes have joined. */
  joined(nodes: Promise<void>): void;
}

/** Starts every master and stays with them; with --detach it leaves when they are ready. */
export async function up(typed: UpFlags, out: Out, owner?: UpOwner): Promise<ExitCode> {
  checkFlags(typed);
  const dataDir = resolveNonServiceDataDir(typed.dataDir, process.env);
  // Clusters with names run side by side.
  const flags = getClusterNameOfDirectory(dataDir) === undefined ? typed : { ...typed, ports: "auto" };
  const report = createReport(out, { json: flags.json === true, dataDir });
  const stopSignals = ["SIGINT", "SIGTERM", ...(ignoresHangup() ? [] : ["SIGHUP"])];
  let plan: UpPlan | undefined;
  const onEvent = (event: UpEvent): void => {
    switch (event.kind) {
      case "planned":
        plan = event.plan;
        return;
      case "stoppable":
        if (owner === undefined) for (const name of stopSignals) process.on(name, () => event.stop("interrupted"));
        return;
      case "supervising":
        owner?.joined(event.nodes);
        if (!flags.json) bindKeys({ supervisor: event.supervisor, plan: event.plan, out, report, quit: () => event.stop("done") });
        return;
      default:
        printUpEvent(event, { dataDir, flags, out, report });
    }
  };
  if (flags.from !== undefined)
    for (const text of await (await import("./from-backup.ts")).createFromBackup(flags.from, dataDir, flags))
      onEvent({ kind: "warning", text });
  const outcome = await upCluster({
    dataDir,
    settings: readUpSettings(flags),
    attached: flags.detach !== true,
    restart: flags.restart === true,
    addsContext: flags.context !== false,
    signal: owner?.signal,
    report: onEvent,
  }).catch((error: unknown) => {
    throw error instanceof MasterFailed && plan !== undefined ? explain(error, plan) : error;
  });
  return EXIT[outcome];
}

function explain(error: MasterFailed, plan: UpPlan): CliError {
  const cliError = toCliError(error);
  if (error.failure.refusal !== undefined) return cliError;
  const log = resolve(plan.dataDir, "logs", `${error.master}.log`);
  if (cliError.code === "TE0301") return cliError;
  if (cliError.code === "TE0105") return new CliError("TE0105", `${masterDirectory(plan.dataDir, error.master)}: ${error.failure.message}`);
  const alone = cliError.code === "TE0108" && plan.spec.masters.length === 1;
  const fix = alone ? fixAlone(plan.dataDir) : cliError.fix;
  return new CliError(cliError.code, `${error.message}\nlog: ${log}`, { fix });
}

/** For a cluster with one master, which has the only copy of the data. */
const fixAlone = (dataDir: string): string =>
  `restore the last backup: trimast snapshot restore FILE --data-dir NEW --from ${shellQuote(dataDir)}; keep ${shellQuote(dataDir)} until it runs`;
