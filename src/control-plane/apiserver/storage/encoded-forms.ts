import { type Bytes, keptBytes } from "../../../lib/base/index.ts";
import type { Clock, Timer } from "../../../lib/host/index.ts";
import type { CachedObject, DecodeStored } from "./cached-object.ts";
import { ENCODED_BYTES_MAX, ENCODED_MS } from "./limits.ts";

/** The objects of one kind in one encoding. */
export interface EncodedForm {
  has(object: CachedObject): boolean;
  /** Returns the kept bytes, or else encodes the object, and keeps the result if there is room. */
  get(object: CachedObject, encode: () => Bytes): Bytes;
}

/**
 * Keeps objects in the encodings that lists have requested, such as protobuf, so that a repeated list only copies bytes.
 *
 * Nothing is evicted, because a list that is larger than the budget would evict each object just before it needs it again. Everything is
 * dropped after a while instead, which also frees what belonged to objects that have changed since.
 */
export class EncodedForms {
  readonly #clock: Pick<Clock, "after">;
  readonly #bytesMax: number;
  #kinds = new WeakMap<DecodeStored, Map<string, WeakMap<CachedObject, Bytes>>>();
  #bytes = 0;
  #timer: Timer | undefined;

  constructor(clock: Pick<Clock, "after">, bytesMax = ENCODED_BYTES_MAX) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  /** `decode` identifies the kind with its schema, and `name` everything else on which the bytes depend. */
  form(decode: DecodeStored, name: string): EncodedForm {
    const find = (object: CachedObject): Bytes | undefined => this.#kinds.get(decode)?.get(name)?.get(object);
    return {
      has: (object) => find(object) !== undefined,
      get: (object, encode) => find(object) ?? this.#keep(decode, name, object, encode()),
    };
  }

  clear(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#kinds = new WeakMap();
    this.#bytes = 0;
  }

  #keep(decode: DecodeStored, name: string, object: CachedObject, bytes: Bytes): Bytes {
    const cost = bytes.length + ENTRY_BYTES;
    if (this.#bytes + cost > this.#bytesMax) return bytes;
    this.#bytes += cost;
    this.#timer ??= this.#clock.after(ENCODED_MS, () => this.clear());
    (this.#kinds.get(decode)?.get(name) ?? this.#addForm(decode, name)).set(object, keptBytes(bytes));
    return bytes;
  }

  #addForm(decode: DecodeStored, name: string): WeakMap<CachedObject, Bytes> {
    const objects = new WeakMap<CachedObject, Bytes>();
    this.#kinds.set(decode, (this.#kinds.get(decode) ?? new Map()).set(name, objects));
    return objects;
  }
}

/** A Buffer and its entry in a map take about this much memory beside the bytes. */
const ENTRY_BYTES = 128;
