import { type Bytes, crc32c, fromLatin1 } from "../../lib/base/index.ts";
import { EtcdError, type HashKvResult } from "../etcd/api/index.ts";
import { NONE } from "./index/revision-log.ts";
import { COMPACTION_HASH_BYTES_MAX, COMPACTION_HASH_STEP_RECORDS, HASH_BUFFER_BYTES, HASH_STEP_BYTES } from "./limits.ts";
import { RecordReader } from "./record-reader.ts";
import type { Store } from "./store.ts";
import type { HashRun, Mvcc } from "./types.ts";

/** etcd's bucket name, which begins its hash. */
const SEED = crc32c(fromLatin1("key"));

/** etcd's record key: main, '_', sub, both 8 bytes big endian, and 't' after a tombstone's. */
const NAME_BYTES_MAX = 18;

/** Collects the hash's input, because the checksum of one long buffer is much cheaper than that of many short ones. */
class HashInput {
  readonly #bytes = new Uint8Array(HASH_BUFFER_BYTES);
  readonly #view = new DataView(this.#bytes.buffer);
  #used = 0;
  #crc = SEED;

  add(main: number, sub: number, isTombstone: boolean, record: Bytes): void {
    const bytes = this.#bytes;
    if (this.#used + NAME_BYTES_MAX + record.length > bytes.length) this.digest();
    let at = this.#writeNumber(this.#used, main);
    bytes[at] = 0x5f;
    at = this.#writeNumber(at + 1, sub);
    if (isTombstone) bytes[at++] = 0x74;
    this.#used = at;
    if (at + record.length > bytes.length) this.#crc = crc32c(record, this.digest());
    else {
      bytes.set(record, at);
      this.#used += record.length;
    }
  }

  /** Returns the checksum of everything that was added so far. */
  digest(): number {
    this.#crc = crc32c(this.#bytes, this.#crc, 0, this.#used);
    this.#used = 0;
    return this.#crc;
  }

  #writeNumber(at: number, value: number): number {
    this.#view.setUint32(at, Math.floor(value / 0x1_0000_0000));
    this.#view.setUint32(at + 4, value >>> 0);
    return at + 8;
  }
}

/** etcd keeps ten hashes too. */
const KNOWN_MAX = 10;

/**
 * At the revision of a compaction, etcd responds with the hash from before it, although the records that it covers are gone. So a compaction
 * takes that hash before its sweep. Hashes that were asked for are remembered too, for stores that are too large for that.
 */
export class KnownHashes {
  #known: readonly HashKvResult[] = [];
  #ofCompactions: readonly HashKvResult[] = [];
  #compactionRun: HashRun | undefined;

  /** Returns the run for a compaction at this revision. Call it before the compaction is promised. */
  static planCompaction(store: Store, revision: number): HashRun | undefined {
    // As in etcd, there is no hash if the previous sweep has deleted only a part of its records.
    const isPossible = store.sweptRevision === store.compactRevision && store.recordBytes <= COMPACTION_HASH_BYTES_MAX;
    return isPossible ? new Run(store, revision, { isBeforeSweep: true }) : undefined;
  }

  beginCompaction(run: HashRun | undefined): void {
    this.#compactionRun ??= run;
  }

  /** The sweep must wait while this returns "more". */
  stepCompaction(): "done" | "more" {
    const run = this.#compactionRun;
    this.#compactionRun = undefined;
    if (run === undefined) return "done";
    try {
      const result = run.step(COMPACTION_HASH_STEP_RECORDS);
      if (result === undefined) this.#compactionRun = run;
      else this.#ofCompactions = [result, ...this.#ofCompactions].slice(0, KNOWN_MAX);
    } catch {
      // A record that cannot be read must not stop the sweep, which may be about to delete it.
    }
    return this.#compactionRun === undefined ? "done" : "more";
  }

  ofCompaction(revision: number): HashKvResult | undefined {
    return this.#ofCompactions.find((h) => h.hashRevision === revision);
  }

  begin(store: Store, revision: number): HashRun {
    const isCompacted = revision !== 0 && revision === store.compactRevision;
    const known = isCompacted ? this.#known.find((h) => h.hashRevision === revision && h.compactRevision < revision) : undefined;
    if (known !== undefined) return { step: () => known };
    const run = beginHash(store, revision);
    return {
      step: (recordsMax) => {
        const result = run.step(recordsMax);
        if (result !== undefined) this.#known = [result, ...this.#known].slice(0, KNOWN_MAX);
        return result;
      },
    };
  }
}

