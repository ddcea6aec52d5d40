import { type Attack, killAttack, MINORITY_ATTACKS, shuffle } from "../../src/faults/chaos/index.js";
import type { TestMaster } from "../kit/masters.js";
import { type Field, wait } from "./field.js";

/** In the order that pinned seeds rely on. */
export const FAULTS = [
  "kill leader",
  "kill",
  "kill majority",
  "kill all",
  "pause leader",
  "pause",
  "cut leader",
  "cut",
  "slow",
  "restart",
  "disk low",
  "disk full",
] as const;

/** The attacks of `trimast run --chaos`, and those that no client is expected to sit through. */
export function attacksOn(field: Field): readonly Attack[] {
  const own = (name: string, weight: number, perform: Perform): Attack => ({
    name,
    weight,
    durationFactor: 1,
    perform: async (context) => (await perform({ ...context, field })).map((m) => m.name),
  });
  const attacks = [
    ...MINORITY_ATTACKS,
    killAttack("kill majority", 1, async ({ masters: { names }, random }) =>
      shuffle(random, names).slice(0, Math.floor(names.length / 2) + 1),
    ),
    killAttack("kill all", 1, async ({ masters }) => masters.names),
    own("restart", 2, rollingRestart),
    ...(field.smallDisk === undefined ? [] : [own("disk low", 1, leaveLittleRoom), own("disk full", 1, fillDisk)]),
  ];
  return FAULTS.flatMap((fault) => attacks.filter(({ name }) => name === fault));
}

type Perform = (context: Parameters<Attack["perform"]>[0] & { readonly field: Field }) => Promise<readonly TestMaster[]>;

const rollingRestart: Perform = async ({ field, random }) => {
  const order = shuffle(random, field.masters);
  for (const m of order) {
    await field.kill(m);
    field.start(m);
    await field.cluster.ready([m]);
  }
  return order;
};

/** Little room is left for one master: the others have room, so writes go on. */
const leaveLittleRoom: Perform = async ({ field, durationMs: harmMs }) => {
  if (!field.smallDisk) return [];
  const { master } = field.smallDisk;
  field.fill(48);
  await wait(harmMs);
  await field.room();
  return [master];
};

/** Nothing is left: the master may end, and must come back with everything when there is room. */
const fillDisk: Perform = async ({ field, durationMs: harmMs }) => {
  if (!field.smallDisk) return [];
  const { master } = field.smallDisk;
  const before = field.crashes.length;
  field.fill(0);
  await wait(harmMs);
  // A write that failed for want of room ends the process, on purpose: nothing that happens to this master now is a surprise.
  field.crashes.splice(
    before,
    field.crashes.length - before,
    ...field.crashes.slice(before).filter((c) => !c.startsWith(`${master.name} `)),
  );
  await field.kill(master);
  await field.room();
  return [master];
};
