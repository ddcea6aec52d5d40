import type { Container, ContainerState, ContainerStatus, EphemeralContainer, Pod, ResourceRequirements } from "../../../kube/api/index.ts";
import { secondsText } from "../../../kube/meta/index.ts";
import { changedResources, shownResources } from "../config/index.ts";
import { RESTARTED_WITH_ALL } from "./restart-all.ts";
import { type AnyContainer, crashRefusal, isAhead, isOfOtherImage, isRestarted, isSidecar, restartMs } from "./restarts.ts";
import type { ContainerRun, Observed, ProbeResults, Refusal } from "./types.ts";

type Kind = "init" | "regular" | "ephemeral";

/** The runs that count: one whose start is still under way does not yet. */
export function runsOf(observed: Observed, name: string): readonly ContainerRun[] {
  const runs = observed.runs.get(name) ?? [];
  return observed.operations.starting === name && runs[0]?.state === "running" ? runs.slice(1) : runs;
}

const PASSED: ProbeResults = { isStarted: true, isReady: true, failed: undefined };
const UNPROBED: ProbeResults = { isStarted: false, isReady: false, failed: undefined };
/** Without a probe there is nothing to wait for. */
export function probesOf(container: AnyContainer, run: ContainerRun, observed: Observed): ProbeResults {
  const hasProbe = container.startupProbe !== undefined || container.readinessProbe !== undefined || container.livenessProbe !== undefined;
  if (!hasProbe) return PASSED;
  const results = observed.probes.get(run.id) ?? UNPROBED;
  const isStarted = container.startupProbe === undefined || results.isStarted;
  return { isStarted, isReady: isStarted && (container.readinessProbe === undefined || results.isReady), failed: results.failed };
}

/** Why an ended container that will run again is not running yet. */
function refusalOf(pod: Pod, container: Container, observed: Observed, nowMs: number): Refusal | undefined {
  const refusal = observed.refusals.get(container.name);
  if (refusal !== undefined && isAhead(refusal.retryMs, nowMs)) return refusal;
  const [run] = runsOf(observed, container.name);
  if (run === undefined || isOfOtherImage(container, run) || !isAhead(restartMs(run), nowMs)) return refusal;
  return crashRefusal(pod, container.name, run);
}

/** Returns the resources in which a run differs from the pod's spec. A container without its own limits inherits the pod-level ones. */
export function resizedOf({ spec }: Pod, { resources = {} }: Container, run: ContainerRun, { resize }: Observed): readonly string[] {
  const inForce = (own: ResourceRequirements, whole = spec.resources) => ({ ...own, limits: { ...whole?.limits, ...own.limits } });
  return changedResources(inForce(resources), inForce(resize.applied.get(run.id) ?? resources, resize.appliedWhole.get(run.id)));
}
/** Returns whether the container's resources, or those of the pod's cgroup, still have to change. */
export function isResized(pod: Pod, container: Container, run: ContainerRun, observed: Observed): boolean {
  const { resources: whole = {} } = pod.spec;
  const isWholeResized = changedResources(whole, observed.resize.appliedWhole.get(run.id) ?? whole).length > 0;
  return isWholeResized || resizedOf(pod, container, run, observed).length > 0;
}

const terminated = (run: ContainerRun, runtime: string): ContainerState => ({
  terminated: {
    exitCode: run.exitCode,
    reason: run.reason || (run.exitCode === 0 ? "Completed" : "Error"),
    ...(run.message === "" ? {} : { message: run.message }),
    startedAt: secondsText(run.startedMs),
    finishedAt: secondsText(run.finishedMs),
    containerID: `${runtime}://${run.id}`,
  },
});

function lastOf(previous: ContainerRun, isWithAll: boolean, runtime: string): ContainerState {
  return terminated(isWithAll ? { ...previous, ...RESTARTED_WITH_ALL } : previous, runtime);
}

