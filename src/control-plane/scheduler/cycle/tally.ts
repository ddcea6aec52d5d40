import type { LabelSelector } from "../../../kube/meta/index.ts";
import type { Changes } from "./changes.ts";
import { TALLIES_MAX, TALLIES_MIN, TALLY_CELLS_MAX } from "./limits.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeTable } from "./node-table.ts";
import type { CountedPod } from "./pod-info.ts";
import type { PodsByLabel } from "./pods-by-label.ts";
import { EMPTY_VALUE, NOWHERE, type Topologies, type Topology } from "./topology.ts";

export interface PodSelection {
  /** Every pod that counts matches it. */
  readonly selector: LabelSelector;
  counts(pod: CountedPod): boolean;
}
/** The part of a selection that says what is counted. */
export const countingPods = (pods: PodSelection): Pick<Selection, "countOn" | "pods"> => ({
  pods,
  countOn: (node) => {
    let n = 0;
    for (const pod of node.pods.values()) if (pods.counts(pod)) n++;
    return n;
  },
});

/** The question that a tally answers: which pods are counted, on which nodes, and by which label. */
export interface Selection {
  /** Equal for equal questions of different pods. */
  readonly key: string;
  readonly topologyKey: string;
  /** A node without the label counts as one whose label is empty. */
  readonly orEmpty: boolean;
  countOn(node: NodeInfo): number;
  /**
   * Where `countOn` counts the pods that this says, and `isCounted` reads only a node's name, labels and taints. Then far fewer pods and nodes are
   * looked at.
   */
  readonly pods?: PodSelection;
  /** Whether what is on this node counts for its value. */
  isCounted(node: NodeInfo): boolean;
  /** Returns false if other data that the answers depend on has changed. */
  isCurrent?(): boolean;
}

/** Counts the matching pods by node and by label value; kept from one cycle to the next. */
export class Tally {
  readonly topology: Topology;
  readonly selection: Selection;
  /** By slot, of all nodes. */
  onNode: Int32Array;
  /** By number of the value, of nodes that count. */
  byValue: Int32Array;
  /** Sum over all values. */
  total = 0;
  /** Values that a node has which counts. */
  domains = 0;
  readonly #table: NodeTable;
  /** By slot: the value for which the node counts. */
  #valueOf: Int32Array;
  /** By number of the value: nodes that count. */
  #nodes: Int32Array;
  #seen = -1;
  #least: number | undefined;
  #atLeast = 0;
  constructor(selection: Selection, topology: Topology, table: NodeTable) {
    this.selection = selection;
    this.topology = topology;
    this.#table = table;
    this.onNode = new Int32Array(table.capacity);
    this.#valueOf = new Int32Array(table.capacity).fill(NOWHERE);
    this.byValue = new Int32Array(topology.size);
    this.#nodes = new Int32Array(topology.size);
  }

  update(changes: Changes, labeled?: PodsByLabel): void {
    if (this.#table.capacity > this.onNode.length) this.#growSlots();
    if (this.topology.size > this.byValue.length) this.#growValues();
    const { pods } = this.selection;
    const recount = (slot: number): void => this.#set(slot, this.#countOn(slot));
    const isKnown = pods === undefined ? changes.since(this.#seen, recount) : changes.affecting(this.#seen, pods.counts, recount);
    if (!isKnown) this.#recountAll(labeled);
    this.#seen = changes.end;
  }
  #recountAll(labeled: PodsByLabel | undefined): void {
    const { pods } = this.selection;
    const candidates = pods && labeled?.candidates(pods.selector);
    const counts = new Int32Array(this.#table.capacity);
    for (const group of candidates ?? [])
      for (const [pod, slot] of group) if (pods?.counts(pod)) counts[slot] = (counts[slot] as number) + 1;
    for (let slot = 0; slot < counts.length; slot++) this.#set(slot, candidates ? (counts[slot] as number) : this.#countOn(slot));
  }
  #countOn(slot: number): number {
    const node = this.#table.at(slot);
    return node?.object === undefined ? 0 : this.selection.countOn(node);
  }
  #growSlots(): void {
    this.onNode = grown(this.onNode, this.#table.capacity, 0);
    this.#valueOf = grown(this.#valueOf, this.#table.capacity, NOWHERE);
  }
  #growValues(): void {
    const size = Math.max(this.topology.size, this.byValue.length * 2);
    this.byValue = grown(this.byValue, size, 0);
    this.#nodes = grown(this.#nodes, size, 0);
  }

