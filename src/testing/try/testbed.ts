import { mkdirSync, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Misconduct, MisconductDetector } from "../../faults/conduct/index.js";
import type { Injector } from "../../faults/injector/index.js";
import {
  type Finding,
  InvariantChecker,
  type Invariants,
  isBookkeeping,
  isSameWatch,
  type Snapshot,
  UnresolvedFailures,
  type WatchTarget,
} from "../../faults/search/index.js";
import {
  type ClientEvent,
  concernsLeaseOrEvent,
  formatFault,
  isClusterComponent,
  isResourceRequest,
  type ObjectVersion,
  type RequestAttributes,
} from "../../faults/table/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { type Dial, dialTcp } from "../../lib/http/index.js";
import {
  type ClusterSnapshot,
  followStore,
  type Keys,
  realWorld,
  type StartedCluster,
  startInWorld,
  type World,
} from "../cluster/inside/index.js";
import { History } from "./history.js";
import {
  BUSY_TIME_FACTOR,
  DENIALS_MAX,
  EVENTS_MAX,
  IDLE_MS_MIN,
  POLL_ELAPSED_MS_MAX,
  POLL_MS,
  POLLS_PER_BUSY_CHECK,
  TIMEOUT_RESETS_MAX,
} from "./limits.js";
import { NetworkNamespaces, readServerUrl } from "./networks.js";
import { type Command, GroupProcess, RunLog } from "./process.js";
import { clientNameOf } from "./project/credentials.js";
import type { Account, Workload } from "./project/installed.js";
import { PodEmulator } from "./project/pod-emulator.js";
import { hasEndpointsFlag, StepShell } from "./shell.js";
import { SteadyClock } from "./steady-clock.js";
import { shellFor } from "./steps.js";
import type { RunEnvironment, Scenario } from "./types.js";

// `trimast try` tests a controller by injecting faults. The user supplies a scenario: shell commands that prepare the cluster
// once (the setup), and shell commands that exercise the controller (the test steps). One invocation, called a search, runs the
// test steps many times: first without faults, and then once for each plan, which is a list of faults to inject. Several runs may
// execute in parallel in this process. A failure that a run detects is a `Finding`, whose text calls the controller "it".
//
// A `Testbed` is the environment of one run: a new in-process cluster, the child processes, and a record of the controller's
// requests. It also keeps the run's clock, which decides when the controller counts as idle, and when the recovery timeout (its
// time to recover from a fault) has expired.

/** The replicas of the controller authenticate as these users. The command's output calls the controller "the program". */
export const FIRST_REPLICA_USER = "program";
export const SECOND_REPLICA_USER = "program-2";
/** Passed instead of a user name to select the cluster's administrator. */
const ADMINISTRATOR = undefined;
const isControllerUser = (user: string): boolean => user === FIRST_REPLICA_USER || user === SECOND_REPLICA_USER;
/** Returns the attributes of a Kubernetes API request in which only the user is set. */
export const createUserAttributes = (user: string): RequestAttributes => ({
  side: "api",
  user,
  verb: "",
  resource: "",
  subresource: "",
  name: "",
});

/**
 * Converts the real duration of one poll interval to time on the run's clock (`nowMs`). `busyMs` is the part in which the
 * controller or this process was using the CPU. It counts for less, so that a slow machine does not cause timeouts. The interval
 * is capped, so that a stall of this process is not mistaken for idleness.
 */
function toRunTimeMs({ idleMs, busyMs }: { readonly idleMs: number; readonly busyMs: number }): number {
  return (idleMs + busyMs * BUSY_TIME_FACTOR) * Math.min(1, POLL_ELAPSED_MS_MAX / (idleMs + busyMs));
}

/** All runs of a search share these inputs. */
export interface SearchConfig extends RunEnvironment {
  readonly scenario: Scenario;
  /** The cluster's certificates and private keys. */
  readonly keys: Keys;
  /** The store's content after the setup. It is undefined while the setup itself runs. */
  readonly setupSnapshot: ClusterSnapshot | undefined;
  /** The workload named by `--for`, whose pod the local controller process replaces, and that pod's service account. */
  readonly workload?: Workload | undefined;
  readonly account?: Account | undefined;
  /** This is true if the workload's volumes can be mounted at their real paths. */
  readonly hasMounts?: boolean;
}

