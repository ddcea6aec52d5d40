import type { Pod } from "../../../kube/api/index.ts";
import { backoffMs, maxOf } from "../../../lib/base/index.ts";
import { changedResources, containersOf } from "../config/index.ts";
import { DEADLINE } from "../plan/index.ts";
import { CRASH_LOOP, CREATING, type Exit, listStatuses, readViews, type Views, waitsWith } from "./containers.ts";
import { CRASH_BACKOFF_MS, CRASH_BACKOFF_MS_MAX } from "./limits.ts";
import type { PodState, Stage } from "./stages.ts";
import { type StatusFacts, statusOf } from "./status.ts";
import { advance, endAll, listOutdated, RUN, reboot, replace } from "./transitions.ts";

export type PodAction =
  | { readonly kind: "none" }
  /** Look again after so long. */
  | { readonly kind: "later"; readonly ms: number }
  | { readonly kind: "status"; readonly status: Readonly<Record<string, unknown>> }
  /** Its containers are over and it was asked to go. */
  | { readonly kind: "remove" };

export interface PlanFacts extends StatusFacts {
  readonly nowMs: number;
  /** Since when the pod is in its state; wall clock. */
  readonly sinceMs: number;
  /** The pod's node was killed or stopped while its containers ran, and the status does not show that yet. */
  readonly nodeEnd?: "kill" | "stop" | undefined;
}

const KILLED: Exit = { code: 137, reason: "Error" };
/** A kubelet reports this for containers that it finds dead after its machine has started again. */
const LOST: Exit = { code: 255, reason: "Unknown" };
const INTERRUPTED: Exit = { code: 143, reason: "Error" };

/** The pod's state. "Over": only its deletion remains. */
export function stateOf(pod: Pod): PodState | "Over" {
  const phase = pod.status?.phase ?? "Pending";
  if (phase === "Succeeded" || phase === "Failed") return "Over";
  if (pod.metadata.deletionTimestamp !== undefined) return "Terminating";
  const reasons = listStatuses(pod).flatMap(({ state }) => (state?.waiting === undefined ? [] : (state.waiting.reason ?? CREATING)));
  if (reasons.includes(CRASH_LOOP)) return "Crashed";
  if (reasons.length > 0) return "Waiting";
  return phase === "Running" ? "Running" : "Pending";
}

export const countRestarts = (pod: Pod): number => listStatuses(pod).reduce((sum, { restartCount }) => sum + restartCount, 0);
export const hasRunningContainer = (pod: Pod): boolean => listStatuses(pod).some(({ state }) => state?.running !== undefined);

/** The next action of a hollow kubelet for a pod. Pure: depends on the stages and the given time. */
export function planPod(pod: Pod, stages: readonly Stage[], facts: PlanFacts): PodAction {
  const state = stateOf(pod);
  if (state === "Over") return pod.metadata.deletionTimestamp === undefined ? { kind: "none" } : { kind: "remove" };
  if (facts.nodeEnd !== undefined) return restartWithNode(pod, stages, facts);
  const left = deadlineLeftMs(pod, facts.nowMs);
  if (state === "Terminating" || left === undefined) return planStage(pod, state, stages, facts);
  if (left <= 0) return { kind: "status", status: { ...end(pod, KILLED, facts).status, ...DEADLINE } };
  const action = planStage(pod, state, stages, facts);
  if (action.kind === "none") return { kind: "later", ms: left };
  return action.kind === "later" ? { kind: "later", ms: Math.min(action.ms, left) } : action;
}
function deadlineLeftMs({ spec: { activeDeadlineSeconds }, status }: Pod, nowMs: number): number | undefined {
  if (activeDeadlineSeconds === undefined || status?.startTime === undefined) return undefined;
  return Date.parse(status.startTime) + activeDeadlineSeconds * 1_000 - nowMs;
}

const show = (pod: Pod, views: Views, facts: PlanFacts) => ({ kind: "status", status: statusOf(pod, views, facts) }) as const;
const end = (pod: Pod, how: Exit, facts: PlanFacts) => show(pod, endAll(pod, readViews(pod, facts.now), how, facts.now), facts);
const findStage = (pod: Pod, stages: readonly Stage[], state: PodState): Stage | undefined =>
  stages.find((stage) => stage.from === state && selects(stage, pod));

/** A container that starts again meets the same stage as a new one, so a missing image stays missing. */
function nextAtStart(pod: Pod, stages: readonly Stage[]): Stage["next"] {
  const next = findStage(pod, stages, "Pending")?.next ?? RUN;
  return next.kind === "stays" ? { kind: "waiting", reason: CREATING, message: "" } : next;
}

function restartWithNode(pod: Pod, stages: readonly Stage[], facts: PlanFacts): PodAction {
  const isService = (pod.spec.restartPolicy ?? "Always") === "Always";
  const how = facts.nodeEnd === "kill" ? LOST : isService ? { code: 0, reason: "Completed" } : INTERRUPTED;
  if (stateOf(pod) === "Terminating") return end(pod, how, facts);
  const views = reboot(pod, readViews(pod, facts.now), how, facts.now);
  return show(
    pod,
    advance(pod, views, nextAtStart(pod, stages), facts.now, (view) => waitsWith(view, CREATING)),
    facts,
  );
}

