import { check, type Index, index, type MemberId, type Term } from "../../lib/base/index.ts";
import { onRejected, onUnreachable, type Peer, probeFrom, replicateFrom } from "./progress.ts";
import { reachedByMajority } from "./quorum.ts";
import { confirmRounds, unparkReads } from "./reads.ts";
import type { Leading, State } from "./state.ts";
import type { Message } from "./types.ts";

/** The leader's side of paper 5.3: sending appends, handling the answers, advancing the commit index. */

function send(s: State, leading: Leading, message: Message): void {
  if (leading.termDurable) s.out.send(message);
  else s.out.sendAfterPersist(message);
}

/**
 * Sends each follower what its window allows. Called once at the end of a step, so that a batch of proposals becomes one append per peer.
 */
export function sendAppends(s: State, leading: Leading): void {
  for (const peer of leading.peers.values()) {
    const { progress } = peer;
    if (progress.kind === "probe" && !progress.sent) {
      if (sendProbe(s, leading, peer, progress.next)) progress.sent = true;
    } else if (progress.kind === "replicate") stream(s, leading, peer);
  }
}

/** A probe is repeated with each heartbeat until there is a response. Only the first carries entries, because it may still be in flight. */
function sendProbe(s: State, leading: Leading, peer: Peer, next: Index): boolean {
  const isRepeated = peer.askAgain;
  peer.askAgain = false;
  return isRepeated ? sendAppend(s, leading, peer, { next, last: index(next - 1) }) : sendEntries(s, leading, peer, next) !== undefined;
}

function stream(s: State, leading: Leading, peer: Peer): void {
  const { progress } = peer;
  if (progress.kind !== "replicate") return;
  const { last } = s.log;
  let asks = peer.askAgain;
  // The commit index moved and no entry is left to carry it. Without an empty append, followers would apply only at the next proposal.
  if (peer.toldCommit < s.log.committed && peer.toldCommit < progress.next - 1) asks = true;
  while (progress.next <= last && !progress.window.isFull(s.config.limits, peer.pace)) {
    const sent = sendEntries(s, leading, peer, progress.next);
    if (!sent) return;
    progress.window.add(sent.last, sent.bytes, s.now);
    progress.next = index(sent.last + 1);
    asks = false;
  }
  peer.askAgain = false;
  if (asks) sendEmpty(s, leading, peer, progress.next);
}

/** Sends one append, as full as the limit allows; returns undefined when the follower needs a snapshot instead. */
function sendEntries(s: State, leading: Leading, peer: Peer, next: Index): { readonly last: Index; readonly bytes: number } | undefined {
  const { log } = s;
  if (next <= log.base) {
    needSnapshot(s, peer);
    return undefined;
  }
  const bytesMax = Math.min(s.config.limits.appendBytesMax, peer.pace.messageBytes);
  const last = next <= log.last ? log.reach(next, log.last, bytesMax) : index(next - 1);
  if (!sendAppend(s, leading, peer, { next, last })) return undefined;
  return { last, bytes: last < next ? 0 : log.bytes(next, last) };
}

/** Sends entries [next, last], which may be none. Returns false when the entry before them is compacted. */
function sendAppend(s: State, leading: Leading, peer: Peer, { next, last }: { readonly next: Index; readonly last: Index }): boolean {
  const { log } = s;
  const prevIndex = index(next - 1);
  const prevTerm = log.termAt(prevIndex);
  if (prevTerm === undefined) {
    needSnapshot(s, peer);
    return false;
  }
  const entries = log.range(next, last);
  send(s, leading, { kind: "append", from: s.id, to: peer.id, term: s.term, prevIndex, prevTerm, commit: log.committed, entries });
  peer.toldCommit = index(Math.max(peer.toldCommit, Math.min(log.committed, last)));
  return true;
}

/** Sends an append without entries, which checks the follower's position and carries the commit index, even if the window is full. */
function sendEmpty(s: State, leading: Leading, peer: Peer, next: Index): void {
  sendAppend(s, leading, peer, { next, last: index(next - 1) });
}

export const recentlyHeard = (s: State, peer: Peer): boolean => s.now - peer.heardAt < s.config.electionTicks;

/** Asks for a snapshot only if the follower answers: a dead one would be sent snapshot after snapshot. */
function needSnapshot(s: State, peer: Peer): void {
  if (!recentlyHeard(s, peer)) return;
  peer.progress = { kind: "snapshot", match: peer.progress.match, pending: s.log.base };
  s.out.sendSnapshot(peer.id);
}

/** Sends timed heartbeats to all peers, and those of a read round to voters only. An answer confirms this round and all earlier ones. */
export function sendHeartbeats(s: State, leading: Leading, options: { readonly timed: boolean }): void {
  for (const peer of leading.peers.values()) {
    if (!options.timed && !s.membership.voters.includes(peer.id)) continue;
    if (options.timed) peer.nudge = true;
    // Never beyond what the peer has acknowledged: entries after that may differ from ours.
    const commit = index(Math.min(peer.progress.match, s.log.committed));
    if (leading.leaving > 0 && commit >= leading.leaving && peer.toldInRound === 0) peer.toldInRound = s.round;
    const heartbeat = { kind: "heartbeat", from: s.id, to: peer.id, term: s.term, commit, round: s.round } as const;
    send(s, leading, peer.retracted > peer.progress.match ? { ...heartbeat, acknowledged: peer.retracted } : heartbeat);
  }
}

