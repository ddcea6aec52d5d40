import { TRY_PROGRESS_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { warn } from "../style.ts";

/**
 * Prints results, with one line of progress below them on standard error. If that is not a terminal, the progress line
 * is printed periodically instead.
 */
export class ProgressPrinter {
  readonly style: Out["style"];
  readonly #out: Out;
  readonly #isJson: boolean;
  #lastProgressMs = performance.now();

  constructor(out: Out, isJson: boolean) {
    this.#out = out;
    this.#isJson = isJson;
    this.style = out.style;
  }

  print(text: string): void {
    this.progress("");
    if (!this.#isJson) this.#out.print(text);
  }

  warn(text: string): void {
    this.progress("");
    this.#out.complain(warn(this.#out.errorStyle, text));
  }

  /** Replaces the progress line. An empty text clears it. */
  progress(text: string): void {
    if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
    else if (text !== "" && performance.now() - this.#lastProgressMs > TRY_PROGRESS_MS) {
      this.#lastProgressMs = performance.now();
      this.#out.complain(text);
    }
  }
}
