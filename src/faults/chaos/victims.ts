import { assertDefined } from "../../lib/base/index.ts";
import { toProcessName } from "../table/index.ts";
import type { AttackContext } from "./attacks.ts";
import type { FaultRecord } from "./nemesis.ts";
import type { Stage } from "./stage.ts";

// A fault can name its victims, as in "kill@leader" or "pause@m1+m3", so that a printed command plays the same fault again.

/** "used" is the master that the clients use most, and "unused" is one that they do not use. */
export const VICTIM_ROLES = ["leader", "used", "unused"] as const;
export const VICTIM_SEPARATOR = "+";

/** Returns the masters that a role or a list of names stands for. */
export const chooseNamedVictims =
  (victims: string, { observer: { activity }, nowMs }: Stage) =>
  async ({ masters }: Pick<AttackContext, "masters">): Promise<readonly string[]> => {
    if (!VICTIM_ROLES.some((role) => role === victims)) return victims.split(VICTIM_SEPARATOR);
    const leader = await masters.leader();
    const uses = activity.uses(nowMs());
    const countUses = (name: string): number => uses.filter(({ master }) => master === name).length;
    const byUse = masters.names.toSorted((a, b) => countUses(b) - countUses(a));
    const chosen = { leader, used: byUse[0], unused: byUse.findLast((name) => name !== leader) }[victims];
    return [assertDefined(chosen ?? byUse[0], "a master")];
  };

interface Situation {
  readonly names: readonly string[];
  readonly leader: string | undefined;
  readonly used: readonly string[];
}

/** A client may pick another master in the next run, and another one may lead. A role is therefore better than a name, if it is clear. */
export function describeVictims(victims: readonly string[], { names, leader, used }: Situation): string {
  const [victim = "", ...others] = victims;
  const byName = victims.toSorted().join(VICTIM_SEPARATOR);
  if (others.length > 0 || used.length === 0 || used.length === names.length) return byName;
  if (used.includes(victim)) return used.length === 1 ? "used" : byName;
  return victim === leader ? "leader" : "unused";
}

export const formatVictims = ({ victims, services = [] }: FaultRecord): string => [...victims, ...services.map(toProcessName)].join(",");
