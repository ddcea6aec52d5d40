import type { Container, ContainerStatus, Pod } from "../../../kube/api/index.ts";
import { formatQuantity, type JsonObject, podAmounts, secondsText } from "../../../kube/meta/index.ts";
import { containersOf, podText } from "../config/index.ts";
import { conditionsOf, type Resize, type Standing } from "./conditions.ts";
import { containerStatus, isResized, probesOf, resizedOf, runsOf } from "./containers.ts";
import { restoreRunsFromStatus } from "./earlier-runs.ts";
import { GRACE_SECONDS_MIN, REPLACE_MS_MAX } from "./limits.ts";
import { isOutdated, leftOut, mayRestartAll, restartAllMs } from "./restart-all.ts";
import { crashesAfter, crashRefusal, isAhead, isOfOtherImage, isRestarted, isSidecar, restartMs } from "./restarts.ts";
import type { ContainerRun, Observed, PodAction, PodPlan } from "./types.ts";

/** What follows for a pod from what its node sees of it. Depends on nothing else: a restarted kubelet goes on where the last one was. */
export function planPod(pod: Pod, seen: Observed, nowMs: number): PodPlan {
  const observed = restoreRunsFromStatus(pod, seen);
  if (observed.rejection !== undefined || isRejected(pod)) return planRejected(pod, observed, nowMs);
  const next = runActions(pod, observed, nowMs);
  const end = endOf(pod, observed) ?? deadlineOf(pod, observed, next, nowMs);
  const { actions, wakeMs } = end === undefined ? next : endActions(pod, observed, end, nowMs);
  const quietMs = end === undefined ? replacingUntilMs(pod, observed, nowMs) : undefined;
  const status = quietMs === undefined ? statusOf(pod, observed, end, nowMs) : undefined;
  return { status, actions, wakeMs: earliest(earliest(wakeMs, quietMs), deadlineMs(pod, nowMs)) };
}
/** A kubelet replaces a container whose image has changed in one step, and reports no intermediate state. Here only a slow replacement is visible. */
function replacingUntilMs(pod: Pod, observed: Observed, nowMs: number): number | undefined {
  const times = containersOf(pod).flatMap((c) => {
    const [run] = runsOf(observed, c.name);
    return run?.state === "exited" && isOfOtherImage(c, run) ? run.finishedMs + REPLACE_MS_MAX : [];
  });
  return times.find((atMs) => atMs > nowMs && atMs - nowMs <= REPLACE_MS_MAX);
}
interface Steps {
  readonly actions: readonly PodAction[];
  readonly wakeMs: number | undefined;
}
const earliest = (a: number | undefined, b: number | undefined): number | undefined => (a === undefined ? b : Math.min(a, b ?? a));

// ---------------------------------------------------------------- pods that the node does not take

const REJECTED = "Pod was rejected: ";
const isRejected = ({ status }: Pod): boolean => status?.phase === "Failed" && status.message?.startsWith(REJECTED) === true;
/** Nothing of it has run here, and its status says no more than that. */
function planRejected(pod: Pod, observed: Observed, nowMs: number): PodPlan {
  const actions = nextOfEnd(pod, observed, nowMs);
  const { rejection } = observed;
  if (isRejected(pod) || rejection === undefined || observed.isGone) return { status: undefined, actions, wakeMs: undefined };
  const { reason, message } = rejection;
  return {
    status: {
      observedGeneration: pod.metadata.generation ?? 1,
      phase: "Failed",
      reason,
      message: `${REJECTED}${message}`,
      startTime: secondsText(nowMs),
    },
    actions: [{ kind: "tell", key: "rejection", event: { type: "Warning", reason, message } }, ...actions],
    wakeMs: undefined,
  };
}

// ---------------------------------------------------------------- the end

/** How a pod that starts nothing any more ends. */
interface End {
  readonly phase: "Succeeded" | "Failed";
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}
/** What the status of a pod says that ran longer than its `activeDeadlineSeconds`. */
export const DEADLINE = { reason: "DeadlineExceeded", message: "Pod was active on the node longer than the specified deadline" } as const;

