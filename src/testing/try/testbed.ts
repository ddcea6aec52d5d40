import { setTimeout as sleep } from "node:timers/promises";
import { type Misconduct, MisconductDetector } from "../../faults/conduct/index.ts";
import type { Injector } from "../../faults/injector/index.ts";
import {
  type Finding,
  InvariantChecker,
  type Invariants,
  isBookkeeping,
  isSameWatch,
  parseItem,
  type Snapshot,
  UnresolvedFailures,
  type WatchTarget,
} from "../../faults/search/index.ts";
import {
  type ClientEvent,
  concernsLeaseOrEvent,
  formatFault,
  isClusterComponent,
  isResourceRequest,
  type ObjectVersion,
  type RequestAttributes,
} from "../../faults/table/index.ts";
import type { Secret } from "../../kube/api/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { type Dial, dialTcp } from "../../lib/http/index.ts";
import {
  type ClusterSnapshot,
  followStore,
  realWorld,
  type StartedCluster,
  SteadyClock,
  startInWorld,
  type World,
} from "../cluster/inside/index.ts";
import { History } from "./history.ts";
import {
  BUSY_TIME_FACTOR,
  DENIALS_MAX,
  EVENTS_MAX,
  IDLE_MS_MIN,
  MASTER_COUNT,
  POLL_ELAPSED_MS_MAX,
  POLL_MS,
  POLLS_PER_BUSY_CHECK,
  TIMEOUT_RESETS_MAX,
} from "./limits.ts";
import { type Command, type GroupProcess, RunLog } from "./process.ts";
import { clientNameOf } from "./project/credentials.ts";
import { PodEmulator } from "./project/pod-emulator.ts";
import { RunProcesses } from "./run-processes.ts";
import type { SearchConfig } from "./search-config.ts";
import { isControllerUser } from "./users.ts";

// `trimast try` tests a controller by running the user's test steps (shell commands) many times, with different injected faults. A
// `Testbed` is the environment of one such run. It has a new in-process cluster, and child processes for the controller and the steps.
// The code that drives the run calls `tick` in a loop, and reads and sets the public fields in between.
//
// The testbed observes the controller through two sources:
// - The fault injector sits between the cluster and its clients, on two sides: the Kubernetes API and the etcd API. It reports each
//   request, each delivery of watch events, and each fault that hits a request, as a `ClientEvent`.
// - A watch on the store adds the changes to `history`.
//
// From these it detects failures of the controller (findings), and maintains two timestamps:
// - The last activity, such as a write. The controller counts as idle some time after it.
// - The last disruption, such as a fault that hits a request. The controller must recover from it within the recovery timeout. If it
//   does not, it may be given extra time, to tell a slow recovery from none.
//
// Both timestamps are on the run's own clock, `nowMs`, which is slower than real time while the machine is busy.

/**
 * Converts the real duration of one poll interval to time on the run's clock (`nowMs`). `busyMs` is the part in which the
 * controller or this process was using the CPU. It counts for less, so that a slow machine does not cause timeouts. The interval
 * is capped, so that a stall of this process is not mistaken for idleness.
 */
function toRunTimeMs({ idleMs, busyMs }: { readonly idleMs: number; readonly busyMs: number }): number {
  const weightedMs = idleMs + busyMs * BUSY_TIME_FACTOR;
  const fractionWithinCap = Math.min(1, POLL_ELAPSED_MS_MAX / (idleMs + busyMs));
  return weightedMs * fractionWithinCap;
}

export class Testbed {
  readonly config: SearchConfig;
  readonly cluster: StartedCluster["cluster"];
  readonly injector: Injector;
  readonly history: History;
  /** The objects and etcd keys that existed when the run began. */
  readonly initialState: Snapshot;
  readonly log = new RunLog();
  readonly processes: RunProcesses;
  readonly #startedCluster: StartedCluster & { readonly clock: SteadyClock };
  /** With `--for DEPLOYMENT`, this gives the local controller process the variables, volumes and tokens of that Deployment's pod. */
  readonly #podEmulator: PodEmulator | undefined;
  readonly #subscriptions: { stop(): void }[];

  // ---- Time

