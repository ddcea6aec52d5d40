import { type Index, index, type MemberId } from "../../../../lib/base/index.ts";
import type { Progress } from "../../../raft/types.ts";
import { HELD_AFTER_SNAPSHOT_BYTES_MIN, HELD_AFTER_SNAPSHOT_SHARE, HELD_SHARE } from "../limits.ts";

/** What a leader knows when it has written a checkpoint. */
export interface LogFacts {
  readonly checkpoint: Index;
  /** Entries up to here are gone. */
  readonly base: Index;
  readonly followers: ReadonlyMap<MemberId, Progress>;
  /** What a snapshot would carry. */
  readonly storeBytes: number;
  bytesAfter(at: Index): number;
}

/**
 * How far the log may be cut without making a follower need a snapshot. Where the store is large, a snapshot takes longer than the usual entries last:
 * the follower needs the next one when it has installed it, and so on for good. So entries stay for it, as long as they are the cheaper way.
 */
export class LateFollowers {
  /** Those that were sent a snapshot, until they have caught up. */
  readonly #recovering = new Set<MemberId>();
  /** Those that have not answered this leader while it kept all that it could for them. */
  readonly #givenUp = new Set<MemberId>();

  cutMax(facts: LogFacts): Index {
    for (const ids of [this.#recovering, this.#givenUp]) for (const id of ids) if (!facts.followers.has(id)) ids.delete(id);
    const needed = [...facts.followers].map(([id, progress]) => this.#neededAfter(id, progress, facts));
    return index(Math.min(facts.checkpoint, ...needed));
  }

  /** The entries after this one stay for the follower. */
  #neededAfter(id: MemberId, progress: Progress, { checkpoint, base, storeBytes, bytesAfter }: LogFacts): Index {
    if (progress.kind === "snapshot") this.#recovering.add(id);
    const isRecovering = this.#recovering.has(id);
    // A new leader does not know how far a follower is that has not answered yet.
    const isUnknown = progress.match === 0 && !this.#givenUp.has(id);
    const position = isUnknown || isRecovering ? index(Math.max(base, progress.match)) : progress.match;
    const bytesMax = isRecovering
      ? Math.max(HELD_AFTER_SNAPSHOT_BYTES_MIN, storeBytes * HELD_AFTER_SNAPSHOT_SHARE)
      : storeBytes * HELD_SHARE;
    if (position >= base && position < checkpoint && bytesAfter(position) <= bytesMax) return position;
    this.#recovering.delete(id);
    if (progress.match > 0) this.#givenUp.delete(id);
    else if (position < checkpoint) this.#givenUp.add(id);
    return checkpoint;
  }
}
