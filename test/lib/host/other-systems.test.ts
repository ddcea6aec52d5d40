// The programs of Windows cannot run here, so these tests read samples in the form that they print.
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createLocalUserFilter, readAllowedUsers, testOwnConnection } from "../../../src/lib/host/node/index.ts";
import { createProgramOwners } from "../../../src/lib/host/node/socket-owner.ts";
import { listWithLsof, listWithNetstat, OWN_WINDOWS_USER, toConnection } from "../../../src/lib/host/node/socket-programs.ts";
import { selectWindowsTree } from "../../../src/lib/host/process/index.ts";

const keyOf = (address: string, remotePort: number): string =>
  toConnection({ remoteAddress: address, remotePort, localAddress: address, localPort: 2379 } as Socket).key;

test("lsof's rows name the user of the client's end, in each spelling of an address", async () => {
  const output = [
    ...["p10", "u501", "f20", "n127.0.0.1:2379", "f21", "n127.0.0.1:2379->127.0.0.1:5000", "f22", "n127.0.0.1:2379->127.0.0.1:5004"],
    ...["p11", "u502", "f3", "n127.0.0.1:5000->127.0.0.1:2379", "f4", "n[::1]:5001->[::1]:2379"],
    ...["p12", "u503", "f3", "n[::127.0.0.1]:5002->[::ffff:127.0.0.1]:2379", "p13", "f3", "n127.0.0.1:5003->127.0.0.1:2379"],
  ];
  const users = await listWithLsof([{ serverPort: 2379, key: "" }], async () => output.join("\n"));
  const keys = [keyOf("::ffff:127.0.0.1", 5000), keyOf("::1", 5001), ...[5002, 5003, 5004].map((port) => keyOf("127.0.0.1", port))];
  expect(keys.map((key) => users.get(key))).toEqual([502, 502, 503, undefined, undefined]);
});

const NETSTAT = `
Aktive Verbindungen

  Proto  Lokale Adresse         Remoteadresse          Status           PID
  TCP    127.0.0.1:2379         127.0.0.1:5001         HERGESTELLT     ${process.pid}
  TCP    127.0.0.1:5000         127.0.0.1:2379         HERGESTELLT     9000001
  TCP    127.0.0.1:5001         127.0.0.1:2379         HERGESTELLT     9000002
  TCP    127.0.0.1:5002         127.0.0.1:2379         WARTEND         0
  TCP    [::1]:5003             [::1]:2379             ZWEI WORTE      9000001
`.replaceAll("\n", "\r\n");
const listOnWindows = (...pids: readonly number[]) =>
  listWithNetstat([], async (program) =>
    program.endsWith("netstat.exe") ? NETSTAT : pids.map((pid) => `"a, b.exe","${pid}","Console","1","9.000 K"\r\n`).join(""),
  );

test("on Windows only clients in this user's processes are found, in any language", async () => {
  const users = await listOnWindows(process.pid, 9000001);
  const keys = [...[5000, 5001, 5002].map((port) => keyOf("127.0.0.1", port)), keyOf("::1", 5003)];
  expect(keys.map((key) => users.get(key))).toEqual([OWN_WINDOWS_USER, undefined, undefined, OWN_WINDOWS_USER]);
});

test.each([[[9000001]], [[process.pid, 4, 9000002]]])("a list of processes that cannot be this user's is an error: %j", async (pids) => {
  await expect(listOnWindows(...pids)).rejects.toThrow("tasklist does not list");
});

test("a failing program refuses the connection, and so fails the test of the lookup", async () => {
  const admit = createLocalUserFilter(
    [],
    SILENT,
    createProgramOwners(() => Promise.reject(new Error("no such program"))),
  );
  expect(await testOwnConnection(admit ?? expect.unreachable())).toMatch(/no such program.*--allowed-users '\*'/);
});

test.each(["darwin", "win32"])("on %s, every port has a filter by default", (platform) => {
  const real = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: real }));
  expect(createLocalUserFilter(undefined, SILENT)).toBeTypeOf("function");
});

test("TRIMAST_ALLOWED_USERS is a list of users, and opens no port that does not ask for it", () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("TRIMAST_ALLOWED_USERS", "997, *");
  expect(readAllowedUsers()).toEqual([997, "*"]);
  expect(createLocalUserFilter(undefined, SILENT)).toBeDefined();
  vi.stubEnv("TRIMAST_ALLOWED_USERS", "ann");
  expect(readAllowedUsers).toThrow('TRIMAST_ALLOWED_USERS has "ann"');
});

test("connections that arrive while the program runs share its next run", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const sockets = Array.from({ length: 10 }, () => connect((server.address() as AddressInfo).port, "127.0.0.1"));
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  await Promise.all(sockets.map((socket) => once(socket, "connect")));
  const batches: number[] = [];
  const owners = createProgramOwners(async (connections) => {
    batches.push(connections.length);
    return new Map(connections.map(({ key }) => [key, 7]));
  });
  const found = await Promise.all(sockets.map((socket) => owners.ownerOf(socket)));
  expect([batches, found.map((owner) => owner?.user)]).toEqual([[1, 9], sockets.map(() => 7)]);
});

test.each<[string, readonly (readonly [pid: number, parentPid: number, createdMs: number])[], readonly number[]]>([
  [
    "a living command and its descendants",
    [
      [8, 1, 90],
      [12, 8, 95],
      [16, 12, 300],
      [20, 1, 150],
    ],
    [8, 12, 16],
  ],
  [
    "the orphans of a dead command",
    [
      [12, 8, 150],
      [16, 12, 160],
    ],
    [12, 16],
  ],
  ["not the orphans of an earlier owner of its pid", [[12, 8, 50]], []],
  [
    "not a later owner of its pid, nor that one's children",
    [
      [8, 1, 250],
      [12, 8, 260],
    ],
    [],
  ],
  [
    "not a process that is older than its supposed parent",
    [
      [12, 8, 150],
      [16, 12, 140],
    ],
    [12],
  ],
])("Windows kills %s", (_, rows, expected) => {
  const processes = rows.map(([pid, parentPid, createdMs]) => ({ pid, parentPid, createdMs }));
  expect(selectWindowsTree(processes, { pid: 8, fromMs: 100, untilMs: 200 })).toEqual(expected);
});
