import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { endianness } from "node:os";
import { type Ip, parseIp, plainBytes } from "../../base/ip/index.js";
import { socketsOfContainers } from "./containers.js";
import { OWNER_BURST_MS, OWNER_PAUSE_MS_MAX, OWNER_SHARE } from "./limits.js";

/** Resolves to undefined if the connection is allowed, otherwise to the reason for refusing it. */
export type AdmitSocket = (socket: Socket) => Promise<string | undefined>;

/** Users that may connect over loopback, besides root and the user that runs this process; "*" for all. */
export type AllowedUsers = readonly (number | "*")[];

/**
 * All users of a machine share its loopback addresses, and the store requires no credentials: connections of other users are refused.
 * So is a connection whose user cannot be found. Returns undefined when all users are allowed, or on a system that does not name the
 * owners of sockets.
 */
export function admitOwner(allowed: AllowedUsers, owners: SocketOwners = new SocketOwners()): AdmitSocket | undefined {
  const me = process.getuid?.();
  if (process.platform !== "linux" || me === undefined || allowed.includes("*")) return undefined;
  return async (socket) => {
    if (!isGuarded(socket)) return undefined;
    const owner = await owners.ownerOf(socket);
    if (owner === undefined) return "the connection is gone, or its user cannot be told";
    const { user, isContained } = owner;
    if (allowed.includes(user)) return undefined;
    const fix = "allow the user with spec.allowedUsers, or use certificates (spec.tls)";
    if (user !== me && user !== 0) return `this port answers user ${me} and root, not user ${user}: ${fix}`;
    // A container that shares the machine's network shares its users' numbers too.
    return isContained ? `this port answers no containers without credentials, as user ${user} neither: ${fix}` : undefined;
  };
}

/**
 * Our own end decides, because a client chooses its source address, and one that reset the connection has none any more. Unix sockets have
 * no addresses: their file's mode guards them.
 */
const isGuarded = ({ localAddress = "", remoteAddress = "", destroyed }: Socket): boolean =>
  destroyed || isLoopback(localAddress) || isLoopback(remoteAddress);
export const isLoopback = (address: string): boolean => address === "::1" || /^(?:::ffff:)?127\./.test(address);

const TABLES = ["/proc/net/tcp", "/proc/net/tcp6"] as const;

interface SocketOwner {
  readonly user: number;
  /** A process in a container has it. */
  readonly isContained: boolean;
}
/** Finds the user at the other end of a loopback connection in the system's connection tables. */
export class SocketOwners {
  readonly #tables: readonly SharedReader<string>[];
  readonly #contained: SharedReader<ReadonlySet<string> | undefined>;
  constructor(read = (table: string): Promise<string> => readFile(table, "latin1"), readContained = socketsOfContainers) {
    this.#tables = TABLES.map((table) => new SharedReader(() => read(table), ""));
    this.#contained = new SharedReader<ReadonlySet<string> | undefined>(readContained, undefined);
  }

  async ownerOf(socket: Socket): Promise<SocketOwner | undefined> {
    const ends = endsOf(socket);
    // Read the processes before the connection table: a socket that the table still lists was open during that read. In the other order, a
    // client that closes in between would have no owner.
    const contained = await this.#contained.readAfter();
    if (contained === undefined) return undefined;
    for (const table of this.#tables) {
      const text = await table.readAfter();
      const row = ends.map((end) => rowOf(text, end)).find((found) => found !== undefined);
      if (row !== undefined) return { user: row.user, isContained: contained.has(row.inode) };
    }
    return undefined;
  }
}

/**
 * Reading a table takes 5 to 30 ms of a thread of its own, however few connections there are. Connections that wait share a read, and where they
 * come without end, reads pause in between.
 */
class SharedReader<T> {
  readonly #read: () => Promise<T>;
  readonly #otherwise: T;
  #reading: Promise<T> | undefined;
  #next: Promise<T> | undefined;
  /** Time that may be spent at once; it grows back slowly. */
  #budgetMs = OWNER_BURST_MS;
  #countedMs = performance.now();
  /** `otherwise`: what counts when it cannot be read. */
  constructor(read: () => Promise<T>, otherwise: T) {
    this.#read = read;
    this.#otherwise = otherwise;
  }

