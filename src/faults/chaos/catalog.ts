import type { FaultPeriod, MasterState } from "../findings/index.js";
import { type Attack, killAttack, MINORITY_ATTACKS, partitionAttack, pauseAttack, silentAttack, slowAttack } from "./attacks.js";
import { COMPACTION, createClientAttack, LEASE_LOSS, LOST_RESPONSE, OVERLOAD, WATCH_DROP } from "./client-attacks.js";
import { createFailoverAttack, createOutageAttack, type LongAttack } from "./long-attacks.js";
import type { Effect, FaultRecord } from "./nemesis.js";
import { createRollingRestart, createStopAttack } from "./planned-attacks.js";
import { createServiceAttack } from "./service-attacks.js";
import { SERVICE_VERBS, type Stage } from "./stage.js";
import { chooseNamedVictims, describeVictims } from "./victims.js";

// Lists the faults that `trimast run --chaos --faults` can choose from.

const LONG_FAULTS: Readonly<Record<string, { readonly effect: Effect; create(stage: Stage): LongAttack }>> = {
  "long-kill": { effect: "kill", create: (stage) => createFailoverAttack(stage, "down") },
  "long-pause": { effect: "pause", create: (stage) => createFailoverAttack(stage, "paused") },
  "long-cut": { effect: "cut", create: (stage) => createFailoverAttack(stage, "cut off") },
  "majority-down": { effect: "outage", create: (stage) => createOutageAttack(stage, "majority") },
  "all-down": { effect: "outage", create: (stage) => createOutageAttack(stage, "all") },
  compaction: { effect: "watches", create: (stage) => createClientAttack(stage, COMPACTION) },
  "watch-drop": { effect: "watches", create: (stage) => createClientAttack(stage, WATCH_DROP) },
  "lease-loss": { effect: "renewals", create: (stage) => createClientAttack(stage, LEASE_LOSS) },
  "lost-response": { effect: "calls", create: (stage) => createClientAttack(stage, LOST_RESPONSE) },
  overload: { effect: "calls", create: (stage) => createClientAttack(stage, OVERLOAD) },
};

/** The report's "kill leader" is "kill-leader" on the command line. */
export const toFlagName = (name: string): string => name.replace(" ", "-");

export const SHORT_FAULT_NAMES: readonly string[] = MINORITY_ATTACKS.map(({ name }) => toFlagName(name));
/** These belong to neither `short` nor `long`, so that the seeds of those groups keep their faults. */
const PLANNED_FAULT_NAMES: readonly string[] = ["stop", "rolling-restart"];
export const LONG_FAULT_NAMES: readonly string[] = Object.keys(LONG_FAULTS);
export const FAULT_NAMES: readonly string[] = [...SHORT_FAULT_NAMES, ...LONG_FAULT_NAMES, ...PLANNED_FAULT_NAMES];

/** These are played only if they are named, so that the seeds of `all` keep their faults. */
const PART_FAULT_NAMES = ["disk", "clock"] as const;
export const NAMEABLE_FAULT_NAMES: readonly string[] = [...FAULT_NAMES, ...PART_FAULT_NAMES];

const AIMED_SHORT_ATTACKS = new Map([
  ["kill", killAttack],
  ["pause", pauseAttack],
  ["cut", partitionAttack],
  ["slow", slowAttack],
]);
/** The victims of these faults can be named. */
export const AIMED_FAULT_NAMES: readonly string[] = [...AIMED_SHORT_ATTACKS.keys(), "stop", ...PART_FAULT_NAMES];

/** Returns the faults that a name or a group stands for, which are none if it is unknown. */
export function expandFaultName(name: string): readonly string[] {
  if (name === "all") return FAULT_NAMES;
  if (name === "short") return SHORT_FAULT_NAMES;
  if (name === "long") return LONG_FAULT_NAMES;
  return NAMEABLE_FAULT_NAMES.filter((candidate) => candidate === toFlagName(name));
}

