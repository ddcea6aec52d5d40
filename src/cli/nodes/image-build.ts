import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Child, findProgram, runProgram, startProgram, tryProgram, waitForEnd } from "../../lib/host/programs/index.js";
import { fullName } from "../../node/images/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { dataDirOf } from "../resolve.js";
import { type NodeImagesFlags, nodeDirectories } from "./node-images.js";

export interface BuildFlags extends NodeImagesFlags {
  readonly engine?: string;
}

/** Programs that build images, the one that is asked first at the beginning. */
export const ENGINES = ["docker", "podman", "nerdctl", "buildah"] as const;
type Engine = (typeof ENGINES)[number];

/** Writes the image into a file. The last two call `shop:1` localhost/shop:1, where pods look for docker.io/library/shop:1. */
const SAVE: Readonly<Record<Engine, (tag: string, file: string) => readonly string[]>> = {
  docker: (tag, file) => ["save", "-o", file, tag],
  nerdctl: (tag, file) => ["save", "-o", file, tag],
  podman: (tag, file) => ["push", tag, `docker-archive:${file}:${fullName(tag)}`],
  buildah: (tag, file) => ["push", tag, `docker-archive:${file}:${fullName(tag)}`],
};
const SAVE_MS_MAX = 1_800_000;

/** Has the folder built by the program that this machine has for it, and brings the image to the cluster's nodes. */
export async function imageBuild(args: readonly string[], flags: BuildFlags): Promise<ExitCode> {
  const tags = tagsIn(args);
  if (tags.length === 0)
    throw new CliError("TE0002", "the image needs the name that pods use", {
      fix: `trimast image build -t NAME ${args.join(" ")}`.trimEnd(),
    });
  for (const tag of tags) checkName(tag);
  // Before minutes of work.
  await nodeDirectories(flags);
  const engine = await engineFor(flags.engine);
  const built = await ended(await startProgram(engine, ["build", ...folderLast(args)], { stdio: "inherit" }));
  if (built !== 0) throw new CliError("TE0803", `${engine} build: exit code ${built}`, { fix: "its own words are above" });
  const folder = mkdtempSync(join(tmpdir(), "trimast-build-"));
  try {
    const files = tags.map((_, i) => join(folder, `${i}.tar`));
    for (const [i, tag] of tags.entries())
      await runProgram(engine, SAVE[engine](tag, files[i] ?? ""), { timeoutMs: SAVE_MS_MAX }).catch(notSaved);
    return await importFiles(files, flags);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
function notSaved(error: Error): never {
  throw new CliError("TE0803", error.message, { cause: error, fix: "trimast image import FILE, with an archive that the program writes" });
}

function checkName(tag: string): void {
  try {
    fullName(tag);
  } catch (error) {
    throw new CliError("TE0002", `-t ${tag}: ${(error as Error).message}`, { fix: "trimast image build -t shop:1 ." });
  }
}

/** buildah reads no options behind the folder. */
export function folderLast(args: readonly string[]): readonly string[] {
  const [first, ...rest] = args;
  return first === undefined || first.startsWith("-") || rest.length === 0 ? args : [...rest, first];
}

/** As all of them read `-t`, which may be there several times. */
export function tagsIn(args: readonly string[]): readonly string[] {
  return args.flatMap((arg, i) => {
    if (arg === "-t" || arg === "--tag") return args[i + 1] ?? [];
    const joined = /^(?:--tag=|-t=?)(?!-)(.+)$/.exec(arg)?.[1];
    return joined ?? [];
  });
}

async function engineFor(wanted: string | undefined): Promise<Engine> {
  const named = ENGINES.find((engine) => engine === wanted);
  if (wanted !== undefined && named === undefined)
    throw new CliError("TE0002", `--engine ${wanted}: it is ${ENGINES.join(", ")}`, {
      fix: "leave it out: the one that is there is taken",
    });
  const there = (named === undefined ? ENGINES : [named]).filter((engine) => findProgram(engine) !== undefined);
  const [first, ...others] = there;
  if (first === undefined) throw new CliError("TE0803", `neither ${(named === undefined ? ENGINES : [named]).join(" nor ")} is installed`);
  // Their clients are often there without a daemon.
  for (const engine of others.length === 0 ? [] : there) if (!hasDaemon(engine) || (await answers(engine))) return engine;
  return first;
}
const hasDaemon = (engine: Engine): boolean => engine === "docker" || engine === "nerdctl";
const answers = async (engine: Engine): Promise<boolean> => (await tryProgram(engine, ["info"], { timeoutMs: INFO_MS_MAX })).exitCode === 0;
const INFO_MS_MAX = 5_000;

/** In a process of its own: an ordinary user's images are changed in a namespace. */
async function importFiles(files: readonly string[], flags: BuildFlags): Promise<ExitCode> {
  const place = flags.rootDir === undefined ? ["--data-dir", dataDirOf(flags.dataDir, process.env)] : ["--root-dir", flags.rootDir];
  const args = [process.argv[1] ?? "", "image", "import", ...files, ...place];
  return (await ended(await startProgram(process.execPath, args, { stdio: "inherit" }))) as ExitCode;
}
async function ended(child: Child): Promise<number> {
  await waitForEnd(child);
  return child.exitCode ?? EXIT.failed;
}
