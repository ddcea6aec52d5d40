import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { type Bytes, check, noteGarbage } from "../../lib/base/index.ts";
import { DiskError, type Log } from "../../lib/host/index.ts";
import { addPack, bucketOf, copyDigests, type Digests, digestOf, firstDifference, removePack } from "./digest.ts";
import { Directory } from "./directory.ts";
import { ignoreMissingFile, requireFile, retryOnceIfDamaged, translateLevelError } from "./failures.ts";
import { CHANGED_PACKS_MAX, OPEN_SLICE_KEYS, PACK_BYTES, RECLAIM_BYTES_MIN, SCAN_SLICE_BYTES, SCAN_SLICE_PACKS } from "./limits.ts";
import { isMetaKey, MetaKeys, metaKeyBehind } from "./meta-keys.ts";
import { type NativeDb, openNative } from "./native.ts";
import { crcOf, PACK_HEAD_BYTES, type Pack, type Pair, pairsOf, valueIn, verifyPack } from "./pack.ts";
import { repack, type Settled, type Write } from "./pack-layer.ts";
import { Reclaimer } from "./reclaimer.ts";
import { CRC_BYTES, decodeMeta, encodeMeta, encodeStored, type StoredMeta, verifyStored } from "./record.ts";
import { BackendDamaged, type CheckpointMeta, type SpaceKey } from "./types.ts";

export type Range = { readonly from: SpaceKey; readonly to: SpaceKey };
type Batch = ReturnType<NativeDb["batch"]>;

export const EVERYTHING: Range = { from: "", to: "\u0100" };

/** A view of the database that later writes do not change. */
export interface Pin {
  readonly snapshot: ReturnType<NativeDb["snapshot"]>;
  readonly stored: StoredMeta | undefined;
}

export interface GenerationOptions {
  readonly cacheBytes: number;
  readonly mayCreate: boolean;
  readonly log: Log;
  /** Written in format 1, one pair per key: readable, but not writable. */
  readonly unpacked?: boolean;
}

/** Beyond those of all packs. */
const [LOWEST_KEY, HIGHEST_KEY]: readonly [SpaceKey, SpaceKey] = ["\0", "\xff\xff\xff\xff"];

/** One database directory. A replacement creates the next generation; the old one stays until its last reader has finished. */
export class Generation {
  readonly #db: NativeDb;
  readonly location: string;
  readonly #unpacked: boolean;
  readonly #directory: Directory;
  readonly #metaKeys: MetaKeys;
  /** The meta key of the batch that is being written: a snapshot may already contain it. */
  #underWay: SpaceKey | undefined;
  /** New packs that the running batch splits off from others: until it is written, their pairs are still in the old packs. */
  #parted: ReadonlySet<SpaceKey> = new Set();
  /** The last pack that was read, because neighbouring keys are often read one after the other. */
  #lastRead: { readonly packKey: SpaceKey; readonly stored: Buffer } | undefined;
  #meta: CheckpointMeta | undefined;
  #digests: Digests;
  #readers = 0;
  #retire: (() => Promise<void>) | undefined;
  readonly #reclaimer: Reclaimer;
  #hasMetDamage = false;

  private constructor(db: NativeDb, location: string, keys: StoredKeys, options: GenerationOptions) {
    this.#db = db;
    this.location = location;
    this.#unpacked = options.unpacked === true;
    this.#directory = keys.directory;
    this.#metaKeys = keys.metaKeys;
    this.#reclaimer = new Reclaimer({ db, directory: keys.directory, sizeBytes: () => this.sizeBytes(), log: options.log });
    const stored = this.#readMeta();
    this.#meta = stored?.meta;
    this.#digests = stored?.digests ?? new Map();
  }

  /** An existing database must have passed `inspectDatabase`. */
  static async open(location: string, options: GenerationOptions): Promise<Generation> {
    const db = await openNative(location, options);
    try {
      const keys = await retryOnceIfDamaged(() => storedKeys(db, location));
      const generation = new Generation(db, location, keys, options);
      await generation.#noteLeftovers(keys);
      return generation;
    } catch (error) {
      await db.close();
      throw error;
    }
  }

