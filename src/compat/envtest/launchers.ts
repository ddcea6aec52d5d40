import { createHash, randomUUID } from "node:crypto";
import {
  accessSync,
  constants,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { scriptQuote } from "../../lib/base/words/index.ts";
import { OperationError, type Report, type Warning } from "../../operations/base/index.ts";

// Implements `trimast envtest`. controller-runtime's envtest starts the programs `etcd` and `kube-apiserver` from the
// directory KUBEBUILDER_ASSETS. This file writes shell scripts (launchers) with those names, which start Trimast
// instead.

/** Every launcher starts with this header. No other file is ever replaced. */
const HEADER = "#!/bin/sh\n# Written by `trimast envtest`, which replaces this file.\n";
const LAUNCHER_BYTES_MAX = 64 * 1024;

export interface EnvtestOptions {
  /** The default is a directory in the user's cache. */
  readonly directory: string | undefined;
  /** The API server serves this minor release of Kubernetes. The default is the latest one. */
  readonly kubernetes?: string | undefined;
  /** The path of the script that the launchers start. */
  readonly script: string;
  /** PATH and XDG_CACHE_HOME are read from here. */
  readonly env: NodeJS.ProcessEnv;
}

/** Fills a directory for KUBEBUILDER_ASSETS, and returns its path. */
export function writeLaunchers(options: EnvtestOptions, report: Report<Warning>): string {
  if (process.platform === "win32")
    throw new OperationError("usage", "the launchers are shell scripts, which Windows cannot run", { fix: "use WSL" });
  const trimastCommand = [process.execPath, realpathSync(options.script)];
  const apiFlags = options.kubernetes === undefined ? [] : [`--emulated-version=${options.kubernetes}`];
  const directory = resolve(options.directory || defaultDirectory([...trimastCommand, ...apiFlags], options.env));
  const launchers = new Map([
    [join(directory, "etcd"), [...trimastCommand, "etcd"]],
    [join(directory, "kube-apiserver"), [...trimastCommand, "kube-apiserver", ...apiFlags]],
  ]);

  makeDirectory(directory);
  for (const path of launchers.keys()) if (isForeignFile(path)) throw foreignFileError(path);

  // If the user has put a real kubectl into the directory, it is kept.
  const kubectlLauncher = join(directory, "kubectl");
  if (!isForeignFile(kubectlLauncher)) {
    const realKubectl = findKubectl(options.env);
    if (realKubectl !== undefined) launchers.set(kubectlLauncher, [realKubectl]);
    else {
      rmSync(kubectlLauncher, { force: true });
      report({
        kind: "warning",
        text: "there is no kubectl on the PATH, so no launcher was written for it; only tests that run kubectl need one",
      });
    }
  }

  for (const [path, command] of launchers) writeLauncher(path, command);
  return directory;
}

/**
 * Each combination of a Trimast installation, a Node.js executable and a Kubernetes release gets its own directory, so that projects
 * on different versions can run their tests at the same time.
 */
function defaultDirectory(trimastCommand: readonly string[], env: NodeJS.ProcessEnv): string {
  const name = createHash("sha256").update(trimastCommand.join("\n")).digest("hex").slice(0, 12);
  return join(env["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "trimast", "envtest", name);
}

function makeDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true });
  } catch (error) {
    throw new OperationError("wrongValue", `cannot create the folder ${directory}: ${(error as Error).message}`, {
      fix: "trimast envtest --dir FOLDER",
    });
  }
}

const foreignFileError = (path: string): OperationError =>
  new OperationError("wrongValue", `${path} was not written by trimast envtest, so it will not be overwritten`, {
    fix: "trimast envtest --dir EMPTY_FOLDER",
  });

/** Returns true if something other than a launcher exists at the path. */
function isForeignFile(path: string): boolean {
  const file = lstatSync(path, { throwIfNoEntry: false });
  if (file === undefined) return false;
  const isLauncher = file.isFile() && file.size <= LAUNCHER_BYTES_MAX && readFileSync(path, "utf8").startsWith(HEADER);
  return !isLauncher;
}

/** Returns the first kubectl on the PATH that is not a launcher, because the launchers' directory may itself be on the PATH. */
function findKubectl(env: NodeJS.ProcessEnv): string | undefined {
  const folders = (env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  return folders
    .map((folder) => resolve(folder, "kubectl"))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return statSync(path).isFile() && isForeignFile(realpathSync(path));
      } catch {
        return false;
      }
    });
}

/** Writes the launcher atomically, so that another run, or a test that starts it meanwhile, never sees half of it. */
function writeLauncher(path: string, command: readonly string[]): void {
  const tempPath = `${path}.${randomUUID()}.tmp`;
  try {
    writeFileSync(tempPath, `${HEADER}exec ${command.map(scriptQuote).join(" ")} "$@"\n`, { mode: 0o755, flag: "wx" });
    if (isForeignFile(path)) throw foreignFileError(path);
    renameSync(tempPath, path);
  } finally {
    rmSync(tempPath, { force: true });
  }
}
