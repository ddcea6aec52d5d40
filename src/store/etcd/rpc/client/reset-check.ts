import { RESET_CHECK_MS, UNCHECKED_RESETS_MAX } from "./limits.js";

/**
 * Revives a connection that Node.js 24 has given up. It does so without any event after about 1,000 frames for streams that it has
 * reset, and the watches of that connection then stay silent. grpc-js notices it only when one call has timed out and another begins.
 * So a channel with many resets gets a check after each of them. A check that times out is a reset too, and causes the next check.
 */
export class ResetCheck<Channel extends object> {
  readonly #check: (channel: Channel) => void;
  readonly #resets = new WeakMap<Channel, number>();
  readonly #timers = new Map<Channel, NodeJS.Timeout>();

  /** `check` must send a cheap call with a deadline. */
  constructor(check: (channel: Channel) => void) {
    this.#check = check;
  }

  noteReset(channel: Channel): void {
    const resets = (this.#resets.get(channel) ?? 0) + 1;
    this.#resets.set(channel, resets);
    if (resets <= UNCHECKED_RESETS_MAX || this.#timers.has(channel)) return;
    const check = (): void => {
      this.#timers.delete(channel);
      this.#check(channel);
    };
    this.#timers.set(channel, setTimeout(check, RESET_CHECK_MS).unref());
  }
}
