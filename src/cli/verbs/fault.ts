import { processState, signal } from "../../cluster/directory/index.js";
import {
  ClientFaultRefused,
  type ClusterView,
  clientFaultsIn,
  endClientFault,
  pause,
  setClientFault,
} from "../../cluster/members/index.js";
import {
  type ClientFault,
  FAULT_KINDS,
  type FaultKind,
  type FaultView,
  faultText,
  isFaultKind,
  killsClient,
  rowOf,
} from "../../faults/table/index.js";
import { filled, nearest } from "../../lib/base/index.js";
import { type ProcessRef, refOf } from "../../lib/host/process/index.js";
import { observe } from "../../operations/observe/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { inDirectory } from "../hints.js";
import { HIT_POLL_MS } from "../limits.js";
import type { Out } from "../out.js";
import { bad, ok, table, warn } from "../style.js";
import { durationOf, type FaultFlags, running } from "./faults.js";
import { kill } from "./kill.js";

export interface ClientFaultFlags extends FaultFlags {
  readonly user?: string;
  readonly store?: boolean;
  readonly verb?: string;
  readonly object?: string;
  readonly skip?: string;
  readonly times?: string;
  readonly revision?: string;
  readonly pid?: string;
}

const FLAGS_OF_A_FAULT = ["user", "store", "for", "times", "verb", "object", "skip", "revision", "pid"] as const;
/** The user of the cluster's kubeconfig, with which `up` also starts its own nodes. */
const ADMINISTRATOR = "kubernetes-admin";

/** One fault, aimed at one user of a running cluster. Without arguments: the table of faults. */
export async function fault(args: readonly string[], flags: ClientFaultFlags, out: Out): Promise<ExitCode> {
  if (args.length === 0) return listFaults(flags, out);
  const asked = faultOf(args, flags);
  const victim = victimOf(asked.kind, flags.pid);
  const { view, dataDir } = await running(flags);
  const set = await setClientFault(view, asked).catch((error: unknown) => {
    throw error instanceof ClientFaultRefused ? new CliError("TE0002", error.message, { fix: "trimast fault   lists the faults" }) : error;
  });
  const lasts = flags.for === undefined ? "" : `, for ${flags.for}`;
  out.print(ok(out.style, `${set.user}: ${faultText(set)}${lasts}: ${rowOf(set.kind)[set.side]}`));
  const missed = view.members.filter(({ state }) => state !== "running" && state !== "removed").map(({ name }) => name);
  if (missed.length > 0) out.print(warn(out.style, `not on ${missed.join(",")}: only masters that run on this machine now have it`));
  if (set.side === "api" && set.user === ADMINISTRATOR && (view.file.nodes ?? []).length > 0)
    out.print(
      warn(
        out.style,
        `the hollow nodes and volumes of up are ${ADMINISTRATOR} too, and meet it. Give your client a name: kubectl --as NAME`,
      ),
    );
  if (killsClient(set.kind) || set.kind === "kill-leader") return killAtHit({ view, dataDir, set, victim }, out);
  out.print(inDirectory(`    ${set.hits > 0 ? "it has hit open watches. " : ""}next: trimast clients      trimast heal`, dataDir));
  return EXIT.done;
}

function listFaults(flags: ClientFaultFlags, out: Out): ExitCode {
  const given = FLAGS_OF_A_FAULT.find((flag) => flags[flag] !== undefined);
  if (given !== undefined)
    throw new CliError("TE0001", `--${given} is given, but no fault is named`, { fix: "trimast fault   lists the faults" });
  const rows = FAULT_KINDS.map((kind) => {
    const { api, store, needs, at } = rowOf(kind);
    const sides = [api && "API", store && "store"].filter(Boolean).join(", ");
    return [needs === "delay" ? `${kind} DELAY` : kind, sides, `${api ?? store}${at === "connection" ? " (only in try and tests)" : ""}`];
  });
  out.print(table([["FAULT", "FOR", "WHAT THE CLIENT MEETS"], ...rows]));
  out.print("\n    next: trimast clients      trimast fault --user NAME watch-late secrets 3s");
  return EXIT.done;
}

