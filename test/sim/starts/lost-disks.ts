import { NONCES_MAX } from "../../../src/store/etcd/member/start/hard-state-file.ts";
import * as damage from "../damage.ts";
import { bringUp, demand, shuffled, takeDown } from "../scene.ts";
import { AS_ROOT } from "../stage.ts";
import { pick } from "../weather.ts";
import type { Node } from "../world.ts";
import { SERVICE_MS_MAX, type Site } from "./site.ts";

/* In these histories, members start with an empty or stale data directory. The real directory is restored at the end. */

/** This is enough time for a handshake, since running peers dial twice a second. */
const GREETED_MS = 1_200;
/** This many restarts exceed the boot history that a Hello frame can carry. */
const RESTART_LOOP = NONCES_MAX + 4;

const without = (site: Site, ...some: readonly Node[]): readonly Node[] => site.nodes.filter((node) => !some.includes(node));

/** The first member of a cluster that grew may have flags that name only itself, as kubeadm leaves them. */
export async function oneDiskLost(site: Site): Promise<void> {
  const { stage, random } = site;
  const victim = random.chance(2, 3) ? (site.nodes[0] as Node) : pick(random, site.nodes);
  const others = without(site, victim);
  const { unit } = victim;
  if (random.chance(1, 3)) victim.unit = site.anyUnit(victim);
  // Such flags would bootstrap an unrelated cluster with another ID, which the peers have no reason to stop.
  if (victim.unit.members.length === 1 && site.world.founders.length > 1) victim.unit = unit;
  site.unmount([victim]);
  await site.restart(victim);
  await stage.sleep(GREETED_MS);
  demand(!(await site.writesWithin(victim, 2_000)), `${victim.name} takes writes as a second cluster`);
  const restarted = pick(random, others);
  await site.restart(restarted);
  await site.demandService(restarted, "beside a member without its disk");
  takeDown(site, others, "power");
  await site.restart(victim);
  demand(!(await site.writesWithin(victim, 2_000)), `${victim.name} takes writes as a second cluster when its peers are away`);
  await bringUp(site, others);
  await stage.sleep(random.below(3_000));
  victim.unit = unit;
  await site.mount(victim);
}

/** After a power failure, some members start without their disks, with arbitrary flags. They may bootstrap and accept writes. */
export async function disksNotMounted(site: Site): Promise<void> {
  const { stage, random } = site;
  const units = new Map(site.nodes.map((node) => [node, node.unit]));
  const empty = shuffled(random, site.nodes).slice(random.chance(1, 2) ? 0 : random.below(site.nodes.length));
  const flags = pick(random, ["as they are", "as they are", "any", "all new"]);
  for (const node of site.nodes) {
    if (flags === "any") node.unit = site.anyUnit(node);
    if (flags === "all new") node.unit = { members: site.nodes.map(({ name }) => name), initialState: "new" };
  }
  takeDown(site, site.nodes, "power");
  site.unmount(empty);
  await bringUp(site, empty);
  await stage.sleep(GREETED_MS);
  if (random.chance(1, 2)) await site.write(pick(random, empty));
  const looping = pick(random, empty);
  for (let times = pick(random, [0, 1, 3, RESTART_LOOP]); times > 0; times--) await site.restart(looping);
  for (const node of shuffled(random, site.nodes)) {
    await (empty.includes(node) ? site.mount(node) : bringUp(site, [node]));
    await stage.sleep(random.below(4_000));
  }
  for (const [node, unit] of units) node.unit = unit;
}

