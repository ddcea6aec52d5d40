import * as damage from "./damage.ts";
import { bringUp, demand, type Scene, takeDown } from "./scene.ts";
import type { Node } from "./world.ts";

/* These faults end a run, because they leave either a new cluster or one that cannot elect a leader. */

const WAIT_MS_MAX = 10_000;

/** Returns the marker file which says that the node's cluster was replaced. Overruled markers stay on disk, and are ignored. */
export function replacedMarkOf({ disk }: Node): string | undefined {
  const paths = disk.paths();
  return paths.find((path) => path.startsWith("replaced-") && !paths.includes(path.replace("replaced", "overruled")));
}
export const isReplaced = (node: Node): boolean => node.member === undefined && replacedMarkOf(node) !== undefined;

/**
 * Every member that holds a write loses its WAL tail. Unless a backend has the write, no leader may be elected, and every member must
 * report why.
 */
async function damagedMajority(scene: Scene): Promise<void> {
  const { stage, clients, random, leader, majority, minority } = scene;
  const voters = [...majority, ...minority];
  takeDown(scene, minority);
  await clients.write(leader, "last");
  takeDown(scene, majority);
  for (const node of majority) damage.cutLastBatch(node, { random, isClean: false });
  await bringUp(scene, voters);
  const isNamed = ({ member }: Node): boolean => member?.quorum.deadlock?.silent.length === 0;
  demand(await stage.waitFor(WAIT_MS_MAX, () => stage.leader !== undefined || voters.every(isNamed)), "no leader, and no reason is named");
}

/** Stops all members right after a write, and restarts one with --force-new-cluster. It must still have that write. */
async function forceSurvivor(scene: Scene): Promise<Node | undefined> {
  const { stage, world, clients, operator, random, leader } = scene;
  if (!(await clients.write(leader, "last"))) return undefined;
  const { lastIndex } = leader.member?.raft.status() ?? {};
  const survivor = operator.voters.find((node) => leader.member?.raft.progress().get(node.id)?.match === lastIndex);
  const revision = leader.member?.mvcc.revision() ?? 0;
  if (survivor === undefined) return undefined;
  takeDown(scene, world.nodes);
  Object.assign(survivor, { isForced: true, doom: { calls: random.below(90), how: "kill" } });
  await bringUp(scene, [survivor]);
  await stage.waitFor(WAIT_MS_MAX, () => survivor.member !== undefined);
  survivor.doom = undefined;
  demand((survivor.member?.mvcc.revision() ?? 0) >= revision, `${survivor.name} went on alone without revision ${revision}`);
  return survivor;
}

async function forcedNewCluster(scene: Scene): Promise<void> {
  const survivor = await forceSurvivor(scene);
  if (survivor === undefined) return;
  survivor.isForced = false;
  scene.world.crash(survivor, "power");
  await scene.demandService(survivor, "alone");
}

/**
 * Leaves --force-new-cluster in the survivor's service unit while the cluster grows again. Then all members restart, along with one of the
 * old cluster. The survivor's backend may be corrupted as well.
 */
async function forceLeftInUnit(scene: Scene): Promise<void> {
  const { stage, world, operator, random, leader: old } = scene;
  const survivor = await forceSurvivor(scene);
  if (survivor === undefined) return;
  await operator.addVoter();
  await operator.addVoter();
  const { nodes } = stage;
  for (const node of nodes) await scene.demandService(node, "in the forced cluster");
  takeDown(scene, nodes, "power");
  if (random.chance(1, 2)) damage.damageDatabase(survivor, { random, isClean: false });
  void world.start(old);
  await bringUp(scene, [survivor]);
  const isLinked = (): boolean => old.member?.peers.views().some(({ up }) => up) === true;
  demand(!(await stage.waitFor(1_000, isLinked)), `${old.name} of the old cluster is linked to the forced one`);
  await bringUp(scene, nodes);
  for (const node of nodes) await scene.demandService(node, "after a start with the flag");
  demand(survivor.member?.state.members.list().length === nodes.length, `${survivor.name} was forced a second time`);
  // Without a state, the old member could be a new one that its peer does not know yet. It must wait without serving.
  if (old.member?.state.appliedIndex === 0)
    demand(!isLinked() && old.member.outOfService !== undefined, `${old.name} serves without a state`);
  else demand(await stage.waitFor(WAIT_MS_MAX, () => isReplaced(old)), `${old.name} does not know that it was replaced`);
}

export const ENDINGS = { damagedMajority, forcedNewCluster, forceLeftInUnit };
