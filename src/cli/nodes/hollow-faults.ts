import { actOnHollowNodes, findHollowNodes, type HollowNode, observeFailedNodes } from "../../cluster/members/index.ts";
import { type HollowNodeAction, isNodeVerb, VERBS } from "../../faults/table/index.ts";
import { observeLocalCluster, requireClusterFile } from "../../operations/observe/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { bad, ok, warn } from "../style.ts";
import { printFaultJson } from "../verbs/fault-output.ts";

const NAMES_SHOWN_MAX = 8;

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
  const isOne = all.length === 1;
  if (output === "json") {
    const view = await observeLocalCluster(dataDir);
    return printFaultJson({ action, nodes: changed, forMs }, { ...view, hollowNodes: await observeFailedNodes(dataDir, view.file) }, out);
  }
  if (!isNodeVerb(action)) {
    const how = changed.length === 0 ? "already" : "again";
    out.print(ok(out.style, `${listNames(all)} ${isOne ? "runs" : "run"} ${how}`));
  } else {
    const { participle, endedBy } = VERBS[action];
    const repair = endedBy === "heal" ? "trimast heal" : `trimast ${endedBy} ${names.join(" ")}`;
    const effect = `${isOne ? "it becomes" : "they become"} NotReady within a minute, and pods are evicted when their tolerations end`;
    out.print(bad(out.style, `${listNames(all)} ${isOne ? "is" : "are"} ${participle}`));
    out.print(warn(out.style, `${effect}   ${addDataDirToHint(`heal: ${repair}`, dataDir)}`));
  }
  return EXIT.done;
}
