import { NO_MEMBER } from "../../../lib/base/index.ts";
import type { RaftStatus } from "../../raft/types.ts";
import type { MemberCounters } from "./counters.ts";

/** Leader, term and role as raft last reported them, and since when. */
export class Leadership {
  readonly #counters: MemberCounters;
  readonly #observers = new Set<(status: RaftStatus) => void>();
  #status: RaftStatus;
  #leaderlessSinceMs: number;
  #roleSinceMs = 0;
  /** This member was asked to hand over, and its role has not changed since. */
  isTransferring = false;

  constructor(status: RaftStatus, options: { readonly nowMs: number; readonly counters: MemberCounters }) {
    this.#status = status;
    this.#leaderlessSinceMs = options.nowMs;
    this.#counters = options.counters;
  }

  get status(): RaftStatus {
    return this.#status;
  }
  get isLeader(): boolean {
    return this.#status.role === "leader";
  }
  get isLeaderKnown(): boolean {
    return this.#status.leader !== NO_MEMBER;
  }
  get roleSinceMs(): number {
    return this.#roleSinceMs;
  }
  /** For how long no leader has been known; 0 while one is. */
  leaderlessMs(nowMs: number): number {
    return this.isLeaderKnown ? 0 : nowMs - this.#leaderlessSinceMs;
  }

  /** Takes the new status over. `roleChanged` runs before the observers. */
  update(status: RaftStatus, nowMs: number, roleChanged: (isLeader: boolean) => void): void {
    const { leader, role } = this.#status;
    this.#status = status;
    if (leader !== status.leader) this.#leaderChanged(nowMs);
    if (role !== status.role) {
      this.isTransferring = false;
      this.#roleSinceMs = nowMs;
      if (role === "leader" || this.isLeader) roleChanged(this.isLeader);
    }
    for (const run of [...this.#observers]) run(status);
  }
  #leaderChanged(nowMs: number): void {
    if (this.isLeaderKnown) this.#counters.leaderChanges++;
    else this.#leaderlessSinceMs = nowMs;
  }

  observe(run: (status: RaftStatus) => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }
}
