import { asBuffer, type Bytes, compareBytes, utf8, utf8Text } from "./bytes.js";

/** Bytes that are no text, with the line where that shows. */
export class NotText extends Error {
  override readonly name = "NotText";
  readonly line: number;
  constructor(line: number, what: string) {
    super(`${what}; save it as UTF-8`);
    this.line = line;
  }
}

const LINE_FEED = 10;
const [LITTLE, BIG, UTF8] = [Buffer.from([0xff, 0xfe]), Buffer.from([0xfe, 0xff]), Buffer.from([0xef, 0xbb, 0xbf])];

/**
 * The text of a file that a person wrote: UTF-8, with or without a mark, or UTF-16 with its mark, as PowerShell writes it. Anything else would lose
 * letters without a word, so it is refused.
 */
export function textOf(bytes: Bytes): string {
  const marked = (mark: Buffer): boolean => compareBytes(bytes.subarray(0, mark.length), mark) === 0;
  if (marked(LITTLE)) return asBuffer(bytes.subarray(2)).toString("utf16le");
  if (marked(BIG))
    return Buffer.from(bytes.subarray(2, bytes.length - (bytes.length % 2)))
      .swap16()
      .toString("utf16le");
  const plain = marked(UTF8) ? bytes.subarray(UTF8.length) : bytes;
  const text = utf8Text(plain);
  if (text.includes("\0")) throw new NotText(lineAt(plain, plain.indexOf(0)), "it holds bytes of zero, as no text does");
  // The character that stands for what could not be read; a text may also hold it itself.
  if (text.includes("\ufffd")) checkWhole(plain, utf8(text));
  return text;
}
function checkWhole(bytes: Bytes, again: Bytes): void {
  const at = again.findIndex((byte, i) => byte !== bytes[i]);
  if (at < 0) return;
  const value = (bytes[at] ?? 0).toString(16).padStart(2, "0");
  throw new NotText(lineAt(bytes, at), `the byte 0x${value} is no UTF-8, but perhaps a letter of an older code page`);
}
const lineAt = (bytes: Bytes, end: number): number =>
  bytes.subarray(0, end).reduce((lines, byte) => lines + (byte === LINE_FEED ? 1 : 0), 1);

/** Matches control characters other than tabs and line endings. */
const CONTROLS = /[^\P{Cc}\t\n\r]|\r(?!\n)/gu;
/** Escapes characters that a terminal would interpret, as \u001b and so on. Inside a JSON string, the escape denotes the same character. */
export const escapeControls = (text: string): string =>
  text.replace(CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);
