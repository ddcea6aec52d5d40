/** A burst can pass a traffic shaper faster than a stream would, so a measurement vouches for at most this multiple of its bytes. */
const GROWTH_MAX = 8;

/** Times may be in Raft ticks or in milliseconds, as long as the caller uses one unit throughout. */
export interface PaceLimits {
  /** The smallest and the largest size of the congestion window. */
  readonly bytesMin: number;
  readonly bytesMax: number;
  /** How long a message may wait behind others. It may wait for half a round trip if that is longer. */
  readonly queueingMax: number;
}

export interface AcknowledgedMessage {
  readonly bytes: number;
  /** The bytes that were in flight when the message was sent, including its own. */
  readonly bytesInFlight: number;
  readonly sentAt: number;
}

/**
 * Limits the bytes in flight to one peer, because heartbeats and reads wait behind them. The window is what the link delivers in one round
 * trip plus the allowed wait. Each acknowledgement measures that rate, so a longer round trip alone does not count as congestion.
 */
export class Pace {
  readonly #limits: PaceLimits;
  #windowBytes: number;
  #roundTrip = Number.POSITIVE_INFINITY;

  constructor(limits: PaceLimits) {
    this.#limits = limits;
    this.#windowBytes = limits.bytesMin;
  }

  /** The current size of the window. */
  get bytes(): number {
    return this.#windowBytes;
  }

  /** The size limit of one message. Neither side hears the other while one is transmitted, so it is small enough for the slowest link. */
  get messageBytes(): number {
    return this.#limits.bytesMin;
  }

  /** Adjusts the window when the peer has acknowledged a message. */
  acknowledged({ bytes, bytesInFlight, sentAt }: AcknowledgedMessage, now: number): void {
    const { bytesMin, bytesMax, queueingMax } = this.#limits;
    const delay = now - sentAt;
    // This holds for every message of the smallest window, so a round trip that has grown is always measured in the end.
    const metNoQueue = bytesInFlight - bytes < bytesMin;
    this.#roundTrip = metNoQueue ? delay : Math.min(this.#roundTrip, delay);

    const allowedDelay = this.#roundTrip + Math.max(queueingMax, this.#roundTrip / 2);
    const deliverableBytes = bytesInFlight * (delay > 0 ? Math.min(GROWTH_MAX, allowedDelay / delay) : GROWTH_MAX);
    // The sender exceeds the window by up to one message. Two are still allowed, because only they can show that the link has room.
    const measured = Math.max(deliverableBytes - bytes, Math.min(deliverableBytes, 2 * bytes));
    // A message that was on time shows only a lower bound, because the sender may have had no more to send.
    const window = delay > allowedDelay ? measured : Math.max(this.#windowBytes, measured);
    this.#windowBytes = Math.max(bytesMin, Math.min(bytesMax, window));
  }
}
