import { type ClusterView, verdictOf } from "../../cluster/members/index.ts";
import type { FaultVerb, HollowNodeAction } from "../../faults/table/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { problemsOf, quorumLines } from "../printers.ts";
import { ok, warn } from "../style.ts";

// Prints the result of a command that injects or ends a fault. Scripts depend on the shape of its JSON.
// `kill` of a master has another shape, which is in ../printers.ts.

export interface OutputFlags {
  readonly output?: string | undefined;
}

export interface FaultResult {
  readonly action: FaultVerb | HollowNodeAction;
  readonly masters?: readonly string[];
  readonly nodes?: readonly string[];
  readonly services?: readonly string[];
  /** The fault ends by itself after this time. */
  readonly forMs?: number | undefined;
  /** These masters or processes of nodes did not confirm the repair. */
  readonly unhealed?: readonly string[];
}

/** `view` is the cluster's state just after the action. */
export function printFaultJson(result: FaultResult, view: ClusterView, out: Out): ExitCode {
  const state = { quorum: view.quorum, verdict: verdictOf(view), problems: problemsOf(view) };
  out.print(JSON.stringify({ masters: [], nodes: [], services: [], ...result, ...state }));
  return EXIT.done;
}

interface FaultReport extends FaultResult {
  readonly what: string;
  readonly undo: string;
}

/** Says what was done, what is broken now, and what to type next. */
export function reportFault({ what, undo, ...result }: FaultReport, view: ClusterView, { output }: OutputFlags, out: Out): ExitCode {
  if (output === "json") return printFaultJson(result, view, out);
  out.print((result.unhealed?.length ? warn : ok)(out.style, what));
  for (const line of quorumLines(out.style, view)) out.print(line);
  out.print(`    next: ${addDataDirToHint(undo, view.dataDir)}`);
  return EXIT.done;
}

/** Sends a command's progress to standard error, if standard output is for its JSON. */
export const forProgress = (out: Out, { output }: OutputFlags): Out =>
  output === "json" ? { ...out, print: out.complain, style: out.errorStyle } : out;
