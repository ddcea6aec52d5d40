import type { MemberId } from "../../lib/base/index.ts";

// The core reports its decisions as data, so that a host can log them and explain an election. An ordinary write causes none.

/** The reason why a follower no longer has a leader. */
export type LeaderLossReason =
  /** Nothing arrived for an election timeout. */
  | "timeout"
  | "connectionClosed"
  /** The leader has been silent for unusually long, but for less than an election timeout. */
  | "suspected"
  /** The leader announced that it reaches no majority. */
  | "leaderSteppedDown"
  | "newerTerm";

export type VoteRefusalReason =
  /** The candidate's last entry is of an older term than the voter's. */
  | "olderLog"
  /** Both logs end in the same term, and the candidate's has fewer entries. */
  | "shorterLog"
  | "alreadyVoted"
  | "hasLeader"
  /** The voter is already in a later term than the one that the candidate requests. */
  | "staleTerm"
  /** With lease reads, a restarted member does not know which lease it has granted. */
  | "justStarted";

export type StepDownReason = "noMajority" | "newerTerm" | "removed" | "stateLost";

/** `term` is the member's term after the decision. For a campaign or a vote it is the term that the candidate wants to lead, and for a change of members that of its entry. */
export type Decision<Member = MemberId> = { readonly term: number } & (
  | { readonly kind: "leaderLost"; readonly leader: Member; readonly reason: LeaderLossReason }
  | {
      readonly kind: "campaign";
      readonly preVote: boolean;
      /** The former leader has requested this election. */
      readonly isTransfer: boolean;
      readonly lastTerm: number;
      readonly lastIndex: number;
    }
  /** A vote with an objection counts only if all members give theirs, because this one may have lost entries that the candidate lacks. */
  | { readonly kind: "voteGranted"; readonly preVote: boolean; readonly candidate: Member; readonly hasObjection: boolean }
  /** `other` is the member that has this one's vote, or its leader. */
  | {
      readonly kind: "voteRefused";
      readonly preVote: boolean;
      readonly candidate: Member;
      readonly reason: VoteRefusalReason;
      readonly other?: Member;
    }
  /** `voters` are those whose votes had arrived when the election was decided, including the winner. */
  | { readonly kind: "won"; readonly voters: readonly Member[] }
  /** A leader reports this about itself too. */
  | { readonly kind: "leaderKnown"; readonly leader: Member }
  | { readonly kind: "steppedDown"; readonly reason: StepDownReason }
  | { readonly kind: "transferBegan" | "transferAbandoned"; readonly peer: Member }
  /**
   * The member dropped the end of its log, whose last entry was of `lastTerm`. If a snapshot replaced these entries, it may contain some
   * of them. Otherwise the leader's log has other entries in their place.
   */
  | {
      readonly kind: "discarded";
      readonly firstIndex: number;
      readonly lastIndex: number;
      readonly lastTerm: number;
      readonly bySnapshot: boolean;
    }
  | { readonly kind: "snapshotSent" | "snapshotFailed"; readonly peer: Member }
  | { readonly kind: "snapshotInstalled"; readonly lastIndex: number }
  | { readonly kind: "membersChanged"; readonly change: "addVoter" | "addLearner" | "promote" | "remove"; readonly peer: Member }
);
