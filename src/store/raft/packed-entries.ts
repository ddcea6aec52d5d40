import { Bug, type Bytes, borrowExactly, check, type Index, index, releaseBuffer, type Term } from "../../lib/base/index.ts";
import { PACK_BYTES, PACK_ENTRIES, SPARE_PACKS_MAX } from "./limits.ts";
import type { Entry, EntryKind } from "./types.ts";

/** Consecutive entries of one term and kind, with their data in one buffer. Reused once its entries are dropped. */
interface Pack {
  /** Index of the first entry. */
  first: number;
  count: number;
  term: Term;
  kind: EntryKind;
  /** End of each entry's data in `bytes`. */
  readonly ends: Uint32Array;
  readonly bytes: Bytes;
}

/**
 * Applied entries that are kept for a slow follower, and are rarely sent. As single objects they would cost the garbage collector two
 * copies and repeated scans, and each would keep the network frame alive that it arrived in (measured: a tenth of a put's cost). Packs are
 * reused, because memory outside the heap triggers collections as well.
 */
export class PackedEntries {
  #packs: Pack[] = [];
  readonly #spare: Pack[] = [];

  /** Adds the entries that follow the last pack: at most PACK_ENTRIES, and at most PACK_BYTES unless there is only one. */
  add(entries: readonly Entry[]): void {
    for (let from = 0; from < entries.length;) {
      const to = endOfRun(entries, from);
      const size = sizeOf(entries, from, to);
      check(size <= PACK_BYTES || to - from === 1, "only one entry may be larger than a pack");
      this.#packs.push(size > PACK_BYTES ? alone(entries[from] as Entry) : fill(this.#room(size, to - from), entries, from, to));
      from = to;
    }
  }

  /** A small run gets a pack of its own size: otherwise each term of a log with many short terms would take a full pack. */
  #room(bytes: number, entries: number): Pack {
    if (bytes <= PACK_BYTES / 4) return emptyPack(bytes, entries);
    return this.#spare.pop() ?? emptyPack(PACK_BYTES, PACK_ENTRIES);
  }

  /** Returns a copy, because the pack may be reused before the entry is sent. */
  at(at: number): Entry {
    const { first, term, kind, ends, bytes } = this.#packOf(at);
    return { term, index: index(at), kind, data: new Uint8Array(bytes.subarray(startOf(ends, at - first), ends[at - first])) };
  }

  termAt(at: number): Term {
    return this.#packOf(at).term;
  }

  bytesAt(at: number): number {
    const { first, ends } = this.#packOf(at);
    return (ends[at - first] as number) - startOf(ends, at - first);
  }

  /** Drops packs that end at or before `to`. The pack that contains `to` stays whole. */
  dropTo(to: Index): void {
    const kept = this.#packs.findIndex((pack) => pack.first + pack.count - 1 > to);
    for (const pack of this.#packs.splice(0, kept < 0 ? this.#packs.length : kept)) {
      if (pack.bytes.length === PACK_BYTES && pack.ends.length === PACK_ENTRIES && this.#spare.length < SPARE_PACKS_MAX)
        this.#spare.push(pack);
      else if (pack.bytes.length > PACK_BYTES) releaseBuffer(pack.bytes);
    }
  }

  #packOf(at: number): Pack {
    let low = 0;
    let high = this.#packs.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#packs[middle] as Pack).first <= at) low = middle + 1;
      else high = middle;
    }
    const pack = this.#packs[low - 1];
    if (pack === undefined || at >= pack.first + pack.count) throw new Bug(`entry ${at} is not packed`);
    return pack;
  }
}

const startOf = (ends: Uint32Array, n: number): number => (n === 0 ? 0 : (ends[n - 1] as number));

const emptyPack = (bytes: number, entries: number): Pack => ({
  first: 0,
  count: 0,
  term: 0 as Term,
  kind: "command",
  ends: new Uint32Array(entries),
  bytes: new Uint8Array(bytes),
});

/** A large entry is copied too, so that its frame is freed while it is young. The pack owns the borrowed buffer. */
function alone({ index: first, term, kind, data }: Entry): Pack {
  const bytes = borrowExactly(data.length);
  bytes.set(data);
  return { first, count: 1, term, kind, ends: Uint32Array.of(data.length), bytes };
}

function endOfRun(entries: readonly Entry[], from: number): number {
  const { term, kind } = entries[from] as Entry;
  let to = from + 1;
  while (to < entries.length && entries[to]?.term === term && entries[to]?.kind === kind) to++;
  return to;
}

function sizeOf(entries: readonly Entry[], from: number, to: number): number {
  let size = 0;
  for (let i = from; i < to; i++) size += (entries[i] as Entry).data.length;
  return size;
}

function fill(pack: Pack, entries: readonly Entry[], from: number, to: number): Pack {
  const { index: first, term, kind } = entries[from] as Entry;
  let end = 0;
  for (let i = from; i < to; i++) {
    const { data } = entries[i] as Entry;
    pack.bytes.set(data, end);
    end += data.length;
    pack.ends[i - from] = end;
  }
  return Object.assign(pack, { first, count: to - from, term, kind });
}
