import { splitNodeAndMasterNames, stopNamedMasters } from "../../operations/lifecycle/index.ts";
import { observeLocalCluster, requireClusterFile } from "../../operations/observe/index.ts";
import { CliError, type ExitCode } from "../errors.ts";
import { runOnHollowNodes } from "../nodes/hollow-faults.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { printStartEvents } from "../start-events.ts";
import { disturbServices, recordFault, resolveVictims } from "./chaos-run.ts";
import { forProgress, reportFault } from "./fault-output.ts";
import { chooseAll, resolveName } from "./kill.ts";
import type { LifecycleFlags } from "./lifecycle.ts";

/** Implements `trimast stop`, the counterpart of `trimast start NAME`. A master that is down already is no error. */
export async function stop(requested: readonly string[], flags: LifecycleFlags, out: Out): Promise<ExitCode> {
  if (requested.length === 0)
    throw new CliError("TE0002", "stop needs the name of a master", { fix: "trimast stop m2; to stop the whole cluster: trimast down" });
  const dataDir = resolveNonServiceDataDir(flags.dataDir, process.env);
  const { masters: resolved, services } = await resolveVictims(dataDir, requested);
  if (services.length > 0) return disturbServices(dataDir, { verb: "stop", services }, flags, out);
  const ofNodes = await runOnHollowNodes({ dataDir, names: resolved, action: "stop", output: flags.output }, out);
  if (ofNodes !== undefined) return ofNodes;
  const { nodes, masters } = splitNodeAndMasterNames(dataDir, requireClusterFile(dataDir), resolved);
  if (nodes[0] !== undefined)
    throw new CliError("TE0002", `${nodes[0].name} runs containers, and stop takes only masters and hollow nodes`, {
      fix: `trimast kill ${nodes[0].name}`,
    });
  const before = await observeLocalCluster(dataDir);
  const isDown = (who: string): boolean => before.members.some(({ name, state }) => name === resolveName(before, who) && state === "down");
  const running = chooseAll(
    before,
    masters.filter((who) => !isDown(who)),
  ).map(({ name }) => name);
  if (running.length > 0) {
    await recordFault(dataDir, { verb: "stop", masters: running });
    await stopNamedMasters(dataDir, running, printStartEvents(dataDir, forProgress(out, flags)));
  }
  const names = [...running, ...masters.filter(isDown)];
  const what = `${names.join(", ")} ${names.length === 1 ? "is" : "are"} stopped`;
  return reportFault(
    { action: "stop", masters: names, what, undo: `trimast start ${names.join(" ")}` },
    await observeLocalCluster(dataDir),
    flags,
    out,
  );
}
