import { CliError } from "../errors.ts";

export function wholeNumber(text: string | undefined, what: string): number {
  if (text === undefined) return 0;
  const n = Number(text);
  if (!/^-?\d+$/.test(text) || !Number.isSafeInteger(n))
    throw new CliError("TE0002", `${what} ${text} is not a whole number`, { fix: "write digits" });
  return n;
}
