import type { Container, Pod, PodCondition } from "../../../kube/api/index.ts";
import {
  type ContainerState,
  type ContainerView,
  type Ended,
  isInitialized,
  isSidecar,
  phaseOf,
  type Views,
  viewOf,
} from "./containers.ts";

/** What is put into a pod's status, in the words of a kubelet. */
export interface StatusFacts {
  /** RFC 3339, seconds. */
  readonly now: string;
  readonly podIp: string;
  readonly hostIp: string;
}
type Fields = Readonly<Record<string, unknown>>;
type Phase = ReturnType<typeof phaseOf>;

export function statusOf(pod: Pod, views: Views, { now, podIp, hostIp }: StatusFacts): Fields {
  const { hostNetwork, containers, initContainers = [], ephemeralContainers = [], resources } = pod.spec;
  const phase = phaseOf(pod, views);
  const ip = hostNetwork === true ? hostIp : podIp;
  const hasSandbox =
    phase !== "Pending" || [...views.values()].some(({ state, lastEnd }) => state.kind !== "waiting" || lastEnd !== undefined);
  const isStarted = isInitialized(pod, views);
  return {
    phase,
    observedGeneration: pod.metadata.generation ?? 1,
    startTime: pod.status?.startTime ?? now,
    hostIP: hostIp,
    hostIPs: [{ ip: hostIp }],
    ...(hasSandbox && { podIP: ip, podIPs: [{ ip }] }),
    ...(resources !== undefined && hasSandbox && { resources, allocatedResources: resources.requests ?? {} }),
    conditions: conditionsOf(pod, views, { phase, hasSandbox, now }),
    containerStatuses: containers.map((container) => containerStatus(container, viewOf(views, container))),
    ...(initContainers.length > 0 && {
      initContainerStatuses: initContainers.map((container) => initStatus(container, viewOf(views, container), isStarted)),
    }),
    ...(ephemeralContainers.length > 0 && {
      ephemeralContainerStatuses: ephemeralContainers.map(({ name }) => containerStatus({ name }, viewOf(views, { name }))),
    }),
  };
}

const terminated = ({ code, reason, startedAt, finishedAt }: Ended): Fields => ({
  terminated: { exitCode: code, reason, startedAt, finishedAt },
});

function stateOf(state: ContainerState): Fields {
  switch (state.kind) {
    case "waiting":
      return { waiting: { reason: state.reason, ...(state.message ? { message: state.message } : {}) } };
    case "running":
      return { running: { startedAt: state.startedAt } };
    default:
      return terminated(state);
  }
}
function containerStatus(c: Pick<Container, "name"> & Partial<Container>, { state, image, restarts, lastEnd }: ContainerView): Fields {
  const runs = state.kind === "running";
  const hasRun = state.kind !== "waiting" || lastEnd !== undefined;
  const { limits, requests } = c.resources ?? {};
  return {
    name: c.name,
    // Without them the API takes the node for one that cannot resize.
    ...(requests === undefined ? {} : { allocatedResources: requests }),
    ...(runs ? { resources: { ...(limits === undefined ? {} : { limits }), ...(requests === undefined ? {} : { requests }) } } : {}),
    image,
    imageID: hasRun ? `hollow://${image}` : "",
    // Operators that update pods in place recognize a restart by the new ID.
    ...(hasRun && { containerID: `hollow://${c.name}${restarts === 0 ? "" : `-${restarts}`}` }),
    ready: runs && state.ready,
    started: runs,
    restartCount: restarts,
    state: stateOf(state),
    lastState: lastEnd === undefined ? {} : terminated(lastEnd),
  };
}
/** An init container counts as ready once it has succeeded. A sidecar that holds up the pod has not passed its startup probe. */
function initStatus(c: Container, view: ContainerView, isPodInitialized: boolean): Fields {
  const { state } = view;
  const isHoldingUp = isSidecar(c) && !isPodInitialized && state.kind === "running" && !state.ready;
  const hasSucceeded = !isSidecar(c) && state.kind === "ended" && state.code === 0;
  return { ...containerStatus(c, view), ...(hasSucceeded && { ready: true }), ...(isHoldingUp && { started: false }) };
}

