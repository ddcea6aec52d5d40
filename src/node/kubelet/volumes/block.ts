import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { ConfigError } from "../config/index.ts";

const run = promisify(execFile);
/** In a pod's folder: a file for each of its loop devices, with the path of the file behind it. */
const LOOPS = "loops";

let busy: Promise<unknown> = Promise.resolve();
/** Serializes device operations, so that a pod never finds a device that another pod is detaching or formatting. */
export function withDeviceLock<T>(work: () => Promise<T>): Promise<T> {
  const next = busy.then(work);
  busy = next.catch(() => {});
  return next;
}

/** The device of a local volume: itself, or a loop device for a file. */
export const blockDevice = (podFolder: string, name: string, path: string): Promise<string> =>
  withDeviceLock(() => attach(podFolder, name, path));
async function attach(podFolder: string, name: string, path: string): Promise<string> {
  const found = await stat(path);
  if (found.isBlockDevice()) return path;
  if (!found.isFile()) throw new ConfigError(`${path} is neither a block device nor a file`);
  await mkdir(join(podFolder, LOOPS), { recursive: true, mode: 0o700 });
  await writeFile(join(podFolder, LOOPS, name), path);
  return (await loopsOf(path))[0] ?? (await run("losetup", ["--find", "--show", path])).stdout.trim();
}
/** A loop device keeps the size that its file had when it was attached, until its capacity is refreshed. */
export const refreshLoopDeviceSizes = (path: string): Promise<void> =>
  withDeviceLock(async () => {
    for (const device of await loopsOf(path)) await run("losetup", ["--set-capacity", device]);
  });
async function loopsOf(...paths: readonly string[]): Promise<readonly string[]> {
  const names = (await readdir("/sys/block")).filter((name) => name.startsWith("loop"));
  const files = await Promise.all(names.map((name) => readFile(`/sys/block/${name}/loop/backing_file`, "utf8").catch(() => "")));
  return names.filter((_, i) => paths.includes((files[i] ?? "").replace(/\n$/, ""))).map((name) => `/dev/${name}`);
}

/** After the pod's containers have ended. Other pods of the node may use the same file. */
export const releaseLoops = (podFolder: string): Promise<void> => withDeviceLock(() => detach(podFolder));
async function detach(podFolder: string): Promise<void> {
  for (const path of await filesOf(podFolder)) {
    const pods = dirname(podFolder);
    const others = (await readdir(pods)).map((name) => join(pods, name)).filter((folder) => folder !== podFolder);
    const used = (await Promise.all(others.map(filesOf))).flat();
    // The file may be gone already, with its claim.
    if (!used.includes(path)) for (const device of await loopsOf(path, `${path} (deleted)`)) await run("losetup", ["--detach", device]);
  }
  await rm(join(podFolder, LOOPS), { recursive: true, force: true });
}
async function filesOf(podFolder: string): Promise<readonly string[]> {
  const names = await readdir(join(podFolder, LOOPS)).catch(() => []);
  return Promise.all(names.map((name) => readFile(join(podFolder, LOOPS, name), "utf8")));
}
/** Releases the loop devices of all pods of a node that was removed. */
export async function releaseAllLoops(root: string): Promise<void> {
  const pods = join(root, "pods");
  for (const name of await readdir(pods).catch(() => [])) await releaseLoops(join(pods, name));
}
