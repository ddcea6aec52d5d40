import { CHANGES_MAX } from "./limits.ts";
import type { CountedPod } from "./pod-info.ts";

/**
 * What changed on a node, as far as counts of pods care: a pod came or went; the node came, went or has other labels or taints; or nothing that they
 * read.
 */
export type Cause = CountedPod | "node" | "other";

/** The changed nodes in order. Code that keeps a count over all nodes can then update it for the changed ones only. */
export class Changes {
  #slots: number[] = [];
  #causes: Cause[] = [];
  /** Position of the oldest change that is still known. */
  #from = 0;
  /** By slot: position of its latest change. */
  readonly #latest: number[] = [];

  /** Position of the next change; readers keep it for `since`. */
  get end(): number {
    return this.#from + this.#slots.length;
  }
  add(slot: number, cause: Cause = "node"): void {
    if (this.#slots.length >= CHANGES_MAX) {
      this.#slots = this.#slots.slice(CHANGES_MAX / 2);
      this.#causes = this.#causes.slice(CHANGES_MAX / 2);
      this.#from += CHANGES_MAX / 2;
    }
    this.#latest[slot] = this.end;
    this.#slots.push(slot);
    this.#causes.push(cause);
  }
  /** Grows whenever the node in this slot changes. */
  latest(slot: number): number {
    return this.#latest[slot] ?? -1;
  }
  /** Reports each changed slot once. Returns false if the changes since `from` are no longer known: then any node may have changed. */
  since(from: number, tell: (slot: number) => void): boolean {
    if (from < this.#from) return false;
    for (let at = from; at < this.end; at++) {
      const slot = this.#slots[at - this.#from] as number;
      if (this.#latest[slot] === at) tell(slot);
    }
    return true;
  }
  /** The same for the slots whose node changed, or where pods came or went that matter. */
  affecting(from: number, matters: (pod: CountedPod) => boolean, tell: (slot: number) => void): boolean {
    if (from < this.#from) return false;
    const slots = new Set<number>();
    for (let i = from - this.#from; i < this.#slots.length; i++) {
      const cause = this.#causes[i] as Cause;
      if (typeof cause === "string" ? cause === "node" : matters(cause)) slots.add(this.#slots[i] as number);
    }
    for (const slot of slots) tell(slot);
    return true;
  }
}
