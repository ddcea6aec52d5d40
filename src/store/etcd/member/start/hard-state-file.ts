import { asBuffer, type Bytes, check, crc32c, index, type MemberId, memberId, type Term, term } from "../../../../lib/base/index.js";
import type { Disk, DiskFile } from "../../../../lib/host/index.js";
import { type Position, StoredPromise } from "../../../../lib/wire/gen/trimast-promise.js";
import type { Floor, LogPosition } from "../../../raft/types.js";
import type { WalIdentity, WalPosition } from "../../../wal/types.js";
import type { RecordedBoot } from "../../decision/index.js";

// Persists a member's hard state record: its Raft term and vote, and the facts that are needed to detect lost data. The record is kept
// in two identical files outside the write-ahead log (WAL). In the file names and the protobuf schema it is called "promise".
//
// The record helps to detect two kinds of loss:
// - A truncated WAL, because the record says how far the WAL had been written.
// - A data directory that was wiped or replaced by an old copy. Each boot (process start) of a member has a counter and a random
//   nonce, which it sends in its handshakes and its peers record. For example, if m2 has recorded boot 7 of m1, and m1 later announces
//   boot 5, then m1 runs on an old copy and m2 rejects the handshake.

/** The facts that a member must not forget, even if its WAL is damaged. */
export interface HardStateRecord {
  readonly identity: WalIdentity;
  readonly term: Term;
  readonly vote: MemberId;
  /** The number of times that the member has booted from this directory. */
  readonly bootCount: number;
  /** The nonces of the most recent boots, newest first. */
  readonly nonces: readonly number[];
  /**
   * True if all boots of this directory have had the same upper 16 bits in their nonces. These bits are then a tag by which peers
   * recognize the directory. It is false if an older version of Trimast created the directory, because those randomized the whole nonce.
   */
  readonly hasOneTag?: boolean;
  /** The WAL had been written at least up to this segment file and batch of entries. If it ends earlier, it was truncated. */
  readonly walPosition: WalPosition;
  /** The term and index of the last log entry at a clean shutdown. The next boot clears it. */
  readonly logEndAtShutdown: LogPosition | undefined;
  /**
   * Set if the member may have lost log entries: the highest term and index that it may have acknowledged. Until its log reaches this
   * floor again, Raft restricts its vote, so that it does not help to elect a leader that lacks committed entries.
   */
  readonly floor: Floor | undefined;
  /**
   * The term and index of the last snapshot that the member began to install. A crash during the installation can leave the key-value
   * state ahead of the log, which normally means that the log was truncated. A state at exactly this position is recognized as harmless.
   */
  readonly installingSnapshot: LogPosition | undefined;
  /** True if the cluster has other voting members, so that this member can fetch a snapshot if it loses its key-value state. */
  readonly hasPeers: boolean;
  /**
   * True if this directory must not be used again, because a peer's record of this member's boots proves that the directory was
   * wiped or is an old copy. The directory may then be missing votes that the member has cast.
   */
  readonly isRetired: boolean;
  /** Gives the reason for `isRetired`: true if the directory was wiped, and false if it is an old copy. */
  readonly wasWiped?: boolean;
  /**
   * True if a peer has rejected the handshake of the last boot, but the evidence was not enough to set `isRetired`. The next boot then
   * reuses the counter and the nonce. Otherwise each restart would raise the counter, until the peer no longer saw it as out of date.
   */
  readonly wasBootRejected?: boolean;
  /** True if this member raised the NOSPACE alarm for its own disk, and is therefore responsible for clearing it. */
  readonly raisedNoSpace: boolean;
  /** The counter and nonce of each peer's latest known boot, against which this member checks the peer's handshakes. */
  readonly peerBoots: ReadonlyMap<MemberId, RecordedBoot>;
}

export const HARD_STATE_FILES = ["promise.1", "promise.2"] as const;
/** The file is one sector, which a disk writes atomically. Layout: u32 CRC-32C of the rest, u16 length, the message, zeroes. */
const FILE_BYTES = 512;
const CRC_BYTES = 4;
const HEADER_BYTES = 6;
/** These two limits ensure that the whole record fits in the sector. */
export const PEER_BOOTS_MAX = 10;
export const NONCES_MAX = 16;

