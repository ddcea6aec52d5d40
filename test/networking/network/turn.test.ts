import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { takeTurn } from "../../../src/networking/network/index.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-turn-"));
const program = join(directory, "holder.mjs");
writeFileSync(
  program,
  `import { takeTurn } from "${pathToFileURL("src/networking/network/turn.ts")}";
  process.send((await takeTurn(process.argv[2])).isFirst);
  process.on("message", () => {});`,
);
afterAll(() => rmSync(directory, { recursive: true }));

test.skipIf(process.platform !== "linux")("a turn passes on when it is ended, and when its process is killed", async () => {
  const holder = fork(program, [directory]);
  expect(await once(holder, "message")).toEqual([true, undefined]);
  const [first, second] = [await takeTurn(directory), await takeTurn(directory)];
  expect([first.isFirst, second.isFirst]).toEqual([false, false]);
  holder.kill("SIGKILL");
  const name = (turn: typeof first, text: string): Promise<string> => turn.begins.then(() => text);
  const winner = await Promise.race([name(first, "first"), name(second, "second")]);
  const [has, waits] = winner === "first" ? [first, second] : [second, first];
  has.end();
  await waits.begins;
  waits.end();
  const next = await takeTurn(directory);
  expect(next.isFirst).toBe(true);
  next.end();
});
