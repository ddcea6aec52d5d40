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
  type ResponseEvent,
  validateFault,
  type WatchStart,
  type WatchSubject,
} from "../table/index.js";
import { ActiveFault } from "./active-fault.js";
import { type FaultCounters, LocalFaultCounters } from "./counters.js";
import { type GateHost, type WatchControls, WatchGate } from "./gate.js";
import { Journal } from "./journal.js";
import { FAULTS_MAX, REPORTED_WATCHES_MAX, SHARED_COUNTERS_POLL_MS } from "./limits.js";

// Injects faults into the requests of chosen clients, to test how controllers cope with them. In each master (control-plane process),
// the API server and the etcd-compatible store each have one injector.
//
// For example, a test calls `set` with the fault "fail three writes of user X". Before each write, the server calls `take`, which
// returns that fault if the request matches, and counts a hit. The server then fails the write. After the third hit, the fault ends.
//
// The events of each open watch pass through a `WatchGate`, so that a fault can delay them or end the watch.

/** An injection point is the stage of a request at which a fault applies. A watch passes two, because it is also a call to the store. */
const WATCH_INJECTION_POINTS: readonly InjectionPoint[] = ["watch", "call"];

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
  /** This is false if no fault is set, the journal is off and there are no listeners. The servers then skip fault injection entirely. */
  isActive = false;
  /** Returns the name of an API user in faults and events. A test may override it to distinguish clients that share an account. */
  clientNameOf = (user: ApiUser): string => user.name;
  /** A test may set this to be notified of requests that authorization denies. */
  onDenied: ((user: string, request: string) => void) | undefined;
  /** A test may set this to count the responses to clients. Responses to masters and nodes are omitted. */
  onResponse: ((response: ResponseEvent) => void) | undefined;
  readonly #clock: Clock;
  readonly #activeFaults = new Map<string, ActiveFault>();
  /** The gates of all open watches. */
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
    this.#gateHost = { clock, record: (subject, details) => this.record(subject, details), onClosed: (gate) => this.#gates.delete(gate) };
  }

  // ---------------------------------------------------------------- for tests and commands

  /** Sets a fault, which hits open watches immediately. It replaces any fault with the same ID. */
  set(fault: ClientFault, id = `fault-${++this.#lastFaultId}`, counters: FaultCounters = new LocalFaultCounters()): ActiveFault {
    const isFull = this.#activeFaults.size >= FAULTS_MAX && !this.#activeFaults.has(id);
    const problem = this.#isStopped ? "the cluster is stopped" : validateFault(fault);
    if (problem !== undefined || isFull) {
      counters.close();
      throw new FaultRefused(problem ?? `the maximum of ${FAULTS_MAX} faults is already set: heal them first`);
    }

    this.end(id);
    const activeFault = new ActiveFault(id, fault, this.#clock.monotonicMs(), counters);
    // If several masters share the hit counters, poll them to notice hits on the other masters.
    if (counters.isShared) this.#pollSharedCounter(activeFault);
    this.#activeFaults.set(id, activeFault);
    // Start recording, so that a report can show how the client reacts to the fault.
    this.#journal.observe(fault.user);
    const timer = fault.forMs === undefined ? undefined : this.#clock.after(fault.forMs, () => this.end(id));
    activeFault.whenEnded(() => timer?.cancel());

    for (const listener of [...this.#faultSetListeners]) listener(activeFault);
    this.#hitOpenWatches(activeFault);
    return activeFault;
  }
  /** Ends the fault with this ID, if it is set. */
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
  /** Makes the journal record the activity of clients. The journal stops recording ten minutes after the last call. */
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

  /**
   * Returns whether this user's requests are of interest to a listener, the journal or a fault. If not, a server can serve them without
   * consulting the injector again.
   */
  observes(user: string): boolean {
    return (
      this.#listeners.size > 0 || this.#journal.observes(user) || [...this.#activeFaults.values()].some(({ fault }) => fault.user === user)
    );
  }
  /** Adds an event to the journal and passes it to the listeners. */
  record({ side, user, verb, resource, subresource, name, isOwn }: RequestAttributes, details: EventDetails): void {
    if (!this.isActive) return;
    const event = { side, user, verb, resource, subresource, name, ...(isOwn && { isOwn }), ...details, atMs: this.#clock.wallMs() };
    if (this.#journal.observes(user)) this.#journal.add(event);
    for (const listener of this.#listeners) listener(event);
  }
  /**
   * Picks the fault that the server must apply to this request at the given injection point, if any, and counts a hit
   * for it. With `isApplicable`, the caller can exclude kinds of fault that would have no effect on the request.
   */
  take(at: InjectionPoint, subject: RequestAttributes, isApplicable: (kind: FaultKind) => boolean = () => true): ActiveFault | undefined {
    return this.#dueFaults(at, subject).find((activeFault) => isApplicable(activeFault.fault.kind) && this.hit(activeFault, subject));
  }
  /** Returns whether a fault is waiting to hit this request at the given injection point. Unlike `take`, it does not count a hit. */
  wouldHit(at: InjectionPoint, subject: RequestAttributes): boolean {
    return this.#dueFaults(at, subject).length > 0;
  }
  /**
   * Like `take`, for the point after a write has been stored. A fault can be configured to skip a number of matching writes before its
   * first hit, so this method also counts the write for each fault that is still skipping.
   */
  takeStored(subject: RequestAttributes): ActiveFault | undefined {
    const hitFault = this.take("stored write", subject);
    for (const activeFault of this.#activeFaults.values())
      if (matchesRequest(activeFault.fault, subject) && activeFault.isSkipping) activeFault.counters.countSkippedWrite();
    return hitFault;
  }
  /** Counts a hit of the fault on this request and records it. Returns false if the fault has no hits left. */
  hit(activeFault: ActiveFault, subject: RequestAttributes): boolean {
    if (!activeFault.claimHit()) return false;
    this.#reportHit(activeFault, subject);
    return true;
  }
  /**
   * Returns the fault that makes this watch fail because its start revision has expired, if there is one. Such a fault simulates a
   * compaction at `fault.revision`, or at `currentRevision` if that is lower.
   */
  expiredFor(subject: WatchSubject, currentRevision = Number.POSITIVE_INFINITY): ActiveFault | undefined {
    const { after: startAfterRevision } = subject;
    if (!this.isActive || startAfterRevision === undefined) return undefined;
    // After a compaction at revision 10, an etcd watch may start with event 10, that is, after revision 9. An API watch needs a
    // resourceVersion of at least 10, so it may only start after revision 10.
    const neededRevision = subject.side === "store" ? startAfterRevision + 1 : startAfterRevision;
    return this.#dueFaults("watch", subject).find(({ fault }) => neededRevision < Math.min(fault.revision ?? 0, currentRevision));
  }
  /** Calls the listener for each fault as it is set, before open watches are hit. */
  onSet(listener: (activeFault: ActiveFault) => void): () => void {
    this.#faultSetListeners.add(listener);
    return () => void this.#faultSetListeners.delete(listener);
  }

  /**
   * Creates the gate for a new watch. Every watch needs a gate, because a fault may be set while it is open. `controls` has the
   * callbacks with which a fault ends the watch. As soon as they are ready to be called, the server must call `begin`.
   */
  openWatch(subject: WatchSubject, controls: WatchControls): WatchGate {
    const gate = new WatchGate(++this.#lastWatchId, subject, controls, this.#gateHost);
    this.#gates.add(gate);
    return gate;
  }
  /** Completes `openWatch`: records that the watch has started, and applies the existing faults to it. */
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
    this.#hitNewWatch(gate, start.present);
  }

  #hitNewWatch(gate: WatchGate, currentRevision: number | undefined): void {
    const { subject } = gate;
    // The Kubernetes API never treats its current revision as expired. An etcd watch may start at a future revision, so it has no cap.
    const compactionRevisionMax = subject.side === "api" ? currentRevision : undefined;
    const compactionFault = this.expiredFor(subject, compactionRevisionMax);

    for (const activeFault of WATCH_INJECTION_POINTS.flatMap((point) => this.#dueFaults(point, subject))) {
      // A fault with a `revision` simulates a compaction, and applies only if it is the one that expires this watch.
      const isUnrelatedCompaction = activeFault.fault.revision !== undefined && activeFault !== compactionFault;
      if (gate.isOver || isUnrelatedCompaction) continue;
      if (!activeFault.claimHit()) continue;
      gate.apply(activeFault);
      this.#reportHit(activeFault, subject);
    }
  }

  #hitOpenWatches(activeFault: ActiveFault): void {
    const { fault } = activeFault;
    if (!WATCH_INJECTION_POINTS.includes(getFaultDefinition(fault.kind).injectionPoint)) return;

    const gates = [...this.#gates].filter(({ subject }) => matchesRequest(fault, subject));
    for (const gate of gates) gate.apply(activeFault);
    if (gates[0] === undefined) return;
    // All watches that are already open count as one hit together.
    activeFault.counters.countHitOnOpenWatches();
    this.#reportHit(activeFault, gates[0].subject);
  }
  #reportHit(activeFault: ActiveFault, subject: RequestAttributes): void {
    this.record(subject, { kind: "fault", fault: activeFault.id });
    // This may have been the fault's last hit.
    if (activeFault.isUseless) this.end(activeFault.id);
    this.#onChange();
  }
  #pollSharedCounter(activeFault: ActiveFault): void {
    let reportedHits = 0;
    const poll = (): void => {
      // Other masters may have used up the fault's hits, so that it has no further effect here either.
      if (activeFault.isUseless) return this.end(activeFault.id);
      const { hits } = activeFault;
      if (hits !== reportedHits) this.#onChange();
      reportedHits = hits;
      timer = this.#clock.after(SHARED_COUNTERS_POLL_MS, poll);
    };
    let timer = this.#clock.after(SHARED_COUNTERS_POLL_MS, poll);
    activeFault.whenEnded(() => timer.cancel());
  }
  /** Returns the faults of this injection point that match the request, have hits left, and are no longer skipping writes. */
  #dueFaults(at: InjectionPoint, subject: RequestAttributes): readonly ActiveFault[] {
    return [...this.#activeFaults.values()].filter(
      (activeFault) => getFaultDefinition(activeFault.fault.kind).injectionPoint === at && activeFault.isDue(subject),
    );
  }
  #updateIsActive(): void {
    this.isActive = this.#activeFaults.size > 0 || this.#listeners.size > 0 || this.#journal.isOn;
    this.#onChange();
  }
}
