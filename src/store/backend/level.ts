import { join } from "node:path";
import { Bug, type Bytes, check, keptBytes } from "../../lib/base/index.ts";
import { removeGeneration } from "../disposal/index.ts";
import { type Current, FORMAT, generationName, writeCurrent } from "./files.ts";
import { EVERYTHING, Generation, type Range } from "./generation.ts";
import type { RunningMarker } from "./marker.ts";
import { Overlay } from "./overlay.ts";
import { PackCursor, type Pair } from "./pack.ts";
import { PackLayer, type Tops, topsOf } from "./pack-layer.ts";
import { SerialQueue } from "./serial-queue.ts";
import type { Backend, BackendOptions, BackendSnapshot, CheckpointMeta, PairCursor, Replacement, SpaceKey } from "./types.ts";

interface Opened {
  /** The marker is in the state `suspect` at this point. */
  readonly marker: RunningMarker;
  readonly current: Current;
  readonly generation: Generation;
}

/** The database that a replacement fills. Once it is `committing`, CURRENT may name it even if the commit fails, so it is never removed. */
interface Successor {
  readonly number: number;
  readonly generation: Generation;
  /** Stops at the first failed write: the log may then end in half a record, and no further record may follow that. */
  readonly writes: SerialQueue;
  phase: "filling" | "committing" | "abandoned";
}

/** An overlay in memory above a LevelDB that only contains complete checkpoints. */
export class LevelBackend implements Backend {
  readonly #options: BackendOptions & { readonly cacheBytes: number };
  readonly #marker: RunningMarker;
  #tops: Tops;
  readonly #overlay: Overlay<PackLayer>;
  readonly #queue = new SerialQueue();
  #current: Current;
  #generation: Generation;
  /** Replaced generations that still have readers. */
  readonly #retired = new Set<Generation>();
  /** Set from `beginReplace` until the replacement is committed or removed, or has failed to open. */
  #replacing: Promise<Successor> | undefined;
  #isProved = false;
  #closed = false;

  constructor(options: BackendOptions & { readonly cacheBytes: number }, opened: Opened) {
    this.#options = options;
    this.#marker = opened.marker;
    this.#current = opened.current;
    this.#generation = opened.generation;
    this.#tops = topsOf(opened.generation.tops);
    this.#overlay = new Overlay(() => new PackLayer(this.#tops));
  }

  get checkpointed(): CheckpointMeta | undefined {
    return this.#generation.meta;
  }

  /** Returns a copy, because a view would keep a whole pack in memory, and the packs of a layer are reused. */
  get(key: SpaceKey): Bytes | undefined {
    const layered = this.#overlay.get(key);
    const view = layered === undefined ? this.#generation.get(key) : (layered ?? undefined);
    return view && keptBytes(view, "reads");
  }

  packOf(key: SpaceKey): PairCursor | undefined {
    const stored = this.#overlay.get(key) === undefined ? this.#generation.storedPackOf(key) : undefined;
    return stored && new PackCursor(stored);
  }

  put(key: SpaceKey, value: Bytes): void {
    this.#overlay.put(key, value);
  }

  reserve(key: SpaceKey, bytes: number): Buffer | undefined {
    return this.#overlay.layerFor(key).reserve(key, bytes);
  }

  delete(key: SpaceKey): void {
    this.#overlay.put(key, null);
  }

  pendingBytes(): number {
    return this.#overlay.pendingBytes();
  }

