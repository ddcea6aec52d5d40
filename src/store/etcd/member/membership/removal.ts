import type { Clock, Log } from "../../../../lib/host/index.ts";
import { REMOVED_STOP_MS } from "../limits.ts";

/** What a member does when it learns that it was removed: from its own log, or from a peer that refuses it. It goes on for a moment, so that a
 *  leader can tell the others of the change and hand over, and then asks its host to stop it. */
export class Removal {
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #stop: (() => void) | undefined;
  readonly #observers: (() => void)[] = [];
  #isKnown = false;
  #isInLog = false;

  constructor({ clock, log }: { readonly clock: Clock; readonly log: Log }, stop: (() => void) | undefined) {
    this.#clock = clock;
    this.#log = log;
    this.#stop = stop;
  }

  observe(run: () => void): void {
    if (this.#isInLog) run();
    else this.#observers.push(run);
  }

  /** Only a removal in the log ends the service. A member that one peer refuses may go on serving, as beside a cluster that was forced. */
  learnFromLog(): void {
    this.#isInLog = true;
    this.learn();
    for (const run of this.#observers.splice(0)) run();
  }

  learn(): void {
    if (this.#isKnown) return;
    this.#isKnown = true;
    // The message is etcd's, without the advice to delete the directory: one peer's report does not prove that another copy exists.
    this.#log.warn("server error", { error: "the member has been permanently removed from the cluster" });
    if (this.#stop !== undefined) this.#clock.after(REMOVED_STOP_MS, this.#stop);
  }
}
