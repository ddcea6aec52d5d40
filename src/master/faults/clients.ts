import { answerRequest, Injector, type InjectorAnswer, type InjectorRequest } from "../../faults/injector/index.js";
import { keepJournalFile } from "../../faults/journal/index.js";
import type { FaultView } from "../../faults/table/index.js";
import { createNodeClock } from "../../lib/host/node/index.js";
import { openTally } from "./tally.js";

/** The interface to the injector in the API thread. */
export interface ApiInjector {
  ask(request: InjectorRequest): Promise<InjectorAnswer>;
  /** Returns the faults that the thread last reported. */
  faults(): readonly FaultView[];
}

/** Holds the faults that target this master's clients. There is one injector for the store, and one in the API thread. */
export class ClientFaults {
  /** This uses the real clock, so that `trimast clock` does not reorder the merged journals. */
  readonly store = new Injector(createNodeClock());
  /** Undefined for a master without an API. */
  api: ApiInjector | undefined;

  constructor() {
    keepJournalFile(this.store, "store");
  }

  get all(): readonly FaultView[] {
    return [...this.store.faults(), ...(this.api?.faults() ?? [])];
  }

  async answer(request: InjectorRequest): Promise<InjectorAnswer> {
    if (request.kind === "set" && request.fault.side === "store") return answerRequest(this.store, request, openTally);
    if (request.kind === "set") {
      if (this.api === undefined) throw new Error("this master has no API");
      return this.api.ask(request);
    }
    const { reports } = answerRequest(this.store, request, openTally);
    return { reports: [...reports, ...((await this.api?.ask(request))?.reports ?? [])] };
  }
}
