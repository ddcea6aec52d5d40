// Needs Linux: it opens files through /proc.
// Tier change: it is too slow for the quick tier.
import { execFileSync, spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { openInside, pathOfOpened, readInside } from "../../../src/node/kubelet/volumes/open-inside.ts";

const machine = mkdtempSync(join(tmpdir(), "inside-"));
const root = join(machine, "volume");
afterAll(() => rmSync(machine, { recursive: true }));

mkdirSync(join(root, "a/b"), { recursive: true });
mkdirSync(join(machine, "secret"));
writeFileSync(join(machine, "secret/key"), "the machine's");
writeFileSync(join(root, "a/file"), "the pod's");
writeFileSync(join(root, "large"), Buffer.alloc(101));
execFileSync("mkfifo", [join(root, "pipe")]);
const links = {
  near: "a/file",
  across: "a/b/../../a/file",
  absolute: join(root, "a/file"),
  out: join(machine, "secret"),
  up: "../secret",
  "a/up": "../../secret",
  loop: "loop",
  zero: "/dev/zero",
  beside: `${root}-other/file`,
};
for (const [name, target] of Object.entries(links)) symlinkSync(target, join(root, name));

const reads = [
  { name: "a file", path: "a/file", is: "the pod's" },
  { name: "a link to a neighbour", path: "near", is: "the pod's" },
  { name: "a link that goes up and down inside", path: "across", is: "the pod's" },
  { name: "an absolute link into the volume", path: "absolute", is: "the pod's" },
  { name: "a folder that is a link out", path: "out/key", fails: "out of its volume" },
  { name: "a relative link out", path: "up/key", fails: "leaves its volume" },
  { name: "a relative link out from a folder", path: "a/up/key", fails: "leaves its volume" },
  { name: "a link to a folder whose name begins like the volume's", path: "beside", fails: "out of its volume" },
  { name: "a path that goes up", path: "../secret/key", fails: "leaves its volume" },
  { name: "a link to itself", path: "loop", fails: "too many links" },
  { name: "a pipe that has no writer", path: "pipe", fails: "not a regular file" },
  { name: "an endless device", path: "zero", fails: "out of its volume" },
  { name: "a folder", path: "a", fails: "not a regular file" },
  { name: "a large file", path: "large", fails: "more than 100 bytes" },
  { name: "nothing", path: "none", fails: "ENOENT" },
  { name: "a part that is a file", path: "a/file/x", fails: "ENOTDIR" },
] as const;
/** A count would not do: descriptors of earlier test files in this process may close meanwhile. */
function openFiles(): readonly string[] {
  return readdirSync("/proc/self/fd").flatMap((fd) => {
    try {
      return [`${fd} ${readlinkSync(`/proc/self/fd/${fd}`)}`];
    } catch {
      // That of the listing itself.
      return [];
    }
  });
}
test.each(reads)("$name in a volume is read or refused at once", async ({ path, ...expected }) => {
  const opened = openFiles();
  const read = readInside(root, path, 100).then(String);
  if ("fails" in expected) await expect(read).rejects.toThrow(expected.fails);
  else expect(await read).toBe(expected.is);
  expect(openFiles().filter((file) => !opened.includes(file))).toEqual([]);
});

test("missing folders are made inside alone, all with the mode that is asked for", async () => {
  const made = await openInside(root, "a/b/made/deep", { folderMode: 0o2777 });
  expect(realpathSync(pathOfOpened(made))).toBe(realpathSync(join(root, "a/b/made/deep")));
  await made.close();
  expect(["a/b/made", "a/b/made/deep"].map((path) => statSync(join(root, path)).mode & 0o7777)).toEqual([0o2777, 0o2777]);
  for (const path of ["out/made", "up/made", "a/up/made"])
    await expect(openInside(root, path, { folderMode: 0o777 })).rejects.toThrow("volume");
  expect(existsSync(join(machine, "secret/made"))).toBe(false);
});

test("a folder that a pod swaps for a link all the time never leads out", async () => {
  const swapping = `cd ${root}; mkdir -p s; while [ -d s ] || [ -L s ]; do mv -T s t; ln -s ../secret s; rm s; mv -T t s; done`;
  const child = spawn("sh", ["-c", swapping], { stdio: ["ignore", "pipe", "ignore"], detached: true });
  try {
    for (let i = 0; i < 300; i++) {
      const opened = await openInside(root, "s/made", { folderMode: 0o777 }).catch(() => undefined);
      await opened?.close();
    }
  } finally {
    // The output closes only when `mv` and `ln` have ended too. They would write into the folder while it is removed.
    const ended = new Promise((resolve) => child.once("close", resolve));
    child.stdout.resume();
    process.kill(-(child.pid as number), "SIGKILL");
    await ended;
  }
  expect(existsSync(join(machine, "secret/made"))).toBe(false);
});
