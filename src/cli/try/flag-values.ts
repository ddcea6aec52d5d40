import { readText } from "../../lib/host/text/index.ts";
import { CliError } from "../errors.ts";

// Parses the values of the flags of `trimast try`. Each parser returns undefined if its flag is absent.

export async function parseFlagFile<T>(
  file: string | undefined,
  flag: string,
  parse: (text: string) => T | Promise<T>,
): Promise<T | undefined> {
  try {
    return file === undefined ? undefined : await parse(readText(file));
  } catch (error) {
    throw new CliError("TE0002", `${flag} ${file}: ${(error as Error).message}`, { fix: "trimast try --help" });
  }
}

export function parseIntegerFlag(text: string | undefined, flag: string, [min, max]: readonly [number, number]): number | undefined {
  if (text === undefined) return undefined;
  const value = text.trim() === "" ? Number.NaN : Number(text);
  if (!Number.isInteger(value) || value < min || value > max)
    throw new CliError("TE0002", `${flag} ${text} is not a number from ${min} to ${max}`);
  return value;
}
