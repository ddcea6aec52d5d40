import type { Cluster } from "./cluster.ts";
import { type Diagnosis, fitErrorText, RejectionCounts } from "./diagnosis.ts";
import type { DryRuns } from "./dry-runs.ts";
import { PREEMPTION_CANDIDATES_MIN, PREEMPTION_CANDIDATES_PERCENT } from "./limits.ts";
import type { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";
import { kindOf } from "./refusals.ts";
import { trialOf } from "./trial.ts";
import type { Filters, Rejection } from "./types.ts";
import { budgetsOf, type Candidate, isBetter, isCandidate, victimsOn } from "./victims.ts";

/** `forget`: the pod's nomination is no longer useful. */
interface Helpless {
  readonly kind: "helpless";
  readonly message: string;
  readonly forget: boolean;
}
export type Preemption = { readonly kind: "preempts"; readonly node: string; readonly victims: readonly PodInfo[] } | Helpless;

/** How many nodes are tried: a share of those on which an eviction could help, and at least so many. */
export interface PreemptionLimits {
  readonly percent?: number;
  readonly least?: number;
}

/** Finds the node on which evicting the fewest and least important pods makes room. Changes nothing. */
export function preempt(
  pod: PodInfo,
  diagnosis: Diagnosis,
  filters: Filters,
  cluster: Cluster,
  below: (bound: number) => number,
  limits?: PreemptionLimits,
): Preemption {
  return decided(tryNodes(pod, diagnosis, filters, cluster, { ...limits, below }));
}
/** All nodes that were found, for extenders to choose from; `decide` takes the best of what they leave. */
export function preemptionCandidates(
  pod: PodInfo,
  diagnosis: Diagnosis,
  filters: Filters,
  cluster: Cluster,
  below: (bound: number) => number,
  limits?: PreemptionLimits,
): readonly Candidate[] | Helpless {
  const all: Candidate[] = [];
  const found = tryNodes(pod, diagnosis, filters, cluster, { ...limits, below, all });
  return "kind" in found ? found : all;
}
export function decidePreemption(candidates: readonly Candidate[]): Preemption {
  const [first, ...others] = candidates;
  if (first === undefined) return { kind: "helpless", message: "no candidate node for preemption", forget: false };
  return decided(others.reduce((best, next) => (isBetter(next, best) ? next : best), first));
}
const decided = (found: Candidate | Helpless): Preemption =>
  "kind" in found ? found : { kind: "preempts", node: found.node, victims: found.victims };

function tryNodes(pod: PodInfo, diagnosis: Diagnosis, filters: Filters, cluster: Cluster, trying: Trying): Candidate | Helpless {
  const barred = whyNotEligible(pod, diagnosis, cluster);
  if (barred !== undefined) return { kind: "helpless", message: barred, forget: false };
  const { best, rejections } = tryAll(pod, diagnosis, filters, cluster, trying);
  if (best !== undefined) return best;
  const others: Rejection = { plugin: "", canPreempt: false, reasons: ["Preemption is not helpful for scheduling"] };
  const message = fitErrorText({ nodes: cluster.nodes.length, everywhere: undefined, rejections, others });
  return { kind: "helpless", message, forget: true };
}

function whyNotEligible(pod: PodInfo, diagnosis: Diagnosis, cluster: Cluster): string | undefined {
  if (pod.spec.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never.";
  const nominated = pod.status.nominatedNodeName ?? "";
  const node = cluster.node(nominated);
  const rejection = (node && diagnosis.rejections.of(node)) ?? diagnosis.others;
  if (nominated === "" || (rejection !== undefined && !rejection.canPreempt)) return undefined;
  const isLeaving = [...(node?.pods.values() ?? [])].some((p) => p.priority < pod.priority && leavesForAnother(p));
  return isLeaving ? "not eligible due to a terminating pod on the nominated node." : undefined;
}
const leavesForAnother = (pod: PodInfo): boolean =>
  pod.isTerminating &&
  (pod.status.conditions ?? []).some((c) => c.type === "DisruptionTarget" && c.status === "True" && c.reason === "PreemptionByScheduler");

/** Nodes on which an eviction could help. */
function possible({ nodes, rejections, others }: Diagnosis): number {
  let sum = others?.canPreempt === true ? nodes - rejections.size : 0;
  for (const [{ canPreempt }, times] of rejections.counted()) if (canPreempt) sum += times;
  return sum;
}
interface Trying extends PreemptionLimits {
  readonly below: (bound: number) => number;
  /** Gets every candidate, where the best one is not enough. */
  readonly all?: Candidate[];
}
/** Tries nodes until there are enough candidates. Returns the first of the best ones, and why the other nodes are none. */
function tryAll(pod: PodInfo, diagnosis: Diagnosis, filters: Filters, cluster: Cluster, trying: Trying) {
  const { below, all, percent = PREEMPTION_CANDIDATES_PERCENT, least = PREEMPTION_CANDIDATES_MIN } = trying;
  const { nodes, slots } = cluster;
  const left = possible(diagnosis);
  const enough = Math.min(left, Math.max(Math.floor((left * percent) / 100), least));
  const { attempt, runs } = attempts(pod, diagnosis, filters, cluster);
  const rejections = new RejectionCounts();
  let best: Candidate | undefined;
  let bestSlot = 0;
  let candidates = 0;
  let at = left === 0 ? 0 : below(nodes.length);
  for (let i = 0; left > 0 && i < nodes.length && !(best?.violations === 0 && candidates >= enough); i++) {
    const slot = slots[at] as number;
    const place = at;
    at = at + 1 === nodes.length ? 0 : at + 1;
    // Most results are no better than the best one so far.
    if (all === undefined && best !== undefined && runs?.isAsGood(slot, bestSlot)) {
      candidates++;
      continue;
    }
    const found = attempt(slot, place);
    if (found === undefined) continue;
    if (!isCandidate(found)) rejections.add(found);
    else {
      candidates++;
      all?.push(found);
      if (best !== undefined && !isBetter(found, best)) continue;
      best = found;
      bestSlot = slot;
    }
  }
  return { best, rejections };
}
type Attempt = Candidate | Rejection | undefined;
interface Attempts {
  /** Tries the node in this slot, at this position among all nodes. Returns undefined if no eviction could help there. */
  readonly attempt: (slot: number, at: number) => Attempt;
  /** Cached results, if only resource amounts matter. */
  readonly runs: DryRuns<Candidate | Rejection> | undefined;
}
function attempts(pod: PodInfo, diagnosis: Diagnosis, filters: Filters, cluster: Cluster): Attempts {
  const budgets = budgetsOf(cluster.objects.budgets());
  const trial = trialOf(filters.stages);
  const attempt = (_slot: number, at: number): Attempt => {
    const node = cluster.nodes[at] as NodeInfo;
    const isHelped = (diagnosis.rejections.of(node) ?? diagnosis.others)?.canPreempt === true;
    return isHelped ? victimsOn(pod, node, trial, budgets) : undefined;
  };
  const kind = budgets.length > 0 || cluster.isNominated(pod.uid) ? undefined : kindOf(pod, filters);
  if (kind === undefined) return { attempt, runs: undefined };
  const runs = cluster.dryRuns.of(kind);
  return { attempt: remembered(runs, attempt), runs };
}
/** Repeated preemptions find the same result on hundreds of nodes. */
function remembered(runs: DryRuns<Candidate | Rejection>, attempt: Attempts["attempt"]): Attempts["attempt"] {
  return (slot, at) => {
    const known = runs.known(slot);
    if (known !== undefined) return known;
    const found = attempt(slot, at);
    if (found !== undefined) runs.set(slot, found);
    return found;
  };
}
