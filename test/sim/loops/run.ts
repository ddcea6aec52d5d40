import { shuffle } from "../../../src/faults/chaos/index.ts";
import { crc32c, type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { API_FAULTS } from "../../chaos/attack.ts";
import { type LoopsOptions, playLoops } from "../../chaos/loops/campaign.ts";
import { NewWork } from "../../chaos/loops/new-work.ts";
import { isGoodLoops, loopsReportText } from "../../chaos/loops/report.ts";
import { BUGS } from "../bugs.ts";
import { Violation } from "../record.ts";
import type { ScenarioResult, SeedOptions } from "../scenario.ts";
import { Stage } from "../stage.ts";
import { CALM, pick } from "../weather.ts";
import { World, type WorldOptions } from "../world.ts";
import { SimulatedCluster } from "./cluster.ts";
import { BINDING_LOSSES, CONTROLLERS, LeaseFaults, SCHEDULER } from "./lease-faults.ts";
import { lagging } from "./streams.ts";
import { WorkMeter } from "./work-meter.ts";

/** Each seed picks one of these as the maximum delay between a master's controllers and its apiserver. */
const LAGS_MS = [0, 10, 100, 400];
/** The longer fault duration makes clients leave a paused master, and its controllers lose their Leases. */
const HARMS_MS = [300, 300, 3_000];

/** Runs `story` in a new simulated world until it returns or throws. */
export async function inWorld(options: Omit<WorldOptions, "weather">, story: (stage: Stage) => Promise<void>): Promise<World> {
  const world = new World({ ...options, weather: { ...CALM, settings: {}, segmentBytes: 1024 * 1024 } });
  const stage = new Stage(world);
  const played = { isOver: false };
  stage.spawn(() => story(stage).finally(() => Object.assign(played, { isOver: true })));
  await world.run(Number.POSITIVE_INFINITY, () => played.isOver);
  return world;
}

/** Runs one seed of `chaos -- loops` in virtual time. */
export async function runLoopsSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const counts = new Map<string, number>();
  const { trace, violation } = await inWorld({ ...options, seed, members: 3 }, (stage) => play(stage, seed, options, counts));
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: 0, counts };
}

async function play(stage: Stage, seed: number, { bug = "none" }: SeedOptions, counts: Map<string, number>): Promise<void> {
  const { world } = stage;
  const random = seededRandom(seed).fork("loops");
  const lagMs = pick(random, LAGS_MS);
  const [leases, meter] = [new LeaseFaults(stage), new WorkMeter(stage)];
  const cluster = new SimulatedCluster(stage, random.fork("cluster"), (handle, node) => {
    const { clock, name, life } = node;
    const planted = leases.intercepting(meter.counting(BUGS[bug].door?.(handle) ?? handle), node);
    return lagMs === 0 ? planted : lagging(planted, clock, random.fork(`lag ${name} ${life}`), lagMs);
  });
  await cluster.masters.startAll();
  const client = cluster.client();
  const work = new NewWork(client);
  const demandNewWork = await meter.takeBaseline(work);

  // These faults come first, while the process that created the pods still lives.
  const loss = pick(random, BINDING_LOSSES);
  counts.set(`fault: Lease lost ${loss.when} the ${loss.step}`, 1);
  await leases.loseAndRegain(client, CONTROLLERS);
  await leases.interruptBinding(client, work, loss);
  await Promise.all([SCHEDULER, CONTROLLERS].map((lease) => leases.loseAndRegain(client, lease)));
  await demandNewWork();

  const report = await playLoops(cluster, { ...optionsOf(random), seed, progress: (line) => world.note(line) });
  for (const fault of report.faults) counts.set(`fault: ${fault}`, (counts.get(`fault: ${fault}`) ?? 0) + 1);
  for (const [what, count] of Object.entries({ ...report.counts, pods: report.podsSeen })) counts.set(what, count);
  // Virtual time rules out a slow machine, so converging late is as much a violation as being stuck.
  if (!isGoodLoops(report)) throw new Violation(loopsReportText(report));
  world.note(loopsReportText(report));
  await demandNewWork();
  await cluster.demandEqualCaches();
}

/** Many short runs find more than a few long ones, because the next leader change hides the effects of a lost wake-up. */
const optionsOf = (random: Random): Omit<LoopsOptions, "seed" | "progress"> => ({
  faults: shuffle(random, API_FAULTS),
  durationMs: 2_000,
  harmMs: pick(random, HARMS_MS),
  calmMs: 600,
  live: 5,
  replicasMax: 2,
  pauseMsMax: 400,
  settleMs: 180_000,
});
