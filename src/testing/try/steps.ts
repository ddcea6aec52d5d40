import { tryProgram } from "../../lib/host/programs/index.ts";
import { STEP_LIMIT_MS } from "./limits.ts";
import type { Scenario, ShellName } from "./types.ts";

// `trimast try` tests a controller by running the user's shell script one step at a time. After each step, it waits until the controller
// is idle. This file splits the script into those steps.
//
// A step is a string with one main command, such as `kubectl apply`, and an optional preamble. The preamble holds the preceding commands
// that need no wait of their own, such as `cd`, function definitions and background jobs.
//
// Normally, one shell runs all steps, so its state carries over between them. On Windows, each step runs in its own `cmd` process, and
// the `shell` parameter of the functions below is undefined.

/**
 * Returns how long a step may run without a change in the cluster. A step may be waiting for the controller, so the default is at
 * least the time that the controller is given to reach the expected state (`patienceMs`).
 */
export const resolveStepLimitMs = ({ stepLimitMs, patienceMs }: Scenario): number => stepLimitMs ?? Math.max(STEP_LIMIT_MS, patienceMs);

/** Matches a single `set`, `cd`, `export`, `source` or `.` command, or a variable assignment. */
const onlyChangesShellState = (line: string): boolean =>
  /^(?:(?:set|cd|export|source|\.) |[A-Za-z_]\w*=(?:"[^"]*"|'[^']*'|[^\s"']*)$)/.test(line) && !/[;&|]/.test(line);
const isBackgroundJob = (command: string): boolean => command.endsWith("&");
const HERE_DOCUMENT = /(?<!<)<<-? ?["']?([A-Za-z_]\w*)/;
/** This shell comment separates a step's preamble from its main command. */
const MAIN_COMMAND_MARK = "\n#:step\n";

/** Guesses whether a command belongs in a preamble. A wrong guess changes only where the steps are split, not what the shell does. */
function isPreambleCommand(command: string): boolean {
  const isFunction = /^[\w-]+ ?\(\)/.test(command) && command.endsWith("}");
  const hasCommandSubstitution = command.includes("$(") || command.includes("`");
  return isFunction || isBackgroundJob(command) || (onlyChangesShellState(command) && !hasCommandSubstitution);
}

/** Chooses the shell that runs all steps of a script. Returns undefined on Windows. */
export function shellFor(text: string): ShellName | undefined {
  if (process.platform === "win32") return undefined;
  return text.includes("pipefail") || /^#!.*bash/.test(text) ? "bash" : "sh";
}

const SHELLS = ["sh", "dash", "ash", "bash"];

const splitShebang = (line: string): readonly string[] => (line.startsWith("#!") ? line.slice(2).trim().split(/\s+/) : []);
const toProgramName = (path: string): string => path.slice(path.lastIndexOf("/") + 1);

/** Accepts flags such as `-eu`, and an option's name after a flag that ends in "o", as in `-eo pipefail`. */
const isSetArgument = (word: string, previousWord = ""): boolean =>
  /^[-+][aCefuvxBEHPT]*o?$/.test(word) || (/^[a-z]+$/.test(word) && previousWord.endsWith("o"));

/**
 * Converts the options of a shebang such as `#!/bin/bash -e` to a `set` command. Throws a SyntaxError for options that `set` does
 * not accept.
 */
function parseShebangOptions(line: string): readonly string[] {
  const words = splitShebang(line);
  const shellIndex = words.findIndex((word) => SHELLS.includes(toProgramName(word)));
  if (shellIndex < 0) return [];
  // These words can be ignored: "-" and "--" only mark the end of the options, and the steps' shell reads no startup files anyway.
  const options = words.slice(shellIndex + 1).filter((word) => !["-", "--", "--norc", "--noprofile"].includes(word));
  if (options.length === 0) return [];
  if (!options.every((word, i) => isSetArgument(word, options[i - 1])))
    throw new SyntaxError(
      `line 1: unsupported shebang options ${options.join(" ")}; use only options that the shell's "set" command accepts`,
    );
  return [`set ${options.join(" ")}`];
}

/** Returns the shebang's interpreter if it is not a shell that can run the steps. */
export function findUnsupportedInterpreter(text: string): string | undefined {
  const [firstLine = ""] = text.split("\n", 1);
  const names = splitShebang(firstLine).map(toProgramName);
  return names.some((name) => SHELLS.includes(name)) ? undefined : names.find((name) => name !== "env" && !name.startsWith("-"));
}

/** A step may enable `extglob` for later steps, so bash checks the syntax of every step with it enabled. */
const syntaxCheckFlags = (shell: ShellName): readonly string[] => (shell === "bash" ? ["-n", "-O", "extglob"] : ["-n"]);

/**
 * Returns whether the text is a complete command, by letting the shell check its syntax inside braces. An unterminated quote,
 * here-document or line continuation consumes the closing brace, which causes a syntax error.
 */
async function isComplete(command: string, shell: ShellName | undefined): Promise<boolean> {
  if (shell === undefined) return !["\\", "|", "&&"].some((end) => command.trimEnd().endsWith(end));
  return (await tryProgram(shell, syntaxCheckFlags(shell), { input: `{ ${command}\n}\n` })).exitCode === 0;
}

/** Returns the index of the last line of the command that begins at `first`. */
async function findEnd(lines: readonly string[], first: number, shell: ShellName | undefined): Promise<number> {
  for (let index = first; index < lines.length;) {
    if (await isComplete(lines.slice(first, index + 1).join("\n"), shell)) return index;
    // Skip to the end of a here-document, to avoid starting a process for each line of a long manifest.
    const delimiter = HERE_DOCUMENT.exec(lines[index] ?? "")?.[1];
    if (delimiter === undefined) index++;
    else index = Math.max(index + 1, lines.indexOf(delimiter, index));
  }
  const syntaxError = shell && (await tryProgram(shell, syntaxCheckFlags(shell), { input: lines.join("\n") })).stderr.trim();
  throw new SyntaxError(`line ${first + 1}: ${syntaxError || "the command or its here-document has no end"}`);
}

/** Splits the text into steps, each a complete shell command. Comments and blank lines are skipped. Rejects with a SyntaxError. */
export async function parseSteps(text: string, shell: ShellName | undefined): Promise<readonly string[]> {
  const lines = text.split(/\r\n|\r|\n/);
  const preamble = shell === undefined ? [] : [...parseShebangOptions(lines[0] ?? "")];
  const steps: string[] = [];
  for (let index = 0; index < lines.length; index++) {
    const first = index;
    const line = lines[index]?.trim() ?? "";
    if (line === "" || line.startsWith("#")) continue;
    index = await findEnd(lines, first, shell);
    const command = lines
      .slice(first, index + 1)
      .join("\n")
      .trim();

    if (isPreambleCommand(command)) {
      preamble.push(command);
    } else if (shell === undefined) {
      // On Windows, no state carries over between steps, so each step repeats all preamble commands so far.
      steps.push([...preamble, command].join("\n"));
    } else {
      steps.push(preamble.length === 0 ? command : `${preamble.join("\n")}${MAIN_COMMAND_MARK}${command}`);
      preamble.length = 0;
    }
  }

  // A leftover preamble becomes a final step only if it can still have an effect, as a background job or a sourced file can.
  const hasEffect = (command: string): boolean => isBackgroundJob(command) || (shell !== undefined && /^(?:source|\.) /.test(command));
  return preamble.some(hasEffect) ? [...steps, preamble.join("\n")] : steps;
}

/** Returns the step's preamble, or "" if it has none. */
export const extractPreamble = (step: string): string => step.slice(0, Math.max(0, step.indexOf(MAIN_COMMAND_MARK)));

/**
 * Returns the preamble commands that restore the shell's state, such as its working directory, if the step exits the shell.
 * Background jobs are left out, so that they do not start twice.
 */
export function extractShellStateCommands(step: string): string {
  const lines = extractPreamble(step).split("\n");
  return (lines.some(isBackgroundJob) ? lines.filter(onlyChangesShellState) : lines).join("\n");
}

const TITLE_CHARS_MAX = 80;
/** Returns the first line of the step's main command. */
export function formatStepTitle(step: string): string {
  const lines = (step.split(MAIN_COMMAND_MARK).at(-1) ?? "").split("\n");
  // A step on Windows has no marker, so `lines` may still begin with its preamble.
  const line = lines.find((one) => !onlyChangesShellState(one)) ?? lines[0] ?? "";
  return line.length > TITLE_CHARS_MAX ? `${line.slice(0, TITLE_CHARS_MAX - 3)}...` : line;
}
