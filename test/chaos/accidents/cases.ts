import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { clusterFlag } from "../../kit/etcd-member.ts";
import { until } from "../../kit/until.ts";
import { wait } from "../clients.ts";
import { overwrite } from "../disks/files.ts";
import { A_WHILE_MS, type Machine, MEGABYTE, type Site } from "./site.ts";
import { damageInPromotion, dataDisksLate, faultInReplacement, founderLosesDisk, founderLosesWrite, growFromFirst } from "./starts.ts";

export type Outcome = "all serve" | "some need an operator" | "no writes" | "a write is lost" | "two clusters";

export interface Aftermath {
  /** These stay switched off while the others are judged. */
  readonly off?: readonly Machine[];
  /** The measured cost of a repair, and its limit. */
  readonly cost?: { readonly amount: number; readonly max: number; readonly unit: string };
}

export interface Accident {
  readonly says: string;
  /** The outcome that Trimast must have while the machines in `Aftermath.off` are still down. */
  readonly expected: Outcome;
  /** After "no writes", this outcome is expected once all machines are back. It defaults to "all serve". */
  readonly expectedWithAll?: Outcome;
  /** Names an accident that members cannot distinguish from this one, and in which etcd loses a write by staying available. */
  readonly excusedBy?: string;
  play(site: Site): Promise<Aftermath>;
}

/** Disks are checked every 5 s. */
const DISK_CHECKED_MS = 6_500;
const BAD_DISK_MS = 12_000;
const STORE_MEGABYTES = 30;
const QUOTA_MEGABYTES = 2;
const STATE_FILES = /^member\/(backend\/.*\.ldb|snap\/.*db)$/;

async function forceLeft(site: Site): Promise<Aftermath> {
  const [forced, ...others] = site.machines;
  forced.flags = clusterFlag([forced]);
  await site.start([forced]);
  await forced.stop("SIGTERM");
  forced.flags = [...forced.flags, "--force-new-cluster"];
  await site.start([forced]);
  await growFromFirst(site);
  // etcd's force drops the entries that it does not know to be committed.
  await wait(A_WHILE_MS);
  await site.stop();
  // When machines start together, the forced one may come up first and then be too busy to respond.
  forced.start();
  await until("the first machine answers", () => forced.call("maintenance/status"));
  forced.signal("SIGSTOP");
  await site.start(others);
  forced.signal("SIGCONT");
  await wait(A_WHILE_MS);
  return {};
}

async function littleRoom(site: Site): Promise<Aftermath> {
  const [, restarted, full] = site.machines;
  full.mountDisk();
  await site.start();
  full.leaveRoom(50);
  await restarted.stop("SIGTERM");
  await wait(DISK_CHECKED_MS);
  await full.stop();
  return { off: [full] };
}

