import { type Bytes, fromLatin1, latin1 } from "../../lib/base/index.ts";
import type { Disk } from "../../lib/host/index.ts";
import { removeDisposableFile } from "../disposal/index.ts";

// The backend keeps a marker file in its directory while it is open. The next start reads it to find out whether the
// last shutdown was clean.

export const MARKER_FILE = "RUNNING";

/**
 * How the previous process shut down:
 * - "clean": it closed the backend and removed the marker.
 * - "killed": it exited without closing the backend.
 * - "suspect": it found corruption, or exited before it had read the database successfully. A corrupt block can abort the process
 *   inside LevelDB, so the next start verifies every block before it opens the database.
 */
export type ShutdownKind = "clean" | "killed" | "suspect";

/**
 * The contents of the marker file. Older versions interpret the number as a count of failed startups and discard the
 * database at 3, so it must stay low.
 */
export const MARKER_TEXT = { killed: "0\n", suspect: "1\n" } as const;

export function parseMarker(bytes: Bytes | undefined): ShutdownKind {
  if (bytes === undefined) return "clean";
  return latin1(bytes) === MARKER_TEXT.killed ? "killed" : "suspect";
}

/**
 * Reads and writes the marker file. The marker only determines how much is verified at startup, and never counts as
 * evidence of corruption.
 */
export class RunningMarker {
  readonly #disk: Disk;
  readonly #path: string;
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(disk: Disk, directory: string) {
    this.#disk = disk;
    this.#path = `${directory}/${MARKER_FILE}`;
  }

  async read(): Promise<ShutdownKind> {
    return parseMarker(await this.#disk.readFile(this.#path));
  }

  /**
   * Records what the next startup should conclude if the process exits now. A running backend therefore writes "killed" in advance.
   * Writes happen in call order, because they share a temporary file.
   */
  write(shutdown: ShutdownKind): Promise<void> {
    const run = (): Promise<void> =>
      shutdown === "clean"
        ? removeDisposableFile(this.#disk, this.#path)
        : this.#disk.replaceFile(this.#path, fromLatin1(MARKER_TEXT[shutdown]));
    const written = this.#lastWrite.then(run, run);
    this.#lastWrite = written;
    return written;
  }
}