interface Standing {
  readonly state: ContainerState;
  readonly lastState: ContainerState;
}
function standingOf(pod: Pod, container: AnyContainer, kind: Kind, { observed, nowMs, isEnding }: Moment): Standing {
  const [run, previous] = runsOf(observed, container.name);
  const lastState = previous === undefined ? {} : lastOf(previous, run?.isWithAll === true, observed.runtime);
  if (run === undefined) return { state: { waiting: waitingFor(pod, observed.refusals.get(container.name)) }, lastState: {} };
  if (run.state === "running") return { state: { running: { startedAt: secondsText(run.startedMs) } }, lastState };
  const isOver = isEnding || kind === "ephemeral" || !isRestarted(pod, container as Container, run.exitCode);
  const refusal = isOver ? undefined : refusalOf(pod, container as Container, observed, nowMs);
  const state = terminated(run, observed.runtime);
  return refusal === undefined ? { state, lastState } : { state: { waiting: textsOf(refusal) }, lastState: state };
}
const textsOf = ({ reason, message }: Refusal) => ({ reason, ...(message === "" ? {} : { message }) });
const waitingFor = (pod: Pod, refusal: Refusal | undefined) =>
  refusal === undefined ? { reason: pod.spec.initContainers?.length ? "PodInitializing" : "ContainerCreating" } : textsOf(refusal);

export interface Moment {
  readonly observed: Observed;
  readonly nowMs: number;
  /** No container is started any more. */
  readonly isEnding: boolean;
}

export function containerStatus(pod: Pod, container: AnyContainer, kind: Kind, moment: Moment): ContainerStatus {
  const { observed } = moment;
  const [run] = runsOf(observed, container.name);
  const { state, lastState } = standingOf(pod, container, kind, moment);
  const probes = run !== undefined && state.running !== undefined ? probesOf(container, run, observed) : UNPROBED;
  const isDone = kind === "init" && !isSidecar(container as Container) && state.terminated?.exitCode === 0;
  const isUsed = kind === "regular" || (kind === "init" && isSidecar(container as Container));
  const { requests } = container.resources ?? {};
  const applied = (run && observed.resize.applied.get(run.id)) ?? container.resources ?? {};
  const resources = state.running === undefined ? applied : shownResources(pod, applied);
  return {
    name: container.name,
    state,
    lastState,
    ready: isDone || (isUsed && probes.isReady),
    restartCount: run?.attempt ?? 0,
    image: run?.image ?? container.image ?? "",
    imageID: run?.imageId ?? "",
    ...(run === undefined ? {} : { containerID: `${observed.runtime}://${run.id}` }),
    ...(kind === "ephemeral" ? {} : { started: probes.isStarted }),
    ...(requests === undefined ? {} : { allocatedResources: requests }),
    ...(run === undefined || kind === "ephemeral" ? {} : { resources: withoutClaims(resources) }),
    ...mountsOf(container, run),
    ...(run?.user === undefined ? {} : { user: { linux: userOf(run.user) } }),
  };
}
const withoutClaims = ({ limits, requests }: ResourceRequirements): ResourceRequirements => ({
  ...(limits === undefined ? {} : { limits }),
  ...(requests === undefined ? {} : { requests }),
});
/** The main group is among the others, whether the runtime lists it there or not. */
const userOf = ({ uid, gid, supplementalGroups }: NonNullable<ContainerRun["user"]>) => ({
  uid,
  gid,
  supplementalGroups: [gid, ...[...new Set(supplementalGroups)].filter((group) => group !== gid).sort((a, b) => a - b)],
});
function mountsOf(
  { volumeMounts = [] }: Container | EphemeralContainer,
  run: ContainerRun | undefined,
): Pick<ContainerStatus, "volumeMounts"> {
  if (volumeMounts.length === 0) return {};
  return {
    volumeMounts: volumeMounts.map(({ name, mountPath, readOnly }) => ({
      name,
      mountPath,
      ...(readOnly ? { readOnly, recursiveReadOnly: run?.recursiveReadOnlyPaths.includes(mountPath) ? "Enabled" : "Disabled" } : {}),
    })),
  };
}
