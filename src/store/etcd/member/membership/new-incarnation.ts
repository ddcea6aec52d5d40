import type { Backend } from "../../../backend/types.ts";
import type { Entry, HardState, LogPosition } from "../../../raft/types.ts";
import type { Member } from "../../api/index.ts";
import { applyEntriesOffline, type State } from "../applier.ts";
import { checkpointMeta } from "../snapshots/checkpoints.ts";

// After --force-new-cluster or a restore, a cluster continues with the same data but different members. This is called a new
// incarnation of the cluster.

type IncarnationOrigin =
  /** --force-new-cluster was used on this surviving member, which becomes the only member. The cluster keeps its ID. */
  | { readonly kind: "survivor"; readonly member: Member }
  /** A restore, import or recovery. The state lists new members under a new cluster ID, and existing alarms do not apply to them. */
  | { readonly kind: "restored" };

/** The data from which a cluster continues without its former members. */
export type IncarnationSource = {
  readonly state: State;
  /** Entries that are logged but not applied. The lost members may have acknowledged any of them, so all are kept. */
  readonly unappliedEntries: Iterable<Entry> | AsyncIterable<Entry>;
  readonly termAndVote: Pick<HardState, "term" | "vote">;
} & IncarnationOrigin;

export interface IncarnationTarget {
  readonly backend: Pick<Backend, "checkpoint">;
  /** Durably starts a new log, replacing any existing one. */
  readonly beginLog: (start: LogPosition, hardState: HardState) => Promise<void>;
}

/**
 * Applies the remaining entries, saves the state with its new members as a checkpoint, and starts an empty Raft log. This is the only
 * membership change that bypasses the log. The old log must go, because replaying its entries could bring the former members back.
 *
 * In the result, `base` is the position of the last applied entry, after which the new log starts.
 */
export async function beginIncarnation(
  source: IncarnationSource,
  target: IncarnationTarget,
): Promise<{ readonly base: LogPosition; readonly hardState: HardState }> {
  const { state, unappliedEntries, termAndVote } = source;
  for await (const entry of unappliedEntries) applyEntriesOffline(state, [entry]);
  if (source.kind === "survivor") {
    state.members.readmit(source.member);
    state.members.keepOnly(source.member.id);
  } else {
    for (const { memberId, alarm } of state.mvcc.alarms()) state.mvcc.apply({ kind: "alarm", action: "deactivate", memberId, alarm });
  }
  await target.backend.checkpoint(checkpointMeta(state));
  const base = { index: state.appliedIndex, term: state.appliedTerm };
  const hardState = { term: termAndVote.term, vote: termAndVote.vote, commit: base.index };
  await target.beginLog(base, hardState);
  return { base, hardState };
}
