import { type Call, type ConnectionEvent, type RelayBatch, toCallerKey } from "../../faults/calls/index.ts";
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
import { type ClientId, type ClientObserver, judgeAgainstLimit } from "../../faults/findings/index.ts";
import { delayOf, type LateEvent } from "../../faults/resumption/index.ts";
import { ANONYMOUS_USER, isReplicaUser, toInstance } from "../../faults/table/index.ts";
import { COMMAND_USER } from "./files.ts";

// Takes in the relay's record of the command's calls, and matches it with the clients that the masters' journals know.

/** The relay and the journals shorten a User-Agent to different lengths. */
const COMPARED_AGENT_CHARS = 60;

/** A master cannot tell which requests to the API came through the relay. One that counts this many times more has had others too. */
const BYPASS_FACTOR = 2;

const SLOW_LOCKS_MAX = 10_000;

const increment = (counts: Map<string, number>, key: string): void => void counts.set(key, (counts.get(key) ?? 0) + 1);

export type JournalCall = ClientId & { readonly kind: string; readonly isDirect?: true };

export interface RelaySummary {
  /** Probes are not counted. */
  readonly callCount: number;
  readonly lastAnsweredMs: number;
  readonly ownResets: number;
  /** This has an entry for each fault. */
  readonly byFault: readonly FaultExperience[];
  readonly marks: readonly Mark[];
  readonly disconnections: readonly Disconnection[];
  /** These clients reached a master at an address that the relay does not have, so their waits are unknown. */
  readonly bypassers: readonly ClientId[];
  /** Each text says why some calls were not recorded. */
  readonly notSeen: readonly string[];
  readonly refusals: readonly string[];
}

const toReplicaInstance = (user: string): string => (isReplicaUser(user) ? toInstance(user) : "");

const toMatchKey = (call: Pick<Call, "side" | "instance" | "agent">): string =>
  toCallerKey({ side: call.side, instance: call.instance, agent: call.agent.slice(0, COMPARED_AGENT_CHARS) });

const toJournalKey = ({ side, user, agent = "" }: ClientId): string => toMatchKey({ side, instance: toReplicaInstance(user), agent });

