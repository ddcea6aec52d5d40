import type { Clock } from "./clock.ts";

// A server process that was suspended finds old requests in its sockets when it resumes. It reads each request before it sees that the
// client has disconnected. For example, a client sends a create to the suspended server, gives up, and then creates and deletes the
// object through another server. Executing the old request would bring the object back.
//
// Any idle period may have been such a suspension. So the first write after an idle period starts a backlog period, in which requests
// may be old. Each write in that period waits for a few turns of the event loop. That gives the server time to notice a disconnect, and
// to drop the write.

/** After this long without a write, the process may have been suspended. Clients take longer than this to give up on a server. */
const IDLE_MS = 250;
/** The length of the backlog period. Node.js accepts one connection per turn, so old requests keep arriving for a while. */
const BACKLOG_MS = 250;
/** Node.js needs three turns of the event loop to read the EOF that follows a request and close the socket. This allows twice as many. */
const DISCONNECT_TURNS = 6;

/** Delays the first writes after an idle period. A steady stream of writes is never delayed. */
export class IdleWriteDelay {
  readonly #clock: Pick<Clock, "monotonicMs" | "soon">;
  #lastWriteMs = Number.NEGATIVE_INFINITY;
  #backlogEndMs = Number.NEGATIVE_INFINITY;
  /** Counts the turns of the event loop while writes are waiting. */
  #turn = 0;
  /** No write waits longer than DISCONNECT_TURNS, which bounds this list. */
  readonly #waiting: { readonly untilTurn: number; readonly write: () => void }[] = [];

  constructor(clock: Pick<Clock, "monotonicMs" | "soon">) {
    this.#clock = clock;
  }

  /** Call this before each write. If it returns true, pass the write to `defer` instead. */
  mustWait(): boolean {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#lastWriteMs >= IDLE_MS) this.#backlogEndMs = nowMs + BACKLOG_MS;
    this.#lastWriteMs = nowMs;
    return nowMs < this.#backlogEndMs || this.#waiting.length > 0;
  }

  /** Calls `write` after enough turns to have noticed a disconnect of its client. Writes keep their order. */
  defer(write: () => void): void {
    if (this.#waiting.length === 0) this.#clock.soon(this.#nextTurn);
    this.#waiting.push({ untilTurn: this.#chooseTurn(), write });
  }

  #chooseTurn(): number {
    const previous = this.#waiting.at(-1);
    // `mustWait` has just recorded this write's arrival in `#lastWriteMs`.
    const isBacklogOver = this.#lastWriteMs >= this.#backlogEndMs;
    // A write that arrives after the backlog period is not old. It waits only so that it does not overtake the previous write.
    if (previous !== undefined && isBacklogOver) return previous.untilTurn;
    return this.#turn + DISCONNECT_TURNS;
  }

  readonly #nextTurn = (): void => {
    this.#turn++;
    const dueCount = this.#waiting.findLastIndex(({ untilTurn }) => untilTurn <= this.#turn) + 1;
    const due = this.#waiting.splice(0, dueCount);
    if (this.#waiting.length > 0) this.#clock.soon(this.#nextTurn);
    for (const { write } of due) write();
  };
}
