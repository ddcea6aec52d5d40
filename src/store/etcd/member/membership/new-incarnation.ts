import type { MemberId } from "../../../../lib/base/index.js";
import type { Backend } from "../../../backend/types.js";
import type { Entry, HardState, LogPosition } from "../../../raft/types.js";
import { applySilently, type State } from "../applier.js";
import { checkpointMeta } from "../snapshots/checkpoints.js";

type Origin =
  /** Force: a member's own directory. The cluster keeps its ID. */
  | { readonly kind: "survivor"; readonly id: MemberId }
  /** Restore, import and recover: the state names new members under a new ID, and no alarm is theirs. */
  | { readonly kind: "restored" };

/** The data that a cluster goes on from, without the members that it had. */
export type Source = {
  readonly state: State;
  /** Logged and not applied. The lost members may have acknowledged any of it, so all of it counts. */
  readonly tail: Iterable<Entry> | AsyncIterable<Entry>;
  readonly promised: Pick<HardState, "term" | "vote">;
} & Origin;

export interface Target {
  readonly backend: Pick<Backend, "checkpoint">;
  /** Durably, in place of any log that there is. */
  readonly beginLog: (start: LogPosition, hardState: HardState) => Promise<void>;
}

/** The one way in which members change outside the log. The log begins behind that change, so that no replay can undo it. */
export async function beginIncarnation(
  source: Source,
  target: Target,
): Promise<{ readonly base: LogPosition; readonly hardState: HardState }> {
  const { state, tail, promised } = source;
  for await (const entry of tail) applySilently(state, [entry]);
  if (source.kind === "survivor") state.members.keepOnly(source.id);
  else for (const { memberId, alarm } of state.mvcc.alarms()) state.mvcc.apply({ kind: "alarm", action: "deactivate", memberId, alarm });
  await target.backend.checkpoint(checkpointMeta(state));
  const base = { index: state.appliedIndex, term: state.appliedTerm };
  const hardState = { term: promised.term, vote: promised.vote, commit: base.index };
  await target.beginLog(base, hardState);
  return { base, hardState };
}
