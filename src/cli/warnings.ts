import { storedSettingsWarnings } from "../operations/start/index.js";
import type { Out } from "./out.js";
import { warn } from "./style.js";

/** Prints a command's warnings to standard error, skipping undefined entries. */
export function printWarnings(warnings: readonly (string | undefined)[], out: Out): void {
  for (const warning of warnings) if (warning !== undefined) out.complain(warn(out.errorStyle, warning));
}

/** Prints the warnings about the settings that are stored in a cluster's data directory. */
export const printStoredWarnings = async (cluster: Parameters<typeof storedSettingsWarnings>[0], out: Out): Promise<void> =>
  printWarnings(await storedSettingsWarnings(cluster), out);
