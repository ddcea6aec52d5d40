import { assertDefined, type Random } from "../../lib/base/index.ts";
import type { ClientId } from "../findings/index.ts";

// Defines the faults that a chaos test injects into masters (control-plane processes, each with one etcd-compatible
// store member). An `Attack` is a kind of fault together with a way to choose its victims. `nemesis.ts` performs them
// one at a time.

/** Injects faults into the masters of a cluster, which are identified by name. */
export interface Masters {
  readonly names: readonly string[];
  leader(): Promise<string | undefined>;
  kill(name: string): Promise<void>;
  pause(name: string): void;
  /** Partitions the network: drops all traffic between these masters and the others. */
  partition(minority: readonly string[]): Promise<void>;
  slow(name: string, delayMs: number): Promise<void>;
  /** Resolves when all masters are running and connected, and accept writes. */
  heal(): Promise<void>;
}

export interface AttackContext {
  readonly masters: Masters;
  readonly random: Random;
  /** The fault lasts this long. */
  readonly durationMs: number;
  readonly wait: (ms: number) => Promise<void>;
  /** Records the victims before the fault is injected. */
  readonly aimAt: (victims: readonly string[], services?: readonly string[]) => void;
  /** The attack is played again because it has had no effect so far. */
  readonly isRetry?: boolean;
}

export interface Attack {
  readonly name: string;
  /** The relative probability with which the attack is drawn. */
  readonly weight: number;
  /** Scales the fault's duration. */
  readonly durationFactor: number;
  /** Resolves to the victims once the fault has lasted long enough. The nemesis then heals it. */
  perform(context: AttackContext): Promise<readonly string[]>;
  /** An attack that aims at clients says whether it has any, and whether some of them have not met it yet. */
  findTargets?(): "none" | "new" | "met";
  /** It takes at most this many plays to meet all targets. The default is one. */
  readonly roundsMax?: number;
  /** One play and the pause after it usually take this long, if that is more than for a short fault. */
  readonly typicalMs?: number;
  readonly restartsService?: boolean;
  /** Makes the targets of the last play new again. */
  undo?(): void;
  /** This is awaited after the fault has been healed, so that the attack can observe how the clients return. */
  conclude?(): Promise<FaultOutcome>;
}

/** A fault counts as tried only if it had its effect on a client. */
export interface FaultOutcome {
  readonly hadEffect: boolean;
  /** This describes what was missing if the fault had no effect on a client. */
  readonly whyNot: string;
  /** This says why the fault missed its aim. It then counts as not played. */
  readonly miss?: string | undefined;
  /** An attack that aims at clients lists them here. */
  readonly targets: readonly { readonly client: ClientId; readonly hadEffect: boolean }[];
  /** If the seed chose the victims, this names them for another run (`victims.ts`). */
  readonly victimsAgain?: string;
  /** The fault turned out to show what these faults show. */
  readonly standsFor?: readonly string[];
}

export const toOutcome = (targets: FaultOutcome["targets"], whyNot: string): FaultOutcome => ({
  hadEffect: targets.some(({ hadEffect }) => hadEffect),
  whyNot,
  targets,
});

const SLOW_MS_MIN = 10;
const SLOW_MS_MAX = 160;

export function shuffle<T>(random: Random, list: readonly T[]): T[] {
  const copy = [...list];
  for (let i = copy.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [copy[i], copy[j]] = [copy[j] as T, copy[i] as T];
  }
  return copy;
}

export type ChooseVictims = (context: AttackContext) => Promise<readonly string[]>;
/**
 * Falls back to the first master rather than a random one, so that the random sequence for a seed does not depend on the
 * cluster's state.
 */
const chooseLeader: ChooseVictims = async ({ masters }) => [(await masters.leader()) ?? assertDefined(masters.names[0], "a master")];
const chooseOne: ChooseVictims = async ({ masters: { names }, random }) => [assertDefined(names[random.below(names.length)], "a master")];
const chooseMinority: ChooseVictims = async ({ masters: { names }, random }) => {
  const largestMinority = Math.max(1, Math.floor((names.length - 1) / 2));
  return shuffle(random, names).slice(0, 1 + random.below(largestMinority));
};

/** Peers notice a kill immediately. They notice the other faults only after a timeout, so those last twice as long. */
const KILL_DURATION_FACTOR = 1;
const SILENT_FAULT_DURATION_FACTOR = 2;

/** Returns a factory for the attacks that inject one kind of fault. The factory takes a name, a weight and a way to choose victims. */
const defineAttack =
  (durationFactor: number, inject: (context: AttackContext, victims: readonly string[]) => unknown) =>
  (name: string, weight: number, choose: ChooseVictims): Attack => ({
    name,
    weight,
    durationFactor,
    perform: async (context) => {
      const victims = await choose(context);
      context.aimAt(victims);
      await inject(context, victims);
      await context.wait(context.durationMs);
      return victims;
    },
  });

export const killAttack = defineAttack(KILL_DURATION_FACTOR, ({ masters }, victims) =>
  Promise.all(victims.map((name) => masters.kill(name))),
);
export const pauseAttack = defineAttack(SILENT_FAULT_DURATION_FACTOR, ({ masters }, victims) => {
  for (const name of victims) masters.pause(name);
});
export const partitionAttack = defineAttack(SILENT_FAULT_DURATION_FACTOR, ({ masters }, victims) => masters.partition(victims));
export const slowAttack = defineAttack(SILENT_FAULT_DURATION_FACTOR, ({ masters, random }, victims) =>
  Promise.all(victims.map((name) => masters.slow(name, SLOW_MS_MIN + random.below(SLOW_MS_MAX - SLOW_MS_MIN)))),
);

export const silentAttack = (inject: (name: string) => Promise<void>) =>
  defineAttack(SILENT_FAULT_DURATION_FACTOR, (_, victims) => Promise.all(victims.map(inject)));

/** A cluster of three or more masters keeps its quorum during each of these attacks. */
export const MINORITY_ATTACKS: readonly Attack[] = [
  killAttack("kill leader", 5, chooseLeader),
  killAttack("kill", 3, chooseMinority),
  pauseAttack("pause leader", 3, chooseLeader),
  pauseAttack("pause", 2, chooseMinority),
  partitionAttack("cut leader", 3, chooseLeader),
  partitionAttack("cut", 3, chooseMinority),
  slowAttack("slow", 2, chooseOne),
];
