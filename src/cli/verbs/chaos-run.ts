import {
  type BeginRequest,
  ControlRefused,
  ControlUnreachable,
  controlPost,
  type EndRequest,
  type ResolvedVictims,
} from "../../cluster/control/index.js";
import { chaosSocketPath } from "../../cluster/directory/index.js";
import { VERBS } from "../../faults/table/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { ok } from "../style.js";

// Lets the commands that inject faults talk to `trimast run --chaos`, if their cluster belongs to one.

/** The run responds only when its application is ready, and its `--patience` for that has no upper limit. */
const RESPONSE_MS_MAX = 24 * 3_600_000;

/** Returns undefined if the cluster belongs to no chaos run. */
async function post<T>(dataDir: string, path: string, body: object): Promise<T | undefined> {
  try {
    return await controlPost<T>(chaosSocketPath(dataDir), path, body, { timeoutMs: RESPONSE_MS_MAX });
  } catch (error) {
    if (error instanceof ControlRefused) throw new CliError("TE0203", error.message, { fix: "name a master, or a service of the run" });
    if (error instanceof ControlUnreachable && (error.isClosed || (error.cause as NodeJS.ErrnoException)?.code === "ENOTDIR"))
      return undefined;
    throw error;
  }
}

/** Separates a run's services from the masters, and replaces `used`, `unused` and `holder`. Outside a run, the names stay as they are. */
export async function resolveVictims(dataDir: string, names: readonly string[]): Promise<ResolvedVictims> {
  const victims = (await post<ResolvedVictims>(dataDir, "/resolve", { names })) ?? { masters: names, services: [] };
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

export async function disturbServices(dataDir: string, fault: Omit<BeginRequest, "masters">, out: Out): Promise<ExitCode> {
  const { verb, services } = fault;
  const { participle, endedBy } = VERBS[verb];
  await post(dataDir, "/begin", { ...fault, masters: [] });
  out.print(ok(out.style, `${services.join(", ")} ${services.length === 1 ? "is" : "are"} ${participle}`));
  out.print(`    next: trimast ${endedBy === "heal" ? endedBy : `${endedBy} ${services.join(" ")}`}`);
  return EXIT.done;
}

export function reportRestored({ services }: ResolvedVictims, out: Out): ExitCode {
  out.print(ok(out.style, `${services.join(", ")} ${services.length === 1 ? "runs" : "run"} again`));
  return EXIT.done;
}
