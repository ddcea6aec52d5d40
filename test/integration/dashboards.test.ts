// What the public dashboards and alerts for etcd and Kubernetes select, on the pages that docs/operations/monitoring.md scrapes: all of it is there, and
// moves when the cluster does what it measures. What they ask of other programs (node-exporter, kube-state-metrics) is not here.
import { hostname } from "node:os";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster, NodeCluster, pod, WEB } from "../kit/node-cluster.ts";
import { type Selection, sumOf } from "../kit/samples.ts";
import { until } from "../kit/until.ts";

const ETCD_PORTS = [2_379, 22_379, 32_379];
const API_PORTS = [16_443, 26_443, 36_443];
const NODE = hostname().toLowerCase();

type Page = "etcd" | "masters" | "kubelet" | "cadvisor" | "probes";
const UNARY = ['grpc_type="unary"', 'grpc_service="etcdserverpb.KV"'];

/** States: they are there from the beginning. */
const THERE: Readonly<Record<Page, readonly Selection[]>> = {
  etcd: [
    ["etcd_server_has_leader"],
    ["etcd_server_leader_changes_seen_total"],
    ["etcd_server_proposals_failed_total"],
    ["etcd_server_quota_backend_bytes"],
    ["etcd_mvcc_db_total_size_in_use_in_bytes"],
    ["etcd_network_peer_sent_failures_total", "To="],
    ["grpc_server_handled_total", 'grpc_code="Unavailable"', ...UNARY],
    ["grpc_server_started_total", 'grpc_service="etcdserverpb.Watch"', 'grpc_type="bidi_stream"'],
    ["grpc_server_started_total", 'grpc_service="etcdserverpb.Lease"', 'grpc_type="bidi_stream"'],
    ["process_resident_memory_bytes"],
  ],
  masters: [
    ["process_resident_memory_bytes"],
    ["workqueue_depth", "name="],
    ["kubernetes_build_info", 'git_version="v1.'],
    ["apiserver_client_certificate_expiration_seconds_bucket", "le="],
  ],
  kubelet: [
    ["process_resident_memory_bytes"],
    ["kubelet_node_name", `node="${NODE}"`],
    ["kubelet_certificate_manager_client_ttl_seconds"],
    ["kubelet_certificate_manager_server_ttl_seconds"],
    ["kubelet_certificate_manager_client_expiration_renew_errors"],
    ["kubelet_server_expiration_renew_errors"],
  ],
  cadvisor: [["machine_memory_bytes"]],
  probes: [],
};

