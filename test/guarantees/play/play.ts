import { RESOURCES } from "../../../src/kube/api/index.ts";
import { isAlreadyExists, type RestClient } from "../../../src/kube/client/index.ts";
import { assertDefined, seededRandom } from "../../../src/lib/base/index.ts";
import { insist, unless } from "../../chaos/loops/workload.ts";
import { finalState, reportsCompletion } from "../checker/final-state.ts";
import type { History } from "../checker/history.ts";
import { Machines } from "./machines.ts";
import { MIDWAY } from "./midway-stories.ts";
import { drain, lostNodes, placement } from "./node-stories.ts";
import { allocations, owners, quota, teardown } from "./object-stories.ts";
import { RACES } from "./races.ts";
import { BUILT_IN, Recorder, SCOPE_PREFIX } from "./recorder.ts";
import { Snapshots } from "./snapshots.ts";
import { numbers } from "./steps.ts";
import { User } from "./user.ts";
import { SLOW, SLOW_WRITES, type WebhookAddress, webhookConfiguration } from "./webhook.ts";
import { cron, daemons, job, recreate, rolling, stateful } from "./workload-stories.ts";

const STORIES = { rolling, recreate, daemons, stateful, job, cron, drain, lostNodes, placement, owners, teardown, allocations, quota };
export type StoryName = keyof typeof STORIES | keyof typeof RACES | keyof typeof MIDWAY;
const STORY_NAMES = Object.keys(STORIES) as readonly StoryName[];
const RACE_NAMES = Object.keys(RACES) as readonly StoryName[];
const MIDWAY_NAMES = Object.keys(MIDWAY) as readonly StoryName[];
/** The stories that change settings midway have the seeds from here on, which no other history of a 32-bit seed reaches. */
const MIDWAY_FIRST = 100_000_000_000;
export const isMidway = (story: StoryName): story is keyof typeof MIDWAY => story in MIDWAY;
/** Consecutive seeds of histories go through the stories in turn, and negative ones through the races. */
export function storyOf(seed: number): StoryName {
  const names = seed < 0 ? RACE_NAMES : seed < MIDWAY_FIRST ? STORY_NAMES : MIDWAY_NAMES;
  return assertDefined(names[Math.abs(seed) % names.length], "a story");
}
export const midwayHistoriesOf = (runSeed: number): readonly number[] =>
  MIDWAY_NAMES.map((_, i) => MIDWAY_FIRST + runSeed * MIDWAY_NAMES.length + i);
/** Returns the seeds of the histories that a run plays: one of each story. */
export const historiesOf = (runSeed: number): readonly number[] => STORY_NAMES.map((_, i) => runSeed * STORY_NAMES.length + i);
export const racesOf = (repeats: number): readonly number[] => numbers(repeats * RACE_NAMES.length).map((i) => -1 - i);
export const scopeOfSeed = (seed: number): string => `${SCOPE_PREFIX}${seed}-${storyOf(seed).toLowerCase()}`;

export interface PlayOptions {
  readonly client: RestClient;
  readonly webhook: WebhookAddress;
  readonly seeds: readonly number[];
  /** How many histories run at a time. The default is all. */
  readonly together?: number;
  readonly lagMs: number;
}
export interface Recording extends History {
  /** Holds the final state of each history that reached one, by its seed. A story of `MIDWAY` has the state after each step. */
  readonly finals: Readonly<Record<number, readonly string[]>>;
  /** The histories that got stuck, and the gaps in the recording. */
  readonly failures: readonly string[];
}

/** Plays histories on one cluster, each in its own namespace and on its own nodes. */
export async function playHistories({ client, webhook, seeds, together = seeds.length, lagMs }: PlayOptions): Promise<Recording> {
  const recorder = new Recorder(client);
  const finals: Record<number, readonly string[]> = {};
  const failures: string[] = [];
  const players = seeds.map((seed) => {
    const random = seededRandom(seed);
    const user = new User(client, recorder, scopeOfSeed(seed), random.fork("user"));
    return { seed, user, machines: new Machines(user, random.fork("machines")) };
  });
  const waiting = players.values();
  const work = async (): Promise<void> => {
    for (const { seed, user, machines } of waiting) {
      try {
        finals[seed] = await playOne(storyOf(seed), user, machines);
      } catch (error) {
        failures.push(`${user.scope} is stuck: ${(error as Error).message}`);
      }
    }
  };
  try {
    const configurations = client.resource(RESOURCES.validatingWebhookConfigurations);
    await insist("the webhook", () => configurations.create(webhookConfiguration(webhook)).catch(unless(isAlreadyExists)), client.clock);
    await Promise.all(Object.values(BUILT_IN).map((resource) => recorder.follow(resource)));
    await Promise.all(numbers(together).map(work));
    const changes = await recorder.changes();
    return {
      changes,
      deletedByUser: players.flatMap(({ user }) => user.deleted),
      lagMs,
      finals,
      failures: [...recorder.gaps, ...failures],
    };
  } finally {
    for (const { machines } of players) machines.stop();
    recorder.stop();
  }
}

async function playOne(story: StoryName, user: User, machines: Machines): Promise<readonly string[]> {
  const { scope, client, recorder } = user;
  await user.create("Namespace", scope, { metadata: { labels: { [SLOW]: user.pick(["nothing", ...Object.keys(SLOW_WRITES)]) } } });
  const accounts = client.resource(RESOURCES.serviceAccounts, scope);
  await user.insist("the service account", () => accounts.create({ metadata: { name: "default" } }).catch(unless(isAlreadyExists)));
  void machines.run();
  if (isMidway(story)) {
    const snapshots = new Snapshots(user);
    await MIDWAY[story](user, machines, (step) => snapshots.takeAfter(step));
    return snapshots.lines;
  }
  await { ...STORIES, ...RACES }[story](user, machines);
  await user.settle();
  await user.until("the conditions report the rollout", () => user.all("Deployment").every(reportsCompletion));
  return finalState(recorder.objects(scope));
}