export class RelayedCalls {
  readonly #faults: readonly FaultRecord[];
  readonly #observer: ClientObserver;
  readonly #maxWaitMs: number;
  readonly #experience: Experience;
  readonly #outages = new Outages(
    (outage) => this.#addOutage(outage),
    (master, fromMs, toMs) =>
      this.#faults.some(({ victims, startMs, endMs }) => startMs <= fromMs && endMs >= toMs && victims.includes(master)),
  );
  readonly #directCallers = new Set<string>();
  /** The journals do not show whether a watch of the store came through the JSON gateway. */
  readonly #httpWatchers = new Set<string>();
  readonly #journalClients = new Map<string, ClientId>();
  readonly #journalCounts = new Map<string, number>();
  readonly #relayedCounts = new Map<string, number>();
  /** These calls of Lock and Campaign prove that their clients were still waiting when a master woke from a pause. */
  readonly #slowLocks: Call[] = [];
  readonly #problems: string[] = [];
  #last: Pick<RelayBatch, "waiting" | "notSeen" | "refusals" | "ownResets"> = { waiting: [], notSeen: [], refusals: [], ownResets: 0 };
  #isFinished = false;

  constructor(faults: readonly FaultRecord[], observer: ClientObserver, maxWaitMs = Number.POSITIVE_INFINITY) {
    this.#faults = faults;
    this.#observer = observer;
    this.#maxWaitMs = maxWaitMs;
    this.#experience = new Experience(faults);
    observer.watchesOverHttp = (client) => client.side === "api" || this.#httpWatchers.has(toJournalKey(client));
  }

  get lastAnsweredMs(): number {
    return this.#experience.lastAnsweredMs;
  }

  get summary(): RelaySummary {
    const experience = this.#experience;
    return {
      callCount: experience.callCount,
      lastAnsweredMs: experience.lastAnsweredMs,
      ownResets: this.#last.ownResets,
      byFault: this.#faults.map((fault) => experience.of(fault)),
      marks: experience.marks.all,
      disconnections: experience.disconnections,
      bypassers: [...this.#journalClients].flatMap(([key, client]) => (this.#hasBypassed(key, client) ? client : [])),
      notSeen: [...this.#last.notSeen, ...this.#problems],
      refusals: this.#last.refusals,
    };
  }

  /** The relay reads no credentials, so only a journal knows under which name a client has logged in. */
  addJournalClient({ side, user, agent = "", kind, isDirect }: JournalCall): void {
    const key = toJournalKey({ side, user, agent });
    if (kind === "call" && side === "api") increment(this.#journalCounts, key);
    if (isDirect) this.#directCallers.add(key);
    // A call whose login has failed must not take the client's name away.
    const existing = this.#journalClients.get(key);
    if (existing === undefined || (existing.user !== user && user !== "")) this.#journalClients.set(key, { side, user, agent });
  }

  addProblem(text: string): void {
    this.#problems.push(text);
  }

  addBatch(batch: RelayBatch): void {
    if (this.#isFinished) return;
    this.#last = batch;
    for (const call of batch.ended) increment(this.#relayedCounts, toMatchKey(call));
    const ended = batch.ended.filter(({ isProbe }) => !isProbe);
    for (const call of ended) if (call.expects === "opening" && !call.isGrpc) this.#httpWatchers.add(toMatchKey(call));
    const events = [...ended, ...batch.connections].sort((a, b) => ("atMs" in a ? a.atMs : a.endMs) - ("atMs" in b ? b.atMs : b.endMs));
    for (const event of events) {
      if ("atMs" in event) this.#addConnectionEvent(event);
      else this.#addCall(event);
    }
    this.#outages.update(
      ended,
      batch.waiting.filter(({ isProbe }) => !isProbe),
      batch.atMs,
    );
    this.#observer.addRelayUpdate({ ended, openOutages: this.#outages.open, identify: this.#identify });
  }

  /** Counts the calls that were still waiting when the command ended. Later batches are ignored. */
  finish(endMs: number): void {
    this.#isFinished = true;
    for (const call of this.#last.waiting) {
      increment(this.#relayedCounts, toMatchKey(call));
      if (!call.isProbe) this.#addCall(call);
    }
    this.#outages.finish();
    this.#experience.finish(endMs);
  }

  /**
   * Adds the event for which a watch waited longest during these faults. The relay cannot know when an event is due, so this comes from the
   * journals. A call of Lock or Campaign waits for such an event too: the deletion of its predecessor's key.
   */
  addLateEvent(faults: readonly FaultRecord[], event: LateEvent, master: string): void {
    const { side, user, agent = "", resource } = event.watch;
    const caller = { side, instance: toReplicaInstance(user), agent };
    if (this.#hasBypassed(toMatchKey(caller), event.watch)) return;
    const isSameWait = (lock: Call): boolean =>
      toMatchKey(lock) === toMatchKey(caller) && lock.master === master && lock.startMs <= event.dueMs && lock.endMs >= event.sentMs;
    if (!event.isCertain && !this.#slowLocks.some(isSameWait)) return;
    const times = { startMs: event.dueMs, firstResponseMs: event.sentMs, endMs: event.sentMs };
    const kind = { method: "an event", key: resource, isProbe: false, isGrpc: false, hasDeadline: false, expects: "event" } as const;
    const wait: Call = { ...caller, ...kind, ...times, master, outcome: "answered" };
    if (delayOf(event) >= SLOW_CALL_MS) this.#experience.addLateEvent(faults, wait);
    this.#addOutage(toWait(wait), event.heldUntilMs);
  }

  /** The user cannot change how Trimast's own commands, such as `status`, reach the masters. */
  #hasBypassed(key: string, { user, agent }: ClientId): boolean {
    if (user === "kubernetes-admin" && agent === "trimast") return false;
    const relayedCount = this.#relayedCounts.get(key) ?? 0;
    return relayedCount === 0 || this.#directCallers.has(key) || (this.#journalCounts.get(key) ?? 0) > BYPASS_FACTOR * relayedCount;
  }

  readonly #identify = (caller: Pick<Call, "side" | "instance" | "agent">): ClientId => {
    const { side, instance, agent } = caller;
    return (
      this.#journalClients.get(toMatchKey(caller)) ?? { side, user: instance || (side === "api" ? COMMAND_USER : ANONYMOUS_USER), agent }
    );
  };

  #addCall(call: Call): void {
    this.#experience.addCall(call);
    const isSlowLock = call.expects === "nothing" && call.endMs - call.startMs >= SLOW_CALL_MS;
    if (isSlowLock && this.#slowLocks.push(call) > SLOW_LOCKS_MAX) this.#slowLocks.shift();
  }

  /** A client that hangs up on a healthy master has ended, or is done with it. */
  #addConnectionEvent(event: ConnectionEvent): void {
    this.#experience.addConnectionEvent(event);
    const { kind, atMs, instance } = event;
    const mayExplain = ({ victims, services }: FaultRecord): boolean => victims.length > 0 || services?.includes(instance) === true;
    if (kind !== "closed" || faultsDuring(this.#faults, { startMs: atMs, endMs: atMs }).some(mayExplain)) return;
    this.#observer.plans.addHangUp(this.#identify(event), atMs);
  }

  /** `heldUntilMs` is given for an event: the time until which its watch was open and silent. */
  #addOutage(outage: Outage, heldUntilMs?: number): void {
    this.#experience.addOutage(outage);
    if (lengthOf(outage) <= this.#maxWaitMs) return;
    const faults = faultsDuring(this.#faults, outage).map(toFaultPeriod);
    const finding = judgeAgainstLimit(outage, this.#identify(outage.call), { maxWaitMs: this.#maxWaitMs, faults, heldUntilMs });
    if (finding !== undefined) this.#observer.findings.add(finding);
  }
}
