import type { EtcdApi } from "trimast/kv";
import type { TestCluster } from "trimast/testing";

export const withStore = (cluster: TestCluster, wrap: (etcd: EtcdApi) => EtcdApi): TestCluster => ({
  ...cluster,
  etcd: wrap(cluster.etcd),
});
