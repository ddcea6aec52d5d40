import { apiBench } from "./api.ts";
import { appliesBench } from "./applies.ts";
import { containersBench } from "./containers.ts";
import { etcdToolBench } from "./etcd-tool.ts";
import { etcdctlBench } from "./etcdctl.ts";
import { failover } from "./failover.ts";
import { ingressBench } from "./front.ts";
import { heldBench, idleNodesBench } from "./held.ts";
import { largeCallsBench } from "./large-calls.ts";
import { largeRangeBench } from "./large-range.ts";
import { listsBench } from "./lists.ts";
import { hollowBench, schedulerBench } from "./loops.ts";
import { namesBench } from "./names.ts";
import type { BenchOptions, Field } from "./options.ts";
import { idle, memory, million, startup } from "./processes.ts";
import { reloadBench } from "./reload.ts";
import { returningWatchers } from "./returning-watchers.ts";
import { rolloutBench } from "./rollout.ts";
import { servicesBench } from "./services.ts";
import { slowReaders } from "./slow-readers.ts";
import { slowSyncsBench } from "./slow-syncs.ts";
import { lease, watch } from "./streams.ts";
import { startEtcd, startTrimast } from "./systems.ts";
import type { Row } from "./table.ts";
import { testClustersBench } from "./test-clusters.ts";
import { latencyWorks, putWorks, rangeWorks, throughput } from "./throughput.ts";

type Bench = { readonly what: string; readonly needsH2load: boolean } & (
  | { run(field: Field, options: BenchOptions): Promise<Row[]> }
  /** Starts its own systems. */
  | { own(options: BenchOptions): Promise<Row[]> }
);

