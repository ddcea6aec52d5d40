import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
// An ES bundle of the library declares `createRequire` in its banner, so this import must not use that name.
import * as nodeModule from "node:module";
import { dirname, extname, join } from "node:path";
import { Worker, type WorkerOptions } from "node:worker_threads";
import { findCwdReplacement } from "../../lib/host/programs/index.ts";
import { getOwnArchive } from "../../lib/host/start/index.ts";
import { PROGRAMS, type Program } from "./programs.ts";

// A process keeps the release that it started with, for its threads and files too. New processes start from the installed release.

/**
 * Returns the folder `src` if this process or thread is one of the programs, started from its source. Any other program that imports the
 * source, such as a test, starts the built ones.
 */
function findRunningSource(): string | undefined {
  const script = process.argv[1];
  if (!import.meta.filename?.endsWith(".ts") || script === undefined || !existsSync(script)) return undefined;
  const source = join(import.meta.dirname, "../..");
  return Object.values(PROGRAMS).some((file) => join(source, file) === realpathSync(script)) ? source : undefined;
}

/** Returns the file that starts a program: its source if this program runs from source, and otherwise its file in `dist`. */
export function programPath(program: Program): string {
  const source = findRunningSource();
  const path = source === undefined ? findBuiltPath(`${program}.js`) : join(source, PROGRAMS[program]);
  if (path === undefined) throw new Error(`${program}.js is missing: npm run build`);
  return path;
}

/** A module that others import too must start its program only if that is the one that runs. */
export function isRunningProgram(program: Program): boolean {
  const script = process.argv[1] ?? "";
  return findRunningSource() === undefined ? script.endsWith(`${program}.js`) : realpathSync(script) === programPath(program);
}

/** Returns the path of a file in the installed package's `dist`. For a bundled program, the file may have been deleted since. */
function findBuiltPath(name: string): string | undefined {
  const archive = getOwnArchive();
  if (archive !== undefined) return join(dirname(archive.folder), name);
  for (let at = import.meta.dirname; ; at = dirname(at)) {
    const file = [join(at, name), join(at, "dist", name)].find((p) => existsSync(p));
    if (file !== undefined || dirname(at) === at) return file;
  }
}

/** Starts a worker thread with the code of this process's release. */
export function startThread(program: Program, options: WorkerOptions): Worker {
  const archive = getOwnArchive();
  // Other runtimes do not promise that threads share descriptors.
  if (archive === undefined || "Bun" in globalThis || "Deno" in globalThis) return new Worker(programPath(program), options);
  // Node.js cannot start a thread while the working directory is deleted.
  const cwd = findCwdReplacement();
  if (cwd !== undefined) process.chdir(cwd);
  const location = JSON.stringify({ folder: archive.folder, fd: archive.fd });
  return new Worker(`const openArchive = ${location}; ${archive.read(`${program}.js`)}`, { ...options, eval: true });
}

/** Returns the files below a folder of `dist` as this process's release has them, by their relative paths with forward slashes. */
export function readBundledFolder(folder: string): ReadonlyMap<string, Buffer> {
  const archive = getOwnArchive();
  if (archive !== undefined) {
    const names = archive.names.filter((name) => name.startsWith(`${folder}/`));
    return new Map(names.map((name) => [name.slice(folder.length + 1), archive.read(name)]));
  }
  const path = findBuiltPath(folder);
  // Source that was never built has no such folder.
  if (path === undefined) return new Map();
  const names = readdirSync(path, { recursive: true, encoding: "utf8" }).filter((name) => extname(name) !== "");
  return new Map(names.map((name) => [name.replaceAll("\\", "/"), readFileSync(join(path, name))]));
}

/** Returns why a new process could not start from `program`, a file in a package's `dist`, or undefined if it could. */
export function whyNotInstalled(program: string = programPath("master-process")): string | undefined {
  if (!existsSync(process.execPath)) return `the Node.js that runs the cluster is gone: ${process.execPath} is missing`;
  if (!existsSync(program)) return `no release is installed: ${program} is missing`;
  const manifest = join(dirname(dirname(realpathSync(program))), "package.json");
  const library = readDependencies(manifest).find((name) => !isLibraryInstalled(name, manifest));
  return library && `the installed release is incomplete: its dependency ${library} is missing`;
}

function readDependencies(manifest: string): readonly string[] {
  if (!existsSync(manifest)) return [];
  const { dependencies = {} } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly dependencies?: object };
  return Object.keys(dependencies);
}

function isLibraryInstalled(name: string, from: string): boolean {
  const { resolve } = nodeModule.createRequire(from);
  // `resolve` remembers where a library once was, so the folders are searched first. It is needed for Yarn, which has no such folders.
  if (resolve.paths(name)?.some((folder) => existsSync(join(folder, name, "package.json")))) return true;
  try {
    return existsSync(resolve(name));
  } catch {
    return false;
  }
}
