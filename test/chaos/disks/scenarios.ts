import { join } from "node:path";
import { awakeMs } from "../../kit/until.ts";
import type { Cluster } from "./cluster.ts";
import { changedFiles, chooseFile, dataDigests, HARMS, harmFile, kindOf, makeUnreadable } from "./files.ts";
import { ask, soon } from "./ledger.ts";
import { pick } from "./steps.ts";
import { type Subject, waitFor } from "./subject.ts";

/** Injects a fault into `victim` while all other members are healthy, and returns when it has recovered. */
export type Scenario = (cluster: Cluster, victim: Subject) => Promise<void>;

/** This exceeds the three unfinished starts after which earlier releases discarded the database. */
const KILLED_STARTS_MAX = 6;
const KILLED_SNAPSHOTS_MAX = 4;
const KILLED_REPAIRS_MAX = 3;
/** This many bursts fill a log segment, so that the next one is prepared and an old one is retired. */
const BURSTS_MAX = 4;

const EXPOSED_WRITES = 5;
/** This covers a start and a few election timeouts. */
const ELECTION_CHANCE_MS = 2_500;

const STOPS = { "stopped cleanly": "SIGTERM", killed: "SIGKILL" } as const;
const CONDITIONS = ["stopped cleanly", "killed", "running"] as const;
const stopSomehow = (cluster: Cluster, member: Subject): Promise<void> => member.stop(pick(cluster.campaign.random, Object.values(STOPS)));

/** The victim's first start is interrupted while the others bootstrap the cluster. */
export const founding: Scenario = async (cluster, victim) => {
  const others = cluster.members.filter((member) => member !== victim);
  for (const member of others) cluster.start(member);
  await cluster.revive(victim, "founding", KILLED_STARTS_MAX);
  for (const member of others) await cluster.revive(member, undefined);
  await cluster.ledger.burst();
};

const killedStarts: Scenario = async (cluster, victim) => {
  await stopSomehow(cluster, victim);
  await cluster.revive(victim, "start", 1 + cluster.campaign.random.below(KILLED_STARTS_MAX));
};

const killedUnderLoad: Scenario = async (cluster, victim) => {
  const bursts = cluster.aim(victim, "load") ? BURSTS_MAX : 1;
  for (let burst = 0; burst < bursts && victim.isRunning; burst++) await cluster.ledger.burst();
  await cluster.revive(victim, "start", 2);
};

const killedDefragmenting: Scenario = async (cluster, victim) => {
  cluster.aim(victim, "defragment");
  await ask(victim.endpoint, (api) => api.defragment(soon()));
  await cluster.revive(victim, "start", 2);
};

/** Stops the member, and returns when the leader has cut the entries that it lacks. */
async function leaveBehind(cluster: Cluster, member: Subject): Promise<Subject> {
  await stopSomehow(cluster, member);
  const leader = await cluster.leader();
  leader.plan(undefined);
  await cluster.ledger.burst();
  await waitFor("the leader writes a checkpoint", () => !leader.isRunning || leader.reached.has("checkpoint: write-batch backend/gen-N"));
  return leader;
}

const killedReceiving: Scenario = async (cluster, victim) => {
  await leaveBehind(cluster, victim);
  await cluster.revive(victim, "snapshot", KILLED_SNAPSHOTS_MAX);
};

const killedSending: Scenario = async (cluster, victim) => {
  const leader = await leaveBehind(cluster, victim);
  cluster.aim(leader, "send");
  await cluster.revive(victim, "snapshot");
  await cluster.revive(leader, undefined);
};

/** Corrupts one file on each member of a minority. */
const damaged: Scenario = async (cluster, victim) => {
  const { members, campaign } = cluster;
  const others = members.filter((member) => member !== victim);
  const victims = members.length >= 5 && campaign.random.chance(1, 2) ? [victim, pick(campaign.random, others)] : [victim];
  for (const member of victims) await damage(cluster, member, pick(campaign.random, CONDITIONS));
  await Promise.all(victims.map((member) => cluster.revive(member, "repair", campaign.random.below(KILLED_REPAIRS_MAX + 1))));
  for (const member of victims) member.hasSetAside = false;
};

