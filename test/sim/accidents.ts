import { MEMBER_LIMITS } from "../../src/store/etcd/member/index.ts";
import * as damage from "./damage.ts";
import { bringUp, demand, type Scene, shuffled, takeDown } from "./scene.ts";
import { pick } from "./weather.ts";
import { damagedStates, type Node } from "./world.ts";

/*
 * Multi-step faults that independent random faults would hardly ever produce. Each removes its cause before it returns. The cluster must
 * then elect a leader and repair all members without operator intervention.
 */

const MEGABYTE = 1024 * 1024;
/** The value spans more than one page, but fits in the smallest quota. */
const LARGE_VALUE_BYTES = 4_500;
const DISKS_SEEN_MS = 2 * MEMBER_LIMITS.FREE_DISK_CHECK_MS + 1_000;
const FAILING_REPAIR_MS = 8_000;
/** The number of attempts allowed within FAILING_REPAIR_MS. Without backoff there would be about forty. */
const REPAIR_TRIES_MAX = 8;

/** Kills the nodes inside the write of one large entry. */
async function tear(scene: Scene, nodes: readonly Node[]): Promise<void> {
  const { stage, clients, leader } = scene;
  for (const node of nodes) {
    stage.gone.add(node);
    node.doom = { calls: 0, how: "tear" };
  }
  stage.spawn(async () => void (await clients.write(leader, "k0", LARGE_VALUE_BYTES)));
  await stage.sleep(100);
  takeDown(scene, nodes);
}

async function tornFollower(scene: Scene): Promise<void> {
  const { stage, random, follower, minority } = scene;
  takeDown(scene, minority);
  await tear(scene, [follower]);
  await stage.sleep(random.below(3_000));
  await bringUp(scene, [follower]);
  await scene.demandService(follower, "after a kill inside a write, though the former leader runs");
  await bringUp(scene, minority);
}

/** Tears a write on every voter, and restarts them over slow links to provoke split votes. */
async function tornEverywhere(scene: Scene): Promise<void> {
  const { world, random, majority, minority, follower } = scene;
  const voters = [...majority, ...minority];
  await tear(scene, voters);
  const delayMs = random.below(100);
  for (const from of voters) for (const to of voters) world.net.shape(from.name, to.name, { delayMs });
  await bringUp(scene, voters);
  await scene.demandService(follower, "after all were killed inside a write");
  world.net.heal();
}

async function logsNotMounted(scene: Scene): Promise<void> {
  const { stage, random } = scene;
  const { nodes } = stage;
  takeDown(scene, nodes, "power");
  const copies = new Map(
    shuffled(random, nodes)
      .slice(random.below(nodes.length))
      .map((node) => [node, damage.copyOf(node)]),
  );
  for (const node of copies.keys()) {
    node.hasLogDisk = true;
    node.disk.place("wal", undefined);
  }
  await bringUp(scene, nodes);
  await stage.sleep(500 + random.below(2_000));
  takeDown(scene, nodes);
  for (const [{ disk }, { files }] of copies) {
    disk.place("wal", undefined);
    for (const [path, bytes] of files) if (path.startsWith("wal/")) disk.place(path, bytes);
  }
  await bringUp(scene, nodes);
}

/** Starts a copy of a member's data on another machine, while the original is up or down. Restarts force new peer handshakes. */
async function copyRuns(scene: Scene): Promise<void> {
  const { stage, world, random } = scene;
  const [original, other] = shuffled(random, stage.nodes) as [Node, Node];
  const copy = world.addDouble(original);
  stage.gone.add(copy);
  damage.putBack(copy, damage.copyOf(original));
  if (random.chance(1, 3)) takeDown(scene, [original]);
  void world.start(copy);
  await stage.sleep(200 + random.below(1_000));
  if (random.chance(1, 2)) world.crash(other, "kill");
  await stage.sleep(random.below(2_000));
  demand(!copy.member?.status.leader, `a copy of ${original.name} takes part`);
  world.crash(copy, "kill");
  takeDown(scene, [other]);
  await bringUp(scene, [original, other]);
}

