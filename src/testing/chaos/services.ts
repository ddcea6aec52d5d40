import type { ServiceProcess, Services } from "../../faults/chaos/index.ts";
import type { ServiceVerb } from "../../faults/table/index.ts";
import type { RelayProcess } from "../relay/index.ts";
import type { SupervisedProcess } from "./supervised.ts";

/** A period in which nothing reached an instance. `toMs` is Infinity until the cut ends. */
export interface Cut {
  readonly instance: string;
  readonly fromMs: number;
  toMs: number;
}

/** Injects faults into the application's processes and into their connections. */
export class ApplicationFaults implements Services {
  readonly processes: readonly ServiceProcess[];
  readonly cuts: Cut[] = [];
  readonly #supervised: readonly SupervisedProcess[];
  readonly #relay: RelayProcess;

  constructor(supervised: readonly SupervisedProcess[], relay: RelayProcess) {
    this.#supervised = supervised;
    this.#relay = relay;
    this.processes = supervised.map(({ options: { instance, service = "replica" } }) => ({ instance, service }));
  }

  async disturb(instance: string, verb: ServiceVerb, delayMs = 0): Promise<void> {
    if (verb === "kill" || verb === "stop") return this.#find(instance)?.takeDown(verb);
    if (verb === "pause") return this.#find(instance)?.setPaused(true);
    await this.#relay.disturb(instance, verb === "cut" ? { kind: "cut" } : { kind: "slow", delayMs });
    // This time is taken late, because an event that did arrive must never count as dropped.
    if (verb === "cut") this.cuts.push({ instance, fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY });
  }

  async restore(instance: string, verb: ServiceVerb): Promise<void> {
    if (verb === "kill" || verb === "stop") return this.#find(instance)?.release();
    if (verb === "pause") return this.#find(instance)?.setPaused(false);
    for (const cut of this.cuts) if (cut.instance === instance) cut.toMs = Math.min(cut.toMs, Date.now());
    await this.#relay.disturb(instance, undefined);
  }

  #find(instance: string): SupervisedProcess | undefined {
    return this.#supervised.find(({ options }) => options.instance === instance);
  }
}
