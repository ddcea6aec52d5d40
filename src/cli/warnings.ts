import type { Out } from "./out.ts";
import { warn } from "./style.ts";

/** Prints a command's warnings to standard error, skipping undefined entries. */
export function printWarnings(warnings: readonly (string | undefined)[], out: Out): void {
  for (const warning of warnings) if (warning !== undefined) out.complain(warn(out.errorStyle, warning));
}
