import type { LogCommand } from "../commands.ts";
import { HISTORY_QUOTA_SHARE_MIN, HISTORY_ROOM_SHARE, MEMORY_HISTORY_BYTES_MIN } from "../limits.ts";
import type { DecidePort, LeadershipPort } from "../ports.ts";
import { listQuotaAlarms, measureUsage, type QuotaUsagePort } from "./quota-usage.ts";

export type QuotaCompactionPort = DecidePort & QuotaUsagePort & Pick<LeadershipPort, "isLeader">;

/** A compaction keeps the revisions that were written after the history had reached this share of its budget. */
const KEEP_FROM_SHARE = 2 / 3;

/**
 * Keeps the history of an embedded store within its budget, and clears quota alarms, which such a store does not need (see `QuotaGate`).
 * Each decision follows from the stored state, so a new leader or a restarted member continues where another one stopped.
 */
export class QuotaCompaction {
  readonly #member: QuotaCompactionPort;
  readonly #sweep: { readonly isRunning: boolean };
  #keepFromRevision = 0;
  #isProposing = false;

  constructor(member: QuotaCompactionPort, sweep: { readonly isRunning: boolean }) {
    this.#member = member;
    this.#sweep = sweep;
  }

  /** Call this after each turn. A timer would be too late for a fast writer of large values. */
  check(): void {
    if (this.#isProposing) return;
    const revision = this.#pickRevision();
    if (!this.#member.isLeader) return;
    const commands = listQuotaAlarms(this.#member).map((alarm): LogCommand => ({ kind: "alarm", action: "deactivate", ...alarm }));
    if (revision > this.#member.mvcc.compactRevision()) commands.unshift({ kind: "compact", revision, physical: false });
    if (commands.length === 0) return;
    this.#isProposing = true;
    // After a failure, such as a change of leader, the next check decides again.
    void Promise.allSettled(commands.map((command) => this.#member.proposeAsLeader(command))).then(() => {
      this.#isProposing = false;
    });
  }

  /** Returns the revision to compact to, or -1 if no compaction is due. */
  #pickRevision(): number {
    const { mvcc, state } = this.#member;
    const { liveBytes, historyBytes } = measureUsage(this.#member);
    const budgetBytes = this.#historyBudget(liveBytes);
    if (historyBytes < budgetBytes * KEEP_FROM_SHARE) this.#keepFromRevision = mvcc.revision();
    // The records that a running sweep has not reached yet still count as history. Its end wakes the loop.
    if (this.#sweep.isRunning || mvcc.alarms().some(({ alarm }) => alarm === "corrupt")) return -1;
    // On a full disk, the history is all that the store can give back by itself.
    if (state.members.shortOfRoom.size > 0 && historyBytes > 0) return mvcc.revision();
    if (historyBytes < budgetBytes) return -1;
    return this.#keepFromRevision > mvcc.compactRevision() ? this.#keepFromRevision : mvcc.revision();
  }

  #historyBudget(liveBytes: number): number {
    const { quotaBytes, isInMemory } = this.#member.parts.config;
    const budgetBytes = Math.max((quotaBytes - liveBytes) * HISTORY_ROOM_SHARE, quotaBytes * HISTORY_QUOTA_SHARE_MIN);
    return isInMemory ? Math.min(budgetBytes, Math.max(liveBytes, MEMORY_HISTORY_BYTES_MIN)) : budgetBytes;
  }
}
