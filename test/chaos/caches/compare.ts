// Compares what each master's API lists with the keys in the store. The simulator and the runs on real processes share it.
import { builtinRows } from "../../../src/control-plane/apiserver/index.ts";
import type { ApiObject } from "../../../src/kube/api/index.ts";
import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { prefixEnd, type RangeRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";

export interface ComparedCluster {
  readonly masters: readonly string[];
  /** Sends one request to one master. It resolves to undefined if the master cannot be reached. */
  request(master: string, method: string, path: string, body?: object): Promise<{ code: number; text: string } | undefined>;
  /** Resolves to undefined if the store does not respond. */
  range(
    request: RangeRequest,
  ): Promise<{ header: { revision: number }; kvs: readonly { key: Uint8Array; modRevision: number }[] } | undefined>;
  sleep(ms: number): Promise<void>;
}

interface Definition {
  spec: { group: string; names: { plural: string }; versions: { name: string; storage: boolean }[] };
}

const ATTEMPTS_MAX = 600;
const ATTEMPT_PAUSE_MS = 100;
const EXAMPLES_MAX = 3;

const basePath = (group: string, version: string) => (group === "" ? `/api/${version}` : `/apis/${group}/${version}`);

/** Each built-in kind that is stored. Events are listed twice, because two groups serve them. */
export const BUILT_IN = builtinRows.flatMap(({ stored, group, versions, resource, kind, namespaced }) =>
  stored ? [{ group, kind, resource, namespaced, prefix: stored.prefix, base: basePath(group, versions[0]?.name ?? "") }] : [],
);

export async function insist<T>(cluster: ComparedCluster, what: string, attempt: () => Promise<T | undefined>): Promise<T> {
  for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++, await cluster.sleep(ATTEMPT_PAUSE_MS)) {
    const result = await attempt();
    if (result !== undefined) return result;
  }
  throw new Error(`${what} keeps failing`);
}

/** Returns undefined for a custom resource whose definition has just been deleted. */
async function list(cluster: ComparedCluster, master: string, path: string) {
  const { code, text } = await insist(cluster, `GET ${path} at ${master}`, async () => {
    const reply = await cluster.request(master, "GET", path);
    return reply?.code === 200 || reply?.code === 404 ? reply : undefined;
  });
  return code === 200 ? JSON.parse(text) : undefined;
}

async function customResources(cluster: ComparedCluster, master: string) {
  const { items } = await list(cluster, master, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions");
  return items.map(({ spec: { group, names, versions } }: Definition) => ({
    resource: names.plural,
    prefix: `/registry/${group}/${names.plural}/`,
    base: basePath(group, versions.find(({ storage }) => storage)?.name ?? ""),
    isCustom: true,
  }));
}

/** Returns a line for each resource that a master lists differently from the store, and the number of objects that were compared. */
export async function compareWithStore(cluster: ComparedCluster) {
  const range = (request: Parameters<typeof rangeRequest>[0]) =>
    insist(cluster, "a read of the store", () => cluster.range(rangeRequest(request)));
  const { header } = await range({ key: utf8("/registry"), countOnly: true });
  const wrong: string[] = [];
  let objects = 0;
  for (const master of cluster.masters)
    for (const { base, resource, prefix, isCustom } of [...BUILT_IN, ...(await customResources(cluster, master))]) {
      // Such a list always comes from the cache. One with an exact revision could come from the store, and hide a difference.
      const query = `resourceVersion=${header.revision}&resourceVersionMatch=NotOlderThan`;
      const listed = await list(cluster, master, `${base}/${resource}?${query}`);
      if (listed === undefined && isCustom) continue;
      const revision = Number(listed.metadata.resourceVersion);
      const { kvs } = await range({ key: utf8(prefix), rangeEnd: prefixEnd(utf8(prefix)), revision, keysOnly: true });
      const stored = new Set(kvs.map(({ key, modRevision }) => `${utf8Text(key).slice(prefix.length)}@${modRevision}`));
      const cached = new Set<string>(
        listed.items.map(({ metadata: m }: ApiObject) => `${m.namespace ? `${m.namespace}/` : ""}${m.name}@${m.resourceVersion}`),
      );
      objects += stored.size;
      for (const [what, keys] of [
        ["lacks", stored.difference(cached)],
        ["has a surplus of", cached.difference(stored)],
      ] as const) {
        const examples = [...keys].slice(0, EXAMPLES_MAX).join(", ");
        if (keys.size > 0) wrong.push(`cache: ${master} ${what} ${keys.size} of ${base}/${resource} at revision ${revision}: ${examples}`);
      }
    }
  return { wrong, objects };
}
