import { type Clock, DelayedTask } from "../../lib/host/index.ts";
import { CONNECTION_FILES, connectionProblem, type NodeNetwork } from "../network/index.ts";

const LOOK_MS = 15_000;
/** It is told of anew after it was less full than this. */
const CALM = 0.8;

export interface ConnectionTableOptions {
  readonly clock: Clock;
  readonly network: NodeNetwork;
  tell(problem: string): void;
}
/** Watches the kernel's table of connections. When it is full, packets of new ones are dropped, which looks like a broken network. */
export class ConnectionTable {
  readonly #options: ConnectionTableOptions;
  readonly #task: DelayedTask;
  #isTold = false;
  constructor(options: ConnectionTableOptions) {
    this.#options = options;
    // Where there is no table, it cannot be full.
    this.#task = new DelayedTask({ clock: options.clock, onError: () => {}, rerunDelayMs: LOOK_MS, run: () => this.#look() });
    this.#task.scheduleAfter(LOOK_MS);
  }
  close(): void {
    this.#task.stop();
  }
  async #look(): Promise<boolean> {
    const { network, tell } = this.#options;
    const { stdout } = await network.run(["cat", CONNECTION_FILES.count, CONNECTION_FILES.max]);
    const [count = 0, max = 0] = stdout.trim().split("\n").map(Number);
    const problem = connectionProblem({ count, max });
    if (problem !== undefined && !this.#isTold) tell(`${problem.text}: ${problem.fix}`);
    if (problem !== undefined || count < max * CALM) this.#isTold = problem !== undefined;
    return false;
  }
}