  /** What earlier processes removed and LevelDB has kept. */
  async #noteLeftovers({ directory }: StoredKeys): Promise<void> {
    const dead = (await this.sizeBytes()) - directory.size * PACK_BYTES;
    if (dead < RECLAIM_BYTES_MIN) return;
    // Before the first key that is left, and after the last one, too: old revisions have the lowest keys.
    this.#reclaimer.note(LOWEST_KEY, dead);
    this.#reclaimer.note(HIGHEST_KEY, 0);
  }

  get meta(): CheckpointMeta | undefined {
    return this.#meta;
  }

  /** True once a read or write has thrown BackendDamaged. */
  get hasMetDamage(): boolean {
    return this.#hasMetDamage;
  }

  /** Returns a view of the value's pack. */
  get(key: SpaceKey): Bytes | undefined {
    const stored = this.storedPackOf(key);
    return stored && valueIn(stored, PACK_HEAD_BYTES, stored.length, key);
  }

  /** Returns the verified pack that has the key if it is stored. */
  storedPackOf(key: SpaceKey): Buffer | undefined {
    for (let at = this.#directory.find(key); ; at--) {
      const packKey = this.#directory.at(at);
      if (packKey === undefined) return undefined;
      const stored = this.#readPack(packKey);
      if (stored !== undefined || !this.#parted.has(packKey)) return stored;
    }
  }

  /** The highest key that each bucket ever held. */
  get tops(): ReadonlyMap<number, SpaceKey> {
    return new Map([...this.#digests].map(([bucket, { topKey }]) => [bucket, topKey]));
  }

  /** Writes one atomic, synced batch. With `meta` it is a checkpoint; without, it is part of a replacement that has no readers yet. */
  async write(layer: Settled, meta?: CheckpointMeta): Promise<void> {
    check(!this.#unpacked, "a generation of format 1 is only read");
    const next = new NextBatch(this.#db.batch(), copyDigests(this.#digests));
    await this.#change(next, layer.changes);
    const parted = new Set(next.added);
    for (const pack of layer.packs) next.put(pack);
    for (const [bucket, top] of layer.tops) digestOf(next.digests, bucket).topKey = top;
    this.#parted = parted;
    for (const key of next.added) this.#directory.add(key);
    await this.#commit(next, meta);
    this.#parted = new Set();
    this.#lastRead = undefined;
    for (const key of next.removed) this.#directory.remove(key);
    this.#digests = next.digests;
    for (const [key, bytes] of next.dead) this.#reclaimer.note(key, bytes);
    this.#reclaimer.start();
  }

  /** Reads the packs that the changes affect, and writes them back whole. */
  async #change(next: NextBatch, changes: readonly Write[]): Promise<void> {
    const touched = this.#touchedBy(changes);
    for (let from = 0; from < touched.length; from += CHANGED_PACKS_MAX) {
      const slice = touched.slice(from, from + CHANGED_PACKS_MAX);
      const olds = await this.#readPacks(slice.map((each) => each.packKey));
      for (const [at, { packKey, writes }] of slice.entries()) {
        const stored = olds[at];
        if (packKey !== undefined && stored !== undefined) next.remove({ key: packKey, stored });
        for (const pack of repack(packKey, stored, writes)) next.put(pack);
      }
    }
  }

  #touchedBy(changes: readonly Write[]): readonly Touched[] {
    const touched: Touched[] = [];
    for (const write of changes) {
      const packKey = this.#packOf(write[0]);
      const last = touched[touched.length - 1];
      if (last !== undefined && last.packKey === packKey && bucketOf((last.writes[0] as Write)[0]) === bucketOf(write[0])) {
        last.writes.push(write);
      } else touched.push({ packKey, writes: [write] });
    }
    return touched;
  }

  /** Returns undefined for a key below the first pack of its bucket. */
  #packOf(key: SpaceKey): SpaceKey | undefined {
    const packKey = this.#directory.at(this.#directory.find(key));
    return packKey !== undefined && bucketOf(packKey) === bucketOf(key) ? packKey : undefined;
  }

  async #commit(next: NextBatch, meta: CheckpointMeta | undefined): Promise<void> {
    for (const key of next.removed) next.batch.del(key);
    if (meta === undefined) return this.#writeBatch(next.batch);
    const key = metaKeyBehind(next.digests);
    const obsolete = this.#metaKeys.obsolete(key, next.lowest);
    for (const each of obsolete) next.batch.del(each);
    next.batch.put(key, encodeStored(key, encodeMeta({ meta, digests: next.digests })));
    this.#underWay = key;
    await this.#writeBatch(next.batch);
    this.#underWay = undefined;
    this.#metaKeys.advance(key, obsolete);
    this.#meta = { appliedIndex: meta.appliedIndex, appliedTerm: meta.appliedTerm, state: meta.state };
  }

  pin(): Pin {
    const snapshot = this.#db.snapshot();
    // If this throws, the snapshot closes with the database, and no reader is counted.
    const stored = this.#readMeta(snapshot);
    this.#readers++;
    return { snapshot, stored };
  }

  async unpin(pin: Pin): Promise<void> {
    await pin.snapshot.close();
    this.#readers--;
    await this.#retireIfUnread();
  }

  /** Pairs in order, each verified. Buckets that the range covers completely are also compared with the checkpoint's digest. */
  async *pairs(range: Range, pin: Pin): AsyncGenerator<readonly Pair[]> {
    try {
      yield* this.#scan(range, pin);
    } catch (error) {
      const failure = translateLevelError(error, this.location, "read");
      throw failure instanceof BackendDamaged ? await this.#scanAgain(range, pin, failure) : failure;
    }
  }

  /** Rescans to confirm damage. The first scan fails even if the second succeeds, because its caller may have received too few pairs. */
  async #scanAgain(range: Range, pin: Pin, first: BackendDamaged): Promise<unknown> {
    try {
      for await (const _ of this.#scan(range, pin));
    } catch (error) {
      return this.#failure(error, "read");
    }
    return new DiskError("EIO", this.location, "two reads gave different data in", { cause: first });
  }

  async *#scan(range: Range, pin: Pin): AsyncGenerator<readonly Pair[]> {
    const found: Digests = new Map();
    const iterator = this.#db.iterator({
      gte: await this.#packAtOrBelow(range.from, pin),
      lt: range.to,
      snapshot: pin.snapshot,
      highWaterMarkBytes: SCAN_SLICE_BYTES,
    });
    // Read one slice ahead: the database works while the previous slice is processed.
    let ahead = iterator.nextv(SCAN_SLICE_PACKS);
    try {
      for (;;) {
        const entries = await ahead;
        if (entries.length === 0) break;
        ahead = iterator.nextv(SCAN_SLICE_PACKS);
        // If the caller stops early, a failure of the slice read ahead must not become an unhandled rejection.
        ahead.catch(() => {});
        const pairs = this.#unpack(entries, found).filter(([key]) => key >= range.from && key < range.to);
        if (pairs.length > 0) yield pairs;
      }
    } finally {
      await ahead.catch(() => {});
      await iterator.close();
    }
    const difference = firstDifference(pin.stored?.digests ?? new Map(), found, range);
    if (difference !== undefined) throw new BackendDamaged(difference);
  }

  /** Bytes of all files. */
  async sizeBytes(): Promise<number> {
    const names = await requireFile(this.location, "list", () => readdir(this.location));
    // Files that a compaction removes meanwhile count as 0 bytes.
    const sizes = names.map(async (name) => {
      const path = join(this.location, name);
      return (await ignoreMissingFile(path, "stat", () => stat(path)))?.size ?? 0;
    });
    return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
  }

  async defragment(): Promise<void> {
    await this.#db.compactRange(EVERYTHING.from, `${EVERYTHING.to}${EVERYTHING.to}`);
  }

  /** Closes the generation and runs `then` once it has no readers. */
  async retire(then: () => Promise<void>): Promise<void> {
    check(this.#retire === undefined, "a generation retires once");
    this.#retire = then;
    await this.#retireIfUnread();
  }

  async close(): Promise<void> {
    await this.#reclaimer.close();
    await this.#db.close();
  }

  async #retireIfUnread(): Promise<void> {
    if (this.#readers > 0 || this.#retire === undefined) return;
    const then = this.#retire;
    this.#retire = async () => {};
    await this.#reclaimer.close();
    await this.#db.close();
    await then();
  }

  #readPack(packKey: SpaceKey): Buffer | undefined {
    if (this.#lastRead?.packKey === packKey) return this.#lastRead.stored;
    const stored = this.#read(packKey, verifyPack);
    if (stored === undefined) return undefined;
    noteGarbage(stored.length);
    this.#lastRead = { packKey, stored };
    return stored;
  }

  /** Reads and verifies one value. Damage is reported only if a second read confirms it. */
  #read(key: SpaceKey, verify: (key: SpaceKey, stored: Buffer) => void, snapshot?: Pin["snapshot"]): Buffer | undefined {
    for (let isFirst = true; ; isFirst = false) {
      try {
        const stored = snapshot === undefined ? this.#db.getSync(key) : this.#db.getSync(key, { snapshot });
        if (stored !== undefined) verify(key, stored);
        return stored;
      } catch (error) {
        if (!(isFirst && translateLevelError(error, this.location, "read") instanceof BackendDamaged)) throw this.#failure(error, "read");
      }
    }
  }

  #failure(error: unknown, operation: "read" | "checkpoint"): unknown {
    const failure = translateLevelError(error, this.location, operation);
    if (failure instanceof BackendDamaged) this.#hasMetDamage = true;
    return failure;
  }

  /** The meta in this snapshot; that of the running batch if the snapshot already contains it. */
  #readMeta(snapshot?: Pin["snapshot"]): StoredMeta | undefined {
    for (const key of [this.#underWay, this.#metaKeys.newest]) {
      const stored = key === undefined ? undefined : this.#read(key, verifyStored, snapshot);
      if (stored !== undefined) return decodeMeta(stored.subarray(CRC_BYTES));
    }
    return undefined;
  }

  /** The key at which a scan must start to include the pair at `from`, according to the snapshot's packs. */
  async #packAtOrBelow(from: SpaceKey, pin: Pin): Promise<SpaceKey> {
    // A pack never spans two buckets.
    if (from.length <= 1) return from;
    const keys = this.#db.keys({ lte: from, gte: from.charAt(0), reverse: true, snapshot: pin.snapshot });
    try {
      for (let key = await keys.next(); key !== undefined; key = await keys.next()) if (!isMetaKey(key)) return key;
      return from;
    } finally {
      await keys.close();
    }
  }

  #unpack(entries: readonly (readonly [SpaceKey, Buffer])[], found: Digests): Pair[] {
    const pairs: Pair[] = [];
    for (const [key, stored] of entries) {
      if (isMetaKey(key)) continue;
      noteGarbage(stored.length);
      if (this.#unpacked) {
        verifyStored(key, stored);
        pairs.push([key, stored.subarray(CRC_BYTES)]);
      } else {
        verifyPack(key, stored);
        for (const pair of pairsOf(stored)) pairs.push(pair);
      }
      addPack(digestOf(found, bucketOf(key)), crcOf(stored));
    }
    return pairs;
  }

  /** Reads and verifies packs. The result is undefined for a key that is undefined or has no pack. */
  async #readPacks(keys: readonly (SpaceKey | undefined)[]): Promise<readonly (Buffer | undefined)[]> {
    try {
      const packs = await this.#db.getMany(keys.map((key) => key ?? ""));
      return keys.map((key, at) => {
        const stored = packs[at];
        if (key === undefined || stored === undefined) return undefined;
        verifyPack(key, stored);
        return stored;
      });
    } catch (error) {
      const failure = translateLevelError(error, this.location, "read");
      if (!(failure instanceof BackendDamaged)) throw failure;
      return keys.map((key) => (key === undefined ? undefined : this.#read(key, verifyPack)));
    }
  }

  async #writeBatch(batch: Batch): Promise<void> {
    try {
      await batch.write({ sync: true });
    } catch (error) {
      throw this.#failure(error, "checkpoint");
    }
  }
}

