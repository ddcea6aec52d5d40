import { appendFile, rename, stat, truncate } from "node:fs/promises";
import { isSpecialFile } from "../../../lib/host/folders/index.ts";
import { FILE_BYTES_MAX, OLD_FILES_MAX, WAITING_BYTES_MAX } from "./limits.ts";
import type { AuditMeasures } from "./measures.ts";

/** Sets the size at which the file is rotated, and how many old files are kept. */
export interface Rotation {
  readonly bytesMax: number;
  readonly oldFilesMax: number;
}

/** Writes events into a file, one a line, behind the requests. A disk that is full or slow loses events, not requests. */
export class AuditFile {
  readonly #path: string;
  readonly #measures: AuditMeasures;
  #waiting: string[] = [];
  #waitingBytes = 0;
  #size: number | undefined;
  #writing: Promise<void> | undefined;
  readonly #rotation: Rotation;
  constructor(path: string, measures: AuditMeasures, rotation: Rotation = { bytesMax: FILE_BYTES_MAX, oldFilesMax: OLD_FILES_MAX }) {
    this.#rotation = rotation;
    this.#path = path;
    this.#measures = measures;
  }
  /** `event`: as JSON. */
  add(event: string): void {
    const line = `${event}\n`;
    if (this.#waitingBytes + line.length > WAITING_BYTES_MAX) return this.#drop(1, "the disk is too slow");
    this.#waiting.push(line);
    this.#waitingBytes += line.length;
    this.#writing ??= this.#drain();
  }
  /** Resolves when everything is in the file, or dropped. */
  async close(): Promise<void> {
    await this.#writing;
  }

  async #drain(): Promise<void> {
    while (this.#waiting.length > 0) {
      const lines = this.#waiting;
      this.#waiting = [];
      this.#waitingBytes = 0;
      try {
        await this.#append(lines.join(""));
      } catch (error) {
        this.#size = undefined;
        this.#drop(lines.length, (error as Error).message);
      }
    }
    // In the same turn as the last look: an event that comes now begins anew.
    this.#writing = undefined;
  }
  async #append(text: string): Promise<void> {
    this.#size ??= await stat(this.#path).then(
      ({ size }) => size,
      () => 0,
    );
    if (this.#size > 0 && this.#size + text.length > this.#rotation.bytesMax) await this.#turn();
    const before = this.#size;
    await appendFile(this.#path, text, { mode: 0o600 }).catch(async (error: Error) => {
      // A full disk takes the first part, and the next event would go on in the same line.
      await truncate(this.#path, before).catch(() => {});
      throw error;
    });
    this.#size += Buffer.byteLength(text);
  }
  /** audit.log becomes audit.log.1, and so on; the last one goes. */
  async #turn(): Promise<void> {
    // A device such as /dev/stdout does not grow, and must not be renamed.
    const isFile = !isSpecialFile(this.#path);
    for (let n = this.#rotation.oldFilesMax - 1; isFile && n >= 0; n--) {
      const from = n === 0 ? this.#path : `${this.#path}.${n}`;
      await rename(from, `${this.#path}.${n + 1}`).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw error;
      });
    }
    this.#size = 0;
  }
  #drop(count: number, why: string): void {
    this.#measures.lost("log", count, `${this.#path}: ${why}`);
  }
}
