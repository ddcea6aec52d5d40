import type { LabelSelector } from "../../../kube/meta/index.ts";
import { INDEXED_LABELS_MAX } from "./limits.ts";
import type { NodeTable } from "./node-table.ts";
import type { PodInfo } from "./pod-info.ts";

/** Pods with the slots of their nodes. */
export type PlacedPods = ReadonlyMap<PodInfo, number>;
type ByValue = Map<string, Map<PodInfo, number>>;

const namesValues = ({ operator }: LabelSelector[number]): boolean => operator === "in" || operator === "=" || operator === "==";
const sizeOf = (groups: readonly PlacedPods[]): number => groups.reduce((sum, pods) => sum + pods.size, 0);

/**
 * Placed pods by the values of their labels, so that the first pod of a workload does not look at all pods of the cluster. A label is indexed when a
 * selector first asks for it: a standby scheduler keeps nothing here.
 */
export class PodsByLabel {
  readonly #table: NodeTable;
  readonly #labels = new Map<string, ByValue>();
  constructor(table: NodeTable) {
    this.#table = table;
  }

  add(pod: PodInfo, slot: number): void {
    for (const [key, byValue] of this.#labels) insert(byValue, key, pod, slot);
  }
  remove(pod: PodInfo): void {
    for (const [key, byValue] of this.#labels) {
      const value = labelOf(pod, key);
      if (value === undefined) continue;
      const pods = byValue.get(value);
      pods?.delete(pod);
      if (pods?.size === 0) byValue.delete(value);
    }
  }

  /** Groups that contain every pod that the selector matches, each once. undefined: any pod may match. */
  candidates(selector: LabelSelector): readonly PlacedPods[] | undefined {
    let fewest: readonly PlacedPods[] | undefined;
    for (const requirement of selector.filter(namesValues)) {
      const byValue = this.#indexOf(requirement.key);
      if (byValue === undefined) continue;
      const groups = [...new Set(requirement.values)].flatMap((value) => byValue.get(value) ?? []);
      if (fewest === undefined || sizeOf(groups) < sizeOf(fewest)) fewest = groups;
    }
    return fewest;
  }
  #indexOf(key: string): ByValue | undefined {
    const existing = this.#labels.get(key);
    if (existing !== undefined || this.#labels.size >= INDEXED_LABELS_MAX) return existing;
    const byValue: ByValue = new Map();
    for (let slot = 0; slot < this.#table.capacity; slot++)
      for (const pod of this.#table.at(slot)?.pods.values() ?? []) insert(byValue, key, pod, slot);
    this.#labels.set(key, byValue);
    return byValue;
  }
}

const labelOf = ({ labels }: PodInfo, key: string): string | undefined => (Object.hasOwn(labels, key) ? labels[key] : undefined);
function insert(byValue: ByValue, key: string, pod: PodInfo, slot: number): void {
  const value = labelOf(pod, key);
  if (value === undefined) return;
  const pods = byValue.get(value);
  if (pods === undefined) byValue.set(value, new Map([[pod, slot]]));
  else pods.set(pod, slot);
}
