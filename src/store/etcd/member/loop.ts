import type { Clock, Timer } from "../../../lib/host/index.ts";
import type { RaftEvent } from "../../raft/types.ts";
import { TICK_MS, TIMER_MS_MIN, TURN_LATE_MS } from "./limits.ts";
import type { MemberConfig } from "./options.ts";

export interface LoopHandlers {
  /** Handles everything that happened since the last turn. */
  turn(events: RaftEvent[], nowMs: number): void;
  ticksUntilDeadline(): number;
  /** When something besides raft needs a turn; Infinity for never. */
  deadlineMs(nowMs: number): number;
  /** A turn threw: this member cannot go on. */
  fatal(error: unknown): void;
}

/** The mailbox of a member, and when a turn empties it: soon after an event, and when time next matters. */
export class Loop {
  readonly #clock: Clock;
  readonly #handlers: LoopHandlers;
  #events: RaftEvent[] = [];
  #isScheduled = false;
  #isTurning = false;
  #isPaused = false;
  #isStopped = false;
  #lastTickMs: number;
  #timer: Timer | undefined;
  #timerAtMs = Number.POSITIVE_INFINITY;
  /** The deadline of the next turn. Unlike `#timerAtMs`, it stays set after the timer has fired. */
  #dueMs = Number.POSITIVE_INFINITY;
  readonly #timeouts: Pick<MemberConfig, "electionMs" | "heartbeatMs">;

  constructor(clock: Clock, timeouts: Pick<MemberConfig, "electionMs" | "heartbeatMs">, handlers: LoopHandlers) {
    this.#timeouts = timeouts;
    this.#clock = clock;
    this.#handlers = handlers;
    // The first tick is due at once, so a single-member cluster elects itself immediately.
    this.#lastTickMs = clock.monotonicMs() - TICK_MS;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }
  /** A snapshot is being installed. */
  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** Leaves an event for the next turn without scheduling one. */
  add(event: RaftEvent): void {
    this.#events.push(event);
  }
  /** Leaves an event and schedules the turn that handles it. */
  enqueue(event: RaftEvent): void {
    this.#events.push(event);
    this.wake();
  }

  wake(): void {
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    this.#clock.soon(this.#runScheduled);
  }
  /** Runs a turn before this call returns; inside of a turn, schedules the next one. */
  runNow(): void {
    if (this.#isTurning) this.wake();
    else this.#run();
  }

  /** No turn runs until `resume`. */
  pause(): void {
    this.#isPaused = true;
  }
  resume(): void {
    this.#isPaused = false;
    this.wake();
  }
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Only this clears the flag. If other turns did, callbacks would pile up under steady load, and the process's timers would starve. */
  readonly #runScheduled = (): void => {
    this.#isScheduled = false;
    this.#run();
  };

  readonly #run = (): void => {
    if (this.#isStopped || this.#isPaused) return;
    this.#isTurning = true;
    try {
      const now = this.#clock.monotonicMs();
      const events = this.#events;
      this.#events = [];
      this.#addTicks(events, now);
      this.#handlers.turn(events, now);
      this.#armTimer(now);
    } catch (error) {
      this.#handlers.fatal(error);
    } finally {
      this.#isTurning = false;
    }
  };

  #addTicks(events: RaftEvent[], now: number): void {
    // A timer that fires a rounding error early still counts: otherwise it is armed again for nothing, over and over.
    const passed = Math.floor((now - this.#lastTickMs) / TICK_MS + 1e-6);
    if (passed < 1) return;
    const ticks = now - this.#dueMs > TURN_LATE_MS ? Math.min(passed, this.#ticksAfterStandstill()) : passed;
    this.#lastTickMs = ticks < passed ? now : this.#lastTickMs + ticks * TICK_MS;
    events.push({ kind: "tick", ticks });
  }

  /** After a stall, time advances only to one heartbeat before the deadline, so that messages in the sockets are read before an election starts. */
  #ticksAfterStandstill(): number {
    const { electionMs, heartbeatMs } = this.#timeouts;
    return Math.ceil(Math.max(electionMs / 2, this.#dueMs - this.#lastTickMs - heartbeatMs) / TICK_MS);
  }

  #armTimer(now: number): void {
    const raftAtMs = this.#lastTickMs + Math.max(1, this.#handlers.ticksUntilDeadline()) * TICK_MS;
    const atMs = Math.min(raftAtMs, this.#handlers.deadlineMs(now));
    this.#dueMs = Math.min(atMs, this.#timerAtMs);
    // A later deadline keeps the armed timer: it fires early, has nothing to do and is armed again. Saves a timer a turn.
    if (this.#timer !== undefined && this.#timerAtMs <= atMs) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    if (!Number.isFinite(atMs)) return;
    this.#timerAtMs = atMs;
    this.#timer = this.#clock.after(Math.max(TIMER_MS_MIN, atMs - now), () => {
      this.#timer = undefined;
      this.#timerAtMs = Number.POSITIVE_INFINITY;
      this.#run();
    });
  }
}
