import { type ClusterFile, claimName, detectClusterKind } from "../../cluster/directory/index.ts";
import { type ClusterView, createDeadlockCheck, hasQuorum, pollUntil, restoreSupervisor, verdictOf } from "../../cluster/members/index.ts";
import { startCluster } from "../lifecycle/index.ts";
import { observeLocalCluster } from "../observe/index.ts";
import { openStoreWarnings } from "../start/index.ts";
import { contextFor } from "./context.ts";
import type { UpOptions, UpOutcome } from "./options.ts";
import { findPendingSettings } from "./plan.ts";
import { changeNumber, startMissing } from "./running-nodes.ts";

const SETTLE_MS_MAX = 30_000;
const SETTLE_POLL_MS = 50;

/** Starts the masters and nodes of a running cluster that are down, and reports its state. */
export async function completeRunningCluster(file: ClusterFile, options: UpOptions): Promise<UpOutcome> {
  const { dataDir, settings, report } = options;
  await contextFor({ dataDir, spec: { ...file.spec, name: claimName(dataDir, file.spec.name) } }, options);
  await reportPendingSettings(file, options);
  await restoreSupervisor(dataDir, report);
  await startDownMasters(file, options);
  const hasLostQuorum = isOutage(await observeSettled(dataDir));
  if (!hasLostQuorum) await changeNumber(dataDir, file, settings.overrides.containerNodes, report);
  const hasNodes = !hasLostQuorum && (await startMissing(dataDir, report));
  report({ kind: "foundRunning", view: await observeLocalCluster(dataDir) });
  if (hasLostQuorum) return "quorumLost";
  return hasNodes ? "done" : "notReady";
}

/** Judges a cluster that has had time for an election. Masters on other machines may have a leader that is unknown here. */
export const isOutage = (settled: ClusterView): boolean => settled.quorum.leader === null && verdictOf(settled) !== "unknown";

async function reportPendingSettings(file: ClusterFile, { settings, report }: UpOptions): Promise<void> {
  try {
    const names = await findPendingSettings(file, settings);
    if (names.length > 0) report({ kind: "settingsPending", names });
  } catch (error) {
    report({ kind: "settingsRefused", error });
  }
}

/** A master that cannot start is reported, but is no reason to fail while the others serve. */
async function startDownMasters({ spec }: ClusterFile, { dataDir, report }: UpOptions): Promise<void> {
  const { members } = await observeLocalCluster(dataDir);
  const names = members.filter(({ state }) => state === "down").map(({ name }) => name);
  // Masters that were started by hand or by a service manager are started again in the same way.
  if (names.length === 0 || detectClusterKind(dataDir) !== "up") {
    // Otherwise `startCluster` reports this.
    for (const text of openStoreWarnings(spec)) report({ kind: "warning", text });
    return;
  }
  report({ kind: "startingMasters", names });
  await startCluster({ dataDir, names, all: false, report: (event) => (event.kind === "startsDone" ? undefined : report(event)) }).catch(
    (error: unknown) => report({ kind: "startFailed", error }),
  );
}

/** Waits while masters are starting or electing a leader. */
async function observeSettled(dataDir: string): Promise<ClusterView> {
  const isDeadlocked = createDeadlockCheck();
  const look = async (): Promise<ClusterView | undefined> => {
    const view = await observeLocalCluster(dataDir);
    if (view.members.some(({ isStarting }) => isStarting)) return undefined;
    const isSilent = view.members.some(({ state, process }) => state === "unreachable" && process !== undefined);
    const mayElect = !isDeadlocked(view) && hasQuorum(view.quorum);
    return view.quorum.leader === null && (isSilent || mayElect) ? undefined : view;
  };
  return (await pollUntil(SETTLE_MS_MAX, look, SETTLE_POLL_MS)) ?? observeLocalCluster(dataDir);
}
