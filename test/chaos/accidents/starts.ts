import { mkdirSync, renameSync, rmSync, truncateSync } from "node:fs";
import { clusterFlag } from "../../kit/etcd-member.ts";
import { until } from "../../kit/until.ts";
import { wait } from "../clients.ts";
import type { Aftermath } from "./cases.ts";
import { A_WHILE_MS, type Machine, type Site } from "./site.ts";

/* These accidents happen during start-up or a membership change. */

const EXISTING = ["--initial-cluster-state", "existing"];
/** A log of this size keeps only its header and the beginning of its first batch. */
const SHORTENED_LOG_BYTES = 6_144;

/** Returns the new member's ID. It retries, because etcd refuses to add a member in the first seconds after peers connect. */
async function add(at: Machine, joiner: Machine, isLearner = false): Promise<string> {
  const request = { peerURLs: [joiner.peerUrl], isLearner };
  return (await until(`${joiner.name} is added`, () => at.call("cluster/member/add", request))).member.ID;
}

/** The first machine's flags name only itself, as kubeadm leaves them. It must be running. */
export async function growFromFirst(site: Site): Promise<void> {
  const [first, ...others] = site.machines;
  for (const [at, joiner] of others.entries()) {
    await add(first, joiner);
    joiner.flags = [...clusterFlag(site.machines.slice(0, at + 2)), ...EXISTING];
    await site.start([joiner]);
  }
}

async function foundAloneAndGrow(site: Site): Promise<void> {
  const [first] = site.machines;
  first.flags = clusterFlag([first]);
  await site.start([first]);
  await growFromFirst(site);
}

/** Starts the member without its data, and waits until it has exited or has run long enough for its peers to connect. */
async function startEmpty(machine: Machine): Promise<void> {
  rmSync(machine.dataDir, { recursive: true });
  machine.start();
  await until(`${machine.name} has started`, async () => !machine.isRunning || machine.call("maintenance/status"));
  await wait(A_WHILE_MS);
}

export async function founderLosesDisk(site: Site): Promise<Aftermath> {
  const [first, second, third] = site.machines;
  await foundAloneAndGrow(site);
  await first.stop();
  await site.write(second);
  await startEmpty(first);
  await third.stop("SIGTERM");
  return {};
}

export async function founderLosesWrite(site: Site): Promise<Aftermath> {
  const [first, holder, late] = site.machines;
  await foundAloneAndGrow(site);
  await wait(A_WHILE_MS);
  await late.stop();
  await site.write(first);
  await site.stop();
  late.start();
  await until("the late member runs", async () => (await fetch(`${late.peerUrl}/version`)).status > 0);
  await startEmpty(first);
  return { off: [holder] };
}

/** The members bootstrap an empty cluster, which gets no writes. Then each is restarted in turn with its real disk. */
export async function dataDisksLate(site: Site): Promise<Aftermath> {
  await site.start();
  await site.stop();
  for (const { dataDir } of site.machines) {
    renameSync(dataDir, `${dataDir}.disk`);
    mkdirSync(dataDir, { mode: 0o700 });
  }
  for (const machine of site.machines) machine.start();
  await site.leaderFirst();
  for (const machine of site.machines) {
    await machine.stop("SIGTERM");
    rmSync(machine.dataDir, { recursive: true });
    renameSync(`${machine.dataDir}.disk`, machine.dataDir);
    machine.start();
    await wait(A_WHILE_MS);
  }
  return {};
}

export async function faultInReplacement(site: Site): Promise<Aftermath> {
  const [first, second, replaced] = site.machines;
  await site.start();
  const { header } = await replaced.call("maintenance/status");
  await replaced.stop();
  rmSync(replaced.dataDir, { recursive: true });
  await until("the member is removed", () => first.call("cluster/member/remove", { ID: header.member_id }));
  await add(first, replaced);
  await site.write(first);
  await second.stop();
  replaced.flags = [...replaced.flags, ...EXISTING];
  return { off: [second] };
}

export async function damageInPromotion(site: Site): Promise<Aftermath> {
  const [first, second, learner] = site.machines;
  // The leader must take the promotion before it notices that it is alone.
  const slow = ["--election-timeout", "3000"];
  for (const machine of [first, second]) machine.flags = [...clusterFlag([first, second]), ...slow];
  await site.start([first, second]);
  const id = await add(first, learner, true);
  learner.flags = [...learner.flags, ...EXISTING, ...slow];
  learner.start();
  await until(
    "the learner has the data",
    async () => (await learner.call("kv/range", { key: site.acknowledged.at(-1), serializable: true })).kvs,
  );
  await wait(A_WHILE_MS);
  const { header, leader: leaderId } = await first.call("maintenance/status");
  const [leader, follower] = header.member_id === leaderId ? [first, second] : [second, first];
  await follower.stop();
  // The call times out, because there is no quorum.
  await leader.call("cluster/member/promote", { ID: id }).catch(() => {});
  await leader.stop();
  truncateSync(
    follower
      .files(/\.wal$/)
      .toSorted()
      .at(-1) as string,
    SHORTENED_LOG_BYTES,
  );
  return {};
}