/** A deadline ends a pod when all that can start has started: a busy node would otherwise end pods that never ran. */
function deadlineOf(pod: Pod, { operations, runs }: Observed, next: Steps, nowMs: number): End | undefined {
  const deadline = deadlineMs(pod, nowMs);
  if (deadline === undefined || deadline > nowMs) return undefined;
  // What would only start again does not.
  if (pod.spec.containers.every(({ name }) => runs.has(name))) return { phase: "Failed", ...DEADLINE };
  const isStarting = next.actions.some(({ kind }) => kind === "start" || kind === "makeSandbox");
  return isStarting || operations.isSandboxBusy || operations.starting !== undefined ? undefined : { phase: "Failed", ...DEADLINE };
}

function endOf(pod: Pod, observed: Observed): End | undefined {
  const { phase, reason, message } = pod.status ?? {};
  if (phase === "Succeeded" || phase === "Failed") return { phase, reason, message };
  const latest = pod.spec.containers.map((c) => runsOf(observed, c.name)[0]);
  const hasSucceeded = latest.every((run) => run?.state === "exited" && run.exitCode === 0);
  if (observed.end?.kind === "evicted") return { phase: "Failed", reason: observed.end.reason, message: observed.end.message };
  if (observed.isGone || isDeleted(pod, observed)) return { phase: hasSucceeded ? "Succeeded" : "Failed" };
  const allMs = restartAllMs(pod, observed);
  if (latest.some((run) => isOutdated(run, allMs))) return undefined;
  if (hasFailedToInitialize(pod, observed)) return { phase: "Failed" };
  const isOver = pod.spec.containers.every((c, i) => {
    const run = latest[i];
    return run?.state === "exited" && !isRestarted(pod, c, run.exitCode);
  });
  if (!isOver) return undefined;
  // Ended by it, not in time by themselves.
  const deadline = deadlineMs(pod, Number.POSITIVE_INFINITY) ?? Number.POSITIVE_INFINITY;
  if (latest.some((run) => (run?.finishedMs ?? 0) > deadline)) return { phase: "Failed", ...DEADLINE };
  return { phase: hasSucceeded ? "Succeeded" : "Failed" };
}
const isDeleted = ({ metadata }: Pod, { end }: Observed): boolean => metadata.deletionTimestamp !== undefined || end?.kind === "removed";
function deadlineMs(pod: Pod, nowMs: number): number | undefined {
  const { activeDeadlineSeconds: seconds } = pod.spec;
  if (seconds === undefined) return undefined;
  const startMs = pod.status?.startTime === undefined ? nowMs : Date.parse(pod.status.startTime);
  return startMs + seconds * 1_000;
}
function hasFailedToInitialize(pod: Pod, observed: Observed): boolean {
  return (pod.spec.initContainers ?? []).some((c) => {
    const [run] = runsOf(observed, c.name);
    return !isSidecar(c) && run?.state === "exited" && run.exitCode !== 0 && !isRestarted(pod, c, run.exitCode);
  });
}

type RunningContainer = ContainerRun & { readonly state: "running" };
const isRunning = (run: ContainerRun | undefined): run is RunningContainer => run?.state === "running";
/** Also one that is still being started. */
const runningOf = (observed: Observed, name: string): readonly ContainerRun[] => (observed.runs.get(name) ?? []).filter(isRunning);

