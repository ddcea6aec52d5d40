/**
 * Signals that a CRD's current definition of its objects (its "shape") is no longer served, because the CRD was changed or deleted.
 * Open watches subscribe so that they can end. All entries of the resource table that were built from that shape share
 * one instance.
 */
export class Retirement {
  readonly #listeners = new Set<() => void>();
  #isRetired = false;
  /** The CRD's revision at which this shape first appeared. */
  readonly sinceRevision: number;

  constructor(sinceRevision: number) {
    this.sinceRevision = sinceRevision;
  }

  /**
   * Calls `listener` once. That happens immediately if the shape is already retired, as it may be for a request that was queued. Returns
   * a function that unsubscribes.
   */
  subscribe(listener: () => void): () => void {
    if (this.#isRetired) listener();
    else this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }
  retire(): void {
    if (this.#isRetired) return;
    this.#isRetired = true;
    for (const listener of [...this.#listeners]) listener();
  }
}
