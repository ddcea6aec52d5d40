import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { classifyWriteFailure, freeBytesAt } from "../../lib/host/folders/index.ts";
import { runProgram, tryProgram } from "../../lib/host/programs/index.ts";
import type { UserIds } from "./user-ids.ts";

export interface OverlayPaths {
  /** Names of directories in `layers`, lowest first. */
  readonly lower: readonly string[];
  readonly upper: string;
  readonly work: string;
  readonly target: string;
}

/** Layers as directories that are mounted over each other. */
export interface Overlay {
  mount(layers: string, paths: OverlayPaths): Promise<void>;
  unmount(target: string): Promise<void>;
}

/** undefined: this machine, or this file system, has no overlayfs. */
export async function probeOverlay(directory: string, users: UserIds): Promise<Overlay | undefined> {
  const overlay = createOverlay(users);
  const probe = join(directory, "probe");
  const paths: OverlayPaths = { lower: ["lower"], upper: join(probe, "upper"), work: join(probe, "work"), target: join(probe, "target") };
  try {
    // A process that was killed during its probe has left a mount, which would keep the directory from being removed.
    if (existsSync(paths.target)) await overlay.unmount(paths.target).catch(() => {});
    for (const path of [join(probe, "lower"), paths.upper, paths.work, paths.target]) await mkdir(path, { recursive: true });
    await overlay.mount(probe, paths);
    await overlay.unmount(paths.target);
    return overlay;
  } catch (error) {
    // A full disk says nothing about overlayfs, and the roots of running containers must still be unmounted.
    return classifyWriteFailure(error) === "noRoom" || freeBytesAt(directory) === 0 ? overlay : undefined;
  } finally {
    await rm(probe, { recursive: true, force: true });
  }
}

function createOverlay(users: UserIds): Overlay {
  return {
    async mount(layers, { lower, upper, work, target }) {
      // The kernel takes one page of options. Paths relative to the layers' directory let all layers of an image fit.
      const near = (path: string): string => relative(layers, path);
      const options = [`lowerdir=${[...lower].reverse().join(":")}`, `upperdir=${near(upper)}`, `workdir=${near(work)}`];
      // In a user namespace only its own attributes can mark what was removed.
      if (users !== "all") options.push("userxattr");
      await runProgram("mount", ["-t", "overlay", "trimast", "-o", options.join(","), target], { cwd: layers });
    },
    unmount: (target) => unmountAll(target),
  };
}

const NOT_MOUNTED = /not mounted|no mount point|not found/;
/** All at once, as each program that is started costs milliseconds. Those that are not mounted are no error. */
export async function unmountAll(...targets: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await tryProgram("umount", ["--lazy", "--", ...targets]);
  const errors = stderr.split("\n").filter((line) => line.trim() !== "" && !NOT_MOUNTED.test(line));
  if (exitCode !== 0 && errors.length > 0) throw new Error(errors.join("; "));
}
