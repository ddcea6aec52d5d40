import { check, type Index, index, NO_MEMBER, type Term } from "../../lib/base/index.ts";
import { checkAcknowledged, requestFloorIndex } from "./floor.ts";
import { INDEX_MAX, TERM_MAX } from "./limits.ts";
import { requestSnapshot, wantsSnapshot } from "./lost-state.ts";
import { becomeFollower, follow } from "./roles.ts";
import type { State } from "./state.ts";
import type { Entry, Message, SnapshotMeta } from "./types.ts";

/** The follower's side of paper 5.3 and 7. Messages are input: a leader's message that contradicts our committed entries changes nothing,
 * and is reported. */

type Append = Extract<Message, { kind: "append" }>;
type Heartbeat = Extract<Message, { kind: "heartbeat" }>;
type SnapshotMessage = Extract<Message, { kind: "snapshot" }>;

export function onAppend(s: State, m: Append): void {
  if (!isWellFormed(m) || !follow(s, m.from)) return;
  // A snapshot is about to replace the log; the leader will send the append again.
  if (s.installing !== null) return;
  if (wantsSnapshot(s, m.commit)) return requestSnapshot(s, m.prevIndex);
  const { log } = s;
  if (m.prevIndex < log.base) return onAppendBelowBase(s, m);
  const prevTerm = log.termAt(m.prevIndex);
  if (prevTerm === m.prevTerm) return take(s, m, m.entries);
  if (m.prevIndex > log.committed) reject(s, m);
  else s.out.contradicted = m.prevIndex;
}

function isWellFormed(m: Append): boolean {
  const { entries } = m;
  let before: Term = m.prevTerm;
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i] as Entry;
    if (entry.index !== m.prevIndex + 1 + i || entry.term < before) return false;
    before = entry.term;
  }
  return before <= m.term;
}

/** The append starts before our base. Compacted entries are committed and so equal on all members: skip them. */
function onAppendBelowBase(s: State, m: Append): void {
  const { base } = s.log;
  const skipped = base - m.prevIndex;
  if (skipped > m.entries.length) return acknowledge(s, s.log.committed);
  if (m.entries[skipped - 1]?.term === s.log.termAt(base)) take(s, { ...m, prevIndex: base }, m.entries.slice(skipped));
  else s.out.contradicted = base;
}

/** Appends the entries that follow `prevIndex`, at which both logs agree. */
function take(s: State, m: Append, entries: readonly Entry[]): void {
  const { log } = s;
  const last = index(m.prevIndex + entries.length);
  if (m.prevIndex === log.last) appendFrom(s, entries, 0);
  else {
    const different = firstDifferent(s, entries);
    if (different < entries.length) {
      const at = (entries[different] as Entry).index;
      if (at <= log.committed) s.out.contradicted = at;
      // Every leader has all committed entries, and none replaces an entry that it sent in its own term: ignore this message.
      if (at <= log.committed || (at <= s.verified && at <= log.last)) return;
      if (at <= log.last) {
        reportDiscarded(s, at, { bySnapshot: false });
        log.truncate(at);
      }
      appendFrom(s, entries, different);
    }
  }
  const alreadyVerified = m.prevIndex <= s.verified;
  if (last > s.verified) s.verified = last;
  const commitAdvanced = commitVerified(s, m.commit);
  // The append only carried a commit index for entries that we acknowledged before: an answer would carry nothing new.
  if (entries.length === 0 && commitAdvanced && alreadyVerified) return;
  // Earlier acknowledgements may have been lost. Without this, a leader that probes would send those entries again.
  const hasMoreOfThisLeader = entries.length === 0 && log.termAt(s.verified) === s.term;
  acknowledge(s, hasMoreOfThisLeader ? s.verified : last);
}

function reportDiscarded({ log, out, term }: State, firstIndex: number, { bySnapshot }: { readonly bySnapshot: boolean }): void {
  if (firstIndex <= log.last) out.report({ kind: "discarded", term, firstIndex, lastIndex: log.last, lastTerm: log.lastTerm, bySnapshot });
}

/** Position of the first entry that our log lacks or holds with another term; `entries.length` if there is none. */
function firstDifferent(s: State, entries: readonly Entry[]): number {
  for (let i = 0; i < entries.length; i++) {
    const entry = entries[i] as Entry;
    if (s.log.termAt(entry.index) !== entry.term) return i;
  }
  return entries.length;
}

function appendFrom(s: State, entries: readonly Entry[], from: number): void {
  for (let i = from; i < entries.length; i++) s.log.append(entries[i] as Entry);
}

/** Commits no further than the log is known to match the leader's: entries after that may be from another term. */
function commitVerified(s: State, commit: Index): boolean {
  const to = Math.min(commit, s.verified);
  if (to <= s.log.committed) return false;
  s.log.commitTo(index(to));
  return true;
}

