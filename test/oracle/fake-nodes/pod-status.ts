// The status that a fake node reports for a pod. No I/O.
import {
  type Condition,
  type Container,
  type ContainerStatus,
  conditionOf,
  instruction,
  type Pod,
  type PodStatus,
  transitionTime,
} from "./objects.ts";

export type PodState =
  { readonly kind: "waiting"; readonly reason: string } | { readonly kind: "running" } | { readonly kind: "exited"; readonly code: number };

export interface Facts {
  readonly state: PodState;
  readonly now: string;
  readonly hostIP: string;
  readonly podIP: string;
}
type Verdict = Omit<Condition, "type">;

const CONDITION_TYPES = ["PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady"] as const;
const TRUE: Verdict = { status: "True" };
const isSidecar = (container: Container | undefined): boolean => container?.restartPolicy === "Always";
const namesOf = (statuses: readonly ContainerStatus[]): string => statuses.map(({ name }) => name).join(" ");

function containerStatus(pod: Pod, { name, image }: Container, { state, now }: Facts): ContainerStatus {
  const stopped = { name, image, imageID: "", ready: false, started: false, restartCount: 0, lastState: {} };
  if (state.kind === "waiting") return { ...stopped, state: { waiting: { reason: state.reason } } };
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const existing = [...containerStatuses, ...initContainerStatuses].find((status) => status.name === name)?.state;
  const startedAt = existing?.running?.startedAt ?? existing?.terminated?.startedAt ?? now;
  const containerID = `fake://${pod.metadata.uid}-${name}`;
  const created = { ...stopped, imageID: `fake://${image}`, containerID, restartCount: Number(instruction(pod, "restarts") ?? 0) };
  if (state.kind === "running") {
    const ready = instruction(pod, "ready") !== "false" && instruction(pod, `ready.${name}`) !== "false";
    return { ...created, ready, started: true, state: { running: { startedAt } } };
  }
  const reason = state.code === 0 ? "Completed" : "Error";
  const terminated = { exitCode: state.code, reason, startedAt, finishedAt: existing?.terminated?.finishedAt ?? now, containerID };
  return { ...created, state: { terminated } };
}

/** Init containers succeed immediately; sidecars run as long as the pod does. */
function initContainerStatus(pod: Pod, container: Container, facts: Facts): ContainerStatus {
  const followsPod = facts.state.kind === "waiting" || (isSidecar(container) && facts.state.kind === "running");
  if (followsPod) return { ...containerStatus(pod, container, facts), restartCount: 0 };
  const completed = containerStatus(pod, container, { ...facts, state: { kind: "exited", code: 0 } });
  return { ...completed, ready: !isSidecar(container), restartCount: 0 };
}

function containersVerdict(state: PodState, statuses: readonly ContainerStatus[]): Verdict {
  if (state.kind === "exited") return { status: "False", reason: state.code === 0 ? "PodCompleted" : "PodFailed" };
  const unready = statuses.filter(({ ready }) => !ready);
  if (unready.length === 0) return TRUE;
  return { status: "False", reason: "ContainersNotReady", message: `containers with unready status: [${namesOf(unready)}]` };
}

function gatesVerdict({ spec, status }: Pod): Verdict {
  const closed = (spec.readinessGates ?? []).filter(
    ({ conditionType }) => conditionOf(status?.conditions, conditionType)?.status !== "True",
  );
  const messages = closed.map(({ conditionType }) => `corresponding condition of pod readiness gate "${conditionType}" does not exist.`);
  return closed.length === 0 ? TRUE : { status: "False", reason: "ReadinessGatesNotReady", message: messages.join(", ") };
}

function initializedVerdict(state: PodState, init: readonly ContainerStatus[]): Verdict {
  if (state.kind === "waiting" && init.length > 0)
    return { status: "False", reason: "ContainersNotInitialized", message: `containers with incomplete status: [${namesOf(init)}]` };
  return state.kind === "exited" && state.code === 0 ? { status: "True", reason: "PodCompleted" } : TRUE;
}

function phaseOf(state: PodState): string {
  if (state.kind === "exited") return state.code === 0 ? "Succeeded" : "Failed";
  return state.kind === "running" ? "Running" : "Pending";
}

/** Returns the pod's new status, to be sent as a strategic merge patch. */
export function podStatus(pod: Pod, facts: Facts): PodStatus {
  const { state, now, hostIP } = facts;
  const { containers, initContainers = [], hostNetwork } = pod.spec;
  const containerStatuses = containers.map((container) => containerStatus(pod, container, facts));
  const init = initContainers.map((container) => initContainerStatus(pod, container, facts));
  const containersReady = containersVerdict(state, [...containerStatuses, ...init.filter((_, i) => isSidecar(initContainers[i]))]);
  const verdicts = {
    PodReadyToStartContainers: state.kind === "running" ? TRUE : { status: "False" },
    Initialized: initializedVerdict(state, init),
    Ready: containersReady === TRUE ? gatesVerdict(pod) : containersReady,
    ContainersReady: containersReady,
  };
  const generation = pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {};
  const conditions = CONDITION_TYPES.map((type) => {
    const lastTransitionTime = transitionTime(conditionOf(pod.status?.conditions, type), verdicts[type].status, now);
    return { type, reason: null, message: null, ...verdicts[type], ...generation, lastProbeTime: null, lastTransitionTime };
  });
  const podIP = hostNetwork ? hostIP : facts.podIP;
  const addresses = { hostIP, hostIPs: [{ ip: hostIP }], ...(state.kind === "waiting" ? {} : { podIP, podIPs: [{ ip: podIP }] }) };
  return {
    phase: phaseOf(state),
    startTime: pod.status?.startTime ?? now,
    conditions,
    containerStatuses,
    ...(init.length === 0 ? {} : { initContainerStatuses: init }),
    ...generation,
    ...addresses,
  };
}

/** Summarizes a status without its timestamps. If the summary is unchanged, no update is needed. */
export function summarize({ phase, observedGeneration, conditions, containerStatuses, initContainerStatuses }: PodStatus = {}): string {
  const stateOf = (status: ContainerStatus) => [status.name, status.ready, Object.keys(status.state ?? {})[0]];
  return JSON.stringify([
    phase,
    observedGeneration,
    (containerStatuses ?? []).map((c) => [...stateOf(c), c.image, c.restartCount, c.state?.waiting?.reason, c.state?.terminated?.exitCode]),
    (initContainerStatuses ?? []).map(stateOf),
    CONDITION_TYPES.map((type) => conditionOf(conditions, type)).map((c) => [c?.status, c?.reason, c?.message]),
  ]);
}
