import { type Bytes, check } from "../../lib/base/index.ts";
import type { PairCursor, Space } from "../backend/types.ts";
import { isRecordKey, recordKey } from "./space-keys.ts";

/**
 * Reads many records, which should come in the order of their writes. The next one is then usually in the same pack, where it is found
 * without a lookup. A record never changes, so a pack that was read earlier is as good as a new read.
 */
export class RecordReader {
  readonly #space: Space;
  #pack: PairCursor | undefined;

  constructor(space: Space) {
    this.#space = space;
  }

  /** The index must have the record. The result may be a view of its whole pack, so the caller must not keep it. */
  read(main: number, sub: number): Bytes {
    return this.#findInPack(main, sub) ?? this.#lookUp(main, sub);
  }

  #findInPack(main: number, sub: number): Bytes | undefined {
    const pack = this.#pack;
    while (pack?.next()) if (isRecordKey(pack, main, sub)) return pack.value();
    return undefined;
  }

  #lookUp(main: number, sub: number): Bytes {
    const space = this.#space;
    const key = recordKey(main, sub);
    this.#pack = space.packOf?.(key);
    const record = this.#findInPack(main, sub) ?? space.get(key);
    check(record !== undefined, "a record of the index is in the backend");
    return record;
  }
}
