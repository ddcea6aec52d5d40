import { controlGet, type SupervisorStatus } from "../../cluster/control/index.ts";
import { detectClusterKind, findLiveSupervisor, isNetworkedCluster, throwIfRestoreUnfinished } from "../../cluster/directory/index.ts";
import { type ClusterView, verdictOf } from "../../cluster/members/index.ts";
import { advise, VERSION } from "../../cluster/settings/index.ts";
import { endpointOf } from "../../lib/host/index.ts";
import { OperationError } from "../base/index.ts";
import { requireClusterFile, throwIfCopyOfRunningCluster } from "../observe/index.ts";
import type { Step } from "./plan.ts";

/** Throws unless `up` has started the cluster, and all of its masters are on this machine. */
export function throwIfNotResizable(dataDir: string): void {
  const refuse = (what: string, fix: string): OperationError => new OperationError("wrongMachineState", what, { fix });
  const kind = detectClusterKind(dataDir);
  if (kind !== "up" && kind !== "unknown")
    throw refuse(`resize changes only clusters of trimast up, and ${dataDir} holds another kind`, advise("needsResize", kind));
  throwIfRestoreUnfinished(dataDir);
  throwIfCopyOfRunningCluster(dataDir);
  const { spec } = requireClusterFile(dataDir);
  if (isNetworkedCluster(spec))
    throw refuse("resize changes only clusters whose masters have loopback peer addresses", advise("needsResize", "master"));
  const socket = spec.masters.flatMap((m) => [...m.clientUrls, ...m.peerUrls]).find((url) => endpointOf(url).kind !== "tcp");
  if (socket !== undefined) throw refuse(`resize cannot choose addresses like the Unix socket ${socket}`, advise("needsResize", "master"));
}

/** New masters run this release, and a foreground `up` starts them from its own. A resize must not be a partial upgrade. */
export async function throwIfOtherRelease({ file, members }: ClusterView): Promise<void> {
  const foreground = findLiveSupervisor(file);
  if (foreground !== undefined) {
    const status = await controlGet<SupervisorStatus>(foreground.socket, "/masters").catch(() => undefined);
    if (status?.version !== VERSION)
      throw new OperationError("versionMismatch", `trimast up (pid ${foreground.pid}) is suspended, or is not of release ${VERSION}`, {
        fix: "resume it, or stop it and run trimast up again; then repeat the command",
      });
  }
  const other = members.find(({ status }) => status !== undefined && status.version !== VERSION);
  if (other !== undefined)
    throw new OperationError("versionMismatch", `${other.name} does not run release ${VERSION}`, {
      fix: "trimast restart --rolling, then repeat the command",
    });
}

export function throwIfStopped(dataDir: string, view: ClusterView): void {
  if (verdictOf(view) === "stopped")
    throw new OperationError("notRunning", `no master runs in ${dataDir}`, { fix: "trimast up, then repeat the command" });
}

export function throwIfLearnersForbidden({ file }: ClusterView, steps: readonly Step[]): void {
  if (file.spec.store.learnersMax === 0 && steps.some(({ kind }) => kind === "add"))
    throw new OperationError("wrongMachineState", "resize adds masters as learners, and store.maxLearners is 0", {
      fix: "trimast down, raise that setting, trimast up --config FILE; then repeat the command",
    });
}
