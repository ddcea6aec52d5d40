/** Signals that a CRD's shape is no longer served. All rows with that shape share one instance. */
export class Retirement {
  readonly #listeners = new Set<() => void>();
  #isRetired = false;
  /** The CRD's revision at which this shape first appeared. */
  readonly sinceRevision: number;

  constructor(sinceRevision: number) {
    this.sinceRevision = sinceRevision;
  }

  /**
   * Calls `retired` once, and immediately if the shape is already retired, since a waiting request may still hold a row. Returns a
   * function that unsubscribes.
   */
  subscribe(retired: () => void): () => void {
    if (this.#isRetired) retired();
    else this.#listeners.add(retired);
    return () => void this.#listeners.delete(retired);
  }
  retire(): void {
    if (this.#isRetired) return;
    this.#isRetired = true;
    for (const retired of [...this.#listeners]) retired();
  }
}
