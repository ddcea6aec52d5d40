import type { Clock, Timer } from "../../../../lib/host/index.ts";
import {
  FAILOVER_GRACE_MS,
  LEADER_PROBING_MS,
  LEADER_SILENT_MS,
  LEADER_SILENT_PROBES,
  PROBE_EVERY_MS,
  PROBE_RESULT_TTL_MS,
  PROBE_RETRY_MS,
  PROBE_TICK_MS,
  ROLE_EVERY_MS,
  SUSPECT_AFTER_MS,
  WRITE_DELAY_MS_MAX,
} from "./limits.ts";

export interface Role {
  readonly term: number;
  readonly isLeader: boolean;
}

export interface EndpointsOptions<Channel> {
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  readonly open: (url: string) => Channel;
  /** Whether the endpoint can serve a linearizable read. Never rejects. */
  readonly probe: (channel: Channel) => Promise<boolean>;
  /** Resolves with undefined if the role cannot be read. Never rejects. */
  readonly readRole: (channel: Channel) => Promise<Role | undefined>;
}

export interface Endpoint<Channel> {
  readonly url: string;
  readonly channel: Channel;
}

interface TrackedEndpoint<Channel> extends Endpoint<Channel> {
  /** One callback for each call or stream on this endpoint, to be run when the client fails over. */
  readonly failoverCallbacks: Set<() => void>;
  probingSinceMs: number | undefined;
  lastProbe: { readonly isHealthy: boolean; readonly atMs: number; readonly tookMs: number } | undefined;
  role: Role | undefined;
  roleRequestedMs: number;
  /** True if this endpoint fell silent as the leader, and another one serves in a later term. It ends with the pending probe. */
  isReplaced: boolean;
}

const hasOpenCalls = ({ failoverCallbacks }: TrackedEndpoint<unknown>): boolean => failoverCallbacks.size > 0;

