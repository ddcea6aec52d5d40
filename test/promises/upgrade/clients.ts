// Clients of a cluster, in a process of their own, since the cluster may be on a machine of its own: `clients.ts DIRECTORY PAUSE_MS`. An empty line
// of input is answered by the state of a pod that runs all the time, a minor release by what the API then serves, and the end of the input by what the
// clients saw.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { ClusterFile } from "../../../src/cluster/directory/index.ts";
import { type Pod, RESOURCES, type StatefulSet } from "../../../src/kube/api/index.ts";
import { httpsTransport, isNotFound, RestClient, readKubeconfig } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { insist, NAMESPACE } from "../../chaos/loops/workload.ts";
import { Watcher } from "../../chaos/watchers.ts";
import { watchClients } from "../../chaos/watches/clients.ts";
import { Follower } from "../../chaos/watches/follower.ts";
import { Lives } from "../../chaos/watches/run.ts";
import { until } from "../../kit/until.ts";
import { Puts } from "./puts.ts";

export interface Seen {
  readonly puts: number;
  readonly failed: readonly string[];
  /** Longest time in which no put succeeded. */
  readonly pauseMs: number;
  /** Objects of the API that were made, changed and deleted. */
  readonly objects: number;
  /** Must be empty. */
  readonly wrong: readonly string[];
  /** What watchers had not received when the time was up. */
  readonly late: readonly string[];
}

const POD = {
  metadata: { name: "steady" },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [{ name: "c", image: "test:1", imagePullPolicy: "Never", command: ["sleep", "100000"] }],
  },
};

/** Of a pod that is ready: what changes when a container of it is started again. */
function podState(client: RestClient): Promise<string> {
  return until("the pod is ready", async () => {
    const { metadata, status } = await client.resource<Pod>(RESOURCES.pods, NAMESPACE).get(POD.metadata.name);
    const containers = status?.containerStatuses?.map(({ containerID, restartCount, state }) => ({ containerID, restartCount, state }));
    const isReady = status?.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True");
    return isReady && JSON.stringify({ uid: metadata.uid, containers });
  });
}

const TEMPLATE = { metadata: { labels: { app: "set" } }, spec: POD.spec };
const SET = { metadata: { name: "set" }, spec: { replicas: 0, selector: { matchLabels: { app: "set" } }, template: TEMPLATE } };

/** What the API serves, and how it shows a StatefulSet that the previous release stored. */
export interface Served {
  readonly minor: string;
  /** Nothing but this shows whether the controllers of the latest release run. */
  readonly publishesBundle: boolean;
  readonly set: Pick<StatefulSet, "spec"> & { readonly generation: number | undefined };
}

function served(client: RestClient, minor: string): Promise<Served> {
  return until(`the API serves 1.${minor}`, async () => {
    if ((await client.json<{ minor: string }>({ method: "GET", path: "/version" })).minor !== minor) return false;
    const bundles = await client
      .resource(RESOURCES.clusterTrustBundles)
      .list()
      .catch((error) => (isNotFound(error) ? undefined : Promise.reject(error)));
    // An update without a change must not count as one, although the new release has a new default.
    const sets = client.resource(RESOURCES.statefulSets, NAMESPACE);
    const { metadata, spec } = await sets.patch(SET.metadata.name, "merge", { spec: { replicas: 0 } });
    return bundles?.items.length !== 0 && { minor, publishesBundle: bundles !== undefined, set: { generation: metadata.generation, spec } };
  });
}

/** Each of them may only ever see a master that is gone, and go on at another one. */
class Clients {
  readonly #puts: Puts;
  readonly #watcher: Watcher;
  readonly #follower: Follower;
  readonly #lives: Lives;
  readonly #over = new AbortController();
  readonly #working: readonly Promise<void>[];

  constructor(
    client: RestClient,
    { directory, from, everyMs }: { readonly directory: string; readonly from: number; readonly everyMs: number },
  ) {
    const { spec } = JSON.parse(readFileSync(join(directory, "cluster.json"), "utf8")) as ClusterFile;
    const endpoints = spec.masters.flatMap(({ clientUrls }) => clientUrls.slice(0, 1));
    const kubeconfig = join(directory, "kubeconfig");
    const access = readKubeconfig(kubeconfig);
    const random = seededRandom(1);
    this.#puts = new Puts(endpoints);
    this.#watcher = new Watcher({ id: 0, endpoints, prefix: this.#puts.prefix, from: 1 });
    this.#follower = new Follower({
      ...{ kind: "HTTP/1.1", clients: watchClients(access, readFileSync(kubeconfig, "utf8")), servers: [access.server] },
      ...{ path: client.resource(RESOURCES.configMaps, NAMESPACE).path(), scope: "all", from, random },
    });
    this.#lives = new Lives(client, random, 2 * everyMs);
    this.#working = [this.#puts.run(this.#over.signal, everyMs), this.#lives.run(0, "in-use")];
  }

  async stop(): Promise<Seen> {
    const [puts, follower] = [this.#puts, this.#follower];
    this.#over.abort();
    this.#lives.stop();
    await Promise.all(this.#working);
    const names = this.#lives.names[0] ?? [];
    const stored = await puts.stored();
    const heard = (): readonly string[] => this.#watcher.record.receivedEvents.map(({ key }) => key);
    const isAll = (): boolean => heard().length >= stored.length && follower.listener.open(names).length === 0;
    await until("watchers know the end", isAll).catch(() => {});
    this.#watcher.stop();
    await follower.stop();
    puts.close();
    const lost = puts.acknowledged.filter((key) => !stored.includes(key));
    return {
      ...{ puts: puts.acknowledged.length, failed: puts.failed, pauseMs: Math.round(puts.pauseMs), objects: names.length },
      wrong: [
        ...lost.map((key) => `the store lost ${key}`),
        ...(heard().every((key, i) => key === stored[i]) ? [] : [`the store's watch told ${heard().join()} of ${stored.join()}`]),
        ...follower.listener.wrong,
      ],
      late: [
        ...stored.slice(heard().length).map((key) => `the store's watch never told ${key}`),
        ...follower.listener.open(names).map((name) => `the API's watch never told the end of ${name}`),
      ],
    };
  }
}

const [directory = "", everyMs = ""] = process.argv.slice(2);
const transport = httpsTransport(readKubeconfig(join(directory, "kubeconfig")));
const client = new RestClient({ transport, clock: createNodeClock(), userAgent: "kubectl" });
const print = (line: string): void => void process.stdout.write(`${line}\n`);

await until("the pod is made", () => client.resource<Pod>(RESOURCES.pods, NAMESPACE).create(POD as never));
await until("the set is made", () => client.resource(RESOURCES.statefulSets, NAMESPACE).create(SET as never));
const state = await podState(client);
const from = Number((await insist("list", () => client.resource(RESOURCES.configMaps, NAMESPACE).list())).resourceVersion);
const clients = new Clients(client, { directory, from, everyMs: Number(everyMs) });
print(state);
for await (const minor of createInterface({ input: process.stdin }))
  print(minor === "" ? await podState(client) : JSON.stringify(await served(client, minor)));
print(JSON.stringify(await clients.stop()));
transport.close();
