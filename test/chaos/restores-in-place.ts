// Restores a real cluster in place again and again, and kills the command at a random moment of each restore. The cluster must then have
// all of its former data or all of the backup's, repeating the command must finish it, and the former data must stay on disk.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { seededRandom, utf8, utf8Text } from "../../src/lib/base/index.ts";
import { type EtcdApi, prefixEnd, putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { connect } from "../kit/etcd.ts";
import { KILLER } from "../kit/killer.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { until } from "../kit/until.ts";

const RESTORE = ["snapshot", "restore", "saved.db", "--in-place", "--yes", "--data-dir", "data"];
const SAVED_KEYS = Array.from({ length: 20 }, (_, i) => `key/saved-${String(i).padStart(2, "0")}`);
/** This is about the number of times that a restore renames or removes a file. */
const FILE_STEPS_MAX = 45;

export interface InPlaceOptions {
  readonly seed: number;
  readonly repeats: number;
  readonly progress: (line: string) => void;
}

export interface InPlaceCounts {
  /** After these kills, the cluster was started, and had its former or the restored data. */
  former: number;
  restored: number;
  /** After these kills, the command was repeated without a start in between. */
  repeatedDirectly: number;
  /** So many of all kills left the marker of an unfinished restore. */
  leftMarker: number;
}

async function onEachMaster<T>(at: Workshop, use: (api: EtcdApi) => Promise<T>, count?: number): Promise<readonly T[]> {
  const ask = async (endpoints: readonly string[]): Promise<T> => {
    const store = await connect([...endpoints]);
    return until("the master answers", async () => [await use(store.api)] as const)
      .then(([result]) => result)
      .finally(() => store.close());
  };
  return Promise.all(
    at
      .clusterFile("data")
      .spec.masters.slice(0, count)
      .map(({ clientUrls }) => ask(clientUrls)),
  );
}

const put = (at: Workshop, keys: readonly string[]) =>
  onEachMaster(at, (api) => Promise.all(keys.map((key) => api.put({}, putRequest({ key: utf8(key), value: utf8(key) })))), 1);

/** Rejects unless all masters have the same keys, which are either the backup's or those and `laterKey`. */
async function readState(at: Workshop, laterKey: string): Promise<{ readonly data: "former" | "restored"; readonly revision: number }> {
  const request = rangeRequest({ key: utf8("key/"), rangeEnd: prefixEnd(utf8("key/")) });
  const responses = await onEachMaster(at, async (api) => api.range({}, request));
  const lists = new Set(responses.map(({ kvs }) => kvs.map(({ value }) => utf8Text(value)).join()));
  const revision = Math.max(...responses.map(({ header }) => header.revision));
  if (lists.size === 1 && lists.has(SAVED_KEYS.join())) return { data: "restored", revision };
  if (lists.size === 1 && lists.has([laterKey, ...SAVED_KEYS].join())) return { data: "former", revision };
  throw new Error(`the masters have neither the former nor the restored data: ${[...lists].join(" | ")}`);
}

/** A write is acknowledged when a majority has it, so a majority must have kept it. */
function throwIfNotKept(at: Workshop, key: string): void {
  const { masters } = at.clusterFile("data").spec;
  const hasKey = (folder: string): boolean =>
    readdirSync(folder, { recursive: true, withFileTypes: true }).some(
      (file) => file.isFile() && readFileSync(join(file.parentPath, file.name)).includes(key),
    );
  const keeping = masters.filter(({ name }) => {
    const numbers = readdirSync(at.path("data", name)).flatMap(
      (folder) => /^before-restore-(\d+)$/.exec(folder)?.slice(1).map(Number) ?? [],
    );
    // If the killed command had finished, its repetition has added a second folder.
    return numbers
      .toSorted((a, b) => b - a)
      .slice(0, 2)
      .some((number) => hasKey(at.path("data", name, `before-restore-${number}`)));
  });
  if (keeping.length <= masters.length / 2) throw new Error(`${key} is in the former data of only ${keeping.length} masters`);
}

/** Rejects at the first loss. A restore that ends before its kill does not count. */
export async function runKilledRestores({ seed, repeats, progress }: InPlaceOptions): Promise<InPlaceCounts> {
  const random = seededRandom(seed);
  const at = new Workshop();
  const counts: InPlaceCounts = { former: 0, restored: 0, repeatedDirectly: 0, leftMarker: 0 };
  try {
    at.write("killer.mjs", KILLER);
    const killer = nodeOptionsWith(`--import ${pathToFileURL(at.path("killer.mjs"))}`);
    await at.done("up", "--detach", "--roles", "store", "--ports", "auto", "--no-context", "--data-dir", "data");
    await put(at, SAVED_KEYS);
    await at.done("snapshot", "save", "saved.db", "--data-dir", "data");
    const beganMs = performance.now();
    await at.run(RESTORE, { env: {} });
    const spanMs = Math.round(performance.now() - beganMs);
    for (let round = 0, killed = 0; killed < repeats; round++) {
      const laterKey = `key/later-${round}-end`;
      await put(at, [laterKey]);
      const before = await readState(at, laterKey);
      // Files are moved in a small part of the command's time, so every second kill is aimed at one of those steps.
      const [afterMs, step] = [1 + random.below(spanMs), 1 + random.below(FILE_STEPS_MAX)];
      const isTimed = killed % 2 === 0;
      const { code, stderr } = await at.run(
        RESTORE,
        isTimed ? { env: {}, timeoutMs: afterMs } : { env: { KILL_AT: `${step}`, NODE_OPTIONS: killer } },
      );
      if (code !== null && code !== 0) throw new Error(`the restore failed: ${stderr}`);
      if (code === null) {
        if (readdirSync(at.path("data")).includes("restoring")) counts.leftMarker++;
        const startsFirst = random.below(2) === 0;
        if (startsFirst) await at.done("start", "--all", "--data-dir", "data");
        const outcome = startsFirst ? (await readState(at, laterKey)).data : "repeatedDirectly";
        counts[outcome]++;
        progress(`kill ${++killed} of ${repeats}, ${isTimed ? `after ${afterMs} ms` : `at step ${step}`}: ${outcome}`);
        await at.done(...RESTORE);
      }
      const after = await readState(at, laterKey);
      if (after.data !== "restored") throw new Error("the cluster has its former data after a complete restore");
      if (after.revision <= before.revision) throw new Error(`the revision went from ${before.revision} to ${after.revision}`);
      throwIfNotKept(at, laterKey);
    }
    return counts;
  } finally {
    await at.close();
  }
}
