import { signerOf } from "../../cluster/pki/index.ts";
import type { Loop } from "../../cluster/settings/index.ts";
import { type ApiServerOptions, REPAIR_MS_MAX, type RunningApiServer } from "../../control-plane/apiserver/index.ts";
import type { Injector } from "../../faults/injector/index.ts";
import type { KubernetesRelease } from "../../kube/meta/index.ts";
import type { Random } from "../../lib/base/index.ts";
import { SILENT, startOrUnwind, type Timer } from "../../lib/host/index.ts";
import type { Dial } from "../../lib/http/index.ts";
import { type RunningLoops, startLoops } from "../../master/loops/index.ts";
import type { MemoryMember } from "../../master/memory/index.ts";
import { assembleApi } from "../../master/process/api-assembly/index.ts";
import { asRoot } from "./as-root.ts";
import type { KillableClock } from "./killable-clock.ts";
import { toServerTls, type World } from "./world.ts";

// Runs one master (control-plane instance) of an in-process test cluster. A master consists of a member of the
// etcd-compatible store, an API server, and the control loops, which are the controllers and the scheduler.
//
// All store members run from the start, but only one master at a time serves clients. `masters.ts` chooses that master and calls `serve`.
// The first such call creates the API server, which loads its state from the store, begins to answer requests, and finally becomes ready.
// The control loops start after that. When another master takes over, `endServing` suspends them.

/** The masters of one cluster share these dependencies. */
export interface SharedDependencies {
  /** The cluster's environment: its clock and randomness, which are either real or simulated, and its keys and certificates. */
  readonly world: World;
  /** The control loops to run. */
  readonly loops: readonly Loop[];
  readonly release: KubernetesRelease;
  readonly isFromBackup: boolean;
  readonly earlySuspicion: boolean;
  /** Injects faults into clients' requests. */
  readonly injector: Injector;
  /** Opens the API server's outgoing connections, for example to webhooks. */
  readonly dial: Dial;
  /** Returns the name of the master that currently serves clients. */
  readonly getServingName: () => string | undefined;
  /** Returns whether an API server that starts now takes over from another master. */
  readonly isFailover: () => boolean;
}

/** The timeout for an API server to load its state from the store and answer requests. Without a quorum, loading never finishes. */
const LOAD_TIMEOUT_MS = 10_000;
/**
 * The timeout for a loaded API server to become ready. At startup the server repairs stored objects, and an
 * unavailable webhook can delay its readiness by up to `REPAIR_MS_MAX`.
 */
const READY_TIMEOUT_MS = REPAIR_MS_MAX + LOAD_TIMEOUT_MS;
/**
 * The API advertises an address reserved for documentation (RFC 5737), because endpoints must not be loopback addresses.
 * The scope "none" means that no server really listens on it.
 */
const ADVERTISED_ADDRESS = { ip: "192.0.2.1", port: 6443, scope: "none" } as const;

function runAndClear(callbacks: Set<() => void>): void {
  const pending = [...callbacks];
  callbacks.clear();
  for (const callback of pending) callback();
}

/** Each start of a master gets a new clock and random stream, as a new process would. */
interface InstanceHost {
  readonly clock: KillableClock;
  readonly random: Random;
}

/** Represents a master from its start until it is killed or stopped. */
export class MasterInstance {
  readonly name: string;
  readonly store: MemoryMember;
  readyApi: RunningApiServer | undefined;
  /** Killing this clock cancels all of the master's timers, which simulates the death of its process. */
  readonly #clock: KillableClock;
  readonly #random: Random;
  readonly #shared: SharedDependencies;
  readonly #servingEndCallbacks = new Set<() => void>();
  readonly #killCallbacks = new Set<() => void>();
  #startPromise: Promise<RunningApiServer> | undefined;
  /** The API server, even if it is not ready yet. */
  #createdApi: RunningApiServer | undefined;
  #loops: RunningLoops | undefined;

  constructor(name: string, store: MemoryMember, { clock, random }: InstanceHost, shared: SharedDependencies) {
    this.name = name;
    this.store = store;
    this.#clock = clock;
    this.#random = random;
    this.#shared = shared;
  }

  get isHealthy(): boolean {
    const unhealthyReason = this.store.member.health.sickness;
    return unhealthyReason === undefined;
  }

  get isPaused(): boolean {
    return this.#clock.isPaused;
  }

  /** Registers a callback that runs if this master is killed. Returns a function that unregisters it. */
  onKill(callback: () => void): () => void {
    this.#killCallbacks.add(callback);
    return () => void this.#killCallbacks.delete(callback);
  }

  /** Registers a callback that runs if this master is killed or another one takes over. Returns a function that unregisters it. */
  onServingEnd(callback: () => void): () => void {
    this.#servingEndCallbacks.add(callback);
    return () => void this.#servingEndCallbacks.delete(callback);
  }