/** Records above the compact revision are the same on all members, however far each has swept. */
export function hashRevisions(store: Store, { after, upTo, bytesMax }: Parameters<Mvcc["hashRevisions"]>[0]): number {
  let crc = SEED;
  let bytes = 0;
  store.log.walk(after + 1, 0, (pos) => {
    if (store.log.main(pos) > upTo) return false;
    const record = store.recordAt(pos);
    crc = crc32c(record, crc);
    bytes += record.length;
    return bytes < bytesMax;
  });
  return crc;
}

function beginHash(store: Store, revision: number): HashRun {
  const at = revision === 0 ? store.current : revision;
  checkRevision(store, at);
  return new Run(store, at);
}

function checkRevision(store: Store, at: number): void {
  if (at < store.compactRevision) throw new EtcdError("compacted");
  if (at > store.current) throw new EtcdError("futureRevision");
}

/**
 * Writes between two steps are above the hashed revision. A compaction between two steps restarts the hash with the new compact revision:
 * the result covers that revision by definition, and records of the old one may be gone.
 */
class Run implements HashRun {
  readonly #store: Store;
  readonly #at: number;
  /** A compaction's own run keeps the earlier compact revision, because no record is deleted until it ends. */
  readonly #isBeforeSweep: boolean;
  #compact: number;
  #keepFrom: number;
  #input = new HashInput();
  #main = 0;
  #sub = 0;

  constructor(store: Store, at: number, { isBeforeSweep } = { isBeforeSweep: false }) {
    this.#isBeforeSweep = isBeforeSweep;
    this.#store = store;
    this.#at = at;
    this.#compact = store.compactRevision;
    // A compaction keeps the record at its revision even if that is a tombstone, so etcd's set of records to keep is never empty.
    this.#keepFrom = isBeforeSweep ? at : keepFrom(store, at);
  }

  step(recordsMax: number): HashKvResult | undefined {
    const store = this.#store;
    if (!this.#isBeforeSweep && store.compactRevision !== this.#compact) this.#restart();
    let left = Math.max(1, recordsMax);
    let bytesLeft = HASH_STEP_BYTES;
    let done = true;
    const { log } = store;
    const reader = new RecordReader(store.options.space);
    log.walk(this.#main, this.#sub, (pos) => {
      const main = log.main(pos);
      const sub = log.sub(pos);
      if (main > this.#at) return false;
      if (left-- === 0 || bytesLeft <= 0) {
        this.#main = main;
        this.#sub = sub;
        done = false;
        return false;
      }
      if (!this.#isHashed(pos, main)) return true;
      const record = reader.read(main, sub);
      this.#input.add(main, sub, log.isTombstone(pos), record);
      bytesLeft -= record.length;
      return true;
    });
    return done ? { hash: this.#input.digest(), compactRevision: this.#compact, hashRevision: this.#at } : undefined;
  }

  #restart(): void {
    checkRevision(this.#store, this.#at);
    this.#compact = this.#store.compactRevision;
    this.#keepFrom = keepFrom(this.#store, this.#at);
    this.#input = new HashInput();
    this.#main = 0;
    this.#sub = 0;
  }

  /**
   * Of compacted revisions, only records that a compaction at the hashed revision would keep are hashed; never a tombstone at the
   * compact revision.
   */
  #isHashed(pos: number, main: number): boolean {
    if (main > this.#compact) return true;
    const { log } = this.#store;
    if (log.isTombstone(pos)) return false;
    const newer = log.newer(pos);
    return newer === NONE || log.main(newer) > this.#keepFrom;
  }
}

/**
 * A compacted record counts if its key has no newer record at or below this revision. That is the hashed revision, with one exception: if
 * no key exists at that revision, etcd's set of records to keep is empty, and then etcd hashes all records that the compaction kept.
 */
function keepFrom(store: Store, at: number): number {
  if (at >= store.current && store.liveKeys > 0) return at;
  let lives = false;
  store.log.walk(0, 0, (pos) => {
    if (store.log.main(pos) > at) return false;
    if (store.log.isTombstone(pos)) return true;
    const newer = store.log.newer(pos);
    lives = newer === NONE || store.log.main(newer) > at;
    return !lives;
  });
  return lives ? at : store.compactRevision;
}
