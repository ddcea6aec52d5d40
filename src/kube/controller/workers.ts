import { type EventRecorder, isConflict, runWorkers, WorkQueue } from "../client/index.ts";
import type { Caches } from "./caches.ts";
import { QUIET_CONFLICTS } from "./limits.ts";
import type { ControllerMetrics } from "./metrics.ts";
import type { Settings } from "./options.ts";
import { reconcileObject } from "./reconciliation.ts";

const FINISHED = new Error("the reconciliation has ended");

export interface WorkerParts {
  readonly settings: Settings;
  readonly caches: Caches;
  readonly events: EventRecorder;
  readonly metrics: ControllerMetrics;
  /** Reads the clock, because a process that was paused has not run the timer that ends its term. */
  isLeader(): boolean;
}

/** Reconciles objects until `term` aborts, and resolves when the last reconciliation has returned. */
export async function runTerm({ settings, caches, events, metrics, isLeader }: WorkerParts, term: AbortSignal): Promise<void> {
  if (term.aborted) return;
  const { client, log, timeout } = settings;
  const queue = new WorkQueue({ client, meter: metrics.createQueueMeter() });
  const objects = caches.listerOf(settings.resource);
  const running = new Set<AbortController>();
  const unsubscribe = caches.subscribe((key) => queue.add(key));
  const lost = (): Error => new Error("this replica no longer leads");
  term.addEventListener("abort", () => {
    unsubscribe();
    queue.stop();
    for (const scope of running) scope.abort(lost());
  });

  const work = async (key: string): Promise<void> => {
    const object = objects.get(key);
    queue.cancelWait(key);
    if (object === undefined || term.aborted) return;
    if (!isLeader()) throw lost();
    const scope = new AbortController();
    const { signal } = scope;
    const timer = client.clock.after(timeout, () => scope.abort(new Error(`the reconciliation took more than ${timeout} ms`)));
    const beforeWrite = (): void => {
      if (!isLeader()) throw lost();
    };
    running.add(scope);
    try {
      const delayMs = await reconcileObject(
        { settings, caches, events, signal, client: client.withGuard({ signal, beforeWrite }) },
        object,
      );
      metrics.results[delayMs === undefined ? "success" : "requeue_after"]++;
      // Even a delay of 0 goes through the clock, so that the object cannot keep the event loop to itself.
      if (delayMs !== undefined) queue.addAfter(key, Math.max(1, delayMs));
    } finally {
      timer.cancel();
      running.delete(scope);
      // A call that the function has left running must not write later, when another reconciliation has the object.
      scope.abort(FINISHED);
    }
  };
  await runWorkers(queue, settings.workers, work, (object, error, retries) => {
    if (term.aborted) return;
    metrics.results.error++;
    const why = error instanceof Error ? error.message : String(error);
    // The first conflicts only mean that the cache was behind.
    const level = isConflict(error) && retries < QUIET_CONFLICTS ? "debug" : "error";
    log[level]("the reconciliation failed, and will be retried", { object, why });
  });
}
