import { asBuffer, type Bytes, check, crc32c, index, type MemberId, memberId, type Term, term } from "../../../../lib/base/index.js";
import type { Disk, DiskFile } from "../../../../lib/host/index.js";
import { type Position, StoredPromise } from "../../../../lib/wire/gen/trimast-promise.js";
import type { Floor, LogPosition } from "../../../raft/types.js";
import type { WalIdentity, WalPosition } from "../../../wal/types.js";
import type { RecordedBoot } from "../../decision/index.js";

// Persists a member's Raft term and vote, how far its WAL has reached, and its boot history. Each boot has a counter and a
// random nonce, which peers remember so that they can detect a wiped or copied data directory. The record is kept in two
// identical files outside the WAL. The files and their protobuf message are named "promise", because a vote is a promise to
// the other members.

/** The facts that a member must not forget. They are stored outside the log, so that a truncated log can be detected. */
export interface HardStateRecord {
  readonly identity: WalIdentity;
  readonly term: Term;
  readonly vote: MemberId;
  /** The number of times that the member has booted from this directory. */
  readonly starts: number;
  /** The nonces of the most recent boots, newest first. */
  readonly nonces: readonly number[];
  /** True if all nonces so far have the same upper 16 bits, which then identify the directory. */
  readonly hasOneTag?: boolean;
  /** The log's files have reached at least this far. */
  readonly position: WalPosition;
  /** The log's last entry. It is set only between a clean shutdown and the next boot. */
  readonly cleanEnd: LogPosition | undefined;
  /** Set if entries were lost. The log must reach this position before the member votes normally again. */
  readonly floor: Floor | undefined;
  /** The last snapshot whose installation began: a state at this position may be ahead of the log without any loss. */
  readonly installing: LogPosition | undefined;
  /** True if the cluster has other voters, from which a lost state can be fetched. */
  readonly hasPeers: boolean;
  /** True if a peer has seen a later boot. This directory is then a stale copy that may have forgotten votes, and must not be used. */
  readonly isRetired: boolean;
  /** Set with `isRetired` if the directory had no data yet, which means that the original one was wiped. */
  readonly wasEmptied?: boolean;
  /** True if a peer has rejected the last boot. The next boot then reuses its counter and nonce. */
  readonly isStartDenied?: boolean;
  /** True if this member raised the NOSPACE alarm for its own disk, and is therefore responsible for clearing it. */
  readonly raisedNoSpace: boolean;
  /** The latest known boot of each peer. */
  readonly peers: ReadonlyMap<MemberId, RecordedBoot>;
}

export const HARD_STATE_FILES = ["promise.1", "promise.2"] as const;
/** The file is one sector, which a disk writes atomically. Layout: u32 CRC-32C of the rest, u16 length, the message, zeroes. */
const FILE_BYTES = 512;
const CRC_BYTES = 4;
const HEADER_BYTES = 6;
/** This many peer boots and nonces fit in the sector with the other fields. */
export const PEER_BOOTS_MAX = 10;
export const NONCES_MAX = 16;

function encode(record: HardStateRecord, writeCount: number): Bytes {
  const { identity, position, floor, peers } = record;
  const peerBoots = [...peers].map(([id, boot]) => ({ memberId: id, ...boot }));
  const message = StoredPromise.bytes({
    ...record,
    ...identity,
    ...position,
    writeCount,
    floorIsProven: floor?.isProven,
    peers: peerBoots,
  });
  check(message.length <= FILE_BYTES - HEADER_BYTES, "the promise record must fit one sector");
  const bytes = Buffer.alloc(FILE_BYTES);
  bytes.writeUInt16LE(message.length, CRC_BYTES);
  bytes.set(message, HEADER_BYTES);
  bytes.writeUInt32LE(crc32c(bytes.subarray(CRC_BYTES)), 0);
  return bytes;
}

interface RecordCopy {
  readonly record: HardStateRecord;
  readonly writeCount: number;
}

const toLogPosition = (position: Position | undefined): LogPosition | undefined =>
  position && { term: term(position.term), index: index(position.index) };

