import { CliError } from "./errors.ts";
import { readSecretOrStdin } from "./terminal/index.ts";

/** A secret from a file, or from standard input ("-"), so that it is in no command line. */
export function readSecret(flag: string, file: string): string {
  try {
    return readSecretOrStdin(file);
  } catch (error) {
    throw new CliError("TE0002", `${flag} ${(error as Error).message}`, { fix: `${flag} FILE, or ${flag} - for standard input` });
  }
}

/** The flag with the secret itself, or the one that names its file; undefined: neither is there. */
export function readSecretFlag(flag: string, value: string | undefined, file: string | undefined): string | undefined {
  if (value !== undefined && file !== undefined)
    throw new CliError("TE0002", `${flag} and ${flag}-file are both there`, { fix: `leave ${flag} out` });
  return file === undefined ? value : readSecret(`${flag}-file`, file);
}
