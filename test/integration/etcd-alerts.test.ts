// The same incidents must move the metrics that etcd's alerts select (contrib/mixin), in `trimast etcd` and in etcd.
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";
import { clusterFlag, type EtcdMember, launchEtcd } from "../kit/etcd-member.ts";
import { folderFor } from "../kit/folder.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { type Selection, sumOf } from "../kit/samples.ts";
import { until } from "../kit/until.ts";

const QUOTA_BYTES = 50_000_000;
const FLAGS = ["--metrics=extensive", `--quota-backend-bytes=${QUOTA_BYTES}`];
const PUTS = 'grpc_method="Put"';
const LOST_WRITES = 5;

/** These grow in a healthy cluster that takes writes. */
const MOVED_BY_WRITES: readonly Selection[] = [
  ["grpc_server_handled_total", PUTS, 'grpc_code="OK"'],
  ["grpc_server_handling_seconds_bucket", PUTS, 'grpc_type="unary"', 'le="+Inf"'],
  ["etcd_disk_wal_fsync_duration_seconds_bucket", 'le="+Inf"'],
  ["etcd_disk_backend_commit_duration_seconds_bucket", 'le="+Inf"'],
  ["etcd_network_peer_round_trip_time_seconds_bucket", "To=", 'le="+Inf"'],
  ["etcd_mvcc_db_total_size_in_bytes"],
  ["etcd_mvcc_db_total_size_in_use_in_bytes"],
];

type Running = EtcdMember & { readonly child: ChildProcess };

async function startMembers(command: readonly string[]): Promise<readonly Running[]> {
  const folder = folderFor("trimast-alerts-");
  const urls = (await freePorts(6)).map((port) => `http://127.0.0.1:${port}`);
  const members = ["a", "b", "c"].map((name, i) => ({
    name,
    dataDir: join(folder, name),
    endpoint: `${urls[i]}`,
    peerUrl: `${urls[i + 3]}`,
  }));
  const running = members.map((member) => ({ ...member, child: launchEtcd(command, member, [...clusterFlag(members), ...FLAGS]) }));
  onTestFinished(async () => void (await Promise.all(running.map(({ child }) => stopProcess(child)))));
  return running;
}

const scrape = async ({ endpoint }: Running): Promise<string> => (await fetch(`${endpoint}/metrics`)).text();
const read = async (member: Running, selection: Selection): Promise<number> => sumOf(await scrape(member), selection) ?? 0;
async function put({ endpoint }: Running): Promise<boolean> {
  const body = JSON.stringify({ key: btoa("key"), value: btoa("x".repeat(100_000)) });
  const response = await fetch(`${endpoint}/v3/kv/put`, { method: "POST", body });
  await response.text();
  return response.ok;
}

const findLeader = (members: readonly Running[]): Promise<Running> =>
  until("a member leads", async () => {
    const flags = await Promise.all(members.map((member) => read(member, ["etcd_server_is_leader"])));
    return members[flags.indexOf(1)];
  });

async function expectGrowth(member: Running, selections: readonly Selection[], incident: () => Promise<unknown>): Promise<void> {
  const before = await scrape(member);
  await incident();
  for (const selection of selections)
    await until(`${selection.join(" ")} grows`, async () => (await read(member, selection)) > (sumOf(before, selection) ?? 0));
}

async function playIncidents(command: readonly string[]): Promise<void> {
  const members = await startMembers(command);
  const firstLeader = await findLeader(members);
  const survivors = members.filter((member) => member !== firstLeader);
  expect(await read(firstLeader, ["etcd_server_quota_backend_bytes"])).toBe(QUOTA_BYTES);
  await expectGrowth(firstLeader, MOVED_BY_WRITES, async () => {
    for (let i = 0; i < 5; i++) await until("a write succeeds", () => put(firstLeader));
  });

  await expectGrowth(survivors[0] as Running, [["etcd_server_leader_changes_seen_total"]], () => stopProcess(firstLeader.child));
  const leader = await findLeader(survivors);
  // The alert takes a rate, so the failures must go on for as long as the member is down.
  for (let i = 0; i < 3; i++) await expectGrowth(leader, [["etcd_network_peer_sent_failures_total", "To="]], () => put(leader));

  const failed: Selection = ["etcd_server_proposals_failed_total"];
  const failedBefore = await read(leader, failed);
  expect(await read(leader, ["etcd_server_has_leader"])).toBe(1);
  await stopProcess(survivors.find((member) => member !== leader)?.child);
  await expectGrowth(leader, [["grpc_server_handled_total", PUTS, 'grpc_code="Unavailable"']], async () => {
    expect(await Promise.all(Array.from({ length: LOST_WRITES }, () => put(leader)))).not.toContain(true);
  });
  expect((await read(leader, failed)) - failedBefore).toBe(LOST_WRITES);
  expect(await read(leader, ["etcd_server_has_leader"])).toBe(0);
}

const SLOW = { timeout: 180_000 };
test("the metrics of etcd's alerts move in trimast etcd", SLOW, () => playIncidents([process.execPath, PROGRAM, "etcd"]));
test.skipIf(lacks(missingProgram("etcd")))("and the same incidents move them in etcd", SLOW, () => playIncidents(["etcd"]));
