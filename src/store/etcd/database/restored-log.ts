import { type Bytes, hexId, NO_BYTES, utf8 } from "../../../lib/base/index.ts";
import { Reader, readBytes, readUint64 } from "../../../lib/wire/index.ts";
import type { Member } from "../api/index.ts";
import { parseEntry } from "./log.ts";
import { LogRecords, RECORD_TYPE } from "./log-records.ts";
import { decodeMember } from "./members.ts";

export interface RestoredMembers {
  readonly self: Member;
  readonly members: readonly Member[];
}

/** Field numbers in etcdserverpb.Metadata, raftpb.HardState, walpb.Snapshot and raftpb.ConfChange. */
const FIELD = { ownId: 1, term: 1, snapshotIndex: 1, changedId: 3, memberJson: 4 } as const;
const VARINT = 0;
const LENGTH_DELIMITED = 2;

/**
 * Reads the log that `etcdutl snapshot restore` writes: one entry of term 1 for each member, and a snapshot at the last of them. Returns
 * undefined for any other log. etcd's first election has term 2, so no write can have followed. Throws LogDamaged or RangeError.
 *
 * The members come from here because etcd 3.4 leaves them out of the restored database.
 */
export function readRestoredLog(segment: Buffer): RestoredMembers | undefined {
  const members: Member[] = [];
  let [ownId, snapshotIndex] = [0n, 0n];
  // A torn record counts as damage, because only a running etcd would have left it.
  for (const { type, data } of new LogRecords().read(segment, false)) {
    if (type === RECORD_TYPE.metadata) ownId = readNumber(data, FIELD.ownId);
    if (type === RECORD_TYPE.snapshot) snapshotIndex = readNumber(data, FIELD.snapshotIndex);
    if (type === RECORD_TYPE.state && readNumber(data, FIELD.term) !== 1n) return undefined;
    if (type !== RECORD_TYPE.entry) continue;
    const entry = parseEntry(data);
    if (!entry.isMembership || entry.term !== 1) return undefined;
    const json = seekField(entry.data, FIELD.memberJson, LENGTH_DELIMITED);
    members.push(decodeMember(utf8(hexId(readNumber(entry.data, FIELD.changedId))), json ? readBytes(json) : NO_BYTES));
  }
  const self = members.find(({ id }) => id === ownId);
  return self !== undefined && snapshotIndex === BigInt(members.length) ? { self, members } : undefined;
}

function readNumber(message: Bytes, field: number): bigint {
  const reader = seekField(message, field, VARINT);
  return reader === undefined ? 0n : readUint64(reader);
}

function seekField(message: Bytes, field: number, wireType: number): Reader | undefined {
  const reader = Reader.create(message);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag === ((field << 3) | wireType)) return reader;
    reader.skipType(tag & 7);
  }
  return undefined;
}