/** A short fault's name begins with its effect. */
export function effectOf({ name, ownEffect }: Pick<FaultRecord, "name" | "ownEffect">): Effect {
  if (ownEffect !== undefined) return ownEffect;
  if (name.includes("@")) return "service";
  return PLANNED_FAULT_NAMES.includes(name) ? "stop" : (LONG_FAULTS[name]?.effect ?? (name.split(" ")[0] as Effect));
}

const VICTIM_STATES: Partial<Record<Effect, MasterState>> = { kill: "down", stop: "down", pause: "paused", cut: "cut off" };
const WITHHELD: Partial<Record<Effect, FaultPeriod["withholds"]>> = {
  outage: "calls",
  calls: "calls",
  renewals: "renewals",
  watches: "events",
};

export const toFaultPeriod = (fault: FaultRecord): FaultPeriod => ({
  ...fault,
  state: VICTIM_STATES[effectOf(fault)],
  withholds: WITHHELD[effectOf(fault)],
});

/** The seed chooses a short fault's victims. The fault reaches a client only if one of them serves that client, or leads. */
function withOutcome(attack: Attack, { observer: { activity }, nowMs }: Stage, namedVictims: string | undefined): Attack {
  let hadEffect = false;
  let victimsAgain = "";
  return {
    ...attack,
    perform: async (context) => {
      const leader = await context.masters.leader();
      const usedBefore = activity.usedMasters(nowMs());
      const uses = activity.uses(nowMs());
      // A master that a client has left a moment ago would blur the victim's role, but a client that takes turns still uses it.
      const usedNow = uses.some((use) => activity.isSpread(use)) ? usedBefore : [...new Set(uses.map(({ master }) => master))];
      const victims = await attack.perform(context);
      const used = [...usedBefore, ...activity.usedMasters(nowMs())];
      hadEffect = used.length > 0 && (namedVictims === "unused" || victims.some((name) => name === leader || used.includes(name)));
      victimsAgain = describeVictims(victims, { names: context.masters.names, leader, used: usedNow });
      return victims;
    },
    conclude: async () => ({
      hadEffect,
      whyNot: "no client used those masters",
      targets: [],
      ...(AIMED_FAULT_NAMES.includes(attack.name) && { victimsAgain }),
    }),
  };
}

/** Returns the attacks in a fixed order, so that a seed does not depend on the order of the names. `victims` has those that the user named. */
export function createAttacks(names: readonly string[], stage: Stage, victims: ReadonlyMap<string, string> = new Map()): readonly Attack[] {
  const aim = (attack: Attack): Attack => {
    const named = victims.get(attack.name);
    const aimed = AIMED_SHORT_ATTACKS.get(attack.name)?.(attack.name, attack.weight, chooseNamedVictims(named ?? "used", stage)) ?? attack;
    // If the seed's victims served no client, the next attempt does not leave that to luck again.
    return { ...attack, perform: (context) => (named !== undefined || context.isRetry ? aimed : attack).perform(context) };
  };
  const longAttacks = Object.entries(LONG_FAULTS).map(([name, { create }]) => ({ name, weight: 1, durationFactor: 2, ...create(stage) }));
  const planned = [createStopAttack(stage, chooseNamedVictims(victims.get("stop") ?? "used", stage)), createRollingRestart(stage)];
  const observe = (attack: Attack): Attack => withOutcome(attack, stage, victims.get(attack.name));
  const parts = PART_FAULT_NAMES.map((part) =>
    silentAttack((name) => stage.disturbMaster(name, part))(part, 1, chooseNamedVictims(victims.get(part) ?? "used", stage)),
  );
  const ofMasters = [...MINORITY_ATTACKS.map(aim).map(observe), ...longAttacks, ...[...planned, ...parts].map(observe)];
  const ofServices = [...new Set(names)].sort().flatMap((name) => {
    const [verb, victim] = name.split("@");
    const known = SERVICE_VERBS.find((each) => each === verb);
    return known === undefined || victim === undefined ? [] : createServiceAttack(stage, known, victim);
  });
  return [...ofMasters.filter(({ name }) => names.includes(toFlagName(name))), ...ofServices];
}
