import { type Call, waitOf } from "../calls/index.js";
import { formatShortDuration, type Side } from "../table/index.js";
import { toClientKey } from "./entries.js";
import type { ClientFinding, ClientId } from "./kinds.js";
import { LATE_STALL_MS, STALL_MS, STALLS_MIN, WAITED_OUT_SHARE, WAKE_MS } from "./limits.js";

// Judges how long calls wait at a master that is paused or cut off while a majority serves. The evidence is the relay's record.

export type MasterState = "down" | "paused" | "cut off";
export type RelayedCall = Call & { readonly client: ClientId };

export interface WaitOptions {
  readonly master: string;
  readonly state: MasterState;
  readonly startMs: number;
  /** A client has this long to leave the master. */
  readonly limitMs: Readonly<Record<Side, number>>;
}

interface Counts {
  readonly client: ClientId;
  stalled: number;
  servedElsewhere: number;
  /** This is the stalled call that began last. */
  lastStall: RelayedCall | undefined;
}

export class WaitCheck {
  readonly #options: WaitOptions;
  readonly #counts = new Map<string, Counts>();
  #waiting: readonly RelayedCall[] = [];
  #lastStallEndMs = Number.NEGATIVE_INFINITY;
  #endMs: number | undefined;

  constructor(options: WaitOptions) {
    this.#options = options;
  }

  /** `waiting` lists all calls that have not ended yet. What happens after the fault's end does not count. */
  update(ended: readonly RelayedCall[], waiting: readonly RelayedCall[]): void {
    if (this.#endMs !== undefined) return;
    for (const call of ended) this.#count(call);
    this.#waiting = waiting.filter((call) => this.#isStalled(call));
  }

  /** Returns a call for whose outcome the fault should go on, or true if its client may send another one. */
  findReasonToHold(nowMs: number): RelayedCall | boolean {
    const { startMs, limitMs } = this.#options;
    const isUndecided = (call: RelayedCall): boolean =>
      call.startMs < startMs + limitMs[call.side] && !(nowMs >= startMs + limitMs[call.side] && this.#hasWaitedOut(call));
    return this.#waiting.find(isUndecided) ?? (nowMs - this.#lastStallEndMs < WAKE_MS && nowMs < startMs + limitMs.store);
  }

  hasStalled(client: ClientId): boolean {
    return (this.#counts.get(toClientKey(client))?.stalled ?? 0) > 0;
  }

  /** Call this just before the master is healed. */
  end(atMs: number): void {
    for (const call of this.#waiting) this.#count(call);
    this.#endMs = atMs;
  }

  /** If the command ended before the fault's limit, its stalls prove nothing. A call that had waited long enough by then still does. */
  conclude({ isCutShort }: { readonly isCutShort: boolean }): readonly ClientFinding[] {
    return [...this.#counts.values()].flatMap((counts) => {
      const key = toClientKey(counts.client);
      const waitedOut = this.#waiting.filter((call) => toClientKey(call.client) === key && this.#hasWaitedOut(call));
      const worst = waitedOut.find(({ expects }) => expects === "response") ?? waitedOut[0];
      return worst === undefined ? (this.#judgeStalls(counts, isCutShort) ?? []) : this.#judgeWait(worst);
    });
  }

  #count(call: RelayedCall): void {
    if (call.endMs < this.#options.startMs) return;
    const key = toClientKey(call.client);
    const counts = this.#counts.get(key) ?? { client: call.client, stalled: 0, servedElsewhere: 0, lastStall: undefined };
    this.#counts.set(key, counts);
    if (call.master !== this.#options.master && call.outcome === "answered") counts.servedElsewhere++;
    if (!this.#isStalled(call)) return;
    counts.stalled++;
    if (call.startMs >= (counts.lastStall?.startMs ?? 0)) counts.lastStall = call;
    this.#lastStallEndMs = Math.max(this.#lastStallEndMs, call.endMs);
  }

  #isStalled(call: Call): boolean {
    return call.master === this.#options.master && waitOf(call) >= STALL_MS;
  }
  #hasWaitedOut(call: Call): boolean {
    return waitOf(call) >= WAITED_OUT_SHARE * this.#options.limitMs[call.side];
  }

  get #faultText(): string {
    const { master, state, startMs } = this.#options;
    return `${master} was ${state} for ${formatShortDuration((this.#endMs ?? startMs) - startMs)}`;
  }

  /** An HTTP client may have a longer timeout on purpose, and no deadline would end a stream that is meant to stay open. */
  #judgeWait(call: RelayedCall): ClientFinding {
    const { client, method, isGrpc, hasDeadline, expects, startMs } = call;
    const text = `waited ${formatShortDuration(waitOf(call))} for ${method} while ${this.#faultText} and the others served`;
    const unaryKind = hasDeadline ? "long wait" : "no deadline";
    const kind = expects === "response" ? unaryKind : "no pings";
    const isProven = expects === "response" && isGrpc && client.side === "store";
    return { kind, client, level: isProven ? "failure" : "warning", text, atMs: Math.max(startMs, this.#options.startMs) };
  }

  /** Judges a client that other masters served, but that went on calling the faulty one too. */
  #judgeStalls({ client, stalled, servedElsewhere, lastStall }: Counts, isCutShort: boolean): ClientFinding | undefined {
    if (lastStall === undefined || stalled < STALLS_MIN || servedElsewhere === 0) return undefined;
    const { state, startMs } = this.#options;
    const isLate = lastStall.startMs >= startMs + LATE_STALL_MS;
    // Calls that were all sent before the client could notice the fault are no habit.
    if (lastStall.startMs < startMs + WAKE_MS) return undefined;
    const total = stalled + servedElsewhere;
    const text = `had ${stalled} of ${total} calls (${Math.ceil((100 * stalled) / total)}%) stall while ${this.#faultText}`;
    // A correct client may probe a paused master with calls for which nothing waits.
    const isProven = isLate && !isCutShort && client.side === "store" && state !== "paused";
    return { kind: "stalled calls", client, level: isProven ? "failure" : "warning", text, atMs: lastStall.startMs };
  }
}
