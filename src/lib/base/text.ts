import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import type { Bytes } from "./bytes.ts";

/** Bytes that are no text, with the line where that shows. */
export class NotText extends Error {
  override readonly name = "NotText";
  readonly line: number;
  constructor(line: number, what: string) {
    super(`${what}; save it as UTF-8`);
    this.line = line;
  }
}

/**
 * The text of a file that a person wrote: UTF-8, with or without a mark, or UTF-16 with its mark, as PowerShell writes it. Anything else would lose
 * letters without a word, so it is refused.
 */
export function textOf(bytes: Bytes): string {
  const encoding = getBOMEncoding(bytes) ?? "utf-8";
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const damaged = new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
    const byte = bytes[new TextEncoder().encode(damaged.slice(0, damaged.indexOf("\ufffd"))).length]?.toString(16);
    const what =
      encoding === "utf-8" ? `the byte 0x${byte} is no UTF-8, but perhaps a letter of an older code page` : "it is damaged UTF-16";
    throw new NotText(lineOf(damaged, "\ufffd"), what);
  }
  if (text.includes("\0")) throw new NotText(lineOf(text, "\0"), "it holds bytes of zero, as no text does");
  return text;
}
const lineOf = (text: string, character: string): number => text.slice(0, text.indexOf(character)).split("\n").length;

/** Matches control characters other than tabs and line endings, and those that reorder text or separate lines in Unicode. */
const CONTROLS = /[^\P{Cc}\t\n\r]|\r(?!\n)|[\p{Bidi_Control}\u2028\u2029]/gu;
/** Escapes characters that a terminal would interpret, as \u001b and so on. Inside a JSON string, the escape denotes the same character. */
export const escapeControls = (text: string): string =>
  text.replace(CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** Escapes line breaks and tabs too. Use it for names and messages that others have chosen, which could otherwise add lines to an output. */
export const toOneLine = (text: string): string =>
  escapeControls(text.replace(/[\t\n\r]/g, (control) => JSON.stringify(control).slice(1, -1)));
