import type { Random } from "../../lib/base/index.ts";
import type { Effect } from "../table/index.ts";
import { type Attack, type FaultOutcome, type Masters, shuffle } from "./attacks.ts";

// Schedules the faults of a chaos test. As in Jepsen, the nemesis is the part of the test that injects faults while
// clients use the cluster.

/** Records one fault. `endMs` and `healedMs` are Infinity until the fault reaches that stage. */
export interface FaultRecord {
  readonly name: string;
  /** The names of the affected masters (control-plane processes). */
  victims: readonly string[];
  /** The fault is aimed at these instances of the application. */
  services?: readonly string[] | undefined;
  /** This is set if the user's command injected the fault, whose name then does not show its effect. */
  readonly ownEffect?: Effect;
  readonly startMs: number;
  /** When the nemesis began to heal the fault. */
  endMs: number;
  /** When all masters accepted writes again. */
  healedMs: number;
  /** The command ended before the fault had run its course. */
  isCutShort?: true;
  /** This says whether the nemesis has queued the fault again, or owed that and had no replay left. */
  replay?: "queued" | "owed";
  /** The clients had been observed and checked at this time. */
  concludedMs?: number;
  /** This is set once the attack has observed its clients. */
  outcome?: FaultOutcome | undefined;
}

/** An attack is "due" until it has been played on each of its targets, and has "no target" if it never had one. */
export type Coverage = "due" | "met" | "no target";

export interface NemesisOptions {
  /** Controls the cluster's masters: it can kill, pause, partition and heal them. */
  readonly masters: Masters;
  /** The kinds of fault to choose from. An `Attack` selects the affected masters and injects one fault each time it is performed. */
  readonly attacks: readonly Attack[];
  /** The list to which the faults are appended, if others need it before the nemesis exists. */
  readonly faults?: FaultRecord[];
  readonly random: Random;
  /** The base duration of a fault. A fault lasts between 50% and 100% of this value multiplied by the attack's `durationFactor`. */
  readonly baseFaultMs: number;
  /** The mean interval between two faults. Each interval lasts between 50% and 150% of this value. */
  readonly meanIntervalMs: number;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<void>;
  /** This is awaited before each fault. */
  readonly beforeFault?: () => Promise<void>;
  /** This is awaited before a fault that restarts a service. */
  readonly beforeRestart?: () => Promise<void>;
  readonly onFault?: (name: string) => void;
  /** This is awaited after each fault has been healed. */
  readonly afterFault?: (fault: FaultRecord) => Promise<void>;
  /** This is awaited once, when each attack has been performed and has met all of its clients. */
  readonly onCovered?: () => Promise<void>;
  /** `onCovered` is delayed while this returns false. By default, it is delayed until there has been a fault. */
  readonly mayBeCovered?: () => boolean;
  /** If true, an attack that has had no effect is played again. */
  readonly repeatsIneffective?: boolean;
  /** Returns whether a premise of the run did not hold during this fault, which is then played again. */
  readonly isBreached?: (fault: FaultRecord) => boolean;
}

/** An attack is played again at most this often. All attacks together have one such replay each, and one more. */
const REPLAYS_MAX = 2;
const SHORT_FAULT_TYPICAL_MS = 7_000;

