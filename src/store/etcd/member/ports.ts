import type { MemberId } from "../../../lib/base/index.ts";
import type { Mvcc } from "../../mvcc/types.ts";
import type { RaftStatus } from "../../raft/types.ts";
import type { CallContext, Later, ResponseHeader } from "../api/index.ts";
import type { Applied, State } from "./applier.ts";
import type { LogCommand } from "./commands.ts";

/* What one part of a member needs of the member is an interface beside that part, put together from these. */

export interface ClockPort {
  /** The monotonic clock. */
  nowMs(): number;
}

export interface HeaderPort {
  /** What an answer says of the store. The same object while it says the same: ten thousand watchers are told of one revision. */
  header(): ResponseHeader;
}

export interface StatePort {
  readonly state: State;
  readonly mvcc: Mvcc;
}

export interface LeadershipPort {
  readonly id: MemberId;
  readonly status: RaftStatus;
  readonly isLeader: boolean;
}

export interface ReadPort {
  /** Resolves when a read here is linearizable. */
  readable(context: CallContext): Later<void>;
}

export interface ProposePort {
  /** Proposes a command and resolves with the outcome of applying it. A proposal that is certainly in no log is proposed again. */
  propose(command: LogCommand, context: CallContext): Later<Applied>;
}

export interface DecidePort {
  /** Proposes what a leader alone may decide, such as that a lease is over: a leader that was replaced (it hung, and does not know it yet)
   *  must not have its decision carried out by its successor, which renewed the lease. */
  proposeAsLeader(command: LogCommand): Promise<Applied>;
}
