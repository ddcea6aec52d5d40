import type { Bytes } from "../../../lib/base/index.ts";

/** One line of a log in the format that runtimes write: `TIME STREAM TAGS TEXT`. */
export interface LogLine {
  readonly time: string;
  readonly stream: "stdout" | "stderr";
  /** The process's line goes on in the next one. */
  readonly isPartial: boolean;
  readonly text: Bytes;
}
const SPACE = 0x20;

/** `line` is without its end. undefined: it is no such line. */
export function parseLogLine(line: Bytes): LogLine | undefined {
  const first = line.indexOf(SPACE);
  const second = line.indexOf(SPACE, first + 1);
  const third = line.indexOf(SPACE, second + 1);
  if (first < 0 || second < 0 || third < 0) return undefined;
  const word = (from: number, to: number): string => Buffer.from(line.subarray(from, to)).toString("latin1");
  const stream = word(first + 1, second);
  if (stream !== "stdout" && stream !== "stderr") return undefined;
  return { time: word(0, first), stream, isPartial: word(second + 1, third).startsWith("P"), text: line.subarray(third + 1) };
}
