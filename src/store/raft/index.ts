import { createCore } from "./core.ts";
import type { Raft, RaftConfig, RaftStart } from "./types.ts";

export type { Decision, LeaderLossReason, StepDownReason, VoteRefusalReason } from "./decisions.ts";
export { raiseFloor, reaches, UNKNOWN_INDEX } from "./floor.ts";
export { DEFAULT_RAFT_LIMITS } from "./limits.ts";
export { type Ballot, decideElection } from "./quorum.ts";
export type {
  Effects,
  Electorate,
  Entry,
  EntryKind,
  Floor,
  HardState,
  LogPosition,
  Membership,
  MembershipChange,
  Message,
  Objection,
  Progress,
  Proposal,
  ProposalRefusal,
  Raft,
  RaftConfig,
  RaftEvent,
  RaftLimits,
  RaftStart,
  RaftStatus,
  Role,
  SnapshotMeta,
} from "./types.ts";
export { ROLES } from "./types.ts";

/** Creates one member's Raft state machine. The manual is in core.ts. */
export const createRaft = (config: RaftConfig, start: RaftStart): Required<Raft> => createCore(config, start, {});
export { QUEUEING_SHARE } from "./limits.ts";
export { Pace } from "./pace.ts";
