import type { Timer } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import type { ApiObject } from "../api/index.ts";
import { RESOURCES } from "../api/index.ts";
import { type Context, resolveOptions, type WithDefaults } from "./context.ts";
import { isAlreadyExists, isConflict, isNotFound } from "./errors.ts";
import {
  LEASE_MS,
  LEASE_RENEWALS,
  LEASE_STRETCH_MAX,
  LIVE_HOLDER_DEADLINES,
  RENEW_DEADLINE_MS,
  RETRY_JITTER,
  RETRY_PERIOD_MS,
} from "./limits.ts";
import { RefusalLog } from "./refusals.ts";
import type { ResourceClient } from "./resource-client.ts";
import type { Fence, RestClient } from "./rest.ts";
import { microTimeText } from "./times.ts";

export interface Lease extends ApiObject {
  readonly spec?: {
    readonly holderIdentity?: string;
    readonly leaseDurationSeconds?: number;
    readonly acquireTime?: string | null;
    readonly renewTime?: string | null;
    readonly leaseTransitions?: number;
  };
}
export interface ElectionOptions extends Context {
  readonly client: RestClient;
  readonly namespace: string;
  readonly name: string;
  /** This process' identity, unique among candidates. */
  readonly identity: string;
  readonly leaseMs?: number;
  readonly renewDeadlineMs?: number;
  readonly retryPeriodMs?: number;
  /**
   * Returns whether the process with that identity is known to be dead. Its Lease need not expire then, because the fence refuses its
   * writes. Only Trimast checks fences.
   */
  readonly isGone?: (identity: string) => boolean;
  /**
   * Returns whether the process with that identity, which may be this one, is known to run. Its late renewals then mean overload, which a
   * takeover would only add to: standbys wait four times as long for it, and it keeps leading three times as long. Use this only if all
   * of the holder's writes are fenced.
   */
  readonly isAlive?: (identity: string) => boolean;
  /** While this returns true, the candidate neither leads nor campaigns. Call `nudge` when the result changes. */
  readonly isUnfit?: () => boolean;
  /**
   * Called when the Lease is acquired; `signal` aborts when it is lost or released. If it rejects, the term ends and the candidate
   * campaigns again.
   */
  readonly lead: (fence: Fence, signal: AbortSignal) => void | Promise<void>;
}

const FORGET_SHARE = 0.8;
/** A holder whose work has failed waits for this many retry periods, so that a healthy candidate gets the Lease first. */
const FAILED_YIELDS_PERIODS = 3;

/** Returns the Lease without a holder, as client-go writes it on release. */
export function releasedLease(lease: Lease, wallMs: number): Lease {
  const now = microTimeText(wallMs);
  return { ...lease, spec: { ...lease.spec, holderIdentity: "", leaseDurationSeconds: 1, renewTime: now, acquireTime: now } };
}

/**
 * One acts, the others wait: Kubernetes' election on a Lease. Expiry is measured by this machine's clock from when a change of the Lease
 * was seen, never by comparing two machines' times.
 */
export class LeaseElection {
  readonly #o: ElectionOptions;
  readonly #refusals: RefusalLog;
  readonly #leases: ResourceClient<Lease>;
  readonly #stop = new AbortController();
  #seen: { readonly version: string; readonly atMs: number; readonly lease: Lease } | undefined;
  #running: Promise<void> | undefined;
  #nudge: AbortController | undefined;
  /** A nudge that comes while a standby reads the Lease must not be lost. */
  #isNudged = false;
  #leading = false;
  #deposed: AbortController | undefined;
  /** How long a renewal takes: a slow one counts at once, and is forgotten little by little. */
  #renewalMs = 0;
  /** How many times its usual length the Lease has that we hold. */
  #stretch = 1;
  /** When the last successful acquisition or renewal was sent. Other candidates count from a later moment. */
  #renewedMs = 0;
  #deadlineTimer: Timer | undefined;

