import { setTimeout as sleep } from "node:timers/promises";
import {
  findGrantedLeases,
  type GrantedLease,
  keyPrefixOf,
  LEADER_ANNOTATION,
  leasedKeysIn,
  mayExpire,
} from "../../faults/search/index.js";
import { type ClientEvent, isRequest, LEASES } from "../../faults/table/index.js";
import { RESOURCES } from "../../kube/api/index.js";
import { leaseId, utf8Text } from "../../lib/base/index.js";
import { BACKOFF_MS, RECOVERY_WAIT_FACTOR, RESTARTS_MAX, START_MS_MAX } from "./limits.js";
import type { GroupProcess } from "./process.js";
import { createUserSubject, PROGRAM, type Testbed } from "./stage.js";

// Starts, kills and restarts the controller that `trimast try` tests under injected faults. A run has one replica of the
// controller, or two if it tests leader election.

/** One replica of the controller under test in one run, across all restarts of its process. */
export class ProgramReplica {
  readonly user: string;
  process: GroupProcess | undefined;
  /** This is true between a kill and the next start. */
  isRestarting = false;
  isDown = false;
  restarts = 0;
  readonly #testbed: Testbed;
  /** The index in the testbed's events at which the current process started. */
  #firstEventIndex = 0;
  /** The index of the first event whose locks have not been released. */
  #firstLockEventIndex = 0;
  /** Maps the ID of each lease that `expireLease` revoked to the prefixes of its keys, in the form that state comparisons report. */
  readonly #revokedLeases = new Map<string, readonly string[]>();
  /** Holds the long leases of this replica's dead processes, which have not been revoked. */
  #lingeringLeases: GrantedLease[] = [];
  readonly #baselineEvents: readonly ClientEvent[];
  #exits = 0;
  #startedMs = 0;
  #hasMadeRequest = false;
  #requestsBefore = 0;
  #firstContactMs: number | undefined;

  constructor(testbed: Testbed, user = PROGRAM, baselineEvents: readonly ClientEvent[] = []) {
    this.#baselineEvents = baselineEvents;
    this.#testbed = testbed;
    this.user = user;
  }

