import { isRunnable, markCommand, signalGroup, signalMarked } from "../../lib/host/process/index.ts";
import { type Child, hasEnded, startChild, waitForEnd, whyNotStarted } from "../../lib/host/programs/index.ts";
import { OUTPUT_CHARS_MAX } from "./limits.ts";
import type { RunEnvironment } from "./types.ts";

// Starts the child processes of one `trimast try` run, and collects their output. They are the controller under test and the steps,
// which are the shell commands of the user's test scenario.

/** Collects the output of the controller and the steps, and messages about injected faults, in chronological order. */
export class RunLog {
  readonly #startMs = performance.now();
  #text = "";

  add(source: string, text: string): void {
    const elapsed = ((performance.now() - this.#startMs) / 1_000).toFixed(3).padStart(8);
    for (const line of text.trimEnd().split("\n")) this.#text += `${elapsed} ${source.padEnd(9)} ${line}\n`;
    if (this.#text.length > 2 * OUTPUT_CHARS_MAX) this.#text = this.#text.slice(-OUTPUT_CHARS_MAX);
  }

  get text(): string {
    return this.#text;
  }
}

const TAIL_CHARS = 2_000;
const TAIL_LINES = 8;
/** How long to wait for the output pipes to close after an exit. A descendant that has left the group may keep them open. */
const OUTPUT_WAIT_MS = 200;

/** Keeps the last part of some output for a report. */
export class OutputTail {
  #text = "";

  add(text: string): void {
    this.#text = (this.#text + text).slice(-TAIL_CHARS);
  }

  get lines(): readonly string[] {
    return this.#text
      .split("\n")
      .filter((line) => line.trim() !== "")
      .slice(-TAIL_LINES);
  }
}

/**
 * A running command. It is either a `GroupProcess` or a test step. Steps have no `GroupProcess` of their own, because all steps of a
 * run are executed by one shell process (see shell.ts).
 */
export type Command = Pick<GroupProcess, "hasEnded" | "hasSucceeded" | "exitDescription" | "lastLines" | "kill">;

interface ProcessOptions extends Pick<RunEnvironment, "registerForCleanup"> {
  readonly env: NodeJS.ProcessEnv;
  readonly log: RunLog;
  /** Set this for a cmd.exe command line: cmd.exe does not understand the backslashes with which Node.js would escape its quotes. */
  readonly isVerbatim?: boolean;
  /** If set, stdout and stderr go to this callback instead of `log`, and stdin is a pipe that is available as `GroupProcess.input`. */
  readonly onOutput?: (text: string) => void;
}

/** Runs a process in its own process group and under its own mark, so that all its descendants are killed with it. */
export class GroupProcess {
  readonly #child: Child;
  readonly #mark: string;
  readonly #tail = new OutputTail();
  #startError: string | undefined;
  #isClosed = false;

  constructor(name: string, command: readonly string[], options: ProcessOptions) {
    const marked = markCommand(command, options.env);
    const [program = "", ...args] = marked.command;
    this.#mark = marked.mark;
    const child = startChild(program, args, {
      env: options.env,
      stdio: [options.onOutput ? "pipe" : "ignore", "pipe", "pipe"],
      detached: process.platform !== "win32",
      windowsHide: true,
      windowsVerbatimArguments: options.isVerbatim === true,
    });
    this.#child = child;
    options.registerForCleanup(child);

    const recordOutput = (text: string): void => {
      options.log.add(name, text);
      this.#tail.add(text);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding("utf8").on("data", options.onOutput ?? recordOutput);
    // The process may exit without reading its input.
    child.stdin?.on("error", () => {});
    child.once("error", (error) => {
      this.#startError = whyNotStarted(program, error);
    });

    const markClosed = (): void => {
      this.#isClosed = true;
    };
    // Leftover descendants would hold the output pipes open, and keep writing to the cluster.
    child.once("exit", () => {
      // On Windows no process group reserves the PID, so the PID may belong to another process by now and must not be signaled.
      if (process.platform !== "win32") this.#killGroup();
      signalMarked(this.#mark, "SIGKILL");
      setTimeout(markClosed, OUTPUT_WAIT_MS).unref();
    });
    child.once("close", markClosed);
  }

  /** A process counts as ended only once its last output has been read. */
  get hasEnded(): boolean {
    return this.#isClosed || this.#startError !== undefined;
  }

  /** Returns whether the process or a descendant is using the CPU or waiting for it. */
  get isRunnable(): boolean {
    return !hasEnded(this.#child) && isRunnable(this.#child.pid ?? 0);
  }

  get hasSucceeded(): boolean {
    return this.hasEnded && this.#child.exitCode === 0;
  }

  /** Describes how the process ended, such as "exited with 1". */
  get exitDescription(): string {
    const { exitCode, signalCode } = this.#child;
    return this.#startError ?? (signalCode === null ? `exited with ${exitCode}` : `was ended by ${signalCode}`);
  }

  get lastLines(): readonly string[] {
    return this.#tail.lines;
  }

  /** The process's stdin, or null unless `onOutput` was set. */
  get input(): Child["stdin"] {
    return this.#child.stdin;
  }

  setPaused(isPaused: boolean): void {
    if (process.platform === "win32") throw new Error("Windows cannot pause a process");
    if (hasEnded(this.#child) || this.#child.pid === undefined) return;
    const name = isPaused ? "SIGSTOP" : "SIGCONT";
    signalGroup(this.#child.pid, name);
    signalMarked(this.#mark, name);
  }

  async kill(): Promise<void> {
    if (!hasEnded(this.#child)) this.#killGroup();
    await waitForEnd(this.#child);
  }

  #killGroup(): void {
    try {
      if (this.#child.pid !== undefined) signalGroup(this.#child.pid, "SIGKILL");
    } catch {
      // macOS returns an error when all processes of the group have already exited.
    }
  }
}
