import { execFile } from "node:child_process";
import { type FileHandle, lstat, mkdir, readFile, realpath, rm, rmdir, writeFile } from "node:fs/promises";
import { basename, dirname, join, sep } from "node:path";
import { promisify } from "node:util";
import { pathOfOpened } from "./open-inside.ts";

const run = promisify(execFile);

/** Removes what was made for a pod. Rejects while something is mounted there: its files may be the machine's. */
export async function removePodFolder(root: string): Promise<void> {
  await unmountBelow(root);
  await rm(root, { recursive: true, force: true });
}
/** When nothing runs any more that uses them. */
export async function unmountBelow(folder: string): Promise<void> {
  const root = await realpath(folder).catch(() => folder);
  await unmountParts(root);
  for (const path of await mountsBelow(root)) await run("umount", [path]);
}

/** Where parts of a pod's volumes are mounted, by volume, container and the mount's number. Source: the kubelet's folder. */
export const PARTS = "volume-subpaths";
const PART = new RegExp(`/${PARTS}/[^/]+/[^/]+/\\d+$`);
/** Before their volumes: a driver cannot take back a disk that is still mounted here. */
export async function unmountParts(root: string): Promise<void> {
  // Each as a whole: what the machine mounted below a part belongs to the machine.
  for (const path of await mountsBelow(root)) if (PART.test(path)) await run("umount", ["--lazy", path]);
}
/**
 * Mounts what was opened at `target`, so that containers get the file that was checked, whatever its name leads to by now. What is mounted below it
 * later is seen there, and stays when this is unmounted.
 */
export async function mountOpened(file: FileHandle, target: string): Promise<void> {
  const wanted = await file.stat();
  if (await isMounted(target)) {
    // An earlier run of the container had it.
    const existing = await lstat(target);
    if (existing.dev === wanted.dev && existing.ino === wanted.ino) return;
    await run("umount", ["--lazy", target]);
  }
  // It was perhaps a file then, and is a folder now. Not with what is in it: that would be the volume's.
  await rmdir(target).catch(() => rm(target, { force: true }));
  await mkdir(dirname(target), { recursive: true, mode: 0o750 });
  if (wanted.isDirectory()) await mkdir(target, { mode: 0o750 });
  else await writeFile(target, "", { mode: 0o640 });
  const bind = (option: string): Promise<unknown> =>
    run("mount", ["--no-canonicalize", option, "--make-rslave", pathOfOpened(file), target]);
  // A user's own namespace may not leave out what the machine has mounted below.
  await bind("--bind").catch(() => bind("--rbind"));
}

/** `bytesMax` 0: the kernel's default, half of the memory. */
export async function mountMemory(path: string, bytesMax: number): Promise<void> {
  // A restarted kubelet finds it mounted.
  if (await isMounted(path)) return;
  await run("mount", ["-t", "tmpfs", ...(bytesMax === 0 ? [] : ["-o", `size=${bytesMax}`]), "tmpfs", path]);
}

/** `pageSize`: as the kernel takes it, `2M`. */
export async function mountHugePages(path: string, pageSize: string): Promise<void> {
  if (await isMounted(path)) return;
  await run("mount", ["-t", "hugetlbfs", "-o", `pagesize=${pageSize}`, "nodev", path]);
}

export const isMounted = async (path: string): Promise<boolean> => (await mountsBelow(path)).includes(path);

/** Returns the mounts, deepest first. The kernel lists them with symlinks resolved, and a missed mount would be emptied with the pod's folder. */
async function mountsBelow(root: string): Promise<readonly string[]> {
  // Do not resolve `root` itself, which may be the mount of an unresponsive server.
  const parent = await realpath(dirname(root)).catch(() => dirname(root));
  const real = join(parent, basename(root));
  const lines = (await readFile("/proc/self/mountinfo", "utf8")).split("\n");
  const paths = lines.map((line) =>
    (line.split(" ")[4] ?? "").replace(/\\(\d{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8))),
  );
  return paths
    .filter((path) => path === real || path.startsWith(real + sep))
    .map((path) => root + path.slice(real.length))
    .sort((a, b) => b.length - a.length);
}
