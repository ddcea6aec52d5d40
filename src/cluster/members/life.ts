import {
  ControlRefused,
  controlGet,
  controlPost,
  type StartOthersAnswer,
  type StartOthersRequest,
  type StopRequest,
} from "../control/index.js";
import {
  type ClusterFile,
  findLiveSupervisor,
  listLiveMasters,
  MasterFailed,
  type MasterProcess,
  NotReadyInTime,
  processState,
  readClusterFile,
  signal,
  throwIfDataLost,
  updateClusterFileUnlessDiskFull,
} from "../directory/index.js";
import * as CLUSTER_LIMITS from "../limits/index.js";
import { type Lent, ownProgram, Supervisor } from "../processes/index.js";
import type { ClusterSpec } from "../settings/index.js";
import { createDeadlockCheck } from "./deadlock.js";
import { EXIT_TIMEOUT_MS, START_TIMEOUT_MS, STATUS_TIMEOUT_MS } from "./limits.js";
import { observeMembers } from "./observe.js";
import { pollUntil } from "./poll.js";
import { hasQuorum } from "./quorum.js";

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

type StartOutcome = "settled" | "deadlocked";

/**
 * Starts masters that are down: by `up` while it is attached, as daemons otherwise. Resolves when they answer, and know a leader if enough
 * are up. Rejects with StartRefused, MasterFailed or MasterStuck.
 */
export async function startMasters(
  dataDir: string,
  { file, spec }: { readonly file: ClusterFile; readonly spec: ClusterSpec },
  names: readonly string[],
): Promise<void> {
  if (names.length === 0) return;
  throwIfDataLost(dataDir, spec, names);
  if ((await startAndWait(dataDir, { file, spec }, names)) === "deadlocked") throw new ElectionDeadlocked(names);
}

async function startAndWait(dataDir: string, { file, spec }: StartFrom, names: readonly string[]): Promise<StartOutcome> {
  const supervisor = findLiveSupervisor(file);
  if (supervisor) {
    await controlPost(supervisor.socket, "/start", { names });
    // A supervisor that restarts masters may still bring one back.
    return answering(dataDir, file, names, supervisor.restart ? undefined : failIfEnded(file, names));
  }
  if (await startedByAnother({ file, spec }, names)) return answering(dataDir, file, names);
  return startHere(dataDir, { file, spec }, names);
}

/** By a master that runs: its children inherit the socket that all share. False: none can, for example because it is of an older release. */
async function startedByAnother({ file, spec }: Pick<StartFrom, "file" | "spec">, names: readonly string[]): Promise<boolean> {
  if (spec.front === undefined || process.platform === "win32") return false;
  const request: StartOthersRequest = { names, spec, program: ownProgram() };
  for (const { name, socket } of listLiveMasters(file)) {
    if (names.includes(name)) continue;
    const answer = await lentBy(socket, request);
    if (answer?.failed !== undefined) throw new MasterFailed(answer.failed.master, answer.failed.failure);
    if (answer !== undefined) return true;
  }
  return false;
}

async function lentBy(socket: string, request: StartOthersRequest): Promise<StartOthersAnswer | undefined> {
  try {
    // One that is paused would keep this waiting.
    await controlGet(socket, "/status", { timeoutMs: STATUS_TIMEOUT_MS });
  } catch {
    return undefined;
  }
  try {
    return await controlPost<StartOthersAnswer>(socket, "/start", request, { timeoutMs: START_TIMEOUT_MS });
  } catch (error) {
    // A lost answer does not tell whether they were started: the caller polls their state.
    return error instanceof ControlRefused ? undefined : {};
  }
}

interface StartFrom {
  readonly file: ClusterFile;
  readonly spec: ClusterSpec;
  readonly lent?: Lent;
}
/** As daemons that this process starts. */
export async function startHere(dataDir: string, { file, spec, lent }: StartFrom, names: readonly string[]): Promise<StartOutcome> {
  const { origin } = file;
  const own = new Supervisor({ dataDir, cluster: spec, origin, attached: false, restart: false, onEvent: () => {}, lent });
  await own.prepareApi();
  own.start(names);
  // A minority cannot elect a leader: wait only until the masters listen.
  const settled = own.ready(START_TIMEOUT_MS).catch((error: unknown) => {
    if (error instanceof NotReadyInTime) return;
    throw error;
  });
  try {
    return await Promise.race([settled.then(() => "settled" as const), answering(dataDir, file, names)]);
  } finally {
    own.release();
  }
}

