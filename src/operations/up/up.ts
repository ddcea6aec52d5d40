import {
  type ClusterFile,
  claimName,
  findLiveSupervisor,
  formatNodeRange,
  listLiveMasters,
  MasterFailed,
  readClusterFile,
  throwIfDataLost,
  type Unlock,
  updateClusterFile,
  withCommandLock,
} from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { findRegroupedNode, forgetNodeGroups, killDetachedSupervisor } from "../../cluster/processes/index.ts";
import { OperationError } from "../base/index.ts";
import { settleInterruptedRestore } from "../lifecycle/index.ts";
import {
  prepareUndo,
  readSchedulerWarnings,
  readStoredCluster,
  storedSettingsWarnings,
  syncSchedulerConfigCopy,
  throwIfDiskFull,
  throwIfUnrelatedFiles,
} from "../start/index.ts";
import { launchCluster } from "./launch.ts";
import type { UpOptions, UpOutcome } from "./options.ts";
import { assertPortsAvailable, planUp, type UpPlan } from "./plan.ts";
import { completeRunningCluster } from "./running.ts";

/** Implements `trimast up`: it creates or starts the directory's cluster, or starts what is down if the cluster is already running. */
export async function upCluster(options: UpOptions): Promise<UpOutcome> {
  const { dataDir, settings } = options;
  const startOrComplete = async (unlock: Unlock): Promise<UpOutcome> => {
    await settleInterruptedRestore(dataDir, options.report);
    const before = readStoredCluster(dataDir, settings.specifiesMasters);
    await throwIfInOtherContainer(dataDir, before);
    const isRunning = before !== undefined && (findLiveSupervisor(before) !== undefined || listLiveMasters(before).length > 0);
    if (!isRunning) return startStoppedCluster(before, options, unlock);
    unlock();
    return completeRunningCluster(before, options);
  };
  return withCommandLock(dataDir, startOrComplete, options.report);
}

async function startStoppedCluster(before: ClusterFile | undefined, options: UpOptions, unlock: Unlock): Promise<UpOutcome> {
  const { dataDir, settings, report } = options;
  // A paused supervisor outlives its masters, and still holds the API's port.
  await killDetachedSupervisor(before);
  throwIfDiskFull(dataDir);
  const planned = await planUp(dataDir, before, settings);
  if (before === undefined) throwIfUnrelatedFiles(dataDir, planned.spec);
  else throwIfNodesRegrouped(before, planned);
  throwIfDataLost(
    dataDir,
    planned.spec,
    planned.spec.masters.map((m) => m.name),
  );
  await assertPortsAvailable(planned, before);
  const plan = {
    ...planned,
    spec: await syncSchedulerConfigCopy(dataDir, { ...planned.spec, name: claimName(dataDir, planned.spec.name) }),
  };
  if (plan.origins.nodes === "flag") onlyThese(plan, options);
  await warnOfSettings(plan, options);
  const undo = before === undefined ? prepareUndo(dataDir, plan.spec) : undefined;
  report({ kind: "planned", plan });
  return launchCluster(plan, options, unlock).catch((error: unknown) => {
    // What such a start wrote would keep the right configuration out.
    if (error instanceof MasterFailed && error.failure.refusal === undefined && error.failure.code === "wrongDirectory") undo?.();
    throw error;
  });
}

function throwIfNodesRegrouped(before: ClusterFile, { spec, origins }: UpPlan): void {
  // `--nodes` drops the nodes that were added, which frees their numbers.
  const change = findRegroupedNode(before, { spec, addedNodes: origins.nodes === "flag" ? [] : (before.addedNodes ?? []) });
  if (change === undefined) return;
  throw new OperationError("wrongSettings", `these settings would renumber the hollow nodes under their pods: ${change}`, {
    fix: "keep the counts before the last group as they were; then add nodes with trimast node add, or remove one with trimast remove",
  });
}

async function warnOfSettings({ dataDir, spec, warnings }: UpPlan, { report }: UpOptions): Promise<void> {
  const { schedulerConfig, ...others } = spec;
  for (const text of [...warnings, ...(await readSchedulerWarnings(schedulerConfig))]) report({ kind: "warning", text });
  const addedNodes = readClusterFile(dataDir)?.addedNodes ?? [];
  for (const text of await storedSettingsWarnings({ spec: others, addedNodes })) report({ kind: "warning", text });
}

/** --nodes says how many there are: scripts that add others after each start must not find those of the last time too. */
function onlyThese({ dataDir, spec }: UpPlan, { report }: UpOptions): void {
  if (readClusterFile(dataDir)?.removedNodes !== undefined) updateClusterFile(dataDir, (file) => file && { ...file, removedNodes: [] });
  for (const group of forgetNodeGroups(dataDir))
    report({ kind: "warning", text: `${formatNodeRange(group)} do not come back: --nodes ${spec.nodes ?? 0} names all that start` });
}
