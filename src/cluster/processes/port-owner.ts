import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { readFile } from "node:fs/promises";

// Which process listens at a TCP port, as Linux tells it in /proc. Of other users' processes it tells the user alone, unless root asks.

export interface PortOwner {
  readonly pid: number;
  readonly command: string;
}

/** undefined: nothing listens there, or a process of another user, or the system does not tell. */
export function ownerOfPort(port: number): PortOwner | undefined {
  const inodes = new Set(listenersAt(port).map(({ inode }) => inode));
  if (inodes.size === 0) return undefined;
  const pid = processes().find((one) => socketsOf(one).some((inode) => inodes.has(inode)));
  return pid === undefined ? undefined : { pid: Number(pid), command: commandOf(pid) };
}

/** For messages: the process, or at least its user. */
export function describePortOwner(port: number): string {
  const owner = ownerOfPort(port);
  if (owner !== undefined) return `"${owner.command}" (pid ${owner.pid})`;
  const listener = listenersAt(port)[0];
  return listener === undefined ? "an unknown process" : `a process of user ${userName(listener.user)}`;
}

/** Whether a process outside of these groups listens at the port, and none of theirs does. */
export function isPortOfOthers(port: number, groups: readonly number[]): boolean {
  const inodes = new Set(listenersAt(port).map(({ inode }) => inode));
  if (inodes.size === 0) return false;
  return !processes().some((pid) => groups.includes(groupOf(pid)) && socketsOf(pid).some((inode) => inodes.has(inode)));
}

/** Returns which of these processes has accepted a connection on this machine, or undefined if the system does not tell. */
export async function findAcceptor(
  ports: Record<"serverPort" | "clientPort", number>,
  pids: readonly number[],
): Promise<number | undefined> {
  // The kernel takes long to list thousands of sockets, and the caller serves connections meanwhile.
  const tables = await Promise.all(SOCKET_TABLES.map((file) => readFile(file, "utf8").catch(() => "")));
  const inode = tables
    .flatMap((text) => text.split("\n"))
    .filter((line) => line.includes(toPortSuffix(ports.clientPort)))
    .map(toFields)
    .find((fields) => hasPort(fields[LOCAL], ports.serverPort) && hasPort(fields[REMOTE], ports.clientPort) && fields[INODE] !== "0")?.[
    INODE
  ];
  return inode === undefined ? undefined : pids.find((pid) => socketsOf(`${pid}`).includes(inode));
}

interface PortListener {
  readonly user: number;
  readonly inode: string;
}
const [LOCAL, REMOTE, STATE, USER, INODE] = [1, 2, 3, 7, 9];
const LISTENS = "0A";
const SOCKET_TABLES = ["/proc/net/tcp", "/proc/net/tcp6"];
const toPortSuffix = (port: number): string => `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
const hasPort = (address: string | undefined, port: number): boolean => address?.endsWith(toPortSuffix(port)) === true;
const toFields = (line: string): readonly string[] => line.trim().split(/\s+/);
const listSockets = (): readonly (readonly string[])[] => SOCKET_TABLES.flatMap((file) => readText(file).split("\n")).map(toFields);
function listenersAt(port: number): readonly PortListener[] {
  return listSockets()
    .filter((fields) => fields[STATE] === LISTENS && hasPort(fields[LOCAL], port))
    .map((fields) => ({ user: Number(fields[USER]), inode: fields[INODE] ?? "" }));
}

/** The number, where the user is in a directory on the network. */
function userName(id: number): string {
  const lines = readText("/etc/passwd").split("\n");
  return lines.map((line) => line.split(":")).find((fields) => fields[2] === `${id}`)?.[0] ?? `${id}`;
}

const processes = (): readonly string[] => names("/proc").filter((name) => /^\d+$/.test(name));
function socketsOf(pid: string): readonly string[] {
  return names(`/proc/${pid}/fd`).map((fd) => {
    try {
      return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.[1] ?? "";
    } catch {
      return "";
    }
  });
}
/** The command in the second field may hold blanks and parentheses. */
function groupOf(pid: string): number {
  const text = readText(`/proc/${pid}/stat`);
  return Number(text.slice(text.lastIndexOf(")") + 2).split(" ")[2]);
}
function commandOf(pid: string): string {
  const line = readText(`/proc/${pid}/cmdline`).replaceAll("\0", " ").trim();
  return line === "" ? readText(`/proc/${pid}/comm`).trim() : line;
}
function names(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
function readText(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}
