import {
  becomeMember,
  holdsKubernetes,
  MasterFaults,
  type MasterOptions,
  recoverMember,
  rejoinMember,
  serveKubeApiserver,
  snapshotAlone,
  startMaster,
  storedIds,
} from "trimast";
import { connect, type Kv, open, RevisionConflict } from "trimast/kv";
import { startCluster } from "trimast/testing";

async function work(kv: Kv): Promise<string | undefined> {
  await using lease = await kv.lease("10s");
  await kv.put("workers/a", "ready", { lease, ifRevision: 0 }).catch((error: unknown) => error instanceof RevisionConflict);
  return (await kv.get("workers/a"))?.text;
}
await work(await open());
await work(connect({ endpoints: ["http://127.0.0.1:2379"] }).kv);

await using cluster = await startCluster({ masters: 3, apply: ["config/crd"] });
await cluster.fault({ kind: "write-timeout", user: "operator", target: "configmaps" });
await cluster.start(await cluster.kill("leader"));
export const leader: string = await cluster.until(() => cluster.leader(), "10s");

const faults: MasterFaults = new MasterFaults();
export const start = (options: MasterOptions) => startMaster({ ...options, faults });
export const isKubernetes: boolean = await holdsKubernetes("backup.db");
export const internals = [becomeMember, storedIds, snapshotAlone, recoverMember, rejoinMember, serveKubeApiserver];
