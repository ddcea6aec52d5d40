import { isAnyMasterUp, verdictOf } from "../../cluster/members/index.ts";
import { dashboardLink } from "../../cluster/processes/index.ts";
import { fixFor } from "../../cluster/settings/index.ts";
import { observeLocalCluster, requireClusterFile } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { warn } from "../style.ts";
import { openInBrowser } from "../terminal/index.ts";

export interface DashboardFlags {
  readonly dataDir?: string;
  readonly open?: boolean;
}

/** Prints a link that opens the dashboard, once. */
export async function dashboard(flags: DashboardFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const { spec } = requireClusterFile(dataDir);
  if (spec.masters.every(({ apiUrl }) => apiUrl === undefined))
    throw new CliError("TE0505", "this cluster has no dashboard, because its masters serve no API", { fix: fixFor("storeOnly") });
  const link = dashboardLink(dataDir);
  if (link === undefined) throw new CliError("TE0505", "this cluster has no dashboard");
  const view = await observeLocalCluster(dataDir);
  if (!isAnyMasterUp(view)) throw new CliError("TE0201", `no master runs in ${dataDir}`, { fix: fixFor("mastersDown") });
  if (verdictOf(view) !== "quorum")
    out.complain(warn(out.errorStyle, addDataDirToHint("this link works only once the quorum is back   details: trimast status", dataDir)));
  out.print(link);
  if (flags.open) await openInBrowser(link, dataDir);
  return EXIT.done;
}
