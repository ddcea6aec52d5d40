// Finds the OS user at the other end of a local TCP connection, by searching /proc/net/tcp and /proc/net/tcp6 for the client's socket.
// Looking up a single socket would need netlink, which Node.js cannot open.
import { existsSync, readv } from "node:fs";
import { open } from "node:fs/promises";
import type { Socket } from "node:net";
import { endianness } from "node:os";
import { promisify } from "node:util";
import { type Ip, parseIp, unmappedBytes } from "../../base/ip/index.ts";
import { TABLE_READ_BYTES, TABLE_SLICE_BYTES } from "./limits.ts";

const IPV6_TABLE = "/proc/net/tcp6";
const TABLES = ["/proc/net/tcp", IPV6_TABLE] as const;
/** Columns: number, the socket's own address, its peer's, state, queues, timer, retransmits, user, timeout, inode. */
const [CLIENT_COLUMN, SERVER_COLUMN, USER_COLUMN, INODE_COLUMN] = [1, 2, 7, 9];
/** The inode of a socket that its program has closed. Such a row shows UID 0 regardless of its former owner, so it must be ignored. */
const CLOSED_INODE = "0";
const WORD_BYTES = 4;
/** The first 12 bytes of an IPv4-mapped IPv6 address (::ffff:a.b.c.d). */
const MAPPED_PREFIX = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff] as const;

/** Yields a socket table in chunks of whole rows. */
export type ReadTable = (path: string) => AsyncIterable<string>;

/**
 * Reads a socket table. The kernel returns at most one 4 KiB page per buffer, so this uses `readv` with many small buffers,
 * which fetches thousands of rows in one call. With `readFile`, every page would take one event loop iteration.
 */
export async function* readSocketTable(path: string): AsyncIterable<string> {
  // A kernel without IPv6 has no such table, which is not an error.
  if (path === IPV6_TABLE && !existsSync(path)) return;
  const buffer = Buffer.allocUnsafeSlow(TABLE_READ_BYTES);
  const sliceAt = (_: unknown, i: number): Buffer => buffer.subarray(i * TABLE_SLICE_BYTES, (i + 1) * TABLE_SLICE_BYTES);
  const slices = Array.from({ length: TABLE_READ_BYTES / TABLE_SLICE_BYTES }, sliceAt);
  const file = await open(path);
  try {
    for (let partialRow = ""; ;) {
      // Yarn's Plug'n'Play replaces FileHandle with a class whose `readv` throws.
      const { bytesRead } = await promisify(readv)(file.fd, slices);
      if (bytesRead === 0) return;
      const text = partialRow + buffer.toString("latin1", 0, bytesRead);
      const end = text.lastIndexOf("\n") + 1;
      partialRow = text.slice(end);
      yield text.slice(0, end);
    }
  } finally {
    await file.close();
  }
}

/** The forms in which a connection's client and server addresses may appear in the tables. Empty if the connection is closed. */
export type AddressPairs = readonly { readonly client: string; readonly server: string }[];

export interface ClientRow {
  /** The connection's index in the list that was searched for. */
  readonly index: number;
  /** The UID of the socket's owner. */
  readonly uid: number;
  readonly inode: string;
}

/** Yields the rows of these connections' clients, and stops reading once all are found. */
export async function* findClients(connections: readonly AddressPairs[], read: ReadTable): AsyncIterable<ClientRow> {
  const pendingByAddress = new Map(
    connections.flatMap((pairs, index) => pairs.map(({ client, server }) => [`${client} ${server}`, index] as const)),
  );
  const servers = new Set(connections.flat().map(({ server }) => server));
  for (const table of TABLES) {
    if (pendingByAddress.size === 0) return;
    for await (const rows of read(table)) {
      for (const columns of [...servers].flatMap((server) => findRowsWithAddress(rows, server))) {
        const index = pendingByAddress.get(`${columns[CLIENT_COLUMN]} ${columns[SERVER_COLUMN]}`);
        const inode = columns[INODE_COLUMN] ?? CLOSED_INODE;
        if (index === undefined || inode === CLOSED_INODE) continue;
        for (const { client, server } of connections[index] ?? []) pendingByAddress.delete(`${client} ${server}`);
        yield { index, uid: Number(columns[USER_COLUMN]), inode };
      }
      if (pendingByAddress.size === 0) return;
    }
  }
}

/** Returns the columns of each row that contains this address. Other rows are not parsed. */
function findRowsWithAddress(rows: string, server: string): readonly (readonly string[])[] {
  const matchingRows: string[][] = [];
  for (let offset = rows.indexOf(server); offset >= 0;) {
    const end = rows.indexOf("\n", offset);
    const row = rows.slice(rows.lastIndexOf("\n", offset) + 1, end);
    matchingRows.push(row.trim().split(/ +/, INODE_COLUMN + 1));
    offset = end < 0 ? end : rows.indexOf(server, end);
  }
  return matchingRows;
}

/**
 * Formats a connection's addresses as the tables do: in hexadecimal, each group of four bytes in the CPU's byte order. An IPv4 connection
 * of a dual-stack socket appears in the IPv6 table, as a mapped address.
 */
export function toAddressPairs({ remoteAddress = "", remotePort = 0, localAddress = "", localPort = 0 }: Socket): AddressPairs {
  const [remote, local] = [parseIpWithoutZone(remoteAddress), parseIpWithoutZone(localAddress)];
  if (remote === undefined || local === undefined) return [];
  const formatPair = (prefix: readonly number[]): AddressPairs[number] => {
    const formatAddress = (ip: Ip, port: number): string => `${hexAddress([...prefix, ...unmappedBytes(ip)])}:${hexPort(port)}`;
    return { client: formatAddress(remote, remotePort), server: formatAddress(local, localPort) };
  };
  const isIpv4 = unmappedBytes(remote).length === WORD_BYTES;
  return isIpv4 ? [formatPair([]), formatPair(MAPPED_PREFIX)] : [formatPair([])];
}
/** The tables omit IPv6 zones, such as %eth0 in fe80::1%eth0. */
const parseIpWithoutZone = (address: string): Ip | undefined => parseIp(address.split("%", 1)[0] ?? "");
const isLittleEndian = endianness() === "LE";
const hexWord = (bytes: readonly number[]): string =>
  (isLittleEndian ? [...bytes].reverse() : bytes)
    .map((b) => b.toString(16).padStart(2, "0"))
    .join("")
    .toUpperCase();
const hexAddress = (bytes: readonly number[]): string =>
  Array.from({ length: bytes.length / WORD_BYTES }, (_, i) => hexWord(bytes.slice(i * WORD_BYTES, (i + 1) * WORD_BYTES))).join("");
const hexPort = (port: number): string => port.toString(16).padStart(4, "0").toUpperCase();
