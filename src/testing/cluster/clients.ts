import * as conduct from "../../faults/conduct/index.js";
import type { Injector } from "../../faults/injector/index.js";

/** Reports on the clients. As a side effect it starts the journal, or keeps it running. */
export function viewOfClients(injector: Injector, master: string): conduct.ClientsView {
  injector.observe();
  return conduct.viewOfClients([{ master, reports: [injector.report()] }]);
}
