// What compiled with release 0.7.0, and cannot while the programs of 0.8.0/conflicts.ts do. The changelog says what to write instead.
import type { EtcdApi } from "trimast/kv";
import type { TestCluster } from "trimast/testing";

declare const cluster: TestCluster;
declare function logKey(key: Uint8Array): void;

export const put: TestCluster["etcd"]["put"] = (context, request) => {
  // 0.8.0 wins: its programs pass a string as the key, which this wrapper could not decode.
  logKey(request.key);
  return cluster.etcd.put(context, request);
};

// The changelog advises this form, which compiles with both releases.
const putBytes: EtcdApi["put"] = (context, request) => {
  logKey(request.key);
  return cluster.etcd.put(context, request);
};
export const wrapped: TestCluster = { ...cluster, etcd: { ...cluster.etcd, put: putBytes } };
