import { match, ok } from "node:assert";
import { execFile } from "node:child_process";
import { cpSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { clusterFlag } from "../../kit/etcd-member.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { TRIMAST } from "../accidents/run.ts";
import type { Machine } from "../accidents/site.ts";
import { addMember, changeMember } from "./members.ts";
import type { Cluster, Setup } from "./setups.ts";

export interface Tools {
  readonly etcd: string;
  readonly etcdctl: string;
  /** Before etcd 3.5, this is etcdctl. */
  readonly etcdutl: string;
}

export interface Play extends Cluster {
  readonly setup: Setup;
  readonly tools: Tools;
  /** The step `move` goes to this program. */
  readonly otherProgram: readonly string[];
}

const run = promisify(execFile);
const lastOf = ({ machines }: Play): Machine => machines.at(-1) ?? machines[0];

function wipe({ dataDir, disk }: Machine, setup?: Setup): void {
  const data = setup?.replacesOnlyMember ? join(dataDir, "member") : dataDir;
  for (const folder of [data, join(disk, "restored"), join(disk, "log")]) rmSync(folder, { recursive: true, force: true });
}

/** These are the steps of docs/store/replacing-etcd.md. The write after the snapshot shows if old data is served instead. */
async function backUpAndRestore({ site, machines, tools, setup }: Play): Promise<void> {
  const [first] = machines;
  const snapshot = join(first.disk, "snapshot.db");
  await until("a snapshot is saved", () => run(tools.etcdctl, ["--endpoints", first.clientUrl, "snapshot", "save", snapshot]));
  await site.write(first);
  await site.stop(machines);
  for (const machine of machines) {
    wipe(machine, setup);
    const target = setup.replacesOnlyMember ? join(machine.disk, "restored") : machine.dataDir;
    const place = ["--name", machine.name, "--data-dir", target, "--initial-advertise-peer-urls", machine.peerUrl];
    const log = machine.launch([]).args.includes("--wal-dir") ? ["--wal-dir", join(machine.disk, "log")] : [];
    await run(tools.etcdutl, ["snapshot", "restore", snapshot, ...place, ...log, ...clusterFlag(machines)]);
    if (setup.replacesOnlyMember) cpSync(join(target, "member"), join(machine.dataDir, "member"), { recursive: true });
  }
}

/** A first member whose flags name only itself starts twice without its disk, as under a service manager. etcd has no guard for this. */
async function startFirstMemberEmpty({ site, machines: [first, ...others] }: Play): Promise<void> {
  if (others.length === 0 || first.program !== TRIMAST || first.flags.join() !== clusterFlag([first]).join()) return;
  await first.stop();
  renameSync(first.dataDir, `${first.dataDir}.away`);
  for (const attempt of ["first", "second"]) {
    const logStart = first.log.length;
    first.start();
    await until("it stops or serves", async () => !first.isRunning || (await site.tryWrite(first)));
    ok(!first.isRunning, violation(`${first.name} serves an empty store at its ${attempt} start`));
    match(first.log.slice(logStart), /etcdctl member add m1/);
  }
  wipe(first);
  renameSync(`${first.dataDir}.away`, first.dataDir);
}

/** After each step, all members that are down are started. Only a member that joins gets new initial flags. */
export const STEPS = {
  async found(play) {
    for (const machine of play.machines) play.setup.configure?.(machine, play);
    for (const machine of play.machines) machine.flags = clusterFlag(play.machines);
    await play.setup.found?.(play);
  },
  async restart(play) {
    await lastOf(play).stop("SIGTERM");
    await play.setup.beforeRestart?.(lastOf(play), play.machines);
    await play.site.stop(play.machines);
  },
  async update(play) {
    const machine = lastOf(play);
    const url = machine.peerUrl.replace(/:\d+$/, `:${await freePorts(1)}`);
    await changeMember(play.machines[0], machine.peerUrl, { verb: "update", body: { peerURLs: [url] }, isDone: (member) => !member });
    await machine.stop("SIGTERM");
    machine.peerUrl = url;
  },
  async replace(play) {
    const { machines, setup } = play;
    const machine = lastOf(play);
    await machine.stop();
    await changeMember(machines[0], machine.peerUrl, { verb: "remove", isDone: (member) => !member });
    wipe(machine, setup);
    await (setup.join ?? addMember)(machine, machines);
  },
  unmount: startFirstMemberEmpty,
  restore: backUpAndRestore,
  async move(play) {
    await backUpAndRestore(play);
    for (const machine of play.machines) machine.program = play.otherProgram;
  },
} satisfies Readonly<Record<string, (play: Play) => Promise<void>>>;
