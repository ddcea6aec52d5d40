// Freezes the types of the deprecated class `MasterFaults` as they were released in Trimast 0.4.0. That class exposes the whole fault
// injector, which tests use to make clients' requests fail or stall. With these types, the injector can change without changing the
// package's API. None of their members can be renamed, and nothing here exists at run time.
import type { ActiveFault, Injector, WatchControls, WatchGate } from "../../faults/injector/index.js";
import type * as table from "../../faults/table/index.js";
import type { MasterFaults } from "../../master/faults/index.js";

// `table.Released` narrows the `kind` property to the kinds of fault that existed in version 0.4.0.
type Fault = table.Released<table.ClientFault>;
type FaultView = table.Released<table.FaultView>;
/** An entry in the log of client activity. The excluded kinds were added after version 0.4.0. */
type Event = Exclude<table.ClientEvent, { readonly kind: "discovered" | "new token" | "progress" | "lease renewal" }>;
/** A point in the handling of a request at which a fault can be injected. */
type ReleasedInjectionPoint = Extract<table.InjectionPoint, "write" | "stored write" | "watch" | "list" | "renewal" | "call">;

/** Describes the faults that are set, the open watches and the recorded client activity. */
interface Report extends Omit<table.ClientsReport, "faults" | "events"> {
  readonly faults: readonly FaultView[];
  readonly events: readonly Event[];
}

type UnchangedFaultMembers =
  | "id"
  | "hits" // The number of requests that the fault has affected.
  | "skipped" // The number of writes that it let pass before its first hit.
  | "isSpent" // It has reached its maximum number of hits.
  | "isUseless" // It is spent and withholds no responses or events, so it can be removed.
  | "isDue" // Returns whether it should hit a given request now.
  | "whenEnded"
  | "ended"
  | "end";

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

type UnchangedInjectorMembers =
  | "isActive" // A fault is set, or client activity is being recorded.
  | "end" // Ends one fault.
  | "heal" // Ends all faults.
  | "stop"
  | "observe" // Records client activity for the next few minutes.
  | "openWatches"
  | "observes" // Returns whether a user's requests are recorded or targeted by a fault.
  | "record";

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
    request: table.RequestAttributes,
    isEligible?: (kind: Fault["kind"]) => boolean,
  ): ReleasedActiveFault | undefined;
  /** Returns the fault that hits a write which has just changed a key, if any, and counts the hit. */
  takeStored(request: table.RequestAttributes): ReleasedActiveFault | undefined;
  /** Counts a hit of the fault on this request. */
  hit(activeFault: ReleasedActiveFault, request: table.RequestAttributes): void;
  /** Returns the fault that simulates a compaction of the watch's start revision, if any. */
  expiredFor(subject: table.WatchSubject, currentRevision?: number): ReleasedActiveFault | undefined;
  /** Calls the listener whenever a fault is set. Returns a function that removes the listener. */
  onSet(listener: (activeFault: ReleasedActiveFault) => void): () => void;
  /** Creates the gate for a new watch. `controls` lets a fault end the watch. */
  openWatch(subject: table.WatchSubject, controls: WatchControls): Gate;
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

type UnchangedMasterMembers =
  | "brake" // The wrapper that delays the disk's operations.
  | "clockOffsetMs"
  | "own" // The current disk and clock faults.
  | "setDisk"
  | "setClock"
  | "setLink"
  | "heal"; // Ends the disk, clock and link faults.

/** The faults of one master (a control-plane instance): those of its disk, its clock, its links to other masters, and its clients. */
export interface ReleasedMasterFaults extends Pick<MasterFaults, UnchangedMasterMembers> {
  readonly clients: ClientFaults;
}
