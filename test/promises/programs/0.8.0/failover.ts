import { type FailoverCluster, type FailoverOptions, startCluster, type TestCluster, withCluster } from "trimast/testing";

const options: FailoverOptions = { masters: 3, addresses: "per-master" };

export async function pauseLeader(): Promise<string | undefined> {
  const cluster: FailoverCluster = await startCluster(options);
  const paused: string = await cluster.pause("leader");
  await cluster.grpc({ master: paused });
  await cluster.resume(paused);
  return (await cluster.clone()).serving();
}

export const serving = (): Promise<string | undefined> => withCluster(options, async (cluster) => cluster.serving());

export const asPlain = (cluster: FailoverCluster): TestCluster => cluster;

export async function readBack({ etcd }: TestCluster): Promise<readonly Uint8Array[]> {
  const { id } = await etcd.leaseGrant({}, { ttl: 60 });
  await etcd.put({}, { key: "a", value: "1", lease: id });
  return (await etcd.range({}, { key: "a" })).kvs.map(({ value }) => value);
}
