import * as damage from "../damage.ts";
import { bringUp, demand, shuffled, takeDown } from "../scene.ts";
import { AS_ROOT } from "../stage.ts";
import { pick } from "../weather.ts";
import type { Node } from "../world.ts";
import { SERVICE_MS_MAX, type Site } from "./site.ts";

/* These histories inject faults between the steps of a membership change. */

/** The value spans more than one page, so that its write can be torn. */
const LARGE_VALUE_BYTES = 4_500;

/** Removes a member, and adds a new one on its machine. It is not started yet. */
async function replace(site: Site, how: { readonly isLearner: boolean }): Promise<Node> {
  const victim = pick(site.random, site.nodes);
  await site.remove(victim);
  return site.add(site.nodes.indexOf(victim), how);
}

/** The running voters, with the leader first. */
export async function leaderFirst({ stage, operator, random }: Site): Promise<[Node, ...Node[]]> {
  await stage.waitFor(SERVICE_MS_MAX, () => stage.leader !== undefined);
  const leader = stage.leader as Node;
  return [leader, ...shuffled(random, operator.voters).filter((node) => node !== leader)];
}

/** After `member add` the cluster loses its quorum, and only the new member can bring it back. */
export async function faultInReplacement(site: Site): Promise<void> {
  const { stage, random } = site;
  const added = await replace(site, { isLearner: false });
  await site.demandAll("before the new member starts");
  const old = await leaderFirst(site);
  const down = shuffled(random, old).slice(0, old.length / 2);
  if (random.chance(1, 3)) {
    for (const node of down) node.doom = { calls: 0, how: "tear" };
    await site.write(old[0], LARGE_VALUE_BYTES);
    takeDown(site, old);
    await bringUp(site, old);
  } else takeDown(site, down);
  await stage.sleep(random.below(3_000));
  site.mayBeRefused.add(added);
  await bringUp(site, [added]);
  await site.demandService(added, "though it completes a majority");
  await bringUp(site, down);
}

/** A new member loses its disk, and must not join again. Its flags name only a lagging peer, which still lists it as unstarted. */
export async function newMemberLosesDisk(site: Site): Promise<void> {
  const added = await replace(site, { isLearner: false });
  await site.demandAll("before the new member starts");
  const [lagging, ...current] = shuffled(site.random, site.stage.nodes) as [Node, ...Node[]];
  takeDown(site, [lagging]);
  await bringUp(site, [added]);
  await site.demandAll("with the new member");
  site.cutOff(lagging, current);
  const { unit } = added;
  added.unit = { members: [lagging.name, added.name], initialState: "existing" };
  site.unmount([added]);
  await bringUp(site, [lagging]);
  await site.stage.sleep(3_000);
  await site.restart(added);
  demand(site.refusals.get(added)?.includes("already been bootstrapped"), `${added.name} joins a second time under its id`);
  site.world.net.heal();
  added.unit = unit;
  await site.mount(added);
}

/** Half of an even number of voters lose the ends of their logs while a learner is promoted, and the leader restarts. */
export async function damageInPromotion(site: Site): Promise<void> {
  const { stage, random } = site;
  const learner = await replace(site, { isLearner: true });
  await bringUp(site, [learner]);
  await stage.sleep(3_000);
  const [leader, ...followers] = await leaderFirst(site);
  const damaged = followers.slice(0, (followers.length + 1) / 2);
  if (random.chance(1, 3)) takeDown(site, damaged);
  void stage.ask(leader, (api) => api.memberPromote(AS_ROOT, learner.id));
  for (let writes = random.below(6); writes > 0; writes--) stage.later(random.below(20), () => void site.write(leader));
  await stage.sleep(random.below(20));
  takeDown(site, damaged);
  await stage.sleep(random.below(8));
  takeDown(site, random.chance(1, 2) ? [leader] : stage.nodes, pick(random, ["kill", "power"]));
  for (const node of damaged) damage.cutLastBatch(node, { random, isClean: false });
  await bringUp(site, site.nodes);
  await site.demandService(leader, "though only a minority has lost entries");
  await site.promote(learner);
}

/** A member that was removed while down learns that from its peers, and must remember it when they are unreachable. */
export async function removedWhileAway(site: Site): Promise<void> {
  const { stage } = site;
  const victim = pick(site.random, site.nodes);
  await site.remove(victim);
  site.mayBeRefused.add(victim);
  await bringUp(site, [victim]);
  demand(await stage.waitFor(SERVICE_MS_MAX, () => stage.gone.has(victim)), `${victim.name} was removed, and does not stop`);
  const others = stage.nodes;
  takeDown(site, others);
  await site.restart(victim);
  demand(victim.member === undefined, `${victim.name} has forgotten its removal`);
  takeDown(site, [victim]);
  await bringUp(site, others);
  await site.demandAll("without the removed member");
  await bringUp(site, [await site.add(site.nodes.indexOf(victim), { isLearner: false })]);
}
