import { setTimeout as sleep } from "node:timers/promises";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { TestApi } from "../../kit/api.ts";
import { insistOn } from "../attack.ts";
import { playRestarts } from "./campaign.ts";
import { type ComparedCluster, compareWithStore } from "./compare.ts";

const READ_MS_MAX = 10_000;

function connect(api: TestApi): ComparedCluster & Disposable {
  const store = new RemoteEtcd({ endpoints: api.stores });
  const servers = new Map(api.servers.map((url, i) => [`m${i + 1}`, url]));
  // A connection to a killed master fails one request, which is repeated or does not count.
  api.keepConnections();
  return {
    masters: [...servers.keys()],
    request: (master, method, path, body) => {
      const headers = method === "PATCH" ? { "content-type": "application/merge-patch+json" } : {};
      return api.requestAt(servers.get(master) ?? "", method, path, body, headers).catch(() => undefined);
    },
    range: (request) => store.range({ deadlineMonotonicMs: performance.now() + READ_MS_MAX }, request).catch(() => undefined),
    sleep,
    [Symbol.dispose]: () => store.close(),
  };
}

/** Returns the resources that a master of a running cluster lists differently from the store. */
export async function cacheDifferences(api: TestApi): Promise<readonly string[]> {
  using cluster = connect(api);
  return (await compareWithStore(cluster)).wrong;
}

export async function runCachesChaos({ seed, restarts, progress }: { seed: number; restarts: number; progress(line: string): void }) {
  const api = await TestApi.start(3);
  try {
    using cluster = connect(api);
    const verbs = { kill: (name: string) => insistOn(api, "kill", name), start: (name: string) => insistOn(api, "start", name) };
    return await playRestarts({ ...cluster, ...verbs }, seededRandom(seed), restarts, progress);
  } finally {
    await api.stop();
  }
}
