import { asBuffer, type Bytes, check, crc32c, index, type MemberId, memberId, type Term, term } from "../../../../lib/base/index.ts";
import type { Disk, DiskFile } from "../../../../lib/host/index.ts";
import { type Position, StoredPromise } from "../../../../lib/wire/gen/trimast-promise.ts";
import type { Floor, LogPosition } from "../../../raft/types.ts";
import type { WalIdentity, WalPosition } from "../../../wal/types.ts";
import type { RecordedBoot } from "../../decision/index.ts";

// Persists a store member's hard state record: its Raft term and vote, and the facts that are needed to detect lost data. The record is
// kept in two identical files outside the write-ahead log (WAL). It reveals two kinds of loss:
//
// 1. The WAL was truncated. The record says how far the WAL had been written, so the member notices at startup if the WAL ends earlier.
//
// 2. The whole data directory was wiped or replaced by an old copy. Only the member's peers can notice that. At each boot (process
//    start), the member increments a counter and picks a nonce. It sends both in its handshakes, and each peer records them. A peer
//    rejects a handshake that contradicts what it has recorded:
//    - An old copy has an old counter. For example, m2 has recorded boot 7 of m1, and m1 now announces boot 5.
//    - A wiped directory has a new tag. The tag is a random ID that a directory gets at its first boot. It forms the upper 16 bits of
//      every nonce.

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
   * True if all of this directory's nonces contain the same tag, so that peers can check the tag. It is false for a directory that an
   * older Trimast version created, because those versions randomized the whole nonce.
   */
  readonly hasOneTag?: boolean;
  /** The WAL had been written at least up to this segment file and batch of entries. If it ends earlier, it was truncated. */
  readonly walPosition: WalPosition;
  /** The term and index of the last log entry at a clean shutdown. The next boot clears it. */
  readonly logEndAtShutdown: LogPosition | undefined;
  /**
   * Set if the member may have lost the end of its log. The floor is the highest term and index that the member may have acknowledged.
   * Until the log reaches the floor again, the member's vote is restricted, so that it does not help to elect a leader that lacks
   * committed entries. `floor.isProven` is false if the missing end may be just a torn write, which was never acknowledged.
   */
  readonly floor: Floor | undefined;
  /**
   * The term and index of the last snapshot that the member began to install. A key-value state that is ahead of the log normally means
   * that the log was truncated. If the state is at exactly this position, a crash has merely interrupted the installation.
   */
  readonly installingSnapshot: LogPosition | undefined;
  /** True if the cluster has other voting members, so that this member can fetch a snapshot if it loses its key-value state. */
  readonly hasPeers: boolean;
  /**
   * True if the member must never start from this directory again. It is set when a rejected handshake proves that the directory was
   * wiped or is an old copy. Such a directory may lack votes that the member has cast.
   */
  readonly isRetired: boolean;
  /** Gives the reason for `isRetired`: true if the directory was wiped, and false if it is an old copy. */
  readonly wasWiped?: boolean;
  /**
   * True if a peer has rejected the last boot's handshake, but the peer's own directory may be the wrong one. The next boot then reuses
   * the counter and the nonce. Otherwise an old copy could raise its counter, and eventually be accepted, just by restarting many times.
   */
  readonly wasBootRejected?: boolean;
  /** True if this member raised the NOSPACE alarm for its own disk, and is therefore responsible for clearing it. */
  readonly raisedNoSpace: boolean;
  /** The counter and nonce of each peer's latest known boot, against which this member checks the peer's handshakes. */
  readonly peerBoots: ReadonlyMap<MemberId, RecordedBoot>;
}

/** The files and their protobuf message (`StoredPromise`) are named after what the member has promised its peers, such as its vote. */
export const HARD_STATE_FILES = ["promise.1", "promise.2"] as const;
/** The file is one sector, which a disk writes atomically. Layout: u32 CRC-32C of the rest, u16 length, the message, zeroes. */
const FILE_BYTES = 512;
const CRC_BYTES = 4;
const HEADER_BYTES = 6;
/** These two limits ensure that the whole record fits in the sector. */
export const PEER_BOOTS_MAX = 10;
export const NONCES_MAX = 16;

/** Returns the contents of a file. Some fields have different names in the protobuf schema, and `decode` maps them back. */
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
  /** The two open files. The first write opens them. */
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

  /**
   * Resolves when the changes are durable. If a write fails, this call and every later one reject, and the process must stop.
   * A call after `close` schedules no write, so its changes may be lost.
   */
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
    // An earlier process may have created the files and been killed before it synced the directory, so the first write must sync it.
    const hasReplacedFile = this.#missingOrDamagedFiles.length > 0;
    // Replacing a file has synced the directory already.
    if (!hasReplacedFile) await this.#disk.syncDirectory(".");
  }

  async #openAndWrite(path: string, bytes: Bytes): Promise<DiskFile> {
    const needsReplacing = this.#missingOrDamagedFiles.includes(path);
    if (needsReplacing) await this.#disk.replaceFile(path, bytes);
    const file = await this.#disk.open(path, "write");
    if (!needsReplacing) await file.writeDurably(0, bytes);
    return file;
  }
}
