import { type Bytes, fromLatin1, latin1 } from "../../lib/base/index.js";
import type { Disk } from "../../lib/host/index.js";
import { removeScratch } from "../disposal/index.js";

// The backend keeps a marker file in its directory while it is open. The next start reads it to find out whether the
// last shutdown was clean.

export const MARKER_FILE = "RUNNING";

/**
 * How a run ended. `clean`: there is no marker. `killed`: it ended without closing. `suspect`: it ended before the database proved
 * readable, or it met damage; a damaged block can abort the process in native code, so the next start verifies every block first.
 */
export type ShutdownKind = "clean" | "killed" | "suspect";

/** Earlier releases count unfinished starts in this file and discard the database at 3, so the value never exceeds 1. */
export const MARKER_TEXT = { killed: "0\n", suspect: "1\n" } as const;

export function parseMarker(bytes: Bytes | undefined): ShutdownKind {
  if (bytes === undefined) return "clean";
  return latin1(bytes) === MARKER_TEXT.killed ? "killed" : "suspect";
}

/** The file that tells the next start how this run ended. It only decides how much is verified, and is never evidence of damage. */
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

  /** Records the state that the next start will read. Writes happen in call order, because they share a temporary file. */
  write(shutdown: ShutdownKind): Promise<void> {
    const run = (): Promise<void> =>
      shutdown === "clean" ? removeScratch(this.#disk, this.#path) : this.#disk.replaceFile(this.#path, fromLatin1(MARKER_TEXT[shutdown]));
    const written = this.#lastWrite.then(run, run);
    this.#lastWrite = written;
    return written;
  }
}
