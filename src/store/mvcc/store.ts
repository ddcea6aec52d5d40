import { type Bytes, check, keptBytes, keptRoom, type LeaseId, NO_LEASE, type Revision, revision } from "../../lib/base/index.ts";
import type { AlarmKind } from "../etcd/api/index.ts";
import { KeyTable } from "./index/key-table.ts";
import { KeyTree } from "./index/key-tree.ts";
import { NONE, RevisionLog } from "./index/revision-log.ts";
import { LeaseTable } from "./leases.ts";
import { LEASE_OVERHEAD_BYTES, RECORD_OVERHEAD_BYTES, VALUE_CACHE_BYTES_MAX } from "./limits.ts";
import type { OpenRange } from "./range-records.ts";
import { encodeRecord, type RecordFields, StoredKeyValue, tombstoneOf } from "./record.ts";
import { recordKey } from "./space-keys.ts";
import type { MvccOptions, Totals } from "./types.ts";
import { type KeySpan, keySpan } from "./validate.ts";
import { ValueCache } from "./value-cache.ts";

export interface Alarm {
  readonly memberId: bigint;
  readonly alarm: AlarmKind;
}

/** One record written by the running command; the watch hub creates events from these. */
export interface Change {
  readonly key: string;
  readonly pos: number;
  readonly type: "put" | "delete";
  readonly encoded: Bytes;
}

/** The state: index, revision log, leases, counters. Offers single writes and point reads; its callers check what is allowed. */
export class Store {
  readonly options: MvccOptions;
  readonly table = new KeyTable();
  #tree: KeyTree | undefined;
  readonly log = new RevisionLog((slot, to) => {
    this.table.head[slot] = to;
  });
  readonly leases: LeaseTable;
  readonly cache = new ValueCache(VALUE_CACHE_BYTES_MAX);
  readonly alarms = new Map<string, Alarm>();
  readonly openRanges = new Set<OpenRange>();

  /** Revision of the last finished command. */
  current: Revision = revision(1);
  compactRevision = -1;
  /** All records below it are already compacted in the backend. */
  sweptRevision = -1;
  liveKeys = 0;
  recordBytes = 0;
  /** The part of `log.freed` that compactions have already subtracted from `recordBytes`. */
  freedBefore = 0;
  /** Records of the running command. */
  changes: Change[] = [];
  /** There are watchers, so changes are recorded for events. */
  watched = false;
  readonly totals: Totals = { puts: 0, deletes: 0, txns: 0, ranges: 0, leasesGranted: 0, leasesRevoked: 0 };
  #subs = 0;

  constructor(options: MvccOptions) {
    this.options = options;
    this.leases = new LeaseTable(options.space);
  }

  get tree(): KeyTree {
    return this.#tree ?? this.orderKeys();
  }

  /** Builds the tree from the table. From then on, each write keeps it current. */
  orderKeys(): KeyTree {
    const { table } = this;
    const tree = new KeyTree((slot) => table.version[slot] !== 0);
    table.keys.forEach((key, slot) => {
      if (key === "") return;
      tree.insert(key, slot);
      if (table.version[slot] === 0) tree.markDead(key);
    });
    this.#tree = tree;
    return tree;
  }

  sizeBytes(): number {
    return this.recordBytes + this.leases.count * LEASE_OVERHEAD_BYTES;
  }
  sizeInUseBytes(): number {
    return this.sizeBytes() - (this.log.freed - this.freedBefore);
  }
  /** Number of records written by the running command. */
  get pendingWriteCount(): number {
    return this.#subs;
  }
  /** The revision that the running command reads: its own writes belong to the next one. */
  get readRevision(): number {
    return this.#subs > 0 ? this.current + 1 : this.current;
  }

  /** Ends the command: its writes, if any, become the current revision. */
  commit(): Revision {
    if (this.#subs > 0) {
      this.current = (this.current + 1) as Revision;
      this.#subs = 0;
    }
    return this.current;
  }

  isLive(slot: number): boolean {
    return slot !== NONE && this.table.version[slot] !== 0;
  }

  // ------------------------------------------------------------ reads

  /** Position of the record of `slot` that is visible at revision `at`; NONE if the key does not exist there. */
  posAt(slot: number, at: number): number {
    const pos = this.log.newestUpTo(this.table.head[slot] as number, at);
    return pos === NONE || this.log.isTombstone(pos) ? NONE : pos;
  }

  /** The stored bytes of a record. */
  recordAt(pos: number): Bytes {
    const main = this.log.main(pos);
    const sub = this.log.sub(pos);
    const bytes = this.options.space.get(recordKey(main, sub));
    check(bytes !== undefined, `record ${main}/${sub} is in the index and not in the backend`);
    return bytes;
  }
  keyValueAt(pos: number): StoredKeyValue {
    const slot = this.log.slot(pos);
    const main = this.log.main(pos);
    const sub = this.log.sub(pos);
    const cached = this.cache.get(slot, main, sub);
    if (cached !== undefined) return cached;
    const kv = new StoredKeyValue(this.recordAt(pos));
    if (this.table.head[slot] === pos) this.cache.set(slot, main, sub, kv);
    return kv;
  }
  /** The newest version of the key, including writes of the running command. */
  newest(key: Bytes): StoredKeyValue | undefined {
    const slot = this.table.find(key);
    return this.isLive(slot) ? this.keyValueAt(this.table.head[slot] as number) : undefined;
  }
  leaseOf(slot: number): LeaseId {
    return this.leases.atRow(this.table.lease[slot] as number)?.id ?? NO_LEASE;
  }
  /** Slots of the live keys of a range, in order. */
  liveSlots(range: { readonly key: Bytes; readonly rangeEnd: Bytes }): number[] {
    return this.slotsOf(keySpan(range)).filter((slot) => this.table.version[slot] !== 0);
  }
  slotsOf(span: KeySpan): number[] {
    if (span.kind === "point") {
      const slot = this.table.find(span.key);
      return slot === NONE ? [] : [slot];
    }
    const slots: number[] = [];
    this.tree.scan(span.from, span.to, (slot) => {
      slots.push(slot);
      return true;
    });
    return slots;
  }

