import { existsSync } from "node:fs";
import { readSecretFile } from "../../lib/host/text/index.ts";

// These helpers read the files that users specify on the command line, and standard input.

const STDIN = 0;

/** Checks a path that the user typed, so that an error can mention the flag before any work begins. */
export const userFileExists = (path: string): boolean => existsSync(path);

/** Reads a password or a token from a file that the user specified. The name "-" stands for standard input. */
export const readSecretOrStdin = (file: string): string => readSecretFile(file === "-" ? STDIN : file);
