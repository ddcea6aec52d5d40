import type { Clock, Timer } from "../../../../lib/host/index.js";
import { GRACE_MS, PATIENCE_MS, PROBE_AGAIN_MS, PROBE_EVERY_MS, PROBE_TICK_MS, VERDICT_MS_MAX, WRITE_HOLD_MS_MAX } from "./limits.js";

export interface EndpointsOptions<Channel> {
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  readonly open: (url: string) => Channel;
  /** Whether the endpoint can serve a linearizable read. Never rejects. */
  readonly probe: (channel: Channel) => Promise<boolean>;
}

export interface Endpoint<Channel> {
  readonly url: string;
  readonly channel: Channel;
}

interface Watched<Channel> extends Endpoint<Channel> {
  /** One callback for each call or stream on this endpoint, to be run when the client fails over. */
  readonly users: Set<() => void>;
  probingSinceMs: number | undefined;
  verdict: { readonly isHealthy: boolean; readonly atMs: number } | undefined;
}

/**
 * Selects the endpoint of the etcd client. The client fails over only if the current endpoint fails a probe or does not respond, while another one passes.
 * With a single endpoint, or without a quorum anywhere, calls stay where they are. An idle client sends no probes.
 */
export class Endpoints<Channel extends { close(): void }> {
  readonly #options: EndpointsOptions<Channel>;
  readonly #held = new Set<() => void>();
  #all: readonly Watched<Channel>[];
  #current: Watched<Channel>;
  #timer: Timer | undefined;
  #usedMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(urls: readonly string[], options: EndpointsOptions<Channel>) {
    this.#options = options;
    this.#all = urls.map((url) => this.#open(url));
    this.#current = this.#all[0] as Watched<Channel>;
  }

  get count(): number {
    return this.#all.length;
  }
  get current(): Endpoint<Channel> {
    return this.#current;
  }
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Replaces the endpoints. Returns false if they are unchanged. */
  moveTo(urls: readonly string[]): boolean {
    const before = new Map(this.#all.map((one) => [one.url, one]));
    if (urls.length === before.size && urls.every((url) => before.has(url))) return false;
    this.#all = urls.map((url) => before.get(url) ?? this.#open(url));
    for (const one of before.values()) if (!this.#all.includes(one)) one.channel.close();
    if (!this.#all.includes(this.#current)) this.#current = this.#all[0] as Watched<Channel>;
    return true;
  }

  /**
   * Registers a call on the current endpoint, and returns a function that unregisters it. `onFailover` is called, maybe
   * repeatedly, while another endpoint is healthier.
   */
  use(leave: () => void): () => void {
    const { users } = this.#current;
    users.add(leave);
    this.#wake();
    return () => {
      users.delete(leave);
    };
  }

  /** Reports that a call found the endpoint unavailable, so that the next call goes to another one. */
  failed(endpoint: Endpoint<Channel>): void {
    if (endpoint !== this.#current) return;
    const at = this.#all.indexOf(this.#current);
    const others = [...this.#all.slice(at + 1), ...this.#all.slice(0, at)];
    this.#current = others.find((one) => this.#verdictOf(one) === true) ?? others[0] ?? this.#current;
  }

  /** True if the endpoint failed its last probe, or its pending probe is overdue. */
  isSuspect(endpoint: Endpoint<Channel>): boolean {
    return (endpoint as Watched<Channel>).verdict?.isHealthy === false || this.silentMs(endpoint) >= PATIENCE_MS;
  }
  /** Returns how long the endpoint's probe has been pending. */
  silentMs(endpoint: Endpoint<Channel>): number {
    const { probingSinceMs } = endpoint as Watched<Channel>;
    return probingSinceMs === undefined ? 0 : this.#nowMs() - probingSinceMs;
  }

  /** Holds a write while the endpoint may be unresponsive, because a write cannot be retried. Calls `send` once, possibly immediately. */
  whenVetted(send: () => void): void {
    if (this.#isVetted()) return send();
    const release = (): void => {
      timer.cancel();
      this.#held.delete(release);
      send();
    };
    const timer = this.#options.clock.after(WRITE_HOLD_MS_MAX, release);
    this.#held.add(release);
    this.#wake();
    this.#probeDue();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const { channel } of this.#all) channel.close();
    this.#release();
  }

  #open(url: string): Watched<Channel> {
    return { url, channel: this.#options.open(url), users: new Set(), probingSinceMs: undefined, verdict: undefined };
  }
  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
  #verdictOf({ verdict }: Watched<Channel>): boolean | undefined {
    return verdict !== undefined && this.#nowMs() - verdict.atMs <= VERDICT_MS_MAX ? verdict.isHealthy : undefined;
  }
  #isVetted(): boolean {
    if (this.count === 1 || this.#isClosed) return true;
    return this.#verdictOf(this.#current) === true || this.#all.every((one) => this.#verdictOf(one) === false);
  }
  #release(): void {
    if (this.#isVetted()) for (const release of [...this.#held]) release();
  }

  #wake(): void {
    if (this.count === 1 || this.#isClosed) return;
    this.#usedMs = this.#nowMs();
    this.#timer ??= this.#options.clock.after(PROBE_TICK_MS, () => this.#tick());
  }
  #tick(): void {
    const isBusy = this.#held.size > 0 || this.#all.some((one) => one.users.size > 0);
    const isActive = this.count > 1 && (isBusy || this.#nowMs() - this.#usedMs < PROBE_EVERY_MS);
    this.#timer = isActive ? this.#options.clock.after(PROBE_TICK_MS, () => this.#tick()) : undefined;
    if (isActive) this.#probeDue();
  }

  #inUse(): readonly Watched<Channel>[] {
    return this.#all.filter((one) => one === this.#current || one.users.size > 0);
  }
  #probeDue(): void {
    const inUse = this.#inUse();
    const isSearching = inUse.some((one) => this.isSuspect(one));
    for (const one of isSearching ? this.#all : inUse) {
      const ageMs = this.#nowMs() - (one.verdict?.atMs ?? Number.NEGATIVE_INFINITY);
      if (one.probingSinceMs === undefined && ageMs >= (isSearching ? PROBE_AGAIN_MS : PROBE_EVERY_MS)) void this.#probe(one);
    }
  }

  async #probe(one: Watched<Channel>): Promise<void> {
    one.probingSinceMs = this.#nowMs();
    const isHealthy = await this.#options.probe(one.channel);
    one.probingSinceMs = undefined;
    one.verdict = { isHealthy, atMs: this.#nowMs() };
    if (this.#isClosed) return;
    if (!isHealthy) this.#probeDue();
    for (const suspect of isHealthy ? this.#inUse().filter((other) => this.isSuspect(other)) : []) {
      if (suspect.verdict?.isHealthy === false) this.#leave(suspect, one);
      else this.#options.clock.after(GRACE_MS, () => this.#leave(suspect, one));
    }
    this.#release();
  }

  #leave(suspect: Watched<Channel>, better: Watched<Channel>): void {
    if (this.#isClosed || !this.isSuspect(suspect) || this.isSuspect(better) || !this.#all.includes(better)) return;
    if (this.#verdictOf(this.#current) !== true || this.#current === suspect) this.#current = better;
    for (const leave of [...suspect.users]) leave();
    this.#release();
  }
}
