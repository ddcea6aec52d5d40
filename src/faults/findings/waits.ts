import { type Call, waitOf } from "../calls/index.ts";
import { lengthOf, type Outage } from "../experience/index.ts";
import { formatShortDuration, type Side } from "../table/index.ts";
import { type ClientId, type Occurrence, toClientKey } from "./finding.ts";
import { STALL_MS, STALLS_MIN, WAITED_OUT_SHARE, WAKE_MS } from "./limits.ts";
import { describeOutage, type MasterState } from "./outages.ts";

// Judges the outages of clients during one long fault, which leaves a majority serving. The evidence is the relay's record.

export interface WaitOptions {
  /** The fault hits these masters, which are a minority. */
  readonly masters: readonly string[];
  readonly state: MasterState;
  readonly startMs: number;
  /** A client has this long to leave the master. */
  readonly limitMs: Readonly<Record<Side, number>>;
}

/** This is what the relay has recorded since its last report. */
export interface RelayUpdate {
  readonly ended: readonly Call[];
  readonly openOutages: readonly Outage[];
}

export const toCaller = ({ side, instance, agent }: Call): ClientId => ({ side, user: instance, agent });

export type ClientOutage = Outage & { readonly client: ClientId };

interface Counts {
  readonly client: ClientId;
  troubled: number;
  stalled: number;
  servedElsewhere: number;
  /** This is the stalled call that began last. */
  lastStall: Call | undefined;
}

export class WaitCheck {
  #options: WaitOptions;
  readonly #counts = new Map<string, Counts>();
  #open: readonly ClientOutage[] = [];
  #lastTroubleMs = Number.NEGATIVE_INFINITY;
  #endMs: number | undefined;

  constructor(options: WaitOptions) {
    this.#options = options;
  }

  /** What happens after the fault's end does not count. */
  update({ ended, openOutages }: RelayUpdate): void {
    if (this.#endMs !== undefined) return;
    for (const call of ended) this.#count(call, toCaller(call));
    const lasting = openOutages.filter((outage) => outage.failures > 1 || (outage.failures === 0 && lengthOf(outage) >= STALL_MS));
    this.#open = lasting.map((outage) => ({ ...outage, client: toCaller(outage.call) }));
  }

  /** Returns an outage for whose outcome the fault should go on, or true if a client may run into the faulty master again. */
  findReasonToHold(nowMs: number): ClientOutage | boolean {
    const { startMs, limitMs } = this.#options;
    const isUndecided = (outage: Outage): boolean => {
      const deadlineMs = startMs + limitMs[outage.call.side];
      return outage.startMs < deadlineMs && !(nowMs >= deadlineMs && this.#hasLastedThrough(outage));
    };
    return this.#open.find(isUndecided) ?? (nowMs - this.#lastTroubleMs < WAKE_MS && nowMs < startMs + limitMs.store);
  }

  /** Returns whether a call of the client has waited or failed at the faulty master. */
  wasAffected(client: ClientId): boolean {
    const key = toClientKey(client);
    return (this.#counts.get(key)?.troubled ?? 0) > 0 || this.#open.some((outage) => toClientKey(outage.client) === key);
  }

  /** Call this just before the master is healed. */
  end(atMs: number, limitMs = this.#options.limitMs): void {
    this.#options = { ...this.#options, limitMs };
    this.#endMs = atMs;
  }

  /** Returns at most one finding for each client. */
  conclude(): readonly Occurrence[] {
    const byClient = new Map<string, Occurrence>();
    const stalls = [...this.#counts.values()].flatMap((counts) => this.#judgeStalls(counts) ?? []);
    const outages = this.#open.filter((outage) => this.#hasLastedThrough(outage)).map((outage) => this.#judgeOutage(outage));
    for (const finding of [...outages.filter(({ level }) => level === "failure"), ...outages, ...stalls])
      if (!byClient.has(toClientKey(finding.client))) byClient.set(toClientKey(finding.client), finding);
    return [...byClient.values()];
  }

  #count(call: Call, client: ClientId): void {
    if (call.endMs < this.#options.startMs) return;
    const key = toClientKey(client);
    const counts = this.#counts.get(key) ?? { client, troubled: 0, stalled: 0, servedElsewhere: 0, lastStall: undefined };
    this.#counts.set(key, counts);
    if (!this.#options.masters.includes(call.master)) {
      if (call.outcome === "answered") counts.servedElsewhere++;
      return;
    }
    const isStalled = waitOf(call) >= STALL_MS;
    if (!isStalled && call.outcome === "answered") return;
    counts.troubled++;
    this.#lastTroubleMs = Math.max(this.#lastTroubleMs, call.endMs);
    if (!isStalled) return;
    counts.stalled++;
    if (call.startMs >= (counts.lastStall?.startMs ?? 0)) counts.lastStall = call;
  }

  #hasLastedThrough({ call, startMs, endMs }: Outage): boolean {
    return endMs - Math.max(startMs, this.#options.startMs) >= WAITED_OUT_SHARE * this.#options.limitMs[call.side];
  }

  get #faultText(): string {
    const { masters, state, startMs } = this.#options;
    return `${masters.join("+")} was ${state} for ${formatShortDuration((this.#endMs ?? startMs) - startMs)}`;
  }

  /** An HTTP client may have a longer timeout on purpose. */
  #judgeOutage(outage: ClientOutage): Occurrence {
    const fault = { ...this.#options, victims: this.#options.masters, endMs: outage.endMs };
    const described = describeOutage(outage, outage.client, fault);
    const text = `${described.text} while ${this.#faultText} and the others served`;
    return { ...described, text, level: outage.call.isGrpc ? "failure" : "warning" };
  }

  /** A client that other masters serve has no outage, but each of its calls to the faulty one costs it time. */
  #judgeStalls({ client, stalled, servedElsewhere, lastStall }: Counts): Occurrence | undefined {
    if (lastStall === undefined || stalled < STALLS_MIN || servedElsewhere === 0) return undefined;
    // Calls that were all sent before the client could notice the fault are no habit.
    if (lastStall.startMs < this.#options.startMs + WAKE_MS) return undefined;
    const total = stalled + servedElsewhere;
    const example = `${lastStall.method}${lastStall.key && ` of ${lastStall.key}`}`;
    const text = `had ${stalled} of ${total} calls stall, such as ${example}, while ${this.#faultText}`;
    return { kind: "outage", cause: "stalled calls", client, level: "observation", text, atMs: lastStall.startMs };
  }
}
