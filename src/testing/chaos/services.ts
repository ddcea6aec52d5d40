import type { ServiceProcess, Services } from "../../faults/chaos/index.ts";
import type { ServiceVerb } from "../../faults/table/index.ts";
import type { RelayProcess } from "../relay/index.ts";
import type { Observation } from "./judges.ts";
import type { SupervisedProcess } from "./supervised.ts";

/** Injects faults into the application's processes and into their connections. */
export class ApplicationFaults implements Services {
  readonly processes: readonly ServiceProcess[];
  readonly #tell: (observation: Observation) => void;
  readonly #supervised: readonly SupervisedProcess[];
  readonly #relay: RelayProcess;

  constructor(supervised: readonly SupervisedProcess[], relay: RelayProcess, tell: (observation: Observation) => void) {
    this.#tell = tell;
    this.#supervised = supervised;
    this.#relay = relay;
    this.processes = supervised.map(({ options: { instance, service = "replica" } }) => ({ instance, service }));
  }

  async disturb(instance: string, verb: ServiceVerb, delayMs = 0): Promise<void> {
    if (verb === "kill" || verb === "stop") return this.#find(instance)?.takeDown(verb);
    if (verb === "pause") return this.#find(instance)?.setPaused(true);
    await this.#relay.disturb(instance, verb === "cut" ? { kind: "cut" } : { kind: "slow", delayMs });
    // This time is taken late, because an event that did arrive must never count as dropped.
    if (verb === "cut") this.#tell({ kind: "cut", instance, atMs: Date.now() });
  }

  async restore(instance: string, verb: ServiceVerb): Promise<void> {
    if (verb === "kill" || verb === "stop") return this.#find(instance)?.release();
    if (verb === "pause") return this.#find(instance)?.setPaused(false);
    this.#tell({ kind: "cut ended", instance, atMs: Date.now() });
    await this.#relay.disturb(instance, undefined);
  }

  #find(instance: string): SupervisedProcess | undefined {
    return this.#supervised.find(({ options }) => options.instance === instance);
  }
}
