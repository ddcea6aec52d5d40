import {
  type BeginRequest,
  ControlUnreachable,
  controlPost,
  type EndRequest,
  type ResolvedVictims,
  type ResolveRequest,
  type RunRefusal,
} from "../../cluster/control/index.ts";
import { chaosSocketPath } from "../../cluster/directory/index.ts";
import { VERBS } from "../../faults/table/index.ts";
import { observeLocalCluster } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { ok } from "../style.ts";
import { type FaultResult, type OutputFlags, printFaultJson } from "./fault-output.ts";

// Lets the commands that inject faults talk to `trimast run --chaos`, if their cluster belongs to one.

/** A run that waits for its application sends heartbeats, so only one that is suspended or stuck is silent for this long. */
const SILENCE_MS_MAX = 30_000;

/** Returns undefined if the cluster belongs to no chaos run. */
async function post<T extends object>(dataDir: string, path: string, body: object): Promise<T | undefined> {
  try {
    const response = await controlPost<T | RunRefusal>(chaosSocketPath(dataDir), path, body, { timeoutMs: SILENCE_MS_MAX });
    if ("refusal" in response) throw new CliError("TE0203", response.refusal.text, { fix: response.refusal.fix });
    return response;
  } catch (error) {
    if (!(error instanceof ControlUnreachable)) throw error;
    if (error.isClosed || (error.cause as NodeJS.ErrnoException)?.code === "ENOTDIR") return undefined;
    throw new CliError("TE0204", `the chaos run of this cluster did not respond: ${error.message}`, {
      fix: "if trimast run is suspended, resume it and repeat this command",
      cause: error,
    });
  }
}

/** Separates a run's services from the masters, and replaces `used`, `unused` and `holder`. Outside a run, the names stay as they are. */
export async function resolveVictims(dataDir: string, names: readonly string[], { isRepair = false } = {}): Promise<ResolvedVictims> {
  const request: ResolveRequest = { names, isRepair };
  const victims = (await post<ResolvedVictims>(dataDir, "/resolve", request)) ?? { masters: names, services: [] };
  if (victims.masters.length > 0 && victims.services.length > 0)
    throw new CliError("TE0002", `${names.join(" ")} mixes masters and services`, { fix: "use one command for each" });
  return victims;
}

/** Call this just before the fault is injected into these masters. */
export async function recordFault(dataDir: string, fault: Omit<BeginRequest, "services">): Promise<void> {
  await post(dataDir, "/begin", { ...fault, services: [] });
}

/** Ends the faults of services. For masters, call this just before the repair. */
export async function endFaults(dataDir: string, request: EndRequest): Promise<void> {
  await post(dataDir, "/end", request);
}

export async function disturbServices(
  dataDir: string,
  fault: Omit<BeginRequest, "masters">,
  flags: OutputFlags,
  out: Out,
): Promise<ExitCode> {
  const { verb, services } = fault;
  const { participle, endedBy } = VERBS[verb];
  await post(dataDir, "/begin", { ...fault, masters: [] });
  if (flags.output === "json")
    return printFaultJson({ action: verb, services, forMs: fault.forMs }, await observeLocalCluster(dataDir), out);
  out.print(ok(out.style, `${services.join(", ")} ${services.length === 1 ? "is" : "are"} ${participle}`));
  out.print(`    next: trimast ${endedBy === "heal" ? endedBy : `${endedBy} ${services.join(" ")}`}`);
  return EXIT.done;
}

export async function reportRestored(
  dataDir: string,
  result: FaultResult & ResolvedVictims,
  flags: OutputFlags,
  out: Out,
): Promise<ExitCode> {
  if (flags.output === "json") return printFaultJson(result, await observeLocalCluster(dataDir), out);
  const { services } = result;
  out.print(ok(out.style, `${services.join(", ")} ${services.length === 1 ? "runs" : "run"} again`));
  return EXIT.done;
}
