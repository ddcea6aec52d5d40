/** On a high-latency link, the window is divided into this many messages. */
const MESSAGES_PER_WINDOW = 8;

/**
 * While the bytes in flight do not exceed this multiple of `bytesMin`, the link is assumed to have no queue. The factor is above 1
 * because the last message that is sent may exceed the window.
 */
const UNQUEUED_FACTOR = 1.5;

/** Times may be in Raft ticks or in milliseconds, as long as the caller uses one unit throughout. */
export interface PaceLimits {
  /** The smallest and the largest size of the congestion window. */
  readonly bytesMin: number;
  readonly bytesMax: number;
  /** The maximum queueing delay: how much longer than the fastest acknowledgement any other may take. */
  readonly queueingMax: number;
}

export interface AcknowledgedMessage {
  readonly bytes: number;
  /** The bytes that were in flight before this acknowledgement. */
  readonly bytesInFlight: number;
  readonly sentAt: number;
}

/**
 * Paces the messages to one peer with a congestion window, which limits the bytes in flight. Heartbeats share the
 * connection, so a queueing delay above the election timeout would look like a dead leader. The window grows while
 * acknowledgements are about as fast as the fastest so far, and is halved when they are not.
 */
export class Pace {
  readonly #limits: PaceLimits;
  #windowBytes: number;
  /** The estimated round-trip time without queueing. It is usually the time of the fastest acknowledgement so far. */
  #baselineDelay = Number.POSITIVE_INFINITY;
  #shrunkAt = Number.NEGATIVE_INFINITY;

  constructor(limits: PaceLimits) {
    this.#limits = limits;
    this.#windowBytes = limits.bytesMin;
  }

  /** The current size of the window. */
  get bytes(): number {
    return this.#windowBytes;
  }

  /** The size limit of one message. A high-latency link is only kept full by several messages in flight. */
  get messageBytes(): number {
    const isHighLatency = Number.isFinite(this.#baselineDelay) && this.#baselineDelay > this.#limits.queueingMax / 2;
    return isHighLatency ? this.#windowBytes / MESSAGES_PER_WINDOW : this.#windowBytes;
  }

  /** Adjusts the window when the peer has acknowledged a message. */
  acknowledged({ bytes, bytesInFlight, sentAt }: AcknowledgedMessage, now: number): void {
    const { bytesMin, bytesMax, queueingMax } = this.#limits;
    const delay = now - sentAt;
    this.#updateBaseline(delay, bytesInFlight);
    // A message that was sent before the window was last reduced says nothing about the current window.
    if (sentAt < this.#shrunkAt) return;

    const isCongested = delay > this.#baselineDelay + queueingMax;
    const isWindowHalfFull = bytesInFlight * 2 >= this.#windowBytes;
    if (isCongested) {
      this.#windowBytes = Math.max(bytesMin, Math.min(this.#windowBytes, bytesInFlight) / 2);
      this.#shrunkAt = now;
    } else if (isWindowHalfFull) {
      // A mostly unused window does not grow, because fast acknowledgements then do not show that the link can carry more.
      this.#windowBytes = Math.min(bytesMax, this.#windowBytes + bytes / 2);
    }
  }

  #updateBaseline(delay: number, bytesInFlight: number): void {
    const { bytesMin, queueingMax } = this.#limits;
    // A long delay without a queue means that the link itself has become slower. The baseline must then rise, or the link would count
    // as congested forever. For example, with a `queueingMax` of 100, a delay of 300 sets it to 250, so delays up to 350 are tolerated.
    const isUnqueued = bytesInFlight <= bytesMin * UNQUEUED_FACTOR;
    const hasLinkSlowed = isUnqueued && delay > this.#baselineDelay + queueingMax;
    this.#baselineDelay = hasLinkSlowed ? delay - queueingMax / 2 : Math.min(this.#baselineDelay, delay);
  }
}
