import { execFileSync, spawn } from "node:child_process";
import { accessSync, constants, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { missingLinux, missingUnless } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";

/** Of all that the steps use. */
const PROGRAMS = ["unshare", "nsenter", "ip", "perl", "sh"] as const;
const found = Object.fromEntries(PROGRAMS.map((name) => [name, pathOf(name)]));

function pathOf(name: string): string | undefined {
  return ["/usr/bin", "/usr/sbin", "/bin", "/sbin"]
    .map((directory) => join(directory, name))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    });
}

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-missing-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Ending {
  readonly text: string;
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}
/** In a process group of its own: what signals its group ends it, and not the tests. */
function run(step: string, path: string): Promise<Ending> {
  const child = spawn(process.execPath, [resolve(import.meta.dirname, "missing-program-main.ts"), step, directory], {
    detached: true,
    env: { PATH: path, NODE_COMPILE_CACHE: join(directory, "compiled") },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (part: Buffer) => (text += part.toString()));
  return new Promise((done) => child.once("close", (code, signal) => done({ text: text.trim(), code, signal })));
}

const cases = [
  { name: "a signal to a program that never started reaches no process", step: "signal", missing: "", why: "still here" },
  { name: "namespaces without unshare", step: "hold", missing: "unshare", why: "unshare is not installed: apt-get install util-linux" },
  { name: "namespaces without nsenter", step: "hold", missing: "nsenter", why: "nsenter is not installed: apt-get install util-linux" },
  { name: "namespaces without ip", step: "hold", missing: "ip", why: /nsenter.* ip: No such file/ },
  { name: "a container without conmon", step: "supervise", missing: "", why: "conmon is not installed: apt-get install conmon" },
  { name: "rules without nft", step: "run", missing: "", why: "nft is not installed: apt-get install nftables" },
  {
    name: "sockets of another network without nsenter",
    step: "socket",
    missing: "nsenter",
    why: "sockets cannot be made in the node's network: nsenter is not installed: apt-get install util-linux",
  },
] as const;

describe.skipIf(lacks(missingLinux(), ...PROGRAMS.map((name) => missingUnless(found[name], name))))(
  "a missing program is named, and no process ends for it",
  () => {
    test.each(cases)("$name", async ({ step, missing, why }) => {
      const path = mkdtempSync(join(directory, "path-"));
      for (const name of PROGRAMS) if (name !== missing) symlinkSync(found[name] as string, join(path, name));
      mkdirSync(join(directory, "state"), { recursive: true });
      const { text, code, signal } = await run(step, path);
      expect(text).toEqual(typeof why === "string" ? why : expect.stringMatching(why));
      expect({ code, signal }).toEqual({ code: 0, signal: null });
      expect(execFileSync("ps", ["-eo", "args"], { encoding: "utf8" })).not.toContain(join(directory, "holder"));
    });
  },
);
