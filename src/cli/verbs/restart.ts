import { type RestartEvent, restartCluster } from "../../operations/restart/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { restartHollowNodes } from "../nodes/hollow-faults.ts";
import type { Out } from "../out.ts";
import { quorumLines } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";
import { printStartEvents } from "../start-events.ts";
import { ok } from "../style.ts";
import type { LifecycleFlags } from "./lifecycle.ts";

/**
 * Implements `trimast restart`, which restarts the named masters (control-plane processes). Without names, it restarts all
 * of the cluster's processes on this machine, but leaves containers running. With `--rolling` it restarts them one at a time.
 */
export async function restart(names: readonly string[], { rolling = false, ...flags }: LifecycleFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const ofNodes = await restartHollowNodes(dataDir, names, rolling, out);
  if (ofNodes !== undefined) return ofNodes;
  await restartCluster({ dataDir, names, rolling, report: (event) => printEvent(event, dataDir, out) });
  return EXIT.done;
}

function printEvent(event: RestartEvent, dataDir: string, out: Out): void {
  if (event.kind === "restarted") {
    const versionNote = event.version === null ? "" : `, and runs ${event.version}`;
    out.print(ok(out.style, `${event.name} restarted${versionNote}   ${Math.round(event.tookMs)} ms`));
  } else if (event.kind === "restartsDone") {
    for (const line of quorumLines(out.style, event.view)) out.print(line);
  } else printStartEvents(dataDir, out)(event);
}
