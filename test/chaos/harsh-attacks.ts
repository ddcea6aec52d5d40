import { type Attack, killAttack, MINORITY_ATTACKS, shuffle } from "../../src/faults/chaos/index.ts";
import type { TestMaster } from "../kit/masters.ts";
import { type Field, wait } from "./field.ts";

/** Pinned seeds rely on this order. */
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

/** Returns the attacks of `trimast run --chaos`, plus harsher ones that clients are not expected to tolerate. */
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

/** Nearly fills one master's disk. The others have free space, so writes continue. */
const leaveLittleRoom: Perform = async ({ field, durationMs: harmMs }) => {
  if (!field.smallDisk) return [];
  const { master } = field.smallDisk;
  field.fill(48);
  await wait(harmMs);
  await field.room();
  return [master];
};

/** Fills one master's disk. The master may exit, and must return with all its data once space is freed. */
const fillDisk: Perform = async ({ field, durationMs: harmMs }) => {
  if (!field.smallDisk) return [];
  const { master } = field.smallDisk;
  const before = field.crashes.length;
  field.fill(0);
  await wait(harmMs);
  // A master exits on purpose if a write fails for lack of space, so its crashes during this fault are not reported.
  field.crashes.splice(
    before,
    field.crashes.length - before,
    ...field.crashes.slice(before).filter((c) => !c.startsWith(`${master.name} `)),
  );
  await field.kill(master);
  await field.room();
  return [master];
};
