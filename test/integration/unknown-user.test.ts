// Tier change: it is cheap for its folder.
import { expect, onTestFinished, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";

/** Like Yarn's Plug'n'Play, this breaks `FileHandle.readv`. While a file named "broken" exists, the socket tables cannot be opened either. */
const PRELOAD = `const { existsSync, promises } = require("node:fs");
const { open } = promises;
promises.open = async (path, ...rest) => {
  if (String(path).startsWith("/proc/net/") && existsSync(__dirname + "/broken")) throw new Error("no tables here");
  return Object.assign(await open(path, ...rest), { readv: undefined });
};`;
const CAUSE = "reading /proc failed: Error: no tables here";

test.skipIf(lacks(missingLinux()))("a store that cannot tell a client's user refuses it, and the log and doctor say why", async () => {
  const shop = new Workshop();
  onTestFinished(() => shop.close());
  shop.write("preload.cjs", PRELOAD);
  const preloaded = { env: { NODE_OPTIONS: nodeOptionsWith(`--require ${JSON.stringify(shop.path("preload.cjs"))}`) } };
  const at = ["--data-dir", "data"];
  const up = await shop.run(["up", "--detach", "--masters", "1", "--roles", "store", "--ports", "auto", ...at], preloaded);
  expect(up).toMatchObject({ code: 0 });
  expect(await shop.done("kv", "put", "a", "1", ...at)).toBe("OK\n");
  expect((await shop.run(["doctor", ...at], preloaded)).stdout).not.toMatch(/refuse/);

  shop.write("broken", "");
  expect((await shop.run(["kv", "put", "a", "2", ...at], { env: {} })).stderr).toContain(CAUSE);
  const { stdout } = await shop.run(["doctor", ...at], preloaded);
  expect(stdout).toMatch(new RegExp(`would refuse its own user: .*${CAUSE}`));
  expect(stdout).toMatch(new RegExp(`the store at .* refuses this user: .*${CAUSE}`));
  expect((await shop.done("logs", ...at)).split("\n").filter((line) => line.includes(CAUSE))).toHaveLength(1);
});
