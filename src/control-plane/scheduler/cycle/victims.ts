import { type KubeObject, type LabelSelector, matchesLabels } from "../../../kube/meta/index.ts";
import type { NodeInfo } from "./node-info.ts";
import { byImportance, type PodInfo, selectorOf } from "./pod-info.ts";
import type { BudgetShape } from "./shapes.ts";
import { type Trial, verdictAmong, waitingFor } from "./trial.ts";
import type { Rejection } from "./types.ts";

/** A node that has room for the pod after evicting these victims. */
export interface Candidate {
  readonly node: string;
  /** Most important first. */
  readonly victims: readonly PodInfo[];
  /** Number of disruption budgets that the evictions violate. */
  readonly violations: number;
  readonly topPriority: number;
  readonly priorities: number;
  /** When the first of the most important ones began, in ms. */
  readonly startedMs: number;
}
export const isCandidate = (x: Candidate | Rejection): x is Candidate => "victims" in x;

/** A budget with its selector read. */
interface Budget {
  readonly namespace: string | undefined;
  readonly selector: LabelSelector;
  readonly allowed: number;
  readonly disrupted: Readonly<Record<string, string>>;
}
export function budgetsOf(objects: Iterable<KubeObject & BudgetShape>): readonly Budget[] {
  const budgets: Budget[] = [];
  for (const { metadata, spec, status } of objects) {
    const selector = selectorOf(spec?.selector);
    // A budget without a selector protects no pods.
    if (selector === undefined || selector.length === 0) continue;
    const { disruptionsAllowed = 0, disruptedPods = {} } = status ?? {};
    budgets.push({ namespace: metadata.namespace, selector, allowed: disruptionsAllowed, disrupted: disruptedPods });
  }
  return budgets;
}

/**
 * Removes all less important pods, then adds back as many as possible: first those that a budget protects, and the more important ones
 * before others.
 */
export function victimsOn(pod: PodInfo, node: NodeInfo, trial: Trial, budgets: readonly Budget[]): Candidate | Rejection {
  const lesser = lesserOn(node, pod.priority);
  if (lesser.length === 0) return NO_VICTIMS;
  trial.start(node);
  const waiting = waitingFor(pod, node);
  for (const other of lesser) trial.take(other);
  const rejection = verdictAmong(waiting, trial);
  if (rejection) return rejection;
  const isProtected = budgets.length === 0 ? NONE : protectedBy(lesser, budgets);
  const victims: PodInfo[] = [];
  for (const wanted of isProtected.size === 0 ? [false] : [true, false])
    for (const other of lesser) {
      if (isProtected.has(other) !== wanted) continue;
      trial.put(other);
      if (verdictAmong(waiting, trial) === undefined) continue;
      trial.take(other);
      victims.push(other);
    }
  // The pod fits without evictions, so resources are not the cause: an extender rejected the node.
  if (victims.length === 0) return NO_VICTIMS;
  if (isProtected.size > 0) victims.sort(byImportance);
  return candidateOf(node.name, victims, victims.filter((victim) => isProtected.has(victim)).length);
}
export function candidateOf(node: string, victims: readonly PodInfo[], violations: number): Candidate {
  // Adds an offset, so that several pods with negative priorities do not count as better than one.
  const priorities = victims.reduce((sum, { priority }) => sum + priority + 2 ** 31, 0);
  return { node, victims, violations, topPriority: victims[0]?.priority ?? 0, priorities, startedMs: earliestStart(victims) };
}
/** Pods of a lower priority, the most important first. */
function lesserOn({ byImportance }: NodeInfo, priority: number): readonly PodInfo[] {
  let first = 0;
  while (first < byImportance.length && (byImportance[first] as PodInfo).priority >= priority) first++;
  return first === 0 ? byImportance : byImportance.slice(first);
}
const NO_VICTIMS: Rejection = { plugin: "", canPreempt: false, reasons: ["No preemption victims found for incoming pod"] };
const NONE: ReadonlySet<PodInfo> = new Set();

/** The pods whose eviction would violate a budget, counted from the most important one. */
function protectedBy(pods: readonly PodInfo[], budgets: readonly Budget[]): ReadonlySet<PodInfo> {
  const allowed = budgets.map((b) => b.allowed);
  const breaking = new Set<PodInfo>();
  for (const pod of pods)
    budgets.forEach((budget, i) => {
      if (!covers(budget, pod)) return;
      const left = (allowed[i] as number) - 1;
      allowed[i] = left;
      if (left < 0) breaking.add(pod);
    });
  return breaking;
}
function covers({ namespace, selector, disrupted }: Budget, pod: PodInfo): boolean {
  if (namespace !== pod.namespace || Object.keys(pod.labels).length === 0 || !matchesLabels(selector, pod.labels)) return false;
  // It counts as disrupted already.
  return disrupted[pod.name] === undefined;
}

function earliestStart(victims: readonly PodInfo[]): number {
  let earliest = "";
  for (const { priority, status } of victims) {
    if (priority !== victims[0]?.priority) break;
    const start = status.startTime ?? "";
    if (start !== "" && (earliest === "" || start < earliest)) earliest = start;
  }
  return (earliest !== "" && Date.parse(earliest)) || Number.MAX_SAFE_INTEGER;
}
/** Equal for candidates that are equally good. */
export function worthOf(found: Candidate | Rejection): string {
  if (!isCandidate(found)) return "";
  const { violations, topPriority, priorities, victims, startedMs } = found;
  return `${violations} ${topPriority} ${priorities} ${victims.length} ${startedMs}`;
}
/**
 * Compares in this order: fewest violated budgets, lowest priority of the most important victim, smallest sum of priorities, fewest
 * victims, latest start.
 */
export function isBetter(a: Candidate, b: Candidate): boolean {
  const difference =
    a.violations - b.violations ||
    a.topPriority - b.topPriority ||
    a.priorities - b.priorities ||
    a.victims.length - b.victims.length ||
    b.startedMs - a.startedMs;
  return difference < 0;
}