function planStage(pod: Pod, state: PodState, stages: readonly Stage[], facts: PlanFacts): PodAction {
  const elapsed = facts.nowMs - facts.sinceMs;
  const stage = findStage(pod, stages, state);
  if (state === "Terminating") return terminate(pod, stage, elapsed, facts);
  if (listOutdated(pod).length > 0) return show(pod, replace(pod, readViews(pod, facts.now), nextAtStart(pod, stages), facts.now), facts);
  const isCrashed = state === "Crashed";
  const next = stage?.next ?? (isCrashed ? nextAfterCrash(pod, stages) : undefined);
  if (next === undefined || next.kind === "stays") return observeChanges(pod, facts);
  const left = Math.max(stage?.delayMs ?? 0, isCrashed ? crashBackoffMs(pod) : 0) - elapsed;
  if (left > 0) {
    const observed = observeChanges(pod, facts);
    return observed.kind === "none" ? { kind: "later", ms: left } : observed;
  }
  return show(
    pod,
    advance(pod, readViews(pod, facts.now), next, facts.now, isCrashed ? (view) => waitsWith(view, CRASH_LOOP) : undefined),
    facts,
  );
}

/** A container that a stage has failed by name when it started fails again. Any other one runs. */
function nextAfterCrash(pod: Pod, stages: readonly Stage[]): Stage["next"] {
  const next = findStage(pod, stages, "Pending")?.next;
  return next?.kind === "exited" && next.container !== undefined ? next : RUN;
}

/** A container that does not stop by itself is killed at the end of the grace period. */
function terminate(pod: Pod, stage: Stage | undefined, elapsed: number, facts: PlanFacts): PodAction {
  const graceMs = Number(pod.metadata.deletionGracePeriodSeconds ?? 0) * 1_000;
  const stopsAfter = stage === undefined || stage.next.kind !== "exited" ? Number.POSITIVE_INFINITY : stage.delayMs;
  const left = Math.min(stopsAfter, graceMs) - elapsed;
  if (left > 0) return { kind: "later", ms: left };
  const code = stopsAfter <= graceMs && stage?.next.kind === "exited" ? stage.next.code : KILLED.code;
  return end(pod, { code, reason: code === 0 ? "Completed" : "Error" }, facts);
}

const readyIn = (conditions: unknown): string | undefined =>
  (conditions as readonly { type: string; status: string }[] | undefined)?.find(({ type }) => type === "Ready")?.status;

/**
 * Reports what needs no restart: a new generation, with its sizes and debug containers, and the Ready condition. Others set readiness
 * gates, and mark the pods of a silent node as not ready.
 */
function observeChanges(pod: Pod, facts: PlanFacts): PodAction {
  const { metadata, spec, status } = pod;
  const wasReady = readyIn(status?.conditions);
  if (status?.containerStatuses === undefined || wasReady === undefined) return { kind: "none" };
  const statuses = listStatuses(pod);
  const isResized = containersOf(pod).some(({ name, resources = {} }) => {
    const shown = statuses.find((one) => one.name === name)?.resources;
    return shown !== undefined && changedResources(resources, shown).length > 0;
  });
  const isBehind = isResized || (status.observedGeneration ?? 1) < (metadata.generation ?? 1);
  if (!isBehind && wasReady === "True" && (spec.readinessGates ?? []).length === 0) return { kind: "none" };
  const action = show(pod, advance(pod, readViews(pod, facts.now), { kind: "stays" }, facts.now), facts);
  return isBehind || readyIn(action.status["conditions"]) !== wasReady ? action : { kind: "none" };
}

function selects({ selector: s, next, from }: Stage, pod: Pod): boolean {
  const { labels = {}, annotations = {}, ownerReferences = [] } = pod.metadata;
  const has = (wanted: Readonly<Record<string, string>>, given: Readonly<Record<string, string>>): boolean =>
    Object.entries(wanted).every(([key, value]) => given[key] !== undefined && (value === "*" || given[key] === value));
  const name = next.kind === "stays" ? undefined : next.container;
  const named = containersOf(pod).filter((container) => container.name === name);
  const hasEnded = from !== "Pending" && listStatuses(pod).some((one) => one.name === name && one.state?.terminated !== undefined);
  const images = (name === undefined ? pod.spec.containers : named).map(({ image = "" }) => image);
  return (
    (name === undefined || (named.length > 0 && !hasEnded)) &&
    has(s.labels, labels) &&
    has(s.annotations, annotations) &&
    (s.endsOnce === undefined || (pod.spec.restartPolicy ?? "Always") !== "Always") &&
    (s.owner === "" || ownerReferences.some((o) => o.controller === true && o.kind === s.owner)) &&
    (s.imagePrefixes.length === 0 || images.some((image) => s.imagePrefixes.some((prefix) => image.startsWith(prefix))))
  );
}

function crashBackoffMs(pod: Pod): number {
  const counts = listStatuses(pod).flatMap(({ state, restartCount }) => (state?.waiting?.reason === CRASH_LOOP ? restartCount : []));
  return backoffMs(maxOf([1, ...counts]) - 1, CRASH_BACKOFF_MS, CRASH_BACKOFF_MS_MAX);
}
