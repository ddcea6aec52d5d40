import type { Clock, Timer } from "../../../../lib/host/index.js";
import {
  FAILOVER_GRACE_MS,
  PROBE_EVERY_MS,
  PROBE_RESULT_TTL_MS,
  PROBE_RETRY_MS,
  PROBE_TICK_MS,
  SUSPECT_AFTER_MS,
  WRITE_DELAY_MS_MAX,
} from "./limits.js";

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

interface TrackedEndpoint<Channel> extends Endpoint<Channel> {
  /** One callback for each call or stream on this endpoint, to be run when the client fails over. */
  readonly failoverCallbacks: Set<() => void>;
  probingSinceMs: number | undefined;
  lastProbe: { readonly isHealthy: boolean; readonly atMs: number } | undefined;
}

/**
 * Selects the endpoint of the etcd client. The client fails over only if the current endpoint fails a health probe or
 * does not respond, while another one passes. With a single endpoint, or if no endpoint has a quorum, there is no
 * failover. An idle client sends no probes.
 */
export class Endpoints<Channel extends { close(): void }> {
  readonly #options: EndpointsOptions<Channel>;
  readonly #heldWrites = new Set<() => void>();
  #all: readonly TrackedEndpoint<Channel>[];
  #current: TrackedEndpoint<Channel>;
  #timer: Timer | undefined;
  #lastUsedMs = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(urls: readonly string[], options: EndpointsOptions<Channel>) {
    this.#options = options;
    this.#all = urls.map((url) => this.#open(url));
    this.#current = this.#all[0] as TrackedEndpoint<Channel>;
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

