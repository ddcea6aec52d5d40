/** A stack of clean-up functions that run in reverse order. Unlike AsyncDisposableStack, it lets a second caller wait for the end. */
export class Disposers {
  readonly #stack: (() => unknown)[] = [];
  #disposing: Promise<void> | undefined;

  defer(dispose: () => unknown): void {
    this.#stack.push(dispose);
  }

  /** Registers the resource's `stop` method, and returns the resource. */
  use<T extends { stop(): unknown } | undefined>(resource: T): T {
    if (resource !== undefined) this.defer(() => resource.stop());
    return resource;
  }

  /** Runs every disposer once, even if one fails, and rejects with the first error. A second call returns the same promise. */
  readonly dispose = (): Promise<void> => {
    this.#disposing ??= this.#unwind();
    return this.#disposing;
  };

  async #unwind(): Promise<void> {
    const errors: unknown[] = [];
    for (const dispose of this.#stack.splice(0).reverse()) {
      try {
        await dispose();
      } catch (error) {
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
  }
}

/**
 * Calls `start` with a new `Disposers`. If `start` fails, the clean-up functions that it has registered run before the error is
 * rethrown. If it succeeds, none of them run: `start` should return `disposers.dispose` as part of its result, for a later shutdown.
 */
export async function startOrUnwind<T>(start: (disposers: Disposers) => Promise<T>): Promise<T> {
  const disposers = new Disposers();
  try {
    return await start(disposers);
  } catch (error) {
    // Ignore clean-up errors, which would hide the original one.
    await disposers.dispose().catch(() => {});
    throw error;
  }
}

/** Like `Promise.all`, but if one fails to open, the others are closed before it rejects. */
export async function openAllOrNone<T extends { close(): unknown }>(opening: readonly Promise<T | readonly T[]>[]): Promise<T[]> {
  const results = await Promise.allSettled(opening);
  const opened = results.flatMap<T>((result) => (result.status === "fulfilled" ? result.value : []));
  const failure = results.find((result) => result.status === "rejected");
  if (failure === undefined) return opened;
  await Promise.allSettled(opened.map((resource) => resource.close()));
  throw failure.reason;
}
