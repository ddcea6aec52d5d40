import { readFileSync } from "node:fs";
import { replaceNodeLookup } from "../../lib/host/lookup/index.ts";
import { type ProcessRef, signalPid } from "../../lib/host/process/index.ts";
import { type MasterMessage, serveControl } from "../control/index.ts";
import {
  argumentsPath,
  type ClusterFile,
  isAlive,
  listLiveMasters,
  ownProcess,
  supervisorSocketPath,
  updateClusterFile,
} from "../directory/index.ts";
import { SUPERVISOR_POLL_MS } from "../limits/index.ts";
import { closeStrayDescriptors } from "./child-start.ts";
import { receiveSockets } from "./shared-sockets.ts";
import type { SpawnArguments } from "./spawn.ts";
import { Supervisor, type SupervisorEvent } from "./supervisor.ts";

// This is the supervisor of a detached cluster. It gets the shared sockets from the command that has bound them, or from a master, and
// starts masters with them on request. It exits with the last master, so that clients are refused instead of waiting in the backlog.

/** Records this process, unless the cluster has a supervisor. A master that was paused may act on an old request to start one. */
function claimCluster(dataDir: string, socket: string): ClusterFile | undefined {
  return updateClusterFile(dataDir, (file) => {
    const hasSupervisor = [file?.supervisor, file?.detachedSupervisor].some((other) => other !== undefined && isAlive(other));
    return file === undefined || hasSupervisor ? undefined : { ...file, detachedSupervisor: { ...ownProcess(), socket } };
  });
}

/** Without /proc, proving an identity takes a run of `ps`. That is too costly to poll, and no pid is reused between two polls. */
const stillRuns = (master: ProcessRef): boolean => (process.platform === "linux" ? isAlive(master) : signalPid(master.pid, 0));

function startedWithoutSocket(dataDir: string, name: string): boolean {
  try {
    return (JSON.parse(readFileSync(argumentsPath(dataDir, name), "utf8")) as SpawnArguments).lacksSharedSocket === true;
  } catch {
    // No supervisor has started this master.
    return true;
  }
}

const FIRST_REQUEST_MS_MAX = 5_000;

async function supervise(dataDir: string): Promise<void> {
  closeStrayDescriptors();
  const socket = supervisorSocketPath(dataDir);
  const file = claimCluster(dataDir, socket);
  if (file === undefined) throw new Error(`${dataDir} has another supervisor, or no cluster`);
  // The record comes first, so that commands find this process while it waits for a paused parent. It exits if the parent ends.
  const sockets = await receiveSockets();
  const onEvent = ({ kind }: SupervisorEvent): void => {
    if (kind === "exited") exitIfIdle();
  };
  const supervisor = new Supervisor({ dataDir, cluster: file.spec, attached: false, restart: false, onEvent });
  supervisor.adoptSockets(sockets, file.dashboard);
  // Only masters that are known to have the socket count. The others can bind the address once this process has released it.
  const inheritors = listLiveMasters(file).filter(({ name }) => !startedWithoutSocket(dataDir, name));
  let earlierMasters = [...inheritors, ...listLiveMasters(file).filter(({ pid }) => pid === process.ppid)];
  // A parent that has bound the address itself closes it when it is cut off, so it counts only until the command has sent its request.
  setTimeout(() => {
    earlierMasters = earlierMasters.filter(({ name }) => inheritors.some((master) => master.name === name));
  }, FIRST_REQUEST_MS_MAX);
  const exitIfIdle = (): void => {
    earlierMasters = earlierMasters.filter(stillRuns);
    if (earlierMasters.length + supervisor.running.length === 0) process.exit(0);
  };
  setInterval(exitIfIdle, SUPERVISOR_POLL_MS);
  await serveControl(socket, supervisor.routes);
  process.send?.({ kind: "listening" } satisfies MasterMessage, undefined, undefined, () => {});
}

replaceNodeLookup();
const [, , dataDir] = process.argv;
if (dataDir === undefined) throw new Error("supervisor-process needs the cluster's data directory");
supervise(dataDir).catch(({ message }: Error) => {
  const failed: MasterMessage = { kind: "failed", failure: { code: "other", message } };
  process.send?.(failed, undefined, undefined, () => process.exit(1));
});
