import type { PodExplanation } from "../../control-plane/scheduler/index.ts";
import { isNotFound } from "../../kube/client/index.ts";
import { toOneLine } from "../../lib/base/index.ts";
import { ApiUnreachable, whyPod } from "../../master/loops/index.ts";
import { requireClusterFile, requireRunningKubeconfigPath } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { bad, ok, paint, type Style, textWidth } from "../style.ts";

export interface WhyFlags {
  readonly namespace?: string;
  readonly dataDir?: string;
  readonly json?: boolean;
}

/** Prints each scheduler plugin's verdict on each node for this pod. */
export async function why(what: string, flags: WhyFlags, out: Out): Promise<ExitCode> {
  const name = /^(?:pods?|po)\/(.+)$/.exec(what)?.[1];
  if (name === undefined) throw new CliError("TE0002", `${what}: write pod/NAME`, { fix: "trimast why pod/NAME [-n NAMESPACE]" });
  const dataDir = dataDirOf(flags.dataDir, process.env);
  requireClusterFile(dataDir);
  const namespace = flags.namespace ?? "default";
  const explanation = await whyPod(dataDir, requireRunningKubeconfigPath(dataDir), namespace, name).catch((error: Error) => {
    if (error instanceof ApiUnreachable) throw new CliError("TE0403", error.message);
    const fix = `trimast kubectl get pods -n ${shellQuote(namespace)}, or another namespace: -n NAMESPACE`;
    throw new CliError("TE0503", error.message, { fix: isNotFound(error) ? fix : "trimast status" });
  });
  if (flags.json) out.print(JSON.stringify({ namespace, name, ...explanation }));
  else for (const line of formatExplanation(out.style, `${namespace}/${name}`, explanation)) out.print(line);
  return EXIT.done;
}

function refusalText({ plugin, reasons, shortages }: PodExplanation["nodes"][number]["refusals"][number]): string {
  return toOneLine(`${shortages?.map(({ reason, text }) => `${reason}: ${text}`).join("; ") || reasons.join(", ")} (${plugin})`);
}

export function formatExplanation(style: Style, pod: string, explanation: PodExplanation): readonly string[] {
  const head =
    explanation.node === "" || explanation.isNodeMissing ? bad(style, `${pod} has no node`) : ok(style, `${pod} is on ${explanation.node}`);
  const notes = [explanation.message, explanation.caveat].flatMap((note) => (note ? `    ${toOneLine(note)}` : []));
  const first = [head, ...notes];
  if (explanation.everywhere)
    return [...first, `    no node will do: ${toOneLine(explanation.everywhere.reasons.join(", "))} (${explanation.everywhere.plugin})`];
  const wide = Math.max(4, ...explanation.nodes.map((n) => textWidth(n.node)));
  const rows = explanation.nodes.map((n) => {
    const name = n.node.padEnd(wide);
    if (n.refusals.length > 0) return `    ${name}  ${n.refusals.map(refusalText).join("; ")}`;
    const scores = n.scores.map((s) => `${s.plugin} ${s.score}`).join(", ");
    return `    ${name}  ${paint(style, "green", "fits")}  ${n.total}${scores === "" ? "" : `  = ${scores}`}`;
  });
  return [...first, ...rows];
}
