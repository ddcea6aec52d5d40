import { createInterface } from "node:readline";

/** The shell reports this code for a command that Ctrl-C has ended. */
const INTERRUPTED = 130;

/** Reads a line from the terminal without showing it. The terminal has stopped echoing when this function returns. */
export function readHiddenLine(): Promise<string> {
  const lines = createInterface({ input: process.stdin, terminal: true });
  return new Promise((resolve) => {
    lines.once("close", () => resolve(""));
    lines.once("SIGINT", () => process.exit(INTERRUPTED));
    lines.once("line", (line) => {
      resolve(line);
      lines.close();
    });
  });
}
