import { type Bytes, utf8 } from "../../../lib/base/index.ts";

/** What etcd names its buckets (server/storage/schema/bucket.go). */
export const BUCKET = {
  alarm: "alarm",
  auth: "auth",
  roles: "authRoles",
  users: "authUsers",
  cluster: "cluster",
  key: "key",
  lease: "lease",
  members: "members",
  removed: "members_removed",
  meta: "meta",
} as const;

/** Keys of the buckets with fixed ones. */
export const AUTH_ENABLED = "authEnabled";
export const AUTH_REVISION = "authRevision";
export const META = {
  index: "consistent_index",
  term: "term",
  confState: "confState",
  storageVersion: "storageVersion",
  compactScheduled: "scheduledCompactRev",
  compactFinished: "finishedCompactRev",
} as const;

export const REMOVED_VALUE = utf8("removed");

const REVISION_BYTES = 17;
const SEPARATOR = 0x5f;
const TOMBSTONE = 0x74;

export interface DatabaseRevision {
  readonly main: number;
  readonly sub: number;
  readonly isTombstone: boolean;
}

/** main (8) `_` sub (8), big endian, and `t` behind a deletion's. */
export function encodeRevision({ main, sub, isTombstone }: DatabaseRevision): Bytes {
  const out = Buffer.allocUnsafe(isTombstone ? REVISION_BYTES + 1 : REVISION_BYTES);
  writeCounter(out, main, 0);
  out[8] = SEPARATOR;
  writeCounter(out, sub, 9);
  if (isTombstone) out[REVISION_BYTES] = TOMBSTONE;
  return out;
}

/** The same from a record's key of ours (mvcc/FORMAT.md), whose bytes it has already: this runs for every record of a store. */
export function revisionOfRecord(key: string, isTombstone: boolean): Bytes {
  const out = new Uint8Array(isTombstone ? REVISION_BYTES + 1 : REVISION_BYTES);
  for (let i = 1; i < 8; i++) out[i] = key.charCodeAt(i);
  out[8] = SEPARATOR;
  for (let i = 8; i < key.length; i++) out[i + 5] = key.charCodeAt(i);
  if (isTombstone) out[REVISION_BYTES] = TOMBSTONE;
  return out;
}

/** undefined: no revision, or one that a number cannot hold. */
export function decodeRevision(key: Buffer): DatabaseRevision | undefined {
  const isTombstone = key.length === REVISION_BYTES + 1 && key[REVISION_BYTES] === TOMBSTONE;
  if ((key.length !== REVISION_BYTES && !isTombstone) || key[8] !== SEPARATOR) return undefined;
  const main = readCounter(key, 0);
  const sub = readCounter(key, 9);
  return Number.isSafeInteger(main) && sub <= 0xffff_ffff ? { main, sub, isTombstone } : undefined;
}

const TWO_32 = 0x1_0000_0000;
function writeCounter(out: Buffer, value: number, at: number): void {
  out.writeUInt32BE(Math.floor(value / TWO_32), at);
  out.writeUInt32BE(value % TWO_32, at + 4);
}
const readCounter = (bytes: Buffer, at: number): number => bytes.readUInt32BE(at) * TWO_32 + bytes.readUInt32BE(at + 4);

export function encodeCounter(value: number): Bytes {
  const out = Buffer.alloc(8);
  writeCounter(out, value, 0);
  return out;
}
/** 0 for what is not there. */
export const decodeCounter = (bytes: Buffer | undefined): number => (bytes?.length === 8 ? readCounter(bytes, 0) : 0);
