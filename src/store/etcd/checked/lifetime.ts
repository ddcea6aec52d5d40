/** Tracks whether a store is usable. When it ends, pending calls are rejected, because a failed member never responds to them. */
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

  /** Settles as `call` does, or rejects when the store ends. A synchronous throw also becomes a rejection. */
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
