import { withCommandLock } from "../../cluster/directory/index.js";
import { throwIfInOtherContainer } from "../../cluster/lock/index.js";
import { stopMasters } from "../../cluster/members/index.js";
import type { Report, Warning } from "../base/index.js";
import { requireClusterFile, throwIfCopyOfRunningCluster } from "../observe/index.js";
import { wrapMasterError } from "./master-errors.js";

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
