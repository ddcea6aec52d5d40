// Node.js decodes arguments as UTF-8, and replaces other bytes with U+FFFD. Keys and values need their original bytes.
import { readFileSync } from "node:fs";
import { basename } from "node:path";

const REPLACEMENT = "\ufffd";
/** A recovered byte above 127 is kept as this code plus its value. That is a lone surrogate, which no decoded argument contains. */
const ESCAPE_BASE = 0xdc00;

export const LOST_BYTES = "an argument is not valid UTF-8, and its bytes were lost before they reached this program";
export const LOST_BYTES_FIX = 'pass a value on standard input, or write the key with escapes such as "\\xff" in a transaction';

/** Returns true if the program was started through a link with the name `etcdctl`. */
export const isNamedEtcdctl = (): boolean => basename(process.argv[1] ?? "") === "etcdctl";

/** Puts the original bytes back into `process.argv`, for `bytesOfArgument`. Call it before the process title overwrites them. */
export function recoverArgumentBytes(): void {
  if (!process.argv.some((arg) => arg.includes(REPLACEMENT))) return;
  const originals = readCommandLine();
  // npx and npm run in Node.js too, and pass on the replacements that they have made.
  const mayBeReplacedEarlier = process.env["npm_config_user_agent"] !== undefined;
  process.argv = process.argv.map((arg, i, all) => {
    const original = Buffer.from(originals.at(i - all.length) ?? "", "latin1");
    if (!arg.includes(REPLACEMENT) || original.toString() !== arg || (mayBeReplacedEarlier && original.includes(REPLACEMENT))) return arg;
    return Array.from(original, (byte) => String.fromCharCode(byte < 0x80 ? byte : ESCAPE_BASE + byte)).join("");
  });
}

function readCommandLine(): readonly string[] {
  try {
    return readFileSync("/proc/self/cmdline", "latin1").split("\0").slice(0, -1);
  } catch {
    // Only Linux has this file. Elsewhere, `bytesOfArgument` reports such arguments as lost.
    return [];
  }
}

/** Returns an argument with one character for each of its bytes, or undefined if they are lost. */
export function bytesOfArgument(arg: string): string | undefined {
  if (arg.includes(REPLACEMENT)) return undefined;
  // Latin-1 keeps the low byte of each character.
  return Buffer.from(arg, arg.isWellFormed() ? "utf8" : "latin1").toString("latin1");
}
