// Stands in for a container: PID, network and mount namespaces of its own, and the machine's files as its volume.
import { type ChildProcess, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type Missing, missingRoot, missingUnless } from "./missing.ts";
import { launchCommand } from "./processes.ts";
import { until } from "./until.ts";

const UNSHARE = ["unshare", "--pid", "--net", "--mount-proc", "--kill-child", "sh", "-c", 'ip link set lo up && exec "$@"', "-"];

export const missingForContainers = (): Missing =>
  missingRoot() ?? missingUnless(spawnSync(UNSHARE[0] ?? "", [...UNSHARE.slice(1), "true"]).status === 0, "unshare");

export class Container {
  readonly #launcher: ChildProcess;
  readonly #exited: Promise<unknown>;
  /** The machine's pid for the container's first process. */
  pid = 0;

  /** `command` is the container's PID 1. The default reaps orphans, as a container's init does. */
  static async start(command = ["sh", "-c", "while :; do sleep 3600 & wait; done"], logFile?: string): Promise<Container> {
    const container = new Container(launchCommand([...UNSHARE, ...command], logFile === undefined ? {} : { logFile }));
    await until("the container has started", () => container.#findFirstProcess(), { everyMs: 2 });
    return container;
  }

  private constructor(launcher: ChildProcess) {
    this.#launcher = launcher;
    const kill = () => launcher.kill("SIGKILL");
    process.on("exit", kill);
    this.#exited = once(launcher, "exit").finally(() => process.off("exit", kill));
  }

  #findFirstProcess(): boolean {
    if (this.hasEnded) return true;
    const { pid } = this.#launcher;
    this.pid = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1"));
    return this.pid > 0 && !/unshare|ip link set/.test(readFileSync(`/proc/${this.pid}/cmdline`, "latin1"));
  }

  get hasEnded(): boolean {
    return this.#launcher.exitCode !== null || this.#launcher.signalCode !== null;
  }
  /** A command line that executes the rest of its arguments inside, in the directory `cwd`. */
  exec(cwd: string): readonly string[] {
    return ["nsenter", `--target=${this.pid}`, "--pid", "--net", "--mount", `--wdns=${cwd}`];
  }
  signal(name: NodeJS.Signals): void {
    try {
      if (!this.hasEnded) process.kill(this.pid, name);
    } catch {
      // It has just ended.
    }
  }
  async exitCode(): Promise<number | null> {
    await this.#exited;
    return this.#launcher.exitCode;
  }
  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.#exited;
  }
}
