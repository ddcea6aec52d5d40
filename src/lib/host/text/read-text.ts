import { readFileSync } from "node:fs";
import { NotText, textOf } from "../../base/index.ts";

/** Its message names the file and the line. `reason` has neither, for callers that name them in their own form. */
export class FileNotText extends NotText {
  readonly reason: string;
  constructor(file: string, { line, message }: NotText) {
    super(line, "");
    this.reason = message;
    this.message = `${file}, line ${line}: ${message}`;
  }
}

/** The text of a file that people write, in whichever encoding their editors save it. `file`: a path, or 0 for standard input. */
export function readText(file: string | number): string {
  const bytes = readFileSync(file);
  try {
    return textOf(bytes);
  } catch (error) {
    throw error instanceof NotText ? new FileNotText(file === 0 ? "standard input" : String(file), error) : error;
  }
}