  /** The run's clock, which `tick` advances. */
  nowMs = 0;
  /** Leader election and Events do not count as activity. */
  lastActivityMs = 0;
  /** The longest time between two activities since `resetIdleTracking` was last called. */
  longestPauseMs = 0;
  lastDisruptionMs: number | undefined;
  /** The same moment as `lastDisruptionMs`, but in real time, for reporting how long a recovery took. */
  lastDisruptionRealMs = 0;
  /** The time of the current step's first read, write or watch. Until then the step is starting, or busy outside the cluster. */
  stepFirstRequestMs: number | undefined;
  /** This signal ends the run when the command's `--time-limit` is reached. */
  timeLimitSignal: AbortSignal | undefined;
  /** This becomes false when the controller is given extra time to recover, so that the time limit does not cut that wait short. */
  obeysTimeLimit = true;
  #pollCount = 0;
  #childCpuState: "busy" | "idle" | "unknown" = "unknown";

  // ---- Requests

  /** Records the requests of the controller's replicas, the watch events sent to them, and the faults that hit them. */
  readonly events: ClientEvent[] = [];
  /** Holds the controller's requests that RBAC denied. */
  readonly deniedRequests = new Set<string>();
  /** Tracks the controller's failed writes that it may still retry. */
  readonly failedWrites = new UnresolvedFailures();
  /** The verb and resource of the first request that a fault hit, such as "update pods status". */
  failedCall: string | undefined;
  /** Set at the end of the run if the fault that the plan injects last has affected a request. */
  hasLastFaultHit = false;
  /** Counts all requests on the API server's socket, from any user. */
  apiRequestCount = 0;
  /** The watches that a fault keeps failing, and that the controller has yet to retry. Those retries do not count as activity. */
  readonly #repeatedlyFailingWatches = new Set<string>();
  #shortenedPageCount = 0;

  // ---- Detected failures

  /** A failure that the controller did not correct even when it was given extra time. */
  persistentFinding: Finding | undefined;
  /** A rule of correct API usage that is not checked in this run, because the injected fault makes it impossible to follow. */
  waivedRule: Misconduct["rule"] | undefined;
  readonly #misconductDetector = new MisconductDetector();
  readonly #invariantChecker: InvariantChecker | undefined;
  #checkedChangeCount = 0;
  #finding: Finding | undefined;

