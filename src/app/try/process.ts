import { isRunnable, signalGroup } from "../../lib/host/process/index.js";
import { type Child, hasEnded, startChild, waitForEnd, whyNotStarted } from "../../lib/host/programs/index.js";
import { OUTPUT_CHARS_MAX } from "./limits.js";
import type { Surroundings } from "./types.js";

/** What the program, the steps and the faults of one run said, in the order of their time. */
export class RunLog {
  readonly #beganMs = performance.now();
  #text = "";

  add(who: string, text: string): void {
    const at = ((performance.now() - this.#beganMs) / 1_000).toFixed(3).padStart(8);
    for (const line of text.trimEnd().split("\n")) this.#text += `${at} ${who.padEnd(9)} ${line}\n`;
    if (this.#text.length > 2 * OUTPUT_CHARS_MAX) this.#text = this.#text.slice(-OUTPUT_CHARS_MAX);
  }
  get text(): string {
    return this.#text;
  }
}

const TAIL_CHARS = 2_000;
const TAIL_LINES = 8;

/** A process with a group of its own, so that whatever it has started ends with it. */
export class GroupProcess {
  readonly #child: Child;
  #tail = "";
  #notStarted: string | undefined;
  #isClosed = false;

  constructor(
    name: string,
    [program = "", ...args]: readonly string[],
    at: { readonly env: NodeJS.ProcessEnv; readonly log: RunLog } & Pick<Surroundings, "guard">,
  ) {
    const child = startChild(program, args, {
      env: at.env,
      stdio: ["ignore", "pipe", "pipe"],
      detached: process.platform !== "win32",
      windowsHide: true,
    });
    this.#child = child;
    at.guard(child);
    const take = (text: string): void => {
      at.log.add(name, text);
      this.#tail = (this.#tail + text).slice(-TAIL_CHARS);
    };
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding("utf8").on("data", take);
    child.once("error", (error) => {
      this.#notStarted = whyNotStarted(program, error);
    });
    const closed = (): void => {
      this.#isClosed = true;
    };
    // What it has left running would hold its outputs open, and go on writing to the cluster.
    child.once("exit", () => {
      this.#killGroup();
      setTimeout(closed, OUTPUT_WAIT_MS).unref();
    });
    child.once("close", closed);
  }

  /** And its last output has been read. */
  get hasEnded(): boolean {
    return this.#isClosed || this.#notStarted !== undefined;
  }
  get isRunnable(): boolean {
    return !hasEnded(this.#child) && isRunnable(this.#child.pid ?? 0);
  }
  get hasSucceeded(): boolean {
    return this.hasEnded && this.#child.exitCode === 0;
  }
  /** "exited with 1" */
  get endText(): string {
    const { exitCode, signalCode } = this.#child;
    return this.#notStarted ?? (signalCode === null ? `exited with ${exitCode}` : `was ended by ${signalCode}`);
  }
  get lastLines(): readonly string[] {
    return this.#tail
      .split("\n")
      .filter((line) => line.trim() !== "")
      .slice(-TAIL_LINES);
  }

  async kill(): Promise<void> {
    if (!hasEnded(this.#child)) this.#killGroup();
    await waitForEnd(this.#child);
  }
  #killGroup(): void {
    try {
      if (this.#child.pid !== undefined) signalGroup(this.#child.pid, "SIGKILL");
    } catch {
      // macOS refuses a signal to a group whose members have all ended.
    }
  }
}
/** A process that has left the group may keep the outputs open. */
const OUTPUT_WAIT_MS = 200;
