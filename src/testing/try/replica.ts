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
import { BACKOFF_MS, PROCESS_START_TIMEOUT_MS, RECOVERY_WAIT_FACTOR, RESTARTS_MAX } from "./limits.js";
import type { GroupProcess } from "./process.js";
import { createUserAttributes, FIRST_REPLICA_USER, type Testbed } from "./testbed.js";

// Starts, kills and restarts the controller that `trimast try` tests. A run executes the user's test steps, either without faults
// (a baseline run) or with a plan of faults to inject. It has one replica of the controller, or two if it tests leader election.
// The `Testbed` holds the run's cluster and its log of client events (requests, and watch events that were sent).
//
// A controller may hold two kinds of lock: a Kubernetes object for leader election, usually a "Lease", or a key that is attached
// to an etcd lease. In lower case, "lease" always means an etcd lease.

/** One replica of the controller under test in one run, across all restarts of its process. */
export class ControllerReplica {
  /** The user name with which this replica authenticates. It also identifies the replica in events and log lines. */
  readonly user: string;
  /** The current process. It has its own process group, so that its children are killed with it. */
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
   * The keys that were deleted with each lease that `expireLease` revoked, by lease ID. When a run is compared with the baseline,
   * leased keys are grouped by prefix, so this stores the names of those groups. For example, the key "locks/694d" is in the
   * group "locks/* with a lease".
   */
  readonly #keyGroupsByRevokedLease = new Map<string, readonly string[]>();
  /**
   * The leases of this replica's killed processes that are still valid. They were not revoked when the process was killed, because
   * the controller never renewed a lease with the same TTL, and their TTL is longer than a restart is assumed to take.
   */
  #orphanedLeases: GrantedLease[] = [];
  /** The controller's events from the baseline runs, which show which leases it normally renews. */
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
    // A controller that reached the API a while ago but has requested no resource may be waiting for a CRD that a test step
    // creates. It counts as started after several quiet periods. A quiet period (`quietMs`) is the time without activity after which a
    // controller counts as idle.
    const discoveryOnlyMsMax = RECOVERY_WAIT_FACTOR * config.scenario.quietMs;
    const waitsForCrd = this.#firstContactMs !== undefined && nowMs - this.#firstContactMs > discoveryOnlyMsMax;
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
    return !this.isRestarting && this.isStarting && performance.now() - this.#startedMs > PROCESS_START_TIMEOUT_MS;
  }
  get mayRestart(): boolean {
    return this.restarts < RESTARTS_MAX;
  }

  /**
   * Counts an exit, and returns the delay before the restart. As with a kubelet, the first restart is immediate, and later delays
   * double.
   */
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
    // Start a copy of the controller's program, with this replica's credentials.
    this.process = await this.#testbed.startCopy(this.user);
  }
  /**
   * Kills the process, which stays down until the next `restart`. Its locks are released, unless `keepsLocks` is set. `logText`
   * completes a log line that starts with the replica's user name, for example "is killed".
   */
  async stop(logText: string, { keepsLocks = false } = {}): Promise<void> {
    this.isDown = true;
    await this.process?.kill();
    this.#testbed.recordDisruption(`${this.user} ${logText}`);
    if (!keepsLocks) await this.#releaseLocks();
  }
  /** Kills the process as `stop` does, waits for `delayMs`, calls `beforeStart`, and starts a new process. */
  async restart(logText: string, { beforeStart = (): void => {}, keepsLocks = false, delayMs = 0 } = {}): Promise<void> {
    this.isRestarting = true;
    this.restarts++;
    try {
      await this.stop(`${logText}, and starts again`, { keepsLocks });
      if (delayMs > 0) await sleep(delayMs, undefined, { signal: this.#testbed.config.signal });
      beforeStart();
      this.#testbed.injector.record(createUserAttributes(this.user), { kind: "restarted" });
      await this.start();
    } finally {
      this.isRestarting = false;
      this.isDown = false;
    }
  }

  /** Revokes a lease as if it had expired. Returns false if it was already gone. */
  async expireLease({ id: hexId }: GrantedLease): Promise<boolean> {
    const { etcd } = this.#testbed.cluster;
    const id = leaseId(BigInt.asIntN(64, BigInt(`0x${hexId}`)));
    try {
      const { keys } = await etcd.leaseTimeToLive({}, { id, keys: true });
      await etcd.leaseRevoke({}, id);
      this.#keyGroupsByRevokedLease.set(hexId, keys.map(utf8Text).map(keyPrefixOf).map(formatLeasedKeysLabel));
      return true;
    } catch {
      return false;
    }
  }
  /**
   * Returns the key groups (see `#keyGroupsByRevokedLease`) of the revoked leases that the controller probably meant to let
   * expire, because it never renewed a lease with the same TTL. If these keys are missing later, that need not be a bug.
   */
  get unrenewedKeyGroups(): readonly string[] {
    return this.#findLeases(this.#testbed.events).flatMap(({ id, isRenewed }) =>
      isRenewed ? [] : (this.#keyGroupsByRevokedLease.get(id) ?? []),
    );
  }
  /** Revokes the leases in `#orphanedLeases`, to simulate waiting until they expire. Returns undefined if there are none. */
  expireOrphanedLeases(): Promise<unknown> | undefined {
    const leases = this.#orphanedLeases.splice(0);
    if (leases.length === 0) return undefined;
    this.#testbed.recordDisruption(`the leases of ${this.user}'s earlier processes expire`);
    return Promise.all(leases.map((lease) => this.expireLease(lease)));
  }
  /**
   * Returns the leases that were granted in `events`. A process may be killed before its first renewal, and lease IDs differ between
   * runs. A lease therefore counts as renewed (`isRenewed`) if this run or a baseline run renewed any lease with the same TTL.
   */
  #findLeases(events: readonly ClientEvent[]): readonly GrantedLease[] {
    return findGrantedLeases(events, [...this.#baselineEvents, ...this.#testbed.events]);
  }

  /** Returns the events of the current process. */
  get events() {
    return this.#testbed.events.slice(this.#firstEventIndex).filter(({ user }) => user === this.user);
  }

  /** Releases the killed process's locks, so that the next process does not have to wait for them to expire. */
  async #releaseLocks(): Promise<void> {
    const { cluster, history } = this.#testbed;
    const events = this.#testbed.events.slice(this.#nextLockScanIndex).filter(({ user }) => user === this.user);
    this.#nextLockScanIndex = this.#testbed.events.length;
    // Collect the Kubernetes objects that the process wrote. An event's `side` is "api" for the Kubernetes API, and "store" for etcd.
    const writtenObjectIds = events.flatMap((event) =>
      event.kind === "write" && event.side === "api" ? event.changed.map(({ name }) => `${event.resource}/${name}`) : [],
    );
    // `history.currentState` holds the latest JSON text of each object, under an ID of the form RESOURCE/NAMESPACE/NAME.
    const writtenObjects = [...new Set(writtenObjectIds)].flatMap((id) => history.currentState.get(id) ?? []);
    for (const { resource, name: qualifiedName, text: json } of writtenObjects) {
      const [namespace = "", name = ""] = qualifiedName.split("/");
      // client-go acquires a Lease immediately if it has no holder.
      if (resource === LEASES)
        await cluster.client.resource(RESOURCES.leases, namespace).patch(name, "merge", { spec: { holderIdentity: "" } });
      // Older clients keep the leader election record in an annotation of a ConfigMap or an Endpoints object.
      if (!json.includes(`"${LEADER_ANNOTATION}"`) || (resource !== "configmaps" && resource !== "endpoints")) continue;
      const lock = cluster.client.resource(resource === "configmaps" ? RESOURCES.configMaps : RESOURCES.endpoints, namespace);
      await lock.patch(name, "merge", { metadata: { annotations: { [LEADER_ANNOTATION]: "{}" } } });
    }
    for (const lease of this.#findLeases(events)) {
      if (expiresDuringDowntime(lease)) await this.expireLease(lease);
      else this.#orphanedLeases.push(lease);
    }
  }
}
