import { MEMORY_POLL_MS, MEMORY_WAIT_MS_MAX, RESPONSES_RUNNING_MAX, RESPONSES_SHARE, STALLED_BYTES_MIN, STALLED_MS_MAX } from "./limits.js";
import type { ConnectionMemoryBudget, MemoryAccount } from "./memory.js";

/** The state of one connection at the last poll. It is compared with the next poll to detect a client that has stopped reading. */
interface Progress {
  /** The memory that the connection used for incomplete requests and unsent responses. */
  readonly heldBytes: number;
  /** The total number of bytes that the connection had sent, or undefined if it does not count them. */
  readonly sentBytes: number | undefined;
  /** How long both byte counts had been unchanged. */
  readonly stalledMs: number;
}

/**
 * Applies backpressure to large responses, whose size is known only after they are produced. While the responses that clients have
 * not read yet use too much memory, new responses wait in FIFO order before they are produced.
 */
export class ResponseQueue {
  readonly #memory: ConnectionMemoryBudget;
  readonly #waiting: (() => void)[] = [];
  /** The number of responses that are being produced. */
  #running = 0;
  /** How long responses have been waiting while none was being produced. */
  #blockedMs = 0;
  #progress = new Map<MemoryAccount, Progress>();
  #timer: NodeJS.Timeout | undefined;

  constructor(memory: ConnectionMemoryBudget) {
    this.#memory = memory;
  }

  get length(): number {
    return this.#waiting.length;
  }

  /**
   * Queues a response, and resolves when the caller may produce it. The caller must then call `leave`, either when the response
   * is counted in its connection's memory usage, or when producing it has failed.
   */
  enter(): Promise<void> {
    return new Promise((begin) => {
      this.#waiting.push(begin);
      this.#admit();
    });
  }
  /** Reports that a response is no longer being produced, so that the next one can start. */
  leave(): void {
    this.#running--;
    this.#admit();
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#running < RESPONSES_RUNNING_MAX && this.#mayBegin()) {
      this.#running++;
      this.#blockedMs = 0;
      this.#waiting.shift()?.();
    }
    if (this.#waiting.length > 0) this.#timer ??= setInterval(() => this.#poll(), MEMORY_POLL_MS).unref();
    else this.#stopPolling();
  }
  /**
   * After MEMORY_WAIT_MS_MAX, one response starts even without free memory. Otherwise clients that read very slowly could block the queue
   * indefinitely, because `#closeStalled` spares every client whose progress it can see.
   */
  #mayBegin(): boolean {
    return this.#hasFreeMemory || this.#blockedMs >= MEMORY_WAIT_MS_MAX;
  }
  /** True while the connections' buffers use less than the fraction RESPONSES_SHARE of the memory limit. */
  get #hasFreeMemory(): boolean {
    return this.#memory.buffered < this.#memory.bytesMax * RESPONSES_SHARE;
  }

  #poll(): void {
    if (this.#running === 0) this.#blockedMs += MEMORY_POLL_MS;
    this.#memory.recount();
    this.#closeStalled();
    this.#admit();
  }
  #stopPolling(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#progress.clear();
  }

  /** While memory is short, closes the connections that hold much of it and whose clients have stopped reading. */
  #closeStalled(): void {
    const previous = this.#progress;
    this.#progress = new Map();
    for (const account of this.#memory.accounts) {
      // Each account is one connection, and `lastReportedBytes` is its `heldBytes` as the budget last counted them. The state of open
      // requests, such as their headers, is subtracted, because it is not freed when the client reads.
      const bufferedBytes = account.lastReportedBytes - (account.requestStateBytes ?? 0);
      if (bufferedBytes < STALLED_BYTES_MIN) continue;
      const { heldBytes, sentBytes } = account;
      const last = previous.get(account);
      const isUnchanged = last !== undefined && last.heldBytes === heldBytes && last.sentBytes === sentBytes;
      const stalledMs = isUnchanged ? last.stalledMs + MEMORY_POLL_MS : 0;
      if (stalledMs >= STALLED_MS_MAX && !this.#hasFreeMemory) {
        this.#memory.unregister(account);
        account.disconnect();
      } else {
        this.#progress.set(account, { heldBytes, sentBytes, stalledMs });
      }
    }
  }
}
