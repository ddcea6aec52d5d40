import { type AffinityTerm, type PodInfo, termSelects } from "./pod-info.ts";
import type { Labels } from "./shapes.ts";
import { NOWHERE, type Topologies, type Topology } from "./topology.ts";

/** Numbers by the value of a node's label. */
class Sums {
  #by = new Int32Array(0);
  #nonZero = 0;
  get isEmpty(): boolean {
    return this.#nonZero === 0;
  }
  of(value: number): number {
    return this.#by[value] ?? 0;
  }
  add(value: number, n: number): void {
    if (value >= this.#by.length) {
      const next = new Int32Array(Math.max(value + 1, this.#by.length * 2));
      next.set(this.#by);
      this.#by = next;
    }
    const before = this.#by[value] as number;
    this.#by[value] = before + n;
    this.#nonZero += (before + n === 0 ? 0 : 1) - (before === 0 ? 0 : 1);
  }
}

/** One affinity term, with the number of placed pods that have it, by label value of their node. */
export interface CountedTerm {
  readonly term: AffinityTerm;
  readonly topology: Topology;
  /**
   * Counts as required anti-affinity and as required affinity; and the sum of weights as preferred affinity, minus those as preferred
   * anti-affinity.
   */
  readonly against: Sums;
  readonly required: Sums;
  readonly preferred: Sums;
  pods: number;
}

const NONE: ReadonlySet<CountedTerm> = new Set();

/** Affinity terms of pods that have a node. Most pods of a cluster share a few terms, so each needs only one check against another pod. */
export class TermIndex {
  readonly #terms = new Map<string, CountedTerm>();
  readonly #byNamespace = new Map<string, Set<CountedTerm>>();
  /** Those that choose namespaces by label. */
  readonly #byLabels = new Set<CountedTerm>();
  readonly #topologies: Topologies;
  readonly #labelsOf: (namespace: string) => Labels;
  constructor(topologies: Topologies, labelsOf: (namespace: string) => Labels) {
    this.#topologies = topologies;
    this.#labelsOf = labelsOf;
  }

  /**
   * Updates the counts when a pod is added to the node in the slot (1) or removed (-1), and before (-1) and after (1) the node's labels
   * change.
   */
  count(pod: PodInfo, slot: number, by: 1 | -1): void {
    for (const term of pod.antiAffinity) this.#add(term, "against", slot, by, by);
    for (const term of pod.affinity) this.#add(term, "required", slot, by, by);
    for (const { term, weight } of pod.preferredAffinity) this.#add(term, "preferred", slot, by, by * weight);
    for (const { term, weight } of pod.preferredAntiAffinity) this.#add(term, "preferred", slot, by, -by * weight);
  }
  #add(term: AffinityTerm, kind: "against" | "required" | "preferred", slot: number, by: 1 | -1, n: number): void {
    const said = this.#terms.get(term.key) ?? this.#enter(term);
    said.pods += by;
    const value = said.topology.ids[slot] as number;
    if (value !== NOWHERE) said[kind].add(value, n);
    if (said.pods === 0) this.#leave(said);
  }
  #enter(term: AffinityTerm): CountedTerm {
    const topology = this.#topologies.of(term.topologyKey);
    const said = { term, topology, against: new Sums(), required: new Sums(), preferred: new Sums(), pods: 0 };
    this.#terms.set(term.key, said);
    if (term.namespaceSelector !== undefined) this.#byLabels.add(said);
    else
      for (const namespace of term.namespaces) {
        const there = this.#byNamespace.get(namespace);
        if (there) there.add(said);
        else this.#byNamespace.set(namespace, new Set([said]));
      }
    return said;
  }
  #leave(said: CountedTerm): void {
    this.#terms.delete(said.term.key);
    this.#byLabels.delete(said);
    for (const namespace of said.term.namespaces) {
      const there = this.#byNamespace.get(namespace);
      if (there?.delete(said) && there.size === 0) this.#byNamespace.delete(namespace);
    }
  }

  /** The terms that match this pod. */
  meaning(pod: PodInfo): readonly CountedTerm[] {
    const found: CountedTerm[] = [];
    if (this.#terms.size === 0) return found;
    for (const said of this.#byNamespace.get(pod.namespace) ?? NONE) if (termSelects(said.term, pod, this.#labelsOf)) found.push(said);
    for (const said of this.#byLabels) if (termSelects(said.term, pod, this.#labelsOf)) found.push(said);
    return found;
  }
}

export const isSaying = ({ affinity, antiAffinity, preferredAffinity, preferredAntiAffinity }: PodInfo): boolean =>
  affinity.length + antiAffinity.length + preferredAffinity.length + preferredAntiAffinity.length > 0;
