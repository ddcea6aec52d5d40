import {
  ControlUnreachable,
  controlGet,
  controlPost,
  type StartRequest,
  type SuccessorResponse,
  type SupervisorStatus,
} from "../control/index.ts";
import {
  type ClusterFile,
  findLiveSupervisor,
  listLiveMasters,
  processState,
  readClusterFile,
  supervisorSocketPath,
  updateClusterFile,
} from "../directory/index.ts";
import { CONTROL_TIMEOUT_MS, SUPERVISOR_START_MS_MAX } from "../limits/index.ts";
import { prepareCertificates } from "../pki/index.ts";
import { killDetachedSupervisor, Supervisor, supervisorProgram } from "../processes/index.ts";
import { VERSION } from "../settings/index.ts";
import { START_TIMEOUT_MS } from "./limits.ts";
import { statusOf } from "./observe.ts";

// These functions find a cluster's supervisor, replace it, and ask it to start masters. Their caller holds the command lock.

/** A foreground `up` cannot be replaced, because its masters end with it. */
export class SupervisorSilent extends Error {
  override readonly name = "SupervisorSilent";
}

/** The supervisor that has started masters for this command. */
export interface Supervision {
  /** Resolves with undefined if the supervisor has ended. */
  status(): Promise<SupervisorStatus | undefined>;
  release(): void;
}

const fetchStatus = (socket: string): Promise<SupervisorStatus | undefined> =>
  controlGet<SupervisorStatus>(socket, "/masters").catch(() => undefined);
const supervisionAt = (socket: string): Supervision => ({ status: () => fetchStatus(socket), release: () => {} });

export async function askForeground({ socket, pid }: NonNullable<ClusterFile["supervisor"]>, path: string, names: readonly string[]) {
  await controlPost(socket, path, { names }).catch((error: unknown) => {
    throw error instanceof ControlUnreachable ? new SupervisorSilent(`trimast up (pid ${pid}) does not respond: ${error.message}`) : error;
  });
}

export async function requestStart(dataDir: string, file: ClusterFile, request: StartRequest): Promise<Supervision> {
  const foreground = findLiveSupervisor(file);
  if (foreground !== undefined) {
    await askForeground(foreground, "/start", request.names);
    return supervisionAt(foreground.socket);
  }
  const { spec } = request;
  prepareCertificates(dataDir, spec, spec.masters);
  // A supervisor may end between the check and the request. Its successor then starts the masters that are still missing.
  return startDetached(dataDir, request).catch((error: unknown) => {
    if (error instanceof ControlUnreachable) return startDetached(dataDir, request);
    throw error;
  });
}

async function startDetached(dataDir: string, asked: StartRequest): Promise<Supervision> {
  const { socket } = await ensureDetachedSupervisor(dataDir);
  const file = updateClusterFile(dataDir, (now) => now && { ...now, spec: asked.spec });
  if (file === undefined) throw new Error(`the cluster in ${dataDir} was deleted`);
  const running = listLiveMasters(file).map(({ name }) => name);
  const request = { ...asked, names: asked.names.filter((name) => !running.includes(name)) };
  if (socket !== undefined) {
    await controlPost(socket, "/start", request, { timeoutMs: START_TIMEOUT_MS });
    return supervisionAt(socket);
  }
  return superviseHere(dataDir, request);
}

/** No process can pass on a socket, so this one becomes the supervisor, as `up --detach` does. */
async function superviseHere(dataDir: string, request: StartRequest): Promise<Supervision> {
  const supervisor = new Supervisor({ dataDir, cluster: request.spec, attached: false, restart: false, onEvent: () => {} });
  try {
    await supervisor.start(request.names, request);
    await supervisor.handOver();
  } catch (error) {
    supervisor.release();
    throw error;
  }
  return { status: async () => supervisor.status, release: () => supervisor.release() };
}

interface Search {
  /** The supervisor's control socket. It is absent if no responding master has the shared socket to give to a new supervisor. */
  readonly socket?: string;
  /** This is the error of the last request to a master to start a supervisor. */
  readonly failure?: string | undefined;
}

/** Replaces a detached cluster's supervisor if it has ended, is silent, or is of another release. */
export async function ensureDetachedSupervisor(dataDir: string): Promise<Search> {
  const file = readClusterFile(dataDir);
  if (file?.spec.front === undefined || process.platform === "win32" || findLiveSupervisor(file) !== undefined) return {};
  const masters = listLiveMasters(file);
  const { detachedSupervisor: recorded } = file;
  // The record is missing if cluster.json was lost and rebuilt.
  const socket = recorded?.socket ?? supervisorSocketPath(dataDir);
  const mayRespond = masters.length > 0 && (recorded === undefined || processState(recorded) === "running");
  if (mayRespond && (await fetchStatus(socket))?.version === VERSION) return { socket };
  await killDetachedSupervisor(file);
  let failure: string | undefined;
  for (const master of masters) {
    if (processState(master) === "paused" || (await statusOf(master, CONTROL_TIMEOUT_MS)) === undefined) continue;
    try {
      const { hasSocket } = await controlPost<SuccessorResponse>(master.socket, "/supervisor", supervisorProgram(), {
        timeoutMs: SUPERVISOR_START_MS_MAX,
      });
      if (hasSocket) return { socket: supervisorSocketPath(dataDir) };
    } catch (error) {
      failure = `${master.name}: ${(error as Error).message}`;
    }
  }
  return { failure };
}
