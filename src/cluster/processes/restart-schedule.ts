import { nextBackoffMs } from "../../lib/base/index.ts";
import { RESTART_MS_MAX, RESTART_MS_MIN } from "../limits/index.ts";

interface RestartHooks {
  readonly start: (name: string) => Promise<void>;
  readonly onScheduled: (name: string, inMs: number) => void;
  readonly onFailure: (name: string, error: Error) => void;
}

/** Starts a master that has died again, with a delay that grows until the master listens. */
export class RestartSchedule {
  readonly #hooks: RestartHooks;
  readonly #delaysMs = new Map<string, number>();

  constructor(hooks: RestartHooks) {
    this.#hooks = hooks;
  }

  schedule(name: string): void {
    const inMs = nextBackoffMs(this.#delaysMs.get(name), RESTART_MS_MIN, RESTART_MS_MAX);
    this.#delaysMs.set(name, inMs);
    this.#hooks.onScheduled(name, inMs);
    setTimeout(() => {
      // On a full disk a start fails. That must not end this process, because attached masters end with it.
      this.#hooks.start(name).catch((error: Error) => {
        this.#hooks.onFailure(name, error);
        this.schedule(name);
      });
    }, inMs);
  }

  reset(name: string): void {
    this.#delaysMs.delete(name);
  }
}
