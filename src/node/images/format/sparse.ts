import { type Bytes, concatBytes, copyBytes, latin1, NO_BYTES } from "../../../lib/base/index.ts";
import { ImageFormatError } from "./error.ts";

/** What a file with holes is read as. */
export type SparseEvent = { readonly kind: "data"; readonly bytes: Bytes } | { readonly kind: "hole"; readonly sizeBytes: number };
interface Segment {
  readonly offset: number;
  readonly sizeBytes: number;
}

/** Before the keys of GNU's records in extended headers. */
export const SPARSE = "GNU.sparse.";
const MAP = `${SPARSE}map`;
const BLOCK_BYTES = 512;
/** As text. */
const MAP_BYTES_MAX = 1024 * 1024;

/** Keeps a record. The oldest version has one for each number of the map, the next one a list. */
export function keepSparseRecord(records: Map<string, string>, key: string, value: string): void {
  const isPart = key === `${SPARSE}offset` || key === `${SPARSE}numbytes`;
  if (!isPart) records.set(key, value);
  else records.set(MAP, records.has(MAP) ? `${records.get(MAP)},${value}` : value);
}

/**
 * The content of a file that is stored without its holes, as tar(1) with `--sparse --format=pax` and bsdtar write it. Source: GNU tar's manual, "Storing
 * Sparse Files".
 */
export class SparseFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** undefined: the map comes before the data. */
  #segments: readonly Segment[] | undefined;
  #mapBytes: Bytes = NO_BYTES;
  #next = 0;
  #at = 0;

  private constructor(records: ReadonlyMap<string, string>) {
    this.name = records.get(`${SPARSE}name`) ?? "";
    this.sizeBytes = numberOf(records.get(`${SPARSE}realsize`) ?? records.get(`${SPARSE}size`));
    const map = records.get(MAP);
    if (records.get(`${SPARSE}major`) !== "1") this.#segments = this.#segmentsOf(map === undefined || map === "" ? [] : map.split(","));
  }
  /** undefined: the entry has no holes. */
  static from(records: ReadonlyMap<string, string>): SparseFile | undefined {
    return records.has(`${SPARSE}major`) || records.has(MAP) ? new SparseFile(records) : undefined;
  }

  push(chunk: Bytes): readonly SparseEvent[] {
    let bytes = this.#segments === undefined ? this.#readMap(chunk) : chunk;
    const events: SparseEvent[] = [];
    while (bytes.length > 0) {
      const segment = this.#segments?.[this.#next];
      if (segment === undefined) throw invalid();
      if (segment.offset > this.#at) events.push(this.#holeUntil(segment.offset));
      const taken = bytes.subarray(0, segment.offset + segment.sizeBytes - this.#at);
      if (taken.length > 0) events.push({ kind: "data", bytes: taken });
      this.#at += taken.length;
      bytes = bytes.subarray(taken.length);
      if (this.#at === segment.offset + segment.sizeBytes) this.#next++;
    }
    return events;
  }
  /** After all that is stored. */
  finish(): readonly SparseEvent[] {
    const isWhole = this.#segments?.slice(this.#next).every(({ sizeBytes }) => sizeBytes === 0);
    if (!isWhole) throw invalid();
    return this.sizeBytes > this.#at ? [this.#holeUntil(this.sizeBytes)] : [];
  }

  #holeUntil(offset: number): SparseEvent {
    const sizeBytes = offset - this.#at;
    this.#at = offset;
    return { kind: "hole", sizeBytes };
  }
  /** Lines with a count and then so many pairs of numbers, which fill whole blocks. Returns what comes after them. */
  #readMap(chunk: Bytes): Bytes {
    this.#mapBytes = this.#mapBytes.length === 0 ? copyBytes(chunk) : concatBytes([this.#mapBytes, chunk]);
    const lines = latin1(this.#mapBytes.subarray(0, MAP_BYTES_MAX)).split("\n");
    const count = lines.length > 1 ? numberOf(lines[0]) : Number.POSITIVE_INFINITY;
    const numbers = lines.slice(1, 1 + count * 2);
    // The last line has no end yet.
    if (lines.length <= 1 + count * 2) {
      if (this.#mapBytes.length >= MAP_BYTES_MAX) throw invalid();
      return NO_BYTES;
    }
    const length = [lines[0] ?? "", ...numbers].reduce((sum, line) => sum + line.length + 1, 0);
    const end = Math.ceil(length / BLOCK_BYTES) * BLOCK_BYTES;
    if (this.#mapBytes.length < end) return NO_BYTES;
    this.#segments = this.#segmentsOf(numbers);
    return this.#mapBytes.subarray(end);
  }
  #segmentsOf(numbers: readonly string[]): readonly Segment[] {
    const segments: Segment[] = [];
    let end = 0;
    for (let i = 0; i < numbers.length; i += 2) {
      const [offset, sizeBytes] = [numberOf(numbers[i]), numberOf(numbers[i + 1])];
      if (offset < end || offset + sizeBytes > this.sizeBytes) throw invalid();
      end = offset + sizeBytes;
      segments.push({ offset, sizeBytes });
    }
    return segments;
  }
}

function numberOf(text = ""): number {
  if (!/^\d{1,15}$/.test(text)) throw invalid();
  return Number(text);
}
const invalid = (): ImageFormatError => new ImageFormatError("tar: invalid map of a sparse file");
