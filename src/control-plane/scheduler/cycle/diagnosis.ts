import type { NodeInfo } from "./node-info.ts";
import type { Rejection } from "./types.ts";

/** Why nodes were refused, and how many. */
interface Refused {
  readonly size: number;
  /** How many nodes were refused so. */
  counted(): Iterable<readonly [Rejection, number]>;
}
/** The same, and which. */
export interface Rejections extends Refused {
  of(node: NodeInfo): Rejection | undefined;
}
/** Why a pod fits on no node. */
export interface Diagnosis {
  readonly nodes: number;
  /** A reason for all nodes, found before any was checked. */
  readonly everywhere: Rejection | undefined;
  readonly rejections: Rejections;
  /** The reason for nodes that were not checked. */
  readonly others: Rejection | undefined;
  /** Names of the plugins that rejected the pod: only changes that concern them can help. */
  readonly plugins: ReadonlySet<string>;
}

/** Counts rejections, most of which are the same few. */
export class RejectionCounts implements Refused {
  readonly #counts = new Map<Rejection, number>();
  #last: Rejection | undefined;
  #run = 0;
  size = 0;
  add(rejection: Rejection): void {
    this.size++;
    if (rejection !== this.#last) this.#count();
    this.#last = rejection;
    this.#run++;
  }
  #count(): void {
    if (this.#last) this.#counts.set(this.#last, (this.#counts.get(this.#last) ?? 0) + this.#run);
    this.#run = 0;
  }
  counted(): Iterable<readonly [Rejection, number]> {
    this.#count();
    return this.#counts;
  }
}
/** Rejections by slot, valid until the cluster changes. */
export class RejectionsBySlot extends RejectionCounts implements Rejections {
  readonly #bySlot: (Rejection | undefined)[];
  constructor(slots: number) {
    super();
    this.#bySlot = new Array<Rejection | undefined>(slots);
  }
  set(slot: number, rejection: Rejection): void {
    this.#bySlot[slot] = rejection;
    this.add(rejection);
  }
  of(node: NodeInfo): Rejection | undefined {
    return this.#bySlot[node.slot];
  }
}
/** Rejections by node name, which stay valid when the cluster changes. */
export function rejectionsByName(byName: ReadonlyMap<string, Rejection>): Rejections {
  const counts = new Map<Rejection, number>();
  for (const rejection of byName.values()) counts.set(rejection, (counts.get(rejection) ?? 0) + 1);
  return { size: byName.size, of: ({ name }) => byName.get(name), counted: () => counts };
}
export const NO_REJECTIONS: Rejections = rejectionsByName(new Map());

export const NO_NODES = "no nodes available to schedule pods";

interface Unfit extends Pick<Diagnosis, "nodes" | "everywhere" | "others"> {
  readonly rejections: Refused;
}
/** "0/5 nodes are available: 2 Insufficient cpu, 3 node(s) were unschedulable.", followed by the result of the preemption. */
export function fitErrorText(d: Unfit, afterwards = ""): string {
  const why = d.everywhere === undefined ? histogram(d) : d.everywhere.reasons.join(", ");
  return [`0/${d.nodes} nodes are available:`, why === "" ? "" : `${why}.`, afterwards].filter((part) => part !== "").join(" ");
}

function histogram({ nodes, rejections, others }: Unfit): string {
  const counts = new Map<string, number>();
  const count = (reason: string, times: number): void => void counts.set(reason, (counts.get(reason) ?? 0) + times);
  for (const [rejection, times] of rejections.counted()) for (const reason of rejection.reasons) count(reason, times);
  if (rejections.size < nodes) for (const reason of others?.reasons ?? []) count(reason, nodes - rejections.size);
  return [...counts]
    .map(([reason, n]) => `${n} ${reason}`)
    .sort()
    .join(", ");
}