  private constructor(
    config: SearchConfig,
    started: StartedCluster & { readonly clock: SteadyClock },
    history: History,
    invariants: Invariants | undefined,
  ) {
    this.config = config;
    this.#startedCluster = started;
    this.cluster = started.cluster;
    this.injector = started.injector;
    this.history = history;
    this.initialState = new Map(history.currentState);
    const { workload, account: serviceAccount } = config;
    this.#podEmulator = workload && serviceAccount && new PodEmulator(workload, serviceAccount, history, started.cluster);
    this.processes = new RunProcesses(config, this.cluster, this.log, this.#podEmulator);

    // Replicas that use a pod's tokens all have the same service account, so they are told apart by their tokens.
    this.injector.clientNameOf = (user) => this.#podEmulator?.tokens.findReplica(user) ?? clientNameOf(user);
    this.injector.onDenied = (user, request) => {
      if (isControllerUser(user)) this.#recordDenial(request);
    };
    this.#invariantChecker = invariants && new InvariantChecker(invariants, this.initialState);

    const world = { ...realWorld(config.keys), clock: started.clock };
    const storeWatch = followStore(started.store, world, history.revision, (events) => {
      const isActivity = history.add(events);
      if (isActivity) this.recordActivity();
    });
    this.#subscriptions = [storeWatch, this.injector.listen((event) => this.#onEvent(event))];
  }

  /** Removes the secrets that this run or an earlier one has seen. */
  redact(text: string): string {
    this.collectSecrets();
    return this.config.secrets.redact(text);
  }

  /** Remembers the values of this run's Secrets, and the credentials in the controller's environment. */
  collectSecrets(): void {
    const { secrets } = this.config;
    const items = [...this.initialState.values(), ...this.history.changes.map(({ item }) => item)];
    for (const item of items) if (item.resource === "secrets") secrets.addSecretData((parseItem(item) as Pick<Secret, "data">).data);
    secrets.addEnvironment(this.processes.containerEnv);
  }

  /**
   * Starts the cluster, from the snapshot that was taken after the test's setup if there is one. The cluster always has three masters
   * (control-plane instances): some runs kill the leader, and all runs must have as many masters as the snapshot's cluster had.
   */
  static async open(config: SearchConfig, invariants?: Invariants): Promise<Testbed> {
    const { scenario, keys, setupSnapshot, tempDir } = config;
    const options = {
      masters: MASTER_COUNT,
      loops: scenario.controllers,
      nodes: scenario.nodes,
      ...omitUndefined({ kubernetes: scenario.kubernetes }),
    };

    // The cluster needs these callbacks to start, so they can be called before the testbed exists.
    let testbed: Testbed | undefined;
    const onApiRequest = (): void => {
      if (testbed !== undefined) testbed.apiRequestCount++;
    };
    const dial: Dial = (target, signal) => (testbed?.processes.dialWebhook ?? dialTcp)(target, signal);
    // Routes calls to a webhook's Service to the local port on which the controller listens.
    const localWebhook: NonNullable<World["localWebhook"]> = (service) => {
      const port = testbed === undefined ? undefined : testbed.#podEmulator?.targetPortFor(service);
      return port === undefined ? undefined : { port, caPem: keys.ca };
    };

    // A `World` holds the cluster's external dependencies, such as its clock and its outgoing connections.
    const defaults = realWorld(keys);
    const world = {
      ...defaults,
      // This clock omits stalls of this process, which would otherwise cause unplanned leader elections.
      clock: new SteadyClock(defaults.clock),
      tempDir,
      dial,
      localWebhook,
      onApiRequest,
      // The cluster's own components must keep their access to the store even if the controller enables etcd's authentication.
      bypassesStoreAuth: true,
    };
    try {
      const started = await startInWorld(world, options, setupSnapshot);
      const history = await History.read(started.store, () => started.masters.serving?.readyApi?.storedResources() ?? new Map());
      testbed = new Testbed(config, { ...started, clock: world.clock }, history, invariants);
      return testbed;
    } catch (error) {
      world.clock.stop();
      throw error;
    }
  }

  /** Takes a snapshot of the cluster's store, from which the clusters of later runs can start. */
  takeSnapshot(): Promise<ClusterSnapshot> {
    return this.#startedCluster.takeSnapshot();
  }

  /** Waits for one poll interval and advances the run's time. Rejects if the command was interrupted. */
  async tick(): Promise<void> {
    const before = { load: performance.eventLoopUtilization(), traffic: this.apiRequestCount + this.events.length };
    await sleep(POLL_MS);
    this.config.signal.throwIfAborted();
    if (this.obeysTimeLimit) this.timeLimitSignal?.throwIfAborted();
    this.#podEmulator?.refreshFiles();

    const { idle, active } = performance.eventLoopUtilization(before.load);
    const hasNewTraffic = this.apiRequestCount + this.events.length > before.traffic;
    this.#updateChildCpuState(idle, hasNewTraffic);
    // Time counts as idle only if both this process and its children were idle.
    this.nowMs += toRunTimeMs(this.#childCpuState === "idle" ? { idleMs: idle, busyMs: active } : { idleMs: 0, busyMs: idle + active });
  }

  /** Checking the child processes is expensive, so the result is reused for a few polls, unless traffic may have woken them. */
  #updateChildCpuState(ownIdleMs: number, hasNewTraffic: boolean): void {
    if (this.#pollCount % POLLS_PER_BUSY_CHECK === 0 || hasNewTraffic) this.#childCpuState = "unknown";
    this.#pollCount++;
    // If this process was busy throughout, the interval counts as busy whatever the children did.
    if (ownIdleMs < IDLE_MS_MIN) return;
    if (this.#childCpuState === "unknown") this.#childCpuState = this.processes.isAnyRunnable() ? "busy" : "idle";
  }

  isQuietFor(ms: number): boolean {
    return this.nowMs - this.lastActivityMs >= ms;
  }

  recordActivity(): void {
    this.longestPauseMs = Math.max(this.longestPauseMs, this.nowMs - this.lastActivityMs);
    this.lastActivityMs = this.nowMs;
  }

  /**
   * Restarts the idle timer and forgets the longest pause. Call it once the controller has started or a test step has
   * ended, because the time before that is not idle time.
   */
  resetIdleTracking(): void {
    this.lastActivityMs = this.nowMs;
    this.longestPauseMs = 0;
  }

  /** Logs a fault or another intervention, which restarts the idle timer and the recovery timeout. */
  recordDisruption(description: string): void {
    this.log.add("fault", description);
    this.recordActivity();
    this.lastDisruptionMs = this.lastActivityMs;
    this.lastDisruptionRealMs = performance.now();
  }

  /**
   * Returns the first failure that can be detected without comparing the state to a run without faults: a violated invariant,
   * a misuse of the API, or an endless stream of requests.
   */
  get finding(): Finding | undefined {
    const { changes } = this.history;
    this.#finding ??= this.#invariantChecker?.check(changes.slice(this.#checkedChangeCount));
    this.#checkedChangeCount = changes.length;
    const hasTooManyEvents = this.events.length + changes.length > EVENTS_MAX;
    if (hasTooManyEvents) this.#finding ??= { kind: "restless", text: `it made more than ${EVENTS_MAX} requests`, differences: [] };
    return this.#finding;
  }

  /** Returns the controller's open watches, without duplicates. */
  get watches(): readonly WatchTarget[] {
    const all = this.injector
      .openWatches()
      .filter(({ user }) => isControllerUser(user))
      .map(({ side, resource }) => ({ side, resource }));
    return all.filter((watch, i) => all.findIndex((other) => isSameWatch(watch, other)) === i);
  }

  startReplica(user: string): Promise<GroupProcess> {
    return this.processes.startReplica(user);
  }

  startStep(step: string, name: string): Promise<Command> {
    return this.processes.startStep(step, name);
  }

  async close(): Promise<void> {
    await this.processes.close();
    for (const { stop } of this.#subscriptions) stop();
    await this.cluster.stop().finally(() => this.#startedCluster.clock.stop());
    await this.processes.removeDirectory();
  }

  #recordDenial(request: string): void {
    if (this.deniedRequests.has(request) || this.deniedRequests.size >= DENIALS_MAX) return;
    this.deniedRequests.add(request);
    this.log.add("rbac", `denied: ${request}`);
    this.config.onDenied?.(request);
  }

  #onEvent(event: ClientEvent): void {
    if (!isControllerUser(event.user)) return this.#onOtherUserEvent(event);
    this.events.push(event);
    this.failedWrites.add(event, this.nowMs);
    const misconduct = this.#misconductDetector.check(event);
    if (misconduct !== undefined && misconduct.rule !== this.waivedRule)
      this.#finding ??= { kind: "conduct", text: `it ${misconduct.text}`, differences: [] };

    // Writes that change something are counted as activity by `storeWatch` in the constructor. Reads and no-op writes do not count,
    // because an idle controller may poll.
    if (event.kind === "watch opened") this.#onWatchOpened(event);
    if (event.kind === "sent") this.#onWatchDelivery(event);
    if (event.kind === "fault") this.#onFaultHit(event);
    if (event.kind === "read" && event.isShortened) this.#onShortenedPage(event);
  }

  #onOtherUserEvent(event: ClientEvent): void {
    // A request from anyone other than the cluster's built-in components comes from the current test step.
    if (!isClusterComponent(event.user) && isResourceRequest(event)) this.stepFirstRequestMs ??= this.nowMs;
  }

  /** Endless retries of a failing watch do not count as activity, or the run's result would depend on their rate. */
  #onWatchOpened(event: ClientEvent): void {
    const isRetry = this.#repeatedlyFailingWatches.delete(toWatchKey(event));
    if (!isRetry && !concernsLeaseOrEvent(event)) this.recordActivity();
  }

  /** A delivery counts as activity unless it contains only bookkeeping objects, such as Events and leader election locks. */
  #onWatchDelivery(event: Extract<ClientEvent, { readonly kind: "sent" }>): void {
    // The resource type alone does not tell, because older clients use a ConfigMap or an Endpoints object as their lock.
    const isBookkeepingObject = ({ name }: ObjectVersion): boolean => {
      const item = this.history.currentState.get(`${event.resource}/${name}`);
      return item !== undefined && isBookkeeping(item);
    };
    if (!concernsLeaseOrEvent(event) && !event.shown.every(isBookkeepingObject)) this.recordActivity();
  }

