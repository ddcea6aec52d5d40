import type { ContainerState, ContainerStatus, Pod } from "../../../kube/api/index.js";
import { allContainersOf } from "../config/index.js";
import type { ContainerRun, Observed } from "./types.js";

/** The kubelet reports this termination for a container that was running and that the runtime no longer knows. */
const LOST_TERMINATION = {
  exitCode: 137,
  reason: "ContainerStatusUnknown",
  message: "The container could not be located when the pod was terminated",
} as const;
/** A container's status reports two runs, in `state` and `lastState`. */
const REPORTED_RUNS = 2;

/**
 * A run is one execution of a container. After a reboot the runtime may have lost earlier runs, so this function
 * restores them from the pod's status. Otherwise a container that must run only once would run again. Runs outside the
 * current sandbox cause no crash back-off, because Kubernetes keeps that in memory, where a reboot clears it.
 */
export function restoreRunsFromStatus(pod: Pod, observed: Observed): Observed {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const statuses = [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
  const sandboxId = observed.sandbox?.isReady ? observed.sandbox.id : undefined;
  const runs = new Map(observed.runs);
  for (const { name, image = "" } of allContainersOf(pod)) {
    const runtimeRuns = (runs.get(name) ?? []).map((run) => (run.sandboxId === sandboxId ? run : { ...run, crashes: 0 }));
    const status = statuses.find((candidate) => candidate.name === name);
    const mergedRuns = mergeRuns(runtimeRuns, status === undefined ? [] : reportedRuns(status, image));
    if (mergedRuns.length > 0) runs.set(name, mergedRuns);
  }
  return { ...observed, runs };
}

/** The runtime's data wins for every run that it knows, and a running container is always the latest run. */
function mergeRuns(runtimeRuns: readonly ContainerRun[], reported: readonly ContainerRun[]): readonly ContainerRun[] {
  const isLost = ({ id, attempt }: ContainerRun): boolean =>
    runtimeRuns.every((run) => run.id !== id && run.attempt !== attempt && (run.state === "exited" || run.attempt > attempt));
  const mergedRuns = [...runtimeRuns, ...reported.filter(isLost)].sort((a, b) => b.attempt - a.attempt);
  // An outdated status may name runs that the kubelet has removed since, because they were too old.
  return mergedRuns.filter((run, i) => i < REPORTED_RUNS || runtimeRuns.includes(run));
}

function reportedRuns(status: ContainerStatus, requestedImage: string): readonly ContainerRun[] {
  const ends = [status.state, status.lastState].flatMap((state) => readRunEnd(state, status) ?? []);
  const user = status.user?.linux;
  return ends.map((end, i) => ({
    ...end,
    sandboxId: "",
    attempt: status.restartCount - i,
    crashes: 0,
    isWithAll: false,
    knownAllMs: undefined,
    state: "exited",
    image: status.image,
    imageId: status.imageID,
    requestedImage,
    readOnlyBelow: (status.volumeMounts ?? []).filter((mount) => mount.recursiveReadOnly === "Enabled").map((mount) => mount.mountPath),
    user: user && { uid: user.uid, gid: user.gid, supplementalGroups: user.supplementalGroups ?? [] },
  }));
}

type RunEnd = Pick<ContainerRun, "id" | "startedMs" | "finishedMs" | "exitCode" | "reason" | "message">;
/** Returns how a reported run ended. A run that is reported as running counts as lost. */
function readRunEnd({ running, terminated }: ContainerState = {}, status: ContainerStatus): RunEnd | undefined {
  const id = (running === undefined ? terminated?.containerID : status.containerID)?.split("://")[1];
  if (id === undefined) return undefined;
  const startedMs = Date.parse((running ?? terminated)?.startedAt ?? "") || 0;
  if (terminated === undefined) return { id, startedMs, finishedMs: startedMs, ...LOST_TERMINATION };
  const { exitCode, reason = "", message = "" } = terminated;
  return { id, startedMs, finishedMs: Date.parse(terminated.finishedAt ?? "") || startedMs, exitCode, reason, message };
}
