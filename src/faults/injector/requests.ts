import type { ClientFault, ClientsReport, FaultView } from "../table/index.ts";
import type { FaultCounters, SharedCountersLocation } from "./counters.ts";
import type { Injector } from "./injector.ts";

// Defines the messages that control a fault injector from another process or thread: setting a fault for a client,
// ending one or all faults ("heal"), and fetching a report of client activity.

/** A request from a test or command to an injector in another process or thread. */
export type InjectorRequest =
  /** `tally` locates a file in which the injectors of several processes share the count of requests that the fault has affected. */
  | { readonly kind: "set"; readonly id: string; readonly fault: ClientFault; readonly tally?: SharedCountersLocation }
  | { readonly kind: "end"; readonly id: string }
  | { readonly kind: "heal" }
  /** Requesting a report also starts or extends the recording of client activity. */
  | { readonly kind: "report" };

export interface InjectorResponse {
  /** For a "set" request, this is the fault's state just after it was applied to the open watches. It may have ended since. */
  readonly set?: FaultView;
  /** For a "report" request, this has one report from each injector that handled it. It is empty for other requests. */
  readonly reports: readonly ClientsReport[];
}

/**
 * Creates the request for the injector of one master (control-plane process). With a `counterFile`, all masters count the affected
 * requests together, so that a fault that is limited to one request does not hit one on each master.
 */
export function createSetRequest(id: string, fault: ClientFault, counterFile: string | undefined, masterIndex: number): InjectorRequest {
  return { kind: "set", id, fault, ...(counterFile !== undefined && { tally: { file: counterFile, seat: masterIndex } }) };
}

export function handleInjectorRequest(
  injector: Injector,
  request: InjectorRequest,
  openCounter: (location: SharedCountersLocation) => FaultCounters,
): InjectorResponse {
  switch (request.kind) {
    case "set": {
      const sharedCounters = request.tally && openCounter(request.tally);
      const activeFault = injector.set(request.fault, request.id, sharedCounters);
      return { set: injector.viewOf(activeFault), reports: [] };
    }
    case "end":
      injector.end(request.id);
      return { reports: [] };
    case "heal":
      injector.heal();
      return { reports: [] };
    case "report":
      injector.observe();
      return { reports: [injector.report()] };
  }
}
