/**
 * Tracks whether an embedded store is still usable. When the store stops or fails, pending calls are rejected, because
 * they would otherwise hang forever.
 */
export class Lifetime {
  readonly #listeners = new Set<(error: Error) => void>();
  #error: Error | undefined;

  /** Why the store cannot be used; undefined while it can. */
  get error(): Error | undefined {
    return this.#error;
  }

  /** Marks the store as unusable and notifies the listeners. Calls after the first are ignored. */
  end(error: Error): void {
    if (this.#error !== undefined) return;
    this.#error = error;
    for (const listener of this.#listeners) listener(error);
    this.#listeners.clear();
  }

  /** Returns a function that removes the listener. */
  onEnd(listener: (error: Error) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Returns the result of `call`, or rejects as soon as the store stops. A synchronous throw also becomes a rejection. */
  async run<T>(call: () => Promise<T>): Promise<T> {
    if (this.#error !== undefined) throw this.#error;
    let removeListener = (): void => {};
    try {
      return await new Promise<T>((resolve, reject) => {
        removeListener = this.onEnd(reject);
        call().then(resolve, reject);
      });
    } finally {
      removeListener();
    }
  }
}
