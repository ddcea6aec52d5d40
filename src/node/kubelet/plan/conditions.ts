import type { ContainerStatus, Pod, PodCondition } from "../../../kube/api/index.ts";
import { secondsText } from "../../../kube/meta/index.ts";
import { isSidecar } from "./restarts.ts";

type Verdict = Pick<PodCondition, "status" | "reason" | "message">;
export interface Standing {
  readonly phase: NonNullable<Pod["status"]["phase"]>;
  readonly init: readonly ContainerStatus[];
  readonly regular: readonly ContainerStatus[];
  /** This says why containers cannot start in the sandbox, and is undefined if they can. */
  readonly sandboxProblem: string | undefined;
  /** This is undefined if no restart rule of the pod can restart all containers. */
  readonly restartingAll: boolean | undefined;
  readonly resize: Resize;
  /** Why the node ends the pod although it did nothing wrong. */
  readonly disruption: string | undefined;
}
/** Conditions that are there while they hold. */
export interface Resize {
  readonly pending: Omit<Verdict, "status"> | undefined;
  readonly inProgress: Omit<Verdict, "status"> | undefined;
}
export const RESIZE_CONDITIONS = ["PodResizePending", "PodResizeInProgress"] as const;
const RESTARTING_ALL: Verdict = {
  status: "True",
  reason: "RestartAllContainersStarted",
  message: "container exited with restart policy rule",
};

/** The conditions that a kubelet keeps, behind those of others. Times change with the status alone. */
export function conditionsOf(pod: Pod, standing: Standing, nowMs: number): readonly PodCondition[] {
  const existing = pod.status?.conditions ?? [];
  const containersReady = containersReadiness(pod, standing);
  const own: readonly (readonly [string, Verdict])[] = [
    ["PodReadyToStartContainers", sandboxReadiness(standing.sandboxProblem)],
    ["Initialized", initialization(pod, standing)],
    ["Ready", throughGates(pod, containersReady)],
    ["ContainersReady", containersReady],
    ["PodScheduled", { status: "True" }],
  ];
  const { restartingAll } = standing;
  const ended = { Succeeded: "PodCompleted", Failed: "PodFailed" }[standing.phase as string];
  const isRestarting: Verdict =
    ended === undefined ? (restartingAll ? RESTARTING_ALL : { status: "False" }) : { status: "False", reason: ended };
  const disruption: Verdict = { status: "True", reason: "TerminationByKubelet", message: standing.disruption ?? "" };
  const late: readonly (readonly [string, Verdict])[] = [
    ...(restartingAll === undefined ? [] : [["AllContainersRestarting", isRestarting] as const]),
    ...(standing.disruption === undefined ? [] : [["DisruptionTarget", disruption] as const]),
  ];
  const { pending, inProgress } = standing.resize;
  const resizes = [pending, inProgress].flatMap((why, i) =>
    why === undefined ? [] : [[RESIZE_CONDITIONS[i] ?? "", { status: "True", ...why }] as const],
  );
  const isOwn = (type: string): boolean => [...own, ...late].some(([name]) => name === type) || RESIZE_CONDITIONS.some((t) => t === type);
  const others = existing.filter(({ type }) => !isOwn(type));
  const write = ([type, verdict]: readonly [string, Verdict]): PodCondition => {
    const before = existing.find((c) => c.type === type);
    const since = before?.status === verdict.status ? before.lastTransitionTime : secondsText(nowMs);
    return { type, observedGeneration: pod.metadata.generation ?? 1, lastProbeTime: null, lastTransitionTime: since, ...verdict };
  };
  return [...others, ...[...resizes, ...own, ...late].map(write)];
}

const sandboxReadiness = (problem: string | undefined): Verdict =>
  problem === undefined ? { status: "True" } : { status: "False", reason: "PodSandboxNotReady", message: problem };

function initialization(pod: Pod, { phase, init, regular }: Standing): Verdict {
  if (phase === "Succeeded") return { status: "True", reason: "PodCompleted" };
  const hasBegun = regular.some(({ state, lastState }) => state.running ?? state.terminated ?? lastState.terminated);
  const incomplete = init.filter((status, i) => {
    const container = pod.spec.initContainers?.[i];
    return container !== undefined && isSidecar(container) ? status.started !== true : !status.ready;
  });
  // A pod stays initialized while its init containers run again after a restart of all containers.
  const wasInitialized = pod.status?.conditions?.some(({ type, status }) => type === "Initialized" && status === "True");
  if (hasBegun || wasInitialized || incomplete.length === 0) return { status: "True" };
  return { status: "False", reason: "ContainersNotInitialized", message: `containers with incomplete status: ${namesText(incomplete)}` };
}
const namesText = (statuses: readonly ContainerStatus[]): string => `[${statuses.map(({ name }) => name).join(" ")}]`;

function containersReadiness(pod: Pod, { phase, init, regular }: Standing): Verdict {
  if (phase === "Succeeded") return { status: "False", reason: "PodCompleted" };
  if (phase === "Failed") return { status: "False", reason: "PodFailed" };
  const sidecars = init.filter((_, i) => pod.spec.initContainers?.[i]?.restartPolicy === "Always");
  const unready = [...sidecars, ...regular].filter(({ ready }) => !ready);
  if (unready.length === 0) return { status: "True" };
  return { status: "False", reason: "ContainersNotReady", message: `containers with unready status: ${namesText(unready)}` };
}

function throughGates(pod: Pod, ready: Verdict): Verdict {
  if (ready.status !== "True") return ready;
  const messages = (pod.spec.readinessGates ?? []).flatMap(({ conditionType }) => {
    const condition = pod.status?.conditions?.find(({ type }) => type === conditionType);
    if (condition === undefined) return [`corresponding condition of pod readiness gate "${conditionType}" does not exist.`];
    if (condition.status === "True") return [];
    return [`the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`];
  });
  return messages.length === 0 ? ready : { status: "False", reason: "ReadinessGatesNotReady", message: messages.join(", ") };
}
