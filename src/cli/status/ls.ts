import { type ClusterFile, ClusterFileBroken, listLiveMasters, listNamedClusters, readClusterFile } from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { type ClusterView, isHealthy, observeMembers, verdictOf } from "../../cluster/members/index.ts";
import { contextName } from "../../cluster/pki/index.ts";
import { withRemoteMembers } from "../../operations/observe/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded } from "../hints.ts";
import type { Out } from "../out.ts";
import { fromHome, ok, paint, table } from "../style.ts";

export interface ListFlags {
  readonly output?: "text" | "json" | "yaml" | "name";
  readonly json?: boolean;
}

interface ListedCluster {
  readonly name: string;
  /**
   * `degraded` means that some masters are down or sick, but there is a quorum. `unknown` means that too few masters on other machines
   * respond to tell, or that this user may not read the directory. `damaged` means that cluster.json is broken.
   */
  readonly state: "running" | "degraded" | "noQuorum" | "unknown" | "stopped" | "damaged";
  readonly masters: { readonly up: number; readonly members: number };
  /** Of the masters that run; null while none does. */
  readonly version: string | null;
  readonly dataDir: string;
  /** Of kubectl; null without an API. */
  readonly context: string | null;
}

/** All clusters that this user started, wherever they lie. */
export async function listClusters(flags: ListFlags, out: Out): Promise<ExitCode> {
  const clusters = (await Promise.all(listNamedClusters().map(look))).filter((one) => one !== undefined);
  clusters.sort((a, b) => (a.name < b.name ? -1 : 1));
  const format = flags.json ? "json" : (flags.output ?? "text");
  if (format === "json") out.print(JSON.stringify({ clusters }, undefined, 2));
  else if (format === "yaml") out.print((await import("../yaml.ts")).stringify({ clusters }).trimEnd());
  else if (format === "name") for (const { name } of clusters) out.print(name);
  else if (clusters.length === 0) out.print(ok(out.style, addNpxIfNeeded("no clusters   next: trimast up")));
  else out.print(asTable(clusters, out));
  return EXIT.done;
}

async function look({ name, directory }: { readonly name: string; readonly directory: string }): Promise<ListedCluster | undefined> {
  let file: ClusterFile | undefined;
  try {
    file = readClusterFile(directory);
    if (file !== undefined && listLiveMasters(file).length === 0) await throwIfInOtherContainer(directory, file);
  } catch (error) {
    const state = error instanceof ClusterFileBroken ? "damaged" : "unknown";
    return { name, state, masters: { up: 0, members: 0 }, version: null, dataDir: directory, context: null };
  }
  // It was deleted by hand, or its first start failed.
  if (file === undefined) return undefined;
  const view = await withRemoteMembers(directory, await observeMembers(directory, file));
  const { quorum, members } = view;
  const hasApi = file.spec.masters.some((m) => m.apiUrl !== undefined);
  return {
    name,
    state: stateOf(view),
    masters: { up: quorum.up, members: quorum.members },
    version: members.find((m) => m.status !== undefined)?.status?.version ?? null,
    dataDir: directory,
    context: hasApi ? contextName(directory, name) : null,
  };
}

export function stateOf(view: ClusterView): ListedCluster["state"] {
  const verdict = verdictOf(view);
  if (verdict !== "quorum") return verdict;
  return isHealthy(view) ? "running" : "degraded";
}

const STATE_TEXTS: Partial<Record<ListedCluster["state"], string>> = { noQuorum: "no quorum", unknown: "unknown from here" };

function asTable(clusters: readonly ListedCluster[], out: Out): string {
  const head = ["NAME", "STATE", "MASTERS", "VERSION", "DIRECTORY", "CONTEXT"].map((word) => paint(out.style, "dim", word));
  const rows = clusters.map(({ name, state, masters, version, dataDir, context }) => [
    name,
    STATE_TEXTS[state] ?? state,
    `${masters.up}/${masters.members}`,
    version ?? "-",
    fromHome(dataDir),
    context ?? "-",
  ]);
  return table([head, ...rows]);
}