  /** Subtracts the node's old count and adds its present one. */
  #set(slot: number, pods: number): void {
    const node = this.#table.at(slot);
    const isThere = node?.object !== undefined;
    const n = isThere ? pods : 0;
    const value = isThere && this.selection.isCounted(node) ? this.#placeOf(slot) : NOWHERE;
    const [oldN, oldValue] = [this.onNode[slot] as number, this.#valueOf[slot] as number];
    if (n === oldN && value === oldValue) return;
    this.onNode[slot] = n;
    this.#valueOf[slot] = value;
    // In this order no value disappears temporarily, which would require a new search for its count.
    if (value !== NOWHERE) this.#add(value, n, 1);
    if (oldValue !== NOWHERE) this.#add(oldValue, -oldN, -1);
  }
  #placeOf(slot: number): number {
    const value = this.topology.ids[slot] as number;
    return value === NOWHERE && this.selection.orEmpty ? EMPTY_VALUE : value;
  }
  #add(value: number, n: number, nodes: 1 | -1): void {
    const [before, nodesBefore] = [this.byValue[value] as number, this.#nodes[value] as number];
    const [now, nodesNow] = [before + n, nodesBefore + nodes];
    this.byValue[value] = now;
    this.#nodes[value] = nodesNow;
    this.total += n;
    this.domains += (nodesNow > 0 ? 1 : 0) - (nodesBefore > 0 ? 1 : 0);
    if (this.#least === undefined) return;
    if (nodesBefore > 0 && before === this.#least) this.#atLeast--;
    if (nodesNow > 0 && now === this.#least) this.#atLeast++;
    if (this.#atLeast === 0 || (nodesNow > 0 && now < this.#least)) this.#least = undefined;
  }

  /** Whether a node that counts has this value. */
  hasValue(value: number): boolean {
    return (this.#nodes[value] as number) > 0;
  }
  /** The smallest count of a value, with `moved` added to some values; infinite where there is no value. */
  least(moved?: ReadonlyMap<number, number>): number {
    if (this.#least === undefined) this.#findLeast();
    const least = this.#least as number;
    if (moved === undefined || moved.size === 0) return least;
    let found = Number.POSITIVE_INFINITY;
    let elsewhere = this.#atLeast;
    for (const [value, n] of moved) {
      if (!this.hasValue(value)) continue;
      const count = this.byValue[value] as number;
      if (count === least) elsewhere--;
      found = Math.min(found, count + n);
    }
    return Math.min(found, elsewhere > 0 ? least : this.#leastBesides(moved));
  }
  #findLeast(): void {
    this.#least = Number.POSITIVE_INFINITY;
    this.#atLeast = 0;
    for (let value = 0; value < this.byValue.length; value++) {
      if (!this.hasValue(value)) continue;
      const n = this.byValue[value] as number;
      if (n < this.#least) {
        this.#least = n;
        this.#atLeast = 0;
      }
      if (n === this.#least) this.#atLeast++;
    }
  }
  #leastBesides(values: ReadonlyMap<number, number>): number {
    let least = Number.POSITIVE_INFINITY;
    for (let value = 0; value < this.byValue.length; value++)
      if (this.hasValue(value) && !values.has(value)) least = Math.min(least, this.byValue[value] as number);
    return least;
  }
}
function grown(old: Int32Array, size: number, filler: number): Int32Array {
  const next = new Int32Array(size).fill(filler, old.length);
  next.set(old);
  return next;
}

/** Cached tallies; the least recently used ones are dropped first. */
export class Tallies {
  readonly #all = new Map<string, Tally>();
  readonly #table: NodeTable;
  readonly #topologies: Topologies;
  readonly #changes: Changes;
  readonly #labeled: PodsByLabel | undefined;
  constructor(table: NodeTable, topologies: Topologies, changes: Changes, labeled?: PodsByLabel) {
    this.#labeled = labeled;
    this.#table = table;
    this.#topologies = topologies;
    this.#changes = changes;
  }
  get size(): number {
    return this.#all.size;
  }
  /** The counts for the cluster's present state, valid until a pod or a node changes. */
  of(selection: Selection): Tally {
    const known = this.#all.get(selection.key);
    this.#all.delete(selection.key);
    const isCurrent = known !== undefined && known.selection.isCurrent?.() !== false;
    const tally = isCurrent ? known : new Tally(selection, this.#topologies.of(selection.topologyKey), this.#table);
    this.#all.set(selection.key, tally);
    tally.update(this.#changes, this.#labeled);
    const max = Math.max(TALLIES_MIN, Math.min(TALLIES_MAX, Math.floor(TALLY_CELLS_MAX / this.#table.capacity)));
    if (this.#all.size > max) for (const key of this.#all.keys()) if (this.#all.delete(key) && this.#all.size <= max) break;
    return tally;
  }
}