  /** Replaces the list of endpoints with `urls`, and keeps the channels of those that remain. Returns false if it is unchanged. */
  moveTo(urls: readonly string[]): boolean {
    const existing = new Map(this.#all.map((tracked) => [tracked.url, tracked]));
    if (urls.length === existing.size && urls.every((url) => existing.has(url))) return false;
    this.#all = urls.map((url) => existing.get(url) ?? this.#open(url));
    for (const tracked of existing.values()) if (!this.#all.includes(tracked)) tracked.channel.close();
    if (!this.#all.includes(this.#current)) this.#current = this.#all[0] as TrackedEndpoint<Channel>;
    return true;
  }

  /**
   * Registers a call on the current endpoint, and returns a function that unregisters it. `onFailover` is called, maybe
   * repeatedly, while another endpoint is healthier.
   */
  registerCall(onFailover: () => void): () => void {
    const { failoverCallbacks } = this.#current;
    failoverCallbacks.add(onFailover);
    this.#startProbing();
    return () => {
      failoverCallbacks.delete(onFailover);
    };
  }

  /** Reports that a call found the endpoint unavailable, so that the next call goes to another one. */
  reportUnavailable(endpoint: Endpoint<Channel>): void {
    if (endpoint !== this.#current) return;
    const index = this.#all.indexOf(this.#current);
    const others = [...this.#all.slice(index + 1), ...this.#all.slice(0, index)];
    this.#current = others.find((tracked) => this.#recentProbeResult(tracked) === true) ?? others[0] ?? this.#current;
  }

  /** True if the endpoint failed its last probe, or its pending probe is overdue. */
  isSuspect(endpoint: Endpoint<Channel>): boolean {
    return (endpoint as TrackedEndpoint<Channel>).lastProbe?.isHealthy === false || this.pendingProbeMs(endpoint) >= SUSPECT_AFTER_MS;
  }
  /** Returns how long the endpoint's probe has been pending. */
  pendingProbeMs(endpoint: Endpoint<Channel>): number {
    const { probingSinceMs } = endpoint as TrackedEndpoint<Channel>;
    return probingSinceMs === undefined ? 0 : this.#nowMs() - probingSinceMs;
  }

  /**
   * Holds a write while the endpoint may be unresponsive, because a write cannot be retried. If all endpoints are known
   * to be unhealthy, waiting would not help. Calls `send` once, possibly immediately.
   */
  whenSafeToWrite(send: () => void): void {
    if (this.#isSafeToWrite()) return send();
    const release = (): void => {
      timer.cancel();
      this.#heldWrites.delete(release);
      send();
    };
    const timer = this.#options.clock.after(WRITE_DELAY_MS_MAX, release);
    this.#heldWrites.add(release);
    this.#startProbing();
    this.#sendDueProbes();
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    for (const { channel } of this.#all) channel.close();
    this.#releaseHeldWrites();
  }

  #open(url: string): TrackedEndpoint<Channel> {
    return { url, channel: this.#options.open(url), failoverCallbacks: new Set(), probingSinceMs: undefined, lastProbe: undefined };
  }
  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
  #recentProbeResult({ lastProbe }: TrackedEndpoint<Channel>): boolean | undefined {
    return lastProbe !== undefined && this.#nowMs() - lastProbe.atMs <= PROBE_RESULT_TTL_MS ? lastProbe.isHealthy : undefined;
  }
  #isSafeToWrite(): boolean {
    if (this.count === 1 || this.#isClosed) return true;
    return this.#recentProbeResult(this.#current) === true || this.#all.every((tracked) => this.#recentProbeResult(tracked) === false);
  }
  #releaseHeldWrites(): void {
    if (this.#isSafeToWrite()) for (const release of [...this.#heldWrites]) release();
  }

  #startProbing(): void {
    if (this.count === 1 || this.#isClosed) return;
    this.#lastUsedMs = this.#nowMs();
    this.#timer ??= this.#options.clock.after(PROBE_TICK_MS, () => this.#tick());
  }
  #tick(): void {
    const isBusy = this.#heldWrites.size > 0 || this.#all.some((tracked) => tracked.failoverCallbacks.size > 0);
    const isActive = this.count > 1 && (isBusy || this.#nowMs() - this.#lastUsedMs < PROBE_EVERY_MS);
    this.#timer = isActive ? this.#options.clock.after(PROBE_TICK_MS, () => this.#tick()) : undefined;
    if (isActive) this.#sendDueProbes();
  }

  #inUse(): readonly TrackedEndpoint<Channel>[] {
    return this.#all.filter((tracked) => tracked === this.#current || tracked.failoverCallbacks.size > 0);
  }
  #sendDueProbes(): void {
    const inUse = this.#inUse();
    const isAnySuspect = inUse.some((tracked) => this.isSuspect(tracked));
    for (const tracked of isAnySuspect ? this.#all : inUse) {
      const ageMs = this.#nowMs() - (tracked.lastProbe?.atMs ?? Number.NEGATIVE_INFINITY);
      if (tracked.probingSinceMs === undefined && ageMs >= (isAnySuspect ? PROBE_RETRY_MS : PROBE_EVERY_MS)) void this.#probe(tracked);
    }
  }

  async #probe(tracked: TrackedEndpoint<Channel>): Promise<void> {
    tracked.probingSinceMs = this.#nowMs();
    const isHealthy = await this.#options.probe(tracked.channel);
    tracked.probingSinceMs = undefined;
    tracked.lastProbe = { isHealthy, atMs: this.#nowMs() };
    if (this.#isClosed) return;
    if (!isHealthy) this.#sendDueProbes();
    // A healthy endpoint takes over from the suspect ones. A suspect that has not failed a probe, but whose probe is
    // overdue, first gets a grace period in which to respond.
    const suspects = isHealthy ? this.#inUse().filter((other) => this.isSuspect(other)) : [];
    for (const suspect of suspects) {
      if (suspect.lastProbe?.isHealthy === false) this.#failOver(suspect, tracked);
      else this.#options.clock.after(FAILOVER_GRACE_MS, () => this.#failOver(suspect, tracked));
    }
    this.#releaseHeldWrites();
  }

  #failOver(suspect: TrackedEndpoint<Channel>, healthy: TrackedEndpoint<Channel>): void {
    if (this.#isClosed || !this.isSuspect(suspect) || this.isSuspect(healthy) || !this.#all.includes(healthy)) return;
    if (this.#recentProbeResult(this.#current) !== true || this.#current === suspect) this.#current = healthy;
    for (const onFailover of [...suspect.failoverCallbacks]) onFailover();
    this.#releaseHeldWrites();
  }
}
