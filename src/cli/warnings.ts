import { storedWarnings } from "../operations/start/index.js";
import type { Out } from "./out.js";
import { warn } from "./style.js";

/** Prints a command's warnings to standard error, skipping undefined entries. */
export function warnAll(warnings: readonly (string | undefined)[], out: Out): void {
  for (const warning of warnings) if (warning !== undefined) out.complain(warn(out.errorStyle, warning));
}

/** Prints the warnings about the settings that are stored in a cluster's data directory. */
export const warnOfStored = async (cluster: Parameters<typeof storedWarnings>[0], out: Out): Promise<void> =>
  warnAll(await storedWarnings(cluster), out);
