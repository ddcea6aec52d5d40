import { resolveFix } from "../cluster/settings/index.ts";
import type { Bytes } from "../lib/base/index.ts";
import { type CliError, ERRORS, EXIT, type ExitCode } from "./errors.ts";
import { addDataDirToHint, addNpxIfNeeded, typedDataDir, typedKind } from "./hints.ts";
import { bad, PLAIN, paint, printable, type Style, styleFor } from "./style.ts";

/** Where a verb's words go: data and results to standard output, errors to standard error. */
export interface Out {
  readonly style: Style;
  readonly errorStyle: Style;
  readonly isTty: boolean;
  /** This and `complain` escape control characters. */
  print(text: string): void;
  /** Prints data unchanged to a pipe or a file, and escaped to a terminal. A string gets a line feed, and bytes do not. */
  printData(data: string | Bytes): void;
  complain(text: string): void;
}

type Stream = Pick<NodeJS.WriteStream, "write"> & { readonly isTTY?: boolean };

export function processOut({
  env,
  stdout,
  stderr,
}: {
  readonly env: NodeJS.ProcessEnv;
  readonly stdout: Stream;
  readonly stderr: Stream;
} = process): Out {
  const [style, errorStyle] = [styleFor(env, stdout), styleFor(env, stderr)];
  const isTty = stdout.isTTY === true;
  return {
    style,
    errorStyle,
    isTty,
    print: (text) => void stdout.write(`${printable(style, text)}\n`),
    printData: (data) => {
      const chunk = typeof data === "string" ? `${data}\n` : data;
      stdout.write(isTty ? printable(PLAIN, Buffer.from(chunk).toString()) : chunk);
    },
    complain: (text) => void stderr.write(`${printable(errorStyle, text)}\n`),
  };
}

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

/** Ends the process with a code once everything printed has left. */
export function leave(code: ExitCode): void {
  process.exitCode = code;
}
export { EXIT, type ExitCode };