/**
 * The victim and the leader alone acknowledge some writes. Then the victim is damaged and the leader dies, and the members that lack those
 * writes return first: they must not elect a leader with the victim's vote. It stops cleanly, because after a kill a lost end of its log
 * cannot always be told from a torn write.
 */
const damagedBeforeElection: Scenario = async (cluster, chosen) => {
  const leader = await cluster.leader();
  const followers = cluster.members.filter((member) => member !== leader);
  const victim = chosen === leader ? pick(cluster.campaign.random, followers) : chosen;
  const late = followers.filter((member) => member !== victim).slice(0, followers.length / 2);
  await Promise.all(late.map((member) => member.stop("SIGKILL")));
  const goal = cluster.ledger.acknowledged + EXPOSED_WRITES;
  await waitFor("a bare majority takes writes", () => cluster.ledger.acknowledged >= goal);
  const informed = cluster.members.filter((member) => member !== victim && !late.includes(member));
  await Promise.all(informed.map((member) => member.stop("SIGKILL")));
  await damage(cluster, victim, "stopped cleanly");
  for (const member of [victim, ...late]) cluster.start(member);
  const endMs = awakeMs() + ELECTION_CHANCE_MS;
  await waitFor("the chance of an election passes", async () => awakeMs() > endMs || (await victim.serves()));
  for (const member of informed) cluster.start(member);
  await Promise.all(cluster.members.map((member) => cluster.revive(member, member === victim ? "repair" : undefined)));
  victim.hasSetAside = false;
};

/** Leaves the member stopped. */
async function damage(cluster: Cluster, member: Subject, condition: (typeof CONDITIONS)[number]): Promise<void> {
  const { random, fault } = cluster.campaign;
  const harm = pick(random, HARMS);
  if (condition !== "running") await member.stop(STOPS[condition]);
  const file = chooseFile(member.directory, random);
  const place = harmFile(join(member.directory, file), harm, random);
  if (place !== undefined) {
    member.note(`${harm}: ${file} ${place}`);
    fault(`${harm}, ${condition}`, `${member.name} ${kindOf(file)} ${place}`);
  }
  if (condition === "running") await useAndStop(cluster, member);
}

/** Lets a running member hit the fault, then stops it. Only a start reads every file, so without one the fault could stay undetected. */
async function useAndStop(cluster: Cluster, member: Subject): Promise<void> {
  await ask(member.endpoint, (api) => api.hashKv(soon(), 0));
  if (cluster.campaign.random.chance(1, 2)) await cluster.ledger.burst();
  await stopSomehow(cluster, member);
}

/** With an unreadable file, a member must either start without it or exit without changing data. The file's mode is then restored. */
const unreadable: Scenario = async (cluster, victim) => {
  const { random, fault } = cluster.campaign;
  const condition = pick(random, CONDITIONS);
  if (condition !== "running") await victim.stop(STOPS[condition]);
  const file = chooseFile(victim.directory, random);
  const before = condition === "running" ? undefined : dataDigests(victim.directory);
  const putRight = makeUnreadable(join(victim.directory, file));
  if (putRight === undefined) return cluster.revive(victim, undefined);
  victim.note(`unreadable: ${file}`);
  fault(`unreadable file, ${condition}`, `${victim.name} ${kindOf(file)}`);
  if (before === undefined) await useAndStop(cluster, victim);
  else {
    cluster.start(victim);
    await cluster.settle(victim);
  }
  putRight();
  if (victim.state.kind === "exited" && before !== undefined) {
    const changed = changedFiles(before, dataDigests(victim.directory));
    if (changed.length > 0) throw victim.violation(`could not read ${file}, and changed ${changed.join(", ")}`);
    if (!victim.lastLines().includes(file)) throw victim.violation(`could not read ${file}, and does not name it`);
  }
  if (!victim.isRunning) cluster.start(victim);
  await cluster.revive(victim, undefined);
};

export const CLUSTER_SCENARIOS = {
  killedStarts,
  killedUnderLoad,
  killedDefragmenting,
  killedReceiving,
  killedSending,
  damaged,
  damagedBeforeElection,
  unreadable,
};
