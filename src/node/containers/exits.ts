import { existsSync, type FSWatcher, readFileSync, statSync, watch } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Clock, Timer } from "../../lib/host/index.ts";

export interface Exit {
  readonly exitCode: number;
  readonly finishedMs: number;
}

/** The kernel may drop notices of a busy directory: what waits looks again after this time. */
const LOOK_AGAIN_MS = 1000;

/** The directory where supervisors leave the exit code of each container. */
export class Exits {
  readonly directory: string;
  readonly #clock: Clock;
  readonly #listeners = new Set<(id: string) => void>();
  #watcher: FSWatcher | undefined;

  constructor(directory: string, clock: Clock) {
    this.directory = directory;
    this.#clock = clock;
  }
  async open(): Promise<void> {
    await mkdir(this.directory, { recursive: true });
    this.#watcher = watch(this.directory, { persistent: false }, (_, name) => {
      if (name !== null && existsSync(join(this.directory, name))) for (const listener of this.#listeners) listener(name);
    });
    // Then waiting means looking again.
    this.#watcher.on("error", () => {});
  }
  close(): void {
    this.#watcher?.close();
  }

  read(id: string): Exit | undefined {
    const path = join(this.directory, id);
    try {
      return { exitCode: Number(readFileSync(path, "utf8")), finishedMs: Math.floor(statSync(path).mtimeMs) };
    } catch {
      return undefined;
    }
  }
  forget(id: string): Promise<void> {
    return rm(join(this.directory, id), { force: true });
  }
  /** Calls `listener` for each container that ends, until the returned function is called. */
  listen(listener: (id: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves with true as soon as `hasEnded`, with false after the timeout. */
  wait(hasEnded: () => boolean, timeoutMs: number): Promise<boolean> {
    const deadlineMs = this.#clock.monotonicMs() + timeoutMs;
    return new Promise((resolve) => {
      let timer: Timer | undefined;
      const look = (): void => {
        timer?.cancel();
        const leftMs = deadlineMs - this.#clock.monotonicMs();
        const ended = hasEnded();
        if (!ended && leftMs > 0) {
          timer = this.#clock.after(Math.min(leftMs, LOOK_AGAIN_MS), look);
          return;
        }
        stopListening();
        resolve(ended);
      };
      const stopListening = this.listen(look);
      look();
    });
  }
}
