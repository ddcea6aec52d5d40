import { ClientFaultError, type ClusterView, setClientFault } from "../../cluster/members/index.ts";
import {
  type ClientFault,
  FAULT_KINDS,
  type FaultKind,
  type FaultView,
  formatFault,
  getFaultDefinition,
  isFaultKind,
  killsClient,
} from "../../faults/table/index.ts";
import { nearest, omitUndefined, toOneLine } from "../../lib/base/index.ts";
import { findTargetProcess, killTargetProcess, runOnFaultHit, type TargetProcess } from "../../operations/client-fault/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint, addNpxIfNeeded } from "../hints.ts";
import type { Out } from "../out.ts";
import { listenForInterrupt } from "../signals.ts";
import { ok, bad as styleAsError, table, warn } from "../style.ts";
import { forProgress } from "./fault-output.ts";
import { type FaultFlags, observeRunningCluster } from "./faults.ts";
import { kill } from "./kill.ts";

// Implements `trimast fault`, which injects a failure into the requests of one client of a running cluster, to test how that client
// copes. The masters (control-plane processes) inject it, either on the Kubernetes API side or on the side of the etcd-compatible store.
// Some faults kill the client or the Raft leader. For those, this command waits until the fault hits a request, and sends the signal.

export interface ClientFaultFlags extends FaultFlags {
  readonly user?: string;
  /** Injects the fault into requests to the store instead of requests to the Kubernetes API. */
  readonly store?: boolean;
  readonly verb?: string;
  /** Limits the fault to the object with this name. */
  readonly object?: string;
  /** The number of matching writes to let pass first. */
  readonly skip?: string;
  /** The maximum number of requests to affect. */
  readonly times?: string;
  readonly revision?: string;
  readonly pid?: string;
}

/** These flags configure a fault, so they are an error if no fault is given. */
const FAULT_FLAGS = ["user", "store", "for", "times", "verb", "object", "skip", "revision", "pid"] as const;
/** The user in the cluster's kubeconfig, which the simulated (hollow) nodes of `trimast up` use too. */
const ADMINISTRATOR = "kubernetes-admin";
const LIST_FAULTS_ADVICE = "to list the faults, run trimast fault";

/** Sets the fault on all running masters. Without arguments, it lists the available kinds of fault. */
export async function fault(args: readonly string[], flags: ClientFaultFlags, out: Out): Promise<ExitCode> {
  if (args.length === 0) return printFaultKinds(flags, out);

  const requestedFault = parseFault(args, flags);
  const clientProcess = findClientToKill(requestedFault.kind, flags.pid);
  const { view, dataDir } = await observeRunningCluster(flags);

  // A fault that kills must be removed when this command is interrupted, so listen for Ctrl-C before setting it.
  const killsProcess = killsClient(requestedFault.kind) || requestedFault.kind === "kill-leader";
  if (killsProcess) {
    const signal = listenForInterrupt();
    const killingFault = await setAndPrintFault(view, requestedFault, flags, out);
    return killOnFirstHit({ view, dataDir, fault: killingFault, clientProcess, signal }, forProgress(out, flags));
  }

  const activeFault = await setAndPrintFault(view, requestedFault, flags, out);
  const hitNote = activeFault.hits > 0 ? "the fault has already affected open watches. " : "";
  forProgress(out, flags).print(addDataDirToHint(`    ${hitNote}next: trimast clients, or trimast heal`, dataDir));
  return EXIT.done;
}

async function setAndPrintFault(cluster: ClusterView, requested: ClientFault, flags: FaultFlags, mainOut: Out): Promise<FaultView> {
  const activeFault = await setClientFault(cluster, requested).catch((error: unknown) => {
    throw error instanceof ClientFaultError ? new CliError("TE0002", error.message, { fix: LIST_FAULTS_ADVICE }) : error;
  });

  if (flags.output === "json") mainOut.print(JSON.stringify(activeFault));
  const out = forProgress(mainOut, flags);
  const durationNote = flags.for === undefined ? "" : `, for ${flags.for}`;
  const effectOnClient = getFaultDefinition(activeFault.kind)[activeFault.side];
  out.print(ok(out.style, toOneLine(`${activeFault.user}: ${formatFault(activeFault)}${durationNote}: ${effectOnClient}`)));
  warnOfSkippedMasters(cluster, out);
  warnIfNodesAreAffected(cluster, activeFault, out);
  return activeFault;
}

function warnOfSkippedMasters(cluster: ClusterView, out: Out): void {
  const names = cluster.members.filter(({ state }) => state !== "running" && state !== "removed").map(({ name }) => name);
  if (names.length === 0) return;
  out.print(warn(out.style, `the fault was not set on ${names.join(",")}: it can be set only on masters that are running on this machine`));
}

function warnIfNodesAreAffected(cluster: ClusterView, { side, user }: FaultView, out: Out): void {
  const hasLocalNodes = (cluster.file.nodes ?? []).length > 0;
  if (side === "api" && user === ADMINISTRATOR && hasLocalNodes)
    out.print(
      warn(
        out.style,
        `the hollow nodes and the volumes that trimast up manages also use the user ${ADMINISTRATOR}, so the fault affects them too. Use a separate user for your client: kubectl --as NAME`,
      ),
    );
}

