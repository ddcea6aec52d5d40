import { omitUndefined } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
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
} from "../table/index.ts";
import { ActiveFault } from "./active-fault.ts";
import { type FaultCounters, LocalFaultCounters } from "./counters.ts";
import { type GateHost, type WatchControls, WatchGate } from "./gate.ts";
import { Journal } from "./journal.ts";
import { FAULTS_MAX, REPORTED_WATCHES_MAX, SHARED_COUNTERS_POLL_MS } from "./limits.ts";
import type { NoteDetails } from "./notes.ts";

// Injects faults into the requests of chosen clients, to test how controllers cope with them. Each master (control-plane process) has
// two servers: the Kubernetes API and the etcd-compatible store. Each server has one injector.
//
// A fault "hits" a request when it affects that request. For example:
// 1. A test calls `set` with the fault "fail three writes of user X".
// 2. At each stage of a request (an injection point), the server calls `take` to ask for a fault.
// 3. For a write of user X, `take` counts a hit and returns the fault. The server then fails the write.
// 4. After the third hit, the fault ends.
//
// A watch can also be hit long after its request. The server therefore passes each watch's events through a `WatchGate`, in which a
// fault can delay the events or end the watch.
//
// The servers also report what each client reads and writes. The injector passes these reports (`ClientEvent`) to its listeners, and
// keeps them in an in-memory journal while recording is on.

/** A watch can be hit by the faults that are specific to watches, and by those that affect any call to the store, such as "no-leader". */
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
  /** @internal This is set while a journal file is written. */
  onNote: ((attributes: RequestAttributes, details: NoteDetails) => void) | undefined;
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

  /**
   * Sets a fault, and replaces any fault with the same ID. Matching watches that are already open are hit immediately. Several masters
   * can share the `counters`, so that the fault's limit on hits applies to all of them together.
   */
  set(fault: ClientFault, id = `fault-${++this.#lastFaultId}`, counters: FaultCounters = new LocalFaultCounters()): ActiveFault {
    const isFull = this.#activeFaults.size >= FAULTS_MAX && !this.#activeFaults.has(id);
    const problem = this.#isStopped ? "the cluster is stopped" : validateFault(fault);
    if (problem !== undefined || isFull) {
      counters.close();
      throw new FaultRefused(problem ?? `the maximum of ${FAULTS_MAX} faults is already set: heal them first`);
    }

    this.end(id);
    const activeFault = new ActiveFault(id, fault, this.#clock.monotonicMs(), counters);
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
  /** Turns on the journal's recording, which stops ten minutes after the last call. */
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
   * Returns whether a listener, the journal or a fault needs to see this user's requests. If none does, the server can bypass the
   * injector for this user.
   */
  observes(user: string): boolean {
    return (
      this.#listeners.size > 0 || this.#journal.observes(user) || [...this.#activeFaults.values()].some(({ fault }) => fault.user === user)
    );
  }
  /** Reports a client's activity to the journal and the listeners. `side` names the server, and `isOwn` marks cluster-internal requests. */
  record(request: RequestAttributes, details: EventDetails): void {
    const { side, user, verb, resource, subresource, name, isOwn, agent, instance } = request;
    if (!this.isActive) return;
    const origin = { ...(isOwn && { isOwn }), ...(agent && this.onNote && { agent }), ...(instance && this.onNote && { instance }) };
    const event = { side, user, verb, resource, subresource, name, ...origin, ...details, atMs: this.#clock.wallMs() };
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
   * Calls `take` for a write that has just been stored. A fault may skip some writes first, as in "skip two writes, then hit the third",
   * so this also counts the write as skipped for such faults.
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
   * Returns the fault, if any, that makes this watch fail because its start revision has expired.
   *
   * Such a fault pretends that the history was compacted at `fault.revision`. If `currentRevision` is given, the simulated compaction
   * goes no further than that revision.
   */
  expiredFor(subject: WatchSubject, currentRevision = Number.POSITIVE_INFINITY): ActiveFault | undefined {
    const { after: startAfterRevision } = subject;
    if (!this.isActive || startAfterRevision === undefined) return undefined;
    // To get the events after revision 9, an etcd client requests start_revision 10, and a Kubernetes client requests resourceVersion 9.
    const requestedRevision = subject.side === "store" ? startAfterRevision + 1 : startAfterRevision;
    return this.#dueFaults("watch", subject).find(({ fault }) => {
      const compactRevision = Math.min(fault.revision ?? 0, currentRevision);
      return requestedRevision < compactRevision;
    });
  }
  /** Calls the listener for each fault as it is set, before open watches are hit. */
  onSet(listener: (activeFault: ActiveFault) => void): () => void {
    this.#faultSetListeners.add(listener);
    return () => void this.#faultSetListeners.delete(listener);
  }

  /**
   * The first of two calls for a new watch: creates its gate. Every watch needs one, because a fault may be set later. `controls` has the
   * callbacks with which a fault ends the watch.
   */
  openWatch(subject: WatchSubject, controls: WatchControls): WatchGate {
    const gate = new WatchGate(++this.#lastWatchId, subject, controls, this.#gateHost);
    this.#gates.add(gate);
    return gate;
  }
  /** The second call, made once the watch's `controls` can be used: records the watch's start, and applies the existing faults to it. */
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
    const currentRevision = start.present;
    this.#hitNewWatch(gate, currentRevision);
  }

  #hitNewWatch(gate: WatchGate, currentRevision: number | undefined): void {
    const { subject } = gate;
    // A Kubernetes watch from the current revision must never expire, so a simulated compaction stops at that revision. An etcd watch
    // may start at a future revision, so there the compaction may go further.
    const compactRevisionMax = subject.side === "api" ? currentRevision : undefined;
    const faultThatExpiresWatch = this.expiredFor(subject, compactRevisionMax);

    for (const activeFault of WATCH_INJECTION_POINTS.flatMap((point) => this.#dueFaults(point, subject))) {
      const simulatesCompaction = activeFault.fault.revision !== undefined;
      const isIrrelevantCompaction = simulatesCompaction && activeFault !== faultThatExpiresWatch;
      // An earlier fault in this loop may have ended the watch.
      if (gate.isOver || isIrrelevantCompaction) continue;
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
    const hasNoFurtherEffect = activeFault.isUseless;
    if (hasNoFurtherEffect) this.end(activeFault.id);
    this.#onChange();
  }
  /** Notices the fault's hits on other masters, and ends the fault here if they have used up its hits. */
  #pollSharedCounter(activeFault: ActiveFault): void {
    let reportedHits = 0;
    const poll = (): void => {
      const hasNoFurtherEffect = activeFault.isUseless;
      if (hasNoFurtherEffect) return this.end(activeFault.id);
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
