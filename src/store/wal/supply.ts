import type { Bytes } from "../../lib/base/index.ts";
import { type Disk, DiskError, type DiskFile, type Log } from "../../lib/host/index.ts";
import { type LogSegment, removeDisposableFile, retireSegment, type SegmentProof } from "../disposal/index.ts";
import { blankName } from "./format.ts";
import { FILL_CHUNK_BYTES, FILL_PIECES_MAX, FILLED_AT_FRACTION, PREPARE_AT_FRACTION } from "./limits.ts";

/** A prepared file that becomes a segment later: it has its full length and a temporary name. */
export interface Blank {
  readonly path: string;
  readonly file: DiskFile;
  readonly sizeBytes: number;
  /** Zero-filled, not recycled. */
  readonly fresh: boolean;
}

interface Recycled {
  readonly path: string;
  readonly sizeBytes: number;
}

/** Prepares segment files ahead of time, because filling 16 MiB with zeroes takes 45 ms, and no append should wait for that. */
export class SegmentSupply {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #log: Log;
  readonly #recycledMax: number;
  readonly #recycled: Recycled[] = [];
  #names = 0;
  #prepared: { readonly sizeBytes: number; readonly blank: Promise<Blank | DiskError> } | undefined;
  /** The part of the next segment that should be filled by now. */
  #dueFraction = 0;
  #closed = false;

  constructor(options: {
    readonly disk: Disk;
    readonly directory: string;
    readonly log: Log;
    readonly recycledSegmentsMax: number;
  }) {
    this.#disk = options.disk;
    this.#directory = options.directory;
    this.#log = options.log;
    this.#recycledMax = options.recycledSegmentsMax;
  }

  /** Size of the old segments that wait for reuse. */
  idleBytes(): number {
    return this.#recycled.reduce((sum, file) => sum + file.sizeBytes, 0);
  }

  /**
   * Prepares a file in the background, at a pace that follows the used part of the current segment. A failure is logged, and `take` tries
   * again.
   */
  prepare(sizeBytes: number, usedFraction: number): void {
    this.#dueFraction = (usedFraction - PREPARE_AT_FRACTION) / (FILLED_AT_FRACTION - PREPARE_AT_FRACTION);
    if (this.#dueFraction <= 0 || this.#closed || this.#prepared !== undefined) return;
    const blank = this.#make(sizeBytes).catch((error: unknown) => {
      if (!(error instanceof DiskError)) throw error;
      if (!this.#closed) this.#log.warn("cannot prepare the next log segment yet", { error: error.message });
      return error;
    });
    this.#prepared = { sizeBytes, blank };
  }

  /** Returns a file of at least `sizeBytes`, already prepared if `prepare` had enough time. */
  async take(sizeBytes: number): Promise<Blank> {
    this.#dueFraction = 1;
    const prepared = this.#prepared;
    this.#prepared = undefined;
    const blank = await prepared?.blank;
    if (blank === undefined || blank instanceof DiskError) return this.#make(sizeBytes);
    if (blank.sizeBytes >= sizeBytes) return blank;
    await this.#discard(blank);
    return this.#make(sizeBytes);
  }

  /**
   * Takes segments that the log no longer needs. Those of `keepBytes` are kept for reuse, the others are removed. Durable when it resolves:
   * otherwise a crash could bring back the old directory entry for a file that has new contents.
   */
  async retire(files: readonly (Recycled & LogSegment)[], proof: SegmentProof, keepBytes: number): Promise<void> {
    const kept: Recycled[] = [];
    for (const file of files) {
      if (file.sizeBytes === keepBytes && this.#recycled.length + kept.length < this.#recycledMax) {
        const path = this.#temporaryName();
        await retireSegment(this.#disk, file, proof, path);
        kept.push({ path, sizeBytes: file.sizeBytes });
      } else {
        await retireSegment(this.#disk, file, proof);
      }
    }
    await this.#disk.syncDirectory(this.#directory);
    this.#recycled.push(...kept);
  }

  async close(): Promise<void> {
    this.#closed = true;
    const blank = await this.#prepared?.blank;
    this.#prepared = undefined;
    if (blank !== undefined && !(blank instanceof DiskError)) await this.#discard(blank);
    for (const file of this.#recycled.splice(0)) await removeDisposableFile(this.#disk, file.path);
  }

  async #make(sizeBytes: number): Promise<Blank> {
    const at = this.#recycled.findIndex((file) => file.sizeBytes >= sizeBytes);
    const [recycled] = at < 0 ? [] : this.#recycled.splice(at, 1);
    if (recycled !== undefined) {
      return { ...recycled, file: await this.#disk.open(recycled.path, "write"), fresh: false };
    }
    const path = this.#temporaryName();
    const file = await this.#disk.open(path, "create");
    try {
      await this.#fill(file, sizeBytes);
    } catch (error) {
      await this.#discard({ path, file });
      throw error;
    }
    return { path, file, sizeBytes, fresh: true };
  }

  async #fill(file: DiskFile, sizeBytes: number): Promise<void> {
    for (let at = 0; at < sizeBytes;) {
      if (this.#closed) throw new DiskError("ECANCELED", this.#directory, "prepare a segment in");
      const overduePieces = Math.ceil((this.#dueFraction * sizeBytes - at) / FILL_CHUNK_BYTES);
      const end = Math.min(sizeBytes, at + FILL_CHUNK_BYTES * Math.min(Math.max(overduePieces, 1), FILL_PIECES_MAX));
      await writeZeroes(file, at, end);
      at = end;
    }
    await file.sync();
  }

  async #discard(blank: { readonly path: string; readonly file: DiskFile }): Promise<void> {
    await blank.file.close();
    await removeDisposableFile(this.#disk, blank.path);
  }

  #temporaryName(): string {
    this.#names++;
    return `${this.#directory}/${blankName(this.#names)}`;
  }
}

/** Starts all pieces together. It waits for all of them even if one fails, because the caller then closes the file. */
async function writeZeroes(file: DiskFile, from: number, to: number): Promise<void> {
  const writes: Promise<void>[] = [];
  for (let at = from; at < to; at += FILL_CHUNK_BYTES) writes.push(file.write(at, zeroes(Math.min(FILL_CHUNK_BYTES, to - at))));
  for (const result of await Promise.allSettled(writes)) if (result.status === "rejected") throw result.reason;
}

let sharedZeroes: Bytes | undefined;
function zeroes(length: number): Bytes {
  sharedZeroes ??= Buffer.alloc(FILL_CHUNK_BYTES);
  return length === FILL_CHUNK_BYTES ? sharedZeroes : sharedZeroes.subarray(0, length);
}
