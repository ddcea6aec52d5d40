import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { type ClusterFile, readClusterFile } from "../../../src/cluster/directory/index.ts";
import type { TestApi } from "../../kit/api.ts";
import { sumOf } from "../../kit/samples.ts";
import { until } from "../../kit/until.ts";

/** What a process takes of the machine, and how long it takes to answer; `undefined` where it does not say. */
export const MEASURES = ["memory MB", "disk MB", "files", "threads", "timers", "answer ms"] as const;
export type Measure = (typeof MEASURES)[number];
export interface Usage extends Readonly<Record<Measure, number | undefined>> {
  readonly pid: number;
}

const MB = 1024 * 1024;
const ANSWERS = 5;

/** What can be asked of a process. */
interface Asked {
  /** Pages of metrics: one a thread. */
  readonly pages: readonly (() => Promise<string>)[];
  answer(): Promise<unknown>;
  readonly folder: string;
}

/** Of each process of the cluster, by name. One that was killed is missing. */
export async function usageOf(api: TestApi): Promise<Readonly<Record<string, Usage>>> {
  const file = readClusterFile(api.directory);
  const usage: Record<string, Usage> = {};
  for (const { name, pid } of [...(file?.masters ?? []), ...(file?.nodes ?? [])]) {
    const held = ofProcess(pid);
    const asked = file && (masterOf(api, file, name) ?? (await nodeOf(api, name)));
    if (held === undefined || asked === undefined) continue;
    usage[name] = {
      pid,
      ...held,
      "disk MB": folderBytes(asked.folder) / MB,
      timers: await timersOf(asked),
      "answer ms": await answerMsOf(asked),
    };
  }
  return usage;
}

function masterOf(api: TestApi, { spec }: ClusterFile, name: string): Asked | undefined {
  const master = spec.masters.find((m) => m.name === name);
  if (master === undefined) return undefined;
  const ask = async (path: string) => (await api.requestAt(master.apiUrl ?? "", "GET", path, undefined, {})).text;
  return {
    pages: [async () => (await fetch(`${master.clientUrls[0]}/metrics`)).text(), () => ask("/metrics")],
    answer: () => ask("/api/v1/namespaces/default"),
    folder: join(api.directory, name),
  };
}
/** Asked through a master, as `kubectl logs` is. */
async function nodeOf(api: TestApi, process: string): Promise<Asked> {
  const isHollow = process.startsWith("nodes-");
  const selector = encodeURIComponent(isHollow ? "trimast.dev/hollow" : "!trimast.dev/hollow");
  const { items } = (
    await until("nodes are listed", () => api.request("GET", `/api/v1/nodes?limit=1&labelSelector=${selector}`))
  ).json() as {
    readonly items?: readonly { readonly metadata: { readonly name: string } }[];
  };
  const ask = async (path: string) => (await api.request("GET", `/api/v1/nodes/${items?.[0]?.metadata.name}/proxy/${path}`)).text;
  return { pages: [() => ask("metrics")], answer: () => ask("healthz"), folder: join(api.directory, isHollow ? "none" : "node") };
}

function ofProcess(pid: number): Pick<Usage, "memory MB" | "files" | "threads"> | undefined {
  try {
    const status = readFileSync(`/proc/${pid}/status`, "utf8");
    const number = (field: string): number => Number(new RegExp(`^${field}:\\s+(\\d+)`, "m").exec(status)?.[1]);
    return { "memory MB": number("VmRSS") / 1_024, files: readdirSync(`/proc/${pid}/fd`).length, threads: number("Threads") };
  } catch {
    return undefined;
  }
}

/** Files and folders come and go while they are counted. */
function folderBytes(folder: string): number {
  try {
    return readdirSync(folder, { withFileTypes: true }).reduce((sum, entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return sum + folderBytes(path);
      return sum + (entry.isFile() ? (statSync(path, { throwIfNoEntry: false })?.size ?? 0) : 0);
    }, 0);
  } catch {
    return 0;
  }
}

async function timersOf({ pages }: Asked): Promise<number | undefined> {
  const counts = await Promise.all(
    pages.map((page) =>
      page().then(
        (text) => sumOf(text, ["nodejs_active_resources", 'type="Timeout"']),
        () => undefined,
      ),
    ),
  );
  return counts.every((count) => count === undefined) ? undefined : counts.reduce<number>((sum, count) => sum + (count ?? 0), 0);
}

/** The median, each on a connection of its own. */
async function answerMsOf({ answer }: Asked): Promise<number | undefined> {
  const times: number[] = [];
  for (let i = 0; i < ANSWERS; i++) {
    const from = performance.now();
    if (
      await answer().then(
        () => true,
        () => false,
      )
    )
      times.push(performance.now() - from);
  }
  return times.sort((a, b) => a - b)[times.length >> 1];
}
