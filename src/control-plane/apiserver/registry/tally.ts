import type { WriteTally } from "../storage/index.js";
import type { Writer } from "./types.js";

/**
 * Counts the store transactions for one object that were sent and are not known to have failed. After an error, that
 * shows whether the object may have been written. The counts are also passed on to the tally of the whole request.
 */
export class Tally implements WriteTally {
  readonly #request: WriteTally | undefined;
  #open = 0;
  constructor(request: WriteTally | undefined) {
    this.#request = request;
  }
  get mayBeStored(): boolean {
    return this.#open > 0;
  }
  sent(): void {
    this.#open++;
    this.#request?.sent();
  }
  refused(): void {
    this.#open--;
    this.#request?.refused();
  }
}

export interface TalliedWriter extends Writer {
  readonly tally: Tally;
}
export const tallied = (writer: Writer): TalliedWriter => ({ ...writer, tally: new Tally(writer.tally) });