/** A second bootstrap accepts a write before it meets the first cluster. Both must report the split, and keep running across restarts. */
export async function foundedTwice(site: Site): Promise<void> {
  const { stage, random, world } = site;
  const empty = site.nodes.slice(0, world.founders.length);
  // A replaced founder has the initial state "existing", so it would not bootstrap.
  if (empty.some(({ unit }) => unit.initialState === "existing")) return;
  const [first] = empty as [Node];
  takeDown(site, site.nodes);
  site.unmount(empty);
  await bringUp(site, empty);
  for (const node of empty) demand(await site.writesWithin(node, SERVICE_MS_MAX), "empty founders do not serve");
  await stage.sleep(GREETED_MS);
  const witness = site.nodes.at(-1) as Node;
  await (empty.includes(witness) ? site.mount(witness) : bringUp(site, without(site, first)));
  const reportsSplit = ({ guard }: Node): boolean =>
    guard?.replacementDetector.rivalClusters.recent.some(({ kind }) => kind === "founding") === true;
  demand(await stage.waitFor(SERVICE_MS_MAX, () => reportsSplit(witness)), `${witness.name} does not report the split`);
  demand(await stage.waitFor(SERVICE_MS_MAX, () => reportsSplit(first)), "the second founding does not report the split");
  demand(await site.writesWithin(first, SERVICE_MS_MAX), "the second founding has taken a write, and does not go on");
  for (let times = 0; times < RESTART_LOOP; times++) {
    await site.restart(first);
    await stage.sleep(GREETED_MS / 2);
  }
  // The second cluster removes its missing member. That must not affect the real member, which has the same ID.
  await stage.ask(first, (api) => api.memberRemove(AS_ROOT, witness.id));
  await site.restart(witness);
  await stage.sleep(3 * GREETED_MS);
  for (const node of shuffled(random, empty)) if (node !== witness) await site.mount(node);
}

/** A bare majority commits a write. One of its members reverts to a stale copy, and only the others (the witnesses) saw a later boot. */
async function revert(site: Site, between: (witnesses: readonly Node[], victim: Node) => Promise<void> = async () => {}) {
  const [victim, ...others] = shuffled(site.random, site.nodes) as [Node, ...Node[]];
  const late = others.splice(0, others.length / 2);
  takeDown(site, [victim, ...late]);
  const copy = damage.copyOf(victim);
  await bringUp(site, [victim]);
  await between(others, victim);
  await site.demandAll("with a bare majority");
  site.unmount([victim], copy);
  await site.restart(victim);
  await site.stage.sleep(GREETED_MS);
  return { victim, witnesses: others, late };
}

export async function copyOutlivesWitness(site: Site): Promise<void> {
  const { victim, witnesses, late } = await revert(site);
  takeDown(site, witnesses);
  await bringUp(site, late);
  await site.restart(victim);
  demand(!(await site.writesWithin(late[0] as Node, 4_000)), `an old copy of ${victim.name} is part of a quorum`);
  await bringUp(site, witnesses);
  await site.mount(victim);
}

/**
 * The stale copy does not recognize the witnesses' tag, as in data from before tags, and they have restarted too often for it to know
 * them by their nonces. The copy therefore does not persist their rejection, but must still stay out of the quorum.
 */
export async function copyInRestartLoop(site: Site): Promise<void> {
  const { victim, witnesses, late } = await revert(site, async (some, copied) => {
    copied.ignoresDirectoryTags = true;
    for (const witness of some) for (let times = 0; times < RESTART_LOOP; times++) await site.restart(witness);
  });
  for (let times = 0; times < RESTART_LOOP; times++) await site.restart(victim);
  demand(!(await site.writesWithin(witnesses[0] as Node, 2_000)), `an old copy of ${victim.name} is part of a quorum`);
  victim.ignoresDirectoryTags = false;
  await site.mount(victim);
  await bringUp(site, late);
}

/** The only witness has joined after the copy was made. It must stop the copy before a member returns that has seen no later start. */
export async function copyMeetsNewMember(site: Site): Promise<void> {
  const [victim, replaced, ...others] = shuffled(site.random, site.nodes) as [Node, Node, ...Node[]];
  const copy = damage.copyOf(victim);
  await site.remove(replaced);
  const witness = await site.add(site.nodes.indexOf(replaced), { isLearner: false });
  await bringUp(site, [witness]);
  await site.demandAll("with the new member");
  takeDown(site, others);
  for (let times = 0; times < 2; times++) await site.restart(victim);
  await site.stage.sleep(GREETED_MS);
  site.unmount([victim], copy);
  await site.restart(victim);
  await site.stage.sleep(GREETED_MS);
  takeDown(site, [witness]);
  await site.restart(victim);
  demand(victim.member === undefined, `an old copy of ${victim.name} runs, though a member has refused it`);
  await site.mount(victim);
  await bringUp(site, [witness, ...others]);
}
