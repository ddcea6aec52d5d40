import type { Webhooks } from "../../../src/control-plane/apiserver/webhooks/index.ts";
import { shuffle } from "../../../src/faults/chaos/index.ts";
import { assertDefined, crc32c, seededRandom } from "../../../src/lib/base/index.ts";
import { API_FAULTS, attackWith } from "../../chaos/attack.ts";
import { judge } from "../../guarantees/checker/judge.ts";
import { historiesOf, playHistories, type Recording, scopeOfSeed, storyOf } from "../../guarantees/play/play.ts";
import { allowSlowly, DELAYS_MS } from "../../guarantees/play/webhook.ts";
import { timelineOf } from "../../guarantees/recordings.ts";
import type { BugHooks } from "../bug-hooks.ts";
import { BUGS } from "../bugs.ts";
import type { Handle } from "../masters.ts";
import { Violation } from "../record.ts";
import type { ScenarioResult, SeedOptions } from "../scenario.ts";
import type { Stage } from "../stage.ts";
import { pick } from "../weather.ts";
import type { Node } from "../world.ts";
import { SimulatedCluster } from "./cluster.ts";
import { inWorld } from "./run.ts";
import { lagging } from "./streams.ts";

/** Each seed picks one of these as the longest delay of a controller's requests and watch events. */
const LAGS_MS = [10, 100, 400, 1_500];
/** A controller's view is as old as its watch event and the writes of its pass, of which this many may be slow in a row. */
const SLOW_WRITES_MAX = 3;
const TAKEOVER_MS = 2_000;
/** The longest delays are too rare to add up beyond this. */
const LAG_MS_MAX = 15_000;
/** The faults strike while most histories are busy. */
const ATTACK = { durationMs: 14_000, calmMs: 5_000 };
const HARMS_MS = [300, 3_000];

/** Plays one history of each story on three simulated masters that die, and judges them. */
export async function runGuaranteesSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const bug = BUGS[options.bug ?? "none"];
  const seeds = historiesOf(seed).filter((each) => bug.story === undefined || storyOf(each) === bug.story);
  const counts = new Map([["histories", seeds.length]]);
  const timeline: string[] = [];
  const world = await inWorld({ ...options, seed, members: bug.story === undefined ? 3 : 1 }, async (stage) => {
    const recording = await play(stage, seed, seeds, bug);
    const { alarms, counts: judged } = judge(recording);
    for (const [rule, count] of judged) counts.set(rule, count);
    if (alarms[0] !== undefined) timeline.push(...timelineOf(recording, alarms[0].scope, alarms[0].revision));
    const stuck = seeds.find((each) => recording.finals[each] === undefined);
    if (alarms.length === 0 && stuck !== undefined) timeline.push(...timelineOf(recording, scopeOfSeed(stuck)));
    const wrong = [...alarms.map(({ text }) => text), ...recording.failures];
    if (wrong.length > 0) throw new Violation(wrong.join("\n"));
  });
  const trace = [...world.trace, ...timeline];
  return { seed, violation: world.violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: 0, counts };
}

/** Plays the given histories under the faults of `seed`. */
export async function simulateHistories(seed: number, seeds: readonly number[]): Promise<Recording> {
  let recording: Recording | undefined;
  const { violation } = await inWorld({ seed, members: 3 }, async (stage) => {
    recording = await play(stage, seed, seeds, BUGS.none);
  });
  if (violation !== undefined) throw violation;
  return assertDefined(recording, "a recording");
}

/** Returns how old a controller's view may be. A request and its response are both late, and a fault lasts up to 1.5 times `harmMs`. */
function stalenessOf(lagMs: number, harmMs: number): number {
  const writeMs = 2 * lagMs + Math.max(...DELAYS_MS);
  return Math.min(LAG_MS_MAX, lagMs + SLOW_WRITES_MAX * writeMs + 1.5 * harmMs + TAKEOVER_MS);
}

async function play(stage: Stage, seed: number, seeds: readonly number[], bug: BugHooks): Promise<Recording> {
  const random = seededRandom(seed).fork("guarantees");
  const lagMs = pick(random, LAGS_MS);
  const door = (handle: Handle, { clock, name, life }: Node): Handle =>
    lagging(bug.door?.(handle) ?? handle, clock, random.fork(`lag ${name} ${life}`), lagMs);
  const delays = random.fork("webhook");
  const webhooksOf = ({ clock }: Node): Webhooks => ({
    call: async (_, review) => ({ kind: "answer", body: await allowSlowly(review, clock, delays) }),
  });
  const cluster = new SimulatedCluster(stage, random.fork("cluster"), door, { webhooksOf, hollowNodes: 0 });
  await cluster.masters.startAll();
  const attack = {
    ...ATTACK,
    harmMs: pick(random, HARMS_MS),
    faults: shuffle(random, API_FAULTS),
    progress: (line: string) => stage.world.note(line),
  };
  const [recording] = await Promise.all([
    playHistories({
      client: cluster.client(),
      webhook: { url: "https://webhook.example.com" },
      seeds,
      lagMs: stalenessOf(lagMs, attack.harmMs),
    }),
    // A planted bug shows on one master without faults, which is much cheaper.
    bug.story === undefined && attackWith(cluster.masters, attack, random.fork("attack"), []),
  ]);
  return recording;
}
