import { setTimeout as sleep } from "node:timers/promises";
import { type ClientEvent, isResourceRequest } from "../../faults/table/index.ts";
import { releaseLeaderLocks } from "./leader-locks.ts";
import { BACKOFF_MS, PROCESS_START_TIMEOUT_MS, RECOVERY_WAIT_FACTOR, RESTARTS_MAX } from "./limits.ts";
import type { GroupProcess } from "./process.ts";
import { ReplicaLeases } from "./replica-leases.ts";
import type { Testbed } from "./testbed.ts";
import { createUserAttributes, FIRST_REPLICA_USER } from "./users.ts";

/**
 * Starts, kills and restarts one replica of the controller that `trimast try` tests. A test run has one replica, or two if it tests
 * leader election. The `Testbed` holds the run's cluster, and logs the controller's requests as events.
 *
 * The test steps wait for the controller to start, so this class also infers from those events when a process has finished starting.
 *
 * A killed process leaves its locks behind: Kubernetes leader election locks, and etcd leases. They are normally released for it, so that
 * the test need not wait for them to expire.
 */
export class ControllerReplica {
  /** The user name with which this replica authenticates. It also identifies the replica in events and log lines. */
  readonly user: string;
  /** Simulates the expiry of this replica's etcd leases, by revoking them. */
  readonly etcdLeases: ReplicaLeases;
  /** The current process. It has its own process group, so that its children are killed with it. */
  process: GroupProcess | undefined;
  isRestarting = false;
  /** This is true from `stop` until the next restart is complete. */
  isDeliberatelyDown = false;
  restartCount = 0;
  readonly #testbed: Testbed;
  /** The index of the first event that has not yet been searched for locks to release. */
  #nextLockScanIndex = 0;
  #exitCount = 0;

  // These fields describe the startup of the current process.
  #firstEventIndex = 0;
  #startedMs = 0;
  #requestCountAtStart = 0;
  /** When a poll first saw any API request, including one for discovery. */
  #firstContactMs: number | undefined;
  #hasFinishedStarting = false;

  /** `baselineEvents` holds the controller's requests in the runs without faults. */
  constructor(testbed: Testbed, user = FIRST_REPLICA_USER, baselineEvents: readonly ClientEvent[] = []) {
    this.#testbed = testbed;
    this.user = user;
    this.etcdLeases = new ReplicaLeases(testbed, user, baselineEvents);
  }

  /**
   * Detects that the controller has finished starting: it has made its first request for a resource or key, or it has
   * used only API discovery for a long time.
   */
  poll(): void {
    if (this.isRestarting || this.#hasFinishedStarting) return;
    const { apiRequestCount, nowMs, config } = this.#testbed;
    if (apiRequestCount > this.#requestCountAtStart) this.#firstContactMs ??= nowMs;

    // A controller that has used only discovery may be waiting for a CRD that a test step creates, so the steps must begin eventually.
    // The limit is a small multiple of `quietMs`, the time without changes after which a controller counts as idle.
    const discoveryOnlyMsMax = RECOVERY_WAIT_FACTOR * config.scenario.quietMs;
    const waitsForCrd = this.#firstContactMs !== undefined && nowMs - this.#firstContactMs > discoveryOnlyMsMax;
    this.#hasFinishedStarting = waitsForCrd || this.currentProcessEvents.some(isResourceRequest);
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

  get hasEverStarted(): boolean {
    return this.hasFinishedStarting || this.restartCount > 0;
  }

  get hasRestartsLeft(): boolean {
    return this.restartCount < RESTARTS_MAX;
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
    this.#requestCountAtStart = this.#testbed.apiRequestCount;
    this.#firstContactMs = undefined;
    this.process = await this.#testbed.startReplica(this.user);
  }

  /**
   * Kills the process, which stays down until the next `restart`. Its locks are released, unless `keepsLocks` is set. `logText`
   * completes a log line that starts with the replica's user name, for example "is killed".
   */
  async stop(logText: string, { keepsLocks = false } = {}): Promise<void> {
    this.isDeliberatelyDown = true;
    await this.process?.kill();
    this.#testbed.recordDisruption(`${this.user} ${logText}`);
    if (!keepsLocks) await this.#releaseLocks();
  }

  /** Kills the process as `stop` does, waits for `delayMs`, calls `beforeStart`, and starts a new process. */
  async restart(logText: string, { beforeStart = (): void => {}, keepsLocks = false, delayMs = 0 } = {}): Promise<void> {
    this.isRestarting = true;
    this.restartCount++;
    try {
      await this.stop(`${logText}, and starts again`, { keepsLocks });
      if (delayMs > 0) await sleep(delayMs, undefined, { signal: this.#testbed.config.signal });
      beforeStart();
      this.#testbed.injector.record(createUserAttributes(this.user), { kind: "restarted" });
      await this.start();
    } finally {
      this.isRestarting = false;
      this.isDeliberatelyDown = false;
    }
  }

  get currentProcessEvents(): readonly ClientEvent[] {
    return this.#testbed.events.slice(this.#firstEventIndex).filter(({ user }) => user === this.user);
  }

  /** Finds the killed process's locks in its recorded requests, and releases them. */
  async #releaseLocks(): Promise<void> {
    const events = this.#testbed.events.slice(this.#nextLockScanIndex).filter(({ user }) => user === this.user);
    this.#nextLockScanIndex = this.#testbed.events.length;
    await releaseLeaderLocks(this.#testbed, events);
    await this.etcdLeases.expireAfterKill(events);
  }
}
