import { type Amounts, noAmounts } from "./amounts.ts";
import { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";
import type { FilterStage, NamedStage, Rejection } from "./types.ts";

/** Checks nodes as if other pods ran there, without changing the cluster. */
export interface Trial {
  /** Starts a trial with this node's present state. */
  start(node: NodeInfo): void;
  put(pod: PodInfo): void;
  take(pod: PodInfo): void;
  /** The filters' verdict for the trial's present state. */
  verdict(): Rejection | undefined;
}
/** `stages`: all of the pod that is to find a place. */
export const trialOf = (stages: readonly NamedStage[]): Trial =>
  stages.every(({ stage }) => stage.isStatic || stage.filterUsed) ? new TrialByNumbers(stages) : new WholeTrial(stages);

/** A trial that only adds up amounts: one preemption tries hundreds of nodes. */
class TrialByNumbers implements Trial {
  readonly #stages: readonly NamedStage[];
  #node: NodeInfo | undefined;
  /** Without extended resources: a pod that requests them has no `filterUsed`. */
  readonly #used: Amounts = noAmounts();
  #pods = 0;
  constructor(stages: readonly NamedStage[]) {
    this.#stages = stages;
  }
  start(node: NodeInfo): void {
    const { milliCpu, memory, ephemeralStorage } = node.requested;
    this.#used.milliCpu = milliCpu;
    this.#used.memory = memory;
    this.#used.ephemeralStorage = ephemeralStorage;
    this.#pods = node.pods.size;
    this.#node = node;
  }
  put(pod: PodInfo): void {
    this.#count(pod, 1);
  }
  take(pod: PodInfo): void {
    this.#count(pod, -1);
  }
  #count({ requests: { actual } }: PodInfo, times: 1 | -1): void {
    this.#used.milliCpu += times * actual.milliCpu;
    this.#used.memory += times * actual.memory;
    this.#used.ephemeralStorage += times * actual.ephemeralStorage;
    this.#pods += times;
  }
  verdict(): Rejection | undefined {
    const node = this.#node as NodeInfo;
    for (const { stage } of this.#stages) {
      const rejection = stage.filterUsed ? stage.filterUsed(node, this.#used, this.#pods) : stage.filter(node);
      if (rejection) return rejection;
    }
    return undefined;
  }
}

class WholeTrial implements Trial {
  readonly #originals: readonly NamedStage[];
  #stages: readonly FilterStage[] = [];
  #node = new NodeInfo("");
  constructor(stages: readonly NamedStage[]) {
    this.#originals = stages;
  }
  start(node: NodeInfo): void {
    this.#node = node.copy();
    this.#stages = this.#originals.map(({ stage }) => stage.copy?.() ?? stage);
  }
  put(pod: PodInfo): void {
    this.#node.addPod(pod);
    for (const stage of this.#stages) stage.addPod?.(pod, this.#node);
  }
  take(pod: PodInfo): void {
    this.#node.removePod(pod.uid);
    for (const stage of this.#stages) stage.removePod?.(pod, this.#node);
  }
  verdict(): Rejection | undefined {
    for (const stage of this.#stages) {
      const rejection = stage.filter(this.#node);
      if (rejection) return rejection;
    }
    return undefined;
  }
}

/** Pods nominated to this node with at least the same priority. */
export const waitingFor = (pod: PodInfo, { nominated }: NodeInfo): readonly PodInfo[] =>
  nominated.length === 0 ? nominated : nominated.filter((p) => p.uid !== pod.uid && p.priority >= pod.priority);

/**
 * Whether the pod fits both with and without the pods nominated to the node: they may still go elsewhere, so affinity to them must not be
 * relied on.
 */
export function verdictAmong(waiting: readonly PodInfo[], trial: Trial): Rejection | undefined {
  if (waiting.length === 0) return trial.verdict();
  for (const other of waiting) trial.put(other);
  const among = trial.verdict();
  for (const other of waiting) trial.take(other);
  return among ?? trial.verdict();
}
