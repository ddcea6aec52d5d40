import { type Index, index, type Term } from "../../lib/base/index.js";
import { FLOOR_CONTEXT_MIN } from "./limits.js";
import type { State } from "./state.js";
import type { Floor, LogPosition, Message, Objection } from "./types.js";

/**
 * A member that lost the end of its log may have acknowledged entries that it no longer has, so its vote no longer proves that a candidate
 * has all committed entries. Its "floor" is a log position that bounds what it may have acknowledged. Until its log reaches the floor
 * again, it attaches an objection to its vote for any candidate below the floor. (`s` is the Raft state, and
 * `onRule` only counts these cases for tests.)
 */

/** The index of a floor for which only the term is known. */
export const UNKNOWN_INDEX = index(Number.MAX_SAFE_INTEGER);

/** Compares log positions as elections do (Raft paper, section 5.4.1). */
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
  s.floorWriteDue = true;
}

/** The leader has this member's acknowledgement for `acknowledged`. If the log ends before that, entries were lost unnoticed. */
export function checkAcknowledged(s: State, acknowledged: Index): void {
  if (acknowledged <= s.log.last || s.installing !== null || s.faults.revealedLossIgnored === true) return;
  if (s.floor?.isProven === true && reaches(s.floor, { term: s.term, index: acknowledged })) return;
  s.config.onRule?.("lossRevealed");
  s.floor = raiseFloor(s.floor, { term: s.term, index: UNKNOWN_INDEX, isProven: true });
  s.floorWriteDue = true;
}

/**
 * No entry of the current term reaches a floor without an index, so request the end of the leader's log: this member acknowledged nothing
 * beyond it. The request is a read with a random context, so that a response to an earlier process cannot be mistaken for its response.
 */
export function requestFloorIndex(s: State): void {
  if (s.floor?.index !== UNKNOWN_INDEX || s.floor.term !== s.term || s.now < s.floorRequest.notBefore) return;
  const context = s.floorRequest.context || FLOOR_CONTEXT_MIN + s.config.random.below(2 ** 32);
  s.floorRequest = { context, notBefore: s.now + s.config.heartbeatTicks };
  s.out.send({ kind: "readIndex", from: s.id, to: s.leader, term: s.term, context });
}

/** The lowered floor is not stored: after a restart the leader is asked again. A leader of an earlier release only reports its commit index. */
export function onFloorIndexResponse(s: State, m: Extract<Message, { kind: "readIndexAnswer" }>): void {
  if (s.floor?.index !== UNKNOWN_INDEX || s.floor.term !== s.term) return;
  s.config.onRule?.("floorLowered");
  s.floor = { ...s.floor, index: m.lastIndex ?? m.index };
  s.floorRequest = { context: 0, notBefore: 0 };
}
