import { withCommandLock } from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { stopMasters } from "../../cluster/members/index.ts";
import type { Report, Warning } from "../base/index.ts";
import { requireClusterFile, throwIfCopyOfRunningCluster } from "../observe/index.ts";
import { wrapMasterError } from "./master-errors.ts";

/** Implements `trimast stop`: it takes the named masters through a planned stop, and leaves them down. */
export async function stopNamedMasters(dataDir: string, names: readonly string[], report: Report<Warning>): Promise<void> {
  throwIfCopyOfRunningCluster(dataDir);
  const stop = async (): Promise<void> => {
    const file = requireClusterFile(dataDir);
    await throwIfInOtherContainer(dataDir, file);
    await stopMasters(dataDir, file, names);
  };
  await wrapMasterError(dataDir, withCommandLock(dataDir, stop, report));
}
