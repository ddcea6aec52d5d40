// The directory of a member that `trimast etcd` has converted from a restored snapshot of etcd. Recording it needs etcd and etcdctl.
import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type Machine, Site } from "../chaos/accidents/site.ts";
import { has } from "../kit/etcd.ts";
import { clusterFlag } from "../kit/etcd-member.ts";
import { until } from "../kit/until.ts";
import { packDirectory } from "./archive.ts";

const LEASE = { ID: "7", TTL: "86400" };

export const etcdProgramOf = (root: string): readonly string[] => [process.execPath, join(root, "dist/trimast.js"), "etcd"];

/** Reads what must survive an upgrade: the IDs, the keys with their revisions, a value from the history, and the leases. */
export async function readConverted(machine: Machine): Promise<object> {
  const allKeys = { key: btoa("\0"), range_end: btoa("\0") };
  const { header, kvs } = await until("the member serves", () => machine.call("kv/range", allKeys));
  const { kvs: history } = await machine.call("kv/range", { ...allKeys, revision: 2 });
  const { leases } = await machine.call("lease/leases");
  return { cluster: header.cluster_id, member: header.member_id, revision: header.revision, kvs, history, leases };
}

export async function recordConverted(root: string): Promise<Readonly<Record<string, Buffer>>> {
  const site = await Site.create(["etcd"]);
  const [machine] = site.machines;
  try {
    machine.flags = clusterFlag([machine]);
    await writeRestoredDirectory(site, machine);
    machine.program = etcdProgramOf(root);
    await site.start([machine]);
    const content = await readConverted(machine);
    await machine.stop();
    return {
      // Nothing reads etcd's own files after the conversion, and its log alone has 64 MB.
      "converted.gz": packDirectory(machine.dataDir, (path) => !/^(member\/)?(LOCK$|converted-etcd-1\/member\/\w+\/)/.test(path)),
      "converted.json": Buffer.from(`${JSON.stringify(content, null, 2)}\n`),
    };
  } finally {
    await site.close();
  }
}

async function writeRestoredDirectory(site: Site, machine: Machine): Promise<void> {
  const { name, dataDir, disk, clientUrl, peerUrl, flags } = machine;
  const snapshot = join(disk, "snapshot");
  await site.start([machine]);
  await machine.call("lease/grant", LEASE);
  await machine.call("kv/put", { key: site.acknowledged[0], value: btoa("leased"), lease: LEASE.ID });
  execFileSync("etcdctl", ["--endpoints", clientUrl, "snapshot", "save", snapshot], { stdio: "pipe" });
  await machine.stop();
  rmSync(dataDir, { recursive: true });
  const member = ["--name", name, "--data-dir", dataDir, "--initial-advertise-peer-urls", peerUrl, ...flags];
  execFileSync(has("etcdutl", ["version"]) ? "etcdutl" : "etcdctl", ["snapshot", "restore", snapshot, ...member], { stdio: "pipe" });
}
