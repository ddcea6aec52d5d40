import { type Index, index, type Term } from "../../lib/base/index.js";
import { FLOOR_CONTEXT_MIN } from "./limits.js";
import type { State } from "./state.js";
import type { Floor, LogPosition, Message, Objection } from "./types.js";

/**
 * A member that lost the tail of its log may have acknowledged entries that it no longer has. Its vote then no longer
 * proves that a candidate has all committed entries. To stay safe, it records a floor: an upper bound on the log
 * position that it may have acknowledged. Until its own log reaches the floor again, it attaches an objection to its
 * vote for any candidate whose log ends below the floor. Such a vote does not count toward a majority. It helps the
 * candidate only if all voters grant their votes (see `tallyVotes`).
 *
 * The `onRule` hook only counts these cases for tests.
 */

/** The index of a floor for which only the term is known. */
export const UNKNOWN_INDEX = index(Number.MAX_SAFE_INTEGER);

/** Whether `log` is at or beyond `floor`, comparing term and then index as elections do (Raft paper, section 5.4.1). */
export const reaches = (log: LogPosition, floor: LogPosition): boolean =>
  log.term === floor.term ? log.index >= floor.index : log.term > floor.term;

/** Returns the floor after another loss. A floor never decreases. */
export function raiseFloor(existing: Floor | undefined, loss: Floor): Floor {
  if (existing === undefined) return loss;
  return { ...(reaches(loss, existing) ? loss : existing), isProven: existing.isProven || loss.isProven };
}

/**
 * Returns this member's objection to a candidate whose log ends at `candidate`, or undefined if it has none. It is "loss"
 * if entries were certainly lost (`isProven`), and "doubt" if the missing bytes may be a torn, unacknowledged write.
 */
export function floorObjection(
  state: State,
  candidate: LogPosition & { readonly hasWholeTerm?: boolean | undefined },
): Objection | undefined {
  if (state.floor === undefined || reaches(candidate, state.floor)) return undefined;
  // A candidate that was the leader of the floor's term created all entries of that term, so it cannot be missing any.
  if (candidate.hasWholeTerm === true && candidate.term === state.floor.term) {
    state.config.onRule?.("formerLeaderTrusted");
    return undefined;
  }
  state.config.onRule?.(state.floor.isProven ? "objectionAfterLoss" : "objectionInDoubt");
  return state.floor.isProven ? "loss" : "doubt";
}

/**
 * Whether this member is certain to have every entry of its log's last term. That is the case if this process was the leader of
 * that term, and the log still ends where it did then (`ledUpTo`).
 */
export function hasWholeTerm({ ledUpTo, log, floor, faults }: State): boolean {
  // `faults` are deliberate bugs that only tests switch on.
  if (faults.anyCandidateHasWholeTerm === true) return true;
  return floor === undefined && ledUpTo?.term === log.lastTerm && ledUpTo.index === log.last;
}

/**
 * Runs at the end of each Raft step, but does nothing while a snapshot is being installed. Entries that are not durable
 * yet do not count: a crash would lose them again.
 */
export function clearReachedFloor(state: State): void {
  if (state.floor === undefined || state.installing !== null) return;
  const { persisted } = state.log;
  if (!reaches({ index: persisted, term: state.log.termAt(persisted) as Term }, state.floor)) return;
  state.config.onRule?.("floorReached");
  state.floor = undefined;
  // Request that the change be persisted.
  state.floorWriteDue = true;
}

/**
 * Detects silent data loss. `acknowledged` is the index that the leader has on record for this member, so the log must
 * not end before it.
 */
export function checkAcknowledged(state: State, acknowledged: Index): void {
  if (acknowledged <= state.log.last || state.installing !== null || state.faults.revealedLossIgnored === true) return;
  if (state.floor?.isProven === true && reaches(state.floor, { term: state.term, index: acknowledged })) return;
  state.config.onRule?.("lossRevealed");
  state.floor = raiseFloor(state.floor, { term: state.term, index: UNKNOWN_INDEX, isProven: true });
  state.floorWriteDue = true;
}

/**
 * While the floor's index is unknown, no entry of the current term can reach it. This therefore asks the leader for its
 * last index, beyond which this member cannot have acknowledged anything. The request is a ReadIndex with a random
 * context, so that a response from before a restart is not mistaken for the answer.
 */
export function requestFloorIndex(state: State): void {
  if (state.floor?.index !== UNKNOWN_INDEX || state.floor.term !== state.term || state.now < state.floorRequest.notBefore) return;
  // A retry reuses the context of the pending request, which is 0 if there is none. Contexts below FLOOR_CONTEXT_MIN belong to
  // ordinary reads.
  const context = state.floorRequest.context || FLOOR_CONTEXT_MIN + state.config.random.below(2 ** 32);
  state.floorRequest = { context, notBefore: state.now + state.config.heartbeatTicks };
  state.out.send({ kind: "readIndex", from: state.id, to: state.leader, term: state.term, context });
}

/**
 * Lowers the floor to the leader's last index. That is not persisted: after a restart the leader is asked again.
 * Leaders on older versions report only their commit index.
 */
export function onFloorIndexResponse(state: State, message: Extract<Message, { kind: "readIndexAnswer" }>): void {
  if (state.floor?.index !== UNKNOWN_INDEX || state.floor.term !== state.term) return;
  state.config.onRule?.("floorLowered");
  state.floor = { ...state.floor, index: message.lastIndex ?? message.index };
  state.floorRequest = { context: 0, notBefore: 0 };
}
