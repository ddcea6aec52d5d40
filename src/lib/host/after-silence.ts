import type { Clock } from "./clock.js";

/** After this long without a write, the process may have been stopped. Clients take longer than this to give up on a master. */
const SILENCE_MS = 250;
/** Node.js needs three turns of the event loop to read the end of a socket behind a request and to close it. This leaves as many to spare. */
const DISCONNECT_TURNS = 6;

/**
 * A process that was stopped finds requests in its sockets whose clients have given up long ago, and it reads each request before the disconnect
 * behind it. Such a create would bring back an object that its client has meanwhile created and deleted at another master. So writes that follow
 * a silence wait a few turns of the event loop. A busy process has no silences, and an idle one has the time.
 */
export class AfterSilence {
  readonly #clock: Pick<Clock, "monotonicMs" | "soon">;
  #lastWriteMs = Number.NEGATIVE_INFINITY;
  #turnsLeft = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(clock: Pick<Clock, "monotonicMs" | "soon">) {
    this.#clock = clock;
  }

  /** Call this before each write. If it returns true, pass the write to `resume` instead. */
  mustWait(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#lastWriteMs >= SILENCE_MS) {
      if (this.#turnsLeft === 0) this.#clock.soon(this.#turn);
      this.#turnsLeft = DISCONNECT_TURNS;
    }
    this.#lastWriteMs = nowMs;
    return this.#turnsLeft > 0;
  }

  /** Calls `write` when the disconnects have been read. Writes keep their order. */
  resume(write: () => void): void {
    this.#waiting.push(write);
  }

  readonly #turn = (): void => {
    if (--this.#turnsLeft > 0) {
      this.#clock.soon(this.#turn);
      return;
    }
    for (const write of this.#waiting.splice(0)) write();
  };
}
