import { isNodeVictim } from "../../kube/meta/index.ts";
import type { FaultPeriod } from "../findings/index.ts";
import {
  CHAOS_FAULTS,
  type ChaosFaultName,
  type Effect,
  FAULT_VERBS,
  findChaosFault,
  getVerbDefinition,
  isNodeVerb,
  isServiceVerb,
  listChaosFaults,
} from "../table/index.ts";
import { type Attack, killAttack, MINORITY_ATTACKS, partitionAttack, pauseAttack, silentAttack, slowAttack } from "./attacks.ts";
import { COMPACTION, createClientAttack, LEASE_LOSS, LOST_RESPONSE, OVERLOAD, WATCH_DROP } from "./client-attacks.ts";
import { createFailoverAttack, createOutageAttack, type LongAttack } from "./long-attacks.ts";
import type { FaultRecord } from "./nemesis.ts";
import { createNodeAttack } from "./node-attacks.ts";
import { createRollingRestart, createStopAttack } from "./planned-attacks.ts";
import { createServiceAttack, findProcesses } from "./service-attacks.ts";
import type { Stage } from "./stage.ts";
import { chooseNamedVictims, describeVictims } from "./victims.ts";

// Gives each name of `trimast run --chaos --faults`, which `../table/named.ts` lists, its attack.

const LONG_ATTACKS: Readonly<Partial<Record<ChaosFaultName, (stage: Stage) => LongAttack>>> = {
  "long-kill": (stage) => createFailoverAttack(stage, "down"),
  "long-pause": (stage) => createFailoverAttack(stage, "paused"),
  "long-cut": (stage) => createFailoverAttack(stage, "cut off"),
  "majority-down": (stage) => createOutageAttack(stage, "majority"),
  "all-down": (stage) => createOutageAttack(stage, "all"),
  compaction: (stage) => createClientAttack(stage, COMPACTION),
  "watch-drop": (stage) => createClientAttack(stage, WATCH_DROP),
  "lease-loss": (stage) => createClientAttack(stage, LEASE_LOSS),
  "lost-response": (stage) => createClientAttack(stage, LOST_RESPONSE),
  overload: (stage) => createClientAttack(stage, OVERLOAD),
};

/** The report's "kill leader" is "kill-leader" on the command line. */
export const toFlagName = (name: string): string => name.replace(" ", "-");

export const SHORT_FAULT_NAMES = listChaosFaults("short");
export const LONG_FAULT_NAMES = listChaosFaults("long");
export const FAULT_NAMES: readonly string[] = [...SHORT_FAULT_NAMES, ...LONG_FAULT_NAMES, ...listChaosFaults("planned")];
export const NAMEABLE_FAULT_NAMES: readonly string[] = Object.keys(CHAOS_FAULTS);

const PART_FAULT_NAMES = ["disk", "clock"] as const;
const AIMED_SHORT_ATTACKS = new Map([
  ["kill", killAttack],
  ["pause", pauseAttack],
  ["cut", partitionAttack],
  ["slow", slowAttack],
]);
/** The victims of these faults can be named. */
export const AIMED_FAULT_NAMES: readonly string[] = FAULT_VERBS;

/** Returns the faults that a name or a group stands for, which are none if it is unknown. */
export function expandFaultName(name: string): readonly string[] {
  if (name === "all") return FAULT_NAMES;
  if (name === "short") return SHORT_FAULT_NAMES;
  if (name === "long") return LONG_FAULT_NAMES;
  return NAMEABLE_FAULT_NAMES.filter((candidate) => candidate === toFlagName(name));
}

/** A fault that is neither the command's own nor in the table is aimed at a service or a node. */
export const effectOf = ({ name, ownEffect }: Pick<FaultRecord, "name" | "ownEffect">): Effect =>
  ownEffect ?? findChaosFault(toFlagName(name))?.effect ?? "service";

const WITHHELD: Partial<Record<Effect, FaultPeriod["withholds"]>> = {
  outage: "calls",
  calls: "calls",
  renewals: "renewals",
  watches: "events",
};

export const toFaultPeriod = (fault: FaultRecord): FaultPeriod => ({
  ...fault,
  state: FAULT_VERBS.filter((verb) => verb === effectOf(fault)).map(getVerbDefinition)[0]?.masterState,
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
  const longAttacks = Object.entries(LONG_ATTACKS).map(([name, create]) => ({ name, weight: 1, durationFactor: 2, ...create(stage) }));
  const planned = [createStopAttack(stage, chooseNamedVictims(victims.get("stop") ?? "used", stage)), createRollingRestart(stage)];
  const observe = (attack: Attack): Attack => withOutcome(attack, stage, victims.get(attack.name));
  const parts = PART_FAULT_NAMES.map((part) =>
    silentAttack((name) => stage.disturbMaster(name, part))(part, 1, chooseNamedVictims(victims.get(part) ?? "used", stage)),
  );
  const ofMasters = [...MINORITY_ATTACKS.map(aim).map(observe), ...longAttacks, ...[...planned, ...parts].map(observe)];
  const ofServices = [...new Set(names)].sort().flatMap((name) => {
    const [verb = "", victim] = name.split("@");
    if (victim === undefined) return [];
    if (isNodeVerb(verb) && isNodeVictim(victim) && findProcesses(stage, victim).length === 0) return createNodeAttack(stage, verb, victim);
    return isServiceVerb(verb) ? createServiceAttack(stage, verb, victim) : [];
  });
  return [...ofMasters.filter(({ name }) => names.includes(toFlagName(name))), ...ofServices];
}