async function unevenRoom(scene: Scene): Promise<void> {
  const { stage, random, majority, minority } = scene;
  const [full, away, ...rest] = shuffled(random, [...majority, ...minority]) as [Node, Node, ...Node[]];
  const leave = ({ disk }: Node, megabytes: number): void => disk.limitTo(disk.files.usedBytes() + megabytes * MEGABYTE);
  const isAlarmed = (): boolean => stage.nodes.some(({ member }) => member?.mvcc.alarms().length);
  if (isAlarmed()) return;
  leave(full, 50);
  takeDown(scene, [away]);
  demand(!(await stage.waitFor(DISKS_SEEN_MS / 2, isAlarmed)), "writes are refused, though only one disk is known to be full");
  await bringUp(scene, [away]);
  for (const node of rest) leave(node, 10 + random.below(50));
  const hasRaised = (): boolean => full.member?.mvcc.alarms().some(({ memberId }) => memberId === full.id) === true;
  demand(await stage.waitFor(DISKS_SEEN_MS, hasRaised), "writes go on, though most disks are full");
  takeDown(scene, [full]);
  for (const node of rest) node.disk.heal();
  await stage.sleep(500);
  demand(await stage.waitFor(DISKS_SEEN_MS, () => !isAlarmed()), "writes are refused, though a majority has room again");
  full.disk.heal();
  await bringUp(scene, [full]);
}

async function loseState({ member, store, faults }: Node): Promise<void> {
  await member?.checkpointNow();
  for (const key of store.pairs.keys()) faults.damagedKeys.add(key);
  const readAll = async () => {
    for await (const _ of member?.backend.scan({ from: "", to: "\u0100" }) ?? []);
  };
  await readAll().catch(() => {});
}

async function noRoomForRepair({ stage, leader, follower }: Scene): Promise<void> {
  const sent = (): number => leader.member?.counters.snapshotsSent ?? 0;
  const before = sent();
  // The simulated state takes no room on the simulated disk.
  follower.disk.freeBytes = () => 1;
  await loseState(follower);
  await stage.sleep(FAILING_REPAIR_MS);
  demand(sent() - before <= REPAIR_TRIES_MAX, `${sent() - before} snapshots were sent to a member without room`);
  Reflect.deleteProperty(follower.disk, "freeBytes");
}

async function spoilingDisk({ stage, follower }: Scene): Promise<void> {
  const lost = (): number => follower.member?.counters.statesLost ?? 0;
  const before = lost();
  follower.faults.spoilsNewStates = true;
  await loseState(follower);
  demand(!(await stage.waitFor(FAILING_REPAIR_MS, () => damagedStates(follower).length > 2)), "more than two damaged states are kept");
  demand(lost() - before <= REPAIR_TRIES_MAX, `${lost() - before} repairs in a row`);
  follower.faults.spoilsNewStates = false;
}

/** The follower's disk forgets a write without a trace. The leader tells it so, and dies before it has sent the entry again. */
async function silentLoss(scene: Scene): Promise<void> {
  const { stage, world, clients, leader, follower, majority, minority } = scene;
  const holders = majority.filter((node) => node !== follower);
  takeDown(scene, minority);
  const copy = damage.copyOf(follower);
  await clients.write(leader, "k0");
  takeDown(scene, [follower]);
  damage.putBack(follower, copy);
  const isTold = new Promise<void>((resolve) => {
    world.record.onStep = (id, events) => {
      if (id === follower.id && events.some((event) => event.kind === "receive" && event.message.kind === "heartbeat")) resolve();
    };
  });
  await bringUp(scene, [follower]);
  await isTold;
  world.record.onStep = undefined;
  takeDown(scene, holders);
  await bringUp(scene, minority);
  await stage.sleep(2_000);
  await bringUp(scene, holders);
}

/** Truncates a voter's WAL during a demotion, so the lost batch may contain the demotion itself. */
async function damageInDemotion(scene: Scene): Promise<void> {
  const { stage, operator, random, leader, majority, minority } = scene;
  if ((leader.member?.versions.cluster ?? 0) < 2) return;
  const voters = [...majority, ...minority];
  const victim = pick(random, voters);
  const demotion = operator.demote(pick(random, voters));
  await stage.sleep(random.below(15));
  takeDown(scene, [victim]);
  damage.cutLastBatch(victim, { random, isClean: false });
  await bringUp(scene, [victim]);
  await demotion;
}

export const ACCIDENTS = {
  damageInDemotion,
  tornFollower,
  tornEverywhere,
  logsNotMounted,
  copyRuns,
  unevenRoom,
  noRoomForRepair,
  spoilingDisk,
  silentLoss,
};
