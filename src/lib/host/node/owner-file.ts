import * as fs from "node:fs";
import { classifyWriteFailure } from "../folders/index.ts";
import { call } from "./errno.ts";

const FILE_MODE = 0o600;

export interface OwnerFile {
  /** Replaces the file's text. A full disk is no error, because the text only improves messages. */
  write(text: string): void;
  /** False if the file has been deleted or replaced since it was opened. */
  isInPlace(): boolean;
  close(): void;
}

/** The file stays open, so that its owner never writes to a file that a successor has created in its place. */
export async function openOwnerFile(path: string): Promise<OwnerFile> {
  try {
    const fd = await call<number>(path, "lock", (end) => fs.open(path, fs.constants.O_RDWR | fs.constants.O_CREAT, FILE_MODE, end));
    const isInPlace = (): boolean =>
      fs.statSync(path, { throwIfNoEntry: false, bigint: true })?.ino === fs.fstatSync(fd, { bigint: true }).ino;
    return { write: (text) => overwrite(fd, text), isInPlace, close: () => fs.closeSync(fd) };
  } catch (error) {
    // A command that frees space must work on a full disk.
    if (classifyWriteFailure(error) === "noRoom") return { write: () => {}, isInPlace: () => true, close: () => {} };
    throw error;
  }
}

/** Writing in place reuses the file's block, so it usually succeeds on a full disk. */
function overwrite(fd: number, text: string): void {
  try {
    fs.ftruncateSync(fd, fs.writeSync(fd, text, 0));
  } catch (error) {
    if (classifyWriteFailure(error) === undefined) throw error;
  }
}
