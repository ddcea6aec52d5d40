import type { ControlRoutes, MasterProgram, StartOthersAnswer, StartRequest, SuccessorResponse } from "../../cluster/control/index.js";
import { MasterFailed, readClusterFile } from "../../cluster/directory/index.js";
import { borrowSocket, killDetachedSupervisor, startDetachedSupervisor } from "../../cluster/processes/index.js";
import type { MasterArguments } from "../../cluster/settings/index.js";

/** Returns the control routes with which a master that has the shared socket stands in for a missing supervisor. */
export function supervisorRoutes({ clusterDir, dashboardFd }: MasterArguments, frontFd: () => number | undefined): ControlRoutes {
  return {
    "POST /supervisor": async (program): Promise<SuccessorResponse> => {
      const front = borrowSocket(frontFd());
      if (clusterDir === undefined || front === undefined) return { hasSocket: false };
      await startDetachedSupervisor(clusterDir, { front, dashboard: borrowSocket(dashboardFd) }, program as MasterProgram);
      return { hasSocket: true };
    },
    "POST /start": async (request) => {
      if (clusterDir === undefined || frontFd() === undefined) throw new Error("this master has no socket to share");
      return forwardStart(clusterDir, request as StartRequest);
    },
  };
}

/**
 * Call this when all masters stop. The `restart` of release 0.7.0 binds the shared address immediately afterwards, before the supervisor
 * would have noticed that it is alone.
 */
export async function endSupervisor({ clusterDir }: MasterArguments): Promise<void> {
  if (clusterDir !== undefined) await killDetachedSupervisor(readClusterFile(clusterDir));
}

/** The commands of release 0.7.0 and earlier send start requests to a master, not to a detached supervisor. A rollback relies on this. */
async function forwardStart(dataDir: string, { names, spec, program }: StartRequest): Promise<StartOthersAnswer> {
  const file = readClusterFile(dataDir);
  if (file === undefined) throw new Error(`no cluster in ${dataDir}`);
  const { MasterStuck, startMasters } = await import("../../cluster/members/index.js");
  try {
    await startMasters(dataDir, { file, spec }, names, { program: { ...program, inheritsSockets: true } });
  } catch (error) {
    if (error instanceof MasterFailed) return { failed: { master: error.master, failure: error.failure } };
    // After a refusal the command would start the masters a second time. It finds out by itself that they are stuck.
    if (!(error instanceof MasterStuck)) throw error;
  }
  return {};
}
