import { verdictOf } from "../../cluster/members/index.js";
import { dashboardLink } from "../../cluster/processes/index.js";
import { fixFor } from "../../cluster/settings/index.js";
import { observeLocalCluster, requireClusterFile } from "../../operations/observe/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { warn } from "../style.js";
import { openInBrowser } from "../terminal/index.js";

export interface DashboardFlags {
  readonly dataDir?: string;
  readonly open?: boolean;
}

/** Prints a link that opens the dashboard, once. */
export async function dashboard(flags: DashboardFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  requireClusterFile(dataDir);
  const link = dashboardLink(dataDir);
  if (link === undefined) throw new CliError("TE0505", "this cluster has no dashboard");
  const view = await observeLocalCluster(dataDir);
  if (view.quorum.up === 0) throw new CliError("TE0201", `no master runs in ${dataDir}`, { fix: fixFor("mastersDown") });
  if (verdictOf(view) !== "quorum")
    out.complain(warn(out.errorStyle, addDataDirToHint("this link works only once the quorum is back   details: trimast status", dataDir)));
  out.print(link);
  if (flags.open) openInBrowser(link, dataDir);
  return EXIT.done;
}