  // ------------------------------------------------------------ writes

  put(key: Bytes, value: Bytes, lease: LeaseId): void {
    const { table } = this;
    this.totals.puts++;
    const main = this.current + 1;
    let slot = table.find(key);
    if (slot === NONE) slot = this.#addKey(key);
    else if (table.version[slot] === 0) this.#revive(slot);
    const version = (table.version[slot] as number) + 1;
    if (version === 1) table.createRevision[slot] = main;
    table.version[slot] = version;
    const createRevision = table.createRevision[slot] as number;
    const encoded = this.#write({ key, createRevision, modRevision: main, version, value, lease });
    this.#append(slot, encoded, key.length + value.length + RECORD_OVERHEAD_BYTES, false);
    this.#attach(slot, lease);
  }

  #addKey(key: Bytes): number {
    const slot = this.table.add(key);
    this.#tree?.insert(this.table.keys[slot] as string, slot);
    this.liveKeys++;
    return slot;
  }
  #revive(slot: number): void {
    this.#tree?.markAlive(this.table.keys[slot] as string);
    this.liveKeys++;
  }

  /** `slot` must be live. */
  delete(slot: number): void {
    const { table } = this;
    this.totals.deletes++;
    const text = table.keys[slot] as string;
    const key = Buffer.from(text, "latin1");
    this.#append(slot, this.#write(tombstoneOf(key)), key.length + RECORD_OVERHEAD_BYTES, true);
    this.#attach(slot, NO_LEASE);
    table.version[slot] = 0;
    this.#tree?.markDead(text);
    this.liveKeys--;
  }

  /** Stores the command's next record. The result may be a view of the backend's memory, so copy it to keep it. */
  #write(fields: RecordFields): Bytes {
    const { space } = this.options;
    const key = recordKey(this.current + 1, this.#subs);
    let reserved: Buffer | undefined;
    const encoded = encodeRecord(fields, (size) => {
      reserved = space.reserve?.(key, size);
      return reserved ?? keptRoom(size);
    });
    if (reserved === undefined) space.put(key, encoded);
    return encoded;
  }

  #append(slot: number, encoded: Bytes, bytes: number, tombstone: boolean): void {
    const main = this.current + 1;
    const sub = this.#subs++;
    const older = this.table.head[slot] as number;
    const pos = this.log.append({ main, sub, tombstone, slot, older, bytes, encodedBytes: encoded.length });
    this.table.head[slot] = pos;
    this.cache.forget(slot);
    this.recordBytes += bytes;
    if (!this.watched) return;
    const key = this.table.keys[slot] as string;
    this.changes.push({ key, pos, type: tombstone ? "delete" : "put", encoded: keptBytes(encoded) });
  }

  #attach(slot: number, id: LeaseId): void {
    const row = this.table.lease[slot] as number;
    if (row === 0 && id === NO_LEASE) return;
    const before = this.leases.atRow(row);
    if (before?.id === id) return;
    before?.slots.delete(slot);
    const lease = id === NO_LEASE ? undefined : this.leases.get(id);
    check(id === NO_LEASE || lease !== undefined, "a key is attached to a lease that does not exist");
    lease?.slots.add(slot);
    this.table.lease[slot] = lease?.row ?? 0;
  }

  // ------------------------------------------------------------ loading

  /** A record as it lies in the backend, in (main, sub) order; `found` is its key's slot, or NONE. Returns the slot. */
  loadRecord(
    found: number,
    record: {
      readonly key: Bytes;
      readonly main: number;
      readonly sub: number;
      readonly createRevision: number;
      readonly version: number;
      readonly bytes: number;
      readonly encodedBytes: number;
    },
  ): number {
    const { table } = this;
    const tombstone = record.version === 0;
    const known = found !== NONE;
    const slot = known ? found : table.add(record.key);
    const wasLive = known && table.version[slot] !== 0;
    if (!wasLive && !tombstone) this.liveKeys++;
    if (wasLive && tombstone) this.liveKeys--;
    const { main, sub, bytes, encodedBytes } = record;
    const older = table.head[slot] as number;
    table.head[slot] = this.log.append({ main, sub, tombstone, slot, older, bytes: bytes + RECORD_OVERHEAD_BYTES, encodedBytes });
    table.version[slot] = record.version;
    table.createRevision[slot] = record.createRevision;
    this.recordBytes += bytes + RECORD_OVERHEAD_BYTES;
    return slot;
  }
  loadAttachment(slot: number, id: LeaseId): void {
    this.#attach(slot, id);
  }
}
