import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { TABLE_READ_BYTES } from "../../../src/lib/host/node/limits.ts";
import { type AddressPairs, findClients, readSocketTable } from "../../../src/lib/host/node/socket-table.ts";

const SERVER = "0100007F:094B";
const MAPPED = "0000000000000000FFFF0000";
const clientAt = (port: string): string => `0100007F:${port}`;
const endsOf = (port: string): AddressPairs => ["", MAPPED].map((prefix) => ({ client: prefix + clientAt(port), server: prefix + SERVER }));
const row = (own: string, peer: string, user: number, inode: number): string =>
  `  12: ${own} ${peer} 01 00000000:00000000 00:00000000 00000000 ${`${user}`.padStart(5)}        0 ${inode} 1 0000000000000000 20 4 30 10 -1   \n`;

async function find(connections: readonly AddressPairs[], tables: { readonly tcp: readonly string[]; readonly tcp6?: readonly string[] }) {
  let pieces = 0;
  async function* read(path: string): AsyncIterable<string> {
    for (const piece of (path.endsWith("6") ? tables.tcp6 : tables.tcp) ?? []) {
      pieces++;
      yield piece;
    }
  }
  const found = [];
  for await (const { index, uid: user, inode } of findClients(connections, read)) found.push([index, user, inode]);
  return { found, pieces };
}

test.each([
  [
    "the client's row counts, not the server's",
    [row(SERVER, clientAt("A000"), 0, 7) + row(clientAt("A000"), SERVER, 1000, 8)],
    [[0, 1000, "8"]],
  ],
  ["a socket that its program has closed has no user", [row(clientAt("A000"), SERVER, 0, 0)], []],
  ["the same port towards another server is another connection", [row(clientAt("A000"), "0100007F:094C", 0, 8)], []],
  ["an IPv6 address that ends alike is another", [row(`${"1".repeat(24)}${clientAt("A000")}`, `${"1".repeat(24)}${SERVER}`, 0, 8)], []],
])("%s", async (_, tcp, found) => {
  expect((await find([endsOf("A000")], { tcp })).found).toEqual(found);
});

test("one scan finds all connections, in both tables", async () => {
  const tcp = [row(clientAt("A002"), SERVER, 2, 20), row(clientAt("A000"), SERVER, 0, 10)];
  const tcp6 = [row(MAPPED + clientAt("A001"), MAPPED + SERVER, 1, 11)];
  expect((await find([endsOf("A000"), endsOf("A001"), endsOf("A002"), []], { tcp, tcp6 })).found).toEqual([
    [2, 2, "20"],
    [0, 0, "10"],
    [1, 1, "11"],
  ]);
});

test("a scan ends when it has found all", async () => {
  const other = row(clientAt("B000"), clientAt("B001"), 0, 9);
  const tables = { tcp: [other, row(clientAt("A000"), SERVER, 0, 8), other], tcp6: [other] };
  expect((await find([endsOf("A000")], tables)).pieces).toBe(2);
  expect((await find([[]], tables)).pieces).toBe(0);
});

test("of two connections with the same addresses, the row is the later one's", async () => {
  expect((await find([endsOf("A000"), endsOf("A000")], { tcp: [row(clientAt("A000"), SERVER, 0, 8)] })).found).toEqual([[1, 0, "8"]]);
});

test("a long table comes in pieces of whole rows", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trimast-table-"));
  try {
    const table = Array.from({ length: TABLE_READ_BYTES / 50 }, (_, i) => row(clientAt("A000"), SERVER, 0, i)).join("");
    writeFileSync(join(folder, "tcp"), table);
    const pieces = [];
    for await (const piece of readSocketTable(join(folder, "tcp"))) pieces.push(piece);
    expect(pieces.map((piece) => piece.at(-1))).toEqual(["\n", "\n", "\n"]);
    expect(pieces.join("")).toBe(table);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
