import { type ClientsView, summarizeClients } from "../../faults/conduct/index.ts";
import type { Injector } from "../../faults/injector/index.ts";

/**
 * Implements `TestCluster.clients()`, which reports each client's requests, watches and API misuse, such as retrying without
 * backoff. `master` is the name under which the control-plane process appears in the report.
 */
export function reportClients(injector: Injector, master: string): ClientsView {
  // Make the fault injector start recording client activity, or continue to do so.
  injector.observe();
  return summarizeClients([{ master, reports: [injector.report()] }]);
}
