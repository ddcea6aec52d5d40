import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { RESOURCES } from "../../api/index.ts";
import { StatusError } from "../../meta/index.ts";
import { isAlreadyExists, isNamespaceTerminating, isNotFound } from "../errors.ts";
import {
  EVENT_CALM_MS,
  EVENT_HELD_LOOK_MS,
  EVENT_HELD_MS_MAX,
  EVENT_QUEUE_MAX,
  EVENT_STOP_MS,
  EVENT_WRITES_MAX,
  EVENTS_FEW,
} from "../limits.ts";
import { RefusalLog } from "../refusals.ts";
import { ClientClosed } from "../transport.ts";

const TRIES_MAX = 12;
const TRY_AGAIN_MS = 10_000;

interface Queued {
  readonly key: string;
  readonly namespace: string | undefined;
  readonly sinceMs: number;
  readonly write: () => Promise<void>;
}
interface WriterOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly isBusy?: () => boolean;
}

/**
 * Writes events concurrently, but those with the same key in order, so that a count follows its event. While `isBusy`, other work goes
 * first.
 */
export class EventWriter {
  #queue: Queued[] = [];
  /** Events that wait for a write with the same key, by key. */
  readonly #busy = new Map<string, Queued[]>();
  readonly #o: WriterOptions;
  readonly #refusals: RefusalLog;
  /** Aborted when the time for stopping has passed. */
  readonly #end = new AbortController();
  #isStopping = false;
  #waiting = 0;
  /** Counts the events that were dropped since the queue was last empty. */
  #dropped = 0;
  /** When the component was last busy. */
  #busyMs = Number.NEGATIVE_INFINITY;
  #look: Timer | undefined;
  /** An event that waited long may be written now, even if the component is busy. */
  #isTurn = true;
  #onIdle: (() => void)[] = [];
  constructor(options: WriterOptions) {
    this.#o = options;
    this.#refusals = new RefusalLog(options, RESOURCES.events, ["create", "patch"]);
  }
  /** Returns false if the event was dropped. */
  offer(key: string, namespace: string | undefined, write: () => Promise<void>): boolean {
    if (this.#isStopping) return false;
    if (this.#waiting >= EVENT_QUEUE_MAX) {
      if (this.#dropped === 0) this.#o.log.warn("dropping new events: too many are queued", { queued: this.#waiting });
      this.#dropped++;
      return false;
    }
    this.#queue.push({ key, namespace, write, sinceMs: this.#o.clock.monotonicMs() });
    this.#waiting++;
    this.#next();
    return true;
  }
  #next(): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      if (this.#busy.size >= this.#atOnce(next)) break;
      this.#queue.shift();
      this.#isTurn = false;
      const before = this.#busy.get(next.key);
      if (before !== undefined) before.push(next);
      else void this.#all(next);
    }
    if (this.#waiting === 0 && this.#dropped > 0) {
      this.#o.log.info("the event queue is empty again", { dropped: this.#dropped });
      this.#dropped = 0;
    }
    if (this.#busy.size === 0) this.#idle();
  }
  /**
   * A burst of work creates many events, whose writes would slow down the work itself. Events that waited long are written one after
   * another, with a pause after each while the work continues.
   */
  #atOnce({ sinceMs }: Queued): number {
    const { clock, isBusy } = this.#o;
    const nowMs = clock.monotonicMs();
    const isAtWork = isBusy?.() === true;
    if (isAtWork) this.#busyMs = nowMs;
    const isCalm = this.#waiting <= EVENTS_FEW || nowMs - this.#busyMs >= EVENT_CALM_MS;
    if (this.#isStopping || (!isAtWork && isCalm)) return EVENT_WRITES_MAX;
    if (nowMs - sinceMs >= EVENT_HELD_MS_MAX && (!isAtWork || this.#isTurn)) return 1;
    this.#isTurn = false;
    this.#look ??= clock.after(EVENT_HELD_LOOK_MS, () => {
      this.#look = undefined;
      this.#isTurn = true;
      this.#next();
    });
    return 0;
  }
  /** Writes the events of one key until none of them waits. */
  async #all(first: Queued): Promise<void> {
    const behind: Queued[] = [];
    this.#busy.set(first.key, behind);
    for (let next: Queued | undefined = first; next !== undefined; next = behind.shift()) {
      this.#waiting--;
      await this.#attempt(next);
    }
    this.#busy.delete(first.key);
    this.#next();
  }
  async #attempt({ write, namespace }: Queued): Promise<void> {
    for (let tries = 0; tries < TRIES_MAX && !this.#end.signal.aborted; tries++) {
      try {
        await write();
        this.#refusals.succeeded();
        return;
      } catch (error) {
        if (error instanceof ClientClosed) return;
        // A refusal stays one; a lost connection does not.
        if (error instanceof StatusError) {
          if (isNamespaceTerminating(error)) this.#dropQueued(namespace);
          else if (!isAlreadyExists(error) && !isNotFound(error)) this.#refusals.failed(error);
          return;
        }
        await pause(this.#o.clock, TRY_AGAIN_MS * (tries === 0 ? 0.05 : 1), this.#end.signal);
      }
    }
  }
  /** A terminating namespace would refuse each of its events, and a rollout may have left a thousand of them here. */
  #dropQueued(namespace: string | undefined): void {
    const others = this.#queue.filter((queued) => queued.namespace !== namespace);
    this.#waiting -= this.#queue.length - others.length;
    this.#queue = others;
  }
  /** Resolves when all running writes are done, if the server answers now. */
  flush(): Promise<void> {
    return this.#busy.size === 0 ? Promise.resolve() : new Promise((resolve) => this.#onIdle.push(resolve));
  }
  /** Takes no more, and writes what waits as far as the server answers in time. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#look?.cancel();
    const deadline = this.#o.clock.after(EVENT_STOP_MS, () => this.#giveUp());
    this.#next();
    await this.flush();
    deadline.cancel();
  }
  #giveUp(): void {
    this.#o.log.warn("events were not written", { count: this.#waiting + this.#busy.size });
    this.#end.abort();
    this.#queue = [];
    this.#idle();
  }
  #idle(): void {
    for (const resolve of this.#onIdle.splice(0)) resolve();
  }
}
