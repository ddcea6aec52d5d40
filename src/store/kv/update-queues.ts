import { type Bytes, latin1 } from "../../lib/base/index.ts";
import { unlessAborted } from "../../lib/host/index.ts";
import { OutcomeUnknown, StoreUnavailable } from "./errors.ts";
import { UPDATE_QUEUE_WAIT_MS_MAX } from "./limits.ts";
import { AbortScope } from "./scope.ts";
import type { Session } from "./session.ts";

/**
 * Serializes the `update()` calls that one `trimast/kv` handle makes for the same key, because N concurrent ones would
 * take N² attempts. This is only an optimization: safety comes from compare-and-set.
 */
export class UpdateQueues {
  readonly #session: Session;
  /** For each key, the functions that start its updates, in order of arrival. The first update is running. */
  readonly #queues = new Map<string, Set<() => void>>();

  constructor(session: Session) {
    this.#session = session;
  }

  async run<T>(key: Bytes, signal: AbortSignal | undefined, update: () => Promise<T>): Promise<T> {
    const { queue, turn, dequeue } = this.#enqueue(latin1(key));
    const waiting = new AbortScope(signal, this.#session.closing);
    try {
      await unlessAborted(turn, waiting.signal);
      // After this time the next update starts anyway. Otherwise a callback that itself calls `update()` on the same key would deadlock.
      const timer = this.#session.clock.after(UPDATE_QUEUE_WAIT_MS_MAX, dequeue);
      return await update().finally(() => timer.cancel());
    } catch (error) {
      // During an outage, start all queued updates now. Otherwise each would wait for its predecessors to time out
      // first.
      if (error instanceof StoreUnavailable || error instanceof OutcomeUnknown) for (const start of queue) start();
      throw error;
    } finally {
      waiting.detach();
      dequeue();
    }
  }

  /** Adds an update to a key's queue. `turn` resolves when it may run, and `dequeue` passes the turn on. */
  #enqueue(key: string) {
    let start = (): void => {};
    const turn = new Promise<void>((resolve) => {
      start = resolve;
    });
    const queue = this.#queues.get(key) ?? new Set();
    queue.add(start);
    this.#queues.set(key, queue);
    if (queue.size === 1) start();

    const dequeue = (): void => {
      if (!queue.delete(start)) return;
      const [startNext] = queue;
      if (startNext === undefined) this.#queues.delete(key);
      else startNext();
    };
    return { queue, turn, dequeue };
  }
}
