import type { LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.js";

export interface QuotaPort extends Pick<StatePort, "mvcc">, Pick<LeadershipPort, "id">, ProposePort, ReadPort {}

export const hasNoSpaceAlarm = ({ mvcc, id }: Pick<QuotaPort, "mvcc" | "id">): boolean =>
  mvcc.alarms().some(({ memberId, alarm }) => memberId === id && alarm === "nospace");

/** Proposes the alarm through Raft, so that every member refuses the same writes from the same entry on. */
function raiseNoSpace(member: Pick<QuotaPort, "id" | "mvcc" | "propose">): void {
  // If the proposal is lost, apply still refuses what exceeds the quota.
  if (!hasNoSpaceAlarm(member))
    member.propose({ kind: "alarm", action: "activate", memberId: member.id, alarm: "nospace" }, {}).catch(() => {});
}

/**
 * Raises NOSPACE when an applied write exceeds the quota. It first waits for a linearizable read: a member cannot know that it is behind,
 * for example after a pause, and a later entry may have disarmed the alarm.
 */
export class QuotaAlarm {
  readonly #member: QuotaPort;
  /** The state in which the quota was exceeded: a snapshot that replaces it may have skipped the disarming. */
  #exceededInState: QuotaPort["mvcc"] | undefined;

  constructor(member: QuotaPort) {
    this.#member = member;
  }

  onQuotaExceeded(): void {
    const member = this.#member;
    this.#exceededInState = member.mvcc;
    const done = (): void => {
      if (this.#exceededInState === member.mvcc) raiseNoSpace(member);
      this.#exceededInState = undefined;
    };
    // A failed read is treated like a lost proposal.
    member.readable({}).tell({ done, failed: () => this.cancelPending() });
  }

  cancelPending(): void {
    this.#exceededInState = undefined;
  }
}