function endActions(pod: Pod, observed: Observed, end: End, nowMs: number): Steps {
  // Once it is in the status it was told.
  const isNews = end.reason === DEADLINE.reason && pod.status?.reason === undefined;
  const actions = nextOfEnd(pod, observed, nowMs);
  return { actions: isNews ? [...tellDeadline(pod), ...actions] : actions, wakeMs: undefined };
}
function nextOfEnd(pod: Pod, observed: Observed, nowMs: number): readonly PodAction[] {
  const { operations, sandbox } = observed;
  const sidecars = (pod.spec.initContainers ?? []).filter(isSidecar);
  const others = [...observed.runs.keys()].filter((name) => !sidecars.some((c) => c.name === name));
  const givenSeconds = Number(
    observed.end?.graceSeconds ?? pod.metadata.deletionGracePeriodSeconds ?? pod.spec.terminationGracePeriodSeconds,
  );
  // What the API has forgotten was to go at once.
  const graceSeconds = observed.isGone ? Math.min(givenSeconds, GRACE_SECONDS_MIN) : givenSeconds;
  const stop = (name: string, seconds: number): readonly PodAction[] =>
    runningOf(observed, name)
      // A second deletion may leave less time than the first.
      .filter(({ id }) => (operations.stopping.get(id) ?? Number.POSITIVE_INFINITY) > graceSeconds)
      .map(({ id }) => ({ kind: "stop", container: name, id, graceSeconds: seconds, message: `Stopping container ${name}` }));
  if (others.some((name) => runningOf(observed, name).length > 0)) return others.flatMap((name) => stop(name, graceSeconds));
  // Side cars may be needed until the others have ended, and by the side cars that were started after them.
  const last = sidecars.findLast((c) => runningOf(observed, c.name).length > 0);
  if (last !== undefined) return stop(last.name, restOfGrace(pod, graceSeconds, nowMs));
  if (operations.isSandboxBusy || (operations.starting !== undefined && !operations.isPulling)) return [];
  if (sandbox?.isReady) return [{ kind: "stopSandbox", id: sandbox.id }];
  if (observed.isGone) return [{ kind: "cleanUp" }];
  const isReleasable = isDeleted(pod, observed) && !observed.isReleased;
  return isReleasable ? [{ kind: "release" }] : [];
}
const tellDeadline = (pod: Pod): readonly PodAction[] => [
  { kind: "tell", key: `deadline/${pod.metadata.uid}`, event: { type: "Normal", ...DEADLINE } },
];
/** The others have used up a part of the time: the deletion's timestamp is when all of it is over. */
function restOfGrace(pod: Pod, graceSeconds: number, nowMs: number): number {
  const { deletionTimestamp } = pod.metadata;
  if (deletionTimestamp === undefined) return graceSeconds;
  const restSeconds = Math.ceil((Date.parse(deletionTimestamp) - nowMs) / 1_000);
  return Math.max(GRACE_SECONDS_MIN, Math.min(graceSeconds, restSeconds));
}

// ---------------------------------------------------------------- life

function runActions(pod: Pod, observed: Observed, nowMs: number): Steps {
  const { sandbox, operations } = observed;
  if (operations.isSandboxBusy) return { actions: [], wakeMs: undefined };
  if (sandbox?.isReady !== true) {
    const retryMs = observed.refusals.get("")?.retryMs ?? 0;
    if (isAhead(retryMs, nowMs)) return { actions: [], wakeMs: retryMs };
    return { actions: [{ kind: "makeSandbox", attempt: sandbox === undefined ? 0 : sandbox.attempt + 1 }], wakeMs: undefined };
  }
  const [late] = leftOut(pod, observed);
  if (late !== undefined) {
    const start = { kind: "start", container: late.name, attempt: 0, crashes: 0, isWithAll: false, knownAllMs: 0 } as const;
    return { actions: operations.starting === undefined ? [start] : [], wakeMs: undefined };
  }
  const stops = containersOf(pod).flatMap((c) => stopActions(pod, c, observed));
  const resizes =
    stops.length > 0
      ? []
      : [...containersOf(pod).flatMap((c) => resizeActions(pod, c, observed)), ...groupActions(pod, observed, sandbox.id)];
  const steps = startable(pod, observed).map((c) => startStep(pod, c, observed, nowMs));
  const starts = steps.flatMap(({ actions }) => actions.filter(({ kind }) => kind === "start"));
  const tells = steps.flatMap(({ actions }) => actions.filter(({ kind }) => kind === "tell"));
  const wakeMs = steps.reduce<number | undefined>((least, step) => earliest(least, step.wakeMs), undefined);
  // One after the other, in their order: a hook of one may prepare what the next needs.
  return { actions: [...stops, ...resizes, ...tells, ...(operations.starting === undefined ? starts.slice(0, 1) : [])], wakeMs };
}