const IN_POD = ['namespace="default"', 'pod="web"'];
const IN_CONTAINER = [...IN_POD, 'container="c"', "image="];
const OF_CLAIM = ['namespace="default"', 'persistentvolumeclaim="data"'];
/** What grows, or appears, when the test does all of its work. */
const MOVING: Readonly<Record<Page, readonly Selection[]>> = {
  etcd: [
    ["grpc_server_started_total", ...UNARY],
    ["grpc_server_handled_total", 'grpc_code="OK"', ...UNARY],
    ["grpc_server_handling_seconds_bucket", "le=", ...UNARY],
    ["etcd_mvcc_db_total_size_in_bytes"],
    ["etcd_disk_wal_fsync_duration_seconds_bucket", "le="],
    ["etcd_network_client_grpc_received_bytes_total"],
    ["etcd_network_client_grpc_sent_bytes_total"],
    ["etcd_network_peer_received_bytes_total", "From="],
    ["etcd_network_peer_sent_bytes_total", "To="],
    ["etcd_network_peer_round_trip_time_seconds_bucket", "To=", "le="],
  ],
  masters: [
    ["process_cpu_seconds_total"],
    ["apiserver_request_total", 'verb="POST"', 'code="201"', 'resource="pods"'],
    ["apiserver_request_total", 'verb="LIST"', 'code="200"'],
    ["apiserver_request_sli_duration_seconds_bucket", 'verb="POST"', 'scope="resource"', "le="],
    ["apiserver_request_sli_duration_seconds_count", 'verb="GET"', 'scope="resource"'],
    ["aggregator_unavailable_apiservice", 'name="v1.none.example.com"'],
    ["aggregator_unavailable_apiservice_total", 'name="v1.none.example.com"', 'reason="ServiceNotFound"'],
    ["workqueue_adds_total", 'name="endpointslice"'],
    ["workqueue_queue_duration_seconds_bucket", 'name="endpointslice"', "le="],
    ["rest_client_requests_total", 'code="201"', 'method="POST"'],
    ["rest_client_request_duration_seconds_bucket", 'verb="GET"', "le="],
    ["scheduler_scheduling_attempt_duration_seconds_bucket", "le="],
    ["scheduler_scheduling_algorithm_duration_seconds_bucket", "le="],
    ["scheduler_pod_scheduling_sli_duration_seconds_bucket", "le="],
  ],
  kubelet: [
    ["process_cpu_seconds_total"],
    ["kubelet_running_pods"],
    ["kubelet_running_containers", 'container_state="running"'],
    ["kubelet_runtime_operations_total", 'operation_type="create_container"'],
    ["kubelet_runtime_operations_duration_seconds_bucket", 'operation_type="run_podsandbox"', "le="],
    ["kubelet_runtime_operations_errors_total", 'operation_type="start_container"'],
    ["kubelet_pod_start_duration_seconds_bucket", "le="],
    ["kubelet_pod_worker_duration_seconds_bucket", 'operation_type="create"', "le="],
    ["kubelet_pleg_relist_duration_seconds_bucket", "le="],
    ["kubelet_pleg_relist_interval_seconds_bucket", "le="],
    ["kubelet_cgroup_manager_duration_seconds_bucket", 'operation_type="create"', "le="],
    ["kubelet_evictions", 'eviction_signal="emptydirfs.limit"'],
    ["storage_operation_duration_seconds_bucket", 'operation_name="volume_mount"', "volume_plugin=", "le="],
    ["volume_manager_total_volumes", 'state="actual_state_of_world"', 'plugin_name="kubernetes.io/empty-dir"'],
    ["volume_manager_total_volumes", 'state="desired_state_of_world"', "plugin_name="],
    ["kubelet_volume_stats_capacity_bytes", ...OF_CLAIM],
    ["kubelet_volume_stats_available_bytes", ...OF_CLAIM],
    ["kubelet_volume_stats_used_bytes", ...OF_CLAIM],
    ["kubelet_volume_stats_inodes", ...OF_CLAIM],
    ["kubelet_volume_stats_inodes_free", ...OF_CLAIM],
    ["kubelet_volume_stats_inodes_used", ...OF_CLAIM],
    ["rest_client_requests_total", 'code="200"', 'method="PATCH"'],
    ["rest_client_request_duration_seconds_bucket", 'verb="POST"', "le="],
    ["kubeproxy_sync_proxy_rules_duration_seconds_bucket", "le="],
    ["kubeproxy_network_programming_duration_seconds_bucket", "le="],
  ],
  cadvisor: [
    ["container_cpu_usage_seconds_total", ...IN_CONTAINER],
    ["container_cpu_cfs_periods_total", ...IN_CONTAINER],
    ["container_cpu_cfs_throttled_periods_total", ...IN_CONTAINER],
    ["container_memory_working_set_bytes", ...IN_CONTAINER],
    ["container_memory_rss", ...IN_CONTAINER],
    ["container_memory_cache", ...IN_CONTAINER],
    ["container_memory_swap", ...IN_CONTAINER],
    ...["receive", "transmit"].flatMap((way): readonly Selection[] => [
      [`container_network_${way}_bytes_total`, ...IN_POD],
      [`container_network_${way}_packets_total`, ...IN_POD],
      [`container_network_${way}_packets_dropped_total`, ...IN_POD],
    ]),
  ],
  probes: [["prober_probe_total", 'probe_type="Readiness"', 'result="successful"', ...IN_POD]],
};

