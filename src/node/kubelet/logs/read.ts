import { type FileHandle, open, stat } from "node:fs/promises";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { type Bytes, concatBytes, utf8 } from "../../../lib/base/index.ts";
import { FOLLOW_MS, LINE_BYTES_MAX, LOG_FILES_MAX, READ_BYTES } from "./limits.ts";
import { type LogLine, parseLogLine } from "./line.ts";

export interface LogSelection {
  readonly follow: boolean;
  readonly timestamps: boolean;
  readonly tailLines: number | undefined;
  readonly limitBytes: number | undefined;
  readonly sinceMs: number | undefined;
  readonly stream: "All" | "Stdout" | "Stderr";
}
const LINE_END = 0x0a;
/** Where a log is moved to when it has grown too large. Those before it move on, and the last one goes. */
export const olderLogs = (path: string): readonly string[] => Array.from({ length: LOG_FILES_MAX - 1 }, (_, i) => `${path}.${i + 1}`);
const ENDED = new Uint8Array([LINE_END]);

/** The text of a container's log. A log that is followed ends when `isActive` says that nothing more will come. */
export function readLog(path: string, selection: LogSelection, isActive: () => boolean): Readable {
  return Readable.from(texts(path, selection, isActive), { objectMode: false });
}

async function* texts(path: string, selection: LogSelection, isActive: () => boolean): AsyncGenerator<Bytes> {
  const { limitBytes = Number.POSITIVE_INFINITY, stream, sinceMs = Number.NEGATIVE_INFINITY, timestamps } = selection;
  let leftBytes = limitBytes;
  let isContinued = false;
  for await (const chunk of chunksOf(path, selection, isActive)) {
    const parts: Bytes[] = [];
    for (const line of chunk) {
      if (stream !== "All" && stream.toLowerCase() !== line.stream) continue;
      if (sinceMs !== Number.NEGATIVE_INFINITY && Date.parse(line.time) < sinceMs) continue;
      if (timestamps && !isContinued) parts.push(utf8(`${fullTime(line.time)} `));
      parts.push(line.text);
      if (!line.isPartial) parts.push(ENDED);
      isContinued = line.isPartial;
    }
    const bytes = concatBytes(parts);
    if (bytes.length > 0) yield bytes.subarray(0, Math.min(bytes.length, leftBytes));
    leftBytes -= bytes.length;
    if (leftBytes <= 0) return;
  }
}

const DIGITS = 9;
/** Runtimes leave out zeros at the end, and write UTC as an offset; readers expect nine digits, and `Z`. */
const fullTime = (time: string): string =>
  time.replace(
    /(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/,
    (_, digits: string | undefined, zone: string) => `.${(digits ?? "").padEnd(DIGITS, "0")}${/^[+-]00:00$/.test(zone) ? "Z" : zone}`,
  );

/** Lines that were read together. */
async function* chunksOf(path: string, { follow, tailLines }: LogSelection, isActive: () => boolean): AsyncGenerator<readonly LogLine[]> {
  let file = await open(path, "r");
  try {
    const { size } = await file.stat();
    let position = tailLines === undefined ? 0 : await tailPosition(file, size, tailLines);
    // Stop at the initial size: if the container writes faster than this reads, the last three lines would become millions.
    const end = follow ? Number.POSITIVE_INFINITY : size;
    let rest: Bytes = new Uint8Array(0);
    let isLeaving = false;
    for (;;) {
      // Asked before the read: what was written before the end is then read too.
      const mayGrow = follow && isActive();
      const { bytesRead, buffer } = await file.read(Buffer.allocUnsafe(READ_BYTES), 0, Math.min(READ_BYTES, end - position), position);
      position += bytesRead;
      if (bytesRead > 0) {
        const { lines, left } = split(concatBytes([rest, buffer.subarray(0, bytesRead)]));
        rest = left.length > LINE_BYTES_MAX ? new Uint8Array(0) : left;
        yield lines;
        continue;
      }
      if (!follow) return;
      const next = isLeaving ? await nextFile(file, path) : undefined;
      if (next !== undefined) {
        await file.close();
        file = next;
        position = 0;
        isLeaving = false;
      } else if (!isLeaving && (await isMoved(file, path))) {
        // Lines that were written between the last read and the move are still to come.
        isLeaving = true;
      } else if (mayGrow) await sleep(FOLLOW_MS);
      else return;
    }
  } finally {
    await file.close();
  }
}
/** The log was rotated: the runtime writes into a new file. */
async function isMoved(file: FileHandle, path: string): Promise<boolean> {
  const [own, present] = await Promise.all([file.stat(), stat(path).catch(() => undefined)]);
  return present !== undefined && present.ino !== own.ino;
}
/**
 * What was written after a log that was moved away. A container may fill the next one too while this one is read; between a move and the
 * runtime's new file there is none.
 */
async function nextFile(file: FileHandle, path: string): Promise<FileHandle | undefined> {
  const { ino } = await file.stat();
  const places = [...olderLogs(path).toReversed(), path];
  const inodes = await Promise.all(
    places.map((place) =>
      stat(place).then(
        (found) => found.ino,
        () => undefined,
      ),
    ),
  );
  // The one after this file, wherever both are by now; all of them if this one is gone.
  for (const place of places.slice(inodes.indexOf(ino) + 1)) {
    const next = await open(place, "r").catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
    if (next === undefined) continue;
    if ((await next.stat()).ino !== ino) return next;
    await next.close();
  }
  return undefined;
}

function split(bytes: Bytes): { readonly lines: readonly LogLine[]; readonly left: Bytes } {
  const lines: LogLine[] = [];
  let from = 0;
  for (let end = bytes.indexOf(LINE_END); end >= 0; end = bytes.indexOf(LINE_END, from)) {
    const line = parseLogLine(bytes.subarray(from, end));
    if (line !== undefined) lines.push(line);
    from = end + 1;
  }
  return { lines, left: bytes.subarray(from) };
}

/** Where the last `count` lines begin. Pieces of long lines count each, as in a kubelet. */
async function tailPosition(file: FileHandle, size: number, count: number): Promise<number> {
  if (count === 0) return size;
  let left = count;
  const buffer = Buffer.allocUnsafe(READ_BYTES);
  for (let end = size; end > 0;) {
    const start = Math.max(0, end - READ_BYTES);
    const { bytesRead } = await file.read(buffer, 0, end - start, start);
    for (let i = bytesRead - 1; i >= 0; i--) {
      // The end of the last line begins no other.
      if (buffer[i] !== LINE_END || start + i === size - 1) continue;
      left--;
      if (left === 0) return start + i + 1;
    }
    end = start;
  }
  return 0;
}