function stopActions(pod: Pod, container: Container, observed: Observed): readonly PodAction[] {
  const [run] = runsOf(observed, container.name);
  if (!isRunning(run) || observed.operations.stopping.has(run.id)) return [];
  const { name } = container;
  const stop = (message: string, seconds = pod.spec.terminationGracePeriodSeconds): readonly PodAction[] => [
    { kind: "stop", container: name, id: run.id, graceSeconds: Number(seconds), message },
  ];
  if (isOutdated(run, restartAllMs(pod, observed))) return stop(`Stopping container ${name}`, GRACE_SECONDS_MIN);
  const { failed } = probesOf(container, run, observed);
  if (isOfOtherImage(container, run)) return stop(`Container ${name} definition changed, will be restarted`);
  if (requiresRestart(pod, container, run, observed)) return stop(`Container ${name} resize requires restart`);
  if (failed === undefined) return [];
  const probe = failed === "liveness" ? container.livenessProbe : container.startupProbe;
  // 137: what it will end with.
  const message = isRestarted(pod, container, 137)
    ? `Container ${name} failed ${failed} probe, will be restarted`
    : `Stopping container ${name}`;
  return stop(message, probe?.terminationGracePeriodSeconds);
}

function resizeActions(pod: Pod, container: Container, observed: Observed): readonly PodAction[] {
  const [run] = runsOf(observed, container.name);
  const { resizing, stopping } = observed.operations;
  if (!isRunning(run) || resizing.has(run.id) || stopping.has(run.id) || !isResized(pod, container, run, observed)) return [];
  return [{ kind: "resize", container: container.name, id: run.id }];
}
/** The pod's cgroup is resized last, because it cannot allow less than one of its containers. */
function groupActions(pod: Pod, observed: Observed, id: string): readonly PodAction[] {
  const isDue = observed.resize.isGroupBehind && observed.operations.resizing.size === 0 && !hasResizedContainer(pod, observed);
  return isDue ? [{ kind: "resizeGroup", id }] : [];
}
const hasResizedContainer = (pod: Pod, observed: Observed): boolean =>
  [...(pod.spec.initContainers ?? []).filter(isSidecar), ...pod.spec.containers].some((c) => {
    const [run] = runsOf(observed, c.name);
    // One that has ended gets its new resources when it runs again.
    if (run === undefined || (!isRunning(run) && !isRestarted(pod, c, run.exitCode))) return false;
    return isResized(pod, c, run, observed);
  });
const requiresRestart = (pod: Pod, container: Container, run: ContainerRun, observed: Observed): boolean =>
  resizedOf(pod, container, run, observed).some((name) =>
    container.resizePolicy?.some((p) => p.resourceName === name && p.restartPolicy === "RestartContainer"),
  );

