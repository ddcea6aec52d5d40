// If some masters are already running, `up` starts the others and reports the cluster's state.
import { detectClusterKind, findLiveSupervisor } from "../../cluster/directory/index.js";
import { type ClusterView, hasQuorum, isHealthy, pollUntil } from "../../cluster/members/index.js";
import { startCluster } from "../../operations/lifecycle/index.js";
import { observeLocalCluster } from "../../operations/observe/index.js";
import { toCliError } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import { API_POLL_MS, WAIT_TIMEOUT_MS } from "../limits.js";
import { errorText, type Out } from "../out.js";
import { quorumLines } from "../printers.js";
import { printStartEvents } from "../start-events.js";
import { ok, type Style, warn } from "../style.js";

/** A master that cannot start is reported, but is no reason to fail while the others serve. */
export async function startDownMasters(dataDir: string, out: Out): Promise<void> {
  const { members } = await observeLocalCluster(dataDir);
  const names = members.filter(({ state }) => state === "down").map(({ name }) => name);
  // Masters that were started by hand or by a service manager are started again in the same way.
  if (names.length === 0 || detectClusterKind(dataDir) !== "up") return;
  out.print(`    starting ${names.join(", ")}, and waiting for a leader`);
  const print = printStartEvents(dataDir, out);
  await startCluster({ dataDir, names, all: false, report: (event) => (event.kind === "startsDone" ? undefined : print(event)) }).catch(
    (error: unknown) => out.complain(errorText(out.errorStyle, toCliError(error), ["up", "--data-dir", dataDir])),
  );
}

/** Waits while masters are starting or electing a leader. */
export async function observeSettled(dataDir: string): Promise<ClusterView> {
  const look = async (): Promise<ClusterView | undefined> => {
    const view = await observeLocalCluster(dataDir);
    const isStarting = view.members.some(({ state, process }) => state === "unreachable" && process !== undefined);
    return view.quorum.leader === null && (isStarting || hasQuorum(view.quorum)) ? undefined : view;
  };
  return (await pollUntil(WAIT_TIMEOUT_MS, look, API_POLL_MS)) ?? observeLocalCluster(dataDir);
}

export function alreadyRunningText(style: Style, view: ClusterView): string {
  const { up, members, leader } = view.quorum;
  const supervisor = findLiveSupervisor(view.file);
  const summary = `already running in ${view.dataDir}: ${up} of ${members} masters up, leader ${leader ?? "none"}${supervisor ? ` (up: pid ${supervisor.pid})` : ""}`;
  const state = isHealthy(view) ? [ok(style, summary)] : [warn(style, summary), ...quorumLines(style, view)];
  return [...state, addDataDirToHint("    next: trimast status      trimast down", view.dataDir)].join("\n");
}
