import type { ClientObserver, RunEvent } from "../findings/index.ts";
import type { ClientFault, NodeVerb, ServiceVerb } from "../table/index.ts";

/** One process of the application, with an identity of its own. */
export interface ServiceProcess {
  readonly instance: string;
  /** The replicas of one service share this name. */
  readonly service: string;
}

/** Injects faults into the processes of the application, which are identified by their instance. */
export interface Services {
  readonly processes: readonly ServiceProcess[];
  disturb(instance: string, verb: ServiceVerb, delayMs?: number): Promise<void>;
  restore(instance: string, verb: ServiceVerb): Promise<void>;
}

/** Injects faults into hollow nodes. A victim is one node or a zone. */
export interface Nodes {
  disturb(victim: string, verb: NodeVerb): Promise<void>;
  restore(victim: string, verb: NodeVerb): Promise<void>;
  areNotReady(victim: string): Promise<boolean>;
}

/** Gives the long faults access to the clients under test. */
export interface Stage {
  readonly observer: ClientObserver;
  /** Adds an event to the evidence. */
  tell(event: RunEvent): void;
  readonly masterCount: number;
  nowMs(): number;
  /** Returns whether the command under test has exited. */
  isOver(): boolean;
  /**
   * Waits until the observer has the journals up to the present, and then until the condition holds, the time is up or the command exits.
   * `describe` tells the user what is awaited.
   */
  waitUntil(condition: () => boolean, limitMs: number, describe?: () => string): Promise<void>;
  /** Stops a master with SIGTERM. Healing starts it again. */
  stopMaster(name: string): Promise<void>;
  /** Lets a master's disk hang, or its clock jump. Healing ends that. */
  disturbMaster(name: string, part: "disk" | "clock"): Promise<void>;
  readonly services: Services;
  readonly nodes: Nodes;
  readRevision(): Promise<number>;
  /** These two act on the injectors of all masters. */
  setFault(id: string, fault: ClientFault): Promise<void>;
  endFault(id: string): Promise<void>;
}

/** Returns the number of replicas of the largest service. */
export const countReplicasMax = (processes: readonly ServiceProcess[]): number =>
  Math.max(
    1,
    ...Map.groupBy(processes, ({ service }) => service)
      .values()
      .map(({ length }) => length),
  );

export const waitFor = (stage: Stage, ms: number): Promise<void> => stage.waitUntil(() => false, ms);

/** Remembers which targets an attack has met, so that it aims at the others first. */
export class Targets<T> {
  readonly #list: () => readonly T[];
  readonly #toKey: (target: T) => string;
  readonly #met = new Set<string>();
  #lastMet: readonly string[] = [];

  constructor(list: () => readonly T[], toKey: (target: T) => string) {
    this.#list = list;
    this.#toKey = toKey;
  }

  get state(): "none" | "new" | "met" {
    if (this.#list().length === 0) return "none";
    return this.unmet.length > 0 ? "new" : "met";
  }
  /** Lets `choose` select from the new targets, or from all if none is new, and marks the selection as met. */
  take(choose: (candidates: readonly T[]) => readonly T[] = (all) => all): readonly T[] {
    const chosen = choose(this.state === "new" ? this.unmet : this.#list());
    this.#lastMet = chosen.map(this.#toKey).filter((key) => !this.#met.has(key));
    for (const key of this.#lastMet) this.#met.add(key);
    return chosen;
  }
  /** The last play proved nothing, so its targets are new again. */
  readonly undo = (): void => {
    for (const key of this.#lastMet) this.#met.delete(key);
  };
  get unmet(): readonly T[] {
    return this.#list().filter((target) => !this.#met.has(this.#toKey(target)));
  }
}
