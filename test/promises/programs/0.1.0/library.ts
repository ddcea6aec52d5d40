import { clusterIdOf, describeBackup, failureOf, type MasterOptions, startMaster } from "trimast";
import { type ApiObject, RESOURCES, type RestClient } from "trimast/client";
import { connect, type EtcdApi, open, type PutRequest, type RangeRequest } from "trimast/kv";
import { startCluster } from "trimast/testing";

declare const put: PutRequest;
declare const range: RangeRequest;
async function count(api: EtcdApi): Promise<number> {
  await api.put({}, put);
  return (await api.range({}, range)).kvs.length;
}
const store = await open({ dataDir: "data" });
await count(store.api);
await count(connect({ endpoints: ["http://127.0.0.1:2379"] }));
await store.close();

interface Settings extends ApiObject {
  readonly data?: Readonly<Record<string, string>>;
}
async function write(client: RestClient): Promise<Settings> {
  const maps = client.resource<Settings>(RESOURCES.configMaps, "default");
  const created = await maps.create({ metadata: { name: "settings" }, data: { a: "1" } });
  return maps.update({ ...created, data: { a: "2" } });
}
const cluster = await startCluster({ loops: true, nodes: 2 });
await write(cluster.client);
await cluster.stop();

export async function run(options: MasterOptions): Promise<unknown> {
  const master = await startMaster(options).catch((error: unknown) => Promise.reject(new Error(failureOf(error).message)));
  await master.stop();
  return [clusterIdOf, await describeBackup("backup.db")];
}
