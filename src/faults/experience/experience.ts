import { type Call, type ConnectionEvent, type Party, toPartyKey, waitOf } from "../calls/index.ts";
import { Marks, SLOW_CALL_MS } from "./marks.ts";
import { lengthOf, type Outage } from "./outages.ts";

/** `healedMs` is Infinity until all masters serve again. */
export interface FaultWindow {
  readonly startMs: number;
  readonly healedMs: number;
}

export interface FaultExperience {
  readonly calls: number;
  /** These ended with a server's error or a lost connection. */
  readonly failed: number;
  /** The client gave these up, usually at its deadline. */
  readonly cancelled: number;
  readonly longestWait: Call | undefined;
  /** This is a wait, or a series of failures. */
  readonly longestOutage: Outage | undefined;
  /**
   * This is the time from the fault's beginning until each disturbed client had its first answer after its last failed or slow call, late
   * event or lost connection. It is undefined if no client was disturbed, and Infinity if one was never answered again.
   */
  readonly servedAgainMs: number | undefined;
  /** This is the longest time for which a replica had no connection, after a master had closed its last one. */
  readonly noConnectionMs: number | undefined;
}

interface Tally {
  calls: number;
  failed: number;
  cancelled: number;
  longestWait: Call | undefined;
  longestOutage: Outage | undefined;
  noConnectionMs: number | undefined;
  /** For each disturbed client, this has the time of its next successful response. */
  readonly servedAtMs: Map<string, number>;
}

interface Connections {
  open: number;
  lostAtMs: number | undefined;
}

/** A period in which a replica had no connection. */
export interface Disconnection extends Party {
  readonly startMs: number;
  readonly endMs: number;
}
const DISCONNECTIONS_MAX = 10_000;

/** Sums up the relay's record. Calls and connection events must come in the order of their ends. */
export class Experience {
  readonly marks = new Marks();
  readonly disconnections: Disconnection[] = [];
  readonly #faults: readonly FaultWindow[];
  readonly #tallies = new Map<FaultWindow, Tally>();
  /** For each client, these are the faults after which it has had no successful response yet. */
  readonly #unserved = new Map<string, Set<Tally>>();
  readonly #connections = new Map<string, Connections & Party>();
  callCount = 0;

  /** The caller appends each fault as it begins. */
  constructor(faults: readonly FaultWindow[]) {
    this.#faults = faults;
  }

  of(fault: FaultWindow): FaultExperience {
    const { servedAtMs, ...counts } = this.#tallyOf(fault);
    return { ...counts, servedAgainMs: servedAtMs.size === 0 ? undefined : Math.max(...servedAtMs.values()) - fault.startMs };
  }

  addCall(call: Call): void {
    this.callCount++;
    this.marks.add(call);
    const waitMs = waitOf(call);
    // A client may stop waiting for a lock whenever it likes, and the run's end cuts short whatever has just begun.
    const isDisturbed = call.outcome === "failed" || waitMs >= SLOW_CALL_MS;
    for (const tally of this.#talliesDuring(call.startMs, call.endMs)) {
      tally.calls++;
      if (call.outcome === "failed" || call.outcome === "cancelled") tally[call.outcome]++;
      if (call.expects !== "nothing" && (tally.longestWait === undefined || waitMs > waitOf(tally.longestWait))) tally.longestWait = call;
      if (isDisturbed) this.#disturb(tally, toPartyKey(call));
    }
    if (call.outcome !== "answered" || this.#unserved.size === 0) return;
    const key = toPartyKey(call);
    for (const tally of this.#unserved.get(key) ?? []) tally.servedAtMs.set(key, call.endMs);
    this.#unserved.delete(key);
  }

  addOutage(outage: Outage): void {
    for (const tally of this.#talliesDuring(outage.startMs, outage.endMs))
      if (tally.longestOutage === undefined || lengthOf(outage) > lengthOf(tally.longestOutage)) tally.longestOutage = outage;
  }

  /** Adds the longest wait for an event during these faults. It is not counted as a call. */
  addLateEvent(faults: readonly FaultWindow[], wait: Call): void {
    this.marks.add(wait);
    const key = toPartyKey(wait);
    for (const tally of faults.map((fault) => this.#tallyOf(fault))) {
      if (tally.longestWait === undefined || waitOf(wait) > waitOf(tally.longestWait)) tally.longestWait = wait;
      tally.servedAtMs.set(key, Math.max(tally.servedAtMs.get(key) ?? 0, wait.endMs));
    }
  }

  addConnectionEvent(event: ConnectionEvent): void {
    const { side, instance, kind, atMs } = event;
    const connections = this.#connections.get(toPartyKey(event)) ?? { side, instance, open: 0, lostAtMs: undefined };
    this.#connections.set(toPartyKey(event), connections);
    connections.open += kind === "opened" ? 1 : -1;
    if (kind === "opened") this.#endDisconnection(connections, atMs);
    if (kind !== "lost" || connections.open > 0) return;
    connections.lostAtMs = atMs;
    if (event.agent !== "") for (const tally of this.#talliesDuring(atMs, atMs)) this.#disturb(tally, toPartyKey(event));
  }

  /** Call this once, with the time at which the command ended. */
  finish(endMs: number): void {
    for (const connections of this.#connections.values()) this.#endDisconnection(connections, endMs);
  }

  #endDisconnection(connections: Connections & Party, endMs: number): void {
    const { side, instance, lostAtMs: startMs } = connections;
    if (startMs === undefined) return;
    connections.lostAtMs = undefined;
    if (this.disconnections.length < DISCONNECTIONS_MAX) this.disconnections.push({ side, instance, startMs, endMs });
    for (const tally of this.#talliesDuring(startMs, startMs)) tally.noConnectionMs = Math.max(tally.noConnectionMs ?? 0, endMs - startMs);
  }

  #disturb(tally: Tally, client: string): void {
    tally.servedAtMs.set(client, Number.POSITIVE_INFINITY);
    this.#unserved.set(client, (this.#unserved.get(client) ?? new Set<Tally>()).add(tally));
  }

  #talliesDuring(startMs: number, endMs: number): readonly Tally[] {
    const first = this.#faults.findLastIndex(({ healedMs }) => healedMs < startMs) + 1;
    return this.#faults.slice(first).flatMap((fault) => (fault.startMs <= endMs ? this.#tallyOf(fault) : []));
  }

  #tallyOf(fault: FaultWindow): Tally {
    let tally = this.#tallies.get(fault);
    if (tally === undefined) {
      tally = {
        calls: 0,
        failed: 0,
        cancelled: 0,
        longestWait: undefined,
        longestOutage: undefined,
        noConnectionMs: undefined,
        servedAtMs: new Map(),
      };
      this.#tallies.set(fault, tally);
    }
    return tally;
  }
}
