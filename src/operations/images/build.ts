import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findProgram, runProgram, startProgram, tryProgram, waitForEnd } from "../../lib/host/programs/index.ts";
import { fullName } from "../../node/images/index.ts";
import { OperationError } from "../base/index.ts";

// `trimast image build` runs an installed image builder, and exports the result as archives that are then imported into
// the cluster's nodes.

/** The supported image builders, in order of preference. */
export const ENGINES = ["docker", "podman", "nerdctl", "buildah"] as const;
export type Engine = (typeof ENGINES)[number];

/**
 * The arguments that export an image to a file. podman and buildah need the fully qualified name, because they would
 * expand `shop:1` to localhost/shop:1, whereas pods look for docker.io/library/shop:1.
 */
const SAVE_ARGS: Readonly<Record<Engine, (tag: string, file: string) => readonly string[]>> = {
  docker: (tag, file) => ["save", "-o", file, tag],
  nerdctl: (tag, file) => ["save", "-o", file, tag],
  podman: (tag, file) => ["push", tag, `docker-archive:${file}:${fullName(tag)}`],
  buildah: (tag, file) => ["push", tag, `docker-archive:${file}:${fullName(tag)}`],
};
const SAVE_TIMEOUT_MS = 1_800_000;

export interface BuildOptions {
  readonly engine: Engine;
  /** These are passed to the engine's `build` command. */
  readonly args: readonly string[];
  readonly tags: readonly string[];
}

/**
 * Runs the build, and passes one archive per tag to `useArchives`. The archives are deleted afterwards. The builder
 * inherits stdio.
 */
export async function buildImages<T>(
  { engine, args, tags }: BuildOptions,
  useArchives: (archives: readonly string[]) => Promise<T>,
): Promise<T> {
  const child = await startProgram(engine, ["build", ...moveBuildContextToEnd(args)], { stdio: "inherit" });
  await waitForEnd(child);
  const exitCode = child.exitCode ?? 1;
  if (exitCode !== 0) throw new OperationError("buildFailed", `${engine} build: exit code ${exitCode}`, { fix: "see its output above" });
  const folder = mkdtempSync(join(tmpdir(), "trimast-build-"));
  try {
    const files = tags.map((_, i) => join(folder, `${i}.tar`));
    for (const [i, tag] of tags.entries())
      await runProgram(engine, SAVE_ARGS[engine](tag, files[i] ?? ""), { timeoutMs: SAVE_TIMEOUT_MS }).catch(throwSaveError);
    return await useArchives(files);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
function throwSaveError(error: Error): never {
  throw new OperationError("buildFailed", error.message, {
    cause: error,
    fix: "export the image to an archive yourself, then run: trimast image import FILE",
  });
}

/** Moves the build context to the end of the arguments, because buildah ignores options that follow it. */
function moveBuildContextToEnd(args: readonly string[]): readonly string[] {
  const [first, ...rest] = args;
  const startsWithContext = first !== undefined && !first.startsWith("-");
  return startsWithContext && rest.length > 0 ? [...rest, first] : args;
}

export async function chooseEngine(requested: Engine | undefined): Promise<Engine> {
  const installed = (requested === undefined ? ENGINES : [requested]).filter((engine) => findProgram(engine) !== undefined);
  const [first, ...others] = installed;
  if (first === undefined) {
    const message = requested === undefined ? `neither ${ENGINES.join(" nor ")} is installed` : `${requested} is not installed`;
    throw new OperationError("buildFailed", message);
  }
  if (others.length === 0) return first;
  // The clients of docker and nerdctl are often installed without a running daemon.
  for (const engine of installed) if (!hasDaemon(engine) || (await isDaemonRunning(engine))) return engine;
  return first;
}
const hasDaemon = (engine: Engine): boolean => engine === "docker" || engine === "nerdctl";
const isDaemonRunning = async (engine: Engine): Promise<boolean> =>
  (await tryProgram(engine, ["info"], { timeoutMs: INFO_TIMEOUT_MS })).exitCode === 0;
const INFO_TIMEOUT_MS = 5_000;
