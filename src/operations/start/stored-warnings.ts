import { type ClusterFile, formatNodeRange, isSchedulerCopy, requestLimitWarning } from "../../cluster/directory/index.ts";
import { readSchedulerWarnings } from "./scheduler-config.ts";

type Cluster = Pick<ClusterFile, "spec" | "addedNodes">;

/**
 * Returns warnings for the CLI to print at startup, about settings that an older version stored but this one would
 * reject as new input. The background processes log them too, but those logs are easily missed.
 */
export async function storedSettingsWarnings(cluster: Cluster): Promise<readonly string[]> {
  const { store, schedulerConfig } = cluster.spec;
  // The data directory keeps a copy of the scheduler's configuration, which is used if the original file is missing.
  const isCopy = schedulerConfig !== undefined && isSchedulerCopy(schedulerConfig);
  // An invalid copy is only a warning here: running masters are unaffected, and a starting one fails with the same
  // error.
  const schedulerWarnings = isCopy ? await readSchedulerWarnings(schedulerConfig).catch((error: Error) => [error.message]) : [];
  return [
    openStoreWarnings(cluster.spec),
    requestLimitWarning(store) ?? [],
    ...schedulerWarnings,
    ...(await stagesWarnings(cluster)),
  ].flat();
}

/** `start`, `restart` and an `up` that finds the cluster running leave the store open, so they repeat the warning. */
export function openStoreWarnings({ storeBindHost, front }: Cluster["spec"]): readonly string[] {
  if (storeBindHost === undefined) return [];
  const rights = front === undefined ? "read and write all keys" : "read and write all keys, and so has every right over the API";
  return [`the store is open on ${storeBindHost}: unless it requires certificates or a login, whoever reaches its ports can ${rights}`];
}

/** Returns warnings about stage files, in which a user defines how pods behave on a group of simulated nodes. */
async function stagesWarnings({ addedNodes: nodeGroups = [] }: Cluster): Promise<readonly string[]> {
  // Only the files that older versions stored are parsed leniently, so only they can have warnings.
  const groups = nodeGroups.filter(({ stages }) => stages.some((file) => !file.isStrict));
  // Return early to avoid loading the node's code.
  if (groups.length === 0) return [];
  const { stagesOf } = await import("../../node/process/index.ts");
  return groups.flatMap((group) => {
    try {
      return stagesOf(group).warnings.map((warning) => `${formatNodeRange(group)}: ${warning}`);
    } catch {
      // The node process will fail with the same error, which the command then reports.
      return [];
    }
  });
}
