import { asBuffer, type Bytes, concatBytes, copyBytes, latin1, NO_BYTES, pushAll } from "../../../lib/base/index.ts";
import { ImageFormatError } from "./error.ts";
import { nameText } from "./file-name.ts";
import { keepSparseRecord, SPARSE, type SparseEvent, SparseFile } from "./sparse.ts";

export type TarKind = "file" | "hardLink" | "symbolicLink" | "characterDevice" | "blockDevice" | "directory" | "fifo";
export interface TarHeader {
  readonly kind: TarKind;
  readonly path: string;
  /** Target of a link. */
  readonly link: string;
  /** The permission bits, with set-user-id, set-group-id and sticky. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly sizeBytes: number;
  readonly modifiedSeconds: number;
  readonly device: { readonly major: number; readonly minor: number };
  /** Extended attributes, by their names. */
  readonly attributes: ReadonlyMap<string, Bytes>;
}
/** Each header is followed by its data and one `end`. A hole stands for so many zeros. */
export type TarEvent = { readonly kind: "header"; readonly header: TarHeader } | SparseEvent | { readonly kind: "end" };

const BLOCK_BYTES = 512;
/** Extended headers hold long names and attributes. */
const EXTENDED_BYTES_MAX = 1024 * 1024;
const KINDS: Readonly<Record<string, TarKind>> = {
  "\0": "file",
  "0": "file",
  "7": "file",
  "1": "hardLink",
  "2": "symbolicLink",
  "3": "characterDevice",
  "4": "blockDevice",
  "5": "directory",
  "6": "fifo",
};

/** Before the names of extended attributes. */
const ATTRIBUTE = "SCHILY.xattr.";
const NO_ATTRIBUTES: ReadonlyMap<string, Bytes> = new Map();
/** The keys that count here, beside attributes. Others are passed over. */
const KEYS: ReadonlySet<string> = new Set(["gid", "linkpath", "mtime", "path", "size", "uid"]);
type Extended = Map<string, string>;
type State =
  | { readonly kind: "header" }
  | { readonly kind: "extended"; readonly type: string; readonly parts: Bytes[]; left: number; padding: number }
  | { readonly kind: "data"; left: number; readonly padding: number; readonly sparse: SparseFile | undefined }
  | { readonly kind: "padding"; left: number }
  | { readonly kind: "over" };

/** Reads tar as it comes: ustar, pax and GNU. Bytes of `data` are views of what was pushed. */
export class TarReader {
  #state: State = { kind: "header" };
  /** The begin of a header that a chunk cut. */
  #rest: Bytes = NO_BYTES;
  /** Extended records of the next entry. The work for an entry depends on its own records, not on those of the archive. */
  readonly #next: Extended = new Map();
  /** Holds GNU's long name and link for the next entry. As in Go's reader, they take precedence over the PAX records. */
  readonly #longNames: Extended = new Map();
  #attributes = new Map<string, Bytes>();
  #nextBytes = 0;

  /** Throws ImageFormatError; the reader is of no use then. */
  push(chunk: Bytes): readonly TarEvent[] {
    const events: TarEvent[] = [];
    let bytes = this.#rest.length === 0 ? chunk : concatBytes([this.#rest, chunk]);
    this.#rest = NO_BYTES;
    while (bytes.length > 0 && this.#state.kind !== "over") {
      const state = this.#state;
      if (state.kind === "header") {
        if (bytes.length < BLOCK_BYTES) {
          this.#rest = copyBytes(bytes);
          break;
        }
        this.#readHeader(bytes.subarray(0, BLOCK_BYTES), events);
        bytes = bytes.subarray(BLOCK_BYTES);
        continue;
      }
      const taken = bytes.subarray(0, state.left);
      bytes = bytes.subarray(taken.length);
      state.left -= taken.length;
      if (state.kind === "data") pushAll(events, state.sparse?.push(taken) ?? [{ kind: "data", bytes: taken }]);
      if (state.kind === "extended") state.parts.push(copyBytes(taken));
      if (state.left === 0) this.#finishPart(state, events);
    }
    return events;
  }

