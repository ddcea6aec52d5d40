import { nextBackoffMs } from "../../../../lib/base/index.ts";
import { PROBE_TIMEOUT_MS, RESET_CHECK_MS } from "./limits.ts";

/**
 * Makes grpc-js replace a lost connection. Node.js 24 gives one up without any event after about 1,000 frames for streams that it has
 * reset, and the watches of that connection then stay silent. grpc-js notices it only when one call has timed out and another begins.
 * So a check follows the resets of a channel. A check that times out is a reset too, and causes the next check.
 */
export class ResetCheck<Channel extends object> {
  readonly #check: (channel: Channel, timeoutMs: number) => Promise<boolean>;
  readonly #scheduled = new Set<Channel>();
  /** The timeout doubles with each failed check, so that the checks end on any link that is faster than PROBE_TIMEOUT_MS. */
  readonly #timeoutsMs = new WeakMap<Channel, number>();

  /** `check` must send a cheap call, and resolve with true if it was answered. It must not reject. */
  constructor(check: (channel: Channel, timeoutMs: number) => Promise<boolean>) {
    this.#check = check;
  }

  noteReset(channel: Channel): void {
    if (this.#scheduled.has(channel)) return;
    this.#scheduled.add(channel);
    setTimeout(() => void this.#run(channel), RESET_CHECK_MS).unref();
  }

  async #run(channel: Channel): Promise<void> {
    this.#scheduled.delete(channel);
    const timeoutMs = this.#timeoutsMs.get(channel) ?? RESET_CHECK_MS;
    const isAnswered = await this.#check(channel, timeoutMs);
    this.#timeoutsMs.set(channel, nextBackoffMs(isAnswered ? undefined : timeoutMs, RESET_CHECK_MS, PROBE_TIMEOUT_MS));
  }
}
