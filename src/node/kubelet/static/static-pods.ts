import { type FSWatcher, watch } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Pod } from "../../../kube/api/index.ts";
import { timeText } from "../../../kube/client/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { MANIFEST_BYTES_MAX, READ_MS, SETTLE_MS } from "./limits.ts";
import { staticPod } from "./manifest.ts";

export interface StaticPodsOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly nodeName: string;
  /** Files of pods. It may come later. */
  readonly directory: string;
  /** All pods that the folder has now. */
  changed(pods: readonly Pod[]): void;
}

/** Follows a folder of pods that run on this node without a scheduler, and without the API. */
export class StaticPods {
  readonly #o: StaticPodsOptions;
  /** By their content: a pod keeps the time at which it was seen first. */
  #pods: ReadonlyMap<string, Pod | undefined> = new Map();
  #watcher: FSWatcher | undefined;
  readonly #reading: DelayedTask;
  constructor(options: StaticPodsOptions) {
    this.#o = options;
    const failed = (error: Error): void => options.log.warn("cannot read the static pod directory", { why: error.message });
    this.#reading = new DelayedTask({
      clock: options.clock,
      onError: failed,
      rerunDelayMs: READ_MS,
      run: () => this.#read().then(() => false),
    });
  }

  /** Resolves when the pods that are there now are known. */
  async start(): Promise<void> {
    await this.#read();
    this.#reading.scheduleAfter(READ_MS);
  }
  stop(): void {
    this.#reading.stop();
    this.#unwatch();
  }

  async #read(): Promise<void> {
    this.#watch();
    const pods = new Map<string, Pod | undefined>();
    for (const name of await this.#names()) {
      const content = await readFile(join(this.#o.directory, name)).catch(() => undefined);
      if (content === undefined) continue;
      const key = `${name}\n${content.toString("latin1")}`;
      pods.set(key, this.#pods.has(key) ? this.#pods.get(key) : this.#parse(name, content));
    }
    const isSame = pods.size === this.#pods.size && [...pods.keys()].every((key) => this.#pods.has(key));
    this.#pods = pods;
    if (!isSame) this.#o.changed([...pods.values()].filter((pod) => pod !== undefined));
  }
  async #names(): Promise<readonly string[]> {
    const names = await readdir(this.#o.directory).catch(() => []);
    const sizes = await Promise.all(names.map((name) => stat(join(this.#o.directory, name)).catch(() => undefined)));
    return names.filter((name, i) => !name.startsWith(".") && sizes[i]?.isFile() && (sizes[i]?.size ?? 0) <= MANIFEST_BYTES_MAX).sort();
  }
  #parse(name: string, content: Buffer): Pod | undefined {
    try {
      return staticPod(content, this.#o.nodeName, timeText(this.#o.clock.wallMs()));
    } catch (error) {
      this.#o.log.warn("invalid static pod", { file: join(this.#o.directory, name), why: (error as Error).message });
      return undefined;
    }
  }
  #watch(): void {
    if (this.#watcher !== undefined) return;
    try {
      this.#watcher = watch(this.#o.directory, () => this.#reading.scheduleAfter(SETTLE_MS));
      this.#watcher.on("error", () => this.#unwatch());
    } catch {
      // There is no such folder yet: the next reading looks again.
    }
  }
  #unwatch(): void {
    this.#watcher?.close();
    this.#watcher = undefined;
  }
}
