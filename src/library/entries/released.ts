// Trimast 0.4.0 exported the class `MasterFaults`, and with it the type of the whole fault injector, which tests use to make
// clients' requests fail or stall. These types freeze the members that were public then, so that later changes to the injector
// do not change the package's API. "Released" means as published in that version, which is why none of the members can be
// renamed. Nothing here exists at run time.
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

/**
 * A fault that is currently set. A fault "hits" a request when it affects it.
 *
 * - `hits` counts the requests that it has hit.
 * - `skipped` counts the writes that it let pass before its first hit.
 * - `isSpent` is true once it has reached its maximum number of hits.
 * - `isUseless` is true if it is spent and can be removed. A fault that withholds responses or events stays set even when it is spent.
 * - `isDue` returns whether it should hit a given request now.
 * - `end` ends the fault, `whenEnded` registers a callback for that, and `ended` returns a promise for it.
 */
interface ReleasedActiveFault
  extends Pick<ActiveFault, "id" | "hits" | "skipped" | "isSpent" | "isUseless" | "isDue" | "whenEnded" | "ended" | "end"> {
  readonly fault: Fault;
  /** Returns the fault's current state as plain data. */
  view(nowMs: number): FaultView;
}

/** A gate sits between the server and the client of one watch, so that a fault can hold back its events or end it. */
interface Gate extends Omit<WatchGate, "apply" | "id" | "noteProgress"> {
  /** Makes the fault affect this watch. */
  apply(activeFault: ReleasedActiveFault): void;
}

/**
 * These members of the injector have the same types as in version 0.4.0.
 *
 * - `isActive` is false while no fault is set and no client activity is recorded.
 * - `end` ends one fault, `heal` ends all faults, and `stop` also shuts the injector down.
 * - `observe` turns on the recording of client activity for a few minutes, and `record` adds an event to the log.
 * - `observes` returns whether a given user's requests are recorded or targeted by a fault.
 * - `openWatches` lists the watches that are open.
 */
type UnchangedMembers = "isActive" | "end" | "heal" | "stop" | "observe" | "openWatches" | "observes" | "record";
/** Injects faults into the requests of the store's clients. A `subject` describes a request by its user, verb and keys. */
interface StoreInjector extends Pick<Injector, UnchangedMembers> {
  set(fault: Fault, id?: string): ReleasedActiveFault;
  listen(listener: (event: Event) => void): { stop(): void };
  faults(): readonly FaultView[];
  viewOf(activeFault: ReleasedActiveFault): FaultView;
  report(): Report;
  /** Returns the fault that hits this request, if any, and counts the hit. `isEligible` selects the kinds of fault to consider. */
  take(
    at: ReleasedInjectionPoint,
    subject: table.RequestAttributes,
    isEligible?: (kind: Fault["kind"]) => boolean,
  ): ReleasedActiveFault | undefined;
  /** Returns the fault that hits a write which has just changed a key, if any, and counts the hit. */
  takeStored(subject: table.RequestAttributes): ReleasedActiveFault | undefined;
  /** Counts a hit of the fault on this request. */
  hit(activeFault: ReleasedActiveFault, subject: table.RequestAttributes): void;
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

/**
 * The faults of one master (an instance of the control plane).
 *
 * - `setDisk` slows down or hangs the master's disk. `brake` is the wrapper around the disk that delays its operations.
 * - `setClock` shifts the master's clock. `clockOffsetMs` is the current shift.
 * - `setLink` disrupts the connection to another master.
 * - `heal` ends the disk, clock and link faults.
 * - `own` describes the faults of the master itself (disk and clock), as opposed to those of its links and clients.
 */
export interface ReleasedMasterFaults
  extends Pick<MasterFaults, "brake" | "clockOffsetMs" | "own" | "setDisk" | "setClock" | "setLink" | "heal"> {
  readonly clients: ClientFaults;
}
