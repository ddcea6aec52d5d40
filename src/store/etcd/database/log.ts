import { type Bytes, copyBytes, NO_BYTES } from "../../../lib/base/index.ts";
import type { AlarmMember } from "../../../lib/wire/gen/etcd-rpc.ts";
import { Reader, readBytes, readCounter } from "../../../lib/wire/index.ts";
import { LogDamaged, LogRecords, RECORD_TYPE } from "./log-records.ts";

/** raftpb.Entry. */
export interface EtcdEntry {
  readonly term: number;
  readonly index: number;
  /** A change of membership, in raft's own words. */
  readonly isMembership: boolean;
  readonly data: Bytes;
}

/** What a log holds behind the entry that a database has last. All of it counts, as if its member had been elected with it: how far a majority
 *  agreed is noted with the entries that follow, so that the last write that a client was told of would be missing else. */
export class EtcdLogTail {
  readonly #after: number;
  readonly #records = new LogRecords();
  #entries: EtcdEntry[] = [];

  constructor(after: number) {
    this.#after = after;
  }

  /** Segments in their order. They may begin before the tail. */
  add(segment: Buffer, isLast: boolean): void {
    for (const { type, data } of this.#records.read(segment, isLast)) {
      if (type === RECORD_TYPE.entry) this.#addEntry(parseEntry(data));
    }
  }

  /** One with an index that is there already replaces it and all behind it: a leader overruled them. */
  #addEntry(entry: EtcdEntry): void {
    if (entry.index <= this.#after) {
      this.#entries = [];
      return;
    }
    const at = entry.index - this.#after - 1;
    if (at > this.#entries.length)
      throw new LogDamaged(`entry ${entry.index} follows ${this.#after + this.#entries.length}: those between are in no file`);
    this.#entries.length = at;
    // A view would keep its segment in memory.
    this.#entries.push({ ...entry, data: copyBytes(entry.data) });
  }

  get entries(): readonly EtcdEntry[] {
    return this.#entries;
  }
}

export function parseEntry(bytes: Bytes): EtcdEntry {
  const r = Reader.create(bytes);
  let [type, term, index, data] = [0, 0, 0, NO_BYTES];
  while (r.pos < r.len) {
    const tag = r.uint32();
    if (tag === 0x08) type = readCounter(r);
    else if (tag === 0x10) term = readCounter(r);
    else if (tag === 0x18) index = readCounter(r);
    else if (tag === 0x22) data = readBytes(r);
    else r.skipType(tag & 7);
  }
  return { term, index, isMembership: type !== 0, data };
}

/** The one request that an etcdserverpb.InternalRaftRequest holds, undecoded. */
export interface EtcdRequest {
  /** Its field there: REQUEST_FIELD, or one of those that change no keys. */
  readonly field: number;
  readonly body: Bytes;
  readonly user: string;
  readonly authRevision: number;
}
export const REQUEST_FIELD = {
  put: 4,
  deleteRange: 5,
  txn: 6,
  compact: 7,
  leaseGrant: 8,
  leaseRevoke: 9,
  alarm: 10,
  leaseCheckpoint: 11,
  authEnable: 1000,
  authDisable: 1011,
  userAdd: 1100,
  userDelete: 1101,
  userChangePassword: 1103,
  userGrantRole: 1104,
  userRevokeRole: 1105,
  roleAdd: 1200,
  roleDelete: 1201,
  roleGrantPermission: 1203,
  roleRevokePermission: 1204,
} as const;
const FIELD_ID = 1;
/** A request of the second API. An entry that is one by itself, as etcd 3.4 writes them, has its method in the same field. */
const FIELD_V2 = 2;
const FIELD_HEADER = 100;
const LENGTH_DELIMITED = 2;

/** undefined for an entry that says nothing to the keyspace: a new leader's first, changes of members, the second API. Throws RangeError. */
export function parseRequest({ data, isMembership }: EtcdEntry): EtcdRequest | undefined {
  if (isMembership || data.length === 0) return undefined;
  const r = Reader.create(data);
  let request: { readonly field: number; readonly body: Bytes } | undefined;
  let header = { user: "", authRevision: 0 };
  while (r.pos < r.len) {
    const tag = r.uint32();
    const field = tag >>> 3;
    if (field === FIELD_V2) return undefined;
    if (field === FIELD_ID || (tag & 7) !== LENGTH_DELIMITED) r.skipType(tag & 7);
    else if (field === FIELD_HEADER) header = parseHeader(readBytes(r));
    else request = { field, body: readBytes(r) };
  }
  return request && { ...request, ...header };
}

function parseHeader(bytes: Bytes): { readonly user: string; readonly authRevision: number } {
  const r = Reader.create(bytes);
  let [user, authRevision] = ["", 0];
  while (r.pos < r.len) {
    const tag = r.uint32();
    if (tag === 0x12) user = r.string();
    else if (tag === 0x18) authRevision = readCounter(r);
    else r.skipType(tag & 7);
  }
  return { user, authRevision };
}

/** The entries in an etcd's log that its database lacks, and the alarms that were active when the first of them was applied. */
export interface EtcdTail {
  readonly entries: readonly EtcdEntry[];
  readonly alarms: readonly AlarmMember[];
}
