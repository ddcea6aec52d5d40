import { type Call, type RelayBatch, toPartyKey } from "../../faults/calls/index.ts";
import { type FaultRecord, faultsDuring, toFaultPeriod } from "../../faults/chaos/index.ts";
import {
  type Disconnection,
  Experience,
  type FaultExperience,
  lengthOf,
  type Mark,
  type Outage,
  Outages,
  SLOW_CALL_MS,
  toWait,
} from "../../faults/experience/index.ts";
import { type ClientId, type ClientObserver, judgeAgainstLimit, toCaller } from "../../faults/findings/index.ts";
import { delayOf, type LateEvent } from "../../faults/resumption/index.ts";

// Takes in the relay's record of the services' calls, and judges their outages against `--max-wait`.

const SLOW_LOCKS_MAX = 10_000;
const HTTP_WATCHES_MAX = 10_000;
const LONG_OUTAGES_MAX = 100_000;
const TOO_MANY_OUTAGES = `more than ${LONG_OUTAGES_MAX} outages exceeded --max-wait, and the rest was not judged`;

/** The run's own stop cancels calls, so one that outlived the run counts as still waiting at its end. */
const clipTo = (endMs: number, call: Call): readonly Call[] =>
  call.endMs <= endMs ? [call] : call.startMs > endMs ? [] : [{ ...call, endMs, outcome: "waiting" }];

export interface RelaySummary {
  /** Probes are not counted. */
  readonly callCount: number;
  readonly ownResets: number;
  /** This has an entry for each fault. */
  readonly byFault: readonly FaultExperience[];
  readonly marks: readonly Mark[];
  readonly disconnections: readonly Disconnection[];
  /** Each text says why some calls were not recorded. */
  readonly notSeen: readonly string[];
  readonly refusals: readonly string[];
}

