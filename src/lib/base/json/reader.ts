/** What a reader makes of JSON, so that its caller decides what may be lost: digits of numbers, repeated keys, positions. */
export interface JsonShapes<V> {
  number(digits: string): V;
  list(items: V[]): V;
  /** `at`: where the value begins in the text. */
  object(entries: readonly JsonEntry<V>[]): V;
}
export interface JsonEntry<V> {
  readonly key: string;
  readonly value: V;
  readonly at: number;
}
type Scalar = null | boolean | string;

/** Why a text is not JSON, in the words of Go's encoding/json; callers add the rest of the sentence. */
export type JsonFault =
  | { readonly kind: "end" }
  | { readonly kind: "depth" }
  | { readonly kind: "character"; readonly character: string; readonly where: string };
export class JsonFaultError extends Error {
  override readonly name = "JsonFaultError";
  readonly fault: JsonFault;
  /** In characters. */
  readonly offset: number;
  constructor(fault: JsonFault, offset: number) {
    super(fault.kind === "character" ? `invalid character '${fault.character}' ${fault.where}` : fault.kind);
    this.fault = fault;
    this.offset = offset;
  }
}

const SPACE = /[ \t\n\r]*/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: JSON forbids exactly these in a string.
const PLAIN = /[^"\\\u0000-\u001f]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;

/** Reads JSON by hand, for texts of which JSON.parse would lose something. Methods throw JsonFaultError. */
export class JsonReader<V> {
  readonly #text: string;
  readonly #shapes: JsonShapes<V | Scalar>;
  readonly #depthMax: number;
  #at = 0;
  constructor(text: string, shapes: JsonShapes<V | Scalar>, depthMax: number) {
    this.#text = text;
    this.#shapes = shapes;
    this.#depthMax = depthMax;
  }

  /** The next character that is no white space; "" at the end. */
  peek(): string {
    SPACE.lastIndex = this.#at;
    SPACE.test(this.#text);
    this.#at = SPACE.lastIndex;
    return this.#text[this.#at] ?? "";
  }
  end(): void {
    if (this.peek() !== "") throw this.#unexpected("after top-level value");
  }
  value(depth = 0): V | Scalar {
    if (depth > this.#depthMax) throw new JsonFaultError({ kind: "depth" }, this.#at);
    switch (this.peek()) {
      case "{":
        return this.#object(depth);
      case "[":
        return this.#list(depth);
      case '"':
        return this.#string();
      case "t":
        return this.#word("true", true);
      case "f":
        return this.#word("false", false);
      case "n":
        return this.#word("null", null);
      default:
        return this.#number();
    }
  }

  #unexpected(where: string): JsonFaultError {
    const character = this.#text[this.#at];
    return new JsonFaultError(character === undefined ? { kind: "end" } : { kind: "character", character, where }, this.#at);
  }
  #word<T>(word: string, value: T): T {
    for (const c of word) {
      if (this.#text[this.#at] !== c) throw this.#unexpected(`in literal ${word}`);
      this.#at++;
    }
    return value;
  }
  #number(): V | Scalar {
    NUMBER.lastIndex = this.#at;
    const digits = NUMBER.exec(this.#text)?.[0];
    if (digits === undefined) throw this.#unexpected("looking for beginning of value");
    this.#at += digits.length;
    return this.#shapes.number(digits);
  }
  #string(): string {
    const from = this.#at++;
    for (;;) {
      PLAIN.lastIndex = this.#at;
      PLAIN.test(this.#text);
      this.#at = PLAIN.lastIndex;
      const c = this.#text[this.#at];
      if (c === '"') break;
      if (c !== "\\") throw this.#unexpected("in string literal");
      ESCAPE.lastIndex = this.#at;
      if (!ESCAPE.test(this.#text)) {
        this.#at++;
        throw this.#unexpected("in string escape code");
      }
      this.#at = ESCAPE.lastIndex;
    }
    this.#at++;
    // As Go does, put a replacement where half of a surrogate pair stands.
    return (JSON.parse(this.#text.slice(from, this.#at)) as string).toWellFormed();
  }
  #list(depth: number): V | Scalar {
    const items: (V | Scalar)[] = [];
    this.#at++;
    if (this.peek() === "]") this.#at++;
    else
      do items.push(this.value(depth + 1));
      while (this.#hasMore("]", "after array element"));
    return this.#shapes.list(items);
  }
  #object(depth: number): V | Scalar {
    const entries: JsonEntry<V | Scalar>[] = [];
    this.#at++;
    if (this.peek() === "}") this.#at++;
    else
      do entries.push(this.#entry(depth));
      while (this.#hasMore("}", "after object key:value pair"));
    return this.#shapes.object(entries);
  }
  #entry(depth: number): JsonEntry<V | Scalar> {
    if (this.peek() !== '"') throw this.#unexpected("looking for beginning of object key string");
    const key = this.#string();
    if (this.peek() !== ":") throw this.#unexpected("after object key");
    this.#at++;
    this.peek();
    const at = this.#at;
    return { key, value: this.value(depth + 1), at };
  }
  #hasMore(end: string, where: string): boolean {
    const c = this.peek();
    if (c !== end && c !== ",") throw this.#unexpected(where);
    this.#at++;
    return c === ",";
  }
}
