/** Times calls without a look at the clock for each: what happens until the next promise has its turn happens at one time. Requests come many
 *  a chunk, and writes are answered many at once; a clock read can cost a virtual machine as much as a hundredth of a put. */
export class CallClock {
  readonly #nowMs: () => number;
  #ms = 0;
  #isKnown = false;
  readonly #forget = (): void => {
    this.#isKnown = false;
  };

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  now(): number {
    if (!this.#isKnown) {
      this.#isKnown = true;
      this.#ms = this.#nowMs();
      queueMicrotask(this.#forget);
    }
    return this.#ms;
  }
}