  /** The layer is closed at the call, not when the checkpoint's turn comes: later writes are not part of what `meta` describes. */
  checkpoint(meta: CheckpointMeta): Promise<void> {
    check(!this.#closed, "backend used after close");
    const layer = this.#overlay.freeze();
    return this.#queue.run(() => this.#write(layer, meta));
  }

  scan(range: Range): AsyncIterable<readonly Pair[]> {
    const generation = this.#generation;
    const pin = generation.pin();
    const proved = () => this.#markReadable();
    return (async function* () {
      try {
        yield* generation.pairs(range, pin);
        await proved();
      } finally {
        await generation.unpin(pin);
      }
    })();
  }

  /** Reads everything once and checks it. Throws BackendDamaged. */
  async verifyAll(): Promise<void> {
    for await (const _ of this.scan(EVERYTHING));
  }

  async snapshot(): Promise<BackendSnapshot> {
    const generation = this.#generation;
    const pin = generation.pin();
    const meta = pin.stored?.meta;
    let released = meta === undefined;
    if (meta === undefined) {
      await generation.unpin(pin);
      throw new Bug("snapshot before the first checkpoint");
    }
    return {
      meta,
      pairs: () => generation.pairs(EVERYTHING, pin),
      release: async () => {
        if (released) return;
        released = true;
        await generation.unpin(pin);
      },
    };
  }

  async beginReplace(): Promise<Replacement> {
    check(!this.#closed, "backend used after close");
    check(this.#replacing === undefined, "one replacement at a time");
    this.#replacing = this.#createSuccessor();
    try {
      const successor = await this.#replacing;
      const { generation, writes } = successor;
      return {
        put: (pairs) => writes.run(() => generation.write(layerOf(pairs, generation).settle())),
        commit: (meta) => this.#commit(successor, meta),
        abandon: () => this.#abandon(successor),
      };
    } catch (error) {
      this.#replacing = undefined;
      throw error;
    }
  }

  sizeBytes(): Promise<number> {
    return this.#generation.sizeBytes();
  }

  async defragment(): Promise<void> {
    await this.#generation.defragment();
  }

  /** Writes no data. An unfinished replacement is closed, and the next open removes it. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#queue.idle();
    // A failure is reported to the caller of `beginReplace`, not here.
    const [replacing] = await Promise.allSettled([this.#replacing]);
    const successor = replacing.status === "fulfilled" ? replacing.value : undefined;
    await successor?.writes.idle();
    for (const generation of [this.#generation, ...this.#retired, successor?.generation]) await generation?.close();
    if (this.#generation.hasMetDamage) await this.#marker.write("suspect");
    // A failed write may have left a torn record, which the next start only accepts if the marker is there.
    else if (!this.#queue.hasFailed) await this.#marker.write("clean");
  }

  /** Called after a successful scan or checkpoint. Writes the marker only the first time. */
  async #markReadable(): Promise<void> {
    if (this.#isProved || this.#closed) return;
    this.#isProved = true;
    await this.#marker.write("killed");
  }

  async #write(layer: PackLayer, meta: CheckpointMeta): Promise<void> {
    const format = this.#formatFor(meta);
    const raisesBar = format === FORMAT.locksOutOlderReleases && this.#current.format < format;
    if (raisesBar) await this.#setCurrent({ ...this.#current, format });
    await this.#generation.write(layer.settle(), meta);
    this.#overlay.drop(layer);
    layer.release();
    await this.#markReadable();
    // Write CURRENT at most once per checkpoint. The raised format already implies that the database exists, so `used` can wait.
    if (!this.#current.used && !raisesBar) await this.#setCurrent({ ...this.#current, used: true, format });
  }

  #formatFor(meta: CheckpointMeta): number {
    return Math.max(this.#current.format, meta.barsOlderReleases === true ? FORMAT.locksOutOlderReleases : FORMAT.packs);
  }

  async #createSuccessor(): Promise<Successor> {
    const number = this.#current.generation + 1;
    await this.#removeGeneration(number);
    const location = join(this.#options.nativeDirectory, generationName(number));
    const generation = await Generation.open(location, { ...this.#options, mayCreate: true });
    return { number, generation, writes: new SerialQueue(), phase: "filling" };
  }

  async #abandon(successor: Successor): Promise<void> {
    if (successor.phase !== "filling" || this.#closed) return;
    successor.phase = "abandoned";
    try {
      await successor.writes.idle();
      await successor.generation.close();
      await this.#removeGeneration(successor.number);
    } finally {
      this.#replacing = undefined;
    }
  }

  async #commit(successor: Successor, meta: CheckpointMeta): Promise<void> {
    check(!this.#closed, "backend used after close");
    check(successor.phase === "filling", "a replacement ends once");
    successor.phase = "committing";
    await this.#queue.run(() => this.#replace(successor, meta));
  }

  /** The new database is complete and synced before CURRENT names it, which is the commit. */
  async #replace({ generation, number, writes }: Successor, meta: CheckpointMeta): Promise<void> {
    await writes.run(() => generation.write(layerOf([], generation).settle(), meta));
    const { disk, directory } = this.#options;
    await disk.syncDirectory(`${directory}/${generationName(number)}`);
    await disk.syncDirectory(directory);
    await this.#setCurrent({ generation: number, used: true, format: this.#formatFor(meta) });
    const [old, oldNumber] = [this.#generation, number - 1];
    this.#generation = generation;
    this.#tops = topsOf(generation.tops);
    this.#overlay.clear();
    this.#replacing = undefined;
    this.#retired.add(old);
    await old.retire(async () => {
      this.#retired.delete(old);
      await this.#removeGeneration(oldNumber);
    });
  }

  async #setCurrent(current: Current): Promise<void> {
    await writeCurrent(this.#options.disk, this.#options.directory, current);
    this.#current = current;
  }

  async #removeGeneration(number: number): Promise<void> {
    const { disk, directory } = this.#options;
    await removeGeneration(disk, { path: `${directory}/${generationName(number)}`, number }, { current: this.#current.generation });
  }
}

function layerOf(pairs: readonly Pair[], generation: Generation): PackLayer {
  const layer = new PackLayer(topsOf(generation.tops));
  for (const [key, value] of pairs) layer.put(key, value);
  return layer;
}
