import { execFileSync, spawnSync } from "node:child_process";
import { chmodSync, chownSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { HeldNamespaces } from "../../../src/node/containers/held/index.ts";
import { lacks } from "../../kit/needs.ts";
import { missingPrograms, testImage } from "./machine.ts";

const isRoot = process.getuid?.() === 0;
/** One with a range of ids, if there is one: then images can have several users. */
const user = isRoot ? userWithRange() : undefined;

function userWithRange(): number {
  const NOBODY = 65534;
  const [name = ""] = (spawnSync("cat", ["/etc/subuid"], { encoding: "utf8" }).stdout ?? "").split(":");
  const id = name === "" ? Number.NaN : Number(spawnSync("id", ["-u", name], { encoding: "utf8" }).stdout);
  return Number.isInteger(id) && id > 0 ? id : NOBODY;
}
const asUser = user === undefined ? [] : ["setpriv", `--reuid=${user}`, `--regid=${user}`, "--clear-groups"];
const mayMakeNamespaces = (): boolean => {
  const [program = "", ...args] = [...asUser, "unshare", "--user", "--map-root-user", "--net", "--mount", "true"];
  return spawnSync(program, args).status === 0;
};
const missing = missingPrograms() ?? (mayMakeNamespaces() ? undefined : "ordinary users may not make namespaces here");

describe.skipIf(lacks(missing))("containers of an ordinary user", () => {
  let directory: string;
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "trimast-without-root-"));
    // The ordinary user may not be allowed to read the checkout.
    await build({
      entryPoints: [resolve(import.meta.dirname, "without-root-main.ts")],
      outfile: join(directory, "main.mjs"),
      bundle: true,
      platform: "node",
      format: "esm",
      external: ["level"],
      banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
    });
    writeFileSync(join(directory, "image.tar"), testImage());
    chmodSync(directory, 0o755);
    if (user !== undefined) chownSync(directory, user, user);
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  function step<T>(name: string, enter: readonly string[] = []): T {
    const [program = "", ...args] = [...asUser, ...enter, process.execPath, join(directory, "main.mjs"), name, directory];
    return JSON.parse(execFileSync(program, args, { encoding: "utf8", cwd: directory }).trim().split("\n").at(-1) ?? "") as T;
  }

  test("run, are found by the next process, and leave nothing behind", () => {
    const { enter, holder } = step<HeldNamespaces>("hold");
    expect(step<HeldNamespaces>("hold").holder).toEqual(holder);
    step("run", enter);
    expect(step("find", enter)).toEqual({ log: "hello", exitCode: 0, user: "0" });
    // The kernel alone would say "invalid argument".
    expect(step("refuse", enter)).toMatch(/^user 1000700000(:0)? is not available to this node.* \/etc\/subuid|install uidmap/);
    // Whether the node has such users or not.
    expect(step("fill", enter)).toBe("t");
    step("remove", enter);
    step("release");
    const processes = execFileSync("ps", ["-eo", "args"], { encoding: "utf8" }).split("\n");
    expect(processes.filter((line) => line.includes(join(directory, "state")))).toEqual([]);
    expect(readFileSync("/proc/self/mounts", "utf8")).not.toContain(directory);
    expect(readdirSync(join(directory, "state/containers"))).toEqual([]);
  });
});
