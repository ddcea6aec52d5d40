import { resolveFix } from "../cluster/settings/index.ts";
import { applySourceMaps } from "../lib/host/start/index.ts";
import { fullPlace } from "../operations/start/index.ts";
import { type CliError, ERRORS, type ExitCode, toCliError } from "./errors.ts";
import { addDataDirToHint, addNpxIfNeeded, typedDataDir, typedKind } from "./hints.ts";
import type { Out } from "./out.ts";
import { dataDirOf } from "./resolve.ts";
import { bad, paint, type Style } from "./style.ts";

/** Formats an error with its explanation and its fix. `args` is the command line that failed. */
export function errorText(style: Style, error: CliError, args: readonly string[] = []): string {
  const [what = "", ...rest] = error.message.split("\n");
  const lines = [bad(style, `${paint(style, "bold", error.code)} ${what}`), ...rest.map((l) => `    ${l}`)];
  lines.push(
    `    why:  ${ERRORS[error.code].why}`,
    `    fix:  ${addDataDirToHint(resolveFix(error.fix, typedKind(args)), typedDataDir(args))}`,
    addNpxIfNeeded(`    more: trimast explain ${error.code}`),
  );
  return lines.join("\n");
}

/** Prints the error that has ended the command line `args`, and returns its exit code. */
export function reportError(error: unknown, args: readonly string[], out: Out): ExitCode {
  const known = toCliError(error, () => fullPlace([typedDataDir(args) ?? dataDirOf(undefined, process.env), ...args]));
  out.complain(errorText(out.errorStyle, known, args));
  if (known.code === "TE0003" && known.cause instanceof Error && process.env["TRIMAST_DEBUG"])
    out.complain(applySourceMaps(String(known.cause.stack)));
  return known.exit;
}