  /** Resolves to what was read after this call: a read that is already running may have passed the connection's row. */
  readAfter(): Promise<T> {
    if (this.#reading === undefined) return this.#begin();
    this.#next ??= this.#reading.then(() => this.#begin());
    return this.#next;
  }
  #begin(): Promise<T> {
    this.#next = undefined;
    const startedMs = performance.now();
    const table = this.#read().catch(() => this.#otherwise);
    this.#reading = table.then(async (result) => {
      const pauseMs = this.#spend(startedMs);
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      if (this.#next === undefined) this.#reading = undefined;
      return result;
    });
    return table;
  }
  /** Counts a read. Returns how long the next one has to wait. */
  #spend(startedMs: number): number {
    const nowMs = performance.now();
    const grownMs = (nowMs - this.#countedMs) * OWNER_SHARE;
    const leftMs = Math.min(OWNER_BURST_MS, this.#budgetMs + grownMs) - (nowMs - startedMs);
    this.#budgetMs = Math.max(leftMs, -OWNER_PAUSE_MS_MAX * OWNER_SHARE);
    this.#countedMs = nowMs;
    return Math.max(0, -this.#budgetMs / OWNER_SHARE);
  }
}

/**
 * The other end's row starts with its address, then ours: in hexadecimal, each group of four bytes in the processor's byte order. An IPv4
 * connection of a dual-stack socket is in the second table.
 */
function endsOf({ remoteAddress = "", remotePort = 0, localAddress = "", localPort = 0 }: Socket): readonly string[] {
  const [remote, local] = [ipOf(remoteAddress), ipOf(localAddress)];
  if (remote === undefined || local === undefined) return [];
  const row = (prefix: readonly number[]): string => {
    const end = (ip: Ip, port: number): string => `${hexAddress([...prefix, ...plainBytes(ip)])}:${hexPort(port)}`;
    return `${end(remote, remotePort)} ${end(local, localPort)} `;
  };
  return plainBytes(remote).length === WORD_BYTES ? [row([]), row(MAPPED_PREFIX)] : [row([])];
}
/** The tables have no zones, as in fe80::1%eth0. */
const ipOf = (address: string): Ip | undefined => parseIp(address.split("%", 1)[0] ?? "");
const WORD_BYTES = 4;
const MAPPED_PREFIX = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff] as const;
const isLittle = endianness() === "LE";
const word = (bytes: readonly number[]): string =>
  (isLittle ? [...bytes].reverse() : bytes)
    .map((b) => b.toString(16).padStart(2, "0"))
    .join("")
    .toUpperCase();
const hexAddress = (bytes: readonly number[]): string =>
  Array.from({ length: bytes.length / WORD_BYTES }, (_, i) => word(bytes.slice(i * WORD_BYTES, (i + 1) * WORD_BYTES))).join("");
const hexPort = (port: number): string => port.toString(16).padStart(4, "0").toUpperCase();

/** Columns after the two addresses: state, queues, timer, retransmits, user, timeout, inode. */
const USER_COLUMN = 4;
const INODE_COLUMN = 6;
/** Inode of a socket that its program has closed. Its row then names user 0, although data of another user may still wait to be read. */
const CLOSED = "0";
function rowOf(table: string, end: string): { readonly user: number; readonly inode: string } | undefined {
  // With the space before it, an IPv4 address cannot match the last word of an IPv6 address.
  const at = table.indexOf(` ${end}`);
  if (at < 0) return undefined;
  const columns = table
    .slice(at + 1 + end.length, table.indexOf("\n", at))
    .split(" ")
    .filter((c) => c !== "");
  const inode = columns[INODE_COLUMN] ?? CLOSED;
  return inode === CLOSED ? undefined : { user: Number(columns[USER_COLUMN]), inode };
}