/** Keeps only the newest acknowledgement of a step, which covers the earlier ones. It is sent once everything up to it is durable. */
function acknowledge(s: State, match: Index): void {
  const before = s.out.ack;
  if (before !== null && before.to === s.leader && before.term === s.term && before.match >= match) return;
  s.out.ack = { to: s.leader, term: s.term, match };
}

/**
 * The hint is the last entry that could match: entries with a newer term than the leader's `prevTerm` are skipped, whole terms at a time.
 */
function reject(s: State, m: Append): void {
  const { log } = s;
  const from = index(Math.min(m.prevIndex, log.last));
  const hintIndex = log.lastAtOrBelowTerm(from, m.prevTerm);
  const hintTerm = log.termAt(hintIndex);
  check(hintTerm !== undefined, `no term for the hint ${hintIndex}`);
  s.out.send({ kind: "appendRejected", from: s.id, to: m.from, term: s.term, rejected: m.prevIndex, hintIndex, hintTerm });
}

/**
 * The answer normally waits for no sync: it only says that we know of no newer leader, and a crash cannot make that untrue. But a removed
 * leader takes it to mean that its removal is applied here, and then asks for a campaign, so it waits while a change is being synced.
 */
export function onHeartbeat(s: State, m: Heartbeat): void {
  if (!follow(s, m.from)) return;
  if (s.installing === null) commitVerified(s, m.commit);
  // A heartbeat's commit index is never beyond what we acknowledged.
  checkAcknowledged(s, index(Math.max(m.commit, m.acknowledged ?? 0)));
  requestFloorIndex(s);
  // Request the snapshot here, because an idle leader sends no append to reject.
  if (wantsSnapshot(s, m.commit)) requestSnapshot(s, index(s.log.last + 1));
  s.commitWriteDue = true;
  const answer = { kind: "heartbeatAnswer", from: s.id, to: m.from, term: s.term, round: m.round } as const;
  const isChangeUnwritten = s.config.syncsChanges === true && s.log.lastMembershipIn(s.written.commit, s.log.committed) !== 0;
  if (s.commitSync !== null || isChangeUnwritten) s.out.sendAfterPersist(answer);
  else s.out.send(answer);
}

/**
 * The snapshot's data has been received outside raft. If no leader is known by then, the host may pass the message with our own id as its
 * sender: a snapshot holds committed entries only, so it is valid from any sender.
 */
export function onSnapshot(s: State, m: SnapshotMessage): void {
  if (m.snapshot.index > INDEX_MAX || m.snapshot.term > TERM_MAX) return;
  if (m.from !== s.id) {
    if (m.snapshot.term > m.term || !follow(s, m.from)) return;
  } else if (m.snapshot.term > s.term) becomeFollower(s, { term: m.snapshot.term, leader: NO_MEMBER });
  if (s.role.kind === "leader" || s.installing !== null) return;
  const { log } = s;
  const { snapshot } = m;
  if (s.isStateLost && log.termAt(snapshot.index) === snapshot.term) return restoreState(s, snapshot);
  if (snapshot.index <= log.committed) return acknowledgeSnapshot(s, log.committed);
  if (log.termAt(snapshot.index) === snapshot.term) {
    // The log has all these entries: applying them is cheaper than installing the snapshot.
    log.commitTo(snapshot.index);
    return acknowledgeSnapshot(s, snapshot.index);
  }
  if (s.role.kind !== "follower") becomeFollower(s, { term: s.term, leader: s.leader });
  reportDiscarded(s, log.committed + 1, { bySnapshot: true });
  log.reset(snapshot);
  s.verified = snapshot.index;
  beginInstall(s, snapshot, { keepsLog: false });
}

/** Handles a snapshot that the log continues. If it is older than the applied entries it is ignored, and the leader sends another. */
function restoreState(s: State, snapshot: SnapshotMeta): void {
  if (snapshot.index < s.log.delivered || snapshot.index > s.log.persisted) return;
  s.log.skipTo(snapshot.index);
  if (s.verified < snapshot.index) s.verified = snapshot.index;
  beginInstall(s, snapshot, { keepsLog: true });
}

function beginInstall(s: State, snapshot: SnapshotMeta, options: { readonly keepsLog: boolean }): void {
  s.membership = snapshot.membership;
  s.installing = snapshot;
  s.isStateLost = false;
  s.out.install(snapshot, options);
}

function acknowledgeSnapshot(s: State, match: Index): void {
  if (s.leader !== NO_MEMBER && s.leader !== s.id) acknowledge(s, match);
}

export function onSnapshotInstalled(s: State, snapshot: SnapshotMeta): void {
  if (s.installing === null || s.installing.index !== snapshot.index) return;
  s.installing = null;
  s.out.report({ kind: "snapshotInstalled", term: s.term, lastIndex: snapshot.index });
  // After a restart, the host's commit index is at least the snapshot's.
  s.written = { ...s.written, commit: snapshot.index };
  acknowledgeSnapshot(s, snapshot.index);
}
