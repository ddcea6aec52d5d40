import { type Bytes, fromLatin1, latin1, utf8, utf8Text } from "../../../lib/base/index.ts";
import { CommandFailure, EXIT, invalidInput } from "../failure.ts";

/** As in Go, arguments and output are strings of bytes: each character stands for one byte, from 0 to 255. */
export type ByteString = string;

export const encodeText = (text: string): ByteString => latin1(utf8(text));
/** Decodes for a message, in which invalid bytes may be replaced. */
export const displayText = (bytes: ByteString): string => utf8Text(fromLatin1(bytes));

/** Decodes a name, a URL or a password. Protobuf and child processes take these only as UTF-8. */
export function decodeText(bytes: ByteString): string {
  const text = displayText(bytes);
  if (encodeText(text) !== bytes) throw new CommandFailure(EXIT.error, "a name, password, URL or command is not valid UTF-8");
  return text;
}

const SPACE = String.raw`(?:[\t-\r ]|\xc2[\x85\xa0]|\xe1\x9a\x80|\xe2\x80[\x80-\x8a\xa8\xa9\xaf]|\xe2\x81\x9f|\xe3\x80\x80)`;
/** These patterns match one character of Unicode's white space, and one byte that does not begin such a character. */
export const PATTERNS = { space: SPACE, nonSpace: `(?:(?!${SPACE})[^])` } as const;
const LEADING_SPACE = new RegExp(`^${SPACE}+`);
const TRAILING_SPACE = new RegExp(`${SPACE}$`);
const SPACE_BYTES_MAX = 3;

export function trimSpace(bytes: ByteString): ByteString {
  let rest = bytes.replace(LEADING_SPACE, "");
  for (;;) {
    const [space] = TRAILING_SPACE.exec(rest.slice(-SPACE_BYTES_MAX)) ?? [];
    if (space === undefined) return rest;
    rest = rest.slice(0, -space.length);
  }
}

const UNESCAPED: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  "\\": "\\",
  '"': '"',
};
const ESCAPED = new Map(Object.entries(UNESCAPED).map(([letter, character]) => [character, `\\${letter}`]));
const ESCAPE = /\\(x[\da-fA-F]{2}|[0-3][0-7]{2}|u[\da-fA-F]{4}|U[\da-fA-F]{8}|.?)/gs;

/** Returns the content of a string in double quotes, with Go's escapes, or in single quotes or backticks, without escapes. */
export function unquote(literal: ByteString): ByteString {
  const content = literal.slice(1, -1);
  if (!literal.startsWith('"')) return content;
  return content.replace(ESCAPE, (whole, code: string) => {
    const character = code.length > 1 ? decodeNumericEscape(code) : UNESCAPED[code];
    if (character === undefined) throw invalidInput(`invalid escape ${displayText(whole)} in a quoted string`);
    return character;
  });
}

function decodeNumericEscape(code: string): ByteString | undefined {
  if (/^\d/.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
  const value = Number.parseInt(code.slice(1), 16);
  if (code.startsWith("x")) return String.fromCharCode(value);
  const isCharacter = value <= 0x10_ffff && (value < 0xd800 || value > 0xdfff);
  return isCharacter ? encodeText(String.fromCodePoint(value)) : undefined;
}

/** Matches what may be one character of UTF-8, or else one byte that is not plain ASCII. */
const NOT_PLAIN = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ !#-[\]-~]/g;
const PRINTABLE = /^[\p{L}\p{M}\p{N}\p{P}\p{S}]$/u;
const hexDigits = (value: number, width: number): string => value.toString(16).padStart(width, "0");

/** Quotes like Go's `%q`. */
export const quote = (bytes: ByteString): ByteString => `"${bytes.replace(NOT_PLAIN, escapeSequence)}"`;
export const quoteBytes = (bytes: Bytes): ByteString => quote(latin1(bytes));
export const quoteText = (text: string): ByteString => quote(encodeText(text));

function escapeSequence(sequence: ByteString): ByteString {
  const character = displayText(sequence);
  if (sequence.length === 1 || encodeText(character) !== sequence)
    return ESCAPED.get(sequence) ?? [...sequence].map((byte) => `\\x${hexDigits(byte.charCodeAt(0), 2)}`).join("");
  if (PRINTABLE.test(character)) return sequence;
  const codePoint = character.codePointAt(0) ?? 0;
  return codePoint > 0xffff ? `\\U${hexDigits(codePoint, 8)}` : `\\u${hexDigits(codePoint, 4)}`;
}
