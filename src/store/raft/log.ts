import { Bug, check, type Index, index, type Term, term } from "../../lib/base/index.ts";
import { LOG_CUT_ENTRIES, PACK_BYTES, PACK_ENTRIES, UNPACKED_APPLIED_BYTES, UNPACKED_APPLIED_ENTRIES } from "./limits.ts";
import { PackedEntries } from "./packed-entries.ts";
import type { Entry, SnapshotMeta } from "./types.ts";

const DROPPED: Entry = { term: term(0), index: index(0), kind: "empty", data: new Uint8Array(0) };
const NONE: readonly Entry[] = [];

/**
 * The log after the last snapshot: packed entries up to `packed`, then an array that is cut at its front from time to time. Its marks only
 * move forward, except `written` and `persisted`, which fall back when an uncommitted tail is replaced:
 *
 *   base (dropped, term kept) <= packed <= applied <= delivered <= committed <= last;  persisted <= written <= last
 */
export class RaftLog {
  #entries: Entry[];
  /** Position in #entries of the first entry after `packed`. */
  #head = 0;
  readonly #pack = new PackedEntries();
  /** Bytes of applied entries that are not packed. */
  #loose = 0;
  #packed: Index;
  #base: Index;
  #baseTerm: Term;
  #committed: Index;
  #applied: Index;
  #delivered: Index;
  #deliveredBytes = 0;
  #written: Index;
  #persisted: Index;