/**
 * Selects the endpoint of the etcd client.
 *
 * While the client has calls, it probes the endpoints that they use. An endpoint becomes suspect if its probe fails or is overdue. All
 * endpoints are then probed, and the client fails over to the first that passes. There is thus no failover if no endpoint has a quorum.
 * A leader is left sooner if its probe takes much longer than usual, and another endpoint serves in a later term.
 * This class sends no probes while the client is idle, or has a single endpoint.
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
  setUrls(urls: readonly string[]): boolean {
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
    const healthy = others.find((tracked) => this.#healthOf(tracked) === "healthy");
    this.#current = healthy ?? others[0] ?? this.#current;
  }

  /** True if the endpoint failed its last probe, its pending probe is overdue, or it is a leader that was replaced. */
  isSuspect(endpoint: Endpoint<Channel>): boolean {
    const { lastProbe, isReplaced } = endpoint as TrackedEndpoint<Channel>;
    return isReplaced || lastProbe?.isHealthy === false || this.pendingProbeMs(endpoint) >= SUSPECT_AFTER_MS;
  }

  /** True if the endpoint fell silent as the leader, and the other members have elected a new one. */
  isReplaced(endpoint: Endpoint<Channel>): boolean {
    return (endpoint as TrackedEndpoint<Channel>).isReplaced;
  }

  /** Returns how long the endpoint's probe has been pending. */
  pendingProbeMs(endpoint: Endpoint<Channel>): number {
    const { probingSinceMs } = endpoint as TrackedEndpoint<Channel>;
    return probingSinceMs === undefined ? 0 : this.#nowMs() - probingSinceMs;
  }

  /** Holds a write while the endpoint may be unresponsive, because a write cannot be retried. Calls `send` once, possibly immediately. */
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
    return {
      url,
      channel: this.#options.open(url),
      failoverCallbacks: new Set(),
      probingSinceMs: undefined,
      lastProbe: undefined,
      role: undefined,
      roleRequestedMs: Number.NEGATIVE_INFINITY,
      isReplaced: false,
    };
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  #healthOf({ lastProbe }: TrackedEndpoint<Channel>): "healthy" | "unhealthy" | "unknown" {
    if (lastProbe === undefined || this.#nowMs() - lastProbe.atMs > PROBE_RESULT_TTL_MS) return "unknown";
    return lastProbe.isHealthy ? "healthy" : "unhealthy";
  }

  #isSafeToWrite(): boolean {
    if (this.count === 1 || this.#isClosed) return true;
    if (this.#healthOf(this.#current) === "healthy") return true;
    // If all endpoints are unhealthy, waiting would not help.
    return this.#all.every((tracked) => this.#healthOf(tracked) === "unhealthy");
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
    this.#timer = undefined;
    if (this.count <= 1 || this.#isIdle()) return;
    this.#timer = this.#options.clock.after(PROBE_TICK_MS, () => this.#tick());
    this.#sendDueProbes();
  }

  #isIdle(): boolean {
    if (this.#heldWrites.size > 0 || this.#all.some(hasOpenCalls)) return false;
    return this.#nowMs() - this.#lastUsedMs >= PROBE_EVERY_MS;
  }

  #inUse(): readonly TrackedEndpoint<Channel>[] {
    return this.#all.filter((tracked) => tracked === this.#current || hasOpenCalls(tracked));
  }

  #isSilentLeader(tracked: TrackedEndpoint<Channel>): boolean {
    const silentMs = Math.max(LEADER_SILENT_MS, LEADER_SILENT_PROBES * (tracked.lastProbe?.tookMs ?? 0));
    return tracked.role?.isLeader === true && this.pendingProbeMs(tracked) >= silentMs;
  }

  #sendDueProbes(): void {
    const inUse = this.#inUse();
    const needsAlternative = inUse.some((tracked) => this.isSuspect(tracked) || this.#isSilentLeader(tracked));
    const targets = needsAlternative ? this.#all : inUse;
    const isCallingLeader = this.#current.role?.isLeader === true && this.#nowMs() - this.#lastUsedMs < LEADER_PROBING_MS;
    const usualIntervalMs = isCallingLeader ? PROBE_TICK_MS / 2 : PROBE_EVERY_MS;
    const intervalMs = needsAlternative ? PROBE_RETRY_MS : usualIntervalMs;
    for (const tracked of targets) {
      const isProbing = tracked.probingSinceMs !== undefined;
      const isDue = tracked.lastProbe === undefined || this.#nowMs() - tracked.lastProbe.atMs >= intervalMs;
      if (isDue && !isProbing) void this.#probe(tracked);
    }
  }

  async #probe(tracked: TrackedEndpoint<Channel>): Promise<void> {
    tracked.probingSinceMs = this.#nowMs();
    const isHealthy = await this.#options.probe(tracked.channel);
    tracked.lastProbe = { isHealthy, atMs: this.#nowMs(), tookMs: this.pendingProbeMs(tracked) };
    tracked.probingSinceMs = undefined;
    tracked.isReplaced = false;
    if (this.#isClosed) return;

    if (isHealthy) this.#replaceSuspectsWith(tracked);
    else this.#sendDueProbes();
    this.#releaseHeldWrites();
    if (isHealthy) await this.#updateRole(tracked);
  }

  /** Reads the role of an endpoint that has just passed a probe, and leaves a silent leader of an earlier term. */
  async #updateRole(healthy: TrackedEndpoint<Channel>): Promise<void> {
    const silentLeaders = () => this.#inUse().filter((tracked) => this.#isSilentLeader(tracked));
    if (this.#nowMs() - healthy.roleRequestedMs < ROLE_EVERY_MS && silentLeaders().length === 0) return;
    healthy.roleRequestedMs = this.#nowMs();
    healthy.role = await this.#options.readRole(healthy.channel);
    const term = healthy.role?.term ?? 0;
    for (const leader of silentLeaders().filter(({ role }) => role !== undefined && role.term < term)) {
      leader.isReplaced = true;
      this.#failOver(leader, healthy);
    }
  }

  /** A suspect whose probe is merely overdue first gets a grace period in which to respond. */
  #replaceSuspectsWith(healthy: TrackedEndpoint<Channel>): void {
    for (const suspect of this.#inUse().filter((tracked) => this.isSuspect(tracked))) {
      const hasFailedProbe = suspect.lastProbe?.isHealthy === false;
      if (hasFailedProbe) this.#failOver(suspect, healthy);
      else this.#options.clock.after(FAILOVER_GRACE_MS, () => this.#failOver(suspect, healthy));
    }
  }

  #failOver(from: TrackedEndpoint<Channel>, to: TrackedEndpoint<Channel>): void {
    // Either endpoint may have changed during the grace period.
    if (this.#isClosed || !this.isSuspect(from)) return;
    if (this.isSuspect(to) || !this.#all.includes(to)) return;

    const hasAlreadySwitched = this.#current !== from && this.#healthOf(this.#current) === "healthy";
    if (!hasAlreadySwitched) this.#current = to;
    for (const onFailover of [...from.failoverCallbacks]) onFailover();
    this.#releaseHeldWrites();
  }
}