/** Holds the cluster of one run, and everything that is observed in it. */
export class Testbed {
  readonly config: SearchConfig;
  readonly cluster: StartedCluster["cluster"];
  readonly injector: Injector;
  readonly history: History;
  /** The objects and etcd keys that existed when the run began. */
  readonly initialState: Snapshot;
  readonly log = new RunLog();
  /** Records the requests of the controller's replicas, the watch events sent to them, and the faults that hit them. */
  readonly events: ClientEvent[] = [];
  /** Holds the controller's requests that RBAC denied. */
  readonly deniedRequests = new Set<string>();
  /**
   * The controller's ports to which the API server could not connect when it called a webhook during a test step. A port is
   * removed once a connection succeeds.
   */
  readonly closedPorts = new Set<number>();
  /** Tracks the controller's failed writes that it may still retry. */
  readonly failures = new UnresolvedFailures();
  /** Holds the variables that `--for` added to the controller's environment. */
  containerEnv: NodeJS.ProcessEnv = {};
  /** The time of the current step's first read, write or watch. Until then the step is starting, or busy outside the cluster. */
  stepFirstRequestMs: number | undefined;
  /** The run's own time, in which idleness and timeouts are measured. On a busy machine it is slower than the real one. */
  nowMs = 0;
  /** The time of the last activity other than leader election and Events. */
  lastActivityMs = 0;
  /** The time at which a fault last hit or the controller was last restarted. */
  lastDisruptionMs: number | undefined;
  /** The same instant as `lastDisruptionMs`, in real time. */
  lastDisruptionRealMs = 0;
  /** This signal is aborted when the search reaches its time limit. That ends this run if `obeysTimeLimit` is true. */
  timeLimitSignal: AbortSignal | undefined;
  /** This is cleared when the run has detected a failure and waits to see whether the controller corrects it. */
  obeysTimeLimit = true;
  /** A failure that the controller did not correct even when it was given extra time. */
  persistentFinding: Finding | undefined;
  /** The verb and resource of the first request that a fault hit, such as "update pods status". */
  failedCall: string | undefined;
  /** The longest time between two activities since `resetIdleTracking` was last called. */
  longestPauseMs = 0;
  /** True if the plan injects connection faults, for which each replica needs its own ports. Set it before the controller starts. */
  hasConnectionFaults = false;
  /**
   * A rule of correct API usage that is not checked in this run, because the plan makes it impossible to follow. A violation of
   * such a rule is called misconduct.
   */
  waivedRule: Misconduct["rule"] | undefined;
  /** Counts all requests on the API server's socket, from any user. */
  requestCount = 0;
  readonly #startedCluster: StartedCluster & { readonly clock: SteadyClock };
  readonly #networks = new NetworkNamespaces();
  readonly #misconductDetector = new MisconductDetector();
  /**
   * The watches whose last attempt failed because of a fault that has hit so many requests that it no longer restarts the
   * recovery timeout (see `#onFaultHit`). The next attempt to open such a watch does not count as activity.
   */
  readonly #repeatedlyFailingWatches = new Set<string>();
  readonly #invariantChecker: InvariantChecker | undefined;
  readonly #processes: (GroupProcess | StepShell)[] = [];
  readonly #envs = new Map<string | undefined, Promise<NodeJS.ProcessEnv>>();
  readonly #subscriptions: { stop(): void }[];
  #shell: StepShell | undefined;
  #directory: string | undefined;
  readonly #podEmulator: PodEmulator | undefined;
  readonly #replicas: GroupProcess[] = [];
  #checkedChangeCount = 0;
  #polls = 0;
  #shortenedPageCount = 0;
  /** Caches whether any child process is using or waiting for the CPU. It is undefined if that has to be checked again. */
  #isBusy: boolean | undefined;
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
    this.#podEmulator = config.workload && config.account && new PodEmulator(config.workload, config.account, history, started.cluster);
    this.injector.clientNameOf = (user) => this.#podEmulator?.tokens.findReplica(user) ?? clientNameOf(user);
    this.injector.onDenied = (user, request) => {
      if (isControllerUser(user)) this.#recordDenial(request);
    };
    this.#invariantChecker = invariants && new InvariantChecker(invariants, this.initialState);
    // A `World` holds the external dependencies of an in-process cluster, such as its clock. `realWorld` uses no simulated ones.
    const world = { ...realWorld(config.keys), clock: started.clock };
    const storeWatch = followStore(this.cluster.etcd, world, history.revision, (events) => {
      const isActivity = history.add(events);
      if (isActivity) this.recordActivity();
    });
    this.#subscriptions = [storeWatch, this.injector.listen((event) => this.#onEvent(event))];
  }
  /**
   * Always starts three masters, because a cluster restored from a snapshot must have as many as the original, and some
   * plans kill the leader.
   */
  static async open(config: SearchConfig, invariants?: Invariants): Promise<Testbed> {
    const { scenario, keys, setupSnapshot, tempDir } = config;
    // `loops` says whether the cluster runs its built-in controllers and scheduler.
    const options = { masters: 3, loops: scenario.controllers, nodes: scenario.nodes };
    let testbed: Testbed | undefined;
    const onApiRequest = (): void => {
      if (testbed !== undefined) testbed.requestCount++;
    };
    const dial: Dial = (target, signal) => (testbed === undefined ? dialTcp : testbed.#dialWebhook)(target, signal);
    // Routes calls to a webhook's Service to the local port on which the controller listens.
    const localWebhook: NonNullable<World["localWebhook"]> = (service) => {
      const port = testbed === undefined ? undefined : testbed.#podEmulator?.targetPortFor(service);
      return port === undefined ? undefined : { port, caPem: keys.ca };
    };
    const real = realWorld(keys);
    // `SteadyClock` is the cluster's clock, which is separate from the run's clock (`nowMs`). With `ownsStore`, the cluster's own
    // components keep their access to the store even if the controller enables etcd's authentication.
    const world = { ...real, clock: new SteadyClock(real.clock), tempDir, dial, localWebhook, onApiRequest, ownsStore: true };
    try {
      const started = await startInWorld(world, options, setupSnapshot);
      const history = await History.read(started.cluster.etcd, () => started.masters.serving?.api?.storedResources() ?? new Map());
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
    const before = { load: performance.eventLoopUtilization(), traffic: this.requestCount + this.events.length };
    await sleep(POLL_MS);
    this.config.signal.throwIfAborted();
    if (this.obeysTimeLimit) this.timeLimitSignal?.throwIfAborted();
    this.#podEmulator?.refreshFiles();
    const { idle, active } = performance.eventLoopUtilization(before.load);
    // Checking the child processes is expensive, so the result is reused for a few polls. A response or an event may have
    // woken the controller, so any traffic invalidates it.
    const hasNewTraffic = this.requestCount + this.events.length > before.traffic;
    if (this.#polls % POLLS_PER_BUSY_CHECK === 0 || hasNewTraffic) this.#isBusy = undefined;
    this.#polls++;
    // The result only affects how this process's idle time is counted, so skip the check if there was almost none.
    if (idle >= IDLE_MS_MIN) this.#isBusy ??= this.#processes.some((child) => child.isRunnable);
    // Unless the child processes are known to be idle, the whole interval counts as busy.
    const areChildrenIdle = this.#isBusy === false;
    this.nowMs += toRunTimeMs(areChildrenIdle ? { idleMs: idle, busyMs: active } : { idleMs: 0, busyMs: idle + active });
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
   * misconduct in the use of the API (kind "conduct"), or a controller that never becomes idle (kind "restless").
   */
  get finding(): Finding | undefined {
    const { changes } = this.history;
    this.#finding ??= this.#invariantChecker?.check(changes.slice(this.#checkedChangeCount));
    this.#checkedChangeCount = changes.length;
    if (this.events.length + changes.length > EVENTS_MAX)
      this.#finding ??= { kind: "restless", text: `it made more than ${EVENTS_MAX} requests`, differences: [] };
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

  /** Opens the ports through which the controller reaches the cluster. They must exist before a connection fault is injected. */
  async openPorts(): Promise<void> {
    await this.#buildEnv(FIRST_REPLICA_USER);
  }
  /** Starts a replica of the controller, with its own credentials and its own etcd client port. */
  async startCopy(user: string): Promise<GroupProcess> {
    const { command, scenario, keys, hasMounts } = this.config;
    const env = await this.#buildEnv(user);
    const container = await this.#podEmulator?.ensureContainer(
      user,
      this.#ensureRunDirectory(),
      hasMounts ? { ca: keys.ca, server: readServerUrl(env) } : undefined,
    );
    this.containerEnv = container?.env ?? {};
    // With --as-pod, the controller also gets the arguments of the container that it stands in for.
    const argv = container?.buildCommand(command, { takesArgs: scenario.asPod === true }) ?? command;
    const replica = await this.#spawn(user, argv, { ...env, ...this.containerEnv });
    this.#replicas.push(replica);
    return replica;
  }
  /** Starts a setup command or a test step. A failed one can be started again, because the shell returns to its previous state. */
  async startStep(step: string, name: string): Promise<Command> {
    const { scenario, setupSnapshot, guard } = this.config;
    // There is no snapshot yet while the setup runs.
    const shell = setupSnapshot === undefined ? scenario.setupShell : scenario.stepsShell;
    // If the scenario names no shell for the steps to share, each step runs in a separate shell.
    if (shell === undefined) return this.startCommand(step, name);
    // `guard` ensures that a child's process group is killed if this process is killed.
    const options = { env: await this.#buildEnv(ADMINISTRATOR), log: this.log, guard };
    if (this.#shell === undefined) {
      const prefix = await this.#namespacePrefix(shell, options.env);
      const file = setupSnapshot === undefined ? scenario.setupFile : scenario.stepsFile;
      this.#shell = new StepShell(
        { name: shell, file, directory: this.#ensureRunDirectory() },
        this.log,
        (command, onOutput) => new GroupProcess(shell, [...prefix, ...command], { ...options, onOutput }),
      );
      this.#processes.push(this.#shell);
    }
    this.log.add(name, `$ ${step}`);
    return this.#shell.start(step, name);
  }
  /** Runs a command as the administrator, in a separate shell. */
  async startCommand(text: string, name: string): Promise<Command> {
    const env = await this.#buildEnv(ADMINISTRATOR);
    const etcdctlEnv = hasEndpointsFlag(text) ? {} : { ETCDCTL_ENDPOINTS: env["ETCD_ENDPOINTS"] };
    this.log.add(name, `$ ${text}`);
    const shell = shellFor(text);
    // On Windows, use cmd.exe. It needs its arguments verbatim, because it does not understand how Node.js escapes quotes.
    const command = shell === undefined ? ["cmd", "/d", "/s", "/c", `"${text}"`] : [shell, "-c", text];
    return this.#spawn(name, command, { ...env, ...etcdctlEnv }, { isVerbatim: shell === undefined });
  }
  async stopProcesses(): Promise<void> {
    await Promise.all(this.#processes.map((child) => child.kill()));
  }
  async close(): Promise<void> {
    await this.stopProcesses();
    await this.#networks.close();
    for (const { stop } of this.#subscriptions) stop();
    await this.cluster.stop().finally(() => this.#startedCluster.clock.stop());
    // Ignore errors here. A separate process deletes the search's temporary directory later, and reports any files that remain.
    if (this.#directory !== undefined) await rm(this.#directory, { recursive: true, force: true }).catch(() => {});
  }

  /** Returns the environment for that replica, or for the administrator if `user` is undefined. */
  async #buildEnv(user: string | undefined): Promise<NodeJS.ProcessEnv> {
    // With `outages`, the replica connects through its own TCP relays, in which connection faults can be injected. `endpoints` is
    // the number of URLs in ETCD_ENDPOINTS.
    const clientOptions =
      user === undefined ? {} : omitUndefined({ user, outages: this.hasConnectionFaults, endpoints: this.config.scenario.endpoints });
    const env = this.#envs.get(user) ?? this.cluster.env(clientOptions);
    this.#envs.set(user, env);
    // Keep kubectl's cache out of the cluster's directory. That directory is removed synchronously, and deleting so many files
    // would stall the parallel runs.
    const directory = this.#ensureRunDirectory();
    return { ...(await env), KUBECACHEDIR: join(directory, "kubectl"), TRIMAST_TRY_DIR: join(directory, "files") };
  }
  #ensureRunDirectory(): string {
    this.#directory ??= mkdtempSync(join(this.config.tempDir, "run-"));
    mkdirSync(join(this.#directory, "files"), { recursive: true });
    return this.#directory;
  }
  /**
   * Retries until the webhook's timeout, because a controller may be idle before its port is open, and that race must
   * not fail a step.
   */
  readonly #dialWebhook: Dial = async (target, signal) => {
    for (; ; await sleep(POLL_MS, undefined, { signal })) {
      try {
        const socket = await this.#networks.dial(target, signal);
        this.closedPorts.delete(target.port);
        return socket;
      } catch (error) {
        const mayStillOpenPort = this.#shell?.isInStep && this.#replicas.some((replica) => !replica.hasEnded);
        if (mayStillOpenPort) this.closedPorts.add(target.port);
        if (!mayStillOpenPort || (error as NodeJS.ErrnoException).code !== "ECONNREFUSED") throw error;
      }
    }
  };
  #recordDenial(request: string): void {
    if (this.deniedRequests.has(request) || this.deniedRequests.size >= DENIALS_MAX) return;
    this.deniedRequests.add(request);
    this.log.add("rbac", `denied: ${request}`);
    this.config.onDenied?.(request);
  }
  /**
   * Returns the command prefix that runs a process in a network namespace, for --isolate. The setup is never isolated, because it
   * may have to download a Helm chart.
   */
  async #namespacePrefix(name: string, env: NodeJS.ProcessEnv): Promise<readonly string[]> {
    const { scenario, setupSnapshot } = this.config;
    return scenario.isolates && setupSnapshot !== undefined
      ? this.#networks.enter(name === SECOND_REPLICA_USER ? "second" : "first", env)
      : [];
  }
  async #spawn(name: string, command: readonly string[], env: NodeJS.ProcessEnv, { isVerbatim = false } = {}): Promise<GroupProcess> {
    const options = { env, log: this.log, guard: this.config.guard, isVerbatim };
    const started = new GroupProcess(name, [...(await this.#namespacePrefix(name, env)), ...command], options);
    this.#processes.push(started);
    return started;
  }

  #isLeaderElectionEvent(event: ClientEvent): boolean {
    // `isBookkeeping` recognizes objects that only record leadership or progress, such as a ConfigMap that serves as a lock.
    const isLock = ({ name }: ObjectVersion): boolean => {
      const item = this.history.currentState.get(`${event.resource}/${name}`);
      return item !== undefined && isBookkeeping(item);
    };
    // A "sent" event is a delivery on a watch, and `shown` lists the objects that were delivered.
    return concernsLeaseOrEvent(event) || (event.kind === "sent" && event.shown.every(isLock));
  }

  #onOtherUserEvent(event: ClientEvent): void {
    // A request from anyone other than the cluster's built-in components comes from the current test step.
    if (!isClusterComponent(event.user) && isResourceRequest(event)) this.stepFirstRequestMs ??= this.nowMs;
  }
  #onEvent(event: ClientEvent): void {
    if (!isControllerUser(event.user)) return this.#onOtherUserEvent(event);
    this.events.push(event);
    this.failures.add(event, this.nowMs);
    const misconduct = this.#misconductDetector.check(event);
    if (misconduct !== undefined && misconduct.rule !== this.waivedRule)
      this.#finding ??= { kind: "conduct", text: `it ${misconduct.text}`, differences: [] };
    // Only watch deliveries ("sent") and newly opened watches count as activity here. Reads and no-op writes do not,
    // because a controller may poll. Endless retries of a failing watch do not count either, or the result would depend
    // on their rate.
    const isWatchRetry = event.kind === "watch opened" && this.#repeatedlyFailingWatches.has(toWatchKey(event));
    if (isWatchRetry) this.#repeatedlyFailingWatches.delete(toWatchKey(event));
    const isActivity = event.kind === "sent" || (event.kind === "watch opened" && !isWatchRetry);
    if (isActivity && !this.#isLeaderElectionEvent(event)) this.recordActivity();
    if (event.kind === "fault") this.#onFaultHit(event);
    // A paging fault shortens the first page of a list, and then fails the request for the next page. A buggy controller may take
    // the short page for the whole list and never send that request. The short page itself therefore counts as a disruption.
    if (event.kind !== "read" || !event.isShortened) return;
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
