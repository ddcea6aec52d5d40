import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { POLL_MS, SHELL_EXIT_TIMEOUT_MS } from "./limits.ts";
import { type Command, type GroupProcess, OutputTail, type RunLog } from "./process.ts";
import { extractPreamble, extractShellStateCommands } from "./steps.ts";
import type { ShellName } from "./types.ts";

// Runs the user's test steps for `trimast try`. The steps are the commands of a shell script. They run one at a time, and a failed step
// may be retried. All steps of a test run share one shell, so that the shell state (variables, functions and the working directory)
// carries over from step to step. A step consists of a preamble, such as `cd`, `export` or a background job, and one main command.
//
// The shell runs the script `DRIVER`. For each step:
// 1. `StepShell` writes the step to the shell's standard input, quoted so that it fits on one line.
// 2. The driver runs the step in a subshell.
// 3. The driver prints STATUS_MARK and a status: SUBSHELL_ALIVE or SUBSHELL_EXITED after a success, or the exit code after a failure.

/** The status is printed to the same stream as the step's output. So when this marker arrives, all of the output has arrived too. */
const STATUS_MARK = "\u001etrimast-status ";
const STATUS_LINE_CHARS_MAX = `${STATUS_MARK}255`.length;
/** The step succeeded and its subshell is still running, so the next step inherits its shell state. */
const SUBSHELL_ALIVE = "ok";
/** The step succeeded but ended its subshell with `exit 0` or `exec`, so its changes to the shell state are lost. */
const SUBSHELL_EXITED = "0";

/**
 * The driver nests one subshell per step, so that a failed step can be retried from the shell state in which it began:
 * - If the step succeeds, its subshell reports SUBSHELL_ALIVE, and calls `_try_serve` recursively to read the next step.
 * - If the step fails or calls `exit`, its subshell ends. The parent reports the exit code, and reads the next step.
 *
 * The details, from top to bottom:
 * - Steps arrive on file descriptor 8, and statuses are written to 9. Both are closed for the step itself.
 * - The first `eval` only removes the quoting from the input line. The second `eval` runs the step.
 * - A step's `set -e` or `set -x` must apply to later steps, but not to the driver. So after each step, the driver saves the shell's
 *   options (`$-`) in `_try_options` and turns those two off. The `case` lines turn them on again for the next step.
 */
const DRIVER = `exec 8<&0 9>&1 2>&1 </dev/null
_try_newline='
'
_try_options=
_try_report() { command printf '${STATUS_MARK}%s\\n' "$1" >&9; }
_try_serve() {
  while IFS= read -r _try_step <&8; do
    (
      eval "_try_step=$_try_step"
      case $_try_options in *e*) set -e;; esac
      case $_try_options in *x*) _try_step="set -x; $_try_step";; esac
      eval "$_try_step" 8<&- 9>&-
      { _try_status=$? _try_options=$-; set +ex; } 2>/dev/null
      [ "$_try_status" = 0 ] || exit "$_try_status"
      _try_report ${SUBSHELL_ALIVE}
      _try_serve "$@"
    )
    _try_report "$?"
  done
}`;

interface ShellOptions {
  readonly name: ShellName;
  /** The path of the user's script that contains the steps, relative to the working directory. */
  readonly file?: string | undefined;
  /** The test run's temporary directory. For bash, `DRIVER` is written to a file below it. */
  readonly directory?: string;
}

/**
 * Builds the command line that starts the shell. Steps may locate other files relative to the user's script, so `$0` and, in
 * bash, `BASH_SOURCE` must hold the path of that script, such as ./test/steps.sh.
 *
 * `$0` is simply passed as an argument. `BASH_SOURCE` cannot be assigned: bash sets it to the path from which the running
 * function was sourced. So `DRIVER` is saved under the same relative path in a temporary folder. The shell changes to that
 * folder, sources the file, and changes back.
 */
function buildShellCommand({ name, file, directory }: ShellOptions): readonly string[] {
  // If its stdin is a socket, bash reads ~/.bashrc, which may set another KUBECONFIG.
  const shell = name === "bash" ? [name, "--norc", "-c"] : [name, "-c"];
  if (file === undefined) return [...shell, `${DRIVER}\n_try_serve`];
  const scriptPath = file.startsWith("../") ? file : `./${file}`;
  if (name !== "bash" || directory === undefined) return [...shell, `${DRIVER}\n_try_serve`, scriptPath];

  // Add a dummy folder for each ".." in the path, so that the driver stays inside the run's directory: shell/up/../steps.sh.
  const dummyFolders = scriptPath.split("/").flatMap((part) => (part === ".." ? ["up"] : []));
  const temporaryFolder = join(directory, "shell", ...dummyFolders);
  const driverPath = join(temporaryFolder, scriptPath);
  for (const folder of [temporaryFolder, dirname(driverPath)]) mkdirSync(folder, { recursive: true });
  writeFileSync(driverPath, DRIVER);
  // $0 is `scriptPath`, and $1 is `temporaryFolder`. `shift` hides $1 from the steps.
  return [...shell, 'cd "$1" && . "$0" && cd "$OLDPWD" && shift && _try_serve', scriptPath, temporaryFolder];
}

/** Quotes the text as a shell word that fits on one input line. Each newline is replaced with a variable that `DRIVER` defines. */
const quoteAsLine = (text: string): string => `'${text.replaceAll("'", "'\\''").replaceAll("\n", `'"$_try_newline"'`)}'\n`;

