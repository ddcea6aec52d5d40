import { countPieces, Differences, differences, mayBeAmong, type Sought } from "./differences.ts";

/** Longer texts are few, and to compare them would take its time. */
const PIECES_MAX = 1_000;
/** A text that shares less with its pattern is a pattern for others. */
const SHARE_MAX = 0.5;
/** A pattern takes as much memory as several texts: it stays for so many. */
const USES_MIN = 64;
/** Texts of other forms than those of the newest patterns are rare. */
const PATTERNS_MAX = 64;

/** JSON texts of one kind say mostly the same. Of one that is hardly read any more, only what differs from an earlier text is kept. */
export interface Packed {
  /** `key`: of the object, as when it was packed. */
  text(key: string): string;
  /** False: the piece does not stand between two quotation marks of the text. */
  mayHave(piece: Sought, key: string): boolean;
}

/** The parts between the quotation marks of a text. */
class Pattern implements Packed {
  readonly pieces: readonly string[];
  /** Where each begins in the text. */
  readonly starts: readonly number[];
  readonly #text: string;
  #distinct: ReadonlySet<string> | undefined;
  uses = 0;
  constructor(pieces: readonly string[]) {
    this.pieces = pieces;
    this.#text = pieces.join('"');
    let at = 0;
    this.starts = pieces.map(({ length }) => {
      at += length + 1;
      return at - length - 1;
    });
  }
  text(): string {
    return this.#text;
  }
  mayHave({ piece }: Sought): boolean {
    this.#distinct ??= new Set(this.pieces);
    return this.#distinct.has(piece);
  }
}

class Different implements Packed {
  readonly #from: Pattern;
  readonly #differences: string;
  constructor(from: Pattern, text: string) {
    this.#from = from;
    this.#differences = text;
  }
  text(key: string): string {
    const text = this.#from.text();
    const { pieces, starts } = this.#from;
    const rest = new Differences(this.#differences, key);
    let [whole, at] = ["", 0];
    for (let place = rest.place(); place !== undefined; place = rest.place()) {
      const start = starts[place] as number;
      whole += text.slice(at, start) + rest.piece();
      at = start + (pieces[place] as string).length;
    }
    return whole + text.slice(at);
  }
  mayHave(piece: Sought, key: string): boolean {
    return this.#from.mayHave(piece) || mayBeAmong(piece, this.#differences, key);
  }
}

export class Packer {
  /** By their number of pieces: texts that differ in it have other fields. */
  readonly #patterns = new Map<number, Pattern>();

  /** undefined: it takes least as it is. */
  pack(value: string, key: string): Packed | undefined {
    const count = countPieces(value);
    if (count > PIECES_MAX) return undefined;
    const pattern = this.#patterns.get(count);
    if (pattern !== undefined) {
      pattern.uses++;
      const text = differences(pattern.pieces, value, key);
      if (text.length < value.length * SHARE_MAX) return new Different(pattern, text);
      if (pattern.uses < USES_MIN) return undefined;
    }
    const next = new Pattern(value.split('"'));
    this.#patterns.delete(count);
    this.#patterns.set(count, next);
    const [oldest] = this.#patterns.keys();
    if (this.#patterns.size > PATTERNS_MAX && oldest !== undefined) this.#patterns.delete(oldest);
    return next;
  }
}
