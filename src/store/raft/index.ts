import { createCore } from "./core.js";
import type { Raft, RaftConfig, RaftStart } from "./types.js";

export { raiseFloor, reaches, UNKNOWN_INDEX } from "./floor.js";
export { DEFAULT_RAFT_LIMITS } from "./limits.js";
export { type Ballot, decideElection } from "./quorum.js";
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
} from "./types.js";
export { ROLES } from "./types.js";

/** Creates one member's Raft state machine. The manual is in core.ts. */
export const createRaft = (config: RaftConfig, start: RaftStart): Required<Raft> => createCore(config, start, {});
export { QUEUEING_SHARE } from "./limits.js";
export { Pace } from "./pace.js";
