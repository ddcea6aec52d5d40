// Finds the user at the other end of a local TCP connection on systems without /proc, by running the system's own programs.
// Without root, they show only this user's sockets or processes, so a client of another user is simply not found.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import { userInfo } from "node:os";
import { OWNER_OUTPUT_BYTES_MAX, OWNER_PROGRAM_MS_MAX } from "./limits.ts";

/** Windows has no UIDs, so this number stands for the user of this process there. */
export const OWN_WINDOWS_USER = -1;

export interface Connection {
  readonly serverPort: number;
  /** The client's address and then the server's, as `toKey` writes them. */
  readonly key: string;
}
/** Maps the keys of connections to the users of their clients. It may have more entries than were requested. */
export type ListClientUsers = (connections: readonly Connection[]) => Promise<ReadonlyMap<string, number>>;
/** Resolves with a program's standard output. */
export type RunProgram = (program: string, args: readonly string[]) => Promise<string>;

/** Programs write the IPv4 address of a dual-stack socket in several ways, and some add the zone of an IPv6 address. */
const normalize = (endpoint: string): string => endpoint.replace(/%[^\]]*|[[\]]/g, "").replace(/^::(ffff:)?(?=\d+\.)/i, "");
const toKey = (from: string, to: string): string => `${normalize(from)} ${normalize(to)}`;

export const toConnection = ({ remoteAddress, remotePort, localAddress, localPort = 0 }: Socket): Connection => ({
  serverPort: localPort,
  key: toKey(`[${remoteAddress}]:${remotePort}`, `[${localAddress}]:${localPort}`),
});

const runProgram: RunProgram = (program, args) =>
  new Promise((resolve, reject) => {
    const limits = { timeout: OWNER_PROGRAM_MS_MAX, killSignal: "SIGKILL", maxBuffer: OWNER_OUTPUT_BYTES_MAX } as const;
    execFile(program, args, { ...limits, encoding: "latin1", windowsHide: true }, (error, stdout, stderr) => {
      // lsof exits with 1, and without a message, if one of the ports has no socket.
      if (error === null || (error.code === 1 && stderr === "")) resolve(stdout);
      else reject(error);
    });
  });

/** PATH is not searched, because its first entries often belong to a project's dependencies. */
const LSOF_PATHS = ["/usr/sbin/lsof", "/usr/bin/lsof", "/usr/local/sbin/lsof"] as const;

export async function listWithLsof(connections: readonly Connection[], run = runProgram): Promise<ReadonlyMap<string, number>> {
  const ports = [...new Set(connections.map(({ serverPort }) => serverPort))].filter((port) => port > 0);
  const users = new Map<string, number>();
  if (ports.length === 0) return users;
  // The flags turn off name lookups, calls that may block on a network file system, and warnings.
  const args = ["-nPlbw", "-Fun", `-iTCP:${ports.join()}`];
  let user: number | undefined;
  // Each line is one field. A process begins with `p` and has its user in `u`, and each of its sockets has the addresses in `n`.
  for (const line of (await run(LSOF_PATHS.find((path) => existsSync(path)) ?? LSOF_PATHS[0], args)).split("\n")) {
    if (line.startsWith("p")) user = undefined;
    if (/^u\d+$/.test(line)) user = Number(line.slice(1));
    const [from, to] = line.startsWith("n") ? line.slice(1).split("->") : [];
    if (user !== undefined && from !== undefined && to !== undefined) users.set(toKey(from, to), user);
  }
  return users;
}

/** This process of the kernel belongs to SYSTEM. If it is listed, the filter by user has not worked, or would admit every service. */
const WINDOWS_SYSTEM_PID = "4";

/** Only numbers and addresses are read, because both programs translate their words. */
export async function listWithNetstat(_: readonly Connection[], run = runProgram): Promise<ReadonlyMap<string, number>> {
  const folder = `${process.env["SystemRoot"] ?? "C:\\Windows"}\\System32`;
  const domain = process.env["USERDOMAIN"];
  const user = `${domain ? `${domain}\\` : ""}${userInfo().username}`;
  const [sockets, tasks] = await Promise.all([
    run(`${folder}\\netstat.exe`, ["-n", "-o"]),
    run(`${folder}\\tasklist.exe`, ["/FO", "CSV", "/NH", "/FI", `USERNAME eq ${user}`]),
  ]);
  const ownPids = new Set([...tasks.matchAll(/^"[^"]*","(\d+)"/gm)].map(([, pid]) => pid));
  if (!ownPids.has(String(process.pid)) || ownPids.has(WINDOWS_SYSTEM_PID))
    throw new Error(`tasklist does not list the processes of ${user}`);
  const users = new Map<string, number>();
  for (const [, from = "", to = "", pid] of sockets.matchAll(/^ *TCP +(\S+) +(\S+) .* (\d+)\r?$/gm))
    if (ownPids.has(pid)) users.set(toKey(from, to), OWN_WINDOWS_USER);
  return users;
}
