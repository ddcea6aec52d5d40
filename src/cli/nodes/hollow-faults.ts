import { actOnHollowNodes, findHollowNodes, type HollowNode, observeFailedNodes } from "../../cluster/members/index.ts";
import { type HollowNodeAction, isNodeVerb, VERBS } from "../../faults/table/index.ts";
import { formatExactDuration } from "../../lib/base/words/index.ts";
import { observeLocalCluster, requireClusterFile } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { bad, ok, warn } from "../style.ts";
import { printFaultJson } from "../verbs/fault-output.ts";

const NAMES_SHOWN_MAX = 8;
/** The node controller waits for 50 s after the last heartbeat, which may be 11 s old when a fault begins. */
const UNNOTICED_MS_MAX = 35_000;

interface NodeCommand {
  readonly dataDir: string;
  readonly names: readonly string[];
  readonly action: HollowNodeAction;
  readonly forMs?: number | undefined;
  readonly output?: string | undefined;
}

const listNames = (names: readonly string[]): string =>
  names.length > NAMES_SHOWN_MAX
    ? `${names.slice(0, NAMES_SHOWN_MAX).join(", ")} and ${names.length - NAMES_SHOWN_MAX} more`
    : names.join(", ");

export const namesHollowNodes = (dataDir: string, names: readonly string[]): readonly HollowNode[] | undefined =>
  findHollowNodes(requireClusterFile(dataDir), names);

/** Carries out a command that names hollow nodes. Returns undefined if it names none. */
export async function runOnHollowNodes({ dataDir, names, action, forMs, output }: NodeCommand, out: Out): Promise<ExitCode | undefined> {
  const nodes = namesHollowNodes(dataDir, names);
  if (nodes === undefined) return undefined;
  const changed = await actOnHollowNodes({ dataDir, file: requireClusterFile(dataDir) }, nodes, action, forMs);
  const all = nodes.map(({ name }) => name);
  if (output === "json") {
    const view = await observeLocalCluster(dataDir);
    return printFaultJson({ action, nodes: changed, forMs }, { ...view, hollowNodes: await observeFailedNodes(dataDir, view.file) }, out);
  }
  const { failed } = await observeFailedNodes(dataDir, requireClusterFile(dataDir));
  const faults = new Map(failed.map(({ name, fault }) => [name, fault]));
  // A node that the action has not changed keeps its state, as a killed one does when it is stopped.
  const isChanged = new Set(changed);
  const stateOf = (name: string) => (isChanged.has(name) ? (isNodeVerb(action) ? action : "again") : (faults.get(name) ?? "already"));
  for (const [state, some] of Map.groupBy(all, stateOf)) {
    const isRunning = state === "again" || state === "already";
    const [runs, is] = some.length === 1 ? ["runs", "is"] : ["run", "are"];
    const time = state === action && forMs !== undefined ? `, for ${formatExactDuration(forMs)}` : "";
    out.print(
      isRunning
        ? ok(out.style, `${listNames(some)} ${runs} ${state}`)
        : bad(out.style, `${listNames(some)} ${is} ${VERBS[state].participle}${time}`),
    );
  }
  if (isNodeVerb(action) && changed.length > 0) {
    const { endedBy } = VERBS[action];
    const repair = endedBy === "heal" ? "trimast heal" : `trimast ${endedBy} ${names.join(" ")}`;
    out.print(warn(out.style, `${describeEffect(changed.length === 1, forMs)}   ${addDataDirToHint(`heal: ${repair}`, dataDir)}`));
  }
  return EXIT.done;
}

function describeEffect(isOne: boolean, forMs: number | undefined): string {
  const [they, become] = isOne ? ["it", "becomes"] : ["they", "become"];
  if (forMs === undefined) return `${they} ${become} NotReady within a minute, and pods are evicted when their tolerations end`;
  if (forMs < UNNOTICED_MS_MAX) return "Kubernetes will not notice, because it waits for about 50 s of silence";
  return `${they} ${become} NotReady after about 50 s of silence, and pods are evicted if their tolerations end before the fault does`;
}

/** Stops and starts the named hollow nodes, which restarts their containers. Returns undefined if none is named. */
export async function restartHollowNodes(
  dataDir: string,
  names: readonly string[],
  isRolling: boolean,
  out: Out,
): Promise<ExitCode | undefined> {
  const nodes = names.length === 0 ? undefined : namesHollowNodes(dataDir, names);
  if (nodes === undefined) return undefined;
  if (isRolling)
    throw new CliError("TE0002", "--rolling is for masters: hollow nodes restart at once", { fix: `trimast restart ${names.join(" ")}` });
  const cluster = { dataDir, file: requireClusterFile(dataDir) };
  await actOnHollowNodes(cluster, nodes, "stop");
  out.print(ok(out.style, `${listNames(await actOnHollowNodes(cluster, nodes, "start"))} restarted`));
  return EXIT.done;
}