/** Returns a check that throws once a process that was started for one of these masters, since `before`, is gone. */
function failIfEnded(before: ClusterFile, names: readonly string[]): (now: ClusterFile) => void {
  const isNew = ({ name, pid }: MasterProcess): boolean => names.includes(name) && !before.masters.some((old) => old.pid === pid);
  return (now) => {
    const ended = now.masters.find((master) => isNew(master) && processState(master) === "gone");
    if (ended !== undefined) throw new MasterEnded(ended.name);
  };
}

async function answering(
  dataDir: string,
  file: ClusterFile,
  names: readonly string[],
  check?: (now: ClusterFile) => void,
): Promise<StartOutcome> {
  const isDeadlocked = createDeadlockCheck();
  let isFetching = false;
  let areRunning = false;
  const outcome = await pollUntil<StartOutcome>(START_TIMEOUT_MS, async () => {
    const now = readClusterFile(dataDir) ?? file;
    check?.(now);
    const view = await observeMembers(dataDir, now);
    const mine = view.members.filter((m) => names.includes(m.name));
    areRunning = mine.every((m) => m.state === "running");
    isFetching = areRunning && mine.some((m) => m.status?.repairing === "state");
    if (!areRunning) return undefined;
    if (isDeadlocked(view) && !isFetching) return "deadlocked";
    const hasState = view.members.some((m) => m.state === "connected" || (m.state === "running" && m.status?.repairing !== "state"));
    return !hasQuorum(view.quorum) || !hasState || (!isFetching && mine.every((m) => m.status?.leader !== "")) ? "settled" : undefined;
  });
  if (outcome !== undefined) return outcome;
  const lack = isFetching ? "has not got its state from the others" : "has found no leader";
  const what = areRunning ? `runs, but ${lack}` : "did not answer";
  throw new MasterStuck("start", `${names.join(",")} ${what} within ${START_TIMEOUT_MS} ms`);
}

/** Stops processes and waits for their end. After a time limit they are killed. */
export async function stopMasterProcesses(dataDir: string, masters: readonly MasterProcess[], request: StopRequest): Promise<void> {
  await Promise.all(
    masters.map(async (m) => {
      signal(m, "SIGCONT");
      await controlPost(m.socket, "/stop", request).catch(() => signal(m, "SIGTERM"));
      const limit = request.transfer ? EXIT_TIMEOUT_MS : CLUSTER_LIMITS.STOP_MS_MAX;
      const gone = (ms: number) => pollUntil(ms, () => (processState(m) === "gone" ? true : undefined));
      if (await gone(limit)) return;
      signal(m, "SIGKILL");
      if (!(await gone(EXIT_TIMEOUT_MS))) throw new MasterStuck("end", `${m.name} (pid ${m.pid}) does not end`);
    }),
  );
  updateClusterFileUnlessDiskFull(
    dataDir,
    (file) => file && { ...file, masters: file.masters.filter((m) => !masters.some((x) => x.name === m.name && x.pid === m.pid)) },
  );
}

/** Stops and starts masters together. While others go on, leadership is transferred first. */
export async function restartMasters(
  dataDir: string,
  from: { readonly file: ClusterFile; readonly spec: ClusterSpec },
  names: readonly string[],
): Promise<void> {
  // This is checked before any master is stopped, because none of them could be started again.
  throwIfDataLost(dataDir, from.spec, names);
  const supervisor = findLiveSupervisor(from.file);
  if (supervisor) await controlPost(supervisor.socket, "/expect", { names });
  const masters = listLiveMasters(from.file).filter((m) => names.includes(m.name));
  await stopMasterProcesses(dataDir, masters, { transfer: names.length < from.file.spec.masters.length });
  await startMasters(dataDir, from, names);
}