/** Those that should run now: init containers up to the first that others must wait for; after all of them the regular ones. */
function startable(pod: Pod, observed: Observed): readonly (Container & { readonly isOnce?: boolean })[] {
  const ephemeral = (pod.spec.ephemeralContainers ?? []).map((c) => ({ ...c, isOnce: true }));
  const allMs = restartAllMs(pod, observed);
  const all = containersOf(pod);
  if (all.some((c) => isRunning(observed.runs.get(c.name)?.[0]) && isOutdated(observed.runs.get(c.name)?.[0], allMs))) return [];
  const currentRun = (name: string): ContainerRun | undefined => {
    const [run] = runsOf(observed, name);
    // A pod that lost its network begins anew, and so does one whose containers all have to run again.
    return run?.sandboxId === observed.sandbox?.id && !isOutdated(run, allMs) ? run : undefined;
  };
  const hasBegun = pod.spec.containers.some((c) => currentRun(c.name) !== undefined);
  const sidecars = (pod.spec.initContainers ?? []).filter(isSidecar);
  if (hasBegun) return [...ephemeral, ...sidecars, ...pod.spec.containers];
  const ready: Container[] = [];
  for (const c of pod.spec.initContainers ?? []) {
    const run = currentRun(c.name);
    if (!isSidecar(c) && run?.state === "exited" && run.exitCode === 0) continue;
    ready.push(c);
    const hasStarted = isSidecar(c) && isRunning(run) && probesOf(c, run, observed).isStarted;
    if (!hasStarted) return [...ephemeral, ...ready];
  }
  return [...ephemeral, ...ready, ...pod.spec.containers];
}
function startStep(pod: Pod, container: Container & { readonly isOnce?: boolean }, observed: Observed, nowMs: number): Steps {
  const nothing: Steps = { actions: [], wakeMs: undefined };
  const { name } = container;
  const [run] = runsOf(observed, name);
  const knownAllMs = restartAllMs(pod, observed);
  const isWithAll = isOutdated(run, knownAllMs);
  const isCurrent = run !== undefined && run.sandboxId === observed.sandbox?.id;
  if (isRunning(run) || (run !== undefined && container.isOnce)) return nothing;
  const isInit = (pod.spec.initContainers ?? []).some((c) => c.name === name);
  if (run !== undefined && !isWithAll && (isCurrent || !isInit) && !isRestarted(pod, container, run.exitCode)) return nothing;
  const refusal = observed.refusals.get(name);
  if (refusal !== undefined && isAhead(refusal.retryMs, nowMs)) return { ...nothing, wakeMs: refusal.retryMs };
  const isChanged = run !== undefined && isOfOtherImage(container, run);
  if (run !== undefined && !isWithAll && !isChanged && isAhead(restartMs(run), nowMs)) {
    const message = `Back-off restarting failed container ${name} in pod ${podText(pod)}`;
    const event = { type: "Warning", reason: "BackOff", message, container: name } as const;
    return { actions: [{ kind: "tell", key: `backOff/${run.id}`, event }], wakeMs: crashRefusal(pod, name, run).retryMs };
  }
  const attempt = run === undefined ? 0 : run.attempt + 1;
  const crashes = isChanged ? 0 : crashesAfter(run);
  return { ...nothing, actions: [{ kind: "start", container: name, attempt, crashes, isWithAll, knownAllMs }] };
}

// ---------------------------------------------------------------- the status

function statusOf(pod: Pod, observed: Observed, end: End | undefined, nowMs: number): Pod["status"] | undefined {
  if (observed.isGone) return undefined;
  const { sandbox, hostIps } = observed;
  const isActive = [...observed.runs.keys()].some((name) => runningOf(observed, name).length > 0);
  const hasEnded = end !== undefined && !isActive;
  // The last status is told whole, when the network is gone too: clients take the phase as the sign that all is over.
  if (hasEnded && (sandbox?.isReady || observed.operations.isSandboxBusy)) return undefined;
  const moment = { observed, nowMs, isEnding: end !== undefined };
  const init = (pod.spec.initContainers ?? []).map((c) => containerStatus(pod, c, "init", moment));
  const regular = pod.spec.containers.map((c) => withDeviceHealth(containerStatus(pod, c, "regular", moment), observed));
  const ephemeral = (pod.spec.ephemeralContainers ?? []).map((c) => containerStatus(pod, c, "ephemeral", moment));
  const phase = hasEnded ? end.phase : phaseOf(init, regular, pod);
  const ips = pod.spec.hostNetwork ? hostIps : sandbox?.isReady ? sandbox.ips : (pod.status?.podIPs ?? []).map(({ ip }) => ip);
  const standing: Standing = {
    phase,
    init,
    regular,
    sandboxProblem: findSandboxProblem(pod, observed),
    restartingAll: restartingAll(pod, observed),
    resize: hasEnded ? NO_RESIZE : resizeOf(pod, observed),
    disruption: observed.end?.kind === "evicted" && observed.end.isDisruption ? observed.end.message : undefined,
  };
  return {
    observedGeneration: pod.metadata.generation ?? 1,
    phase,
    conditions: conditionsOf(pod, standing, nowMs),
    ...(hasEnded && end.message !== undefined ? { message: end.message } : {}),
    ...(hasEnded && end.reason !== undefined ? { reason: end.reason } : {}),
    hostIP: hostIps[0] ?? "",
    hostIPs: hostIps.map((ip) => ({ ip })),
    ...(ips[0] === undefined ? {} : { podIP: ips[0], podIPs: ips.map((ip) => ({ ip })) }),
    startTime: pod.status?.startTime ?? secondsText(nowMs),
    ...(init.length === 0 ? {} : { initContainerStatuses: init }),
    containerStatuses: regular,
    ...resourcesOf(pod),
    // During a resize, report the resources that are in force, not the desired ones.
    ...(standing.resize.inProgress && pod.status?.resources && { resources: pod.status.resources }),
    ...(ephemeral.length === 0 ? {} : { ephemeralContainerStatuses: ephemeral }),
  };
}

