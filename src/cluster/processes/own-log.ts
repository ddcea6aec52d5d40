import { appendFileSync, copyFileSync, fstatSync, mkdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { basename, dirname } from "node:path";
import { logDirectory, logPath } from "../directory/index.ts";
import { DIRECTORY_MODE, FILE_MODE, LOG_BYTES_MAX, LOG_LOOK_MS } from "../limits/index.ts";

const STANDARD_ERROR = 2;

/** A log that has become too long is emptied, and what it held takes the place of what it held before: it must not fill a disk over the months. */
export function turnOver(file: string, bytesMax = LOG_BYTES_MAX): void {
  try {
    if (statSync(file).size < bytesMax) return;
    const former = `${file}.1`;
    // First, because the disk may be full.
    rmSync(former, { force: true });
    copyFileSync(file, former);
    // Not replaced: processes have it open, to append.
    truncateSync(file);
  } catch {
    // A log that cannot be written must not stop anything.
  }
}

/** An attached master's output passes through its supervisor, which writes it here. */
export function appendToMasterLog(dataDir: string, name: string, line: string): void {
  try {
    mkdirSync(logDirectory(dataDir), { recursive: true, mode: DIRECTORY_MODE });
    const file = logPath(dataDir, name);
    appendFileSync(file, `${line}\n`, { mode: FILE_MODE });
    turnOver(file);
  } catch {
    // A log that cannot be written must not stop the masters.
  }
}

interface Bounds {
  readonly bytesMax?: number;
  readonly lookMs?: number;
}
/** For a process that writes its log itself. `argumentsFile`: what it was started with. A log that the user redirected elsewhere is left alone. */
export function keepOwnLogShort(argumentsFile: string, { bytesMax, lookMs = LOG_LOOK_MS }: Bounds = {}): void {
  const file = logPath(dirname(dirname(argumentsFile)), basename(argumentsFile, ".json"));
  if (isStandardError(file)) setInterval(() => turnOver(file, bytesMax), lookMs).unref();
}
function isStandardError(file: string): boolean {
  const there = statSync(file, { throwIfNoEntry: false });
  const own = fstatSync(STANDARD_ERROR);
  return there !== undefined && there.ino === own.ino && there.dev === own.dev;
}
