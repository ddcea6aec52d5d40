import { equalJson, type ManagedFieldsEntry } from "../meta/index.ts";
import type { Comparison } from "./compare.ts";
import { HANDOVERS_MAX } from "./limits.ts";

/** A write, its manager and its time: together with the previous owners, this determines the next ones. */
interface Handover {
  readonly comparison: Comparison;
  readonly manager: string;
  readonly apiVersion: string;
  readonly subresource: string;
  readonly now: string;
}
type Entries = readonly ManagedFieldsEntry[];
interface Known {
  readonly handover: Handover;
  readonly after: ManagedFieldsEntry[] | undefined;
}

const common = new WeakSet<Entries>();
/** Several objects share this list. */
export const areCommonOwners = (entries: Entries): boolean => common.has(entries);

/**
 * Caches how a write changes a list of owners, for objects with the same list. A scheduler or kubelet writes the same fields of thousands
 * of pods within a second; created from one template, they started with the same owners and continue to share them.
 */
export class Handovers {
  /** The latest last; of each list the latest write only. */
  readonly #known = new Map<Entries, Known>();

  after(before: Entries, handover: Handover, make: () => ManagedFieldsEntry[] | undefined): ManagedFieldsEntry[] | undefined {
    const known = this.#known.get(before);
    if (known !== undefined && isSame(known.handover, handover)) {
      if (known.after !== undefined) common.add(known.after);
      return known.after;
    }
    const after = make();
    this.#known.delete(before);
    this.#known.set(before, { handover, after });
    if (this.#known.size > HANDOVERS_MAX) this.#known.delete(this.#known.keys().next().value as Entries);
    return after;
  }
}

const isSame = (a: Handover, b: Handover): boolean =>
  a.now === b.now &&
  a.manager === b.manager &&
  a.subresource === b.subresource &&
  a.apiVersion === b.apiVersion &&
  equalJson(a.comparison.added, b.comparison.added) &&
  equalJson(a.comparison.modified, b.comparison.modified) &&
  equalJson(a.comparison.removed, b.comparison.removed);
