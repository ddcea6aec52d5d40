import * as conduct from "../../faults/conduct/index.js";
import type { Injector } from "../../faults/injector/index.js";

/**
 * Implements `TestCluster.clients()`, which reports each client's requests, watches and rule violations. As a side
 * effect, the fault injector starts or continues to record client activity.
 */
export function reportClients(injector: Injector, master: string): conduct.ClientsView {
  injector.observe();
  return conduct.summarizeClients([{ master, reports: [injector.report()] }]);
}
