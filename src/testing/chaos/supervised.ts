import { markCommand } from "../../lib/host/process/index.ts";
import { waitForEnd } from "../../lib/host/programs/index.ts";
import { exitCodeOf, spawnCommand } from "../keeper/index.ts";
import { type Cleanup, type ProcessTree, signalProcessTree, stopProcessTree } from "./process-tree.ts";

const STOP_GRACE_MS = 10_000;

export interface ProcessOptions {
  readonly instance: string;
  /** This is undefined for the command after `--`. */
  readonly service: string | undefined;
  /** The replicas of the command, and those of each service, are numbered from 1. */
  readonly replica: number;
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** One replica of the user's application, through all of its restarts. */
export class SupervisedProcess {
  readonly options: ProcessOptions;
  readonly #stdout: number;
  readonly #cleanup: Cleanup;
  #tree: ProcessTree | undefined;
  #isPaused = false;
  #hold: { readonly released: Promise<void>; readonly release: () => void } | undefined;

  constructor(options: ProcessOptions, { stdout, cleanup }: { readonly stdout: number; readonly cleanup: Cleanup }) {
    this.options = options;
    this.#stdout = stdout;
    this.#cleanup = cleanup;
  }

  /** While a fault keeps the process down, this is a promise for the end of that fault. */
  get released(): Promise<void> | undefined {
    return this.#hold?.released;
  }

  async spawn(): Promise<void> {
    const { env } = this.options;
    const { command, mark } = markCommand(this.options.command, env);
    const child = await spawnCommand(command, { env, stdio: ["ignore", this.#stdout, "inherit"], detached: true });
    this.#tree = { child, mark, env };
    this.#cleanup.killOnExit(child, true);
  }

  /** Resolves to the exit code. Its children may still run. */
  async waitForExit(): Promise<number> {
    const child = this.#tree?.child;
    if (child !== undefined) await waitForEnd(child);
    return child === undefined ? 0 : exitCodeOf(child);
  }

  /** Stops the process with all of its children, and resolves to its exit code. */
  async stop(graceMs = STOP_GRACE_MS): Promise<number> {
    const tree = this.#tree;
    if (tree === undefined) return 0;
    if (graceMs > 0) this.setPaused(false);
    await stopProcessTree(tree, graceMs);
    this.#isPaused = false;
    return exitCodeOf(tree.child);
  }

  setPaused(isPaused: boolean): void {
    if (this.#tree === undefined || isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    signalProcessTree(this.#tree, isPaused ? "SIGSTOP" : "SIGCONT");
  }

  /** Keeps the process down until `release`. */
  async takeDown(how: "kill" | "stop"): Promise<void> {
    let release = (): void => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    this.#hold ??= { released, release };
    await this.stop(how === "kill" ? 0 : STOP_GRACE_MS);
  }

  release(): void {
    this.#hold?.release();
    this.#hold = undefined;
  }
}
