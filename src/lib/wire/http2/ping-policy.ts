import { PING_STRIKES_MAX } from "./limits.ts";

/**
 * How often a client may send PINGs: grpc-go's rule, which etcd's --grpc-keepalive-min-time sets. A PING is a strike only if it comes too
 * early and no DATA or HEADERS frame was sent since the last one, because clients also measure bandwidth with PINGs while they read.
 * Unlike grpc-go, it allows the same rate without a running call: etcd enforces nothing on a TLS port that also serves HTTP, so clients
 * and proxies that check idle connections work there.
 */
export class PingPolicy {
  readonly #minTimeMs: number;
  readonly #nowMs: () => number;
  #lastMs = Number.NEGATIVE_INFINITY;
  #strikes = 0;
  #spoke = true;

  constructor(options: { readonly minTimeMs: number; readonly nowMs: () => number }) {
    this.#minTimeMs = options.minTimeMs;
    this.#nowMs = options.nowMs;
  }

  /** Called when a HEADERS or DATA frame was written, or a call was cancelled: Go's HTTP client sends a PING with the reset. */
  spoke(): void {
    this.#spoke = true;
  }

  /** Returns true when there were too many strikes. */
  ping(): boolean {
    const now = this.#nowMs();
    const sinceMs = now - this.#lastMs;
    this.#lastMs = now;
    if (this.#spoke) {
      this.#spoke = false;
      this.#strikes = 0;
      return false;
    }
    if (sinceMs < this.#minTimeMs) this.#strikes++;
    return this.#strikes > PING_STRIKES_MAX;
  }
}
