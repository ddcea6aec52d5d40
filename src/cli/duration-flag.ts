import { parseDuration } from "../cluster/settings/index.ts";
import { CliError } from "./errors.ts";

export function parseDurationFlag(text: string | undefined, what: string): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (ms === undefined)
    throw new CliError("TE0002", `${what} ${text} is not a duration such as 200ms, 10s or 1m`, { fix: "write 200ms, 10s or 1m" });
  return ms;
}
