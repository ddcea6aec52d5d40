import type { LeadershipPort, ProposePort, StatePort } from "../ports.js";

export type QuotaCompactionPort = ProposePort &
  Pick<LeadershipPort, "isLeader"> &
  Pick<StatePort, "mvcc"> & { readonly quotaBytes: number };

/** Both are shares of the room that the last compaction left. The revisions that were written between the two are kept. */
const KEEP_FROM_SHARE = 0.5;
const COMPACT_AT_SHARE = 0.75;

/** Compacts old revisions on the leader before they fill the quota. Current values are never removed, so those can still fill it. */
export class QuotaCompaction {
  readonly #member: QuotaCompactionPort;
  readonly #waitForSweep: () => Promise<void>;
  /** The smallest size since the last compaction. Measuring from here keeps a store with much live data from compacting at every write. */
  #baseBytes = 0;
  #keepFromRevision = 0;
  #isRunning = false;

  constructor(member: QuotaCompactionPort, waitForSweep: () => Promise<void>) {
    this.#member = member;
    this.#waitForSweep = waitForSweep;
  }

  /** Call this after entries were applied. A timer would be too late for a fast writer of large values. */
  check(): void {
    const { mvcc, quotaBytes, isLeader } = this.#member;
    if (this.#isRunning || quotaBytes === 0) return;
    const sizeBytes = mvcc.sizeBytes();
    this.#baseBytes = Math.min(this.#baseBytes, sizeBytes);
    const share = (sizeBytes - this.#baseBytes) / (quotaBytes - this.#baseBytes);
    if (share < KEEP_FROM_SHARE) this.#keepFromRevision = mvcc.revision();
    if (!isLeader || sizeBytes < quotaBytes * COMPACT_AT_SHARE) return;
    // Under the alarm the store cannot grow, but deleting keys makes room that only a compaction frees.
    const isFull = this.#listAlarms().length > 0;
    if (share < COMPACT_AT_SHARE && !isFull) return;
    const revision = isFull || this.#keepFromRevision <= mvcc.compactRevision() ? mvcc.revision() : this.#keepFromRevision;
    if (revision <= mvcc.compactRevision()) return;
    this.#isRunning = true;
    // After a failure, such as a change of leader, the next check tries again.
    void this.#compact(revision)
      .catch(() => {})
      .finally(() => {
        this.#isRunning = false;
      });
  }

  #listAlarms() {
    return this.#member.mvcc.alarms().filter(({ alarm }) => alarm === "nospace");
  }

  async #compact(revision: number): Promise<void> {
    const member = this.#member;
    await member.propose({ kind: "compact", revision, physical: false }, {});
    // The quota counts the room as free at once. Waiting for the sweep would let a fast writer fill it before the next check.
    if (this.#listAlarms().length > 0) await this.#waitForSweep();
    this.#baseBytes = member.mvcc.sizeBytes();
    if (this.#baseBytes >= member.quotaBytes * COMPACT_AT_SHARE) return;
    for (const { memberId, alarm } of this.#listAlarms())
      await member.propose({ kind: "alarm", action: "deactivate", memberId, alarm }, {});
  }
}
