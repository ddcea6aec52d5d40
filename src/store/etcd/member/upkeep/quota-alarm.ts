import type { LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.ts";

export interface QuotaAlarmDeps extends Pick<StatePort, "mvcc">, Pick<LeadershipPort, "id">, ProposePort, ReadPort {}

/** The member's own requests have no user and no deadline. */
const INTERNAL_CONTEXT = {};

export const hasNoSpaceAlarm = ({ mvcc, id }: Pick<QuotaAlarmDeps, "mvcc" | "id">): boolean =>
  mvcc.alarms().some(({ memberId, alarm }) => memberId === id && alarm === "nospace");

/** Proposes the alarm through Raft, so that all members start to reject writes at the same log index. */
function raiseNoSpace(member: Pick<QuotaAlarmDeps, "id" | "mvcc" | "propose">): void {
  // A lost proposal is harmless: writes that exceed the quota are still rejected when they are applied.
  if (!hasNoSpaceAlarm(member))
    member.propose({ kind: "alarm", action: "activate", memberId: member.id, alarm: "nospace" }, INTERNAL_CONTEXT).catch(() => {});
}

/**
 * Raises the NOSPACE alarm when an applied write exceeds the quota, but only after the member has caught up by means of a linearizable
 * read. Suppose that entry 10 exceeded the quota, and that the operator has since freed space and disarmed the alarm in entry 20. A lagging
 * member that applies entry 10 only now must not raise the alarm again. Catching up applies entry 20, which cancels the pending alarm.
 */
export class QuotaAlarm {
  readonly #member: QuotaAlarmDeps;
  /**
   * While an alarm is pending, this is the MVCC store in which the quota was exceeded. If the member catches up from a snapshot, it gets
   * a new store. No alarm is raised then, because the entries that the snapshot replaces may include a disarm.
   */
  #exceededInState: QuotaAlarmDeps["mvcc"] | undefined;

  constructor(member: QuotaAlarmDeps) {
    this.#member = member;
  }

  onQuotaExceeded(): void {
    const member = this.#member;
    this.#exceededInState = member.mvcc;
    const onCaughtUp = (): void => {
      if (this.#exceededInState === member.mvcc) raiseNoSpace(member);
      this.#exceededInState = undefined;
    };
    const linearizableRead = member.readable(INTERNAL_CONTEXT);
    linearizableRead.tell({ done: onCaughtUp, failed: () => this.cancelPending() });
  }

  /** Cancels an alarm that is still waiting for its read. It is also called when a disarm is applied. */
  cancelPending(): void {
    this.#exceededInState = undefined;
  }
}