function encode(record: HardStateRecord, writeCount: number): Bytes {
  const message = StoredPromise.bytes({
    writeCount,
    ...record.identity,
    term: record.term,
    vote: record.vote,
    starts: record.bootCount,
    nonces: record.nonces,
    hasOneTag: record.hasOneTag,
    ...record.walPosition,
    cleanEnd: record.logEndAtShutdown,
    floor: record.floor,
    floorIsProven: record.floor?.isProven,
    installing: record.installingSnapshot,
    hasPeers: record.hasPeers,
    isRetired: record.isRetired,
    wasEmptied: record.wasWiped,
    isStartDenied: record.wasBootRejected,
    raisedNoSpace: record.raisedNoSpace,
    peers: [...record.peerBoots].map(([id, boot]) => ({ memberId: id, ...boot })),
  });
  check(message.length <= FILE_BYTES - HEADER_BYTES, "the hard state record must fit in one sector");

  const bytes = Buffer.alloc(FILE_BYTES);
  bytes.writeUInt16LE(message.length, CRC_BYTES);
  bytes.set(message, HEADER_BYTES);
  bytes.writeUInt32LE(crc32c(bytes.subarray(CRC_BYTES)), 0);
  return bytes;
}

/** The content of one of the two files. `writeCount` increases with every write, so it shows which copy is newer. */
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
    bootCount: message.starts,
    nonces: message.nonces,
    hasOneTag: message.hasOneTag,
    walPosition: { segment: message.segment, batch: message.batch },
    logEndAtShutdown: toLogPosition(message.cleanEnd),
    floor: floor && { ...floor, isProven: message.floorIsProven },
    installingSnapshot: toLogPosition(message.installing),
    hasPeers: message.hasPeers,
    isRetired: message.isRetired,
    wasWiped: message.wasEmptied,
    wasBootRejected: message.isStartDenied,
    raisedNoSpace: message.raisedNoSpace,
    peerBoots: new Map(message.peers.map(({ memberId: id, count, nonce }) => [memberId(id), { count, nonce }])),
  };
  return { record, writeCount: message.writeCount };
}

/** The result of reading both copies at startup. */
export interface StoredCopies {
  /** The record is "absent" in a new or restored directory, and in one that was written by Trimast before 0.4.0. */
  readonly record: HardStateRecord | "absent" | "damaged";
  readonly writeCount: number;
  /** The names of the files that are missing or damaged. The next write replaces them. */
  readonly missingOrDamagedFiles: readonly string[];
}

const isIntact = (copy: RecordCopy | "absent" | "damaged" | undefined): copy is RecordCopy => typeof copy === "object";

export async function readHardStateRecord(disk: Disk): Promise<StoredCopies> {
  const copies = await Promise.all(HARD_STATE_FILES.map((path) => readCopy(disk, path)));
  const [newest] = copies.filter(isIntact).sort((a, b) => b.writeCount - a.writeCount);
  const missingOrDamagedFiles = HARD_STATE_FILES.filter((_, i) => !isIntact(copies[i]));
  if (newest !== undefined) return { ...newest, missingOrDamagedFiles };
  return { record: copies.includes("damaged") ? "damaged" : "absent", writeCount: 0, missingOrDamagedFiles };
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

/**
 * Keeps the record durable. Both copies are overwritten in place and concurrently, which takes the time of one sync and needs no free
 * space.
 */
export class HardStateFile {
  readonly #disk: Disk;
  readonly #missingOrDamagedFiles: readonly string[];
  #record: HardStateRecord;
  #writeCount: number;
  #files: readonly DiskFile[] | undefined;
  #lastWrite: Promise<void> = Promise.resolve();
  /** True if a write is scheduled but has not begun. It will include all updates that are made until then. */
  #isQueued = false;
  #isClosed = false;

  /** The constructor does not write `record`. The first call of `update` does. */
  constructor(disk: Disk, stored: StoredCopies, record: HardStateRecord) {
    this.#disk = disk;
    this.#missingOrDamagedFiles = stored.missingOrDamagedFiles;
    this.#writeCount = stored.writeCount;
    this.#record = record;
  }

  /** The record with all updates so far, including those that are not durable yet. */
  get record(): HardStateRecord {
    return this.#record;
  }

  /** Resolves when the changes are durable. If a write fails, this call and every later one reject, and the process must stop. */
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
    // The process that created the files may have been killed before it synced the directory, so sync it now. That is unnecessary if a
    // file has just been replaced, because `replaceFile` syncs the directory.
    if (this.#missingOrDamagedFiles.length === 0) await this.#disk.syncDirectory(".");
  }

  async #openAndWrite(path: string, bytes: Bytes): Promise<DiskFile> {
    const isReplaced = this.#missingOrDamagedFiles.includes(path);
    if (isReplaced) await this.#disk.replaceFile(path, bytes);
    const file = await this.#disk.open(path, "write");
    if (!isReplaced) await file.writeDurably(0, bytes);
    return file;
  }
}
