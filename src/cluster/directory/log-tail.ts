import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";

export interface LogLine {
  readonly master: string;
  readonly text: string;
  /** In ISO 8601. A line without a time, such as one of a stack trace, has that of the line before it. */
  readonly time: string;
}

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/;
const NEWLINE = 0x0a;

/** Returns the bytes after `offset`, or undefined if the file has become shorter than that. */
function readFrom(path: string, offset: number): Buffer | undefined {
  if (!existsSync(path)) return undefined;
  const fd = openSync(path, "r");
  try {
    const length = fstatSync(fd).size - offset;
    if (length < 0) return undefined;
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
  } finally {
    closeSync(fd);
  }
}

/** Returns a function that reads a master's new lines. A full log is copied to `FILE.1` and then emptied. */
export function tailLog(master: string, path: string): () => readonly LogLine[] {
  let offset: number | undefined;
  let time = "";
  return () => {
    let current = offset === undefined ? undefined : readFrom(path, offset);
    let rotated = "";
    if (current === undefined) {
      rotated = readFrom(`${path}.1`, offset ?? 0)?.toString() ?? "";
      current = readFrom(path, 0) ?? Buffer.alloc(0);
      offset = 0;
    }
    // The last line may still be being written.
    const complete = current.subarray(0, current.lastIndexOf(NEWLINE) + 1);
    offset = (offset ?? 0) + complete.length;
    return `${rotated}${complete}`.split("\n").flatMap((text) => {
      time = TIME.exec(text)?.[0] ?? time;
      return text === "" ? [] : [{ master, text, time }];
    });
  };
}