type Verdict = Omit<PodCondition, "lastProbeTime" | "lastTransitionTime">;
function sandboxReadiness(phase: Phase, hasSandbox: boolean): Omit<Verdict, "type"> {
  if (hasSandbox && (phase === "Running" || phase === "Pending")) return { status: "True" };
  return { status: "False", reason: "PodSandboxNotReady", message: hasSandbox ? "pod sandbox is not ready" : "no pod sandbox exists" };
}
function conditionsOf(
  pod: Pod,
  views: Views,
  { phase, hasSandbox, now }: { phase: Phase; hasSandbox: boolean; now: string },
): readonly Fields[] {
  const containersReady = readiness(pod, views, phase);
  const all: Verdict[] = [
    { type: "PodReadyToStartContainers", ...sandboxReadiness(phase, hasSandbox) },
    initialized(pod, views, phase),
    { type: "Ready", ...gated(pod, containersReady) },
    { type: "ContainersReady", ...containersReady },
  ];
  const observedGeneration = pod.metadata.generation ?? 1;
  const own = all.map((c) => {
    const before = pod.status?.conditions?.find((b) => b.type === c.type);
    const since = before?.status === c.status ? (before.lastTransitionTime ?? now) : now;
    // null removes the text of an earlier state.
    const words = { reason: c.reason ?? null, message: c.message ?? null };
    return { observedGeneration, lastProbeTime: null, lastTransitionTime: since, ...c, ...words };
  });
  // `kubectl wait` ignores a condition whose generation is behind the pod's.
  const scheduled = pod.status?.conditions?.find(({ type }) => type === "PodScheduled");
  return scheduled !== undefined && observedGeneration > 1 ? [...own, { ...scheduled, observedGeneration }] : own;
}
function initialized(pod: Pod, views: Views, phase: Phase): Verdict {
  if (isInitialized(pod, views))
    return { type: "Initialized", status: "True", ...(phase === "Succeeded" ? { reason: "PodCompleted" } : {}) };
  const incomplete = (pod.spec.initContainers ?? []).filter((c) => {
    const { state } = viewOf(views, c);
    return isSidecar(c) ? !(state.kind === "running" && state.ready) : !(state.kind === "ended" && state.code === 0);
  });
  const message = `containers with incomplete status: [${incomplete.map((c) => c.name).join(" ")}]`;
  return { type: "Initialized", status: "False", reason: "ContainersNotInitialized", message };
}
function readiness(pod: Pod, views: Views, phase: Phase): Omit<Verdict, "type"> {
  if (phase === "Succeeded") return { status: "False", reason: "PodCompleted" };
  if (phase === "Failed") return { status: "False", reason: "PodFailed" };
  const unready = [...(pod.spec.initContainers ?? []).filter(isSidecar), ...pod.spec.containers].filter((c) => {
    const { state } = viewOf(views, c);
    return !(state.kind === "running" && state.ready);
  });
  if (unready.length === 0) return { status: "True" };
  return {
    status: "False",
    reason: "ContainersNotReady",
    message: `containers with unready status: [${unready.map((c) => c.name).join(" ")}]`,
  };
}
function gated(pod: Pod, ready: Omit<Verdict, "type">): Omit<Verdict, "type"> {
  if (ready.status !== "True") return ready;
  const closed = (pod.spec.readinessGates ?? []).filter(
    (g) => pod.status?.conditions?.find((c) => c.type === g.conditionType)?.status !== "True",
  );
  if (closed.length === 0) return ready;
  const messages = closed.map((g) => `corresponding condition of pod readiness gate "${g.conditionType}" does not exist.`);
  return { status: "False", reason: "ReadinessGatesNotReady", message: messages.join(", ") };
}
