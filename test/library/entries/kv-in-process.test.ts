// Tier change: it measures memory and starts a process.

import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { promisify } from "node:util";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { connect, open } from "../../../src/library/entries/kv.ts";
import { folderFor } from "../../kit/folder.ts";

const ROUNDS = 300;

async function measureBuffers(): Promise<number> {
  setFlagsFromString("--expose-gc");
  // V8 frees the memory of buffers after the collection that finds them.
  for (let round = 0; round < 2; round++) await turn(runInNewContext("gc()"));
  return process.memoryUsage().arrayBuffers;
}

test("log entries, cached values and watchers hold none of the slabs from which the user's program takes its buffers", async () => {
  await using kv = await open({ dataDir: folderFor("trimast-slabs-"), listen: "127.0.0.1:0" });
  await using remote = connect({ endpoints: [`127.0.0.1:${kv.clientPorts[0]}`] });
  const useUpSlab = (): void => {
    for (let i = 0; i < 4; i++) Buffer.allocUnsafe(Buffer.poolSize / 4);
  };
  let onCreated = (): void => {};
  const stream = remote.watch({}, { deliver: () => void onCreated(), closed: () => {} });
  const keys = Array.from({ length: ROUNDS }, (_, i) => Buffer.from(`watched/${i}`));
  const before = await measureBuffers();
  for (const [i, key] of keys.entries()) {
    await kv.put(`key/${i}`, "value");
    useUpSlab();
    await kv.get(`key/${i}`);
    useUpSlab();
    await new Promise<void>((resolve) => {
      onCreated = resolve;
      stream.create({ key });
    });
    useUpSlab();
  }
  expect((await measureBuffers()) - before).toBeLessThan((ROUNDS * Buffer.poolSize) / 3);
});

test("without a build of LevelDB for the system, the error says how to make one", async () => {
  const args = [resolve("test/chaos/embedded/quota-program.ts"), folderFor("trimast-no-build-"), "1"];
  const run = promisify(execFile)(process.execPath, args, { env: { ...process.env, npm_config_arch: "ppc64" } });
  await expect(run).rejects.toThrow(/no build of LevelDB for this system: install a C\+\+ compiler.*approve classic-level/);
});