  /** Call this at the end of the input. Throws if an entry is incomplete, but as in Go's reader, the last padding may be missing. */
  finish(): void {
    const { kind } = this.#state;
    const isBetween = kind === "over" || kind === "padding" || (kind === "header" && this.#rest.length === 0);
    if (!isBetween) throw new ImageFormatError("tar: the archive ends in the middle of an entry");
  }

  #finishPart(state: Exclude<State, { kind: "header" | "over" }>, events: TarEvent[]): void {
    if (state.kind === "data") pushAll(events, [...(state.sparse?.finish() ?? []), { kind: "end" }]);
    if (state.kind === "extended") this.#readExtended(state.type, concatBytes(state.parts));
    const padding = state.kind === "padding" ? 0 : state.padding;
    this.#state = padding === 0 ? { kind: "header" } : { kind: "padding", left: padding };
  }

  #readHeader(block: Bytes, events: TarEvent[]): void {
    if (block.every((byte) => byte === 0)) {
      this.#state = { kind: "over" };
      return;
    }
    checkSum(block);
    const type = latin1(block.subarray(156, 157));
    const size = numberOf(block, 124, 12);
    const padding = paddingOf(size);
    if ("xgLK".includes(type)) {
      this.#nextBytes += size;
      if (this.#nextBytes > EXTENDED_BYTES_MAX) throw new ImageFormatError("tar: an extended header is too large");
      this.#state = size === 0 ? { kind: "header" } : { kind: "extended", type, parts: [], left: size, padding };
      return;
    }
    const attributes = this.#attributes.size === 0 ? NO_ATTRIBUTES : this.#attributes;
    for (const [key, name] of this.#longNames) if (name !== "") this.#next.set(key, name);
    this.#longNames.clear();
    const stored = toHeader(block, type, this.#next);
    const sparse = stored.kind === "file" ? SparseFile.from(this.#next) : undefined;
    const own = sparse && { path: sparse.name || stored.path, sizeBytes: sparse.sizeBytes };
    this.#next.clear();
    if (this.#attributes.size > 0) this.#attributes = new Map();
    this.#nextBytes = 0;
    events.push({ kind: "header", header: { ...stored, ...own, attributes } });
    const data = { kind: "data", left: stored.sizeBytes, padding: paddingOf(stored.sizeBytes), sparse } as const;
    if (data.left === 0) this.#finishPart(data, events);
    else this.#state = data;
  }

  #readExtended(type: string, bytes: Bytes): void {
    // Records for all entries are ignored, as containerd does: tools write comments there.
    if (type === "g") return;
    if (type === "x") {
      // As in Go's reader, only the last of several extended headers applies.
      this.#next.clear();
      this.#attributes.clear();
      readPaxRecords(bytes, this.#next, this.#attributes);
    } else this.#longNames.set(type === "L" ? "path" : "linkpath", textUntilNul(bytes));
  }
}

const paddingOf = (size: number): number => (BLOCK_BYTES - (size % BLOCK_BYTES)) % BLOCK_BYTES;

function toHeader(block: Bytes, type: string, extended: Extended): Omit<TarHeader, "attributes"> {
  const kind = KINDS[type];
  if (kind === undefined) throw new ImageFormatError(`tar: entries of type ${JSON.stringify(type)} are not supported`);
  // An empty value takes an earlier one back.
  const path = extended.get("path") || ustarPath(block);
  return {
    // Archives from before POSIX mark directories by a slash alone.
    kind: kind === "file" && path.endsWith("/") ? "directory" : kind,
    path,
    link: extended.get("linkpath") || textUntilNul(block.subarray(157, 257)),
    mode: numberOf(block, 100, 8) & 0o7777,
    uid: extendedNumber(extended, "uid") ?? numberOf(block, 108, 8),
    gid: extendedNumber(extended, "gid") ?? numberOf(block, 116, 8),
    sizeBytes: kind === "file" ? (extendedNumber(extended, "size") ?? numberOf(block, 124, 12)) : 0,
    modifiedSeconds: extendedNumber(extended, "mtime") ?? numberOf(block, 136, 12),
    device: { major: numberOf(block, 329, 8), minor: numberOf(block, 337, 8) },
  };
}

function ustarPath(block: Bytes): string {
  const name = textUntilNul(block.subarray(0, 100));
  const magic = latin1(block.subarray(257, 263));
  // GNU's format has two timestamps where POSIX has the prefix, but Go before 1.8 wrote a prefix there too.
  const hasPrefix = magic === "ustar\0" || (magic === "ustar " && !(isTime(block, 345) && isTime(block, 357)));
  const prefix = hasPrefix ? textUntilNul(block.subarray(345, 500)) : "";
  return prefix === "" ? name : `${prefix}/${name}`;
}
function isTime(block: Bytes, offset: number): boolean {
  const first = block[offset] ?? 0;
  return first === 0 || first >= 0x80 || /^[0-7\0 ]*$/.test(latin1(block.subarray(offset, offset + 12)));
}

/** Octal digits, or with the first bit set a number in base 256. Negative ones (times before 1970) become 0. */
function numberOf(block: Bytes, offset: number, length: number): number {
  const field = block.subarray(offset, offset + length);
  const first = field[0] ?? 0;
  if (first < 0x80) {
    const digits = latin1(field)
      .replace(/[\0 ]+/g, " ")
      .trim();
    if (!/^[0-7]*$/.test(digits)) throw new ImageFormatError("tar: invalid number in a header");
    return digits === "" ? 0 : Number.parseInt(digits, 8);
  }
  if (first === 0xff) return 0;
  const value = field.subarray(1).reduce((sum, byte) => sum * 256 + byte, first & 0x7f);
  if (!Number.isSafeInteger(value)) throw new ImageFormatError("tar: a number in a header is too large");
  return value;
}

function extendedNumber(extended: Extended, key: string): number | undefined {
  const value = extended.get(key);
  if (value === undefined || value === "") return undefined;
  const number = Number(value);
  if (!Number.isFinite(number) || (key !== "mtime" && !(Number.isSafeInteger(number) && number >= 0))) {
    throw new ImageFormatError(`tar: invalid ${key} in an extended header`);
  }
  return Math.max(0, number);
}

/** Records of `LENGTH KEY=VALUE\n`, where LENGTH counts all of the record. */
function readPaxRecords(bytes: Bytes, into: Extended, attributes: Map<string, Bytes>): void {
  for (let at = 0; at < bytes.length;) {
    const blank = asBuffer(bytes).indexOf(0x20, at);
    const length = Number(blank < 0 ? "" : latin1(bytes.subarray(at, blank)));
    const record = blank < 0 ? NO_BYTES : bytes.subarray(blank + 1, at + length - 1);
    const equals = record.indexOf(0x3d);
    if (!Number.isSafeInteger(length) || length <= 0 || at + length > bytes.length || equals <= 0) {
      throw new ImageFormatError("tar: invalid record in an extended header");
    }
    const key = latin1(record.subarray(0, Math.min(equals, KEY_CHARS_MAX)));
    if (KEYS.has(key)) into.set(key, nameText(record.subarray(equals + 1)));
    else if (key.startsWith(SPARSE)) keepSparseRecord(into, key, nameText(record.subarray(equals + 1)));
    else if (key.startsWith(ATTRIBUTE)) attributes.set(key.slice(ATTRIBUTE.length), record.subarray(equals + 1));
    at += length;
  }
}
/** More than any key that counts: the kernel takes names of 255 bytes. */
const KEY_CHARS_MAX = 300;

function textUntilNul(bytes: Bytes): string {
  const end = bytes.indexOf(0);
  return nameText(end < 0 ? bytes : bytes.subarray(0, end));
}

/** The checksum is the sum of all bytes, with spaces in place of its own field. Some old programs add signed bytes, which Go accepts too. */
function checkSum(block: Bytes): void {
  let [sum, highBytes] = [8 * 0x20, 0];
  for (let i = 0; i < block.length; i++) {
    const byte = i < 148 || i >= 156 ? (block[i] ?? 0) : 0;
    sum += byte;
    highBytes += byte >> 7;
  }
  const stored = numberOf(block, 148, 8);
  if (stored !== sum && stored !== sum - 256 * highBytes) throw new ImageFormatError("tar: invalid checksum of a header");
}
