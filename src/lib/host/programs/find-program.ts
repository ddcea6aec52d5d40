import { accessSync, constants, statSync } from "node:fs";
import { basename, delimiter, isAbsolute, join, resolve } from "node:path";

/**
 * A path to look for programs on, with those of administrators: `nft` and `ip` are among them, and Debian's ordinary users have `/usr/bin` on their
 * path without the `/usr/sbin` beside it. Windows has no such folders.
 */
export function searchPath(path: string): string {
  if (process.platform === "win32") return path;
  const directories = path.split(delimiter).filter((directory) => directory !== "");
  const ofAdministrators = directories.flatMap((directory) => (basename(directory) === "bin" ? join(directory, "../sbin") : []));
  return [...new Set([...directories, ...ofAdministrators])].join(delimiter);
}

/** The variables of a program that is started, which finds programs where `findProgram` does. */
export function withSearchPath(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { PATH } = env;
  return PATH === undefined ? env : { ...env, PATH: searchPath(PATH) };
}

/** Absolute, as supervisors need it. */
export function findProgram(name: string): string | undefined {
  return searchPath(process.env["PATH"] ?? "")
    .split(delimiter)
    .filter((directory) => isAbsolute(directory))
    .map((directory) => join(directory, name))
    .find(isExecutable);
}

/** Returns the absolute path of the file that a Unix shell would run for this word, which is a name or a path. */
export function findCommand(word: string, path = process.env["PATH"] ?? ""): string | undefined {
  const directories = word.includes("/") ? [""] : searchPath(path).split(delimiter);
  return directories.map((directory) => resolve(directory, word)).find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