  /** Detects the controller's first request. */
  poll(): void {
    if (this.isRestarting || this.#hasMadeRequest) return;
    // A request count above the count at startup means that the new process has reached the API server.
    const { requestCount, nowMs, config } = this.#testbed;
    if (requestCount > this.#requestsBefore) this.#firstContactMs ??= nowMs;
    // A controller that reached the API a while ago but has requested no resource may be waiting for a CRD that a step
    // creates.
    const waitsForCrd = this.#firstContactMs !== undefined && nowMs - this.#firstContactMs > RECOVERY_WAIT_FACTOR * config.scenario.quietMs;
    this.#hasMadeRequest = waitsForCrd || this.events.some(isRequest);
    if (this.#hasMadeRequest) this.#testbed.resetPauseTracking();
  }
  /** The controller is running but had made no request at the last poll. */
  get isStarting(): boolean {
    return this.isRestarting || (!this.#hasMadeRequest && this.process?.hasEnded === false);
  }
  get hasMadeRequest(): boolean {
    return !this.isRestarting && this.#hasMadeRequest;
  }
  get isStartOverdue(): boolean {
    return !this.isRestarting && this.isStarting && performance.now() - this.#startedMs > START_MS_MAX;
  }
  get mayRestart(): boolean {
    return this.restarts < RESTARTS_MAX;
  }

  /** A kubelet restarts a container immediately after its first exit, and then waits twice as long each time. */
  nextBackoffMs(): number {
    this.#exits++;
    return this.#exits === 1 ? 0 : BACKOFF_MS * 2 ** (this.#exits - 2);
  }

  async start(): Promise<void> {
    this.#firstEventIndex = this.#testbed.events.length;
    this.#startedMs = performance.now();
    this.#hasMadeRequest = false;
    this.#requestsBefore = this.#testbed.requestCount;
    this.#firstContactMs = undefined;
    this.process = await this.#testbed.startCopy(this.user);
  }
  /** Kills the process, which stays down until the next `restart`. */
  async stop(reason: string, { keepsLocks = false } = {}): Promise<void> {
    this.isDown = true;
    await this.process?.kill();
    this.#testbed.recordDisruption(`${this.user} ${reason}`);
    if (!keepsLocks) await this.#releaseLocks();
  }
  /** The `between` callback runs after the old process has died and before the new one starts. */
  async restart(reason: string, { between = (): void => {}, keepsLocks = false, delayMs = 0 } = {}): Promise<void> {
    this.isRestarting = true;
    this.restarts++;
    try {
      await this.stop(`${reason}, and starts again`, { keepsLocks });
      if (delayMs > 0) await sleep(delayMs, undefined, { signal: this.#testbed.config.signal });
      between();
      this.#testbed.injector.record(createUserSubject(this.user), { kind: "restarted" });
      await this.start();
    } finally {
      this.isRestarting = false;
      this.isDown = false;
    }
  }

  /** Revokes a store lease as if it had expired. Returns false if it was already gone. */
  async expireLease({ id: hex }: GrantedLease): Promise<boolean> {
    const { etcd } = this.#testbed.cluster;
    const id = leaseId(BigInt.asIntN(64, BigInt(`0x${hex}`)));
    try {
      const { keys } = await etcd.leaseTimeToLive({}, { id, keys: true });
      await etcd.leaseRevoke({}, id);
      this.#revokedLeases.set(hex, keys.map(utf8Text).map(keyPrefixOf).map(leasedKeysIn));
      return true;
    } catch {
      return false;
    }
  }
  /**
   * Lists the keys whose lease `expireLease` revoked, unless the controller has renewed a similar lease. Such keys may
   * be meant to expire.
   */
  get unrenewedKeys(): readonly string[] {
    return this.#findLeases(this.#testbed.events).flatMap(({ id, isRenewed }) => (isRenewed ? [] : (this.#revokedLeases.get(id) ?? [])));
  }
  /** Revokes the leases that dead processes left, as a longer wait would. Returns undefined if there are none. */
  expireLingeringLeases(): Promise<unknown> | undefined {
    const leases = this.#lingeringLeases.splice(0);
    if (leases.length === 0) return undefined;
    this.#testbed.recordDisruption(`the leases of ${this.user}'s earlier processes expire`);
    return Promise.all(leases.map((lease) => this.expireLease(lease)));
  }
  #findLeases(events: readonly ClientEvent[]): readonly GrantedLease[] {
    return findGrantedLeases(events, [...this.#baselineEvents, ...this.#testbed.events]);
  }

  /** Returns the events of the current process. */
  get events() {
    return this.#testbed.events.slice(this.#firstEventIndex).filter(({ user }) => user === this.user);
  }

  /**
   * Releases the dead process's locks, or the next process would always have to wait for them to expire. client-go
   * acquires a Lease without a holder immediately.
   */
  async #releaseLocks(): Promise<void> {
    const { cluster, history } = this.#testbed;
    const events = this.#testbed.events.slice(this.#firstLockEventIndex).filter(({ user }) => user === this.user);
    this.#firstLockEventIndex = this.#testbed.events.length;
    const written = events.flatMap((event) =>
      event.kind === "write" && event.side === "api" ? event.changed.map(({ name }) => `${event.resource}/${name}`) : [],
    );
    const items = [...new Set(written)].flatMap((id) => history.currentState.get(id) ?? []);
    for (const { resource, name: qualifiedName, text } of items) {
      const [namespace = "", name = ""] = qualifiedName.split("/");
      if (resource === LEASES)
        await cluster.client.resource(RESOURCES.leases, namespace).patch(name, "merge", { spec: { holderIdentity: "" } });
      if (!text.includes(`"${LEADER_ANNOTATION}"`) || (resource !== "configmaps" && resource !== "endpoints")) continue;
      const lock = cluster.client.resource(resource === "configmaps" ? RESOURCES.configMaps : RESOURCES.endpoints, namespace);
      await lock.patch(name, "merge", { metadata: { annotations: { [LEADER_ANNOTATION]: "{}" } } });
    }
    for (const lease of this.#findLeases(events)) {
      if (mayExpire(lease)) await this.expireLease(lease);
      else this.#lingeringLeases.push(lease);
    }
  }
}