/** Those with a browser or large texts are loaded when they run: that takes as long as all others together. */
export const BENCHES: Readonly<Record<string, Bench>> = {
  "etcd-tool": { what: "the workloads of etcd's own benchmark program", needsH2load: false, own: etcdToolBench },
  "large-calls": { what: "each call whose cost grows with the data", needsH2load: false, own: largeCallsBench },
  etcdctl: { what: "trimast etcdctl reads one key and many from etcd", needsH2load: false, own: etcdctlBench },
  put: { what: "puts a second", needsH2load: false, run: (f, o) => throughput(f, putWorks(), o) },
  range: {
    what: "serializable reads a second, each of one key among many",
    needsH2load: false,
    run: (f, o) => throughput(f, rangeWorks(true), o),
  },
  "linearizable-range": {
    what: "linearizable reads a second, each of one key among many",
    needsH2load: false,
    run: (f, o) => throughput(f, rangeWorks(false), o),
  },
  latency: { what: "mean time of one call after another", needsH2load: false, run: (f, o) => throughput(f, latencyWorks(), o, "meanMs") },
  failover: { what: "from SIGKILL of the leader to the next put", needsH2load: false, run: failover },
  "silent-leader": {
    what: "from a frozen or cut-off leader to the next put (as root)",
    needsH2load: false,
    own: async (o) => (await import("./silent-leader.ts")).silentLeaderBench(o),
  },
  "shared-address": {
    what: "the API's gap when the leader is frozen or cut off, beside --previous",
    needsH2load: false,
    own: async (o) => (await import("./silent-leader.ts")).sharedAddressBench(o),
  },
  elections: {
    what: "needless elections on a busy machine and on links with jitter, beside --previous",
    needsH2load: false,
    own: async (o) => (await import("./silent-leader.ts")).electionsBench(o),
  },
  "slow-syncs": { what: "linearizable reads beside writes, while each sync takes 20 ms (strace)", needsH2load: false, own: slowSyncsBench },
  "watch-failover": { what: "watchers of different prefixes that return after a failover", needsH2load: false, run: returningWatchers },
  "slow-readers": { what: "a small list beside clients that read a large range slowly", needsH2load: false, run: slowReaders },
  memory: { what: "resident memory, fresh", needsH2load: false, run: memory },
  watch: { what: "one event to many watchers", needsH2load: false, run: watch },
  lease: { what: "keep-alives a second", needsH2load: false, run: lease },
  idle: { what: "processor time with nothing to do", needsH2load: false, run: idle },
  million: { what: "a million keys: memory, restart", needsH2load: false, run: million },
  "large-range": { what: "puts beside one request for all keys", needsH2load: false, own: largeRangeBench },
  api: { what: "ConfigMaps got, created and watched, and all rows of lists", needsH2load: true, own: apiBench },
  lists: { what: "lists as protobuf and metadata, and client-go's informers", needsH2load: false, own: listsBench },
  applies: { what: "the OpenAPI index, server-side applies and large Secrets", needsH2load: false, own: appliesBench },
  "busy-api": {
    what: "puts and their events while the API reads large objects",
    needsH2load: false,
    own: async (o) => (await import("./busy-api.ts")).busyApiBench(o),
  },
  startup: { what: "from start to the first put", needsH2load: false, own: startup },
  "test-clusters": { what: "a fresh cluster with 20 CRDs for each test", needsH2load: false, own: testClustersBench },
  controller: {
    what: "a controller's start, until it has reconciled each object",
    needsH2load: false,
    own: async (o) => (await import("./libraries.ts")).controllerBench(o),
  },
  "kv-calls": { what: "the calls of trimast/kv", needsH2load: false, own: async (o) => (await import("./libraries.ts")).kvCallsBench(o) },
  scheduler: { what: "pods bound a second, on many nodes", needsH2load: false, own: schedulerBench },
  hollow: { what: "hollow nodes that join, a deployment on them", needsH2load: false, own: hollowBench },
  dashboard: {
    what: "an open page: what it costs the masters, and its first paint",
    needsH2load: false,
    own: async (o) => (await import("./dashboard.ts")).dashboardBench(o),
  },
  containers: { what: "pods on a node that runs containers", needsH2load: false, own: containersBench },
  ingress: { what: "requests through an Ingress", needsH2load: true, own: ingressBench },
  names: { what: "names of services (dnsperf)", needsH2load: false, own: namesBench },
  services: { what: "many services on one machine", needsH2load: false, own: servicesBench },
  rollout: { what: "10,000 pods become ready on 333 nodes", needsH2load: false, own: rolloutBench },
  "idle-nodes": { what: "CPU time of hollow nodes that only send heartbeats", needsH2load: false, own: idleNodesBench },
  held: { what: "30,000 pods on 1,000 nodes: memory, and how long others wait", needsH2load: false, own: heldBench },
  reload: { what: "a master with many pods: its restart, and lists with selectors", needsH2load: false, own: reloadBench },
};

const WITHIN_TLS: ReadonlySet<string> = new Set(["etcd-tool", "put", "range", "linearizable-range", "latency"]);

export async function runBench(name: string, options: BenchOptions): Promise<Row[]> {
  if (options.tls && !WITHIN_TLS.has(name)) throw new Error(`--tls is for ${[...WITHIN_TLS].join(", ")}`);
  const isOfStore = name === "etcd-tool" || name === "large-calls";
  if (options.only !== undefined && !isOfStore && name !== "elections")
    throw new Error("--only is for etcd-tool, large-calls and elections");
  if (options.members !== undefined && !isOfStore && name !== "lists") throw new Error("--members is for etcd-tool, large-calls and lists");
  if (options.size !== undefined && name !== "large-calls") throw new Error("--size is for large-calls");
  const bench = BENCHES[name];
  if (bench === undefined) throw new Error(`no bench ${name}; there are: ${Object.keys(BENCHES).join(", ")}`);
  if (bench.needsH2load && !options.h2load) throw new Error(`${name} needs h2load: install nghttp2-client (Debian), or nghttp2 (Homebrew)`);
  if ("own" in bench) return bench.own(options);
  const ours = await startTrimast({ tls: options.tls, grpcServer: options.grpcServer });
  try {
    const peer = options.peerBinary === undefined ? undefined : await startEtcd(options.peerBinary, { tls: options.tls });
    try {
      return await bench.run({ ours, peer }, options);
    } finally {
      await peer?.stop();
    }
  } finally {
    await ours.stop();
  }
}
