import { bucketOf } from "./digest.ts";
import { RUN_FIRST_BYTES } from "./limits.ts";
import type { Layer, Layered } from "./overlay.ts";
import { PACK_HEAD_BYTES, PAIR_HEAD_BYTES, type Pack, type Pair, pairsOf } from "./pack.ts";
import { PackRun } from "./pack-run.ts";
import type { SpaceKey } from "./types.ts";

export type Write = readonly [SpaceKey, Layered];

/**
 * The highest key that each bucket ever contained, including pending ones. A key above it is new, and such keys come in order. Each bucket
 * has its own object: nearly every put updates one, and setting a map's entry costs five times as much as setting a field.
 */
export type Tops = Map<number, Top>;
interface Top {
  key: SpaceKey;
}
export const topsOf = (keys: ReadonlyMap<number, SpaceKey>): Tops => new Map([...keys].map(([bucket, key]) => [bucket, { key }]));

/** A layer in the form that the database stores. */
export interface Settled {
  /** Changes of pairs that are stored or may be, in order of keys. */
  readonly changes: readonly Write[];
  readonly packs: readonly Pack[];
  /** New highest keys of the buckets that got new pairs. */
  readonly tops: ReadonlyMap<number, SpaceKey>;
}

/** New pairs are written directly into packs: they need no object each, and a checkpoint passes the packs on unchanged. */
export class PackLayer implements Layer {
  readonly #tops: Tops;
  readonly #runs = new Map<number, PackRun>();
  /** Changes of keys that may be stored already, or that are in a pack of this layer. */
  readonly #changes = new Map<SpaceKey, Layered>();
  /** The bucket of the last write, because most writes go to the same one. */
  #bucket = -1;
  #top: Top = { key: "" };
  #run: PackRun | undefined;
  bytes = 0;

  constructor(tops: Tops) {
    this.#tops = tops;
  }

  get(key: SpaceKey): Layered | undefined {
    if (this.#changes.size > 0) {
      const changed = this.#changes.get(key);
      if (changed !== undefined) return changed;
    }
    return this.#runs.get(bucketOf(key))?.get(key);
  }

  put(key: SpaceKey, value: Layered): void {
    this.bytes += key.length + (value?.length ?? 0);
    if (bucketOf(key) !== this.#bucket) this.#turnTo(bucketOf(key));
    if (key <= this.#top.key) this.#changes.set(key, value);
    // A key above the highest one does not exist, so there is nothing to delete. A tombstone would hide a later put.
    else if (value !== null) this.#runFor(key).add(key, value);
  }

  /** Returns undefined for a key that is not new. */
  reserve(key: SpaceKey, bytes: number): Buffer | undefined {
    if (bucketOf(key) !== this.#bucket) this.#turnTo(bucketOf(key));
    if (key <= this.#top.key) return undefined;
    this.bytes += key.length + bytes;
    return this.#runFor(key).reserve(key, bytes);
  }

  /** Called once the layer is in the database, and has left the overlay. */
  release(): void {
    for (const run of this.#runs.values()) run.release();
  }

  /** The layer's packs, and its changes to stored pairs in order of keys. Changes to pairs in its own packs are already applied. */
  settle(): Settled {
    const tops = new Map([...this.#runs].map(([bucket, run]) => [bucket, run.last]));
    const packs: Pack[] = [];
    let changes: readonly Write[] = [...this.#changes].sort(byKey);
    for (const [bucket, run] of this.#runs) {
      const own = run.finish();
      const first = (own[0] as Pack).key;
      const inside = changes.filter(([key]) => bucketOf(key) === bucket && key >= first);
      if (inside.length === 0) {
        for (const pack of own) packs.push(pack);
        continue;
      }
      changes = changes.filter(([key]) => bucketOf(key) !== bucket || key < first);
      for (const pack of changed(run, own, inside)) packs.push(pack);
    }
    return { changes, packs, tops };
  }

  /** Makes `key` the top of its bucket, and returns the run that it must be added to. */
  #runFor(key: SpaceKey): PackRun {
    if (this.#run === undefined) {
      this.#run = new PackRun(RUN_FIRST_BYTES);
      this.#runs.set(this.#bucket, this.#run);
    }
    this.#top.key = key;
    return this.#run;
  }

  #turnTo(bucket: number): void {
    this.#bucket = bucket;
    this.#top = this.#tops.get(bucket) ?? { key: "" };
    this.#tops.set(bucket, this.#top);
    this.#run = this.#runs.get(bucket);
  }
}

const byKey = (a: Write, b: Write): number => (a[0] < b[0] ? -1 : 1);

function changed(run: PackRun, packs: readonly Pack[], changes: readonly Write[]): readonly Pack[] {
  const byPack = new Map<number, Write[]>();
  for (const write of changes) {
    const at = run.find(write[0]);
    const writes = byPack.get(at);
    if (writes === undefined) byPack.set(at, [write]);
    else writes.push(write);
  }
  return packs.flatMap((pack, at) => {
    const writes = byPack.get(at);
    return writes === undefined ? [pack] : repack(pack.key, pack.stored, writes);
  });
}

/**
 * Applies the writes to one pack. Returns the packs that replace it, the first of them under the same key; none when nothing is left.
 * `stored` is undefined if there is no such pack yet.
 */
export function repack(packKey: SpaceKey | undefined, stored: Buffer | undefined, writes: readonly Write[]): readonly Pack[] {
  const bytes = writes.reduce(
    (sum, [key, value]) => sum + PAIR_HEAD_BYTES + key.length + (value?.length ?? 0),
    stored?.length ?? PACK_HEAD_BYTES,
  );
  const run = new PackRun(bytes, packKey);
  for (const [key, value] of merged(stored === undefined ? [] : pairsOf(stored), writes)) run.add(key, value);
  return run.finish();
}

/** Merges two sorted lists; a write replaces the pair with the same key. */
function* merged(pairs: readonly Pair[], writes: readonly Write[]): Generator<Pair> {
  let at = 0;
  for (const [key, value] of writes) {
    for (; at < pairs.length && (pairs[at] as Pair)[0] < key; at++) yield pairs[at] as Pair;
    if (pairs[at]?.[0] === key) at++;
    if (value !== null) yield [key, value];
  }
  for (; at < pairs.length; at++) yield pairs[at] as Pair;
}
