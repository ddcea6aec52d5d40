import { createReadStream } from "node:fs";
import { crc32c, index, latin1, term } from "../../../lib/base/index.ts";
import { ClusterMembers } from "../../../store/etcd/member/index.ts";
import { BackupUnreadable } from "../index.ts";
import type { BackupRecord } from "./backup-record.ts";

/** The backup of release 0.1.0: magic line, then records [u32 length of the rest][u32 crc32c][u8 kind][payload], zeros up to a multiple of 512
 *  bytes, SHA-256 of everything before. Kind 1: checkpoint (u64 index, u64 term, member state); 2: pair (u16 key length, key, value); 3: end
 *  (u64 pairs). Numbers are big-endian. A length of zero is the padding. It is read, and not written any more. */
export const OLD_BACKUP_MAGIC = "trimast-backup 1\n";
const KIND = { checkpoint: 1, pair: 2, end: 3 } as const;

const HEAD_BYTES = 8;
/** Larger than any record that a member writes: a length beyond it is damage, not a reason to allocate. */
const RECORD_BYTES_MAX = 64 * 1024 * 1024;

/** The records in order; the first is the checkpoint, the last the end. Throws BackupUnreadable. */
export async function* readOldBackup(file: string): AsyncGenerator<BackupRecord> {
  let rest: Buffer = Buffer.alloc(0);
  let pairs = 0;
  for await (const part of createReadStream(file, { start: OLD_BACKUP_MAGIC.length, highWaterMark: 1024 * 1024 })) {
    rest = rest.length === 0 ? (part as Buffer) : Buffer.concat([rest, part as Buffer]);
    let at = 0;
    for (;;) {
      const taken = takeRecord(rest, at, file);
      if (taken === undefined) break;
      const { record } = taken;
      if (record.kind === "pair") pairs++;
      yield record;
      if (record.kind === "end") {
        if (record.pairs !== pairs) throw new BackupUnreadable(`${file} holds ${pairs} pairs, and says ${record.pairs}`);
        return;
      }
      at = taken.next;
    }
    rest = rest.subarray(at);
  }
  throw new BackupUnreadable(`${file} ends before its end record`);
}

function takeRecord(buffer: Buffer, at: number, file: string): { readonly record: BackupRecord; readonly next: number } | undefined {
  if (buffer.length - at < HEAD_BYTES) return undefined;
  const length = buffer.readUInt32BE(at);
  if (length === 0 || length > RECORD_BYTES_MAX) throw new BackupUnreadable(`${file}: a record of ${length} bytes`);
  const next = at + HEAD_BYTES + length;
  if (buffer.length < next) return undefined;
  const body = buffer.subarray(at + HEAD_BYTES, next);
  if (crc32c(body) !== buffer.readUInt32BE(at + 4)) throw new BackupUnreadable(`${file}: a record does not match its checksum`);
  return { record: decodeRecord(body[0] ?? 0, body.subarray(1), file), next };
}

function decodeRecord(kind: number, payload: Buffer, file: string): BackupRecord {
  const counter = (at: number): number => Number(payload.readBigUInt64BE(at));
  switch (kind) {
    case KIND.checkpoint:
      return {
        kind: "checkpoint",
        checkpoint: { index: index(counter(0)), term: term(counter(8)), members: () => ClusterMembers.decode(payload.subarray(16)).list() },
      };
    case KIND.pair: {
      const end = 2 + payload.readUInt16BE(0);
      return { kind: "pair", key: latin1(payload.subarray(2, end)), value: payload.subarray(end) };
    }
    case KIND.end:
      return { kind: "end", pairs: counter(0) };
    default:
      throw new BackupUnreadable(`${file}: a record of unknown kind ${kind}, written by a newer version`);
  }
}
