import { detectClusterKind, isMachineDirectory, isNetworkedCluster } from "../../cluster/directory/index.ts";
import { type ClusterView, type MemberView, STATUS_TIMEOUT_MS } from "../../cluster/members/index.ts";
import { advise } from "../../cluster/settings/index.ts";
import { GRPC } from "../../store/etcd/api/index.ts";
import { RemoteAdmin, RemoteError } from "../../store/etcd/rpc/client/index.ts";
import { OperationError } from "../base/index.ts";
import { requireClusterFile } from "../observe/index.ts";
import { clusterClientOptions } from "../store-tls/index.ts";

// A master (control-plane process) that runs under a service manager such as systemd must be restarted through it, or there would be
// two processes for one master. `trimast restart` therefore only asks such a master to exit, and its service starts it again.

const RESTART_REQUEST_TIMEOUT_MS = 5 * STATUS_TIMEOUT_MS;

/** Returns whether a service manager runs the cluster's masters. */
export function isRunByServices(dataDir: string, { file, members }: ClusterView): boolean {
  const isSetUpByInitOrJoin = isMachineDirectory(dataDir);
  if (isSetUpByInitOrJoin) return true;
  const isLoopbackOnly = !isNetworkedCluster(file.spec);
  if (isLoopbackOnly) return false;
  return members.some(({ state, status }) => state === "running" && status?.service !== undefined);
}

/**
 * Returns a function that makes the master exit, so that its service starts the installed version. If the master cannot
 * be restarted that way, this throws immediately, before any other master has been stopped.
 */
export function prepareServiceRestart(dataDir: string, { name, status, clientUrl }: MemberView): () => Promise<void> {
  if (status === undefined)
    throw new OperationError("wrongMasterState", `${name} does not answer: nothing was restarted`, {
      fix: `${advise("mastersDown", detectClusterKind(dataDir))}. If a master is permanently lost, trimast status shows what to do`,
    });
  if (status.service === undefined)
    throw new OperationError("wrongMasterState", `${name} is not run by a service: nothing was restarted`, {
      fix: adviseManualRestart(dataDir),
    });

  return async () => {
    const admin = new RemoteAdmin(clusterClientOptions({ dataDir, file: requireClusterFile(dataDir) }, [clientUrl]));
    await admin
      .restart({ deadlineMonotonicMs: performance.now() + RESTART_REQUEST_TIMEOUT_MS })
      .catch((error: Error) => Promise.reject(toRestartError(name, error)))
      .finally(() => admin.close());
  };
}

function adviseManualRestart(dataDir: string): string {
  // The advice depends on whether `trimast init` installed the service, or the operator wrote a unit that runs `trimast master`.
  const setupCommand = isMachineDirectory(dataDir) ? "init" : "master";
  return `${advise("needsRestart", setupCommand)}, on one machine at a time`;
}

/** A master responds with FAILED_PRECONDITION, and keeps running, if its settings would prevent it from starting again. */
function toRestartError(name: string, error: Error): OperationError {
  if (!(error instanceof RemoteError && error.code === GRPC.failedPrecondition))
    return new OperationError("noResponse", `${name} did not accept the restart request: ${error.message}`);
  return new OperationError("startFailed", error.message, {
    fix: `correct that on the machine of ${name}, then repeat the command`,
    cause: error,
  });
}
