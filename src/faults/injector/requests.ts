import type { ClientFault, ClientsReport, FaultView } from "../table/index.js";
import type { Injector } from "./injector.js";
import type { Tally, TallyPlace } from "./tally.js";

/** What the owner of a cluster asks of an injector in another process or thread. */
export type InjectorRequest =
  | { readonly kind: "set"; readonly id: string; readonly fault: ClientFault; readonly tally?: TallyPlace }
  | { readonly kind: "end"; readonly id: string }
  | { readonly kind: "heal" }
  /** Also keeps the journal going. */
  | { readonly kind: "report" };

export interface InjectorAnswer {
  /** As it was after it had hit the open watches. It may be over by now. */
  readonly set?: FaultView;
  readonly reports: readonly ClientsReport[];
}

export function answerRequest(injector: Injector, request: InjectorRequest, openTally: (place: TallyPlace) => Tally): InjectorAnswer {
  switch (request.kind) {
    case "set":
      return { set: injector.viewOf(injector.set(request.fault, request.id, request.tally && openTally(request.tally))), reports: [] };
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
