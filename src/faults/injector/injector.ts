import { omitUndefined } from "../../lib/base/index.js";
import type { Clock } from "../../lib/host/index.js";
import {
  type ClientEvent,
  type ClientFault,
  type ClientsReport,
  type EventDetails,
  type FaultKind,
  type FaultView,
  getFaultDefinition,
  type InjectionPoint,
  matchesRequest,
  type RequestAttributes,
  type Response,
  validateFault,
  type WatchStart,
  type WatchSubject,
} from "../table/index.js";
import { ActiveFault } from "./active-fault.js";
import { type FaultCounters, LocalFaultCounters } from "./counters.js";
import { type GateHost, type WatchControls, WatchGate } from "./gate.js";
import { Journal } from "./journal.js";
import { FAULTS_MAX, REPORTED_WATCHES_MAX, SHARED_COUNTERS_POLL_MS } from "./limits.js";

// Injects faults into the requests of chosen clients, to test how controllers cope with them. The API server and the
// etcd-compatible store each have one injector, which they consult at fixed points while they handle a request. A fault
// "hits" a request when it affects it. A `subject` describes a request: its user, verb and resource, and which of the
// two servers (`side`) received it.

interface ApiUser {
  readonly name: string;
  readonly groups: readonly string[];
  readonly extra?: ReadonlyMap<string, readonly string[]>;
}

/** This is thrown if a fault is invalid, or if too many are set. */
export class FaultRefused extends Error {
  override readonly name = "FaultRefused";
}

/** Holds the faults that target clients, the open watches that they can hit, and a journal of client activity. */
export class Injector {
  /** This is false if no fault is set and nothing records or listens to events. A request then checks nothing else. */
  isActive = false;
  /** Returns the name of an API user in faults and events. A test may override it to distinguish clients that share an account. */
  clientNameOf = (user: ApiUser): string => user.name;
  /** A test may set this to be notified of requests that authorization denies. */
  onDenied: ((user: string, request: string) => void) | undefined;
  /** A test may set this to count the responses to clients. Responses to masters and nodes are omitted. */
  onResponse: ((response: Response) => void) | undefined;
  readonly #clock: Clock;
  readonly #activeFaults = new Map<string, ActiveFault>();
  /** Each open watch has a gate, through which its events pass so that faults can delay them or end the watch. */
  readonly #gates = new Set<WatchGate>();
  readonly #journal: Journal;
  readonly #listeners = new Set<(event: ClientEvent) => void>();
  readonly #faultSetListeners = new Set<(activeFault: ActiveFault) => void>();
  readonly #gateHost: GateHost;
  readonly #onChange: () => void;
  #lastFaultId = 0;
  #lastWatchId = 0;
  #isStopped = false;

  /** `onChange` is called whenever the result of `faults()` changes. */
  constructor(clock: Clock, onChange: () => void = () => {}) {
    this.#clock = clock;
    this.#onChange = onChange;
    this.#journal = new Journal(clock, () => this.#updateIsActive());
    this.#gateHost = { clock, record: (subject, details) => this.record(subject, details), closed: (gate) => this.#gates.delete(gate) };
  }

  // ---------------------------------------------------------------- for tests and commands