  constructor(options: WithDefaults<ElectionOptions>) {
    this.#o = resolveOptions("LeaseElection", options);
    this.#refusals = new RefusalLog(this.#o, RESOURCES.leases, ["get", "create", "update"]);
    this.#leases = options.client.resource<Lease>(RESOURCES.leases, options.namespace);
  }
  get isLeader(): boolean {
    return this.#leading && this.#deposed?.signal.aborted !== true && this.#remainingMs() > 0;
  }
  /** The last known holder of the lease; "" if there is none. */
  get holder(): string {
    return this.#seen?.lease.spec?.holderIdentity ?? "";
  }
  start(): void {
    this.#running ??= this.#run();
  }
  /** Stops leading, then gives the Lease back so that the next one need not wait. */
  async stop(): Promise<void> {
    this.#stop.abort();
    this.#nudge?.abort();
    await this.#running;
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
  /** Call it when the Lease or its holder changed, to check at once. */
  nudge(): void {
    // Do not wait for the renewal in flight, which takes seconds on an unhealthy server.
    if (this.#o.isUnfit?.()) this.#deposed?.abort();
    this.#isNudged = true;
    this.#nudge?.abort();
  }

  async #run(): Promise<void> {
    const period = this.#o.retryPeriodMs ?? RETRY_PERIOD_MS;
    while (!this.#stop.signal.aborted && !this.#o.client.closed.aborted) {
      this.#isNudged = false;
      const won = this.#o.isUnfit?.() ? undefined : await this.#try();
      if (won !== undefined && !this.#stop.signal.aborted && !this.#o.isUnfit?.()) await this.#reign(won);
      else if (!this.#stop.signal.aborted && !this.#isNudged)
        await this.#sleep(period + this.#o.random.below(Math.ceil(period * RETRY_JITTER)));
    }
  }
  async #sleep(ms: number): Promise<void> {
    const nudge = new AbortController();
    this.#nudge = nudge;
    if (!this.#stop.signal.aborted) await pause(this.#o.clock, ms, nudge.signal);
  }

  /** Holds the Lease until it is lost, or given up. */
  async #reign(won: Lease): Promise<void> {
    const { namespace, name, log, clock } = this.#o;
    const deposed = new AbortController();
    this.#deposed = deposed;
    this.#leading = true;
    log.info("lease won", { lease: `${namespace}/${name}`, identity: this.#o.identity });
    const fence = this.#fenceOf(won);
    let hasFailed = false;
    const work = Promise.resolve(this.#o.lead(fence, deposed.signal)).catch((error: Error) => {
      log.error("leading failed", { lease: `${namespace}/${name}`, why: error.message });
      // Step down, or the Lease would be renewed forever while no work is done under it.
      hasFailed = true;
      deposed.abort();
    });
    let renewedMs = clock.monotonicMs();
    const isOver = (): boolean => this.#stop.signal.aborted || deposed.signal.aborted || this.#o.client.closed.aborted;
    this.#watchDeadline();
    while (!isOver()) {
      await this.#sleep(this.#o.retryPeriodMs ?? RETRY_PERIOD_MS);
      if (isOver()) break;
      const askedMs = clock.monotonicMs();
      const renewed = await this.#try();
      this.#renewalMs = Math.max(clock.monotonicMs() - askedMs, this.#renewalMs * FORGET_SHARE);
      // If the Lease was created again or edited, the store refuses this term's fence, although the holder has the same name.
      if (renewed !== undefined && this.#fenceOf(renewed).acquisition !== fence.acquisition) break;
      if (renewed !== undefined) renewedMs = askedMs;
      else if (this.holder !== this.#o.identity || clock.monotonicMs() - renewedMs >= this.#deadlineMs()) break;
    }
    this.#leading = false;
    this.#deadlineTimer?.cancel();
    deposed.abort();
    await work;
    if (this.#stop.signal.aborted || hasFailed) await this.#release();
    else if (!this.#o.client.closed.aborted) log.warn("lease lost", { lease: `${namespace}/${name}`, holder: this.holder });
    const yieldMs = FAILED_YIELDS_PERIODS * (this.#o.retryPeriodMs ?? RETRY_PERIOD_MS);
    if (hasFailed && !this.#stop.signal.aborted) await pause(clock, yieldMs, this.#stop.signal);
  }
  /** A holder that is known to run relies on its fence instead, and gives up only between two attempts to renew. */
  #remainingMs(): number {
    if (this.#o.isAlive !== undefined) return Number.POSITIVE_INFINITY;
    return this.#renewedMs + this.#deadlineMs() - this.#o.clock.monotonicMs();
  }
  /** Ends the term at the deadline, even while a renewal hangs. */
  #watchDeadline(): void {
    this.#deadlineTimer?.cancel();
    const remainingMs = this.#remainingMs();
    if (!this.#leading || !Number.isFinite(remainingMs)) return;
    if (remainingMs <= 0) this.#deposed?.abort();
    else this.#deadlineTimer = this.#o.clock.after(remainingMs, () => this.#watchDeadline());
  }
  #deadlineMs(): number {
    const { renewDeadlineMs = RENEW_DEADLINE_MS, isAlive, identity } = this.#o;
    return renewDeadlineMs * Math.max(this.#stretch, isAlive?.(identity) ? LIVE_HOLDER_DEADLINES : 1);
  }
  /**
   * Masters with more to do than they can would take the loops from each other, and to begin them is the most work of all. So a holder whose renewals
   * are slow asks for a longer Lease while it still can.
   */
  #stretchWanted(leaseMs: number): number {
    return Math.min(LEASE_STRETCH_MAX, Math.max(1, (this.#renewalMs * LEASE_RENEWALS) / leaseMs));
  }
  #fenceOf(lease: Lease): Fence {
    const { namespace, name, identity } = this.#o;
    return { key: `${namespace}/${name}`, acquisition: `${lease.metadata.uid}/${lease.spec?.leaseTransitions ?? 0}/${identity}` };
  }

  /** Tries to acquire or renew the Lease; returns it if we hold it afterwards. */
  async #try(): Promise<Lease | undefined> {
    const leaseMs = this.#o.leaseMs ?? LEASE_MS;
    const stretch = this.#stretchWanted(leaseMs);
    // Whether a shorter one was written is not known until the answer comes.
    this.#stretch = Math.min(this.#stretch, stretch);
    this.#watchDeadline();
    const sentMs = this.#o.clock.monotonicMs();
    const over = new AbortController();
    // A single slow request must not take up the time in which the Lease can be renewed.
    const deadline = this.#o.clock.after(this.#deadlineMs(), () => over.abort());
    try {
      const held = await this.#acquireOrRenew(over.signal, Math.ceil((leaseMs * stretch) / 1_000));
      this.#refusals.succeeded();
      if (held === undefined) return undefined;
      this.#stretch = stretch;
      this.#renewedMs = sentMs;
      return held;
    } catch (error) {
      const expected = isConflict(error) || isAlreadyExists(error);
      if (!expected) this.#refusals.failed(error);
      return undefined;
    } finally {
      deadline.cancel();
    }
  }
  async #acquireOrRenew(signal: AbortSignal, leaseDurationSeconds: number): Promise<Lease | undefined> {
    const { namespace, name, identity, clock } = this.#o;
    if (!this.#leading && (await this.#isHeldByAnother(signal))) return undefined;
    const now = microTimeText(clock.wallMs());
    const mine = { holderIdentity: identity, leaseDurationSeconds, renewTime: now };
    const held = this.#leading ? this.#seen?.lease : undefined;
    if (held !== undefined) {
      try {
        return this.#see(await this.#leases.update({ ...held, spec: { ...held.spec, ...mine } }, { signal }));
      } catch (error) {
        if (!isConflict(error) && !isNotFound(error)) throw error;
      }
    }
    const lease = await this.#read({ signal });
    if (lease === undefined) {
      const spec = { ...mine, acquireTime: now, leaseTransitions: 0 };
      return this.#see(await this.#leases.create({ metadata: { namespace, name }, ...{ spec } }, { signal }));
    }
    if (this.#seen?.version !== lease.metadata.resourceVersion) this.#see(lease);
    const holder = lease.spec?.holderIdentity ?? "";
    if (holder !== "" && holder !== identity && !this.#isOver(lease)) return undefined;
    // We lost the lease but have not stopped leading yet: work under the old acquisition must stop before a new one begins.
    if (this.#leading) return holder === identity ? this.#renewed(lease, mine, signal) : undefined;
    const transitions = (lease.spec?.leaseTransitions ?? 0) + 1;
    const spec = { ...lease.spec, ...mine, acquireTime: now, leaseTransitions: transitions };
    return this.#see(await this.#leases.update({ ...lease, spec }, { signal }));
  }
  async #renewed(lease: Lease, mine: NonNullable<Lease["spec"]>, signal: AbortSignal): Promise<Lease> {
    return this.#see(await this.#leases.update({ ...lease, spec: { ...lease.spec, ...mine } }, { signal }));
  }
  async #read(options: { readonly signal: AbortSignal; readonly resourceVersion?: string }): Promise<Lease | undefined> {
    return this.#leases.get(this.#o.name, options).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
  }
  /**
   * Reads the Lease from the apiserver's cache: standbys that ask the store every two seconds would keep an idle cluster busy. An outdated
   * cache does no harm, because the store is asked before the Lease is taken.
   */
  async #isHeldByAnother(signal: AbortSignal): Promise<boolean> {
    const lease = await this.#read({ signal, resourceVersion: "0" });
    if (lease === undefined) return false;
    if (this.#seen?.version !== lease.metadata.resourceVersion) this.#see(lease);
    const holder = lease.spec?.holderIdentity ?? "";
    return holder !== "" && holder !== this.#o.identity && !this.#isOver(lease);
  }
  #isOver(lease: Lease): boolean {
    const { isGone, isAlive, clock, leaseMs = LEASE_MS } = this.#o;
    const { holderIdentity = "", leaseDurationSeconds = 0 } = lease.spec ?? {};
    if (isGone?.(holderIdentity) === true) return true;
    const patienceMs = Math.max(leaseDurationSeconds * 1_000, isAlive?.(holderIdentity) ? leaseMs * LEASE_STRETCH_MAX : 0);
    return clock.monotonicMs() - (this.#seen?.atMs ?? 0) > patienceMs;
  }
  #see(lease: Lease): Lease {
    this.#seen = { version: lease.metadata.resourceVersion, atMs: this.#o.clock.monotonicMs(), lease };
    return lease;
  }
  async #release(): Promise<void> {
    const lease = this.#seen?.lease;
    if (lease?.spec?.holderIdentity !== this.#o.identity) return;
    await this.#leases.update(releasedLease(lease, this.#o.clock.wallMs())).catch((error: Error) => {
      this.#o.log.debug("lease not given back", { lease: this.#o.name, why: error.message });
    });
  }
}
