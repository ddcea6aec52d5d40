import { CHANGES_MAX } from "./limits.js";
import type { PodInfo } from "./pod-info.js";

/** The changed nodes in order. Code that keeps a count over all nodes can then update it for the changed ones only. */
export class Changes {
  #slots: number[] = [];
  /** For each change: the pod that came or went, where nothing else changed. */
  #pods: (PodInfo | undefined)[] = [];
  /** Position of the oldest change that is still known. */
  #from = 0;
  /** By slot: position of its latest change. */
  readonly #latest: number[] = [];

  /** Position of the next change; readers keep it for `since`. */
  get end(): number {
    return this.#from + this.#slots.length;
  }
  add(slot: number, pod?: PodInfo): void {
    if (this.#slots.length >= CHANGES_MAX) {
      this.#slots = this.#slots.slice(CHANGES_MAX / 2);
      this.#pods = this.#pods.slice(CHANGES_MAX / 2);
      this.#from += CHANGES_MAX / 2;
    }
    this.#latest[slot] = this.end;
    this.#slots.push(slot);
    this.#pods.push(pod);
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
  /** The changed slots, without those where only pods came or went that do not matter. undefined: the changes are no longer known. */
  affecting(from: number, matters: (pod: PodInfo) => boolean): ReadonlySet<number> | undefined {
    if (from < this.#from) return undefined;
    const slots = new Set<number>();
    for (let i = from - this.#from; i < this.#slots.length; i++) {
      const pod = this.#pods[i];
      if (pod === undefined || matters(pod)) slots.add(this.#slots[i] as number);
    }
    return slots;
  }
}