function printFaultKinds(flags: ClientFaultFlags, out: Out): ExitCode {
  const setFlag = FAULT_FLAGS.find((flag) => flags[flag] !== undefined);
  if (setFlag !== undefined) throw new CliError("TE0001", `--${setFlag} requires a fault as an argument`, { fix: LIST_FAULTS_ADVICE });

  if (flags.output === "json") {
    const kinds = FAULT_KINDS.map((kind) => ({
      kind,
      api: getFaultDefinition(kind).api ?? null,
      store: getFaultDefinition(kind).store ?? null,
    }));
    out.print(JSON.stringify(kinds));
    return EXIT.done;
  }
  const rows = FAULT_KINDS.map((kind) => {
    // An effect is undefined if the fault does not exist on that side.
    const { api: apiEffect, store: storeEffect, extraParameter, injectionPoint } = getFaultDefinition(kind);
    const sides = [apiEffect && "API", storeEffect && "store"].filter(Boolean).join(", ");
    // This command cannot set a fault that acts on a whole connection. `trimast try` can, because it starts a test cluster of its own.
    const restriction = injectionPoint === "connection" ? " (only in trimast try and in test clusters)" : "";
    return [extraParameter === "delay" ? `${kind} DELAY` : kind, sides, `${apiEffect ?? storeEffect}${restriction}`];
  });
  out.print(table([["FAULT", "SERVER", "WHAT THE CLIENT SEES"], ...rows]));
  out.print(addNpxIfNeeded("\n    next: trimast clients, or trimast fault --user NAME watch-late secrets 3s"));
  return EXIT.done;
}

/** Parses the arguments FAULT [RESOURCE or KEY] [DELAY]. */
function parseFault([kind = "", ...rest]: readonly string[], flags: ClientFaultFlags): ClientFault {
  if (!isFaultKind(kind)) {
    const suggestion = nearest(kind, FAULT_KINDS);
    throw new CliError("TE0002", `unknown fault ${kind}${suggestion === undefined ? "" : `. Did you mean ${suggestion}?`}`, {
      fix: "trimast fault",
    });
  }

  const { api: apiEffect, extraParameter } = getFaultDefinition(kind);
  const existsOnlyForStore = apiEffect === undefined;
  if (flags.user === undefined)
    throw new CliError("TE0001", "--user is required: the client to inject the fault for", { fix: "trimast clients" });

  const delayMs = extraParameter === "delay" ? parseDurationFlag(rest.pop(), "the delay") : undefined;
  const [target, extraArgument] = rest;
  if (extraArgument !== undefined)
    throw new CliError("TE0001", `unexpected argument ${extraArgument}: ${kind} takes only one resource or key`, {
      fix: "trimast fault --help",
    });

  const counts = {
    skip: parseCount(flags.skip, "--skip"),
    times: parseCount(flags.times, "--times"),
    revision: parseCount(flags.revision, "--revision"),
  };
  return {
    kind,
    side: flags.store || existsOnlyForStore ? "store" : "api",
    user: flags.user,
    ...omitUndefined({ target, delayMs, verb: flags.verb, name: flags.object, forMs: parseDurationFlag(flags.for, "--for"), ...counts }),
  };
}

function parseCount(text: string | undefined, flag: string): number | undefined {
  if (text === undefined) return undefined;
  if (text.trim() === "" || !Number.isSafeInteger(Number(text))) throw new CliError("TE0002", `${flag} ${text} is not a whole number`);
  return Number(text);
}

/** Validates --pid, and returns the client's process for a fault that kills the client. Returns undefined for any other fault. */
function findClientToKill(kind: FaultKind, pidFlag: string | undefined): TargetProcess | undefined {
  const pid = parseCount(pidFlag, "--pid");
  if (!killsClient(kind)) {
    if (pid === undefined) return undefined;
    throw new CliError("TE0001", `--pid is for the fault kill or kill-before, not for ${kind}`, {
      fix: "trimast fault --user NAME kill --pid PID",
    });
  }

  const fix = `trimast fault --user NAME ${kind} --pid PID`;
  if (pid === undefined) throw new CliError("TE0001", `${kind} needs --pid: a master does not know the process of its client`, { fix });
  const clientProcess = findTargetProcess(pid);
  if (clientProcess === undefined) throw new CliError("TE0002", `there is no process ${pid} to kill`, { fix });
  return clientProcess;
}

interface KillOptions {
  readonly view: ClusterView;
  readonly dataDir: string;
  readonly fault: FaultView;
  /** If this is undefined, the Raft leader is killed instead. */
  readonly clientProcess: TargetProcess | undefined;
  readonly signal: AbortSignal;
}

async function killOnFirstHit({ clientProcess, ...options }: KillOptions, out: Out): Promise<ExitCode> {
  out.print("    waiting for the client's write; press Ctrl-C to remove the fault");
  const code = await runOnFaultHit(options, async () => {
    if (clientProcess === undefined) return kill(["leader"], { dataDir: options.dataDir }, out);
    killTargetProcess(clientProcess);
    const writeOutcome = options.fault.kind === "kill-before" ? "is not stored" : "is stored";
    out.print(styleAsError(out.style, `process ${clientProcess.pid} killed (SIGKILL): its write ${writeOutcome}, and was never answered`));
    return EXIT.done;
  });
  return code ?? EXIT.interrupted;
}
