import type { WriteTally } from "../storage/index.ts";
import type { Writer } from "./types.ts";

/**
 * Counts the store transactions for one object that were sent and are not known to have failed. After an error, that
 * shows whether the object may have been written. The counts are also passed on to the tally of the whole request.
 */
export class ObjectWriteTally implements WriteTally {
  readonly #requestTally: WriteTally | undefined;
  #possiblyStored = 0;
  constructor(requestTally: WriteTally | undefined) {
    this.#requestTally = requestTally;
  }
  get mayBeStored(): boolean {
    return this.#possiblyStored > 0;
  }
  /** Called when a transaction is sent to the store. */
  sent(): void {
    this.#possiblyStored++;
    this.#requestTally?.sent();
  }
  /** Called when a transaction is known not to have been stored. */
  refused(): void {
    this.#possiblyStored--;
    this.#requestTally?.refused();
  }
}

export interface TalliedWriter extends Writer {
  readonly tally: ObjectWriteTally;
}
export const withWriteTally = (writer: Writer): TalliedWriter => ({ ...writer, tally: new ObjectWriteTally(writer.tally) });
