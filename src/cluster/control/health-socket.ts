import { readdirSync, statSync } from "node:fs";
import { connect, createServer } from "node:net";
import { CONTAINER_HEALTH_MS_MAX } from "../limits/index.ts";

// A container's health check knows neither the flags nor the ports and certificates of its masters, and the root may be read-only. Each
// master therefore reports its health at an abstract socket, whose name follows from its process alone.

/** The image sets this variable. Without it a master opens no such socket, because any process of its network namespace can connect. */
export const HEALTH_VARIABLE = "TRIMAST_HEALTH_SOCKET";
export const hasHealthSockets = (): boolean => process.platform === "linux" && process.env[HEALTH_VARIABLE] === "1";
/** Only the container image sets the variable. The result only selects the hints that are printed. */
export const isInImage = hasHealthSockets;

const HEALTHY = "ok";

/** The containers of a pod share their abstract sockets, and each has a PID 1. The mount namespace distinguishes them. */
const socketOf = (pid: number | string): string => `\0trimast-health/${statSync("/proc/self/ns/mnt").ino}/${pid}`;

/** `findProblem` resolves with an empty string if the master is healthy. */
export async function serveHealth(findProblem: () => Promise<string>): Promise<{ stop(): void }> {
  // Simultaneous connections share one check, so that they cannot queue reads.
  let pending: Promise<string> | undefined;
  const server = createServer((socket) => {
    socket.on("error", () => {});
    pending ??= findProblem()
      .catch(String)
      .finally(() => {
        pending = undefined;
      });
    void pending.then((problem) => socket.end(problem || HEALTHY, () => socket.destroy()));
  });
  await new Promise<void>((resolve, reject) => server.on("error", reject).listen(socketOf(process.pid), resolve));
  return { stop: () => void server.close() };
}

/** Resolves with undefined if the process has no health socket. */
async function requestHealth(pid: string): Promise<string | undefined> {
  const socket = connect({ path: socketOf(pid), signal: AbortSignal.timeout(CONTAINER_HEALTH_MS_MAX) });
  try {
    return Buffer.concat(await socket.toArray()).toString() || "the master closed the connection";
  } catch (error) {
    const { code, name, message } = error as NodeJS.ErrnoException;
    if (code === "ECONNREFUSED") return undefined;
    return name === "AbortError" ? `no response within ${CONTAINER_HEALTH_MS_MAX} ms` : message;
  }
}

/** Returns no problems as soon as one master of this container is healthy, which means that it has read through a quorum. */
export async function findHealthProblems(): Promise<readonly string[]> {
  const problems: string[] = [];
  const requireHealthy = async (pid: string): Promise<void> => {
    const response = await requestHealth(pid);
    if (response === HEALTHY) return;
    if (response !== undefined) problems.push(`process ${pid}: ${response}`);
    throw new Error("not healthy");
  };
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return Promise.any(pids.map(requireHealthy)).then(
    () => [],
    () => (problems.length > 0 ? problems : ["no master serves in this container"]),
  );
}
