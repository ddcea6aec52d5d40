import { handleInjectorRequest, Injector, type InjectorRequest, type InjectorResponse } from "../../faults/injector/index.ts";
import { startJournalFile } from "../../faults/journal/index.ts";
import type { FaultView } from "../../faults/table/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { openSharedCounters } from "./shared-counters.ts";

/** The main thread's interface to the fault injector that runs in the Kubernetes API server's worker thread. */
export interface ApiInjector {
  /** Sends a request to the injector, and resolves with its response. */
  ask(request: InjectorRequest): Promise<InjectorResponse>;
  /** Returns the faults that the thread last reported. */
  faults(): readonly FaultView[];
}

/**
 * Holds the faults (errors, delays, broken watches) that `trimast fault` injects into the requests of this master's
 * clients. One injector handles etcd clients, and another, in the API server's thread, handles Kubernetes clients.
 */
export class ClientFaults {
  /**
   * The injector for etcd clients. It uses the real clock, so that a jump injected by `trimast clock` does not reorder the
   * entries of the journals in which the masters record their clients' requests.
   */
  readonly store = new Injector(createNodeClock());
  /** The injector for Kubernetes clients. Undefined if this master runs no API server. */
  api: ApiInjector | undefined;

  constructor() {
    startJournalFile(this.store, "store");
  }

  get all(): readonly FaultView[] {
    return [...this.store.faults(), ...(this.api?.faults() ?? [])];
  }

  /**
   * Handles a request for the injectors. A "set" request adds a fault, and goes to the injector for the API that the fault targets
   * (`fault.side`). Other requests go to both. `openSharedCounters` lets several masters count the hits of one fault together.
   */
  async answer(request: InjectorRequest): Promise<InjectorResponse> {
    if (request.kind === "set" && request.fault.side === "store") return handleInjectorRequest(this.store, request, openSharedCounters);
    if (request.kind === "set") {
      if (this.api === undefined) throw new Error("this master has no API");
      return this.api.ask(request);
    }
    const { reports } = handleInjectorRequest(this.store, request, openSharedCounters);
    return { reports: [...reports, ...((await this.api?.ask(request))?.reports ?? [])] };
  }
}
