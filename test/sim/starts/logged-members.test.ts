// Force must ask every member that may still run, also one that only the log names. No checkpoint is written in these histories.
import { expect, test } from "vitest";
import { PROMISE_FILES } from "../../../src/store/etcd/member/start/promise.js";
import { takeDown } from "../scene.js";
import { AS_ROOT } from "../stage.js";
import { CALM } from "../weather.js";
import { type Node, World } from "../world.js";
import { force } from "./force.js";
import { Site } from "./site.js";

const NEVER_MS = 3_600_000;
const HISTORY_MS_MAX = 300_000;
const urlOf = (name: string): string => `http://${name}:2380`;

/** Plays the history on a lone member, whose flags name only itself. */
async function play(history: (site: Site, first: Node) => Promise<void>): Promise<void> {
  const settings = { ...CALM.settings, strictReconfigCheck: false };
  const weather = { ...CALM, settings, tuning: { ...CALM.tuning, checkpointMs: NEVER_MS } };
  const world = new World({ seed: 1, members: 1, weather, isGuarded: true });
  const site = new Site(world);
  const first = site.nodes[0] as Node;
  let isOver = false;
  site.stage.spawn(async () => {
    site.operator.start(first);
    await site.demandAll("at first");
    await history(site, first);
    isOver = true;
  });
  await world.run(HISTORY_MS_MAX, () => isOver);
  if (world.violation) throw world.violation;
  expect(isOver).toBe(true);
}

async function grow(site: Site): Promise<readonly [Node, Node]> {
  for (const at of [1, 2]) {
    await site.restart(await site.add(at, { isLearner: false }));
    await site.demandAll("while the cluster grows");
  }
  return site.nodes.slice(1) as [Node, Node];
}

async function expectRefusal(site: Site, node: Node, naming: RegExp): Promise<void> {
  site.mayBeRefused.add(node);
  await force(site, node);
  expect(node.member).toBeUndefined();
  expect(site.refusals.get(node)).toMatch(naming);
}

test("force is refused beside a quorum of members that were added after the checkpoint", () =>
  play(async (site, first) => {
    await grow(site);
    await expectRefusal(site, first, /m2.*m3/);
  }));

test("that also holds for a directory which would not start without force", () =>
  play(async (site, first) => {
    await grow(site);
    takeDown(site, [first]);
    for (const file of PROMISE_FILES) first.disk.place(file, Uint8Array.of(1, 2, 3));
    await site.demandService(site.nodes[1] as Node, "without the first member");
    await expectRefusal(site, first, /m2.*m3/);
  }));

test("a member is asked at its old address if the change of that address was never committed", () =>
  play(async (site, first) => {
    const [second, third] = await grow(site);
    expect(site.stage.leader).toBe(first);
    site.cutOff(first, [second, third]);
    await site.stage.ask(first, (api) => api.memberUpdate(AS_ROOT, { id: second.id, peerUrls: [urlOf("m8")] }));
    takeDown(site, [first]);
    await site.demandService(second, "without the first member");
    site.world.net.heal();
    site.cutOff(first, [third]);
    await expectRefusal(site, first, /m2/);
  }));

test("a member that has taken over one address of a removed member is also asked at its other address", () =>
  play(async (site, first) => {
    const learner = await site.stage.ask(first, (api) => api.memberAdd(AS_ROOT, { peerUrls: [urlOf("m8")], isLearner: true }));
    await site.stage.ask(first, (api) => api.memberRemove(AS_ROOT, learner?.member.id as Node["id"]));
    const second = await site.add(1, { isLearner: false, otherUrls: [urlOf("m8")] });
    await site.restart(second);
    await site.demandAll("with two members");
    await expectRefusal(site, first, /m2/);
  }));

test("force acts on a lone member whose log names a member that has come and gone", () =>
  play(async (site, first) => {
    const learner = await site.stage.ask(first, (api) => api.memberAdd(AS_ROOT, { peerUrls: [urlOf("m8")], isLearner: true }));
    await site.stage.ask(first, (api) => api.memberRemove(AS_ROOT, learner?.member.id as Node["id"]));
    await force(site, first);
    await site.demandService(first, "after force");
  }));
