import { CONNECTIONS_BYTES_MAX, MEMORY_POLL_MS, MEMORY_WAIT_MS_MAX, UPLOAD_HEADROOM_FACTOR } from "./limits.ts";
import type { ThreadTotals } from "./thread-totals.ts";

/** The memory account of one connection. */
export interface MemoryAccount {
  /** The memory that the connection uses now, for incomplete requests and unsent responses. */
  readonly heldBytes: number;
  /** The part of `heldBytes` that stays in use after the responses are sent, such as the headers and watchers of open requests. */
  readonly requestStateBytes?: number;
  /** The total bytes sent. It shows that a client is reading even if `heldBytes` stays the same. */
  readonly sentBytes?: number;
  /**
   * The value of `heldBytes` that the budget last counted, or UNCOUNTED. It is kept here rather than in a map in the budget, to avoid a
   * map update for every request.
   */
  lastReportedBytes: number;
  /** Closes the connection, and logs the reason. */
  disconnect(why: string): void;
}

/** The `lastReportedBytes` of an account that is not registered. */
export const UNCOUNTED = -1;

interface WaitingRequest {
  readonly bytes: number;
  readonly proceed: () => void;
  waitedMs: number;
}

/**
 * A memory limit for all connections together. Even if each stays within its own limit, ten thousand of them could
 * exhaust the memory. When the limit is exceeded, the connection that uses the most is closed, so that other clients
 * are not affected.
 *
 * A process may run the store and the API server on two threads. Each thread then has its own instance of this class, and the two
 * instances share one limit by exchanging their totals through `ThreadTotals`.
 */
export class ConnectionMemoryBudget {
  readonly #limitBytes: number;
  readonly #registeredAccounts = new Set<MemoryAccount>();
  /** The requests that wait in `whenMemoryAvailable`. The set is bounded, because each open request has at most one entry. */
  readonly #waiting = new Set<WaitingRequest>();
  #threadTotal = 0;
  #requestStateTotal = 0;
  #threads: ThreadTotals | undefined;
  #isPolling = false;

  constructor(bytesMax: number) {
    this.#limitBytes = bytesMax;
  }

  /** The memory that this thread's connections use. */
  get total(): number {
    return this.#threadTotal;
  }

  /** The bytes in buffers: the total, minus the `requestStateBytes` that the last `recount` found. */
  get buffered(): number {
    return this.#threadTotal - this.#requestStateTotal;
  }

  get bytesMax(): number {
    return this.#limitBytes;
  }
  get accounts(): Iterable<MemoryAccount> {
    return this.#registeredAccounts;
  }

  /** Makes the limit cover the other thread's connections too, and publishes this thread's total to that thread. */
  shareWith(threads: ThreadTotals): void {
    this.#threads = threads;
    threads.publish(this.#threadTotal);
  }
  #adjustTotal(bytes: number): void {
    this.#threadTotal += bytes;
    this.#requestStateTotal = Math.min(this.#requestStateTotal, this.#threadTotal);
    this.#threads?.publish(this.#threadTotal);
  }
  get #processTotal(): number {
    return this.#threadTotal + (this.#threads?.otherBytes ?? 0);
  }
  /**
   * A thread closes connections only if it uses more than half of the limit, so that a flood of requests to the API
   * server's thread does not disconnect the clients of the store's thread, or the reverse.
   */
  get #isOverLimit(): boolean {
    return this.#threadTotal > this.#limitBytes / 2 && this.#processTotal > this.#limitBytes;
  }
  /** Polls the total, because the other thread may push it over the limit while this one is idle. */
  #pollWhileHigh(): void {
    if (this.#isPolling || this.#threads === undefined || this.#threadTotal <= this.#limitBytes / 2) return;
    this.#isPolling = true;
    setTimeout(() => {
      this.#isPolling = false;
      this.#disconnectLargest();
      this.#pollWhileHigh();
    }, MEMORY_POLL_MS).unref();
  }

  add(account: MemoryAccount): void {
    account.lastReportedBytes = 0;
    this.#registeredAccounts.add(account);
  }

  /** Called when a connection has received or written something. */
  updateUsage(account: MemoryAccount): void {
    const currentBytes = account.heldBytes;
    if (currentBytes === account.lastReportedBytes || account.lastReportedBytes === UNCOUNTED) return;
    this.#adjustTotal(currentBytes - account.lastReportedBytes);
    account.lastReportedBytes = currentBytes;
    if (this.#isOverLimit) this.#disconnectLargest();
    this.#pollWhileHigh();
  }

  unregister(account: MemoryAccount): void {
    if (!this.#registeredAccounts.delete(account)) return;
    this.#adjustTotal(-account.lastReportedBytes);
    account.lastReportedBytes = UNCOUNTED;
  }

  /**
   * Applies back pressure: calls `proceed` when there is enough free memory for `bytes`, or at the latest after MEMORY_WAIT_MS_MAX.
   * This method reserves nothing, so `proceed` should add the bytes to its connection's account. The free memory must be a multiple
   * of `bytes`, so that small requests can still proceed while large requests wait.
   */
  whenMemoryAvailable(bytes: number, proceed: () => void): void {
    if (this.#hasMemoryFor(bytes)) return proceed();
    if (this.#waiting.size === 0) setTimeout(this.#pollWaitingRequests, MEMORY_POLL_MS).unref();
    this.#waiting.add({ bytes, proceed, waitedMs: 0 });
  }
  #hasMemoryFor(bytes: number): boolean {
    return this.#processTotal + Math.min(bytes * UPLOAD_HEADROOM_FACTOR, this.#limitBytes / 2) <= this.#limitBytes;
  }
  readonly #pollWaitingRequests = (): void => {
    this.recount();
    for (const waiting of this.#waiting) {
      waiting.waitedMs += MEMORY_POLL_MS;
      if (waiting.waitedMs < MEMORY_WAIT_MS_MAX && !this.#hasMemoryFor(waiting.bytes)) continue;
      this.#waiting.delete(waiting);
      waiting.proceed();
    }
    if (this.#waiting.size > 0) setTimeout(this.#pollWaitingRequests, MEMORY_POLL_MS).unref();
  };

  /** Updates `total`, and returns the account that uses the most memory. */
  recount(): MemoryAccount | undefined {
    let largest: MemoryAccount | undefined;
    let requestStateSum = 0;
    for (const account of this.#registeredAccounts) {
      // Read the usage again, because a connection does not call `updateUsage` when its socket's send buffer drains.
      const currentBytes = account.heldBytes;
      this.#adjustTotal(currentBytes - account.lastReportedBytes);
      account.lastReportedBytes = currentBytes;
      requestStateSum += account.requestStateBytes ?? 0;
      if (currentBytes > (largest?.lastReportedBytes ?? 0)) largest = account;
    }
    this.#requestStateTotal = requestStateSum;
    return largest;
  }
  #disconnectLargest(): void {
    const largest = this.recount();
    if (largest === undefined || !this.#isOverLimit) return;
    this.unregister(largest);
    largest.disconnect("this connection keeps the most while all together keep too much");
  }
}

const BUDGETS_BY_LIMIT = new Map<number, ConnectionMemoryBudget>();
/** Returns the budget that all listeners of this thread with the same limit share, regardless of their address and protocol. */
export function getMemoryBudget(bytesMax = CONNECTIONS_BYTES_MAX): ConnectionMemoryBudget {
  const budget = BUDGETS_BY_LIMIT.get(bytesMax) ?? new ConnectionMemoryBudget(bytesMax);
  BUDGETS_BY_LIMIT.set(bytesMax, budget);
  return budget;
}
