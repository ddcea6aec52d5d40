import { type ApiObject, isNamespaceTerminating } from "../../../kube/client/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { RETRY_MS_MAX } from "../framework/limits.ts";

/**
 * Remembers the owners for which a terminating namespace has refused a creation. Such a namespace loses its pods before their owners,
 * and each deleted pod enqueues its owner at once, whatever the queue's backoff is. The owner would ask for a replacement each time.
 */
export class TerminatingBrake {
  readonly #clock: Clock;
  /** The keys are the owners' UIDs, so an owner in a new namespace of the same name is not affected. The oldest refusal comes first. */
  readonly #refusals = new Map<string, { readonly error: unknown; readonly untilMs: number }>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `create`, unless the namespace has refused this owner recently. In that case it rejects with the same error. */
  async run<T>({ metadata: { uid } }: ApiObject, create: () => Promise<T>): Promise<T> {
    for (const [owner, { untilMs }] of this.#refusals) {
      if (untilMs > this.#clock.monotonicMs()) break;
      this.#refusals.delete(owner);
    }
    const refusal = this.#refusals.get(uid);
    if (refusal !== undefined) throw refusal.error;
    try {
      return await create();
    } catch (error) {
      if (isNamespaceTerminating(error) && !this.#refusals.has(uid))
        this.#refusals.set(uid, { error, untilMs: this.#clock.monotonicMs() + RETRY_MS_MAX });
      throw error;
    }
  }
}
