import { readFileSync } from "node:fs";
import { NotText, textOf } from "../../base/index.ts";

/**
 * Reads a password or a token from a file, or from standard input for 0. Only the final line ends are removed, because a password may
 * begin or end with a space. An error quotes neither the content nor the path, which may be the password by mistake.
 */
export function readSecretFile(file: string | number): string {
  let text: string;
  try {
    text = textOf(readFileSync(file));
  } catch (error) {
    if (error instanceof NotText) throw new Error("names a file that is no text in UTF-8 or UTF-16");
    throw new Error(`cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
  const secret = text.replace(/(?<![\r\n])[\r\n]+$/, "");
  if (secret === "") throw new Error("names an empty file");
  return secret;
}