  /**
   * A paging fault shortens the first page of a list, and then fails the request for the next page. A buggy controller may take the
   * short page for the whole list and never send that request. The short page itself therefore counts as a disruption.
   */
  #onShortenedPage(event: ClientEvent): void {
    this.#shortenedPageCount++;
    if (this.#shortenedPageCount <= TIMEOUT_RESETS_MAX) this.recordDisruption(`"list ${event.resource}" gets a short page`);
  }

  #onFaultHit(event: Extract<ClientEvent, { readonly kind: "fault" }>): void {
    const fault = this.injector.faults().find(({ id }) => id === event.fault);
    const request = [event.verb, event.resource, event.name].filter(Boolean).join(" ");
    this.failedCall ??= [event.verb, event.resource, event.subresource].filter(Boolean).join(" ");
    // Only a fault's first few hits restart the recovery timeout, or a retrying client would postpone it forever.
    if ((fault?.hits ?? 0) <= TIMEOUT_RESETS_MAX)
      this.recordDisruption(`${fault === undefined ? event.fault : formatFault(fault)} hits "${request}"`);
    else if (event.verb === "watch") this.#repeatedlyFailingWatches.add(toWatchKey(event));
  }
}

const toWatchKey = ({ user, side, resource }: RequestAttributes): string => [user, side, resource].join(" ");
