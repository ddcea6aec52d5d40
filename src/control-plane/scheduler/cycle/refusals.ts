import type { Changes } from "./changes.ts";
import type { Rejections } from "./diagnosis.ts";
import type { NodeInfo } from "./node-info.ts";
import type { NodeTable } from "./node-table.ts";
import type { PodInfo } from "./pod-info.ts";
import type { Filters, Rejection } from "./types.ts";

/** A key for pods that all nodes answer in the same way; undefined if more than resource amounts and priority matters. */
export function kindOf(pod: PodInfo, { stages, only }: Filters): string | undefined {
  if (only !== undefined || stages.some(({ stage }) => stage.usedKey === undefined)) return undefined;
  return `${pod.priority} ${stages.map(({ stage }) => stage.usedKey).join()}`;
}

/**
 * Why each node refuses one kind of pod, updated for changed nodes only. If the first of hundreds of pods found no room, the next ones need
 * not check thousands of nodes again.
 */
export class Refusals implements Rejections {
  readonly #table: NodeTable;
  readonly #changes: Changes;
  readonly #bySlot: (Rejection | undefined)[] = [];
  readonly #counts = new Map<Rejection, number>();
  #seen = -1;
  size = 0;
  constructor(table: NodeTable, changes: Changes) {
    this.#table = table;
    this.#changes = changes;
  }

  /** What is read after it holds until the next update. */
  update(verdict: (node: NodeInfo) => Rejection | undefined): void {
    const look = (slot: number): void => {
      const node = this.#table.at(slot);
      this.#set(slot, node?.object === undefined ? undefined : verdict(node));
    };
    const isKnown = this.#seen >= 0 && this.#changes.since(this.#seen, look);
    if (!isKnown) for (let slot = 0; slot < this.#table.capacity; slot++) look(slot);
    this.#seen = this.#changes.end;
  }
  #set(slot: number, now: Rejection | undefined): void {
    const before = this.#bySlot[slot];
    if (now === before) return;
    this.#bySlot[slot] = now;
    if (before) this.#count(before, -1);
    if (now) this.#count(now, 1);
  }
  #count(rejection: Rejection, by: 1 | -1): void {
    this.size += by;
    const nodes = (this.#counts.get(rejection) ?? 0) + by;
    if (nodes === 0) this.#counts.delete(rejection);
    else this.#counts.set(rejection, nodes);
  }

  of({ slot }: NodeInfo): Rejection | undefined {
    return this.#bySlot[slot];
  }
  counted(): Iterable<readonly [Rejection, number]> {
    return this.#counts;
  }
}
