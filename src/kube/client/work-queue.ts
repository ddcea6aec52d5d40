import { backoffMs, type Duration, toMilliseconds } from "../../lib/base/index.ts";
import type { Clock, Timer } from "../../lib/host/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { checkOptions } from "./arguments.ts";
import { REQUEUE_MS_MAX, REQUEUE_MS_MIN, REQUEUES_BURST, REQUEUES_PER_SECOND } from "./limits.ts";
import type { QueueMeter } from "./loop-metrics.ts";
import type { RestClient } from "./rest.ts";

export interface WorkQueueOptions {
  /** Default: the client's clock, or else the machine's. */
  readonly clock?: Clock | undefined;
  readonly client?: RestClient | undefined;
  readonly minMs?: number;
  readonly maxMs?: number;
  readonly meter?: QueueMeter | undefined;
}

/**
 * Keys that need work. Each key is queued once, and only one worker handles it at a time; if it is added meanwhile, it is handled again
 * afterwards.
 */
export class WorkQueue {
  readonly #clock: Clock;
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #meter: QueueMeter | undefined;
  readonly #dirty = new Set<string>();
  readonly #busy = new Set<string>();
  #ready: string[] = [];
  #head = 0;
  readonly #waiting = new Map<string, { readonly atMs: number; readonly timer: Timer }>();
  readonly #failures = new Map<string, number>();
  readonly #takers: ((key: string | undefined) => void)[] = [];
  #tokens = REQUEUES_BURST;
  #filledMs: number;
  #stopped = false;

  constructor(options: WorkQueueOptions = {}) {
    const error = checkOptions("WorkQueue", "WorkQueue: options", options);
    if (error !== undefined) throw error;
    this.#clock = options.clock ?? options.client?.clock ?? createNodeClock();
    this.#minMs = options.minMs ?? REQUEUE_MS_MIN;
    this.#maxMs = options.maxMs ?? REQUEUE_MS_MAX;
    this.#meter = options.meter;
    this.#filledMs = this.#clock.monotonicMs();
  }

  get length(): number {
    return this.#ready.length - this.#head;
  }
  add(key: string): void {
    if (this.#stopped || this.#dirty.has(key)) return;
    this.#dirty.add(key);
    this.#meter?.added(key);
    if (!this.#busy.has(key)) this.#push(key);
  }
  /** If a key is added with several delays, the earliest counts. */
  addAfter(key: string, delay: Duration): void {
    const delayMs = typeof delay === "number" ? delay : toMilliseconds(delay, "addAfter: delay");
    if (this.#stopped) return;
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const atMs = this.#clock.monotonicMs() + delayMs;
    const waiting = this.#waiting.get(key);
    if (waiting !== undefined && waiting.atMs <= atMs) return;
    waiting?.timer.cancel();
    const timer = this.#clock.after(Math.min(delayMs, TIMER_MS_MAX), () => {
      this.#waiting.delete(key);
      if (delayMs > TIMER_MS_MAX) this.addAfter(key, delayMs - TIMER_MS_MAX);
      else this.add(key);
    });
    this.#waiting.set(key, { atMs, timer });
  }
  /** Takes back what `addAfter` has not added yet. */
  cancelWait(key: string): void {
    this.#waiting.get(key)?.timer.cancel();
    this.#waiting.delete(key);
  }
  /** After a failure: longer each time until `forget`. */
  addRateLimited(key: string): void {
    const failures = this.#failures.get(key) ?? 0;
    if (this.#meter !== undefined) this.#meter.retries++;
    this.#failures.set(key, failures + 1);
    this.addAfter(key, Math.max(backoffMs(failures, this.#minMs, this.#maxMs), this.#bucketMs()));
  }
  requeues(key: string): number {
    return this.#failures.get(key) ?? 0;
  }
  forget(key: string): void {
    this.#failures.delete(key);
  }
  /** The next key; undefined once the queue is stopped. Each taken key ends with `done`. */
  take(): Promise<string | undefined> {
    const key = this.#pop();
    if (key !== undefined || this.#stopped) return Promise.resolve(key);
    return new Promise((resolve) => this.#takers.push(resolve));
  }
  done(key: string): void {
    this.#meter?.done(key);
    this.#busy.delete(key);
    if (this.#dirty.has(key)) this.#push(key);
  }
  stop(): void {
    this.#stopped = true;
    for (const { timer } of this.#waiting.values()) timer.cancel();
    this.#waiting.clear();
    for (const taker of this.#takers.splice(0)) taker(undefined);
  }
  [Symbol.dispose](): void {
    this.stop();
  }

  #push(key: string): void {
    const taker = this.#takers.shift();
    if (taker === undefined) {
      this.#ready.push(key);
      return;
    }
    this.#take(key);
    taker(key);
  }
  #pop(): string | undefined {
    if (this.#stopped || this.#head === this.#ready.length) return undefined;
    const key = this.#ready[this.#head++] as string;
    // shift() on a long array takes linear time: remove the taken keys together.
    if (this.#head > 1_024 && this.#head * 2 > this.#ready.length) {
      this.#ready = this.#ready.slice(this.#head);
      this.#head = 0;
    }
    this.#take(key);
    return key;
  }
  #take(key: string): void {
    this.#busy.add(key);
    this.#dirty.delete(key);
    this.#meter?.taken(key);
  }
  /** A reservation in the bucket that all keys share. */
  #bucketMs(): number {
    const now = this.#clock.monotonicMs();
    this.#tokens = Math.min(REQUEUES_BURST, this.#tokens + ((now - this.#filledMs) / 1_000) * REQUEUES_PER_SECOND);
    this.#filledMs = now;
    this.#tokens -= 1;
    return this.#tokens >= 0 ? 0 : (-this.#tokens / REQUEUES_PER_SECOND) * 1_000;
  }
}
/** Node's timers overflow beyond this. */
const TIMER_MS_MAX = 2_000_000_000;

/** What workers use of a queue: one that a program built before the rest was there does as well. */
type WorkedQueue = Pick<WorkQueue, "take" | "forget" | "requeues" | "addRateLimited" | "done">;

/** `count` workers until the queue stops; resolves when the last one is idle. `work` says what of its failure to log by throwing. */
export async function runWorkers(
  queue: WorkedQueue,
  count: number,
  work: (key: string) => Promise<void>,
  failed: (key: string, error: unknown, requeues: number) => void,
): Promise<void> {
  const worker = async (): Promise<void> => {
    for (let key = await queue.take(); key !== undefined; key = await queue.take()) {
      try {
        await work(key);
        queue.forget(key);
      } catch (error) {
        failed(key, error, queue.requeues(key));
        queue.addRateLimited(key);
      } finally {
        queue.done(key);
      }
    }
  };
  await Promise.all(Array.from({ length: count }, worker));
}
