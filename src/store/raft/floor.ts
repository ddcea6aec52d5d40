import { type Index, index, type Term } from "../../lib/base/index.ts";
import { FLOOR_CONTEXT_MIN } from "./limits.ts";
import type { State } from "./state.ts";
import type { Floor, LogPosition, Message, Objection } from "./types.ts";

// This extension of Raft keeps elections safe after a member has lost the tail of its log.
//
// Suppose that A and B have committed entry 10 while C is still at entry 8, and that B's disk then loses entries 9 and 10. In plain Raft,
// B would vote for C, and the committed entries would be gone.
//
// B therefore records a floor: a log position at or beyond everything that B may have acknowledged. If a candidate's log ends below the
// floor, B adds an objection to its vote. A vote with an objection counts only in a unanimous election (see `tallyVotes`). So C would
// also need the vote of A, which still has entry 10 and refuses.
//
// A floor goes through these stages:
// 1. The member detects a loss and sets the floor. `floor.isProven` is false if the missing bytes may be just a torn write, which the
//    member never acknowledged.
// 2. If the member knows only the floor's term, it asks the leader for the index.
// 3. Replication refills the log up to the floor, and the member clears the floor.
//
// Two hooks exist only for tests: `state.config.onRule` counts the branches taken, and `state.faults` enables deliberate bugs.

/** The index of a floor for which only the term is known. It is higher than any real index, so only a later term reaches such a floor. */
export const UNKNOWN_INDEX = index(Number.MAX_SAFE_INTEGER);

/** Whether `log` is at or beyond `floor`, comparing term and then index as elections do (Raft paper, section 5.4.1). */
export const reaches = (log: LogPosition, floor: LogPosition): boolean =>
  log.term === floor.term ? log.index >= floor.index : log.term > floor.term;

/** Combines the existing floor with the floor that results from a new data loss, by keeping the higher position. */
export function raiseFloor(existing: Floor | undefined, loss: Floor): Floor {
  if (existing === undefined) return loss;
  return { ...(reaches(loss, existing) ? loss : existing), isProven: existing.isProven || loss.isProven };
}

/**
 * Returns this member's objection to a candidate whose log ends at `candidate`, or undefined for an ordinary vote. The objection is
 * "loss" if this member's data loss is proven, and "doubt" otherwise.
 */
export function floorObjection(
  state: State,
  candidate: LogPosition & { readonly hasWholeTerm?: boolean | undefined },
): Objection | undefined {
  if (state.floor === undefined || reaches(candidate, state.floor)) return undefined;
  // A candidate "has the whole term" if it was the leader of that term and still has every entry that it created. This member cannot
  // have acknowledged more in that term than the term's leader created, so the candidate lacks nothing.
  if (candidate.hasWholeTerm === true && candidate.term === state.floor.term) {
    state.config.onRule?.("formerLeaderTrusted");
    return undefined;
  }
  state.config.onRule?.(state.floor.isProven ? "objectionAfterLoss" : "objectionInDoubt");
  return state.floor.isProven ? "loss" : "doubt";
}

/**
 * Computes the flag `hasWholeTerm` for this member's own vote requests. It is true if the member has no floor, and its log still ends
 * where it did when the member stepped down as leader (`ledUpTo`).
 */
export function hasWholeTerm({ logEndAtStepDown: ledUpTo, log, floor, faults }: State): boolean {
  if (faults.anyCandidateHasWholeTerm === true) return true;
  return floor === undefined && ledUpTo?.term === log.lastTerm && ledUpTo.index === log.last;
}

/**
 * Removes the floor once the persisted part of the log has reached it. Entries that are not durable yet do not count, because a crash
 * would lose them again. This runs at the end of each Raft step, but does nothing while a snapshot is being installed.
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
 * Detects silent data loss. `acknowledged` is the leader's match index for this member. If the log ends before that index,
 * this member has lost entries that it acknowledged, so it raises its floor.
 */
export function checkAcknowledged(state: State, acknowledged: Index): void {
  if (acknowledged <= state.log.last || state.installing !== null || state.faults.revealedLossIgnored === true) return;
  // There is nothing to add if a proven floor is already at or beyond the acknowledged entry.
  if (state.floor?.isProven === true && reaches(state.floor, { term: state.term, index: acknowledged })) return;
  state.config.onRule?.("lossRevealed");
  // The member may have acknowledged more than the leader knows, because an acknowledgement may still be in flight. So the floor's index
  // is unknown until `requestFloorIndex` has obtained a safe one.
  state.floor = raiseFloor(state.floor, { term: state.term, index: UNKNOWN_INDEX, isProven: true });
  state.floorWriteDue = true;
}

/**
 * Asks the leader for its last index, to replace UNKNOWN_INDEX in the floor. Otherwise the floor would remain until the next term.
 * The leader's last index is a safe floor, because this member cannot have acknowledged anything beyond it.
 *
 * The request is a ReadIndex message, and is repeated at most once per heartbeat interval. Its context (request ID) is random, so that
 * the response to a request from before a restart is ignored.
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
 * Lowers the floor to the leader's last index. The lower floor is not persisted, so after a restart the leader is asked again.
 * The leader's commit index would not do, because this member's acknowledgement of a later entry may still be counted.
 */
export function onFloorIndexResponse(state: State, message: Extract<Message, { kind: "readIndexAnswer" }>): void {
  if (state.floor?.index !== UNKNOWN_INDEX || state.floor.term !== state.term) return;
  // Only the response to an ordinary read lacks the index.
  if (message.lastIndex === undefined) return;
  state.config.onRule?.("floorLowered");
  state.floor = { ...state.floor, index: message.lastIndex };
  state.floorRequest = { context: 0, notBefore: 0 };
}
