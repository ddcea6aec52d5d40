import * as damage from "../damage.ts";
import { isReplaced, replacedMarkOf } from "../endings.ts";
import { bringUp, demand, shuffled, takeDown } from "../scene.ts";
import { AS_ROOT } from "../stage.ts";
import { pick } from "../weather.ts";
import type { Node } from "../world.ts";
import { leaderFirst } from "./members.ts";
import { SERVICE_MS_MAX, type Site } from "./site.ts";

/** Restarts the node with --force-new-cluster. The flag acts only once, so the marker of an earlier use is deleted first. */
export async function force(site: Site, node: Node): Promise<void> {
  takeDown(site, [node]);
  node.disk.place("forced", undefined);
  node.isForced = true;
  await site.restart(node);
}

/** Force must be rejected if this member and the running peers form a majority, whether or not they have a leader. */
export async function forceBesideQuorum(site: Site): Promise<void> {
  const { random } = site;
  const [forced, ...others] = shuffled(random, site.nodes) as [Node, ...Node[]];
  const down = others.slice(0, random.below(others.length / 2 + 1));
  takeDown(site, down);
  site.mayBeRefused.add(forced);
  await force(site, forced);
  demand(forced.member === undefined, `${forced.name} was forced beside a quorum`);
  takeDown(site, [forced]);
  forced.isForced = false;
  await bringUp(site, [forced, ...down]);
}

/** Half of the voters lose entries while a voter is added that has never started. No leader can be elected, so force must act. */
export async function forceDuringChange(site: Site): Promise<"ended"> {
  const { stage, random } = site;
  await site.remove(pick(random, site.nodes));
  await site.demandAll("with an even number of voters");
  const [leader, ...followers] = await leaderFirst(site);
  const damaged = followers.slice(0, (followers.length + 1) / 2);
  await site.write(leader);
  takeDown(site, damaged);
  await stage.ask(leader, (api) => api.memberAdd(AS_ROOT, { peerUrls: ["http://m8:2380"], isLearner: false }));
  takeDown(site, [leader]);
  for (const node of damaged) damage.cutLastBatch(node, { random, isClean: false });
  await bringUp(site, [leader, ...damaged]);
  if (await site.writesWithin(leader, 5_000)) return "ended";
  for (const node of site.nodes) site.mayBeRefused.add(node);
  await force(site, leader);
  await site.demandService(leader, "though no leader could be elected, and it was forced");
  return "ended";
}

/**
 * The old majority returns after a member was forced. It must stop, and refuse later starts too. The operator then reverts to the old
 * cluster by overruling the replacement on one member.
 */
export async function forcedWhileAllAreDown(site: Site): Promise<void> {
  const { stage, random } = site;
  const [forced, ...old] = shuffled(random, site.nodes) as [Node, Node, ...Node[]];
  const { isForced } = forced;
  takeDown(site, site.nodes);
  site.branch(forced);
  await force(site, forced);
  demand(await site.writesWithin(forced, SERVICE_MS_MAX), `${forced.name} does not go on alone`);
  await stage.sleep(1_000);
  for (const node of old) site.mayBeRefused.add(node);
  await bringUp(site, old);
  demand(await stage.waitFor(SERVICE_MS_MAX, () => old.every(isReplaced)), "old members go on beside the forced one");
  takeDown(site, [forced]);
  for (const node of old) await site.restart(node);
  demand(!(await site.writesWithin(old[0], 2_000)), "old members go on while the forced one is away");
  takeDown(site, [old[0]]);
  const mark = replacedMarkOf(old[0]) as string;
  old[0].disk.place(mark.replace("replaced", "overruled"), Uint8Array.of(10));
  await bringUp(site, [old[0]]);
  for (const node of old) await site.demandService(node, "after the verdict was overruled");
  forced.isForced = isForced;
  await site.mount(forced);
}

/**
 * In a recovery drill, an isolated member is forced while the others keep their quorum. They must keep serving after the partition heals,
 * and after a power failure.
 */
export async function forcedCopyMeetsCluster(site: Site): Promise<void> {
  const { stage, random, world } = site;
  const [forced, ...others] = shuffled(random, site.nodes) as [Node, Node, ...Node[]];
  const { isForced } = forced;
  site.cutOff(forced, others);
  site.branch(forced);
  await force(site, forced);
  demand(await site.writesWithin(forced, SERVICE_MS_MAX), `${forced.name} does not go on alone`);
  world.net.heal();
  const knowsOfIt = ({ disk }: Node): boolean => disk.paths().some((path) => path.startsWith("overruled-"));
  await stage.sleep(8_000);
  demand(others.every(knowsOfIt), "the cluster does not hear of its forced copy");
  takeDown(site, others, "power");
  await bringUp(site, others);
  await site.demandService(others[0], "beside a forced copy");
  forced.isForced = isForced;
  await site.mount(forced);
}