export function onAppendAccepted(s: State, leading: Leading, peer: Peer, match: Index): void {
  // We never sent such an entry.
  if (match > s.log.last) return;
  peer.heardAt = s.now;
  const { progress } = peer;
  const advanced = match > progress.match;
  switch (progress.kind) {
    case "probe":
      if (match >= progress.match) peer.progress = replicateFrom(match);
      break;
    case "replicate": {
      const acknowledged = progress.window.freeTo(match);
      if (acknowledged !== undefined) peer.pace.acknowledged(acknowledged, s.now);
      if (!advanced) return;
      progress.match = match;
      if (progress.next <= match) progress.next = index(match + 1);
      break;
    }
    case "snapshot":
      if (!advanced) return;
      if (s.log.termAt(match) !== undefined) peer.progress = replicateFrom(match);
      else progress.match = match;
  }
  if (match > s.log.committed) advanceCommit(s, leading);
  tryHandOver(s, leading);
}

export function onAppendRejected(
  s: State,
  leading: Leading,
  peer: Peer,
  message: { readonly rejected: Index; readonly hintIndex: Index; readonly hintTerm: Term },
): void {
  if (message.hintIndex > message.rejected) return;
  peer.heardAt = s.now;
  // The follower skipped its entries whose term is newer than ours at that index; skip our entries whose term is newer than the hint's.
  const retryFrom = s.log.lastAtOrBelowTerm(message.hintIndex, message.hintTerm);
  const progress = onRejected(peer.progress, message.rejected, retryFrom);
  if (progress === "stale") return;
  if (progress.match < peer.progress.match) {
    // The follower may not know that it lost entries, and must not vote as if it had them. The heartbeat notifies it.
    peer.retracted = index(Math.max(peer.retracted, peer.progress.match));
    leading.heartbeatDue = true;
  }
  peer.progress = progress;
  peer.toldCommit = index(Math.min(peer.toldCommit, progress.match));
}

export function onHeartbeatAnswer(s: State, leading: Leading, peer: Peer, round: number): void {
  if (round > s.round) return;
  peer.heardAt = s.now;
  nudge(s, peer);
  if (round <= peer.round) return;
  peer.round = round;
  confirmRounds(s, leading);
}

/** The peer is alive but not known to be up to date: the last append or its answer may be lost, so send one more. */
function nudge(s: State, peer: Peer): void {
  const { progress } = peer;
  if (!peer.nudge) return;
  peer.nudge = false;
  if (progress.kind === "probe") {
    peer.askAgain = progress.sent;
    progress.sent = false;
  }
  if (progress.kind === "replicate" && progress.match < s.log.last) peer.askAgain = true;
}

export function onPeerUnreachable(peer: Peer): void {
  peer.progress = onUnreachable(peer.progress);
}

export function onSnapshotSent(s: State, peer: Peer, outcome: "received" | "failed"): void {
  const { progress } = peer;
  s.out.report({ kind: outcome === "received" ? "snapshotSent" : "snapshotFailed", term: s.term, peer: peer.id });
  if (progress.kind !== "snapshot") return;
  const { match, pending } = progress;
  if (outcome === "received") peer.progress = probeFrom(match, index(pending + 1));
  // Do not retry at once: wait until the peer answers a heartbeat.
  else peer.progress = { kind: "probe", match, next: index(match + 1), sent: true };
}

/** The leader's own entries count once they are durable, not when they are appended. */
function matchOf(s: State, leading: Leading, id: MemberId): number {
  return id === s.id ? s.log.persisted : (leading.peers.get(id)?.progress.match ?? 0);
}

/**
 * Only an entry of the leader's own term is committed by counting replicas, and it commits all earlier ones. An older entry on a majority
 * can still be replaced by a leader that does not have it (paper 5.4.2, figure 8).
 */
export function advanceCommit(s: State, leading: Leading): void {
  const { log } = s;
  const matches: number[] = [];
  for (const id of s.membership.voters) matches.push(matchOf(s, leading, id));
  const reached = index(reachedByMajority(matches));
  if (reached <= log.committed) return;
  if (log.termAt(reached) !== s.term && s.faults.commitOldTerm !== true) return;
  leading.uncommittedBytes -= log.bytes(index(log.committed + 1), reached);
  check(leading.uncommittedBytes >= 0, "committed more bytes than were proposed");
  log.commitTo(reached);
  if (reached >= leading.opened) unparkReads(leading);
}

/** Transfers leadership once the target has the whole log (thesis 3.10). */
export function tryHandOver(s: State, leading: Leading): void {
  const { transfer } = leading;
  if (transfer === null || transfer.sent) return;
  const progress = leading.peers.get(transfer.to)?.progress;
  const isSent = transfer.isEager === true && progress?.kind === "replicate" && progress.next > s.log.last;
  if (progress?.match !== s.log.last && !isSent) return;
  transfer.sent = true;
  leading.leaseVoid = true;
  sendTimeoutNow(s, transfer.to);
}

/** Returns the responsive voter with the most complete log. */
export function bestTransferee(s: State, leading: Leading): Peer | undefined {
  let heir: Peer | undefined;
  for (const id of s.membership.voters) {
    const peer = leading.peers.get(id);
    if (peer !== undefined && recentlyHeard(s, peer) && peer.progress.match > (heir?.progress.match ?? 0)) heir = peer;
  }
  return heir;
}

export function sendTimeoutNow(s: State, to: MemberId): void {
  s.out.send({ kind: "timeoutNow", from: s.id, to, term: s.term });
}
