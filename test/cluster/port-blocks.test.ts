import { Socket } from "node:dgram";
import { afterEach, beforeEach, expect, type MockInstance, test, vi } from "vitest";
import { PORT_BLOCK_SIZE, PORT_BLOCKS_HELD_MAX } from "../../src/cluster/limits/index.ts";

let copies = 0;
/** Each copy of the module behaves as another process with the same pid, as in two containers on the host's network. */
async function newChooser(): Promise<typeof import("../../src/cluster/processes/port-blocks.ts").reservePortBlock> {
  const path = `../../src/cluster/processes/port-blocks.js?copy=${++copies}`;
  return (await import(path)).reservePortBlock;
}
const anyPort = async () => true;

let bind: MockInstance<Socket["bind"]>;
let close: MockInstance<Socket["close"]>;
const openSockets = () => (bind.mock.contexts as Socket[]).filter((socket) => !close.mock.contexts.includes(socket));
beforeEach(() => {
  bind = vi.spyOn(Socket.prototype, "bind");
  close = vi.spyOn(Socket.prototype, "close");
});
afterEach(() => {
  for (const socket of openSockets()) socket.close();
  vi.restoreAllMocks();
});

test("processes that start at the same block get different ports, though none is bound yet", async () => {
  const choosers = await Promise.all([newChooser(), newChooser(), newChooser(), newChooser()]);
  const ports = (await Promise.all(choosers.map((reserve) => reserve(anyPort)))).flat();
  expect(new Set(ports).size).toBe(4 * (PORT_BLOCK_SIZE - 1));
});

test("a block with one port in use is left to its cluster", async () => {
  const reserve = await newChooser();
  const tried: number[] = [];
  const ports = await reserve(async (port) => tried.push(port) !== 5);
  expect(ports).toHaveLength(PORT_BLOCK_SIZE - 1);
  expect(ports.filter((port) => tried.slice(0, 5).includes(port))).toEqual([]);
});

test("a process keeps a limited number of blocks", async () => {
  const reserve = await newChooser();
  for (let i = 0; i < PORT_BLOCKS_HELD_MAX + 3; i++) await reserve(anyPort);
  expect(openSockets()).toHaveLength(PORT_BLOCKS_HELD_MAX);
});

test("a range without a free block is an error", async () => {
  await expect((await newChooser())(async () => false)).rejects.toThrow("no 20 consecutive free ports from 20000 to 29999");
});

test("the default ports of a cluster are never chosen", async () => {
  const asked: number[] = [];
  const reserve = await newChooser();
  await expect(reserve(async (port) => asked.push(port) < 0)).rejects.toThrow();
  expect([asked.length > 100, asked.includes(22_361)]).toEqual([true, false]);
});
