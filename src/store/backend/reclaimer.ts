import type { Log } from "../../lib/host/index.ts";
import type { Directory } from "./directory.ts";
import { RECLAIM_BYTES_MIN, RECLAIM_PACKS, RECLAIM_SHARE } from "./limits.ts";
import type { NativeDb } from "./native.ts";
import type { SpaceKey } from "./types.ts";

interface ReclaimerParts {
  readonly db: Pick<NativeDb, "compactRange">;
  readonly directory: Pick<Directory, "at" | "find">;
  /** Bytes of all files. */
  readonly sizeBytes: () => Promise<number>;
  readonly log: Log;
}
interface Dead {
  readonly from: SpaceKey;
  readonly to: SpaceKey;
  readonly bytes: number;
}

/**
 * Gives the disk space of removed packs back. LevelDB drops them only when it merges their files with those of the deletions. New revisions have
 * growing keys, so files are mostly moved to the next level as they are, and dead ones would stay until a level is full.
 */
export class Reclaimer {
  readonly #parts: ReclaimerParts;
  #dead: Dead | undefined;
  #running: Promise<void> | undefined;
  #isClosed = false;
  constructor(parts: ReclaimerParts) {
    this.#parts = parts;
  }

  /** A pack was removed or replaced. */
  note(key: SpaceKey, bytes: number): void {
    const { from = key, to = key, bytes: before = 0 } = this.#dead ?? {};
    this.#dead = { from: key < from ? key : from, to: key > to ? key : to, bytes: before + bytes };
  }
  /** To be called after each batch. Works beside reads and writes, if there is enough to gain. */
  start(): void {
    if (this.#running !== undefined || this.#isClosed || (this.#dead?.bytes ?? 0) < RECLAIM_BYTES_MIN) return;
    // No data depends on this work, and the next batch tries again.
    const run = this.#run().catch((error: unknown) => {
      this.#parts.log.warn("cannot reclaim the backend's disk space", { why: String(error) });
      return false;
    });
    this.#running = run.then((hasMerged) => {
      this.#running = undefined;
      // Packs may have been removed meanwhile.
      if (hasMerged) this.start();
    });
  }
  /** Resolves after the current piece: the database cannot close before. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#running;
  }

  /** Returns false if there is too little to gain. */
  async #run(): Promise<boolean> {
    const { db, directory, sizeBytes } = this.#parts;
    const usedBytes = await sizeBytes();
    // This is read after the wait, or packs that are removed during it would be forgotten.
    const dead = this.#dead;
    if (dead === undefined || dead.bytes < usedBytes * RECLAIM_SHARE) return false;
    this.#dead = undefined;
    for (let { from } = dead; from < dead.to && !this.#isClosed;) {
      const next = directory.at(directory.find(from) + RECLAIM_PACKS);
      const to = next === undefined || next > dead.to ? dead.to : next;
      await db.compactRange(from, to);
      from = to;
    }
    return true;
  }
}
