import { ControlRefused, controlPost, type MasterProgram, STOPPING, type StopRequest, type SupervisorStatus } from "../control/index.ts";
import {
  type ClusterFile,
  detectClusterKind,
  findLiveSupervisor,
  isPidAmbiguous,
  isRemovedMaster,
  listLiveMasters,
  MasterFailed,
  type MasterProcess,
  processState,
  type ReportWarning,
  readClusterFile,
  signal,
  throwIfDataLost,
  updateClusterFileUnlessDiskFull,
  withCommandLock,
} from "../directory/index.ts";
import * as CLUSTER_LIMITS from "../limits/index.ts";
import { throwIfInOtherContainer } from "../lock/index.ts";
import { ownProgram } from "../processes/index.ts";
import { type ClusterSpec, longestShutdownDelayMs } from "../settings/index.ts";
import { createDeadlockCheck } from "./deadlock.ts";
import { EXIT_TIMEOUT_MS, START_TIMEOUT_MS } from "./limits.ts";
import { observeMembers } from "./observe.ts";
import { pollUntil } from "./poll.ts";
import { hasQuorum } from "./quorum.ts";
import { askForeground, ensureDetachedSupervisor, requestStart } from "./supervision.ts";

/** A master did not answer after its start, or did not end after it was killed. */
export class MasterStuck extends Error {
  override readonly name = "MasterStuck";
  readonly during: "start" | "end";
  constructor(during: "start" | "end", message: string) {
    super(message);
    this.during = during;
  }
}

/** The supervisor started a master, but its process has ended. */
export class MasterEnded extends MasterStuck {
  readonly master: string;
  constructor(master: string) {
    super("start", `${master} exited after starting`);
    this.master = master;
  }
}

/** The masters have started and a majority runs, but it cannot elect a leader. */
export class ElectionDeadlocked extends MasterStuck {
  constructor(names: readonly string[]) {
    super("start", `${names.join(",")} runs, but no leader can be elected`);
  }
}

/** A master runs, but cannot store the state that it must get from the others. */
export class MasterLacksRoom extends MasterStuck {
  constructor(name: string, why: string) {
    super("start", `${name} cannot catch up: ${why}`);
  }
}

type StartOutcome = "settled" | "deadlocked";

interface StartOptions {
  readonly program?: MasterProgram;
  /** This runs first and under the same lock, so that no `down` comes between the two halves of a restart. */
  readonly prepare?: (file: ClusterFile) => Promise<void>;
}

/**
 * Has the cluster's supervisor start masters that are down, and replaces it if necessary. Resolves when they answer, and know a leader if
 * enough are up. Rejects with StartRefused, MasterFailed or MasterStuck. A foreground `up` uses its own program instead of `program`.
 */
export async function startMasters(
  dataDir: string,
  { file, spec }: { readonly file: ClusterFile; readonly spec: ClusterSpec },
  names: readonly string[],
  { program = ownProgram(), prepare }: StartOptions = {},
): Promise<void> {
  if (names.length === 0) return;
  throwIfDataLost(dataDir, spec, names);
  const read = (): ClusterFile => readClusterFile(dataDir) ?? file;
  const supervision = await withCommandLock(dataDir, async () => {
    await throwIfInOtherContainer(dataDir, read());
    await prepare?.(read());
    // While this command waited for the lock, `resize` may have changed the masters. The request must not undo that.
    const current = read();
    const unlisted = names.find((name) => !current.spec.masters.some((m) => m.name === name));
    if (unlisted !== undefined) throw new MasterStuck("start", `${unlisted} was removed from the cluster`);
    return requestStart(dataDir, current, { names, spec: { ...spec, masters: current.spec.masters }, program });
  });
  const check = async (): Promise<void> => {
    const running = listLiveMasters(read()).map(({ name }) => name);
    // A master that learns of its removal exits on purpose.
    const missing = names.filter((name) => !running.includes(name) && !isRemovedMaster(dataDir, name));
    if (missing.length === 0) return;
    const status = await supervision.status();
    for (const name of missing) throwIfEnded(name, status, { before: file, now: read() });
  };
  if ((await answering(dataDir, file, names, check).finally(supervision.release)) === "deadlocked") throw new ElectionDeadlocked(names);
}

/** Gives a detached cluster a new supervisor if it has lost its own. */
export async function restoreSupervisor(dataDir: string, report: ReportWarning): Promise<void> {
  if (detectClusterKind(dataDir) !== "up") return;
  const { failure } = await withCommandLock(dataDir, () => ensureDetachedSupervisor(dataDir), report);
  if (failure !== undefined) report({ kind: "warning", text: `the cluster has no supervisor: ${failure}` });
}

function throwIfEnded(name: string, status: SupervisorStatus | undefined, { before, now }: Record<"before" | "now", ClusterFile>): void {
  const foreground = findLiveSupervisor(now);
  // A supervisor that restarts masters may still bring this one back.
  if (foreground?.restart === true || status?.running.includes(name)) return;
  const entry = now.masters.find((master) => master.name === name);
  if (entry !== undefined && processState(entry) !== "gone") return;
  // If a foreground `up` does not report its children, only a new entry shows that it has acted on the request.
  const isNew = entry !== undefined && !before.masters.some(({ pid }) => pid === entry.pid);
  if (foreground !== undefined && status === undefined && !isNew) return;
  const failure = foreground === undefined ? status?.failures[name] : undefined;
  throw failure === undefined ? new MasterEnded(name) : new MasterFailed(name, failure);
}

