import { asBuffer, type Bytes, concatBytes, equalBytes, utf8, utf8Text } from "../../../lib/base/index.ts";

/** Bytes from 0x80 on that are no text stand as these code units, which no text has alone. Source: Python's surrogateescape. */
const ESCAPE = 0xdc00;
const ESCAPED = /[\u{dc80}-\u{dcff}]/u;

/** A name in an archive or on a disk as text. Linux takes any bytes: those that are no UTF-8 differ in the text too. */
export function nameText(bytes: Bytes): string {
  const text = utf8Text(bytes);
  if (!text.includes("\ufffd") || equalBytes(utf8(text), bytes)) return text;
  const parts: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const piece = bytes.subarray(at, at + lengthOf(bytes[at] ?? 0));
    const char = utf8Text(piece);
    const isText = equalBytes(utf8(char), piece);
    parts.push(isText ? char : String.fromCharCode(ESCAPE + (bytes[at] ?? 0)));
    at += isText ? piece.length : 1;
  }
  return parts.join("");
}
/** Bytes of a character, by its first one. */
const lengthOf = (first: number): number => (first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4);

/** The same name for calls that take paths: as bytes where it is no UTF-8. */
export function fileName(text: string): string | Buffer {
  if (!ESCAPED.test(text)) return text;
  const bytesOf = (char: string): Bytes => (ESCAPED.test(char) ? Uint8Array.of(char.charCodeAt(0) - ESCAPE) : utf8(char));
  return asBuffer(concatBytes([...text].map(bytesOf)));
}