  /** Makes this master serve clients, and starts its API server the first time. */
  serve(): Promise<RunningApiServer> {
    this.#setLoopsSuspended(false);
    this.#startPromise ??= this.#start();
    return this.#startPromise;
  }

  /**
   * Resolves with the API server once it is ready, and calls `serve` if it is not ready yet. Rejects if the start times out, as it does
   * without a quorum, or if this master stops serving first.
   */
  ready(): Promise<RunningApiServer> {
    if (this.readyApi !== undefined) return Promise.resolve(this.readyApi);
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error(`the API of ${this.name} did not start: it has no quorum, or was killed`));
      const startTimer = this.callIfStartTimesOut(fail);
      const unregister = this.onServingEnd(fail);
      const cleanUp = (): void => {
        startTimer.cancel();
        unregister();
      };
      this.serve().then(resolve, reject).finally(cleanUp);
    });
  }

  /** Calls `fail` if the API server takes too long to start. Cancel the returned timer when it is ready. */
  callIfStartTimesOut(fail: () => void): Timer {
    let timer = this.#clock.after(LOAD_TIMEOUT_MS, () => {
      // A server that already answers requests has loaded, and gets more time to become ready.
      if (this.#createdApi?.isAnswering()) timer = this.#clock.after(READY_TIMEOUT_MS, fail);
      else fail();
    });
    return { cancel: () => timer.cancel() };
  }

  /** Suspends the control loops, and runs the callbacks that abort in-flight calls, so that the clients reconnect to another master. */
  endServing(): void {
    this.#setLoopsSuspended(true);
    runAndClear(this.#servingEndCallbacks);
  }

  pause(): void {
    this.#clock.pause();
  }

  resume(): void {
    this.#clock.resume();
  }

  kill(): void {
    this.#clock.kill();
    this.#loops = undefined;
    this.endServing();
    runAndClear(this.#killCallbacks);
  }

  /** Shuts down the control loops and the API server gracefully. The loops release their Leases, which needs a quorum. */
  async shutDownApiAndLoops(): Promise<void> {
    await this.#loops?.stop();
    await this.readyApi?.stop();
  }

  /** Suspended control loops do no work and take no part in leader election. */
  #setLoopsSuspended(isSuspended: boolean): void {
    this.#loops?.setSuspended(isSuspended);
  }

  async #start(): Promise<RunningApiServer> {
    const api = await startOrUnwind((disposers) => assembleApi(this.#apiOptions(), disposers));
    this.#createdApi = api;
    await api.ready;
    this.readyApi = api;
    if (this.#shared.loops.length > 0) this.#startLoops(api);
    return api;
  }

  #startLoops(api: RunningApiServer): void {
    const { world, loops, getServingName } = this.#shared;
    const { keys, election } = world;
    this.#loops = startLoops({
      loops,
      api,
      host: { clock: this.#clock, random: this.#random.fork("loops"), log: SILENT },
      name: this.name,
      // Only the serving master runs control loops. Report the links to all others as down, so that it takes over their Leases early.
      links: { isDown: (master) => master !== getServingName(), onLost: () => ({ stop: () => {} }) },
      caPem: keys.ca,
      signer: signerOf(keys),
      ...(election && { election }),
    });
    // Another master may have taken over while the API server started.
    if (getServingName() !== this.name) this.#setLoopsSuspended(true);
  }

  #apiOptions(): Omit<ApiServerOptions, "audit"> {
    const { world, loops, release, isFromBackup, injector, dial, isFailover } = this.#shared;
    const { keys, ids } = world;
    return {
      // A backup may have etcd's authentication enabled.
      etcd: world.bypassesStoreAuth || isFromBackup ? asRoot(this.store.api) : this.store.api,
      clock: this.#clock,
      release,
      dial,
      localWebhook: world.localWebhook,
      log: SILENT,
      injector,
      // A simulated world supplies its own generator of IDs, so that runs are reproducible.
      ...(ids && { ids }),
      // Without controllers, nothing creates the default service account, so admission must assume that it exists.
      admission: { settings: { enabled: [], disabled: [], assumesDefaultAccount: !loops.includes("controllers") } },
      tokenKey: keys.serviceAccountKey,
      kubeletClient: keys.kubeletClient,
      frontProxy: keys.frontProxy,
      caPem: keys.ca,
      advertise: ADVERTISED_ADDRESS,
      // An API server resets the built-in RBAC roles when it starts. In production all API servers are already running, so a failover
      // leaves the roles alone. Here a failover starts a server, which must therefore skip the reset.
      keepsRoles: isFailover(),
      tls: toServerTls(keys),
      listen: [],
    };
  }
}
