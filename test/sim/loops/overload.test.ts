// Masters that are all slow keep their roles, because moving clients or controllers between them would only add work.
import { expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { Lease } from "../../../src/kube/client/index.ts";
import { assertDefined, utf8 } from "../../../src/lib/base/index.ts";
import { putRequest } from "../../../src/store/etcd/api/index.ts";
import { type Handle, Masters } from "../masters.ts";
import type { Stage } from "../stage.ts";
import type { Node } from "../world.ts";
import { inWorld } from "./run.ts";

const SETTLE_MS = 8_000;

/** A master's scheduler and controllers get no response for this long, as when its API thread has a backlog. */
type Stall = (node: Node, ms: number) => void;

async function play(seed: number, overload: (stage: Stage, stall: Stall) => Promise<void>) {
  const outcome = { takeovers: -1, steppedAside: 0, elections: -1 };
  const world = await inWorld({ seed, members: 3 }, async (stage) => {
    const { world, nodes } = stage;
    const stalledUntilMs = new Map<Node, number>();
    const loopsDoor =
      (handle: Handle, node: Node): Handle =>
      async (request) => {
        const waitMs = (stalledUntilMs.get(node) ?? 0) - world.nowMs;
        if (waitMs > 0) await stage.sleep(waitMs);
        return handle(request);
      };
    const masters = new Masters(stage, { hasLoops: true, loopsDoor, steppedAside: () => outcome.steppedAside++ });
    await Promise.all(nodes.map((node) => world.start(node).then(() => masters.start(node))));
    await stage.sleep(SETTLE_MS);
    const first = assertDefined(nodes[0], "a master");
    const leases = masters.client(first.clock, [first.name]).resource<Lease>(RESOURCES.leases, "kube-system");
    const read = () => Promise.all(["kube-controller-manager", "kube-scheduler"].map((name) => leases.get(name)));
    const holders = (await read()).map(({ spec }) => spec?.holderIdentity);
    const termOf = (): number => assertDefined(stage.leader?.member, "a leader").status.term;
    const term = termOf();
    await overload(stage, (node, ms) => holders.includes(node.name) && stalledUntilMs.set(node, world.nowMs + ms));
    await stage.sleep(SETTLE_MS);
    outcome.elections = termOf() - term;
    outcome.takeovers = (await read()).reduce((sum, { spec }) => sum + (spec?.leaseTransitions ?? 0), 0);
  });
  expect(world.violation).toBeUndefined();
  return outcome;
}

const stallHolders = (ms: number) => async (stage: Stage, stall: Stall) => {
  for (const node of stage.nodes) stall(node, ms);
  await stage.sleep(ms);
};

test("a holder that cannot renew for longer than its Lease lasts keeps it", async () => {
  expect(await play(2, stallHolders(25_000))).toEqual({ takeovers: 0, steppedAside: 0, elections: 0 });
});

test("a holder that stays stuck is replaced, although its process runs", async () => {
  expect((await play(2, stallHolders(70_000))).takeovers).toBeGreaterThan(0);
});

test.each([900, 1_200, 2_500])("no master steps aside or hands over while all disks need about %i ms for a sync", async (syncMs) => {
  const outcome = await play(1, async (stage) => {
    const random = stage.world.random.fork("overload");
    const put = (node: Node) => stage.ask(node, (api) => api.put({}, putRequest({ key: utf8("k"), value: utf8("v") })));
    for (let i = 0; i < 100; i++) {
      for (const node of stage.nodes) {
        node.latency.slow(syncMs * 0.75 + random.below(syncMs / 2));
        void put(node);
      }
      await stage.sleep(250);
    }
    for (const node of stage.nodes) node.latency.heal();
  });
  expect(outcome).toEqual({ takeovers: 0, steppedAside: 0, elections: 0 });
});

/** Sets the latency of the leader's disk and of the two others. The renewals of Leases keep them busy. */
const withDisks = (leader: (node: Node) => void, followersMs: readonly number[]) => async (stage: Stage) => {
  const first = assertDefined(stage.leader, "a leader");
  const followers = stage.nodes.filter((node) => node !== first);
  for (const [i, node] of followers.entries()) node.latency.slow(followersMs[i] ?? 0);
  await stage.sleep(3_000);
  leader(first);
  // With such slow disks, the election alone can take 3 s.
  await stage.sleep(15_000);
  expect(stage.leader === first, "the leader stayed").toBe(false);
  for (const node of stage.nodes) node.latency.heal();
};

test("a leader whose disk hangs leaves its roles to masters that are only slow", async () => {
  const { steppedAside } = await play(
    1,
    withDisks((leader) => leader.latency.hang(), [600, 600]),
  );
  expect(steppedAside).toBeGreaterThan(0);
});

test("a leader with a slow disk finds the one follower with a fast disk", async () => {
  await play(
    1,
    withDisks((leader) => leader.latency.slow(3_000), [800, 0]),
  );
});
