import type { Bytes } from "../../base/index.ts";
import { TAG } from "./der-write.ts";

/** The message has the words of Go's asn1 package: answers of the API contain it. */
export class DerError extends Error {
  override readonly name = "DerError";
}
/** Views of the bytes that were read. */
export interface DerElement {
  /** The identifier byte: class, "constructed" bit and number. */
  readonly tag: number;
  readonly content: Bytes;
  /** With tag and length. */
  readonly whole: Bytes;
}
/** `name` is that of the Go type, for the message. */
export interface Expected {
  readonly tag: number;
  readonly name: string;
}
export const SEQUENCE = (name: string): Expected => ({ tag: TAG.sequence, name });
export const INTEGER: Expected = { tag: TAG.integer, name: "int" };
export const BIT_STRING: Expected = { tag: TAG.bits, name: "BitString" };
export const OBJECT_ID: Expected = { tag: TAG.oid, name: "ObjectIdentifier" };

/** DER demands the shortest form of a length. OpenSSL reads longer ones too, so files that it accepts may contain them. */
type LengthForms = "shortest" | "any";
interface Header {
  readonly tag: number;
  readonly length: number;
  readonly contentStart: number;
}

const PARAMETERS =
  "{optional:false explicit:false application:false private:false defaultValue:<nil> tag:<nil> stringType:0 timeType:0 set:false omitEmpty:false}";
const syntax = (text: string): DerError => new DerError(`asn1: syntax error: ${text}`);
const structure = (text: string): DerError => new DerError(`asn1: structure error: ${text}`);
/** A tag with this number continues in further bytes. X.509 has none. */
const LONG_TAG = 0x1f;

function readHeader(bytes: Bytes, forms: LengthForms): Header {
  const [tag, size] = bytes;
  if (tag === undefined) throw syntax("sequence truncated");
  if (size === undefined || (tag & 0x1f) === LONG_TAG) throw syntax("truncated tag or length");
  if (size < 0x80) return { tag, length: size, contentStart: 2 };
  const count = size & 0x7f;
  if (count === 0) throw syntax("indefinite length found (not DER)");
  const digits = bytes.subarray(2, 2 + count);
  if (digits.length < count) throw syntax("truncated tag or length");
  if (count > 4) throw structure("length too large");
  if (digits[0] === 0 && forms === "shortest") throw structure("superfluous leading zeros in length");
  const length = digits.reduce((sum, digit) => sum * 256 + digit, 0);
  if (length < 0x80 && forms === "shortest") throw structure("non-minimal length");
  return { tag, length, contentStart: 2 + count };
}
function cut(bytes: Bytes, { tag, length, contentStart }: Header): DerElement {
  const end = contentStart + length;
  if (end > bytes.length) throw syntax("data truncated");
  return { tag, content: bytes.subarray(contentStart, end), whole: bytes.subarray(0, end) };
}

/**
 * The element at the start of `bytes`; more may follow. Without `expected` it may be of any type. `offset` is the position of `bytes` in the
 * surrounding element, for the message. Throws DerError.
 */
export function readDer(bytes: Bytes, expected: Expected | undefined, offset = 0): DerElement {
  const header = readHeader(bytes, "shortest");
  if (expected !== undefined && expected.tag !== header.tag) {
    const { tag, length, contentStart } = header;
    const actual = `{class:${tag >> 6} tag:${tag & 0x1f} length:${length} isCompound:${(tag & 0x20) !== 0}}`;
    throw structure(`tags don't match (${expected.tag & 0x1f} vs ${actual}) ${PARAMETERS} ${expected.name} @${offset + contentStart}`);
  }
  return cut(bytes, header);
}

/** The first elements of a sequence's content; more may follow. Throws DerError. */
export function readFields(content: Bytes, ...expected: readonly (Expected | undefined)[]): readonly DerElement[] {
  let offset = 0;
  return expected.map((type) => {
    const element = readDer(content.subarray(offset), type, offset);
    offset += element.whole.length;
    return element;
  });
}

/** All elements of `bytes`, with lengths in any form; undefined if something else remains. */
export function readElements(bytes: Bytes): readonly DerElement[] | undefined {
  const elements: DerElement[] = [];
  try {
    for (let offset = 0; offset < bytes.length;) {
      const rest = bytes.subarray(offset);
      const element = cut(rest, readHeader(rest, "any"));
      elements.push(element);
      offset += element.whole.length;
    }
    return elements;
  } catch (error) {
    if (error instanceof DerError) return undefined;
    throw error;
  }
}
/** The same, where content that cannot be read counts as empty. */
export const elementsIn = (element: DerElement | undefined): readonly DerElement[] =>
  element === undefined ? [] : (readElements(element.content) ?? []);

/** "1.2.840.113549.1.1.11" */
export function objectIdText(content: Bytes): string {
  const numbers: number[] = [];
  let number = 0;
  for (const byte of content) {
    number = number * 128 + (byte & 0x7f);
    if (byte & 0x80) continue;
    numbers.push(number);
    number = 0;
  }
  const [first = 0, ...others] = numbers;
  const top = Math.min(2, Math.floor(first / 40));
  return [top, first - 40 * top, ...others].join(".");
}