function decode(stored: Bytes): RecordCopy | "damaged" {
  const bytes = asBuffer(stored);
  if (bytes.length !== FILE_BYTES || bytes.readUInt32LE(0) !== crc32c(bytes.subarray(CRC_BYTES))) return "damaged";
  const messageBytes = bytes.readUInt16LE(CRC_BYTES);
  if (messageBytes === 0) return "damaged";
  const message = StoredPromise.from(bytes.subarray(HEADER_BYTES, HEADER_BYTES + messageBytes));
  const floor = toLogPosition(message.floor);
  const record: HardStateRecord = {
    identity: { clusterId: message.clusterId, memberId: message.memberId },
    term: term(message.term),
    vote: memberId(message.vote),
    starts: message.starts,
    nonces: message.nonces,
    hasOneTag: message.hasOneTag,
    position: { segment: message.segment, batch: message.batch },
    cleanEnd: toLogPosition(message.cleanEnd),
    floor: floor && { ...floor, isProven: message.floorIsProven },
    installing: toLogPosition(message.installing),
    hasPeers: message.hasPeers,
    isRetired: message.isRetired,
    wasEmptied: message.wasEmptied,
    isStartDenied: message.isStartDenied,
    raisedNoSpace: message.raisedNoSpace,
    peers: new Map(message.peers.map(({ memberId: id, count, nonce }) => [memberId(id), { count, nonce }])),
  };
  return { record, writeCount: message.writeCount };
}

/** The result of reading both copies at startup. */
export interface StoredCopies {
  /** The record is "absent" in a new or restored directory, and in one that was written by a version before 0.4.0. */
  readonly record: HardStateRecord | "absent" | "damaged";
  readonly writeCount: number;
  /** Files that are missing or damaged. */
  readonly unsound: readonly string[];
}

export async function readHardStateRecord(disk: Disk): Promise<StoredCopies> {
  const copies = await Promise.all(HARD_STATE_FILES.map((path) => readCopy(disk, path)));
  const [newest] = copies.filter((copy) => typeof copy !== "string").sort((a, b) => b.writeCount - a.writeCount);
  const unsound = HARD_STATE_FILES.filter((_, i) => typeof copies[i] === "string");
  return newest === undefined
    ? { record: copies.includes("damaged") ? "damaged" : "absent", writeCount: 0, unsound }
    : { ...newest, unsound };
}

async function readCopy(disk: Disk, path: string): Promise<RecordCopy | "absent" | "damaged"> {
  const read = async (): Promise<RecordCopy | "absent" | "damaged"> => {
    const bytes = await disk.readFile(path);
    return bytes === undefined ? "absent" : decode(bytes);
  };
  const first = await read();
  // Read again after a checksum failure, which may be a transient memory or bus error.
  return first === "damaged" ? read() : first;
}

/** Keeps the record durable. Both copies are overwritten in place and concurrently, which takes the time of one sync and needs no free space. */
export class HardStateFile {
  readonly #disk: Disk;
  readonly #invalidFiles: readonly string[];
  #record: HardStateRecord;
  #writeCount: number;
  #files: readonly DiskFile[] | undefined;
  #lastWrite: Promise<void> = Promise.resolve();
  #isQueued = false;
  #isClosed = false;

  /** Writes nothing yet. */
  constructor(disk: Disk, stored: StoredCopies, record: HardStateRecord) {
    this.#disk = disk;
    this.#invalidFiles = stored.unsound;
    this.#writeCount = stored.writeCount;
    this.#record = record;
  }

  /** The record with all updates so far, including those that are not durable yet. */
  get record(): HardStateRecord {
    return this.#record;
  }

  /** Resolves when the changes are durable. After a rejection every later call rejects too, and the process must stop. */
  update(changes: Partial<HardStateRecord>): Promise<void> {
    this.#record = { ...this.#record, ...changes };
    if (this.#isQueued || this.#isClosed) return this.#lastWrite;
    this.#isQueued = true;
    this.#lastWrite = this.#lastWrite.then(() => this.#write());
    return this.#lastWrite;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // A failed write has already rejected its `update`.
    await Promise.allSettled([this.#lastWrite]);
    await Promise.all(this.#files?.map((file) => file.close()) ?? []);
  }

  async #write(): Promise<void> {
    this.#isQueued = false;
    const bytes = encode(this.#record, ++this.#writeCount);
    if (this.#files !== undefined) {
      await Promise.all(this.#files.map((file) => file.writeDurably(0, bytes)));
      return;
    }
    this.#files = await Promise.all(HARD_STATE_FILES.map((path) => this.#openAndWrite(path, bytes)));
    // The process that created the files may have been killed before it synced the directory. If a file was replaced just
    // now, that has already synced it.
    if (this.#invalidFiles.length === 0) await this.#disk.syncDirectory(".");
  }

  async #openAndWrite(path: string, bytes: Bytes): Promise<DiskFile> {
    const isReplaced = this.#invalidFiles.includes(path);
    if (isReplaced) await this.#disk.replaceFile(path, bytes);
    const file = await this.#disk.open(path, "write");
    if (!isReplaced) await file.writeDurably(0, bytes);
    return file;
  }
}
