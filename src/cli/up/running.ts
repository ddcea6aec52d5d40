import { detectClusterKind, findLiveSupervisor } from "../../cluster/directory/index.ts";
import { type ClusterView, findApiProblems, isHealthy } from "../../cluster/members/index.ts";
import { addDataDirToHint } from "../hints.ts";
import { describeUp, quorumLines } from "../printers.ts";
import { ok, type Style, warn } from "../style.ts";

export function alreadyRunningText(style: Style, view: ClusterView): string {
  const { up, members, leader } = view.quorum;
  const supervisor = findLiveSupervisor(view.file);
  const summary = `already running in ${view.dataDir}: ${up} of ${members} masters ${describeUp(view)}, leader ${leader ?? "none"}${supervisor ? ` (up: pid ${supervisor.pid})` : ""}`;
  const state =
    isHealthy(view) && findApiProblems(view, detectClusterKind(view.dataDir)).length === 0
      ? [ok(style, summary)]
      : [warn(style, summary), ...quorumLines(style, view)];
  return [...state, addDataDirToHint("    next: trimast status      trimast down", view.dataDir)].join("\n");
}
