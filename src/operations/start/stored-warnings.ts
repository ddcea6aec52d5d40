import { type ClusterFile, isSchedulerCopy, rangeText, requestLimitWarning } from "../../cluster/directory/index.js";
import { readSchedulerWarnings } from "./scheduler-config.js";

type Cluster = Pick<ClusterFile, "spec" | "addedNodes">;

/**
 * Returns warnings for the CLI to print at a start, about settings that an earlier release stored but this one would
 * reject as new input. The processes log them too, but few people read those logs.
 */
export async function storedSettingsWarnings(cluster: Cluster): Promise<readonly string[]> {
  const { store, schedulerConfig } = cluster.spec;
  const isCopy = schedulerConfig !== undefined && isSchedulerCopy(schedulerConfig);
  // A master that cannot read it fails with the same error; one that runs is not affected.
  const schedulerWarnings = isCopy ? await readSchedulerWarnings(schedulerConfig).catch((error: Error) => [error.message]) : [];
  return [requestLimitWarning(store) ?? [], ...schedulerWarnings, ...(await stagesWarnings(cluster))].flat();
}

/**
 * Stages are a user's rules for how pods behave on simulated nodes. Files from earlier releases are parsed leniently,
 * with warnings.
 */
async function stagesWarnings({ addedNodes = [] }: Cluster): Promise<readonly string[]> {
  const groups = addedNodes.filter(({ stages }) => stages.some((file) => !file.isStrict));
  // Most starts need not load a node's code.
  if (groups.length === 0) return [];
  const { stagesOf } = await import("../../node/process/index.js");
  return groups.flatMap((group) => {
    try {
      return stagesOf(group).warnings.map((warning) => `${rangeText(group)}: ${warning}`);
    } catch {
      // The nodes' process ends with this error, and the command reports that.
      return [];
    }
  });
}