function findSandboxProblem({ spec }: Pod, { sandbox }: Observed): string | undefined {
  if (sandbox === undefined) return "no pod sandbox exists";
  if (!sandbox.isReady) return "pod sandbox is not ready";
  return spec.hostNetwork === true || sandbox.ips.length > 0 ? undefined : "pod sandbox has no IP address";
}
function withDeviceHealth(status: ContainerStatus, { deviceHealth }: Observed): ContainerStatus {
  const allocatedResourcesStatus = deviceHealth.get(status.name) ?? [];
  return allocatedResourcesStatus.length === 0 ? status : { ...status, allocatedResourcesStatus };
}

const NO_RESIZE: Resize = { pending: undefined, inProgress: undefined };
function resizeOf(pod: Pod, observed: Observed): Resize {
  const { pending, error, isGroupBehind } = observed.resize;
  const isChanging = isGroupBehind || hasResizedContainer(pod, observed);
  return { pending, inProgress: !isChanging ? undefined : error === undefined ? {} : { reason: "Error", message: error } };
}
/** Resources of the pod as a whole. */
function resourcesOf({ spec }: Pod): Pick<Pod["status"], "resources" | "allocatedResources"> {
  const textsOf = (kind: "requests" | "limits"): Readonly<Record<string, string>> | undefined => {
    const amounts = [...podAmounts(spec as unknown as JsonObject, kind)];
    return amounts.length === 0 ? undefined : Object.fromEntries(amounts.map(([name, amount]) => [name, formatQuantity(amount)]));
  };
  const [limits, requests] = [textsOf("limits"), textsOf("requests")];
  return {
    resources: { ...(limits === undefined ? {} : { limits }), ...(requests === undefined ? {} : { requests }) },
    ...(requests === undefined ? {} : { allocatedResources: requests }),
  };
}

/** Returns undefined if no restart rule of the pod can restart all containers. */
function restartingAll(pod: Pod, observed: Observed): boolean | undefined {
  const allMs = restartAllMs(pod, observed);
  return mayRestartAll(pod) ? containersOf(pod).some((c) => isOutdated(runsOf(observed, c.name)[0], allMs)) : undefined;
}

type Statuses = NonNullable<Pod["status"]["containerStatuses"]>;
/** The phase of a pod that has not ended. */
function phaseOf(init: Statuses, regular: Statuses, pod: Pod): "Pending" | "Running" {
  const hasRun = regular.some(({ state, lastState }) => state.running ?? state.terminated ?? lastState.terminated);
  const isInitialized = init.every((status, i) =>
    pod.spec.initContainers?.[i]?.restartPolicy === "Always" ? status.started : status.ready,
  );
  if (!hasRun && !isInitialized) return "Pending";
  const isWaiting = regular.some(({ state, lastState }) => state.waiting !== undefined && lastState.terminated === undefined);
  return isWaiting ? "Pending" : "Running";
}
