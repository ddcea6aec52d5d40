import { type EventRecorder, isConflict, runWorkers, WorkQueue } from "../client/index.ts";
import type { Caches } from "./caches.ts";
import { ABORTED_CALL_MS_MAX, QUIET_CONFLICTS } from "./limits.ts";
import type { ControllerMetrics } from "./metrics.ts";
import type { Settings } from "./options.ts";
import { OwnWrites } from "./own-writes.ts";
import { type Reconciliation, reconcileObject } from "./reconciliation.ts";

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
  const running = new Set<(reason: Error) => void>();
  const ownWrites = new OwnWrites();
  const unsubscribe = caches.subscribe((key) => queue.add(key), ownWrites);
  const lost = (): Error => new Error("this replica no longer leads");
  term.addEventListener("abort", () => {
    unsubscribe();
    queue.stop();
    for (const abort of running) abort(lost());
  });

  const beforeWrite = (): void => {
    if (term.aborted || !isLeader()) throw lost();
  };

  const work = async (key: string): Promise<void> => {
    const cached = objects.get(key);
    queue.cancelWait(key);
    if (cached === undefined) return;
    const object = await ownWrites.newestOf(cached);
    if (term.aborted) return;
    beforeWrite();
    // The call's signal aborts first, and then the status can still be written until `whole` aborts.
    const [call, whole] = [new AbortController(), new AbortController()];
    const { signal } = call;
    const abandoned = Promise.withResolvers<never>();
    let timer = client.clock.after(timeout, () => abort(new Error(`the reconciliation took more than ${timeout} ms`)));
    const abort = (reason: Error): void => {
      timer.cancel();
      timer = client.clock.after(ABORTED_CALL_MS_MAX, () => {
        log.error("a reconciliation ignores its signal, and is abandoned", { object: key, why: reason.message });
        abandoned.reject(reason);
      });
      call.abort(reason);
    };
    running.add(abort);
    const run: Reconciliation = {
      settings,
      caches,
      ownWrites,
      signal,
      events: {
        event: (...args) => {
          if (!whole.signal.aborted && !term.aborted && isLeader()) events.event(...args);
        },
      },
      client: client.withGuard({ signal, beforeWrite }),
      finishingClient: client.withGuard({ signal: whole.signal, beforeWrite }),
    };
    try {
      const delayMs = await Promise.race([reconcileObject(run, object), abandoned.promise]);
      metrics.results[delayMs === undefined ? "success" : "requeue_after"]++;
      // Even a delay of 0 goes through the clock, so that the object cannot keep the event loop to itself.
      if (delayMs !== undefined) queue.addAfter(key, Math.max(1, delayMs));
    } finally {
      timer.cancel();
      running.delete(abort);
      // A request that the function has left running must not write later, when another reconciliation has the object.
      call.abort(FINISHED);
      whole.abort(FINISHED);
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
