import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { buildImage } from "./build.ts";
import { type ComposeOptions, playCompose } from "./compose.ts";
import { playEtcdctl } from "./etcdctl.ts";
import { attempt, configurePodman, logsOf, podman, removeContainers } from "./podman.ts";
import { measureStarts, playEarlyStops, playEtcdStarts, playWholeCluster } from "./single.ts";

const PARTS: Readonly<Record<string, (options: ComposeOptions) => Promise<readonly string[]>>> = {
  starts: measureStarts,
  etcd: playEtcdStarts,
  etcdctl: playEtcdctl,
  signals: playEarlyStops,
  whole: playWholeCluster,
  three: (options) => playCompose("three", options),
  five: (options) => playCompose("five", options),
};
/** The outer process passes its folder to the one in the namespaces in this variable. */
const FOLDER_VARIABLE = "TRIMAST_CHAOS_IMAGE_FOLDER";

export interface ImageOptions extends Omit<ComposeOptions, "folder"> {
  readonly only: readonly string[] | undefined;
  /** If set, podman's storage is kept there, so that the next build can use its layers. */
  readonly folder: string | undefined;
  readonly print: (line: string) => void;
}

/**
 * podman's bridges, firewall rules, mounts and processes end with these namespaces. The shell is their PID 1, and reaps orphans. An
 * interruption only closes their standard input, because paused containers and cgroups would outlast a kill.
 */
async function runInNamespaces(folder: string): Promise<boolean> {
  const script = 'mount -t tmpfs tmpfs /run && ip link set lo up && "$@"; exit $?';
  const command = ["sh", "-c", script, "sh", process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const child = spawn("unshare", ["--net", "--pid", "--mount-proc", "--kill-child", ...command], {
    stdio: ["pipe", "inherit", "inherit"],
    env: { ...process.env, [FOLDER_VARIABLE]: folder },
    detached: true,
  });
  for (const signal of ["SIGINT", "SIGTERM"]) process.removeAllListeners(signal).on(signal, () => child.stdin.end());
  return (await once(child, "exit"))[0] === 0;
}

async function playParts(names: readonly string[], options: ComposeOptions, print: (line: string) => void): Promise<boolean> {
  let hasPassed = true;
  process.stdin.resume().once("end", () => void removeContainers().finally(() => process.exit(130)));
  for (const name of names) {
    try {
      for (const line of (await PARTS[name]?.(options)) ?? []) print(`${name}: ${line}`);
    } catch (error) {
      hasPassed = false;
      print(`${name} FAILED: ${error instanceof Error ? error.stack : error}`);
      for (const container of (await podman("ps", "--all", "--format", "{{.Names}}")).match(/\S+/g) ?? [])
        print(`${container} logged:\n${(await logsOf(container)).slice(-4_000)}`);
    }
    await removeContainers();
  }
  process.stdin.destroy();
  return hasPassed;
}

/** Builds the image, and then runs this program again in namespaces of its own. */
export async function runImage({ only, print, ...options }: ImageOptions): Promise<boolean> {
  const names = only ?? Object.keys(PARTS);
  const unknown = names.find((name) => !(name in PARTS));
  if (unknown !== undefined) throw new Error(`no part ${unknown}; there are: ${Object.keys(PARTS).join(", ")}`);
  const inherited = process.env[FOLDER_VARIABLE];
  if (inherited !== undefined) return playParts(names, { ...options, folder: inherited }, print);
  const folder = resolve(options.folder ?? mkdtempSync(join(tmpdir(), "trimast-image-")));
  configurePodman(folder);
  try {
    print(await buildImage(folder));
    return await runInNamespaces(folder);
  } finally {
    // The overlay driver leaves its directory mounted.
    await attempt(["umount", join(folder, "storage/overlay")]);
    if (options.folder === undefined) rmSync(folder, { recursive: true, force: true });
  }
}
