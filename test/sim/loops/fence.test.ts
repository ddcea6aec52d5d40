// Candidates take a Lease from each other while they write under its fence. The store's history shows who held it at each write.
import { expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { type ApiObject, type Lease, LeaseElection } from "../../../src/kube/client/index.ts";
import { assertDefined, type Random, seededRandom, utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { prefixEnd } from "../../../src/store/etcd/api/index.ts";
import { seedsFrom } from "../../kit/seeds.ts";
import { violation } from "../../kit/violation.ts";
import { earlierRelease, LAST_VERSION } from "../earlier-releases.ts";
import { Masters } from "../masters.ts";
import type { Stage } from "../stage.ts";
import { pick } from "../weather.ts";
import { type Node, SILENT } from "../world.ts";
import { inWorld } from "./run.ts";

const LEASE_KEY = "/registry/leases/kube-system/fence";
const WRITES_PREFIX = "/registry/configmaps/default/fenced-";
const RENEW_MS = 100;
const WRITERS = 3;
const PAUSE_MS_MAX = 40;
const RUN_MS = 3_000;

interface Story {
  readonly seed: number;
  /** Standbys take the Lease from a live holder, and masters are paused. */
  readonly hasTakeovers: boolean;
  readonly isMixed?: boolean;
  /** The planted bug: the store does not compare the Lease's revision. */
  readonly ignoresFence?: boolean;
}

function campaign(stage: Stage, masters: Masters, node: Node, random: Random, { hasTakeovers }: Story): void {
  const client = masters.client(node.clock, [node.name]);
  let count = 0;
  new LeaseElection({
    client,
    clock: node.clock,
    random,
    log: SILENT,
    namespace: "kube-system",
    name: "fence",
    identity: node.name,
    retryPeriodMs: RENEW_MS,
    isGone: () => hasTakeovers && random.below(2) === 0,
    lead: async (fence, signal) => {
      const maps = client.withFence(fence).resource<ApiObject>(RESOURCES.configMaps, "default");
      const write = async (): Promise<void> => {
        while (!signal.aborted && !stage.isQuiet) {
          const metadata = { name: `fenced-${node.name}-${count++}`, annotations: { acquisition: fence.acquisition } };
          await maps.create({ metadata }).catch(() => {});
          await stage.sleep(1 + random.below(PAUSE_MS_MAX));
        }
      };
      await Promise.all(Array.from({ length: WRITERS }, write));
    },
  }).start();
}

/** Counts the fenced transactions that the store refuses, and plants the bug. */
function interceptFencedWrites(node: Node, { ignoresFence }: Story, onRefused: () => void): void {
  const api = assertDefined(node.api, "an API");
  const txn = api.txn.bind(api);
  api.txn = async (context, request) => {
    const [own] = request.compare;
    if (own === undefined || !utf8Text(own.key).startsWith(WRITES_PREFIX)) return txn(context, request);
    const compare = request.compare.filter(({ key }) => !ignoresFence || utf8Text(key) !== LEASE_KEY);
    const result = await txn(context, { ...request, compare });
    if (!result.succeeded) onRefused();
    return result;
  };
}

/** Replays the store's history, and finds the writes that were stored after their author had lost the Lease. */
async function readHistory(stage: Stage) {
  const history = { writes: 0, renewals: 0, acquisitions: new Set<string>(), stale: [] as string[] };
  let holder = "";
  const record = (key: string, value: string): void => {
    if (key === LEASE_KEY) {
      const { metadata, spec }: Lease = JSON.parse(value);
      holder = `${metadata.uid}/${spec?.leaseTransitions}/${spec?.holderIdentity}`;
      history.acquisitions.add(holder);
      history.renewals++;
    } else if (key.startsWith(WRITES_PREFIX)) {
      history.writes++;
      if (JSON.parse(value).metadata.annotations.acquisition !== holder) history.stale.push(key);
    }
  };
  const stream = assertDefined(stage.leader?.api, "a leader").watch(
    {},
    { deliver: ({ events }) => void events.map(({ kv }) => record(utf8Text(kv.key), utf8Text(kv.value))), closed: () => {} },
  );
  const key = utf8("/registry/");
  const rest = { progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false };
  stream.create({ key, rangeEnd: prefixEnd(key), startRevision: 1, ...rest });
  await stage.sleep(1_000);
  return history;
}

async function play(story: Story) {
  const random = seededRandom(story.seed).fork("fence");
  let refused = 0;
  let history: Awaited<ReturnType<typeof readHistory>> | undefined;
  // Releases are mixed only during an upgrade, so such a cluster has the last release's cluster version.
  const foundingVersion = story.isMixed ? 2 : undefined;
  const world = await inWorld({ seed: story.seed, members: 3, foundingVersion }, async (stage) => {
    const { nodes } = stage;
    if (story.isMixed) pick(random, nodes).release = assertDefined(earlierRelease(LAST_VERSION), "the last release");
    for (const node of nodes) void stage.world.start(node);
    await stage.waitFor(60_000, () => stage.leader !== undefined && nodes.every(({ api }) => api !== undefined));
    const masters = new Masters(stage, { hasLoops: false });
    for (const node of nodes) interceptFencedWrites(node, story, () => refused++);
    await Promise.all(nodes.map((node) => masters.start(node)));
    for (const node of nodes) campaign(stage, masters, node, random.fork(node.name), story);
    for (const endMs = stage.world.nowMs + RUN_MS; stage.world.nowMs < endMs;) {
      const { clock } = pick(random, nodes);
      await stage.sleep(random.below(500));
      if (story.hasTakeovers) clock.pause();
      await stage.sleep(random.below(300));
      if (story.hasTakeovers) clock.resume();
    }
    stage.isQuiet = true;
    history = await readHistory(stage);
  });
  expect(world.violation).toBeUndefined();
  return { ...assertDefined(history, "a history"), refused };
}

test("renewals fail no fenced write", async () => {
  const { writes, renewals, refused } = await play({ seed: 1, hasTakeovers: false });
  expect(writes).toBeGreaterThan(100);
  expect(renewals).toBeGreaterThan(10);
  expect(refused).toBe(0);
});

test.for([
  { among: "masters of this release", isMixed: false },
  { among: "stores of mixed releases", isMixed: true },
])("a replaced leader's writes are refused, among $among", async ({ isMixed }, { skip }) => {
  if (isMixed && earlierRelease(LAST_VERSION) === undefined) skip("this clone lacks the last release");
  for (const seed of seedsFrom(1, 3)) {
    const { stale, acquisitions, refused } = await play({ seed, hasTakeovers: true, isMixed });
    expect(stale, violation(`seed ${seed}: a replaced leader's write was stored`)).toEqual([]);
    expect(acquisitions.size).toBeGreaterThan(2);
    expect(refused).toBeGreaterThan(0);
  }
});

test("a store that ignores the fence is caught", async () => {
  expect((await play({ seed: 1, hasTakeovers: true, ignoresFence: true })).stale).not.toEqual([]);
});
