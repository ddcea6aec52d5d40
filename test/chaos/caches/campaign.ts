import type { Random } from "../../../src/lib/base/index.ts";
import { MINIMAL_OBJECTS, minimalName } from "../../kit/minimal-objects.ts";
import { pick } from "../../sim/weather.ts";
import { BUILT_IN, type ComparedCluster, compareWithStore, insist } from "./compare.ts";

const WRITERS = 6;
const WRITE_PAUSE_MS_MAX = 6;
/** Few names make creations, updates and deletions equally likely to succeed. */
const NAMES = 4;
/** These kinds are loaded while a master already follows the store, so half of all writes go to them. */
const LOADED_LATE = BUILT_IN.filter(({ resource }) => ["events", "pods", "replicasets", "jobs", "controllerrevisions"].includes(resource));
/** The writes go on for this long after a master is ready, because Events are loaded after that. */
const AFTERMATH_MS = 100;

export interface RestartedCluster extends ComparedCluster {
  kill(master: string): Promise<unknown>;
  /** Resolves when the master is ready. */
  start(master: string): Promise<unknown>;
}

async function write(cluster: ComparedCluster, master: string, row: (typeof BUILT_IN)[number], verb: string, random: Random) {
  const kind = `${row.group}/${row.kind}`;
  const name = minimalName(kind, `written-${random.below(NAMES)}`);
  const collection = `${row.base}/${row.namespaced ? "namespaces/default/" : ""}${row.resource}`;
  const metadata = { name, labels: { round: String(random.below(1_000_000)) } };
  const reply = await (verb === "POST"
    ? cluster.request(master, verb, collection, { ...MINIMAL_OBJECTS[kind], metadata })
    : cluster.request(master, verb, `${collection}/${name}`, verb === "PATCH" ? { metadata } : undefined));
  return reply !== undefined && reply.code < 300;
}

/** Restarts masters while clients write every built-in kind, and compares all caches with the store after each restart. */
export async function playRestarts(cluster: RestartedCluster, random: Random, restarts: number, progress = (_line: string) => {}) {
  const first = cluster.masters[0] as string;
  await cluster.request(first, "POST", "/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  for (const row of BUILT_IN)
    await insist(cluster, `creating a ${row.kind}`, async () => (await write(cluster, first, row, "POST", random)) || undefined);
  const report = { restarts: 0, kinds: BUILT_IN.length, writes: 0, objects: 0, wrong: [] as string[] };
  while (report.restarts < restarts && report.wrong.length === 0) {
    const victim = pick(random, cluster.masters);
    const others = cluster.masters.filter((master) => master !== victim);
    let isWriting = true;
    const keepWriting = async (own: Random) => {
      for (; isWriting; await cluster.sleep(1 + own.below(WRITE_PAUSE_MS_MAX))) {
        const row = pick(own, own.chance(1, 2) ? LOADED_LATE : BUILT_IN);
        if (await write(cluster, pick(own, others), row, pick(own, ["POST", "PATCH", "DELETE"]), own)) report.writes++;
      }
    };
    await cluster.kill(victim);
    const writers = Array.from({ length: WRITERS }, (_, i) => keepWriting(random.fork(`writer ${report.restarts} ${i}`)));
    try {
      const before = report.writes;
      await insist(cluster, "a write without the master", async () => report.writes > before || undefined);
      await cluster.start(victim);
      await cluster.sleep(AFTERMATH_MS);
    } finally {
      isWriting = false;
      await Promise.all(writers);
    }
    const { wrong, objects } = await compareWithStore(cluster);
    report.restarts++;
    report.objects += objects;
    report.wrong.push(...wrong);
    progress(`restart ${report.restarts}, of ${victim}: ${report.writes} writes so far`);
  }
  return report;
}
