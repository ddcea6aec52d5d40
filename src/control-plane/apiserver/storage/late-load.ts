import { copyBytes } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { pause } from "../../../lib/host/index.ts";
import type { WatchEvent } from "../../../store/etcd/api/index.ts";
import { LATE_CHANGES_MAX, READ_AGAIN_MS } from "./limits.ts";

/** What a late load needs of the cache, for its one resource. */
export interface LateParts {
  readonly clock: Clock;
  readonly log: Log;
  /** Reads what was there at a revision (0: now), as long as it is wanted. Returns that revision. */
  fill(revision: number, isWanted: () => boolean): Promise<number>;
  waitFor(revision: number): Promise<boolean>;
  /** The load is complete: `changes` are all that followed what was read. `unknownUpTo`: the revision up to which changes were left out. */
  finish(changes: readonly WatchEvent[], unknownUpTo: number | undefined): void;
}

/**
 * Loads a resource while the API is already serving, and buffers its changes meanwhile. Pods and events make up nearly all of a large
 * cluster, and other kinds do not need them.
 */
export class LateLoad {
  readonly #parts: LateParts;
  #changes: WatchEvent[] = [];
  /** Changes up to this revision were too many to keep. */
  #droppedUpTo = 0;
  #isCancelled = false;
  /** Resolves when it is complete or cancelled. */
  readonly done: Promise<void>;

  /** `revision`: at which the other resources were read. */
  constructor(parts: LateParts, revision: number) {
    this.#parts = parts;
    this.done = this.#run(revision);
  }

  hold({ kv, ...event }: WatchEvent): void {
    const { key, value, modRevision, createRevision, version, lease } = kv;
    this.#changes.push({ ...event, kv: { key: copyBytes(key), value: copyBytes(value), modRevision, createRevision, version, lease } });
    if (this.#changes.length > LATE_CHANGES_MAX) [this.#changes, this.#droppedUpTo] = [[], modRevision];
  }
  cancel(): void {
    this.#isCancelled = true;
  }

  async #run(first: number): Promise<void> {
    const { clock, log } = this.#parts;
    let logged = "";
    // The first revision may have been compacted by now: later attempts read the newest.
    for (let revision = first; !this.#isCancelled; revision = 0) {
      try {
        if (await this.#load(revision)) return;
      } catch (error) {
        if (this.#isCancelled) return;
        const why = (error as Error).message;
        if (why !== logged) log.warn("cannot load a resource into the cache, retrying", { why });
        logged = why;
        await pause(clock, READ_AGAIN_MS);
      }
    }
  }
  async #load(revision: number): Promise<boolean> {
    const { fill, waitFor, finish } = this.#parts;
    const filled = await fill(revision, () => !this.#isCancelled);
    // Wait for the watch to reach the list's revision before replaying.
    if (this.#isCancelled || !(await waitFor(filled)) || this.#isCancelled || filled < this.#droppedUpTo) return false;
    finish(
      this.#changes.filter(({ kv }) => kv.modRevision > filled),
      revision === 0 ? filled : undefined,
    );
    return true;
  }
}
