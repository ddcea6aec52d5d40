import { CONNECTIONS_BYTES_MAX, ROOM_FACTOR, ROOM_LOOK_MS, ROOM_WAIT_MS_MAX } from "./limits.js";
import type { ThreadTotals } from "./thread-totals.js";

/** The memory account of one connection. */
export interface Holder {
  /** The memory that the connection uses now, for incomplete requests and unsent responses. */
  readonly heldBytes: number;
  /** The part of `heldBytes` that stays while requests are open, however fast the client reads: headers and watchers. */
  readonly requestStateBytes?: number;
  /** Shows progress, for a connection whose `heldBytes` stay the same while its client reads. */
  readonly sentBytes?: number;
  /** The size at the last `updateUsage`, or UNCOUNTED. It is stored here because a map would be written with every request. */
  lastReportedBytes: number;
  /** Closes the connection with a reason that the client can read. */
  disconnect(): void;
}

/** The `lastReportedBytes` of an account that is not registered. */
export const UNCOUNTED = -1;

interface Waiting {
  readonly bytes: number;
  readonly take: () => void;
  waitedMs: number;
}

/**
 * One memory limit for all connections together: even if each stays within its own limit, ten thousand of them could fill the memory. Above
 * it, the connection that uses most is closed, so that no other client suffers.
 */
export class SharedMemory {
  readonly #max: number;
  readonly #holders = new Set<Holder>();
  /** There is at most one entry for each request that is being served. */
  readonly #waiting = new Set<Waiting>();
  #total = 0;
  #kept = 0;
  #threads: ThreadTotals | undefined;
  #isWatching = false;

  constructor(bytesMax: number) {
    this.#max = bytesMax;
  }

  get total(): number {
    return this.#total;
  }

  /** The total, less the `requestStateBytes` that the last `recount` found. */
  get buffered(): number {
    return this.#total - this.#kept;
  }

  get bytesMax(): number {
    return this.#max;
  }
  get holders(): Iterable<Holder> {
    return this.#holders;
  }

  /** From now on the limit also covers the connections of another thread. */
  shareWith(threads: ThreadTotals): void {
    this.#threads = threads;
    this.#count(0);
  }
  #count(bytes: number): void {
    this.#total += bytes;
    this.#kept = Math.min(this.#kept, this.#total);
    this.#threads?.publish(this.#total);
  }
  get #processTotal(): number {
    return this.#total + (this.#threads?.otherBytes ?? 0);
  }
  /** Only the thread that uses more than half closes connections: a flood at one port must not cost the other port's clients. */
  get #isOver(): boolean {
    return this.#total > this.#max / 2 && this.#processTotal > this.#max;
  }
  /** Polls the total, because the other thread may push it over the limit while this one is idle. */
  #watch(): void {
    if (this.#isWatching || this.#threads === undefined || this.#total <= this.#max / 2) return;
    this.#isWatching = true;
    setTimeout(() => {
      this.#isWatching = false;
      this.#cutLargest();
      this.#watch();
    }, ROOM_LOOK_MS).unref();
  }

  add(holder: Holder): void {
    holder.lastReportedBytes = 0;
    this.#holders.add(holder);
  }

  /** Called when a connection has received or written something. */
  note(holder: Holder): void {
    const now = holder.heldBytes;
    if (now === holder.lastReportedBytes || holder.lastReportedBytes === UNCOUNTED) return;
    this.#count(now - holder.lastReportedBytes);
    holder.lastReportedBytes = now;
    if (this.#isOver) this.#cutLargest();
    this.#watch();
  }

  forget(holder: Holder): void {
    if (!this.#holders.delete(holder)) return;
    this.#count(-holder.lastReportedBytes);
    holder.lastReportedBytes = UNCOUNTED;
  }

  /**
   * Back pressure: calls `proceed`, which should charge the bytes, when there is memory for them, or after MEMORY_WAIT_MS_MAX. A larger
   * request needs more headroom, so that small ones pass while large ones wait.
   */
  whenRoom(bytes: number, take: () => void): void {
    if (this.#hasRoom(bytes)) return take();
    if (this.#waiting.size === 0) setTimeout(this.#admit, ROOM_LOOK_MS).unref();
    this.#waiting.add({ bytes, take, waitedMs: 0 });
  }
  #hasRoom(bytes: number): boolean {
    return this.#processTotal + Math.min(bytes * ROOM_FACTOR, this.#max / 2) <= this.#max;
  }
  readonly #admit = (): void => {
    this.recount();
    for (const waiting of this.#waiting) {
      waiting.waitedMs += ROOM_LOOK_MS;
      if (waiting.waitedMs < ROOM_WAIT_MS_MAX && !this.#hasRoom(waiting.bytes)) continue;
      this.#waiting.delete(waiting);
      waiting.take();
    }
    if (this.#waiting.size > 0) setTimeout(this.#admit, ROOM_LOOK_MS).unref();
  };

  /** Updates `total`, and returns the account that uses the most memory. */
  recount(): Holder | undefined {
    let largest: Holder | undefined;
    let kept = 0;
    for (const holder of this.#holders) {
      // Sockets that were drained meanwhile did not call `updateUsage`.
      const now = holder.heldBytes;
      this.#count(now - holder.lastReportedBytes);
      holder.lastReportedBytes = now;
      kept += holder.requestStateBytes ?? 0;
      if (now > (largest?.lastReportedBytes ?? 0)) largest = holder;
    }
    this.#kept = kept;
    return largest;
  }
  #cutLargest(): void {
    const largest = this.recount();
    if (largest === undefined || !this.#isOver) return;
    this.forget(largest);
    largest.disconnect();
  }
}

const BY_LIMIT = new Map<number, SharedMemory>();
/** Returns the budget that all listeners of this thread with the same limit share, regardless of their address and protocol. */
export function sharedMemory(bytesMax = CONNECTIONS_BYTES_MAX): SharedMemory {
  const memory = BY_LIMIT.get(bytesMax) ?? new SharedMemory(bytesMax);
  BY_LIMIT.set(bytesMax, memory);
  return memory;
}
