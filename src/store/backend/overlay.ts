import { Bug, type Bytes } from "../../lib/base/index.ts";
import { KEY_BYTES_MAX } from "./limits.ts";
import type { SpaceKey } from "./types.ts";

/** null is a tombstone: the key is deleted here, whatever lower layers contain. */
export type Layered = Bytes | null;

/** Writes of one checkpoint. Frozen layers do not change. */
export interface Layer {
  /** undefined: not written in this layer, read the next lower one. */
  get(key: SpaceKey): Layered | undefined;
  put(key: SpaceKey, value: Layered): void;
  /** Size of its keys and values. */
  readonly bytes: number;
}

/** The first char of a key is its bucket; the backend keeps bucket 0 for itself. */
export const RESERVED_BUCKET = 0;

/** Writes that are not durable yet: one open layer, and below it the layers whose checkpoint is being written. */
export class Overlay<L extends Layer> {
  readonly #create: () => L;
  #open: L;
  #frozen: L[] = [];

  constructor(create: () => L) {
    this.#create = create;
    this.#open = create();
  }

  /** undefined: not written here, read the database. */
  get(key: SpaceKey): Layered | undefined {
    const newest = this.#open.get(key);
    if (newest !== undefined || this.#frozen.length === 0) return newest;
    for (let at = this.#frozen.length - 1; at >= 0; at--) {
      const value = this.#frozen[at]?.get(key);
      if (value !== undefined) return value;
    }
    return undefined;
  }

  put(key: SpaceKey, value: Layered): void {
    this.layerFor(key).put(key, value);
  }

  /** Checks the key, and returns the layer that takes writes. */
  layerFor(key: SpaceKey): L {
    // For an empty key, charCodeAt returns NaN.
    if (!(key.charCodeAt(0) > RESERVED_BUCKET)) throw new Bug("key is empty or in the backend's own bucket");
    if (key.length > KEY_BYTES_MAX) throw new Bug(`key of ${key.length} bytes, and ${KEY_BYTES_MAX} is the limit`);
    return this.#open;
  }

  pendingBytes(): number {
    return this.#open.bytes;
  }

  /** Closes the open layer. It stays readable until dropped. */
  freeze(): L {
    const layer = this.#open;
    this.#frozen.push(layer);
    this.#open = this.#create();
    return layer;
  }

  /** Called when the layer's writes are in the database. */
  drop(layer: L): void {
    this.#frozen = this.#frozen.filter((kept) => kept !== layer);
  }

  clear(): void {
    this.#open = this.#create();
    this.#frozen = [];
  }
}

/** A layer as a plain map, for backends in memory. */
export class MapLayer implements Layer {
  readonly writes = new Map<SpaceKey, Layered>();
  bytes = 0;

  get(key: SpaceKey): Layered | undefined {
    return this.writes.get(key);
  }

  put(key: SpaceKey, value: Layered): void {
    this.bytes += key.length + (value?.length ?? 0);
    this.writes.set(key, value);
  }
}
