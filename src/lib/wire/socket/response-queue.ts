import { MEMORY_POLL_MS, MEMORY_WAIT_MS_MAX, RESPONSES_SHARE, RESPONSES_SHARE_MAX, STALLED_BYTES_MIN, STALLED_MS_MAX } from "./limits.ts";
import type { ConnectionMemoryBudget, MemoryAccount } from "./memory.ts";

/** The state of one connection at the last poll. It is compared with the next poll to detect a client that has stopped reading. */
interface Progress {
  /** The memory that the connection used for incomplete requests and unsent responses. */
  readonly heldBytes: number;
  /** The total number of bytes that the connection had sent, or undefined if it does not count them. */
  readonly sentBytes: number | undefined;
  /** How long both byte counts had been unchanged. */
  readonly stalledMs: number;
}

interface Stalled {
  readonly account: MemoryAccount;
  readonly bufferedBytes: number;
}

interface WaitingResponse {
  readonly bytes: number;
  readonly caller: { readonly hasEnded: boolean };
  readonly resolve: (isAdmitted: boolean) => void;
  /** The wait starts again when an earlier response begins, but not when a later one overtakes, so that overtaking cannot prolong it. */
  waitedMs: number;
  /** This is true if the response that began last came later than this one. The time of its production counts as waited. */
  isOvertaken: boolean;
}

/** While the responses that clients have not read yet use too much memory, large responses wait before they are produced. */
export class ResponseQueue {
  readonly #memory: ConnectionMemoryBudget;
  readonly #waiting = new Set<WaitingResponse>();
  /** Admitted responses will take this memory, which no connection counts yet. */
  #reservedBytes = 0;
  /** Waiting time that no admitted response has used. It is credited to a new request, which may be the retry of one that gave up. */
  #blockedMs = 0;
  #progress = new Map<MemoryAccount, Progress>();
  #timer: NodeJS.Timeout | undefined;

  constructor(memory: ConnectionMemoryBudget) {
    this.#memory = memory;
  }

  get length(): number {
    return this.#waiting.size;
  }
  /** If this is true, a response may reserve its bytes with `adjust`, and begin at once. */
  get isOpen(): boolean {
    return this.#waiting.size === 0 && this.#hasFreeMemory;
  }

  /** Resolves with true when the bytes are reserved, and with false if the request ends first. */
  enter(bytes: number, caller: WaitingResponse["caller"]): Promise<boolean> {
    return new Promise((resolve) => {
      this.#waiting.add({ bytes, caller, resolve, waitedMs: this.#blockedMs, isOvertaken: false });
      this.#admit();
    });
  }
  /** Changes the reserved bytes. A response returns them when its connection counts it, or when it has failed. */
  adjust(bytes: number): void {
    this.#reservedBytes += bytes;
    this.#admit();
  }

  #admit(): void {
    for (const waiting of this.#waiting) {
      if (this.#dropIfEnded(waiting)) continue;
      if (!this.#hasFreeMemory && !this.#isDue(waiting)) break;
      this.#begin(waiting);
    }
    if (this.#waiting.size > 0) this.#timer ??= setInterval(() => this.#poll(), MEMORY_POLL_MS).unref();
    else this.#stopPolling();
  }
  /** A small response must not wait behind a huge one. */
  #admitOutOfOrder(): void {
    const due = [...this.#waiting].find((waiting) => this.#isDue(waiting));
    if (due !== undefined) this.#begin(due);
  }
  #isDue({ waitedMs, bytes }: WaitingResponse): boolean {
    return this.#reservedBytes === 0 && waitedMs >= this.#waitMsFor(bytes);
  }
  #begin(admitted: WaitingResponse): void {
    let isEarlier = true;
    for (const waiting of this.#waiting) {
      if (waiting === admitted) isEarlier = false;
      waiting.isOvertaken = isEarlier;
      if (!isEarlier) waiting.waitedMs = 0;
    }
    this.#waiting.delete(admitted);
    this.#reservedBytes += admitted.bytes;
    // A small response uses only its own share of the time, or frequent ones would starve the retries of a large one.
    this.#blockedMs = Math.max(0, this.#blockedMs - this.#waitMsFor(admitted.bytes));
    admitted.resolve(true);
  }
  #dropIfEnded(waiting: WaitingResponse): boolean {
    if (!waiting.caller.hasEnded) return false;
    waiting.resolve(false);
    return this.#waiting.delete(waiting);
  }
  /**
   * Without free memory, a response waits in proportion to its size, and then starts anyway. Otherwise one slow reader of a huge response
   * would block all lists, because `#closeStalled` spares every client whose progress it can see.
   */
  #waitMsFor(bytes: number): number {
    const { buffered, bytesMax } = this.#memory;
    const isNearLimit = buffered + bytes > bytesMax * RESPONSES_SHARE_MAX;
    const shareOfWait = isNearLimit ? 1 : Math.min(1, bytes / (bytesMax * RESPONSES_SHARE));
    return MEMORY_WAIT_MS_MAX * shareOfWait;
  }
  /** True while the connections' buffers use less than the fraction RESPONSES_SHARE of the memory limit. */
  get #hasFreeMemory(): boolean {
    return this.#excessBytes + this.#reservedBytes < 0;
  }
  get #excessBytes(): number {
    return this.#memory.buffered - this.#memory.bytesMax * RESPONSES_SHARE;
  }

  #poll(): void {
    for (const waiting of this.#waiting) this.#dropIfEnded(waiting);
    const isIdle = this.#reservedBytes === 0;
    if (isIdle) this.#blockedMs = Math.min(MEMORY_WAIT_MS_MAX, this.#blockedMs + MEMORY_POLL_MS);
    for (const waiting of this.#waiting) if (isIdle || waiting.isOvertaken) waiting.waitedMs += MEMORY_POLL_MS;
    this.#memory.recount();
    this.#closeStalled();
    this.#admit();
    this.#admitOutOfOrder();
  }
  #stopPolling(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    // The times add up until the shortage ends, so that the retries of a request with a short deadline get a turn.
    if (!this.#hasFreeMemory) return;
    this.#progress.clear();
    this.#blockedMs = 0;
  }

  /** Closes as few stalled connections as end the shortage, and none if all of them together would not. */
  #closeStalled(): void {
    const stalled = this.#findStalled().sort((a, b) => b.bufferedBytes - a.bufferedBytes);
    if (stalled.reduce((sum, { bufferedBytes }) => sum + bufferedBytes, 0) <= this.#excessBytes) return;
    for (const { account, bufferedBytes } of stalled) {
      if (this.#excessBytes < 0) return;
      this.#memory.unregister(account);
      account.disconnect(`it has left ${bufferedBytes} bytes unread for ${STALLED_MS_MAX} ms, while other reads wait for memory`);
    }
  }

  #findStalled(): Stalled[] {
    const stalled: Stalled[] = [];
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
      if (stalledMs >= STALLED_MS_MAX) stalled.push({ account, bufferedBytes });
      this.#progress.set(account, { heldBytes, sentBytes, stalledMs });
    }
    return stalled;
  }
}
