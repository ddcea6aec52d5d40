import { assertDefined, crc32c, seededRandom } from "../../../src/lib/base/index.ts";
import { playRestarts } from "../../chaos/caches/campaign.ts";
import { BUGS } from "../bugs.ts";
import { inWorld } from "../loops/run.ts";
import { Masters } from "../masters.ts";
import { Violation } from "../record.ts";
import type { ScenarioResult, SeedOptions } from "../scenario.ts";
import { comparedCluster } from "./compared.ts";

const RESTARTS = 3;
const START_MS_MAX = 60_000;

/** Plays one seed of the restarts of `test/chaos/caches` in virtual time. */
export async function runCachesSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const counts = new Map<string, number>();
  const { trace, violation } = await inWorld({ ...options, seed, members: 3 }, async (stage) => {
    const { world } = stage;
    const masters = new Masters(stage, { hasLoops: false, store: BUGS[options.bug ?? "none"].store });
    world.observer = { started: (node) => stage.spawn(() => masters.start(node)), died: () => {}, refused: () => false, reached: () => {} };
    const nodeOf = (master: string) =>
      assertDefined(
        world.nodes.find(({ name }) => name === master),
        master,
      );
    const start = async (master: string) => {
      void world.start(nodeOf(master));
      if (!(await stage.waitFor(START_MS_MAX, () => masters.isServing(nodeOf(master))))) throw new Violation(`${master} does not serve`);
    };
    await Promise.all(world.nodes.map(({ name }) => start(name)));
    const cluster = { ...comparedCluster(stage, masters), start, kill: async (master: string) => world.crash(nodeOf(master), "kill") };
    const { wrong, ...done } = await playRestarts(cluster, seededRandom(seed).fork("caches"), RESTARTS, (line) => world.note(line));
    for (const what of ["restarts", "writes", "objects"] as const) counts.set(what, done[what]);
    if (wrong.length > 0) throw new Violation(wrong.join("\n"));
  });
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: counts.get("writes") ?? 0, counts };
}
