import type { LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.js";

export interface QuotaAlarmDeps extends Pick<StatePort, "mvcc">, Pick<LeadershipPort, "id">, ProposePort, ReadPort {}

export const hasNoSpaceAlarm = ({ mvcc, id }: Pick<QuotaAlarmDeps, "mvcc" | "id">): boolean =>
  mvcc.alarms().some(({ memberId, alarm }) => memberId === id && alarm === "nospace");

/** Proposes the alarm through Raft, so that all members start to reject writes at the same log index. */
function raiseNoSpace(member: Pick<QuotaAlarmDeps, "id" | "mvcc" | "propose">): void {
  // A lost proposal is harmless: writes that exceed the quota are still rejected when they are applied.
  if (!hasNoSpaceAlarm(member))
    member.propose({ kind: "alarm", action: "activate", memberId: member.id, alarm: "nospace" }, {}).catch(() => {});
}

/**
 * Raises the NOSPACE alarm when an applied write exceeds the quota. The member may be applying old entries without knowing it, for
 * example after a pause, and a later entry may have disarmed the alarm. It therefore first catches up, with a linearizable read.
 */
export class QuotaAlarm {
  readonly #member: QuotaAlarmDeps;
  /**
   * The MVCC store in which the quota was exceeded. If a snapshot replaces it, no alarm is raised, because the snapshot
   * may include a disarm.
   */
  #exceededInState: QuotaAlarmDeps["mvcc"] | undefined;

  constructor(member: QuotaAlarmDeps) {
    this.#member = member;
  }

  onQuotaExceeded(): void {
    const member = this.#member;
    this.#exceededInState = member.mvcc;
    const done = (): void => {
      if (this.#exceededInState === member.mvcc) raiseNoSpace(member);
      this.#exceededInState = undefined;
    };
    const linearizableRead = member.readable({});
    linearizableRead.tell({ done, failed: () => this.cancelPending() });
  }

  /** Cancels an alarm that is still waiting for its read. It is also called when a disarm is applied. */
  cancelPending(): void {
    this.#exceededInState = undefined;
  }
}
