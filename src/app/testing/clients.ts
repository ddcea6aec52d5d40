import * as conduct from "../../faults/conduct/index.js";
import type { Injector } from "../../faults/injector/index.js";
import type { FaultView, Released } from "../../faults/table/index.js";

/** One user of the cluster. */
export interface ClientView extends Omit<conduct.ClientView, "faults"> {
  /** Faults of kinds that `FaultKind` lacks are listed too, if the test has set any: compare `String(kind)`. */
  readonly faults: readonly Released<FaultView>[];
}

export interface ClientsView extends Omit<conduct.ClientsView, "clients"> {
  readonly clients: readonly ClientView[];
}

/** Also starts the journal, or keeps it going. */
export function viewOfClients(injector: Injector, master: string): ClientsView {
  injector.observe();
  return conduct.viewOfClients([{ master, reports: [injector.report()] }]) as ClientsView;
}
