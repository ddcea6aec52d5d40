import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readClusterFile, updateClusterFile } from "../../../src/cluster/directory/cluster-file.ts";
import type { ComponentProcess } from "../../../src/cluster/directory/formats.ts";
import { getProcessRef, isAlive, type ProcessRef } from "../../../src/lib/host/process/index.ts";
import { PROGRAM, type TestApi } from "../../kit/api.ts";
import { launchCommand } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";

const NODES_PROGRAM = join(PROGRAM, "..", "component-process.js");

/** The process that carries hollow nodes, as a machine whose power somebody plays with. */
export class NodesProcess {
  readonly names: readonly string[];
  readonly #name: string;
  readonly #directory: string;
  readonly #entry: ComponentProcess;
  #process: ProcessRef;

  /** `first`: the number of its first node. */
  constructor(api: TestApi, first: number) {
    const found = readClusterFile(api.directory)?.nodes?.find((n) => n.first === first);
    if (found === undefined) throw new Error(`no process carries node-${first}`);
    this.names = Array.from({ length: found.count ?? 0 }, (_, i) => `node-${first + i}`);
    this.#name = found.name;
    this.#directory = api.directory;
    this.#entry = found;
    this.#process = found;
  }
  pause(): void {
    this.#follow();
    this.#signal("SIGSTOP");
  }
  resume(): void {
    this.#signal("SIGCONT");
  }
  /** `trimast restart` and `trimast start`, which the attack on masters runs, put another process in its place. */
  #follow(): void {
    this.#process = readClusterFile(this.#directory)?.nodes?.find((entry) => entry.name === this.#name) ?? this.#process;
  }
  #signal(signal: NodeJS.Signals): void {
    try {
      process.kill(this.#process.pid, signal);
    } catch (error) {
      // It is being replaced right now.
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
  async kill(): Promise<void> {
    this.#follow();
    this.#signal("SIGKILL");
    await until("the nodes' process is gone", () => !isAlive(this.#process));
  }
  /** With the arguments that it had, unless `trimast start` has brought the nodes back already. It ends with its cluster. */
  start(): void {
    updateClusterFile(this.#directory, (file) => {
      if (file === undefined) return undefined;
      const others = (file.nodes ?? []).filter((entry) => entry.name !== this.#name || isAlive(entry));
      const running = others.find((entry) => entry.name === this.#name);
      this.#process = running ?? this.#spawn();
      return running ? undefined : { ...file, nodes: [...others, { ...this.#entry, ...this.#process }] };
    });
  }
  #spawn(): ProcessRef {
    const logFile = join(this.#directory, "logs", `${this.#name}.log`);
    const file = join(this.#directory, "run", `${this.#name}.json`);
    // A supervised process exits immediately if it has no channel to its parent.
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), isSupervised: false }));
    const child = launchCommand([process.execPath, NODES_PROGRAM, file], { logFile, detached: true });
    child.unref();
    return getProcessRef(child.pid ?? 0);
  }
  /** One that stands still would not end with its cluster. */
  end(): void {
    if (isAlive(this.#process)) this.resume();
  }
}
