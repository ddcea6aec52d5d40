// Needs Unix: it listens on a Unix socket.
import { mkdtempSync, rmSync } from "node:fs";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Listener, machineNetwork, openDoor, throughDoor } from "../../../src/networking/network/index.ts";

const LOOPBACK = "127.0.0.1";
const directory = mkdtempSync(join(tmpdir(), "trimast-door-"));
const path = join(directory, "pods.sock");
const network = machineNetwork();
let [door, server]: (Listener | undefined)[] = [];
beforeAll(async () => {
  door = await openDoor(path, network, (address) => address === LOOPBACK);
  server = await network.listen({ address: LOOPBACK, port: 0 }, (socket) => void socket.pipe(socket));
});
afterAll(() => {
  for (const open of [door, server]) open?.close();
  rmSync(directory, { recursive: true });
});
const go = (address: string, port: number, to = path): Promise<Socket | undefined> =>
  throughDoor(to, { address, port }, new AbortController().signal);

test("a door leads to addresses behind it, with the first byte that comes", async () => {
  const socket = await go(LOOPBACK, server?.port ?? 0);
  socket?.end("hello");
  expect(socket && (await text(socket))).toBe("hello");
});
test("a door says which addresses are not behind it, and where nobody answers", async () => {
  expect(await go("192.0.2.1", 80)).toBeUndefined();
  await expect(go(LOOPBACK, 1)).rejects.toMatchObject({ code: "ECONNREFUSED" });
});
test("without a door all addresses are elsewhere", async () => {
  expect(await go(LOOPBACK, 80, join(directory, "none"))).toBeUndefined();
});
test("who gives up waits no longer", async () => {
  const late = new Error("late");
  await expect(throughDoor(path, { address: LOOPBACK, port: 80 }, AbortSignal.abort(late))).rejects.toBe(late);
});
