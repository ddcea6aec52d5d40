/**
 * Notifies open watches when the schema that they were started with is no longer served, because its CRD was changed or
 * deleted. The watches then close. All served versions of one CRD schema share an instance.
 */
export class Retirement {
  readonly #listeners = new Set<() => void>();
  #isRetired = false;
  /** The CRD's revision at which this schema first appeared. */
  readonly sinceRevision: number;

  constructor(sinceRevision: number) {
    this.sinceRevision = sinceRevision;
  }

  /**
   * Calls `listener` once, when the schema is retired. If it already is, as can happen to a queued request, the call is
   * immediate. Returns a function that unsubscribes.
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
