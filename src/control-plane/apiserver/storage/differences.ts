/** A place is written as one character, which must not be the quotation mark. */
const FIRST_PLACE = '"'.charCodeAt(0) + 1;
/** JSON has no control characters, so a piece never begins with one of these. */
const AS_KNOWN = "\u0001";
const AS_UUID = "\u0002";
/** The dictionary is small, because it has a one-byte index and is searched linearly. */
const KNOWN_MAX = 32;
const UUID_CHARACTERS = 36;
const UUID_BYTES = 16;
/** Where the two digits of each byte stand. */
const DIGITS_AT = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
const DASHES_AT = [8, 13, 18, 23];
const DIGITS = Array.from("0123456789abcdef", (digit) => digit.charCodeAt(0));
const DASH = "-".charCodeAt(0);
const QUOTE = '"'.charCodeAt(0);
/** Codes of the characters that are being put together: a call into Node for each would take as long as all the rest. */
const uuid: number[] = Array(UUID_BYTES).fill(0);
const uuidCharacters: number[] = Array(UUID_CHARACTERS).fill(DASH);

/**
 * The pieces of a text that are not as in `from`, which has as many, each after the character of its place. An object's name and times stand in it several times, and
 * in its key: again they take two characters. A UUID takes its 16 bytes.
 */
export function differences(from: readonly string[], whole: string, key: string): string {
  const known = namesIn(key);
  const parts: string[] = [];
  let start = 0;
  for (let at = 0; at < from.length; at++) {
    const expected = from[at] as string;
    let end = start + expected.length;
    const isSame = (end === whole.length || whole.charCodeAt(end) === QUOTE) && whole.startsWith(expected, start);
    if (!isSame) {
      end = at === from.length - 1 ? whole.length : whole.indexOf('"', start);
      parts.push(String.fromCharCode(at + FIRST_PLACE), shortened(whole.slice(start, end), known));
    }
    start = end + 1;
  }
  // Joined, it is a text of its own: V8 would keep the whole of which these are parts.
  return parts.join("");
}
/** Counts the quote-delimited segments. */
export function countPieces(whole: string): number {
  let count = 1;
  for (let at = whole.indexOf('"'); at >= 0; at = whole.indexOf('"', at + 1)) count++;
  return count;
}
function shortened(piece: string, known: string[]): string {
  const which = known.indexOf(piece);
  if (which >= 0) return `${AS_KNOWN}${String.fromCharCode(which)}`;
  learn(piece, known);
  const bytes = uuidBytes(piece);
  return bytes === undefined ? `${piece}"` : `${AS_UUID}${bytes}`;
}
function learn(piece: string, known: string[]): void {
  if (piece.length > 1 && known.length < KNOWN_MAX) known.push(piece);
}

/** A piece of a text that is looked for, in the forms that it may have among differences. */
export interface Sought {
  readonly piece: string;
  readonly shortened: string;
}
export const sought = (piece: string): Sought => ({ piece, shortened: shortened(piece, []) });
/** False: the piece is none of these differences. */
export const mayBeAmong = ({ piece, shortened: form }: Sought, text: string, key: string): boolean =>
  text.includes(form) || key.includes(piece);

/** What `differences` wrote, one piece after the other. */
export class Differences {
  readonly #text: string;
  readonly #known: string[];
  #at = 0;
  constructor(text: string, key: string) {
    this.#text = text;
    this.#known = namesIn(key);
  }
  /** The place of the next piece, to be followed by `piece`; undefined at the end. */
  place(): number | undefined {
    return this.#at < this.#text.length ? this.#text.charCodeAt(this.#at++) - FIRST_PLACE : undefined;
  }
  piece(): string {
    const mark = this.#text[this.#at];
    if (mark === AS_KNOWN) {
      this.#at += 2;
      return this.#known[this.#text.charCodeAt(this.#at - 1)] as string;
    }
    const piece = mark === AS_UUID ? this.#uuid() : this.#plain();
    learn(piece, this.#known);
    return piece;
  }
  #uuid(): string {
    const from = this.#at + 1;
    this.#at = from + UUID_BYTES;
    return uuidText(this.#text.slice(from, this.#at));
  }
  #plain(): string {
    const from = this.#at;
    const to = this.#text.indexOf('"', from);
    this.#at = to + 1;
    return this.#text.slice(from, to);
  }
}

/** The object's name, and what stands before its last dot: an event is named after its object. */
function namesIn(key: string): string[] {
  const name = key.slice(key.lastIndexOf("/") + 1);
  const dot = name.lastIndexOf(".");
  return dot > 0 ? [name, name.slice(0, dot)] : [name];
}

/** As characters of one byte each. undefined: it is none, or is written otherwise. */
function uuidBytes(piece: string): string | undefined {
  if (piece.length !== UUID_CHARACTERS || DASHES_AT.some((at) => piece.charCodeAt(at) !== DASH)) return undefined;
  for (let i = 0; i < UUID_BYTES; i++) {
    const at = DIGITS_AT[i] as number;
    const [high, low] = [digitValue(piece.charCodeAt(at)), digitValue(piece.charCodeAt(at + 1))];
    if (high < 0 || low < 0) return undefined;
    uuid[i] = (high << 4) | low;
  }
  return String.fromCharCode(...uuid);
}
/** -1: no hexadecimal digit in lower case. */
const digitValue = (code: number): number => (code >= 0x30 && code <= 0x39 ? code - 0x30 : code >= 0x61 && code <= 0x66 ? code - 0x57 : -1);
function uuidText(bytes: string): string {
  for (let i = 0; i < UUID_BYTES; i++) {
    const [at, byte] = [DIGITS_AT[i] as number, bytes.charCodeAt(i)];
    uuidCharacters[at] = DIGITS[byte >>> 4] as number;
    uuidCharacters[at + 1] = DIGITS[byte & 15] as number;
  }
  return String.fromCharCode(...uuidCharacters);
}
