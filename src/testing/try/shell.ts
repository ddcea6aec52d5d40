import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { POLL_MS, SHELL_EXIT_MS_MAX } from "./limits.js";
import { type Command, type GroupProcess, OutputTail, type RunLog } from "./process.js";
import { extractLeadIn, extractSettings } from "./steps.js";
import type { ShellName } from "./types.js";

// Runs the user's test steps for `trimast try`. Each step is a shell command, and all steps of a run share one shell, so
// that variables, functions and the working directory carry over. A step may begin with lead-in lines, which start
// background jobs or change shell settings (`cd`, `export`, `set`).

/** Precedes a step's exit status. It travels with the output, so the output is complete when it arrives. */
const STATUS_MARK = "\u001etrimast-status ";
/**
 * The status of a step that succeeded and whose subshell is still running. Status "0" means that the step ended its
 * subshell with `exit 0` or `exec`, so that its shell settings are lost.
 */
const SUBSHELL_ALIVE = "ok";

/**
 * Reads one step from each input line and runs it in a subshell. If the step succeeds, that subshell runs the later steps, with everything
 * that the step has defined. If it fails, including by `exit` or `set -e`, the parent continues, so the step can be retried from the state
 * in which it began. Steps arrive on file descriptor 8, and statuses are written to 9.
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
  /** The file of the steps, relative to the working directory. */
  readonly file?: string | undefined;
  /** The driver script is written below this directory, which belongs to the run. */
  readonly directory?: string;
}

/**
 * Steps find neighboring files by `$0` and, in bash, by `BASH_SOURCE`. The latter is the path from which the running
 * function was loaded, and cannot be assigned. So the driver is loaded from another directory, by the same relative path
 * as the steps' file.
 */
function buildShellCommand({ name, file, directory }: ShellOptions): readonly string[] {
  // If its stdin is a socket, bash reads ~/.bashrc, which may set another KUBECONFIG.
  const shell = name === "bash" ? [name, "--norc", "-c"] : [name, "-c"];
  if (file === undefined) return [...shell, `${DRIVER}\n_try_serve`];
  const path = file.startsWith("../") ? file : `./${file}`;
  if (name !== "bash" || directory === undefined) return [...shell, `${DRIVER}\n_try_serve`, path];
  // Nest the folder one level deeper for each ".." in the path, so that the driver stays inside the run's directory.
  const folder = join(directory, "shell", ...path.split("/").flatMap((part) => (part === ".." ? ["up"] : [])));
  for (const needed of [folder, dirname(join(folder, path))]) mkdirSync(needed, { recursive: true });
  writeFileSync(join(folder, path), DRIVER);
  return [...shell, 'cd "$1" && . "$0" && cd "$OLDPWD" && shift && _try_serve', path, folder];
}

const quoteAsLine = (text: string): string => `'${text.replaceAll("'", "'\\''").replaceAll("\n", `'"$_try_newline"'`)}'\n`;

/** etcdctl rejects `--endpoints` if ETCDCTL_ENDPOINTS is also set. */
export const hasEndpointsFlag = (text: string): boolean => text.includes("--endpoints");

class Step implements Command {
  readonly name: string;
  readonly tail = new OutputTail();
  readonly settings: string;
  status: string | undefined;
  readonly #shell: GroupProcess;

  constructor(name: string, settings: string, shell: GroupProcess) {
    this.settings = settings;
    this.name = name;
    this.#shell = shell;
  }
  get hasEnded(): boolean {
    return this.status !== undefined || this.#shell.hasEnded;
  }
  get hasSucceeded(): boolean {
    return this.status === SUBSHELL_ALIVE || this.status === "0";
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

/** The shell of one run. It runs one step at a time. */
export class StepShell {
  readonly #process: GroupProcess;
  readonly #log: RunLog;
  #step: Step | undefined;
  /** Buffers an incomplete status mark until the remainder arrives. */
  #pending = "";
  #definesEndpoints = false;
  /** Commands such as `cd` and `export` whose effect was lost when their subshell exited. They run again before the next step. */
  #lostSettings = "";

  constructor(options: ShellOptions, log: RunLog, spawn: (command: readonly string[], onOutput: (text: string) => void) => GroupProcess) {
    this.#log = log;
    this.#process = spawn(buildShellCommand(options), (text) => this.#read(text));
  }

  get isInStep(): boolean {
    return this.#step?.hasEnded === false;
  }
  get isRunnable(): boolean {
    return this.isInStep && this.#process.isRunnable;
  }
  start(step: string, name: string): Command {
    if (hasEndpointsFlag(extractLeadIn(step))) this.#definesEndpoints = true;
    const etcdctlSetup =
      this.#definesEndpoints || hasEndpointsFlag(step)
        ? "unset ETCDCTL_ENDPOINTS"
        : `export ETCDCTL_ENDPOINTS="\${ETCDCTL_ENDPOINTS-\${ETCD_ENDPOINTS-}}"`;
    if (this.#step?.status === SUBSHELL_ALIVE) this.#lostSettings = "";
    if (this.#step?.status === "0") this.#lostSettings += `${this.#step.settings}\n`;
    this.#step = new Step(name, extractSettings(step), this.#process);
    this.#process.input?.write(quoteAsLine(`${etcdctlSetup}; ${this.#lostSettings}${step}`));
    return this.#step;
  }
  /** An idle shell first gets to run its EXIT traps. */
  async kill(): Promise<void> {
    this.#process.input?.end();
    for (let ms = 0; ms < SHELL_EXIT_MS_MAX && this.#step?.hasEnded && !this.#process.hasEnded; ms += POLL_MS) await sleep(POLL_MS);
    await this.#process.kill();
  }

  #read(chunk: string): void {
    const lines = (this.#pending + chunk).split("\n");
    const partialLine = lines.pop() ?? "";
    for (const line of lines) {
      const [output = "", status] = line.split(STATUS_MARK);
      this.#print(`${output}\n`);
      if (status !== undefined && this.#step !== undefined) this.#step.status ??= status;
    }
    const markAt = partialLine.indexOf(STATUS_MARK.charAt(0), partialLine.length - `${STATUS_MARK}255`.length);
    this.#pending = markAt < 0 ? "" : partialLine.slice(markAt);
    this.#print(markAt < 0 ? partialLine : partialLine.slice(0, markAt));
  }
  #print(text: string): void {
    this.#step?.tail.add(text);
    if (text.trim() !== "") this.#log.add(this.#step?.name ?? "shell", text);
  }
}
