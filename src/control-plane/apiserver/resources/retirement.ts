/** The end of a definition's form, which all rows that show this form share. */
export class Retirement {
  readonly #listeners = new Set<() => void>();
  #isOver = false;
  /** The revision of the definition in which this form was first seen. */
  readonly sinceRevision: number;

  constructor(sinceRevision: number) {
    this.sinceRevision = sinceRevision;
  }

  /** Calls `retired` once; at once if that has happened, since a request may hold a row while it waits. Returns what unsubscribes. */
  subscribe(retired: () => void): () => void {
    if (this.#isOver) retired();
    else this.#listeners.add(retired);
    return () => void this.#listeners.delete(retired);
  }
  retire(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    for (const retired of [...this.#listeners]) retired();
  }
}
