import { crc32c, seededRandom } from "../../../src/lib/base/index.ts";
import type { ScenarioResult, SeedOptions } from "../scenario.ts";
import { bringUp } from "../scene.ts";
import { drawWeather, pick } from "../weather.ts";
import { World } from "../world.ts";
import { HISTORIES, type History } from "./histories.ts";
import { Site } from "./site.ts";

const CHECK_EVERY_MS = 50;
/** A history that does not finish within this much virtual time is a violation. */
const SEED_MS_MAX = 600_000;

/** Consecutive seeds cycle through the histories, so a range of seeds as long as the table covers them all. */
export const historyOf = (seed: number): string => Object.keys(HISTORIES)[seed % Object.keys(HISTORIES).length] as string;

/**
 * Bootstraps a cluster or grows it from one member, and then runs two histories of startup faults. After each, every member must serve
 * every acknowledged write without operator intervention.
 */
export async function runStartsSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const random = seededRandom(seed);
  const weather = { ...drawWeather(random.fork("weather")), settingsDiffer: false };
  const size = random.chance(1, 4) ? 5 : 3;
  const isGrown = random.chance(1, 2);
  const world = new World({ ...options, seed, members: isGrown ? 1 : size, weather, isGuarded: true });
  const site = new Site(world);
  const names = [historyOf(seed), pick(random, Object.keys(HISTORIES))];
  const counts = new Map<string, number>();
  const play = async (): Promise<void> => {
    await found(site, size);
    for (const name of names) {
      world.note(`history: ${name}`);
      counts.set(name, 1);
      if ((await (HISTORIES[name] as History)(site)) === "ended") return;
      site.mayBeRefused.clear();
      await site.demandAll(`after ${name}`);
    }
  };
  let isOver = false;
  site.stage.spawn(() => play().finally(() => (isOver = true)));
  site.stage.spawn(async () => {
    for (; ; await site.stage.sleep(CHECK_EVERY_MS)) site.checkLinks();
  });
  await world.run(SEED_MS_MAX, () => isOver);
  if (!isOver) world.fail(new Error("the history does not end"));
  for (const [rule, times] of world.decisions) counts.set(`rule ${rule}`, times);
  const { trace, violation } = world;
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: 0, counts };
}

/** Creates the cluster. Some members have --force-new-cluster from their first start, which uses up the flag without effect. */
async function found(site: Site, size: number): Promise<void> {
  const { random } = site;
  for (const node of site.nodes) node.isForced = random.chance(1, 4);
  await bringUp(site, site.nodes);
  await site.demandAll("at first");
  for (let at = site.nodes.length; at < size; at++) {
    const isLearner = random.chance(1, 2);
    const node = await site.add(at, { isLearner });
    node.isForced = random.chance(1, 4);
    await bringUp(site, [node]);
    if (isLearner) await site.promote(node);
    await site.demandAll("while the cluster grows");
  }
}