async function answering(dataDir: string, file: ClusterFile, names: readonly string[], check: () => Promise<void>): Promise<StartOutcome> {
  const isDeadlocked = createDeadlockCheck();
  let isFetching = false;
  let areRunning = false;
  const outcome = await pollUntil<StartOutcome>(START_TIMEOUT_MS, async () => {
    await check();
    const view = await observeMembers(dataDir, readClusterFile(dataDir) ?? file);
    const mine = view.members.filter((m) => names.includes(m.name) && !isRemovedMaster(dataDir, m.name));
    areRunning = mine.every((m) => m.state === "running");
    isFetching = areRunning && mine.some((m) => m.status?.repairing === "state");
    if (!areRunning) return undefined;
    for (const { name, status } of mine)
      if (status?.isWaiting && status.lackOfRoom !== undefined) throw new MasterLacksRoom(name, status.lackOfRoom);
    if (isDeadlocked(view) && !isFetching) return "deadlocked";
    const hasState = view.members.some((m) => m.state === "connected" || (m.state === "running" && m.status?.repairing !== "state"));
    // A master that has received its state stays sick until its first read has succeeded.
    const isCatchingUp = mine.some(({ status }) => status?.sickness === "repairing" && status.repairing === undefined);
    const isServing = !isFetching && !isCatchingUp && mine.every((m) => m.status?.leader !== "");
    return !hasQuorum(view.quorum) || !hasState || isServing ? "settled" : undefined;
  });
  if (outcome !== undefined) return outcome;
  const lack = isFetching ? "has not got its state from the others" : "has found no leader";
  const what = areRunning ? `runs, but ${lack}` : "did not answer";
  throw new MasterStuck("start", `${names.join(",")} ${what} within ${START_TIMEOUT_MS} ms`);
}

/** Stops processes and waits for their end. After a time limit they are killed. */
export async function stopMasterProcesses(dataDir: string, masters: readonly MasterProcess[], request: StopRequest): Promise<void> {
  const spec = readClusterFile(dataDir)?.spec;
  const limitMs = request.transfer ? EXIT_TIMEOUT_MS + (spec ? longestShutdownDelayMs(spec) : 0) : CLUSTER_LIMITS.STOP_MS_MAX;
  await Promise.all(masters.map((master) => stopMasterProcess(master, request, limitMs)));
  updateClusterFileUnlessDiskFull(
    dataDir,
    (file) => file && { ...file, masters: file.masters.filter((m) => !masters.some((x) => x.name === m.name && x.pid === m.pid)) },
  );
}

async function stopMasterProcess(master: MasterProcess, request: StopRequest, limitMs: number): Promise<void> {
  if (processState(master) === "gone") return;
  signal(master, "SIGCONT");
  await controlPost(master.socket, "/stop", request).catch((error: unknown) => {
    // A second signal would end a planned stop that is under way, and fail its calls.
    const isStopping = error instanceof ControlRefused && error.message === STOPPING;
    if (!(isStopping && request.transfer)) signal(master, "SIGTERM");
  });
  // On Windows only the control pipe identifies a master, and the pipe closes before the process has let go of its files.
  const hasEnded = (): true | undefined => (processState(master) === "gone" && !isPidAmbiguous(master)) || undefined;
  if (await pollUntil(limitMs, hasEnded)) return;
  signal(master, "SIGKILL");
  if ((await pollUntil(EXIT_TIMEOUT_MS, hasEnded)) || processState(master) === "gone") return;
  throw new MasterStuck("end", `${master.name} (pid ${master.pid}) does not end`);
}

/** Stops the named masters so that no supervisor starts them again. The caller holds the command lock. */
export async function stopMasters(dataDir: string, file: ClusterFile, names: readonly string[]): Promise<void> {
  const foreground = findLiveSupervisor(file);
  if (foreground) await askForeground(foreground, "/expect", names);
  // The masters that stop may be the only ones that can give a new supervisor the shared socket.
  else await ensureDetachedSupervisor(dataDir);
  const masters = listLiveMasters(file).filter((m) => names.includes(m.name));
  await stopMasterProcesses(dataDir, masters, { transfer: names.length < file.spec.masters.length });
}

/** Stops and starts masters together. While others go on, leadership is transferred first. */
export async function restartMasters(
  dataDir: string,
  from: { readonly file: ClusterFile; readonly spec: ClusterSpec },
  names: readonly string[],
  /** This runs under the command lock, and throws if the masters must not be stopped. */
  check: () => Promise<void> | void = () => {},
): Promise<void> {
  const stop = async (file: ClusterFile): Promise<void> => {
    await check();
    await stopMasters(dataDir, file, names);
  };
  await startMasters(dataDir, from, names, { prepare: stop });
}