/** Complete packs for the next batch, and the digests that will be valid after it. */
class NextBatch {
  readonly batch: Batch;
  readonly digests: Digests;
  /** Keys that may be missing in the directory. */
  readonly added = new Set<SpaceKey>();
  readonly removed = new Set<SpaceKey>();
  /** Packs that are removed or replaced, with their sizes. */
  readonly dead: (readonly [SpaceKey, number])[] = [];
  lowest: SpaceKey = EVERYTHING.to;

  constructor(batch: Batch, digests: Digests) {
    this.batch = batch;
    this.digests = digests;
  }

  put({ key, stored }: Pack): void {
    this.batch.put(key, stored);
    addPack(digestOf(this.digests, bucketOf(key)), crcOf(stored));
    // A pack that replaces one with the same key is in the directory already.
    if (!this.removed.delete(key)) this.added.add(key);
    if (key < this.lowest) this.lowest = key;
  }

  remove({ key, stored }: Pack): void {
    removePack(digestOf(this.digests, bucketOf(key)), crcOf(stored));
    this.dead.push([key, stored.length]);
    this.removed.add(key);
    if (key < this.lowest) this.lowest = key;
  }
}

/** A pack and the changes to it, in order. */
interface Touched {
  readonly packKey: SpaceKey | undefined;
  readonly writes: Write[];
}

interface StoredKeys {
  readonly directory: Directory;
  readonly metaKeys: MetaKeys;
}

async function storedKeys(db: NativeDb, location: string): Promise<StoredKeys> {
  const directory = new Directory();
  const metas: SpaceKey[] = [];
  let last: SpaceKey | undefined;
  const keys = db.keys({ highWaterMarkBytes: SCAN_SLICE_BYTES });
  try {
    for (let slice = await keys.nextv(OPEN_SLICE_KEYS); slice.length > 0; slice = await keys.nextv(OPEN_SLICE_KEYS)) {
      for (const key of slice) {
        if (isMetaKey(key)) metas.push(key);
        else directory.add(key);
      }
      last = slice[slice.length - 1];
    }
  } catch (error) {
    throw translateLevelError(error, location, "read");
  } finally {
    await keys.close();
  }
  // The newest meta has the highest key of the database.
  const newest = last !== undefined && isMetaKey(last) ? metas.pop() : undefined;
  return { directory, metaKeys: new MetaKeys(newest, metas) };
}
