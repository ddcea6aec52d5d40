import { randomUUID } from "node:crypto";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { utf8, utf8Text } from "../../src/lib/base/index.ts";
import { prefixEnd, putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { clientOf, isShort } from "./loops.ts";
import type { BenchOptions } from "./options.ts";
import { percentiles, type Row } from "./table.ts";

const PODS = "/registry/pods/";
const PODS_A_NODE = 30;
const REPLICAS = 1_000;
const PODS_A_WRITE = 50;
const WRITERS = 4;
/** More than a cache replays at its start, so that the pods are read as they are in a cluster that has run for a while. */
const LATER_WRITES = 5_000;
const BACK_MS_MAX = 300_000;
const ASKED = 100;
const SHORT_ASKED = 3;

/** Times the restart of a master without controllers. Copying pods straight into the store takes a minute; a real rollout takes twenty. */
export async function reloadBench(options: BenchOptions): Promise<Row[]> {
  const nodes = isShort(options) ? 10 : options.nodes;
  const pod = await runningPod();
  const api = await TestApi.start(1);
  try {
    await fill(api, pod, nodes);
    options.progress("the pods are stored");
    await api.killLeader();
    const from = performance.now();
    const after = async (path: string): Promise<number> => {
      await until(
        `${path} is served`,
        async () => (await api.requestAt(api.servers[0] ?? "", "GET", path, undefined, {})).code === 200,
        BACK_MS_MAX,
      );
      return performance.now() - from;
    };
    const [, other, ready] = await Promise.all([api.trimast("up", "--detach"), after("/api/v1/namespaces/default"), after("/readyz")]);
    return [
      row(`${nodes * PODS_A_NODE} pods of ${pod.length} bytes: a killed master serves other kinds`, other),
      row("- and is ready", ready),
      ...(await selected(api, nodes, isShort(options) ? SHORT_ASKED : ASKED)),
    ];
  } finally {
    await api.stop();
  }
}
const row = (name: string, ms: number): Row => ({ name, unit: "ms", better: "lower", ours: [ms], peer: [] });

/** Returns the stored JSON of a running pod, taken from a temporary cluster. */
async function runningPod(): Promise<string> {
  const api = await TestApi.start(1, { loops: true, nodes: 1 });
  const store = new RemoteEtcd({ endpoints: api.stores });
  try {
    const labels = { app: "web-0" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
    const deployment = { metadata: { name: "web" }, spec: { selector: { matchLabels: labels }, template } };
    await api.request("POST", "/apis/apps/v1/namespaces/default/deployments", deployment);
    return await until("its pod runs", async () => {
      const { kvs } = await store.range({}, rangeRequest({ key: utf8(PODS), rangeEnd: prefixEnd(utf8(PODS)) }));
      return kvs.map(({ value }) => utf8Text(value)).find((text) => text.includes('"phase":"Running"'));
    });
  } finally {
    store.close();
    await api.stop();
  }
}

async function fill(api: TestApi, pod: string, nodes: number): Promise<void> {
  const { metadata, spec } = JSON.parse(pod);
  const copy = (n: number) => {
    const [app, uid] = [`web-${Math.floor(n / REPLICAS)}`, randomUUID()];
    const name = `${app}-${uid.slice(0, 13)}`;
    const text = pod.replaceAll(metadata.name, name).replace(metadata.uid, uid).replace('"app":"web-0"', `"app":"${app}"`);
    return putRequest({
      key: utf8(`${PODS}default/${name}`),
      value: utf8(text.replace(`"nodeName":"${spec.nodeName}"`, `"nodeName":"n-${n % nodes}"`)),
    });
  };
  const store = new RemoteEtcd({ endpoints: api.stores });
  let next = 0;
  const write = async (): Promise<void> => {
    while (next < nodes * PODS_A_NODE)
      await store.txn({}, { kind: "txn", compare: [], success: Array.from({ length: PODS_A_WRITE }, () => copy(next++)), failure: [] });
  };
  try {
    await Promise.all(Array.from({ length: WRITERS }, write));
    const other = putRequest({ key: utf8("other"), value: utf8("") });
    await Promise.all(Array.from({ length: Math.min(LATER_WRITES, next) }, () => store.put({}, other)));
  } finally {
    store.close();
  }
}

async function selected(api: TestApi, nodes: number, asked: number): Promise<Row[]> {
  const client = clientOf(api);
  const pods = client.resource(RESOURCES.pods);
  const apps = Math.ceil((nodes * PODS_A_NODE) / REPLICAS);
  const calls: Readonly<Record<string, (n: number) => Promise<unknown>>> = {
    "a node's pods": (n) => pods.list({ fieldSelector: `spec.nodeName=n-${n % nodes}` }),
    "a page of 100 by label": (n) => pods.list({ labelSelector: `app=web-${n % apps}`, limit: 100 }),
  };
  const rows: Row[] = [];
  for (const [name, call] of Object.entries(calls)) {
    const times: number[] = [];
    for (let n = 0; n <= asked; n++) {
      const from = performance.now();
      await call(n);
      times.push(performance.now() - from);
    }
    const { p50, p99 } = percentiles(times.slice(1));
    rows.push(row(`- ${name}, the first`, times[0] ?? 0), row(`- ${name}, p50`, p50), row(`- ${name}, p99`, p99));
  }
  client.close();
  return rows;
}
