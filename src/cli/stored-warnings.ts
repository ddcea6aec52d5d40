import { type ClusterFile, isSchedulerCopy, rangeText, requestLimitWarning } from "../cluster/directory/index.js";
import type { Out } from "./out.js";
import { schedulerNotes } from "./scheduler-config.js";
import { warn } from "./style.js";

type Cluster = Pick<ClusterFile, "spec" | "addedNodes">;

export function warnAll(warnings: readonly (string | undefined)[], out: Out): void {
  for (const warning of warnings) if (warning !== undefined) out.complain(warn(out.errorStyle, warning));
}

/** Names what an earlier release stored and this one would refuse as new input. The processes log it too, where few people look. */
export async function warnOfStored(cluster: Cluster, out: Out): Promise<void> {
  const { store, schedulerConfig } = cluster.spec;
  const isCopy = schedulerConfig !== undefined && isSchedulerCopy(schedulerConfig);
  // A master that cannot read it fails with the same error; one that runs is not affected.
  const ofScheduler = isCopy ? await schedulerNotes(schedulerConfig).catch((error: Error) => [error.message]) : [];
  warnAll([requestLimitWarning(store), ...ofScheduler, ...(await stagesWarnings(cluster))], out);
}

async function stagesWarnings({ addedNodes = [] }: Cluster): Promise<readonly string[]> {
  const groups = addedNodes.filter(({ stages }) => stages.some((file) => !file.isStrict));
  // Most starts need not load a node's code.
  if (groups.length === 0) return [];
  const { stagesOf } = await import("../node/process/index.js");
  return groups.flatMap((group) => {
    try {
      return stagesOf(group).warnings.map((warning) => `${rangeText(group)}: ${warning}`);
    } catch {
      // The nodes' process ends with this error, and the command reports that.
      return [];
    }
  });
}
