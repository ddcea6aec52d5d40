import { type Call, CONNECTING, toPartyKey, waitOf } from "../calls/index.ts";

// Finds the outages of clients. An outage is the time for which one call waited, or for which every call of one method below one key prefix
// failed. Calls of other methods or prefixes do not end it, so heartbeats cannot hide it.

/** Failures belong to one outage if the pause between them is at most this, or as long as the outage so far, as with a doubling backoff. */
const PAUSE_MS_MIN = 5_000;
/** Rare failures may be chance. They are not if their master stays faulty, so the pause may then be this long. */
const FAULTY_PAUSE_MS_MIN = 30_000;
/** A call that begins this soon after a failure is its retry, and prolongs the outage until it succeeds. */
const RETRY_MS = 1_000;
const PREFIX_DEPTH_MAX = 4;
/** Beyond this many open outages, the oldest is closed early. */
const OPEN_MAX = 100_000;

export interface Outage {
  /** This is the call that waited, or the last one that failed. */
  readonly call: Call;
  /** This is the key, or a prefix followed by "*", to which all its calls went. */
  readonly keys: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly failures: number;
  /** Another master served the client between two of the failures. */
  readonly wasServedElsewhere: boolean;
}

export const lengthOf = ({ startMs, endMs }: Outage): number => endMs - startMs;

/** Returns whether one fault of the master has lasted for the whole of this time. */
type IsFaulty = (master: string, fromMs: number, toMs: number) => boolean;

export const toWait = (call: Call): Outage => ({
  call,
  keys: call.key,
  startMs: call.endMs - waitOf(call),
  endMs: call.endMs,
  failures: 0,
  wasServedElsewhere: false,
});

/** "a/b/c" belongs to itself, "a/b/*", "a/*" and all keys. The API's calls are grouped only by their resource, which is in the method. */
function listGroups({ side, key }: Call): readonly string[] {
  if (side === "api" || key === "") return [""];
  const prefixes = [...key.matchAll(/\//g)].slice(0, PREFIX_DEPTH_MAX).map(({ index }) => `${key.slice(0, index + 1)}*`);
  return [key, ...prefixes.reverse(), ""];
}

const toGroupKey = (call: Call, keys: string, method = call.method): string => `${toPartyKey(call)}\n${method}\n${keys}`;
/** A handshake or a login only prepares other calls, so any answer ends its outage. */
const PREPARATIONS = [CONNECTING, "Authenticate"];

export class Outages {
  readonly #onOutage: (outage: Outage) => void;
  readonly #isFaulty: IsFaulty;
  readonly #open = new Map<string, Outage>();
  readonly #lastServed = new Map<string, Call>();
  /** The same failures form an outage in each of their groups. This has the earliest start that was reported for each last failure. */
  readonly #reportedStartMs = new WeakMap<Call, number>();
  #waiting: readonly Call[] = [];

  /** `onOutage` gets each outage when it has ended. That includes the wait of each successful call, however short it is. */
  constructor(onOutage: (outage: Outage) => void, isFaulty: IsFaulty) {
    this.#onOutage = onOutage;
    this.#isFaulty = isFaulty;
  }

  /** Lists the outages that have not ended. */
  get open(): readonly Outage[] {
    const waits = this.#waiting.filter(({ expects }) => expects !== "nothing");
    const prolonged = waits.flatMap((call) =>
      listGroups(call).flatMap((keys) => prolong(this.#open.get(toGroupKey(call, keys)), call) ?? []),
    );
    return [...waits.map(toWait), ...prolonged, ...this.#open.values()];
  }

  /** `ended` must be in the order of the calls' ends, and `waiting` lists all calls that have not ended at `nowMs`. */
  update(ended: readonly Call[], waiting: readonly Call[], nowMs: number): void {
    for (const call of ended) this.#add(call);
    this.#waiting = waiting;
    const retried = new Set(waiting.flatMap((call) => listGroups(call).map((keys) => toGroupKey(call, keys))));
    for (const [key, outage] of this.#open)
      if (this.#open.size > OPEN_MAX || (this.#hasLapsed(outage, nowMs) && !retried.has(key))) this.#close(key);
  }

  /** Reports the outages that the command's end has cut short. */
  finish(): void {
    for (const outage of this.open) this.#report(outage);
    this.#open.clear();
    this.#waiting = [];
  }

  #add(call: Call): void {
    // A client may wait for a lock as long as it likes. Such a call was not refused, whatever ended it.
    const hasQueued = call.expects === "nothing" && (call.outcome === "cancelled" || call.endMs - call.startMs > RETRY_MS);
    if (call.outcome !== "answered" && !hasQueued) return this.#addFailure(call);
    this.#onOutage(toWait(call));
    if (call.outcome === "answered") this.#lastServed.set(toPartyKey(call), call);
    if (this.#open.size === 0) return;
    for (const keys of listGroups(call)) this.#close(toGroupKey(call, keys), call);
    for (const method of PREPARATIONS) this.#close(toGroupKey(call, "", method));
    if (call.method !== "Range") return;
    // A client whose watch is refused, and that reads those keys instead, learns of their changes all the same.
    for (const [key, { call: failed }] of this.#open)
      if (failed.method === "Watch" && failed.key.startsWith(call.key) && toPartyKey(failed) === toPartyKey(call)) this.#close(key);
  }

  #addFailure(call: Call): void {
    for (const keys of listGroups(call)) {
      const key = toGroupKey(call, keys);
      const earlier = this.#open.get(key);
      if (earlier !== undefined && this.#hasLapsed(earlier, call.startMs)) this.#close(key);
      const outage = this.#open.get(key) ?? toWait(call);
      const isServed = outage.failures > 0 && this.#wasServedElsewhere(call, outage.startMs);
      this.#open.set(key, {
        call,
        keys: outage.keys === call.key ? call.key : keys,
        startMs: outage.startMs,
        endMs: call.endMs,
        failures: outage.failures + 1,
        wasServedElsewhere: outage.wasServedElsewhere || isServed,
      });
    }
  }

  #wasServedElsewhere(call: Call, sinceMs: number): boolean {
    const served = this.#lastServed.get(toPartyKey(call));
    return served !== undefined && served.master !== call.master && served.startMs > sinceMs;
  }

  #hasLapsed(outage: Outage, nowMs: number): boolean {
    const { call, endMs } = outage;
    if (nowMs - endMs <= Math.max(PAUSE_MS_MIN, lengthOf(outage))) return false;
    return nowMs - endMs > FAULTY_PAUSE_MS_MIN || !this.#isFaulty(call.master, endMs, nowMs);
  }

  #close(key: string, success?: Call): void {
    const outage = this.#open.get(key);
    this.#open.delete(key);
    if (outage !== undefined) this.#report((success && prolong(outage, success)) ?? outage);
  }

  #report(outage: Outage): void {
    if ((this.#reportedStartMs.get(outage.call) ?? Number.POSITIVE_INFINITY) <= outage.startMs) return;
    this.#reportedStartMs.set(outage.call, outage.startMs);
    this.#onOutage(outage);
  }
}

/** Returns the outage up to the end of this call, if that is a retry for whose response the client waited. */
function prolong(outage: Outage | undefined, call: Call): Outage | undefined {
  if (outage === undefined || call.expects === "nothing" || call.startMs - outage.endMs > RETRY_MS) return undefined;
  return { ...outage, endMs: call.endMs };
}