/** Returns whether the text uses `--endpoints`. If so, ETCDCTL_ENDPOINTS must be unset, because etcdctl rejects the combination. */
export const hasEndpointsFlag = (text: string): boolean => text.includes("--endpoints");

/** Tracks the status and output of a step that has been sent to the shell. Callers use it to observe or kill the step. */
class Step implements Command {
  readonly name: string;
  /** Keeps the last lines of the step's output for the report. */
  readonly tail = new OutputTail();
  /** The commands of the step's preamble that can run again to restore the shell state. Background jobs are excluded. */
  readonly shellStateCommands: string;
  /** Undefined until the shell has printed the status. */
  status: string | undefined;
  readonly #shell: GroupProcess;

  constructor(name: string, shellStateCommands: string, shell: GroupProcess) {
    this.shellStateCommands = shellStateCommands;
    this.name = name;
    this.#shell = shell;
  }

  get hasEnded(): boolean {
    return this.status !== undefined || this.#shell.hasEnded;
  }

  get hasSucceeded(): boolean {
    return this.status === SUBSHELL_ALIVE || this.status === SUBSHELL_EXITED;
  }

  get exitDescription(): string {
    return this.status === undefined
      ? `lost its shell (${this.#shell.exitDescription})`
      : `exited with ${this.hasSucceeded ? 0 : this.status}`;
  }

  get lastLines(): readonly string[] {
    return this.tail.lines;
  }

  /** Killing a running step also kills the shell. */
  async kill(): Promise<void> {
    if (!this.hasEnded) await this.#shell.kill();
  }
}

/** The shell of one test run. It executes one step at a time, and copies the output to the test run's log. */
export class StepShell {
  readonly #process: GroupProcess;
  readonly #log: RunLog;
  #step: Step | undefined;
  /** Buffers an incomplete status marker until the remainder arrives. */
  #partialStatusMark = "";
  /** True once a preamble has used `--endpoints`, for example in a variable or function that later steps may use. */
  #hasPersistentEndpointsFlag = false;
  /** Commands such as `cd` and `export` whose effect was lost when their subshell exited. They run again before the next step. */
  #commandsToReplay = "";

  constructor(options: ShellOptions, log: RunLog, spawn: (command: readonly string[], onOutput: (text: string) => void) => GroupProcess) {
    this.#log = log;
    this.#process = spawn(buildShellCommand(options), (text) => this.#read(text));
  }

  /** Whether a step is running. */
  get isInStep(): boolean {
    return this.#step?.hasEnded === false;
  }

  /** Whether a step is running and one of the shell's processes is using the CPU or waiting for it, rather than being blocked. */
  get isRunnable(): boolean {
    return this.isInStep && this.#process.isRunnable;
  }

  /** Sends the step to the shell, and returns a handle to observe or kill it. `name` labels its output in the log. */
  start(step: string, name: string): Command {
    if (hasEndpointsFlag(extractPreamble(step))) this.#hasPersistentEndpointsFlag = true;
    // Point etcdctl at the test cluster (ETCD_ENDPOINTS), unless the user has specified endpoints.
    const etcdctlSetup =
      this.#hasPersistentEndpointsFlag || hasEndpointsFlag(step)
        ? "unset ETCDCTL_ENDPOINTS"
        : `export ETCDCTL_ENDPOINTS="\${ETCDCTL_ENDPOINTS-\${ETCD_ENDPOINTS-}}"`;

    // If a step ran `cd app` and then `exit 0`, the next step must repeat `cd app`. That goes on until a step's subshell stays alive.
    const previous = this.#step;
    if (previous?.status === SUBSHELL_ALIVE) this.#commandsToReplay = "";
    if (previous?.status === SUBSHELL_EXITED) this.#commandsToReplay += `${previous.shellStateCommands}\n`;

    this.#step = new Step(name, extractShellStateCommands(step), this.#process);
    this.#process.input?.write(quoteAsLine(`${etcdctlSetup}; ${this.#commandsToReplay}${step}`));
    return this.#step;
  }

  /** Kills the shell. If no step is running, the shell first gets some time to exit by itself and run its EXIT traps. */
  async kill(): Promise<void> {
    this.#process.input?.end();
    const mayExitByItself = (): boolean => this.#step?.hasEnded === true && !this.#process.hasEnded;
    for (let waitedMs = 0; waitedMs < SHELL_EXIT_TIMEOUT_MS && mayExitByItself(); waitedMs += POLL_MS) await sleep(POLL_MS);
    await this.#process.kill();
  }

  #read(chunk: string): void {
    const lines = (this.#partialStatusMark + chunk).split("\n");
    const partialLine = lines.pop() ?? "";
    for (const line of lines) {
      const [output = "", status] = line.split(STATUS_MARK);
      this.#print(`${output}\n`);
      if (status !== undefined && this.#step !== undefined) this.#step.status ??= status;
    }

    // A chunk may end in the middle of a status line. Hold that part back until the rest arrives.
    const markIndex = partialLine.indexOf(STATUS_MARK.charAt(0), partialLine.length - STATUS_LINE_CHARS_MAX);
    const outputEnd = markIndex < 0 ? partialLine.length : markIndex;
    this.#partialStatusMark = partialLine.slice(outputEnd);
    this.#print(partialLine.slice(0, outputEnd));
  }

  #print(text: string): void {
    this.#step?.tail.add(text);
    if (text.trim() !== "") this.#log.add(this.#step?.name ?? "shell", text);
  }
}
