import type { WriteTally } from "../storage/index.js";
import type { Writer } from "./types.js";

/** Counts the transactions for one object, and also adds them to the request's tally. */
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
