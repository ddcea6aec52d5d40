import { totalmem } from "node:os";
import { expect, test, vi } from "vitest";
import { usableMemoryBytes } from "../../../src/lib/host/process/index.ts";

const MIB = 1024 * 1024;

test.for([undefined, 0, 2 ** 64])("the machine's memory counts if Node.js reports the limit %s", (limit) => {
  vi.spyOn(process, "constrainedMemory").mockReturnValue(limit as number);
  expect(usableMemoryBytes()).toBe(totalmem());
});

test.for([
  [256, 128],
  [1024, 256],
] as const)("in a container of %i MiB, connections may hold %i MiB", async ([container, connections]) => {
  vi.spyOn(process, "constrainedMemory").mockReturnValue(container * MIB);
  vi.resetModules();
  expect((await import("../../../src/lib/wire/socket/limits.ts")).CONNECTIONS_BYTES_MAX).toBe(connections * MIB);
});
