import { existsSync } from "node:fs";
import { readText } from "../../lib/host/text/index.js";

// These helpers read the files that users specify on the command line, and standard input.

const STDIN = 0;

/** Checks a path that the user typed, so that an error can mention the flag before any work begins. */
export const userFileExists = (path: string): boolean => existsSync(path);

/** Reads the text of a file that the user specified. The name "-" stands for standard input. */
export const readFileOrStdin = (file: string): string => readText(file === "-" ? STDIN : file);
