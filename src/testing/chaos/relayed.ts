import { type Call, type RelayBatch, toCallerKey, waitOf } from "../../faults/calls/index.js";
import { effectOf, type FaultRecord, faultsDuring } from "../../faults/chaos/index.js";
import { type Disconnection, Experience, type FaultExperience, type Mark, SLOW_CALL_MS } from "../../faults/experience/index.js";
import type { ClientId, ClientObserver, RelayedCall } from "../../faults/findings/index.js";
import { delayOf, type LateEvent } from "../../faults/resumption/index.js";
import { ANONYMOUS_USER, formatShortDuration, isReplicaUser, toInstance } from "../../faults/table/index.js";
import { COMMAND_USER } from "./files.js";

// Takes in the relay's record of the command's calls, and matches it with the clients that the masters' journals know.

/** The relay and the journals shorten a User-Agent to different lengths. */
const COMPARED_AGENT_CHARS = 60;

/** The journals also have the calls after the command's end, and may note several for one request. */
const BYPASS_FACTOR = 2;

const SLOW_LOCKS_MAX = 10_000;

const increment = (counts: Map<string, number>, key: string): void => void counts.set(key, (counts.get(key) ?? 0) + 1);

export interface RelaySummary {
  readonly callCount: number;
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

export class RelayedCalls {
  readonly #faults: readonly FaultRecord[];
  readonly #observer: ClientObserver;
  readonly #maxWaitMs: number;
  readonly #experience: Experience;
  readonly #journalClients = new Map<string, ClientId>();
  readonly #journalCounts = new Map<string, number>();
  readonly #relayedCounts = new Map<string, number>();
  /** These calls of Lock and Campaign prove that their clients were still waiting when a master woke from a pause. */
  readonly #slowLocks: Call[] = [];
  readonly #problems: string[] = [];
  #last: Pick<RelayBatch, "waiting" | "notSeen" | "refusals"> = { waiting: [], notSeen: [], refusals: [] };
  #isFinished = false;

  constructor(faults: readonly FaultRecord[], observer: ClientObserver, maxWaitMs = Number.POSITIVE_INFINITY) {
    this.#faults = faults;
    this.#observer = observer;
    this.#maxWaitMs = maxWaitMs;
    this.#experience = new Experience(faults);
  }

  get summary(): RelaySummary {
    const experience = this.#experience;
    return {
      callCount: experience.callCount,
      byFault: this.#faults.map((fault) => experience.of(fault)),
      marks: experience.marks.all,
      disconnections: experience.disconnections,
      bypassers: [...this.#journalClients].flatMap(([key, client]) => (this.#hasBypassed(key, client) ? client : [])),
      notSeen: [...this.#last.notSeen, ...this.#problems],
      refusals: this.#last.refusals,
    };
  }

  /** The relay reads no credentials, so only a journal knows under which name a client has logged in. */
  addJournalClient({ side, user, agent = "", kind }: ClientId & { readonly kind: string }): void {
    const key = toMatchKey({ side, instance: toReplicaInstance(user), agent });
    if (kind === "call") increment(this.#journalCounts, key);
    if (this.#journalClients.get(key)?.user !== user) this.#journalClients.set(key, { side, user, agent });
  }

  addProblem(text: string): void {
    this.#problems.push(text);
  }

  addBatch(batch: RelayBatch): void {
    if (this.#isFinished) return;
    this.#last = batch;
    const [ended, waiting] = [batch.ended.map(this.#identify), batch.waiting.map(this.#identify)];
    const events = [...ended, ...batch.connections].sort((a, b) => ("atMs" in a ? a.atMs : a.endMs) - ("atMs" in b ? b.atMs : b.endMs));
    for (const event of events) {
      if ("atMs" in event) this.#experience.addConnectionEvent(event);
      else this.#addCall(event);
    }
    this.#observer.addRelayedCalls(ended, waiting);
  }

  /** Counts the calls that were still waiting when the command ended. Later batches are ignored. */
  finish(endMs: number): void {
    this.#isFinished = true;
    for (const call of this.#last.waiting) this.#addCall(this.#identify(call));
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
    const kind = { method: `event of ${resource}`, isGrpc: false, hasDeadline: false, expects: "event" } as const;
    const wait = this.#identify({ ...caller, ...kind, ...times, master, outcome: "answered" });
    if (delayOf(event) >= SLOW_CALL_MS) this.#experience.addLateEvent(faults, wait);
    this.#checkWait(wait, event.heldUntilMs);
  }

  /** The user cannot change how Trimast's own commands, such as `status`, reach the masters. */
  #hasBypassed(key: string, { user, agent }: ClientId): boolean {
    if (user === "kubernetes-admin" && agent === "trimast") return false;
    const relayedCount = this.#relayedCounts.get(key) ?? 0;
    return relayedCount === 0 || (this.#journalCounts.get(key) ?? 0) > BYPASS_FACTOR * relayedCount;
  }

  readonly #identify = (call: Call): RelayedCall => {
    const { side, instance, agent } = call;
    const key = toMatchKey(call);
    const defaultUser = instance || (side === "api" ? COMMAND_USER : ANONYMOUS_USER);
    return { ...call, client: this.#journalClients.get(key) ?? { side, user: defaultUser, agent } };
  };

  #addCall(call: RelayedCall): void {
    this.#experience.addCall(call);
    increment(this.#relayedCounts, toMatchKey(call));
    const isSlowLock = call.expects === "nothing" && call.endMs - call.startMs >= SLOW_CALL_MS;
    if (isSlowLock && this.#slowLocks.push(call) > SLOW_LOCKS_MAX) this.#slowLocks.shift();
    this.#checkWait(call);
  }

  /** `heldUntilMs` is given for an event: the time until which its watch was open and silent. */
  #checkWait(call: RelayedCall, heldUntilMs = call.startMs): void {
    if (waitOf(call) <= this.#maxWaitMs) return;
    const excusedMs = faultsDuring(this.#faults, call).reduce((sum, fault) => sum + countUnavoidableMs(fault, call, heldUntilMs), 0);
    if (waitOf(call) - excusedMs <= this.#maxWaitMs) return;
    const where = call.master === "" ? "" : ` at ${call.master}`;
    const text = `waited ${formatShortDuration(waitOf(call))} for ${call.method}${where}, and --max-wait is ${formatShortDuration(this.#maxWaitMs)}`;
    const faultStartMs = faultsDuring(this.#faults, call)[0]?.startMs ?? 0;
    const atMs = Math.max(call.startMs, faultStartMs);
    this.#observer.addFinding({ kind: "long wait", level: "failure", client: call.client, text, atMs }, ` ${faultStartMs}`);
  }
}

/** No client can be blamed for the time in which there was no quorum, or in which all masters withheld what it waited for. */
function countUnavoidableMs(fault: FaultRecord, call: Call, heldUntilMs: number): number {
  const effect = effectOf(fault);
  const overlapUntil = (endMs: number): number => Math.max(0, Math.min(endMs, fault.healedMs) - Math.max(call.startMs, fault.startMs));
  if (effect === "watches") return overlapUntil(heldUntilMs);
  return effect === "outage" || (effect === "renewals" && isRenewal(call)) ? overlapUntil(call.endMs) : 0;
}

const isRenewal = ({ expects, method }: Call): boolean => expects === "renewal" || /lease\/keepalive| leases$/.test(method);