const missing = missingForNodeCluster();
describe.skipIf(lacks(missing))("the pages that scrapers read", () => {
  let cluster: NodeCluster;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ masters: 3 });
  });
  afterAll(() => cluster?.stop());

  const ofNode = (path: string): Promise<string> => cluster.kubectl("get", "--raw", `/api/v1/nodes/${NODE}/proxy/${path}`);
  /** Each master has its own; of one that is dead there is none. */
  const ofMasters = async (ports: readonly number[], read: (port: number) => Promise<string>): Promise<readonly string[]> =>
    Promise.all(ports.map((port) => read(port).catch(() => "")));
  const PAGES: Readonly<Record<Page, () => Promise<readonly string[]>>> = {
    etcd: () => ofMasters(ETCD_PORTS, (port) => cluster.on("node", "busybox", "wget", "-qO-", `http://127.0.0.1:${port}/metrics`)),
    masters: () => ofMasters(API_PORTS, (port) => cluster.kubectl("--server", `https://127.0.0.1:${port}`, "get", "--raw", "/metrics")),
    kubelet: async () => [await ofNode("metrics")],
    cadvisor: async () => [await ofNode("metrics/cadvisor")],
    probes: async () => [await ofNode("metrics/probes")],
  };
  const names = Object.keys(PAGES) as readonly Page[];
  /** One after another: each costs a process, and the machine has other work. */
  const readAll = async (): Promise<ReadonlyMap<Page, readonly string[]>> => {
    const pages = new Map<Page, readonly string[]>();
    for (const name of names) pages.set(name, await PAGES[name]());
    return pages;
  };
  /** Until some master's page, or the node's, satisfies each selection. A page is read again only while it lacks one. */
  async function settle(what: string, all: typeof THERE, holds: (row: Selection, page: string, at: readonly [Page, number]) => boolean) {
    const left = { ...all };
    const unmet = (): readonly Selection[] => Object.values(left).flat();
    await until(what, async () => {
      for (const name of names.filter((one) => left[one].length > 0)) {
        const pages = await PAGES[name]();
        left[name] = left[name].filter((row) => !pages.some((page, i) => holds(row, page, [name, i])));
      }
      return unmet().length === 0;
    }).catch((error: Error) => expect(unmet(), error.message).toEqual([]));
  }

  test("have what dashboards and alerts select, and it moves with the cluster", async () => {
    await settle("states are shown", THERE, (row, page) => sumOf(page, row) !== undefined);
    const before = await readAll();
    await work(cluster);
    await settle("all has moved", MOVING, (row, page, [name, i]) => {
      const was = sumOf(before.get(name)?.[i] ?? "", row);
      const now = sumOf(page, row);
      return now !== undefined && (was === undefined || now > was);
    });
  });

  test("count the leaders that died", async () => {
    const changes: Selection = ["etcd_server_leader_changes_seen_total"];
    const before = await PAGES.etcd();
    await cluster.trimast("kill", "leader");
    await until("the others see another leader", async () =>
      (await PAGES.etcd()).some((page, i) => (sumOf(page, changes) ?? 0) > (sumOf(before[i] ?? "", changes) ?? 0)),
    );
  });
});

/** Something of each kind: pods that run, one that cannot, one that writes too much, requests, a server that is not there. */
async function work(cluster: NodeCluster): Promise<void> {
  const busy = "cd /tmp && hostname > index.html && httpd -p 8080 && while true; do wget -qO- localhost:8080 > /data/copy; done";
  const volumes = [
    { name: "data", persistentVolumeClaim: { claimName: "data" } },
    { name: "scratch", emptyDir: {} },
  ];
  const mounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const fill = ["sh", "-c", "dd if=/dev/zero of=/small/file bs=65536 count=64; sleep 1000"];
  await cluster.apply(
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
    pod(
      "web",
      { ...WEB, command: ["sh", "-c", busy], volumeMounts: mounts, resources: { limits: { cpu: "50m", memory: "64Mi" } } },
      { labels: { app: "web" }, spec: { volumes } },
    ),
    pod("absent", { command: ["/not/there"] }),
    pod(
      "greedy",
      { command: fill, volumeMounts: [{ name: "small", mountPath: "/small" }] },
      { spec: { volumes: [{ name: "small", emptyDir: { sizeLimit: "1Mi" } }] } },
    ),
    {
      apiVersion: "apiregistration.k8s.io/v1",
      kind: "APIService",
      metadata: { name: "v1.none.example.com" },
      spec: {
        ...{ group: "none.example.com", version: "v1", groupPriorityMinimum: 100, versionPriority: 10 },
        ...{ insecureSkipTLSVerify: true, service: { name: "none", namespace: "default" } },
      },
    },
  );
  await cluster.kubectl("expose", "pod", "web", "--port=80", "--target-port=8080");
  await cluster.kubectl("get", "pods");
  const put = JSON.stringify({ key: "YQ==", value: "Yg==" });
  for (const port of ETCD_PORTS)
    await cluster.on("node", "busybox", "wget", "-qO-", "--post-data", put, `http://127.0.0.1:${port}/v3/kv/put`);
}
