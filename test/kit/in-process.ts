import { runCommandLine } from "../../src/cli/dispatch.ts";
import { errorText } from "../../src/cli/error-text.ts";
import { toCliError } from "../../src/cli/errors.ts";
import { processOut } from "../../src/cli/out.ts";
import type { Ended } from "./command-line.ts";

/**
 * Runs a CLI command in this process, because spawning one takes longer than most commands do. Use it only for commands that start no
 * process and wait for no signal. Paths must be absolute.
 */
export async function runInProcess(args: readonly string[]): Promise<Ended> {
  const printed = { stdout: "", stderr: "" };
  const streamOf = (name: keyof typeof printed) => ({
    write: (text: string | Uint8Array): boolean => {
      printed[name] += String(text);
      return true;
    },
  });
  const out = processOut({ env: { NO_COLOR: "1" }, stdout: streamOf("stdout"), stderr: streamOf("stderr") });
  const code = await runCommandLine(args, out).catch((error: unknown) => {
    const known = toCliError(error);
    out.complain(errorText(out.errorStyle, known, args));
    return known.exit;
  });
  return { code, ...printed };
}

/** Returns the command's stdout. If the command fails, throws an error with its output. */
export async function doneInProcess(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runInProcess(args);
  if (code !== 0) throw new Error(`trimast ${args.join(" ")}: exit code ${code}\n${stdout}\n${stderr}`);
  return stdout;
}