/** FAULT [RESOURCE or KEY] [DELAY] */
function faultOf([kind = "", ...rest]: readonly string[], flags: ClientFaultFlags): ClientFault {
  if (!isFaultKind(kind)) {
    const near = nearest(kind, FAULT_KINDS);
    throw new CliError("TE0002", `${kind} is no fault${near === undefined ? "" : `. Did you mean ${near}?`}`, { fix: "trimast fault" });
  }
  const { api, needs } = rowOf(kind);
  if (flags.user === undefined) throw new CliError("TE0001", "--user names the client that the fault is for", { fix: "trimast clients" });
  const delayMs = needs === "delay" ? durationOf(rest.pop(), "the delay") : undefined;
  const [target, more] = rest;
  if (more !== undefined)
    throw new CliError("TE0001", `${kind} takes one resource or key, and ${more} is a second`, { fix: "trimast fault --help" });
  const counts = {
    skip: countOf(flags.skip, "--skip"),
    times: countOf(flags.times, "--times"),
    revision: countOf(flags.revision, "--revision"),
  };
  return {
    kind,
    side: flags.store || api === undefined ? "store" : "api",
    user: flags.user,
    ...filled({ target, delayMs, verb: flags.verb, name: flags.object, forMs: durationOf(flags.for, "--for"), ...counts }),
  };
}

function countOf(text: string | undefined, flag: string): number | undefined {
  if (text === undefined) return undefined;
  if (text.trim() === "" || !Number.isSafeInteger(Number(text))) throw new CliError("TE0002", `${flag} ${text} is not a whole number`);
  return Number(text);
}

function victimOf(kind: FaultKind, text: string | undefined): ProcessRef | undefined {
  const pid = countOf(text, "--pid");
  if (!killsClient(kind) && pid === undefined) return undefined;
  const fix = `trimast fault --user NAME ${killsClient(kind) ? kind : "kill"} --pid PID`;
  if (!killsClient(kind)) throw new CliError("TE0001", `--pid is for the fault kill or kill-before, not for ${kind}`, { fix });
  if (pid === undefined) throw new CliError("TE0001", `${kind} needs --pid: a master does not know the process of its client`, { fix });
  const process_ = pid > 1 ? refOf(pid) : undefined;
  if (process_ === undefined || processState(process_) === "gone")
    throw new CliError("TE0002", `there is no process ${pid} to kill`, { fix });
  return process_;
}

interface Waiting {
  readonly view: ClusterView;
  readonly dataDir: string;
  readonly set: FaultView;
  readonly victim: ProcessRef | undefined;
}

/** The master withholds the answer, so the kill comes before it however long this takes to notice. */
async function killAtHit({ view, dataDir, set, victim }: Waiting, out: Out): Promise<ExitCode> {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(name, () => interrupted.abort());
  out.print("    waiting for its write; Ctrl-C ends the fault");
  try {
    for (; !interrupted.signal.aborted; await pause(HIT_POLL_MS)) {
      const now = clientFaultsIn(await observe(dataDir)).find(({ id }) => id === set.id);
      if (now === undefined)
        throw new CliError("TE0402", `the fault ended before ${set.user} stored such a write`, { fix: "trimast clients" });
      if (now.hits === 0) continue;
      if (victim === undefined) return await kill("leader", { dataDir }, out);
      if (!signal(victim, "SIGKILL")) throw new CliError("TE0002", `process ${victim.pid} is gone already, or is another user's`);
      const fate = set.kind === "kill-before" ? "is not stored" : "is stored";
      out.print(bad(out.style, `process ${victim.pid} killed (SIGKILL): its write ${fate}, and was never answered`));
      return EXIT.done;
    }
    return EXIT.interrupted;
  } finally {
    await endClientFault(view, set.id);
  }
}