export class RelayedCalls {
  /** Maps each instance to the time of its last successful response. */
  readonly lastAnsweredMs = new Map<string, number>();
  readonly #faults: readonly FaultRecord[];
  readonly #observer: ClientObserver;
  readonly #maxWaitMs: number;
  readonly #experience: Experience;
  readonly #outages = new Outages(
    (outage) => this.#addOutage(outage),
    (master, fromMs, toMs) =>
      this.#faults.some(({ victims, startMs, endMs }) => startMs <= fromMs && endMs >= toMs && victims.includes(master)),
  );
  readonly #parties = new Set<string>();
  /** The journals do not show whether a watch of the store came through the JSON gateway. This has the instance and key of each. */
  readonly #httpWatches = new Set<string>();
  /** These are judged at the end, when it is known in which of their time a quorum served. */
  readonly #longOutages: (readonly [Outage, heldUntilMs: number | undefined])[] = [];
  /** These calls of Lock and Campaign prove that their clients were still waiting when a master woke from a pause. */
  readonly #slowLocks: Call[] = [];
  readonly #problems: string[] = [];
  #last: Pick<RelayBatch, "notSeen" | "refusals" | "ownResets"> = { notSeen: [], refusals: [], ownResets: 0 };
  #waiting: readonly Call[] = [];
  /** These calls were waiting when the run ended, and have ended since. */
  readonly #outlasting: Call[] = [];

  constructor(faults: readonly FaultRecord[], observer: ClientObserver, maxWaitMs = Number.POSITIVE_INFINITY) {
    this.#faults = faults;
    this.#observer = observer;
    this.#maxWaitMs = maxWaitMs;
    this.#experience = new Experience(faults);
    observer.isOverHttp = ({ side, user, resource }) => side === "api" || this.#httpWatches.has(`${user} ${resource.replace(/\*$/, "")}`);
  }

  get summary(): RelaySummary {
    const experience = this.#experience;
    return {
      callCount: experience.callCount,
      ownResets: this.#last.ownResets,
      byFault: this.#faults.map((fault) => experience.of(fault)),
      marks: experience.marks.all,
      disconnections: experience.disconnections,
      notSeen: [...this.#last.notSeen, ...this.#problems],
      refusals: this.#last.refusals,
    };
  }

  hasSeen({ side, user }: ClientId): boolean {
    return this.#parties.has(toPartyKey({ side, instance: user }));
  }

  addProblem(text: string): void {
    this.#problems.push(text);
  }

  /** `endMs` is the time at which the run ended, or Infinity. */
  addBatch(batch: RelayBatch, endMs: number): void {
    this.#last = batch;
    for (const stall of batch.stalls) if (stall.startMs < endMs) this.#observer.premises.addStall(stall);
    const clip = (calls: readonly Call[]): readonly Call[] => calls.flatMap((call) => clipTo(endMs, call));
    for (const call of clip([...batch.ended, ...batch.waiting])) this.#parties.add(toPartyKey(call));
    const calls = clip(batch.ended).filter(({ isProbe }) => !isProbe);
    const ended = calls.filter(({ outcome }) => outcome !== "waiting");
    this.#outlasting.push(...calls.filter(({ outcome }) => outcome === "waiting"));
    this.#waiting = [...this.#outlasting, ...clip(batch.waiting).filter(({ isProbe }) => !isProbe)];
    const events = [...ended, ...batch.connections.filter(({ atMs }) => atMs <= endMs)];
    for (const event of events.sort((a, b) => ("method" in a ? a.endMs : a.atMs) - ("method" in b ? b.endMs : b.atMs))) {
      if ("method" in event) this.#addCall(event);
      else this.#experience.addConnectionEvent(event);
    }
    this.#outages.update(ended, this.#waiting, Math.min(batch.atMs, endMs));
    this.#observer.addRelayUpdate({ ended, openOutages: this.#outages.open });
  }

  /** Counts the calls that were still waiting when the run ended, and judges all outages. Add the late events first. */
  finish(endMs: number): void {
    for (const call of this.#waiting) this.#addCall(call);
    this.#outages.finish();
    this.#experience.finish(endMs);
    const { excused } = this.#observer.premises;
    for (const [outage, heldUntilMs] of this.#longOutages) {
      const faults = faultsDuring(this.#faults, outage).map(toFaultPeriod);
      const finding = judgeAgainstLimit(outage, toCaller(outage.call), { maxWaitMs: this.#maxWaitMs, faults, excused, heldUntilMs });
      if (finding !== undefined) this.#observer.findings.add(finding);
    }
  }

  /**
   * Adds the event for which a watch waited longest during these faults. The relay cannot know when an event is due, so this comes from the
   * journals. A call of Lock or Campaign waits for such an event too: the deletion of its predecessor's key.
   */
  addLateEvent(faults: readonly FaultRecord[], event: LateEvent, master: string): void {
    const { side, user, agent = "", resource } = event.watch;
    const caller = { side, instance: user, agent };
    if (!this.hasSeen(event.watch)) return;
    const isSameWait = (lock: Call): boolean =>
      toPartyKey(lock) === toPartyKey(caller) && lock.master === master && lock.startMs <= event.dueMs && lock.endMs >= event.sentMs;
    if (!event.isCertain && !this.#slowLocks.some(isSameWait)) return;
    const times = { startMs: event.dueMs, firstResponseMs: event.sentMs, endMs: event.sentMs };
    const kind = { method: "an event", key: resource, isProbe: false, isGrpc: false, hasDeadline: false, expects: "event" } as const;
    const wait: Call = { ...caller, ...kind, ...times, master, outcome: "answered" };
    if (delayOf(event) >= SLOW_CALL_MS) this.#experience.addLateEvent(faults, wait);
    this.#addOutage(toWait(wait), event.heldUntilMs);
  }

  #addCall(call: Call): void {
    const { instance, key, expects, isGrpc, outcome, endMs } = call;
    this.#experience.addCall(call);
    if (outcome === "answered") this.lastAnsweredMs.set(instance, Math.max(endMs, this.lastAnsweredMs.get(instance) ?? 0));
    if (expects === "opening" && !isGrpc && this.#httpWatches.size < HTTP_WATCHES_MAX) this.#httpWatches.add(`${instance} ${key}`);
    const isSlowLock = call.expects === "nothing" && call.endMs - call.startMs >= SLOW_CALL_MS;
    if (isSlowLock && this.#slowLocks.push(call) > SLOW_LOCKS_MAX) this.#slowLocks.shift();
  }

  /** `heldUntilMs` is given for an event: the time until which its watch was open and silent. */
  #addOutage(outage: Outage, heldUntilMs?: number): void {
    this.#experience.addOutage(outage);
    if (lengthOf(outage) <= this.#maxWaitMs) return;
    if (this.#longOutages.length < LONG_OUTAGES_MAX) this.#longOutages.push([outage, heldUntilMs]);
    else if (!this.#problems.includes(TOO_MANY_OUTAGES)) this.addProblem(TOO_MANY_OUTAGES);
  }
}
