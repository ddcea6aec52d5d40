/**
 * Pods whose victims are being deleted. Until the API shows that all of these are gone or terminating, the pod is not tried again: it would
 * find no room, and might evict more pods.
 */
export class Preemptions {
  /** Victims by the uid of the preempting pod, and the other way round. */
  readonly #victims = new Map<string, Set<string>>();
  readonly #by = new Map<string, Set<string>>();
  readonly #over: (uid: string) => void;
  /** `over`: called when the last victim of this pod is gone. */
  constructor(over: (uid: string) => void) {
    this.#over = over;
  }

  isUnderWay(uid: string): boolean {
    return this.#victims.has(uid);
  }
  start(uid: string, victims: Iterable<string>): void {
    this.end(uid);
    const left = new Set(victims);
    if (left.size === 0) return;
    this.#victims.set(uid, left);
    for (const victim of left) this.#by.set(victim, (this.#by.get(victim) ?? new Set()).add(uid));
  }
  /** The victim is deleted or terminating. */
  left(victim: string): void {
    for (const uid of this.#by.get(victim) ?? []) {
      const victims = this.#victims.get(uid);
      victims?.delete(victim);
      if (victims?.size === 0) this.#forget(uid);
    }
    this.#by.delete(victim);
  }
  /** The preemption failed, or its pod no longer waits. */
  end(uid: string): void {
    for (const victim of this.#victims.get(uid) ?? []) {
      const waiting = this.#by.get(victim);
      if (waiting?.delete(uid) && waiting.size === 0) this.#by.delete(victim);
    }
    this.#forget(uid);
  }
  #forget(uid: string): void {
    if (this.#victims.delete(uid)) this.#over(uid);
  }
}
