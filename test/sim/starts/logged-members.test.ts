// --force-new-cluster must query every member that may still be running, including those that appear only in the WAL.
import { expect, test } from "vitest";
import { utf8 } from "../../../src/lib/base/index.ts";
import { putRequest } from "../../../src/store/etcd/api/index.ts";
import { LINEAGE_FILES } from "../../../src/store/etcd/member/index.ts";
import { type Copy, copyOf, EMPTY_COPY, putStateBack } from "../damage.ts";
import { takeDown } from "../scene.ts";
import { AS_ROOT } from "../stage.ts";
import { CALM } from "../weather.ts";
import { type Node, World } from "../world.ts";
import { force } from "./force.ts";
import { Site } from "./site.ts";

const HISTORY_MS_MAX = 300_000;
const urlOf = (name: string): string => `http://${name}:2380`;

/** Plays the history on a new cluster. `alone` is the first member's directory before any member was added. */
async function play(history: (site: Site, first: Node, alone: Copy) => Promise<void>, members = 1): Promise<void> {
  const settings = { ...CALM.settings, keepEntries: 5_000, strictReconfigCheck: false };
  const world = new World({ seed: 1, members, weather: { ...CALM, settings }, isGuarded: true, isVerbose: true });
  const site = new Site(world);
  const first = site.nodes[0] as Node;
  let isOver = false;
  site.stage.spawn(async () => {
    for (const node of site.nodes) site.operator.start(node);
    await site.demandAll("at first");
    await history(site, first, copyOf(first));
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

/** Forces the node with an earlier backend. A leader checkpoints for each new member, so its current backend lists them all. */
async function forceWithState(site: Site, node: Node, copy: Copy): Promise<void> {
  takeDown(site, [node]);
  putStateBack(node, copy);
  await force(site, node);
}

async function expectRefusal(site: Site, node: Node, copy: Copy, naming: RegExp): Promise<void> {
  site.mayBeRefused.add(node);
  await forceWithState(site, node, copy);
  expect(node.member).toBeUndefined();
  expect(site.refusals.get(node)).toMatch(naming);
}

test("force is refused beside a quorum of members that were added after the checkpoint", () =>
  play(async (site, first, alone) => {
    await grow(site);
    await expectRefusal(site, first, alone, /m2.*m3/);
  }));

test("that also holds for a directory which would not start without force", () =>
  play(async (site, first, alone) => {
    await grow(site);
    takeDown(site, [first]);
    for (const file of LINEAGE_FILES) first.disk.place(file, Uint8Array.of(1, 2, 3));
    await site.demandService(site.nodes[1] as Node, "without the first member");
    await expectRefusal(site, first, alone, /m2.*m3/);
  }));

test("a member that has lost its state asks the founders, although its flags name only itself", () =>
  play(async (site, first) => {
    first.unit = { members: [first.name], initialState: "new" };
    await expectRefusal(site, first, EMPTY_COPY, /m2.*m3/);
  }, 3));

test("a member is asked at its old address if the change of that address was never committed", () =>
  play(async (site, first, alone) => {
    const [second, third] = await grow(site);
    expect(site.stage.leader).toBe(first);
    site.cutOff(first, [second, third]);
    await site.stage.ask(first, (api) => api.memberUpdate(AS_ROOT, { id: second.id, peerUrls: [urlOf("m8")] }));
    takeDown(site, [first]);
    await site.demandService(second, "without the first member");
    site.world.net.heal();
    site.cutOff(first, [third]);
    await expectRefusal(site, first, alone, /m2/);
  }));

test("a member that has taken over one address of a removed member is also asked at its other address", () =>
  play(async (site, first, alone) => {
    const learner = await site.stage.ask(first, (api) => api.memberAdd(AS_ROOT, { peerUrls: [urlOf("m8")], isLearner: true }));
    await site.stage.ask(first, (api) => api.memberRemove(AS_ROOT, learner?.member.id as Node["id"]));
    const second = await site.add(1, { isLearner: false, otherUrls: [urlOf("m8")] });
    await site.restart(second);
    await site.demandAll("with two members");
    await expectRefusal(site, first, alone, /m2/);
  }));

test("force warns of no loss for a member that has come and gone", () =>
  play(async (site, first, alone) => {
    const learner = await site.stage.ask(first, (api) => api.memberAdd(AS_ROOT, { peerUrls: [urlOf("m8")], isLearner: true }));
    await site.stage.ask(first, (api) => api.memberRemove(AS_ROOT, learner?.member.id as Node["id"]));
    await site.demandService(first, "before force");
    await forceWithState(site, first, alone);
    await site.demandService(first, "after force");
    expect(site.world.trace.join("\n")).not.toContain("are lost");
  }));

test("force keeps the uncommitted writes of a leader without a quorum, but does not report their revisions as committed", () =>
  play(async (site) => {
    const leader = site.stage.leader as Node;
    const others = site.nodes.filter((node) => node !== leader);
    const put = (key: string) => site.stage.ask(leader, (api) => api.put(AS_ROOT, putRequest({ key: utf8(key), value: utf8("1") })));
    const committed = (await put("committed"))?.header.revision ?? 0;
    takeDown(site, others);
    expect(await put("uncommitted")).toBeUndefined();
    takeDown(site, [leader]);
    await force(site, leader);
    expect(leader.member?.mvcc.revision()).toBe(committed + 1);
    expect(site.world.trace.join("\n")).toContain(`with commits up to revision ${committed};`);
  }, 3));

test.each(["committed", "uncommitted"])("force brings back a member whose log has its own %s removal", (removal) =>
  play(async (site) => {
    const leader = site.stage.leader as Node;
    const others = site.nodes.filter((node) => node !== leader);
    site.mayBeRefused.add(leader);
    if (removal === "uncommitted") takeDown(site, others);
    const response = await site.stage.ask(leader, (api) => api.memberRemove(AS_ROOT, leader.id));
    expect(response !== undefined).toBe(removal === "committed");
    takeDown(site, site.nodes);
    await force(site, leader);
    await site.demandService(leader, "after force");
    takeDown(site, [leader]);
    await site.restart(leader);
    await site.demandService(leader, "after the next start");
    expect(leader.member?.state.members.list()).toMatchObject([{ id: leader.id, name: leader.name, peerUrls: [urlOf(leader.name)] }]);
    expect(leader.member?.state.members.wasRemoved(leader.id)).toBe(false);
  }, 3),
);

test("force is refused on a member that has stopped after its removal, although its peers are silent", () =>
  play(async (site, first) => {
    site.mayBeRefused.add(first);
    await site.stage.ask(first, (api) => api.memberRemove(AS_ROOT, first.id));
    expect(await site.stage.waitFor(HISTORY_MS_MAX, () => site.stage.gone.has(first))).toBe(true);
    takeDown(site, site.nodes);
    site.stage.gone.delete(first);
    await force(site, first);
    expect(first.member).toBeUndefined();
    expect(site.refusals.get(first)).toMatch(/Only if the other members will never run again: keep its directory, delete .*removed/);
  }, 3));
