// Version 0.4.0 exported the class `MasterFaults`, and with it the type of the whole fault injector. These types freeze
// the members that were public then, so that later changes to the injector do not change the package's API. Nothing
// here exists at run time. "Released" means as published in that version.
import type { ActiveFault, Injector, WatchControls, WatchGate } from "../../faults/injector/index.js";
import type * as table from "../../faults/table/index.js";
import type { MasterFaults } from "../../master/faults/index.js";

type Fault = table.Released<table.ClientFault>;
type FaultView = table.Released<table.FaultView>;
type Event = Exclude<table.ClientEvent, { readonly kind: "discovered" | "new token" | "progress" | "lease renewal" }>;
type ReleasedInjectionPoint = Extract<table.InjectionPoint, "write" | "stored write" | "watch" | "list" | "renewal" | "call">;

interface Report extends Omit<table.ClientsReport, "faults" | "events"> {
  readonly faults: readonly FaultView[];
  readonly events: readonly Event[];
}

/** A fault that is currently set. A "hit" is a request that it affects. It is "spent" with no hits left, and "useless" once it can be removed. */
interface ReleasedActiveFault
  extends Pick<ActiveFault, "id" | "hits" | "skipped" | "isSpent" | "isUseless" | "isDue" | "whenEnded" | "ended" | "end"> {
  readonly fault: Fault;
  view(nowMs: number): FaultView;
}

/** The filter through which a fault delays or ends one watch. */
interface Gate extends Omit<WatchGate, "apply" | "id" | "noteProgress"> {
  apply(activeFault: ReleasedActiveFault): void;
}

type UnchangedMethods = "isActive" | "end" | "heal" | "stop" | "observe" | "openWatches" | "observes" | "record";
/** Injects faults into the requests of the store's clients. `take` returns the fault that hits a request, if any, and `heal` ends all faults. */
interface StoreInjector extends Pick<Injector, UnchangedMethods> {
  set(fault: Fault, id?: string): ReleasedActiveFault;
  listen(listener: (event: Event) => void): { stop(): void };
  faults(): readonly FaultView[];
  viewOf(activeFault: ReleasedActiveFault): FaultView;
  report(): Report;
  take(
    at: ReleasedInjectionPoint,
    subject: table.RequestAttributes,
    can?: (kind: Fault["kind"]) => boolean,
  ): ReleasedActiveFault | undefined;
  takeStored(subject: table.RequestAttributes): ReleasedActiveFault | undefined;
  hit(activeFault: ReleasedActiveFault, subject: table.RequestAttributes): void;
  expiredFor(subject: table.WatchSubject, present?: number): ReleasedActiveFault | undefined;
  onSet(listener: (activeFault: ReleasedActiveFault) => void): () => void;
  openWatch(subject: table.WatchSubject, controls: WatchControls): Gate;
  begin(gate: Gate, start: { readonly acceptsFragments?: boolean; readonly present?: number }): void;
}

/** A request to the injector of the API server, which may run in another thread. */
type Request =
  | { readonly kind: "set"; readonly id: string; readonly fault: Fault }
  | { readonly kind: "end"; readonly id: string }
  | { readonly kind: "heal" }
  | { readonly kind: "report" };

interface InjectorResult {
  readonly set?: FaultView;
  readonly reports: readonly Report[];
}

interface ClientFaults {
  readonly store: StoreInjector;
  api: { ask(request: Request): Promise<InjectorResult>; faults(): readonly FaultView[] } | undefined;
  readonly all: readonly FaultView[];
  answer(request: Request): Promise<InjectorResult>;
}

/**
 * The faults of one master (an instance of the control plane). `brake` slows or hangs its disk, and `own` describes the faults
 * of the master itself, as opposed to those of its links and clients.
 */
export interface ReleasedMasterFaults
  extends Pick<MasterFaults, "brake" | "clockOffsetMs" | "own" | "setDisk" | "setClock" | "setLink" | "heal"> {
  readonly clients: ClientFaults;
}
