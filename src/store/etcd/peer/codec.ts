import { Bug, index, type MemberId, memberId, term } from "../../../lib/base/index.ts";
import { RaftMessageKind as K, type Entry as PbEntry, type RaftMessage, type RaftMessageInit } from "../../../lib/wire/gen/trimast-peer.ts";
import type { Entry, EntryKind, Message, Objection } from "../../raft/types.ts";

/** Raft messages and their bytes. What arrives is input: `fromWire` answers "malformed" and never throws for a strange field. */

const ENTRY_KINDS: readonly EntryKind[] = ["command", "membership", "empty"];
const PRE_VOTE = 1;
const GRANTED = 2;
const TRANSFER = 4;
const LAST = 32;
const WHOLE_TERM = 64;
const OBJECTIONS = { doubt: 8, loss: 16 } as const;

export const kindNumber = (kind: EntryKind): number => ENTRY_KINDS.indexOf(kind);

/** A message without its entries. What all have comes last: V8 takes microseconds to add fields to a literal that begins with a spread. */
export function fieldsOf(m: Message): RaftMessageInit {
  const base = { fromId: m.from, toId: m.to, term: m.term };
  switch (m.kind) {
    case "vote":
      return {
        kind: K.VOTE,
        index: m.lastIndex,
        logTerm: m.lastTerm,
        flags: (m.preVote ? PRE_VOTE : 0) | (m.transfer ? TRANSFER : 0) | (m.hasWholeTerm ? WHOLE_TERM : 0),
        ...base,
      };
    case "voteAnswer":
      return {
        kind: K.VOTE_ANSWER,
        flags: (m.preVote ? PRE_VOTE : 0) | (m.granted ? GRANTED : 0) | (m.objection === undefined ? 0 : OBJECTIONS[m.objection]),
        index: m.commit,
        logTerm: m.commitTerm,
        ...base,
      };
    case "append":
      return {
        fromId: m.from,
        toId: m.to,
        term: m.term,
        kind: K.APPEND,
        index: m.prevIndex,
        logTerm: m.prevTerm,
        commit: m.commit,
      };
    case "appendAccepted":
      return { fromId: m.from, toId: m.to, term: m.term, kind: K.APPEND_ACCEPTED, index: m.match };
    case "appendRejected":
      return { kind: K.APPEND_REJECTED, index: m.rejected, hintIndex: m.hintIndex, hintTerm: m.hintTerm, ...base };
    case "heartbeat":
      return { kind: K.HEARTBEAT, commit: m.commit, number: m.round, index: m.acknowledged, flags: m.isLast ? LAST : 0, ...base };
    case "heartbeatAnswer":
      return { kind: K.HEARTBEAT_ANSWER, number: m.round, ...base };
    case "readIndex":
      return { kind: K.READ_INDEX, number: m.context, ...base };
    case "readIndexAnswer":
      return { kind: K.READ_INDEX_ANSWER, number: m.context, index: m.index, hintIndex: m.lastIndex, ...base };
    case "readIndexRefused":
      return { kind: K.READ_INDEX_REFUSED, number: m.context, ...base };
    case "propose":
      return { kind: K.PROPOSE, ...base };
    case "timeoutNow":
      return { kind: K.TIMEOUT_NOW, ...base };
    case "snapshot":
      throw new Bug("a snapshot travels in chunks, not in a batch");
  }
}

export type Malformed = "malformed";

export function fromWire(w: RaftMessage): Message | Malformed {
  for (const n of [w.term, w.index, w.logTerm, w.commit, w.number, w.hintIndex, w.hintTerm])
    if (!Number.isSafeInteger(n)) return "malformed";
  const base = { from: memberId(w.fromId), to: memberId(w.toId), term: term(w.term) };
  const preVote = (w.flags & PRE_VOTE) !== 0;
  switch (w.kind) {
    case K.VOTE:
      return {
        kind: "vote",
        preVote,
        transfer: (w.flags & TRANSFER) !== 0,
        lastIndex: index(w.index),
        lastTerm: term(w.logTerm),
        ...((w.flags & WHOLE_TERM) !== 0 && { hasWholeTerm: true }),
        ...base,
      };
    case K.VOTE_ANSWER:
      return {
        kind: "voteAnswer",
        preVote,
        granted: (w.flags & GRANTED) !== 0,
        commit: index(w.index),
        commitTerm: term(w.logTerm),
        ...objectionOf(w.flags),
        ...base,
      };
    case K.APPEND: {
      const entries = contiguous(w.entry, w.index + 1);
      return entries === "malformed"
        ? entries
        : {
            from: base.from,
            to: base.to,
            term: base.term,
            kind: "append",
            prevIndex: index(w.index),
            prevTerm: term(w.logTerm),
            commit: index(w.commit),
            entries,
          };
    }
    case K.APPEND_ACCEPTED:
      return { from: base.from, to: base.to, term: base.term, kind: "appendAccepted", match: index(w.index) };
    case K.APPEND_REJECTED:
      return {
        kind: "appendRejected",
        rejected: index(w.index),
        hintIndex: index(w.hintIndex),
        hintTerm: term(w.hintTerm),
        ...base,
      };
    case K.HEARTBEAT:
      return heartbeatOf(w, base);
    case K.HEARTBEAT_ANSWER:
      return { kind: "heartbeatAnswer", round: w.number, ...base };
    case K.READ_INDEX:
      return { kind: "readIndex", context: w.number, ...base };
    case K.READ_INDEX_ANSWER:
      return readAnswerOf(w, base);
    case K.READ_INDEX_REFUSED:
      return { kind: "readIndexRefused", context: w.number, ...base };
    case K.PROPOSE:
      if (w.entry.some((e) => e.kind > 1)) return "malformed";
      return {
        kind: "propose",
        entries: w.entry.map((e) => ({ kind: e.kind === 0 ? "command" : "membership", data: e.data })),
        ...base,
      };
    case K.TIMEOUT_NOW:
      return { kind: "timeoutNow", ...base };
    default:
      return "malformed";
  }
}

type Addressed = Pick<Message, "from" | "to" | "term">;

function heartbeatOf(w: RaftMessage, base: Addressed): Message {
  const heartbeat = { kind: "heartbeat", commit: index(w.commit), round: w.number, ...base } as const;
  if ((w.flags & LAST) !== 0) return { ...heartbeat, isLast: true };
  return w.index === 0 ? heartbeat : { ...heartbeat, acknowledged: index(w.index) };
}

function readAnswerOf(w: RaftMessage, base: Addressed): Message {
  const answer = { kind: "readIndexAnswer", context: w.number, index: index(w.index), ...base } as const;
  return w.hintIndex === 0 ? answer : { ...answer, lastIndex: index(w.hintIndex) };
}

function objectionOf(flags: number): { readonly objection?: Objection } {
  if ((flags & OBJECTIONS.loss) !== 0) return { objection: "loss" };
  return (flags & OBJECTIONS.doubt) !== 0 ? { objection: "doubt" } : {};
}

function contiguous(raw: readonly PbEntry[], from: number): readonly Entry[] | Malformed {
  const entries: Entry[] = [];
  let previousTerm = 0;
  for (const e of raw) {
    const kind = ENTRY_KINDS[e.kind];
    if (kind === undefined || e.index !== from + entries.length || !Number.isSafeInteger(e.term) || e.term < previousTerm)
      return "malformed";
    previousTerm = e.term;
    entries.push({ term: term(e.term), index: index(e.index), kind, data: e.data });
  }
  return entries;
}

export const sender = (m: Message): MemberId => m.from;
