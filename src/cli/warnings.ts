import { storedWarnings } from "../operations/start/index.js";
import type { Out } from "./out.js";
import { warn } from "./style.js";
export function warnAll(warnings: readonly (string | undefined)[], out: Out): void {
  for (const warning of warnings) if (warning !== undefined) out.complain(warn(out.errorStyle, warning));
}

export const warnOfStored = async (cluster: Parameters<typeof storedWarnings>[0], out: Out): Promise<void> =>
  warnAll(await storedWarnings(cluster), out);
