import { open } from "node:fs/promises";
import type { Pod } from "../../../kube/api/index.ts";
import { utf8Text } from "../../../lib/base/index.ts";
import { containersOf } from "../config/index.ts";
import { parseLogLine } from "../logs/line.ts";
import { LOG_MESSAGE_BYTES_MAX, LOG_MESSAGE_LINES_MAX, MESSAGE_BYTES_MAX } from "./limits.ts";

/** The termination message of an ended run: its file's end, or that of its log where the pod wants it. */
export async function lastWords(
  pod: Pod,
  run: { readonly container: string; readonly exitCode: number; readonly file: string; readonly logPath: string },
): Promise<string> {
  const written = utf8Text(await tail(run.file, MESSAGE_BYTES_MAX));
  if (written !== "" || run.exitCode === 0) return written;
  const container = containersOf(pod).find(({ name }) => name === run.container);
  if (container?.terminationMessagePolicy !== "FallbackToLogsOnError") return "";
  // Each line of a log begins with its time.
  const lines = utf8Text(await tail(run.logPath, LOG_MESSAGE_BYTES_MAX + LOG_MESSAGE_LINES_MAX * 64)).split("\n");
  const texts = lines.slice(-LOG_MESSAGE_LINES_MAX - 1).flatMap((line) => {
    const parsed = parseLogLine(Buffer.from(line));
    return parsed === undefined ? [] : [`${utf8Text(parsed.text)}${parsed.isPartial ? "" : "\n"}`];
  });
  return texts.join("").slice(-LOG_MESSAGE_BYTES_MAX);
}

async function tail(path: string, bytesMax: number): Promise<Uint8Array> {
  const file = await open(path, "r").catch(() => undefined);
  if (file === undefined) return new Uint8Array(0);
  try {
    const { size } = await file.stat();
    const buffer = Buffer.alloc(Math.min(size, bytesMax));
    const { bytesRead } = await file.read(buffer, 0, buffer.length, Math.max(0, size - bytesMax));
    return buffer.subarray(0, bytesRead);
  } finally {
    await file.close();
  }
}
