// Freezes the public type of the deprecated class `MasterFaults` as it was released in Trimast 0.4.0, so that the implementation can
// change without changing the package's API. Nothing here exists at run time.
//
// Tests use that class to inject faults into a master (a control-plane instance), for example to make a client's writes fail. A fault is
// first set, then hits (affects) the requests that match it, and finally ends.
//
// The class exposes its internals, so each type that is reachable from it is frozen too:
//
//   ReleasedMasterFaults -> ClientFaults -> StoreInjector -> ReleasedActiveFault, Gate, Report
//
// Members whose types are the same as in 0.4.0 are picked from the current class, where they are documented. The others are declared here.
import type { ActiveFault, Injector, WatchControls, WatchGate } from "../../faults/injector/index.js";
import type * as current from "../../faults/table/index.js";
import type { MasterFaults } from "../../master/faults/index.js";

// `current.Released` narrows the `kind` property to the kinds of fault that existed in version 0.4.0.
type Fault = current.Released<current.ClientFault>;
type FaultView = current.Released<current.FaultView>;
/** An entry in the log of client activity. The excluded kinds were added after version 0.4.0. */
type Event = Exclude<current.ClientEvent, { readonly kind: "discovered" | "new token" | "progress" | "lease renewal" }>;
/** A point in the handling of a request at which a fault can be injected. */
type ReleasedInjectionPoint = Extract<current.InjectionPoint, "write" | "stored write" | "watch" | "list" | "renewal" | "call">;

/** Describes the faults that are set, the open watches and the recorded client activity. */
interface Report extends Omit<current.ClientsReport, "faults" | "events"> {
  readonly faults: readonly FaultView[];
  readonly events: readonly Event[];
}

/** These members count a fault's hits, decide whether it can hit again, and end it. */
type UnchangedFaultMembers = "id" | "hits" | "skipped" | "isSpent" | "isUseless" | "isDue" | "whenEnded" | "ended" | "end";

/** A fault that is currently set. */
interface ReleasedActiveFault extends Pick<ActiveFault, UnchangedFaultMembers> {
  readonly fault: Fault;
  /** Returns the fault's current state as plain data. */
  view(nowMs: number): FaultView;
}

/** A gate sits between the server and the client of one watch, so that a fault can hold back its events or end it. */
interface Gate extends Omit<WatchGate, "apply" | "id" | "noteProgress"> {
  /** Makes the fault affect this watch. */
  apply(activeFault: ReleasedActiveFault): void;
}

type UnchangedInjectorMembers = "isActive" | "end" | "heal" | "stop" | "observe" | "openWatches" | "observes" | "record";

/** Injects faults into the requests of the store's clients. */
interface StoreInjector extends Pick<Injector, UnchangedInjectorMembers> {
  set(fault: Fault, id?: string): ReleasedActiveFault;
  listen(listener: (event: Event) => void): { stop(): void };
  faults(): readonly FaultView[];
  viewOf(activeFault: ReleasedActiveFault): FaultView;
  report(): Report;
  /** Returns the fault that hits this request, if any, and counts the hit. `isEligible` selects the kinds of fault to consider. */
  take(
    at: ReleasedInjectionPoint,
    request: current.RequestAttributes,
    isEligible?: (kind: Fault["kind"]) => boolean,
  ): ReleasedActiveFault | undefined;
  /** Returns the fault that hits a write which has just changed a key, if any, and counts the hit. */
  takeStored(request: current.RequestAttributes): ReleasedActiveFault | undefined;
  /** Counts a hit of the fault on this request. */
  hit(activeFault: ReleasedActiveFault, request: current.RequestAttributes): void;
  /** Returns the fault that simulates a compaction of the watch's start revision, if any. */
  expiredFor(subject: current.WatchSubject, currentRevision?: number): ReleasedActiveFault | undefined;
  /** Calls the listener whenever a fault is set. Returns a function that removes the listener. */
  onSet(listener: (activeFault: ReleasedActiveFault) => void): () => void;
  /** Creates the gate for a new watch. `controls` lets a fault end the watch. */
  openWatch(subject: current.WatchSubject, controls: WatchControls): Gate;
  /** Records that the watch has started, and applies the existing faults to it. `present` is the current revision. */
  begin(gate: Gate, start: { readonly acceptsFragments?: boolean; readonly present?: number }): void;
}

/** A request to an injector, which may run in another thread: set a fault, end one, end all ("heal"), or return a report. */
type Request =
  | { readonly kind: "set"; readonly id: string; readonly fault: Fault }
  | { readonly kind: "end"; readonly id: string }
  | { readonly kind: "heal" }
  | { readonly kind: "report" };

interface InjectorResult {
  /** The state of the new fault, in the response to a "set" request. */
  readonly set?: FaultView;
  readonly reports: readonly Report[];
}

/** The faults that are injected into the requests of one master's clients. */
interface ClientFaults {
  /** The injector for etcd clients. */
  readonly store: StoreInjector;
  /** The injector for Kubernetes clients, if there is an API server. `ask` sends it a `Request` and resolves with the result. */
  api: { ask(request: Request): Promise<InjectorResult>; faults(): readonly FaultView[] } | undefined;
  /** The faults that are set in either injector. */
  readonly all: readonly FaultView[];
  /** Handles a `Request`. A "set" request goes to the injector that the fault is meant for, and any other goes to both injectors. */
  answer(request: Request): Promise<InjectorResult>;
}

/** `brake` slows down the master's disk, and `own` describes its current disk and clock faults. */
type UnchangedMasterMembers = "brake" | "clockOffsetMs" | "own" | "setDisk" | "setClock" | "setLink" | "heal";

/** The faults of one master: those of its disk, its clock, its links to other masters, and its clients. */
export interface ReleasedMasterFaults extends Pick<MasterFaults, UnchangedMasterMembers> {
  readonly clients: ClientFaults;
}
