import { createInterface } from "node:readline/promises";
import { CliError } from "./errors.ts";
import type { Out } from "./out.ts";
import { warn } from "./style.ts";

/** Prompts for a yes or no on the terminal. The caller must have checked that there is a terminal. */
export async function promptForConfirmation(question: string): Promise<boolean> {
  const readline = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await readline.question(`  ${question} [y/N] `);
  readline.close();
  return /^y(es)?$/i.test(answer.trim());
}

/**
 * Returns whether a destructive command may proceed. Call it after printing what the command would do. Throws if there
 * is neither --yes nor a terminal. `command` is the subcommand's name, such as "uninstall".
 */
export async function confirmDestructiveAction({ yes }: { readonly yes?: boolean }, command: string, out: Out): Promise<boolean> {
  if (yes) return true;
  if (!process.stdin.isTTY) throw new CliError("TE0205", `${command} cannot be undone`);
  if (await promptForConfirmation("go on?")) return true;
  out.print(warn(out.style, "nothing was changed"));
  return false;
}
