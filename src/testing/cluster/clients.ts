import * as conduct from "../../faults/conduct/index.js";
import type { Injector } from "../../faults/injector/index.js";

/** Also starts the journal, or keeps it going. */
export function viewOfClients(injector: Injector, master: string): conduct.ClientsView {
  injector.observe();
  return conduct.viewOfClients([{ master, reports: [injector.report()] }]);
}