/** Injects faults one at a time and heals each before the next, so that every effect has a single cause. */
export class Nemesis {
  /** Lists all faults so far, including the current one. */
  readonly faults: FaultRecord[];
  readonly #options: NemesisOptions;
  #isStopped = false;
  #isCovered = false;
  #untried: Attack[] = [];
  readonly #coverage = new Map<string, Coverage>();
  readonly #replayed: Attack[] = [];
  readonly #played: Attack[] = [];

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.faults = options.faults ?? [];
  }

  /** Performs each attack once in random order, and then picks further attacks at random according to their weights. */
  async run(): Promise<void> {
    const { attacks, random, meanIntervalMs, wait, beforeFault } = this.#options;
    const untried = shuffle(random, attacks);
    this.#untried = untried;
    while (!this.#isStopped) {
      await wait(meanIntervalMs / 2 + random.below(meanIntervalMs));
      if (!this.#isStopped) await beforeFault?.();
      const attack = this.#isStopped ? undefined : await this.#chooseAttack(untried);
      if (attack?.restartsService) await this.#options.beforeRestart?.();
      if (attack === undefined || this.#isStopped) continue;
      const record = await this.#attack(attack);
      const isSpoiled = record.outcome?.miss !== undefined || this.#options.isBreached?.(record) === true;
      const needsReplay = isSpoiled || (this.#options.repeatsIneffective === true && !this.#hasHadEffect(attack));
      if (isSpoiled && !this.#isCovered) record.replay = "owed";
      if (!needsReplay || !this.#hasReplayLeft(attack)) continue;
      record.replay = "queued";
      this.#replayed.push(attack);
      attack.undo?.();
      untried.unshift(attack);
    }
  }
  /** All attacks are covered or given up after this many plays, replays included. The time is that of a run without replays. */
  get plan(): { readonly playsMax: number; readonly typicalMs: number } {
    const { attacks } = this.#options;
    return {
      playsMax: attacks.reduce((sum, { roundsMax = 1 }) => sum + roundsMax + 1, 1),
      typicalMs: attacks.reduce((sum, { roundsMax = 1, typicalMs = SHORT_FAULT_TYPICAL_MS }) => sum + roundsMax * typicalMs, 0),
    };
  }
  /** At most this many plays are left until the coverage ends. The count never rises. */
  get remaining(): number {
    return this.#isCovered ? 0 : Math.max(0, this.plan.playsMax - this.#played.length);
  }
  /** An attack that was cut short by `stop` stays due. */
  coverageOf(name: string): Coverage {
    return this.#coverage.get(name) ?? "due";
  }
  /** Makes `run` return once the current fault is healed. */
  stop(): void {
    this.#isStopped = true;
  }

  #isDue(attack: Attack): boolean {
    const targets = attack.findTargets?.();
    return targets === "new" || (targets !== "none" && this.#untried.includes(attack));
  }

  #updateCoverage(): void {
    for (const attack of this.#options.attacks) {
      const wasPlayed = this.faults.some(({ name }) => name === attack.name);
      // An attack whose targets have left before its turn stays due.
      const idle = wasPlayed ? "met" : (this.#coverage.get(attack.name) ?? "no target");
      this.#coverage.set(attack.name, this.#isDue(attack) ? "due" : idle);
    }
  }

  #hasHadEffect(attack: Attack): boolean {
    return this.faults.some(({ name, outcome }) => name === attack.name && outcome?.hadEffect);
  }

  #hasReplayLeft(attack: Attack): boolean {
    return this.#replayed.length <= this.#options.attacks.length && this.#replayed.filter((other) => other === attack).length < REPLAYS_MAX;
  }

  /** An attack without clients is put off, and one with new clients is preferred to a mere repetition. */
  async #chooseAttack(untried: Attack[]): Promise<Attack | undefined> {
    const { attacks, random, onCovered, mayBeCovered = () => this.faults.length > 0 } = this.#options;
    this.#updateCoverage();
    const possible = attacks.filter((attack) => attack.findTargets?.() !== "none");
    const playable = this.#isCovered || this.remaining > 0 ? possible : [];
    const untriedIndex = untried.findLastIndex((attack) => playable.includes(attack));
    if (untriedIndex >= 0) return untried.splice(untriedIndex, 1)[0];

    const withNewTargets = playable.filter((attack) => attack.findTargets?.() === "new");
    if (withNewTargets.length > 0) return pickWeightedAttack(random, withNewTargets);
    if (!this.#isCovered && (this.remaining === 0 || mayBeCovered())) {
      this.#isCovered = true;
      await onCovered?.();
      return this.#isStopped ? undefined : this.#chooseAttack(untried);
    }
    // While the run waits for a target, mere repetitions would use up the plays that it has announced.
    return possible.length > 0 && (this.#isCovered || !this.#options.repeatsIneffective) ? pickWeightedAttack(random, possible) : undefined;
  }

  async #attack(attack: Attack): Promise<FaultRecord> {
    const { masters, random, baseFaultMs, nowMs, wait } = this.#options;
    const record: FaultRecord = {
      name: attack.name,
      victims: [],
      startMs: nowMs(),
      endMs: Number.POSITIVE_INFINITY,
      healedMs: Number.POSITIVE_INFINITY,
    };
    const isRetry = this.#replayed.includes(attack) && !this.#hasHadEffect(attack);
    this.#played.push(attack);
    this.faults.push(record);
    const aimAt = (victims: readonly string[], services?: readonly string[]): void => {
      record.victims = victims;
      if (services !== undefined) record.services = services;
    };
    const minDurationMs = (baseFaultMs * attack.durationFactor) / 2;
    try {
      // `perform` injects the fault, and resolves with the names of the affected masters when it is time to heal them.
      const performed = attack.perform({ masters, random, wait, aimAt, isRetry, durationMs: minDurationMs + random.below(minDurationMs) });
      this.#options.onFault?.(attack.name);
      record.victims = await performed;
      record.endMs = nowMs();
      if (!this.#isStopped) this.#updateCoverage();
      else if (attack.typicalMs !== undefined) record.isCutShort = true;
    } finally {
      await masters.heal();
    }
    record.healedMs = nowMs();
    record.outcome = await attack.conclude?.();
    await this.#options.afterFault?.(record);
    record.concludedMs = nowMs();
    return record;
  }
}

/** A period in which the test's clients received no response. */
export interface Gap {
  readonly startMs: number;
  readonly endMs: number;
}

/** Returns the faults that began before the gap ended and were not yet healed when it began. */
export const faultsDuring = (faults: readonly FaultRecord[], gap: Gap): readonly FaultRecord[] =>
  faults.filter(({ startMs, healedMs }) => startMs < gap.endMs && healedMs > gap.startMs);

function pickWeightedAttack(random: Random, list: readonly Attack[]): Attack {
  let remainingWeight = random.below(list.reduce((sum, attack) => sum + attack.weight, 0));
  for (const attack of list) {
    remainingWeight -= attack.weight;
    if (remainingWeight < 0) return attack;
  }
  return list[0] as Attack;
}
