import { type Index, index, type Term } from "../../lib/base/index.js";
import { FLOOR_CONTEXT_MIN } from "./limits.js";
import type { State } from "./state.js";
import type { Floor, LogPosition, Message, Objection } from "./types.js";

/**
 * A member that lost the tail of its log may have acknowledged entries that it no longer has. Its vote then no longer
 * proves that a candidate has all committed entries. To stay safe, it records a floor: an upper bound on the log
 * position that it may have acknowledged. Until its own log reaches the floor again, it attaches an objection to its
 * vote for any candidate whose log ends below the floor. The `onRule` hook only counts these cases for tests.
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

/** Returns this member's objection to a candidate whose log ends at `candidate`, or undefined if it has none. */
export function floorObjection(s: State, candidate: LogPosition & { readonly hasWholeTerm?: boolean | undefined }): Objection | undefined {
  if (s.floor === undefined || reaches(candidate, s.floor)) return undefined;
  // A candidate that was the leader of the floor's term created all entries of that term, so it cannot be missing any.
  if (candidate.hasWholeTerm === true && candidate.term === s.floor.term) {
    s.config.onRule?.("formerLeaderTrusted");
    return undefined;
  }
  s.config.onRule?.(s.floor.isProven ? "objectionAfterLoss" : "objectionInDoubt");
  return s.floor.isProven ? "loss" : "doubt";
}

/** True if this process led the last term of its log, and the log still ends where it did then. */
export function hasWholeTerm({ ledUpTo, log, floor, faults }: State): boolean {
  if (faults.anyCandidateHasWholeTerm === true) return true;
  return floor === undefined && ledUpTo?.term === log.lastTerm && ledUpTo.index === log.last;
}

/** Runs at the end of each step. Entries that are not durable yet do not count: a crash would lose them again. */
export function clearReachedFloor(s: State): void {
  if (s.floor === undefined || s.installing !== null) return;
  const { persisted } = s.log;
  if (!reaches({ index: persisted, term: s.log.termAt(persisted) as Term }, s.floor)) return;
  s.config.onRule?.("floorReached");
  s.floor = undefined;
  // Request that the change be persisted.
  s.floorWriteDue = true;
}

/**
 * Detects silent data loss. `acknowledged` is the index that the leader has on record for this member, so the log must
 * not end before it.
 */
export function checkAcknowledged(s: State, acknowledged: Index): void {
  if (acknowledged <= s.log.last || s.installing !== null || s.faults.revealedLossIgnored === true) return;
  if (s.floor?.isProven === true && reaches(s.floor, { term: s.term, index: acknowledged })) return;
  s.config.onRule?.("lossRevealed");
  s.floor = raiseFloor(s.floor, { term: s.term, index: UNKNOWN_INDEX, isProven: true });
  s.floorWriteDue = true;
}

/**
 * Asks the leader for its last index if the floor's index is unknown. Otherwise no entry of the current term could
 * reach the floor. This member cannot have acknowledged anything beyond that index. The request is a ReadIndex with a
 * random context, so that a response from before a restart is not mistaken for the answer.
 */
export function requestFloorIndex(s: State): void {
  if (s.floor?.index !== UNKNOWN_INDEX || s.floor.term !== s.term || s.now < s.floorRequest.notBefore) return;
  const context = s.floorRequest.context || FLOOR_CONTEXT_MIN + s.config.random.below(2 ** 32);
  s.floorRequest = { context, notBefore: s.now + s.config.heartbeatTicks };
  s.out.send({ kind: "readIndex", from: s.id, to: s.leader, term: s.term, context });
}

/**
 * Lowers the floor to the leader's last index. That is not persisted: after a restart the leader is asked again.
 * Leaders on older versions report only their commit index.
 */
export function onFloorIndexResponse(s: State, m: Extract<Message, { kind: "readIndexAnswer" }>): void {
  if (s.floor?.index !== UNKNOWN_INDEX || s.floor.term !== s.term) return;
  s.config.onRule?.("floorLowered");
  s.floor = { ...s.floor, index: m.lastIndex ?? m.index };
  s.floorRequest = { context: 0, notBefore: 0 };
}