  /** `applied`: as in `RaftStart`. */
  constructor(snapshot: SnapshotMeta, entries: readonly Entry[], committed: Index, applied: readonly Entry[] = NONE) {
    const [base = snapshot, ...kept] = applied;
    const end = applied.at(-1) ?? snapshot;
    check(end.index === snapshot.index && end.term === snapshot.term, `the applied entries end at ${end.index}, not with the snapshot`);
    checkContiguous(base, kept);
    this.#base = base.index;
    this.#baseTerm = base.term;
    this.#packed = base.index;
    this.#entries = [...kept, ...entries];
    this.#applied = snapshot.index;
    this.#delivered = snapshot.index;
    this.#written = this.last;
    this.#persisted = this.last;
    checkContiguous(snapshot, entries);
    check(committed <= this.last, `the disk remembers commit ${committed} but the log ends at ${this.last}`);
    this.#committed = committed > snapshot.index ? committed : snapshot.index;
    this.#loose = this.bytes(index(base.index + 1), snapshot.index);
    // Their data may be views of all that was read from the disk.
    while (this.#packed < this.#applied) this.#packNext();
  }

  get base(): Index {
    return this.#base;
  }
  get last(): Index {
    return (this.#packed + this.#entries.length - this.#head) as Index;
  }
  get lastTerm(): Term {
    return this.termAt(this.last) as Term;
  }
  get committed(): Index {
    return this.#committed;
  }
  get applied(): Index {
    return this.#applied;
  }
  get delivered(): Index {
    return this.#delivered;
  }
  get persisted(): Index {
    return this.#persisted;
  }

  /** Returns undefined for compacted entries, except the base, whose term is kept. */
  termAt(at: Index): Term | undefined {
    if (at === this.#base) return this.#baseTerm;
    if (at > this.last || at < this.#base) return undefined;
    return at > this.#packed ? this.#at(at).term : this.#pack.termAt(at);
  }

  /** Returns an entry that is not packed. */
  #at(at: number): Entry {
    return this.#entries[at - this.#packed - 1 + this.#head] as Entry;
  }

  #bytesAt(at: number): number {
    return at > this.#packed ? this.#at(at).data.length : this.#pack.bytesAt(at);
  }

  append(entry: Entry): void {
    if (entry.index !== this.last + 1) throw new Bug(`entry ${entry.index} does not follow ${this.last}`);
    if (entry.term < this.lastTerm) throw new Bug(`term ${entry.term} after ${this.lastTerm}`);
    this.#entries.push(entry);
  }

  /** Drops all entries from `from` on, which conflict with the leader's log. */
  truncate(from: Index): void {
    check(from > this.#committed, `truncating ${from} would lose commit ${this.#committed}`);
    check(from <= this.last + 1, `truncating ${from} beyond ${this.last}`);
    this.#entries.length = from - this.#packed - 1 + this.#head;
    this.#written = least(this.#written, from - 1);
    this.#persisted = least(this.#persisted, from - 1);
  }

  /** Entries [from, to]; the objects may be shared with the log, the array is the caller's. */
  range(from: Index, to: Index): readonly Entry[] {
    if (from > to) return NONE;
    check(from > this.#base, `entry ${from} is compacted`);
    check(to <= this.last, `entry ${to} beyond ${this.last}`);
    const shift = this.#head - this.#packed - 1;
    if (from > this.#packed) return this.#entries.slice(from + shift, to + shift + 1);
    const entries: Entry[] = [];
    for (let at: number = from; at <= to; at++) entries.push(at > this.#packed ? this.#at(at) : this.#pack.at(at));
    return entries;
  }

  /** Last index of a run from `from` whose data fits `bytesMax`; at least `from` itself. */
  reach(from: Index, to: Index, bytesMax: number): Index {
    let bytes = 0;
    for (let at: number = from; at <= to; at++) {
      bytes += this.#bytesAt(at);
      if (bytes > bytesMax && at > from) return (at - 1) as Index;
    }
    return to;
  }

  bytes(from: Index, to: Index): number {
    let bytes = 0;
    for (let at: number = from; at <= to; at++) bytes += this.#bytesAt(at);
    return bytes;
  }

  /** Newest membership entry in (after, upTo], or 0. Packed entries are skipped: they are applied, and callers only ask for later ones. */
  lastMembershipIn(after: Index, upTo: Index): Index {
    for (let at: number = upTo; at > after && at > this.#packed; at--) if (this.#at(at).kind === "membership") return index(at);
    return index(0);
  }

  /** Largest index <= `at` whose term is <= `maxTerm`, found by binary search. Returns `at` itself when it is below the base. */
  lastAtOrBelowTerm(at: Index, maxTerm: Term): Index {
    if (at < this.#base) return at;
    let low: number = this.#base;
    let high: number = least(at, this.last);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((this.termAt(middle as Index) as Term) <= maxTerm) low = middle;
      else high = middle - 1;
    }
    return low as Index;
  }

  isUpToDate(candidate: { readonly lastIndex: Index; readonly lastTerm: Term }): boolean {
    if (candidate.lastTerm !== this.lastTerm) return candidate.lastTerm > this.lastTerm;
    return candidate.lastIndex >= this.last;
  }

  commitTo(to: Index): void {
    check(to <= this.last, `commit ${to} beyond last ${this.last}`);
    if (to > this.#committed) this.#committed = to;
  }

  /** Returns the entries that no `persist` effect has contained yet. */
  takeUnwritten(): readonly Entry[] {
    const entries = this.range(index(this.#written + 1), this.last);
    this.#written = this.last;
    return entries;
  }

  /**
   * The term distinguishes a sync of entries that have since been replaced from a sync of the current ones. With the index alone, a leader
   * would count an entry as durable that is not (an ABA problem).
   */
  persistedTo(at: Index, atTerm: Term, options: { readonly ignoreTerm: boolean }): boolean {
    if (at <= this.#persisted || at > this.#written) return false;
    if (!options.ignoreTerm && this.termAt(at) !== atTerm) return false;
    this.#persisted = at;
    return true;
  }

  /**
   * Returns committed entries to apply, as far as they are durable here too, while at most `bytesMax` of them are not applied yet. Raft
   * itself would need only the quorum's durability. But a checkpoint must never run ahead of our own durable log: after a crash the log
   * would end before the state that it continues.
   */
  deliver(bytesMax: number): readonly Entry[] {
    const to = least(this.#committed, this.#persisted);
    if (to <= this.#delivered) return NONE;
    const room = bytesMax - this.#deliveredBytes;
    if (room <= 0 && this.#delivered > this.#applied) return NONE;
    const from = index(this.#delivered + 1);
    const until = this.reach(from, to, room);
    const entries = this.range(from, until);
    this.#delivered = until;
    for (let i = 0; i < entries.length; i++) this.#deliveredBytes += (entries[i] as Entry).data.length;
    return entries;
  }

  /** True when the next step would return entries to apply, without any other event. */
  hasDeliverable(bytesMax: number): boolean {
    if (least(this.#committed, this.#persisted) <= this.#delivered) return false;
    return this.#deliveredBytes < bytesMax || this.#delivered === this.#applied;
  }

  appliedTo(to: Index): void {
    if (to <= this.#applied) return;
    check(to <= this.#delivered, `applied ${to} was never handed out (${this.#delivered})`);
    const bytes = this.bytes(index(this.#applied + 1), to);
    this.#deliveredBytes -= bytes;
    this.#loose += bytes;
    this.#applied = to;
    while (to - this.#packed >= PACK_ENTRIES + UNPACKED_APPLIED_ENTRIES || this.#loose >= PACK_BYTES + UNPACKED_APPLIED_BYTES)
      this.#packNext();
  }

  #packNext(): void {
    const from = index(this.#packed + 1);
    const to = this.reach(from, least(this.#packed + PACK_ENTRIES, this.#applied), PACK_BYTES);
    this.#pack.add(this.range(from, to));
    this.#cutFront(to);
  }

  /** Drops entries up to `to`. The term of the last one is kept, because the next append is checked against it. */
  compact(to: Index): void {
    if (to <= this.#base) return;
    check(to <= this.#applied, `compacting ${to} before it was applied (${this.#applied})`);
    this.#baseTerm = this.termAt(to) as Term;
    this.#pack.dropTo(to);
    if (to > this.#packed) this.#cutFront(to);
    this.#base = to;
  }

  /** Removes entries up to `to` from the array. */
  #cutFront(to: Index): void {
    this.#loose -= this.bytes(index(this.#packed + 1), to);
    const head = this.#head + (to - this.#packed);
    // Overwrite the entries at once, to free their data; cut the array itself when half of it is unused.
    this.#entries.fill(DROPPED, this.#head, head);
    this.#head = head;
    this.#packed = to;
    if (head >= LOG_CUT_ENTRIES && head * 2 >= this.#entries.length) {
      this.#entries.splice(0, head);
      this.#head = 0;
    }
  }

  /** A snapshot takes the place of the entries up to `to`; those after it stay, and are applied next. */
  skipTo(to: Index): void {
    this.commitTo(to);
    this.#delivered = to;
    this.appliedTo(to);
    this.#deliveredBytes = 0;
    this.compact(to);
  }

  /** Replaces the whole log by a received snapshot. */
  reset(snapshot: SnapshotMeta): void {
    check(snapshot.index > this.#committed, `snapshot ${snapshot.index} is not ahead of commit ${this.#committed}`);
    this.#pack.dropTo(this.#packed);
    this.#packed = snapshot.index;
    this.#loose = 0;
    this.#entries = [];
    this.#head = 0;
    this.#base = snapshot.index;
    this.#baseTerm = snapshot.term;
    this.#committed = snapshot.index;
    this.#applied = snapshot.index;
    this.#delivered = snapshot.index;
    this.#deliveredBytes = 0;
    this.#written = snapshot.index;
    this.#persisted = snapshot.index;
  }

  checkMarks(): void {
    check(this.#base <= this.#packed, "compacted beyond what is packed");
    check(this.#packed <= this.#applied, "packed beyond applied");
    check(this.#applied <= this.#delivered, "applied beyond delivered");
    check(this.#delivered <= this.#committed, "delivered beyond committed");
    check(this.#committed <= this.last, "committed beyond last");
    check(this.#delivered <= this.#persisted, "delivered beyond persisted");
    check(this.#persisted <= this.#written, "persisted beyond written");
    check(this.#written <= this.last, "written beyond last");
  }
}

const least = (a: number, b: number): Index => Math.min(a, b) as Index;

function checkContiguous(snapshot: Pick<SnapshotMeta, "index" | "term">, entries: readonly Entry[]): void {
  let before: { readonly index: Index; readonly term: Term } = snapshot;
  for (const entry of entries) {
    check(entry.index === before.index + 1, `the log on disk jumps from ${before.index} to ${entry.index}`);
    check(entry.term >= before.term, `the log on disk falls from term ${before.term} to ${entry.term}`);
    before = entry;
  }
}
