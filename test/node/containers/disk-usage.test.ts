// Needs Linux: it runs du as a node does.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { UsageReader } from "../../../src/node/containers/usage.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

const MEBIBYTE = 1_048_576;

test("what a container wrote is counted again after some seconds, not at each request", async () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-usage-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await mkdir(join(directory, "upper"));
  const clock = new MovableClock();
  const reader = new UsageReader(clock);
  const record = { id: "a", podSandboxId: "b", process: { pid: process.pid }, config: { name: "c", namespaces: { pid: "node" } } };
  const write = (mebibytes: number): void => writeFileSync(join(directory, "upper/file"), Buffer.alloc(mebibytes * MEBIBYTE, 1));
  const read = async (): Promise<number> => {
    const [usage] = await reader.read([{ record: record as never, directory, cgroup: undefined }]);
    return Math.floor((usage?.diskBytes ?? 0) / MEBIBYTE);
  };
  write(1);
  expect(await read()).toBe(1);
  write(5);
  expect(await read()).toBe(1);
  clock.advance(60_000);
  expect(await read()).toBe(5);
});