async function copyRuns(site: Site): Promise<Aftermath> {
  const [original, diskless, third] = site.machines;
  await site.start();
  await diskless.stop();
  await site.write(original);
  rmSync(diskless.dataDir, { recursive: true });
  original.signal("SIGSTOP");
  cpSync(original.dataDir, diskless.dataDir, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  original.signal("SIGCONT");
  diskless.start();
  await until("the copy has opened its data", async () => !diskless.isRunning || (await fetch(`${diskless.clientUrl}/version`)).ok);
  await wait(A_WHILE_MS);
  await site.stop([diskless, third]);
  return { off: [diskless] };
}

async function tear(site: Site, role: "leader" | "follower"): Promise<Aftermath> {
  await site.start();
  const [leader, follower, down] = await site.leaderFirst();
  const victim = { leader, follower }[role];
  await down.stop();
  victim.cutWritesAt(MEGABYTE / 2);
  await Promise.all([site.tryWrite(leader, randomBytes(MEGABYTE)), wait(A_WHILE_MS)]);
  await until("the write was cut short", () => /file too large|EFBIG/.test(victim.log));
  await victim.stop();
  return { off: [down] };
}

async function zeroedLastWrite(site: Site): Promise<Aftermath> {
  await site.start();
  const [leader, follower, late] = await site.leaderFirst();
  const value = randomBytes(16_384);
  await late.stop();
  // The first write after an idle period is only in the WAL, not yet in the backend, when the power fails.
  await wait(A_WHILE_MS);
  await site.write(leader, value);
  await site.stop();
  const [path = ""] = follower.files(/\.wal$/);
  const at = readFileSync(path).indexOf(value);
  if (at < 0) throw new Error(`the write is not in ${path}`);
  overwrite(path, (at + value.length / 2) & -4_096, Buffer.alloc(value.length));
  return { off: [leader] };
}

async function logDisksLate(site: Site): Promise<Aftermath> {
  const [, ...late] = site.machines;
  const logOf = ({ disk }: Machine): string => join(disk, "log");
  for (const machine of site.machines) machine.flags = [...machine.flags, "--wal-dir", logOf(machine)];
  await site.start();
  await site.stop();
  for (const machine of late) {
    renameSync(logOf(machine), `${logOf(machine)}.disk`);
    mkdirSync(logOf(machine));
  }
  for (const machine of site.machines) machine.start();
  await until("the starts have ended", () => late.every(({ isRunning }) => !isRunning), 3 * A_WHILE_MS).catch(() => {});
  await site.stop();
  for (const machine of late) {
    rmSync(logOf(machine), { recursive: true, force: true });
    renameSync(`${logOf(machine)}.disk`, logOf(machine));
  }
  return {};
}

/** Returns a stopped follower whose backend is damaged, and whose log no longer begins at the first entry. */
async function damageState(site: Site): Promise<{ readonly leader: Machine; readonly victim: Machine }> {
  for (const machine of site.machines) machine.mountDisk();
  await site.start();
  const [leader, victim] = await site.leaderFirst();
  for (let i = 0; i < STORE_MEGABYTES; i++) await site.write(victim, randomBytes(MEGABYTE));
  await victim.stop("SIGTERM");
  for (const path of victim.files(STATE_FILES)) overwrite(path, 0, randomBytes(8_192));
  return { leader, victim };
}

async function noRoomForRepair(site: Site): Promise<Aftermath> {
  const { leader, victim } = await damageState(site);
  victim.leaveRoom(40);
  const before = await leader.sentMegabytes();
  victim.start();
  await until("the repair has failed", () => !victim.isRunning || victim.log.includes("cannot receive a snapshot"));
  await wait(DISK_CHECKED_MS);
  const amount = Math.round((await leader.sentMegabytes()) - before);
  victim.leaveRoom();
  return { cost: { amount, max: STORE_MEGABYTES, unit: "MB sent in vain" } };
}

async function spoilingDisk(site: Site): Promise<Aftermath> {
  const { victim } = await damageState(site);
  const spoil = (path: string): void => {
    try {
      if (statSync(path).size > MEGABYTE) overwrite(path, MEGABYTE / 2, Buffer.from("bad"));
    } catch {
      // The member has moved or removed the file.
    }
  };
  let amount = 0;
  victim.start();
  for (const endMs = performance.now() + BAD_DISK_MS; performance.now() < endMs; await wait(10)) {
    victim.files(STATE_FILES).forEach(spoil);
    amount = Math.max(amount, readdirSync(join(victim.dataDir, "member")).filter((name) => name.includes(".damaged-")).length);
  }
  return { cost: { amount, max: 2, unit: "damaged copies" } };
}

/** The follower applies the write beyond the quota only after the alarm has been disarmed. */
async function pauseAcrossAlarm(site: Site): Promise<Aftermath> {
  for (const machine of site.machines) machine.flags = [...machine.flags, "--quota-backend-bytes", `${QUOTA_MEGABYTES * MEGABYTE}`];
  await site.start();
  const [leader, paused, other] = await site.leaderFirst();
  const filler = { key: btoa("filler"), value: randomBytes(MEGABYTE / 4).toString("base64") };
  const alarms = async (): Promise<readonly object[]> => (await leader.call("maintenance/alarm", { action: "GET" })).alarms ?? [];
  paused.signal("SIGSTOP");
  await until("the quota is exceeded", async () => {
    await leader.call("kv/put", filler).catch(() => {});
    return (await alarms()).length > 0;
  });
  const { header } = await leader.call("kv/deleterange", { key: filler.key });
  await leader.call("kv/compaction", { revision: header.revision, physical: true });
  for (const machine of [leader, other]) await machine.call("maintenance/defragment");
  for (const alarm of await alarms()) await leader.call("maintenance/alarm", { ...alarm, action: "DEACTIVATE" });
  await site.write(leader);
  paused.signal("SIGCONT");
  await wait(A_WHILE_MS);
  // etcd checks the quota against each member's own database file, which only defragmentation shrinks.
  await paused.call("maintenance/defragment");
  return {};
}

export const ACCIDENTS: Readonly<Record<string, Accident>> = {
  force: { says: "`--force-new-cluster` is left in a unit, and all start together", expected: "all serve", play: forceLeft },
  room: { says: "One disk has 50 MB free, a second member restarts, and the first dies", expected: "all serve", play: littleRoom },
  copy: { says: "A copy of a member's directory runs once on another machine", expected: "all serve", play: copyRuns },
  "torn-follower": {
    says: "One is down, and the follower dies inside a write",
    expected: "all serve",
    play: (site) => tear(site, "follower"),
  },
  "log-disks": { says: "Two start once without the disk of their log", expected: "all serve", play: logDisksLate },
  "repair-room": { says: "A damaged state of 30 MB, and for a while only 40 MB free", expected: "all serve", play: noRoomForRepair },
  "bad-disk": { says: "A damaged state, and for a while the disk spoils each new file", expected: "all serve", play: spoilingDisk },
  "data-disks": {
    says: "All start once without their data disks, and get them back one by one",
    expected: "all serve",
    play: dataDisksLate,
  },
  replacement: { says: "After `member remove` and `member add`, another member dies", expected: "all serve", play: faultInReplacement },
  promotion: {
    says: "One of two voters loses the end of its log during a promotion, and the leader restarts",
    expected: "all serve",
    play: damageInPromotion,
  },
  alarm: {
    says: "A follower is paused while the quota is exceeded, room is made and the alarm is disarmed",
    expected: "all serve",
    play: pauseAcrossAlarm,
  },
  founder: {
    says: "The first member, whose flags name only itself, loses its disk",
    expected: "some need an operator",
    excusedBy: "founder-write",
    play: founderLosesDisk,
  },
  "founder-write": {
    says: "The same, while the only other holder of a write is down",
    expected: "no writes",
    expectedWithAll: "some need an operator",
    play: founderLosesWrite,
  },
  "torn-leader": {
    says: "One is down, and the leader dies inside a write",
    expected: "no writes",
    excusedBy: "zeroed-write",
    play: (site) => tear(site, "leader"),
  },
  "zeroed-write": {
    says: "Two acknowledged a write; one is down, and on the other its end reads as zeroes",
    expected: "no writes",
    play: zeroedLastWrite,
  },
};
