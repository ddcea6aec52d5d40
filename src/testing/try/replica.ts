import { setTimeout as sleep } from "node:timers/promises";
import {
  expiresDuringDowntime,
  findGrantedLeases,
  formatLeasedKeysLabel,
  type GrantedLease,
  keyPrefixOf,
  LEADER_ANNOTATION,
} from "../../faults/search/index.js";
import { type ClientEvent, isResourceRequest, LEASES } from "../../faults/table/index.js";
import { RESOURCES } from "../../kube/api/index.js";
import { leaseId, utf8Text } from "../../lib/base/index.js";
import { BACKOFF_MS, RECOVERY_WAIT_FACTOR, RESTARTS_MAX, START_MS_MAX } from "./limits.js";
import type { GroupProcess } from "./process.js";
import { createUserAttributes, FIRST_REPLICA_USER, type Testbed } from "./testbed.js";

// Starts, kills and restarts the controller that `trimast try` tests under injected faults. A run has one replica of
// the controller, or two if it tests leader election. The `Testbed` holds the run's cluster and its log of client
// events (requests, and watch events that were sent).

/** One replica of the controller under test in one run, across all restarts of its process. */
export class ControllerReplica {
  readonly user: string;
  process: GroupProcess | undefined;
  /** This is true while `restart` is in progress. */
  isRestarting = false;
  /** This is true from a deliberate kill until the restart is complete. The plan may leave the controller down meanwhile. */
  isDown = false;
  restarts = 0;
  readonly #testbed: Testbed;
  /** The index in the testbed's events at which the current process started. */
  #firstEventIndex = 0;
  /** The index of the first client event that `#releaseLocks` has not yet searched for lock acquisitions. */
  #nextLockScanIndex = 0;
  /**
   * Maps the ID of each lease that `expireLease` revoked to labels for its keys, such as "locks/* with a lease". A
   * failed state comparison uses the same label for missing keys.
   */
  readonly #revokedLeases = new Map<string, readonly string[]>();
  /**
   * Holds the etcd leases of this replica's dead processes that were not revoked at the kill, because their TTL is
   * longer than a restart is assumed to take.
   */
  #lingeringLeases: GrantedLease[] = [];
  /** The controller's events from the runs without faults, which show which leases it normally renews. */
  readonly #baselineEvents: readonly ClientEvent[];
  #exitCount = 0;
  #startedMs = 0;
  #hasFinishedStarting = false;
  #requestCountAtStart = 0;
  #firstContactMs: number | undefined;

  constructor(testbed: Testbed, user = FIRST_REPLICA_USER, baselineEvents: readonly ClientEvent[] = []) {
    this.#baselineEvents = baselineEvents;
    this.#testbed = testbed;
    this.user = user;
  }

  /**
   * Detects that the controller has finished starting: it has made its first request for a resource or key, or it has
   * used only API discovery for a long time.
   */
  poll(): void {
    if (this.isRestarting || this.#hasFinishedStarting) return;
    // `requestCount` counts all HTTP requests to the API server, including discovery. An increase means that the new
    // process has connected.
    const { requestCount, nowMs, config } = this.#testbed;
    if (requestCount > this.#requestCountAtStart) this.#firstContactMs ??= nowMs;
    // A controller that reached the API a while ago but has requested no resource may be waiting for a CRD that a step
    // of the test scenario creates.
    const waitsForCrd = this.#firstContactMs !== undefined && nowMs - this.#firstContactMs > RECOVERY_WAIT_FACTOR * config.scenario.quietMs;
    this.#hasFinishedStarting = waitsForCrd || this.events.some(isResourceRequest);
    // Startup time must not count as time in which the controller was idle.
    if (this.#hasFinishedStarting) this.#testbed.resetIdleTracking();
  }
  /** Returns whether the controller is being restarted, or is running but had not finished starting at the last poll. */
  get isStarting(): boolean {
    return this.isRestarting || (!this.#hasFinishedStarting && this.process?.hasEnded === false);
  }
  get hasFinishedStarting(): boolean {
    return !this.isRestarting && this.#hasFinishedStarting;
  }
  get isStartOverdue(): boolean {
    return !this.isRestarting && this.isStarting && performance.now() - this.#startedMs > START_MS_MAX;
  }
  get mayRestart(): boolean {
    return this.restarts < RESTARTS_MAX;
  }

  /** A kubelet restarts a container immediately after its first exit, and then waits twice as long each time. */
  nextBackoffMs(): number {
    this.#exitCount++;
    return this.#exitCount === 1 ? 0 : BACKOFF_MS * 2 ** (this.#exitCount - 2);
  }

  async start(): Promise<void> {
    this.#firstEventIndex = this.#testbed.events.length;
    this.#startedMs = performance.now();
    this.#hasFinishedStarting = false;
    this.#requestCountAtStart = this.#testbed.requestCount;
    this.#firstContactMs = undefined;
    // Spawn the controller's process, with this replica's credentials.
    this.process = await this.#testbed.startCopy(this.user);
  }
  /** Kills the process, which stays down until the next `restart`. In the log, `reason` follows the replica's name. */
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
      this.#testbed.injector.record(createUserAttributes(this.user), { kind: "restarted" });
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
      this.#revokedLeases.set(hex, keys.map(utf8Text).map(keyPrefixOf).map(formatLeasedKeysLabel));
      return true;
    } catch {
      return false;
    }
  }
  /**
   * Returns the labels of the keys that `expireLease` removed, but only for leases that the controller probably meant to
   * let expire, because it never renewed a lease with that TTL.
   */
  get unrenewedKeys(): readonly string[] {
    return this.#findLeases(this.#testbed.events).flatMap(({ id, isRenewed }) => (isRenewed ? [] : (this.#revokedLeases.get(id) ?? [])));
  }
  /** Revokes the leases in `#lingeringLeases`, to simulate waiting until they expire. Returns undefined if there are none. */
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
    const events = this.#testbed.events.slice(this.#nextLockScanIndex).filter(({ user }) => user === this.user);
    this.#nextLockScanIndex = this.#testbed.events.length;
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
      if (expiresDuringDowntime(lease)) await this.expireLease(lease);
      else this.#lingeringLeases.push(lease);
    }
  }
}