  /** Sets a fault, which hits open watches immediately. It replaces any fault with the same ID. */
  set(fault: ClientFault, id = `fault-${++this.#lastFaultId}`, counters: FaultCounters = new LocalFaultCounters()): ActiveFault {
    const isFull = this.#activeFaults.size >= FAULTS_MAX && !this.#activeFaults.has(id);
    const problem = this.#isStopped ? "the cluster is stopped" : validateFault(fault);
    if (problem !== undefined || isFull) {
      counters.close();
      throw new FaultRefused(problem ?? `${FAULTS_MAX} faults are set already: heal them first`);
    }
    this.end(id);
    // Counters that several masters share have to be polled, to notice hits on the other masters.
    const activeFault = new ActiveFault(id, fault, this.#clock.monotonicMs(), counters);
    if (counters.isShared) this.#pollSharedCounter(activeFault);
    this.#activeFaults.set(id, activeFault);
    this.#journal.observe(fault.user);
    const timer = fault.forMs === undefined ? undefined : this.#clock.after(fault.forMs, () => this.end(id));
    activeFault.whenEnded(() => timer?.cancel());
    for (const listener of [...this.#faultSetListeners]) listener(activeFault);
    this.#hitOpenWatches(activeFault);
    return activeFault;
  }
  end(id: string): void {
    const activeFault = this.#activeFaults.get(id);
    this.#activeFaults.delete(id);
    activeFault?.end();
    this.#updateIsActive();
  }
  /** Ends all faults. */
  heal(): void {
    for (const id of [...this.#activeFaults.keys()]) this.end(id);
  }
  /** Ends all faults and cancels all timers. */
  stop(): void {
    this.#isStopped = true;
    this.heal();
    this.#journal.stop();
  }
  /** Keeps the journal recording for the next few minutes. */
  observe(): void {
    if (!this.#isStopped) this.#journal.observe();
  }
  /** Calls the listener for every event of every user, as it happens. */
  listen(listener: (event: ClientEvent) => void): { stop(): void } {
    this.#listeners.add(listener);
    this.#updateIsActive();
    return {
      stop: () => {
        this.#listeners.delete(listener);
        this.#updateIsActive();
      },
    };
  }

  faults(): readonly FaultView[] {
    return [...this.#activeFaults.values()].map((activeFault) => this.viewOf(activeFault));
  }
  viewOf(activeFault: ActiveFault): FaultView {
    return activeFault.view(this.#clock.monotonicMs());
  }
  openWatches(): readonly WatchSubject[] {
    return [...this.#gates].map(({ subject }) => subject);
  }
  report(): ClientsReport {
    const gates = [...this.#gates].filter(({ subject }) => this.observes(subject.user));
    const watches = gates.slice(0, REPORTED_WATCHES_MAX).map((gate) => gate.view());
    return { faults: this.faults(), watches, watchesLeftOut: gates.length - watches.length, ...this.#journal.read() };
  }

  // ---------------------------------------------------------------- for the servers

  /** If this returns false, the user's calls need no further inspection. */
  observes(user: string): boolean {
    return (
      this.#listeners.size > 0 || this.#journal.observes(user) || [...this.#activeFaults.values()].some(({ fault }) => fault.user === user)
    );
  }
  /**
   * Adds an event to the journal and passes it to the listeners. `isOwn` marks a request of the cluster's own
   * components.
   */
  record({ side, user, verb, resource, subresource, name, isOwn }: RequestAttributes, details: EventDetails): void {
    if (!this.isActive) return;
    const event = { side, user, verb, resource, subresource, name, ...(isOwn && { isOwn }), ...details, atMs: this.#clock.wallMs() };
    if (this.#journal.observes(user)) this.#journal.add(event);
    for (const listener of this.#listeners) listener(event);
  }
  /**
   * Returns the first fault that hits this call now, and counts the hit. `isApplicable` checks whether a kind of fault would
   * have an effect.
   */
  take(at: InjectionPoint, subject: RequestAttributes, isApplicable: (kind: FaultKind) => boolean = () => true): ActiveFault | undefined {
    return this.#dueFaults(at, subject).find((activeFault) => isApplicable(activeFault.fault.kind) && this.hit(activeFault, subject));
  }
  /** Returns whether a fault is waiting to hit this request at the given injection point. Unlike `take`, it counts no hit. */
  awaits(at: InjectionPoint, subject: RequestAttributes): boolean {
    return this.#dueFaults(at, subject).length > 0;
  }
  /**
   * Like `take`, for a write that changed something. It also counts the write for each fault that lets its first `skip`
   * matching writes pass.
   */
  takeStored(subject: RequestAttributes): ActiveFault | undefined {
    const hitFault = this.take("stored write", subject);
    for (const activeFault of this.#activeFaults.values())
      if (matchesRequest(activeFault.fault, subject) && activeFault.isSkipping) activeFault.tally.countStored();
    return hitFault;
  }
  /** Counts a hit. Returns false if the fault has no hits left. */
  hit(activeFault: ActiveFault, subject: RequestAttributes): boolean {
    if (!activeFault.claimHit()) return false;
    this.#reportHit(activeFault, subject);
    return true;
  }
  /**
   * Returns the fault that simulates a compaction of the revision at which this watch starts, if there is one.
   * Revisions from `currentRevision` on never count as compacted.
   */
  expiredFor(subject: WatchSubject, currentRevision = Number.POSITIVE_INFINITY): ActiveFault | undefined {
    const { after } = subject;
    if (!this.isActive || after === undefined) return undefined;
    // etcd keeps the events of the revision at which it compacts; the API's cache keeps those after its oldest.
    const neededRevision = subject.side === "store" ? after + 1 : after;
    return this.#dueFaults("watch", subject).find(({ fault }) => neededRevision < Math.min(fault.revision ?? 0, currentRevision));
  }
  /** Calls the listener for each fault as it is set, before open watches are hit. */
  onSet(listener: (activeFault: ActiveFault) => void): () => void {
    this.#faultSetListeners.add(listener);
    return () => void this.#faultSetListeners.delete(listener);
  }

  /**
   * Creates a watch's gate. Every watch needs one from its start, because a fault may be set while it is open.
   * `controls` lets a fault end the watch; call `begin` as soon as they can be used.
   */
  openWatch(subject: WatchSubject, controls: WatchControls): WatchGate {
    const gate = new WatchGate(++this.#lastWatchId, subject, controls, this.#gateHost);
    this.#gates.add(gate);
    return gate;
  }
  /** Records that a watch was opened, and applies the faults that are already set to it. */
  begin(
    gate: WatchGate,
    { acceptsFragments, ...start }: Omit<WatchStart, "acceptsFragments"> & { readonly acceptsFragments?: boolean },
  ): void {
    if (!this.isActive) return;
    const { subject } = gate;
    const { selection, after } = subject;
    this.record(subject, {
      kind: "watch opened",
      watch: gate.id,
      selection,
      ...start,
      ...omitUndefined({ after, acceptsFragments: acceptsFragments || undefined }),
    });
    // An etcd watch may start at a future revision, so the current revision (`start.present`) limits the
    // simulated compaction only for API watches.
    const expired = this.expiredFor(subject, subject.side === "api" ? start.present : undefined);
    // A fault at the injection point "call" hits every kind of call, including watches.
    for (const activeFault of [...this.#dueFaults("watch", subject), ...this.#dueFaults("call", subject)]) {
      // A fault with a `revision` simulates a compaction, and applies only if it is the one that expires this watch.
      const isUnrelatedCompaction = activeFault.fault.revision !== undefined && activeFault !== expired;
      if (gate.isOver || isUnrelatedCompaction) continue;
      if (!activeFault.claimHit()) continue;
      gate.apply(activeFault);
      this.#reportHit(activeFault, subject);
    }
  }

  #hitOpenWatches(activeFault: ActiveFault): void {
    const { at } = getFaultDefinition(activeFault.fault.kind);
    const gates =
      at === "watch" || at === "call" ? [...this.#gates].filter(({ subject }) => matchesRequest(activeFault.fault, subject)) : [];
    for (const gate of gates) gate.apply(activeFault);
    if (gates[0] === undefined) return;
    // All watches that are already open count as one hit together.
    activeFault.tally.countOpenWatches();
    this.#reportHit(activeFault, gates[0].subject);
  }
  #reportHit(activeFault: ActiveFault, subject: RequestAttributes): void {
    this.record(subject, { kind: "fault", fault: activeFault.id });
    // A fault is useless once it has no hits left, unless its kind holds back events or responses.
    if (activeFault.isUseless) this.end(activeFault.id);
    this.#onChange();
  }
  #pollSharedCounter(activeFault: ActiveFault): void {
    let reportedHits = 0;
    const poll = (): void => {
      if (activeFault.isUseless) return this.end(activeFault.id);
      const { hits } = activeFault;
      if (hits !== reportedHits) this.#onChange();
      reportedHits = hits;
      timer = this.#clock.after(SHARED_COUNTERS_POLL_MS, poll);
    };
    let timer = this.#clock.after(SHARED_COUNTERS_POLL_MS, poll);
    activeFault.whenEnded(() => timer.cancel());
  }
  #dueFaults(at: InjectionPoint, subject: RequestAttributes): readonly ActiveFault[] {
    return [...this.#activeFaults.values()].filter(
      (activeFault) => getFaultDefinition(activeFault.fault.kind).at === at && activeFault.isDue(subject),
    );
  }
  #updateIsActive(): void {
    this.isActive = this.#activeFaults.size > 0 || this.#listeners.size > 0 || this.#journal.isOn;
    this.#onChange();
  }
}
