import {
  type Call,
  type ConnectionEvent,
  type ConnectionFollower,
  ConnectionWaits,
  type Period,
  type RelayBatch,
} from "../../faults/calls/index.ts";

/** If the parent process does not read, as while it is suspended, later records are dropped. */
const UNSENT_RECORDS_MAX = 500_000;
/** A batch lists only the oldest of the waiting calls. */
const WAITING_CALLS_MAX = 10_000;

/** A timer that is this late shows a stall of the machine. */
const STALL_MS_MIN = 500;

/** Collects what the relay has seen since its last batch. */
export class Recorder {
  readonly followers = new Set<ConnectionFollower>();
  readonly notSeen = new Set<string>();
  readonly refusals = new Set<string>();
  ownResets = 0;
  #ended: Call[] = [];
  #connections: ConnectionEvent[] = [];
  #stalls: Period[] = [];
  #lastTickMs = Number.POSITIVE_INFINITY;

  readonly addCall = (call: Call): void => {
    if (this.#hasRoom()) this.#ended.push(call);
  };

  readonly connecting = new ConnectionWaits(this.addCall);

  addConnectionEvent(event: ConnectionEvent): void {
    this.connecting.countEstablished(event, event.kind === "opened" ? 1 : -1, event.atMs);
    if (this.#hasRoom()) this.#connections.push(event);
  }

  /** Call this several times a second. */
  tick(nowMs: number): void {
    if (nowMs - this.#lastTickMs >= STALL_MS_MIN && this.#hasRoom()) this.#stalls.push({ startMs: this.#lastTickMs, endMs: nowMs });
    this.#lastTickMs = nowMs;
  }

  takeBatch(atMs: number): RelayBatch {
    this.tick(atMs);
    const waiting = [...this.followers, this.connecting]
      .flatMap((follower) => follower.listWaiting(atMs))
      .sort((a, b) => a.startMs - b.startMs);
    const [ended, connections] = [this.#ended, this.#connections];
    this.#ended = [];
    this.#connections = [];
    return {
      atMs,
      ended,
      connections,
      stalls: this.#stalls.splice(0),
      waiting: waiting.slice(0, WAITING_CALLS_MAX),
      notSeen: [...this.notSeen],
      ownResets: this.ownResets,
      refusals: [...this.refusals],
    };
  }

  #hasRoom(): boolean {
    if (this.#ended.length + this.#connections.length < UNSENT_RECORDS_MAX) return true;
    this.notSeen.add("calls came faster than they could be counted");
    return false;
  }
}
