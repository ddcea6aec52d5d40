import type { ControlRoutes, MasterProgram, SuccessorResponse } from "../../cluster/control/index.ts";
import { borrowSocket, startDetachedSupervisor } from "../../cluster/processes/index.ts";
import type { MasterArguments } from "../../cluster/settings/index.ts";

/** Returns the control route with which a master that has the shared socket replaces a missing supervisor. */
export function supervisorRoutes({ clusterDir, dashboardFd }: MasterArguments, frontFd: () => number | undefined): ControlRoutes {
  return {
    "POST /supervisor": async (program): Promise<SuccessorResponse> => {
      const front = borrowSocket(frontFd());
      if (clusterDir === undefined || front === undefined) return { hasSocket: false };
      await startDetachedSupervisor(clusterDir, { front, dashboard: borrowSocket(dashboardFd) }, program as MasterProgram);
      return { hasSocket: true };
    },
  };
}
