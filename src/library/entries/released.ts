// Version 0.4.0 exported the class `MasterFaults`, and with it the type of the whole fault injector. These types freeze
// the members that were public then, so that later changes to the injector do not change the package's API. Nothing here
// exists at run time.
import type { Armed, Injector, WatchControls, WatchGate } from "../../faults/injector/index.js";
import type * as table from "../../faults/table/index.js";
import type { MasterFaults } from "../../master/faults/index.js";

type Fault = table.Released<table.ClientFault>;
type FaultView = table.Released<table.FaultView>;
type Event = Exclude<table.ClientEvent, { readonly kind: "discovered" | "new token" | "progress" | "lease renewal" }>;
type Moment = Extract<table.Moment, "write" | "stored write" | "watch" | "list" | "renewal" | "call">;

interface Report extends Omit<table.ClientsReport, "faults" | "events"> {
  readonly faults: readonly FaultView[];
  readonly events: readonly Event[];
}

/** A fault that is currently set. */
interface SetFault extends Pick<Armed, "id" | "hits" | "skipped" | "isSpent" | "isUseless" | "isDue" | "whenEnded" | "ended" | "end"> {
  readonly fault: Fault;
  view(nowMs: number): FaultView;
}

/** The filter through which a fault delays or ends one watch. */
interface Gate extends Omit<WatchGate, "apply" | "id" | "noteProgress"> {
  apply(armed: SetFault): void;
}

type Unchanged = "isActive" | "end" | "heal" | "stop" | "observe" | "openWatches" | "observes" | "record";
interface StoreInjector extends Pick<Injector, Unchanged> {
  set(fault: Fault, id?: string): SetFault;
  listen(listener: (event: Event) => void): { stop(): void };
  faults(): readonly FaultView[];
  viewOf(armed: SetFault): FaultView;
  report(): Report;
  take(at: Moment, subject: table.Subject, can?: (kind: Fault["kind"]) => boolean): SetFault | undefined;
  takeStored(subject: table.Subject): SetFault | undefined;
  hit(armed: SetFault, subject: table.Subject): void;
  expiredFor(subject: table.WatchSubject, present?: number): SetFault | undefined;
  onSet(listener: (armed: SetFault) => void): () => void;
  openWatch(subject: table.WatchSubject, controls: WatchControls): Gate;
  begin(gate: Gate, start: { readonly acceptsFragments?: boolean; readonly present?: number }): void;
}

/** A request to the injector of the API server, which may run in another thread. */
type Request =
  | { readonly kind: "set"; readonly id: string; readonly fault: Fault }
  | { readonly kind: "end"; readonly id: string }
  | { readonly kind: "heal" }
  | { readonly kind: "report" };

interface Answer {
  readonly set?: FaultView;
  readonly reports: readonly Report[];
}

interface ClientFaults {
  readonly store: StoreInjector;
  api: { ask(request: Request): Promise<Answer>; faults(): readonly FaultView[] } | undefined;
  readonly all: readonly FaultView[];
  answer(request: Request): Promise<Answer>;
}

export interface ReleasedMasterFaults
  extends Pick<MasterFaults, "brake" | "clockOffsetMs" | "own" | "setDisk" | "setClock" | "setLink" | "heal"> {
  readonly clients: ClientFaults;
}
