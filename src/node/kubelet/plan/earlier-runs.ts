import type { ContainerState, ContainerStatus, Pod } from "../../../kube/api/index.ts";
import { allContainersOf } from "../config/index.ts";
import type { ContainerRun, Observed } from "./types.ts";

/** The termination state that the kubelet reports for a running container that has disappeared from the runtime. */
const LOST_TERMINATION = {
  exitCode: 137,
  reason: "ContainerStatusUnknown",
  message: "The container could not be located when the pod was terminated",
} as const;
/** A container's status reports two runs, in `state` and `lastState`. */
const REPORTED_RUNS = 2;

/**
 * Merges the container runs (executions) from the pod's status into `observed`, the pod's state in the runtime. After a reboot the
 * runtime may have lost earlier runs, and a container that must run only once would otherwise run again.
 */
export function restoreRunsFromStatus(pod: Pod, observed: Observed): Observed {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const statuses = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  const sandboxId = observed.sandbox?.isReady ? observed.sandbox.id : undefined;
  const runs = new Map(observed.runs);
  for (const { name, image = "" } of allContainersOf(pod)) {
    // Reset the crash back-off of runs from earlier sandboxes. The upstream kubelet keeps it in memory, so a reboot clears it.
    const runtimeRuns = (runs.get(name) ?? []).map((run) => (run.sandboxId === sandboxId ? run : { ...run, crashes: 0 }));
    const status = statuses.find((candidate) => candidate.name === name);
    const mergedRuns = mergeRuns(runtimeRuns, status === undefined ? [] : reportedRuns(status, image));
    if (mergedRuns.length > 0) runs.set(name, mergedRuns);
  }
  return { ...observed, runs };
}

/** Adds the runs that only the status knows to those of the runtime, and returns all of them, newest first. */
function mergeRuns(runtimeRuns: readonly ContainerRun[], reported: readonly ContainerRun[]): readonly ContainerRun[] {
  const isKnownToRuntime = ({ id, attempt }: ContainerRun): boolean => runtimeRuns.some((run) => run.id === id || run.attempt === attempt);
  // The run with the highest attempt number determines the container's state. If attempt 0 is running, restoring an exited attempt 3
  // would make the container appear to have exited.
  const hidesLiveRun = ({ attempt }: ContainerRun): boolean => runtimeRuns.some((run) => run.state !== "exited" && run.attempt < attempt);
  const lostRuns = reported.filter((run) => !isKnownToRuntime(run) && !hidesLiveRun(run));
  const mergedRuns = [...runtimeRuns, ...lostRuns].sort((a, b) => b.attempt - a.attempt);
  // Keep a restored run only if it is among the newest two. An older one comes from a stale status, and has been garbage-collected.
  return mergedRuns.filter((run, i) => i < REPORTED_RUNS || runtimeRuns.includes(run));
}

function reportedRuns(status: ContainerStatus, requestedImage: string): readonly ContainerRun[] {
  const terminations = [status.state, status.lastState].flatMap((state) => readTermination(state, status) ?? []);
  const user = status.user?.linux;
  return terminations.map((termination, i) => ({
    ...termination,
    // The status does not say in which sandbox the container ran.
    sandboxId: "",
    attempt: status.restartCount - i,
    crashes: 0,
    // These two fields track the RestartAllContainers action, which the status does not record.
    isWithAll: false,
    knownAllMs: undefined,
    state: "exited",
    image: status.image,
    imageId: status.imageID,
    requestedImage,
    recursiveReadOnlyPaths: (status.volumeMounts ?? [])
      .filter((mount) => mount.recursiveReadOnly === "Enabled")
      .map((mount) => mount.mountPath),
    user: user && { uid: user.uid, gid: user.gid, supplementalGroups: user.supplementalGroups ?? [] },
  }));
}

type Termination = Pick<ContainerRun, "id" | "startedMs" | "finishedMs" | "exitCode" | "reason" | "message">;
/** Returns the termination details from a container state. A state of "running" is treated as a lost container. */
function readTermination({ running, terminated }: ContainerState = {}, status: ContainerStatus): Termination | undefined {
  const id = (running === undefined ? terminated?.containerID : status.containerID)?.split("://")[1];
  if (id === undefined) return undefined;
  const startedMs = Date.parse((running ?? terminated)?.startedAt ?? "") || 0;
  if (terminated === undefined) return { id, startedMs, finishedMs: startedMs, ...LOST_TERMINATION };
  const { exitCode, reason = "", message = "" } = terminated;
  return { id, startedMs, finishedMs: Date.parse(terminated.finishedAt ?? "") || startedMs, exitCode, reason, message };
}
