import { signerOf } from "../../cluster/pki/index.js";
import type { Loop } from "../../cluster/settings/index.js";
import { type ApiServerOptions, REPAIR_MS_MAX, type RunningApiServer } from "../../control-plane/apiserver/index.js";
import type { Injector } from "../../faults/injector/index.js";
import { SILENT, startOrUnwind, type Timer } from "../../lib/host/index.js";
import type { Dial } from "../../lib/http/index.js";
import { type RunningLoops, startLoops } from "../../master/loops/index.js";
import type { MemoryMember } from "../../master/memory/index.js";
import { assembleApi } from "../../master/process/api-assembly/index.js";
import { asRoot } from "./as-root.js";
import type { KillableClock } from "./killable-clock.js";
import { toServerTls, type World } from "./world.js";

// Runs one master of an in-process test cluster: a store member with an API server, controllers and a scheduler (the
// last two are called "loops"). Only one master at a time serves clients, and `masters.ts` chooses it.

/** The masters of one cluster share these dependencies. */
export interface SharedDependencies {
  /** The clock, randomness and keys, which are either real or simulated. */
  readonly world: World;
  readonly loops: readonly Loop[];
  readonly injector: Injector;
  readonly dial: Dial;
  /** Returns the name of the master that currently serves clients. */
  readonly serving: () => string | undefined;
  /**
   * Returns whether an API server that starts now takes over from another master. It must then leave the RBAC roles
   * alone, because in a real cluster it would have been running all along.
   */
  readonly isFailover: () => boolean;
}

/** The timeout for an API server to load. Without a quorum, loading never finishes. */
const LOAD_MS_MAX = 10_000;
/**
 * The timeout for a loaded API server to become ready. An unavailable webhook can block the server's startup repair
 * loops until they time out.
 */
const READY_MS_MAX = REPAIR_MS_MAX + LOAD_MS_MAX;
/** The API advertises an address reserved for documentation (RFC 5737), because endpoints must not be loopback addresses. */
const ADVERTISED = { ip: "192.0.2.1", port: 6443, scope: "none" } as const;

/** Represents a master from its start to its death. Its API server, controllers and scheduler start when it first has to serve. */
export class MasterInstance {
  readonly name: string;
  readonly store: MemoryMember;
  /** This is undefined until the API server is ready. */
  api: RunningApiServer | undefined;
  readonly #clock: KillableClock;
  readonly #shared: SharedDependencies;
  /** Each function aborts one in-flight request or stream of a client. */
  readonly #abortCallbacks = new Set<() => void>();
  #starting: Promise<RunningApiServer> | undefined;
  /** The API server from the moment it is created, whereas `api` is set only once it is ready. */
  #assembled: RunningApiServer | undefined;
  #loops: RunningLoops | undefined;

  constructor(name: string, store: MemoryMember, clock: KillableClock, shared: SharedDependencies) {
    this.name = name;
    this.store = store;
    this.#clock = clock;
    this.#shared = shared;
  }

  get isHealthy(): boolean {
    // `sickness` is the reason why the store member is unhealthy.
    return this.store.member.health.sickness === undefined;
  }
  /** Registers a call to abort if this master dies or another one takes over. Returns a function that unregisters the call. */
  trackCall(abort: () => void): () => void {
    this.#abortCallbacks.add(abort);
    return () => void this.#abortCallbacks.delete(abort);
  }

  /** Makes this master serve clients, and starts its API server the first time. */
  serve(): Promise<RunningApiServer> {
    // Resume the controllers and the scheduler if they were suspended.
    this.#loops?.setAside(false);
    this.#starting ??= this.#start();
    return this.#starting;
  }
  /** Like `serve`, but with a timeout: an API server that starts without a quorum, or is killed meanwhile, never becomes ready. */
  ready(): Promise<RunningApiServer> {
    if (this.api !== undefined) return Promise.resolve(this.api);
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error(`the API of ${this.name} did not start: it has no quorum, or was killed`));
      const [startTimer, untrack] = [this.onStartTimeout(fail), this.trackCall(fail)];
      const cleanUp = (): void => {
        startTimer.cancel();
        untrack();
      };
      this.serve().then(resolve, reject).finally(cleanUp);
    });
  }
  /** Calls `fail` if the API server takes too long to start. Cancel the returned timer when it is ready. */
  onStartTimeout(fail: () => void): Timer {
    let timer = this.#clock.after(LOAD_MS_MAX, () => {
      // A server that already answers requests has loaded, and gets more time to become ready.
      if (this.#assembled?.isAnswering()) timer = this.#clock.after(READY_MS_MAX, fail);
      else fail();
    });
    return { cancel: () => timer.cancel() };
  }
  /**
   * Suspends the controllers and the scheduler, and aborts all calls so that the clients reconnect to another master.
   */
  stopTakingClients(): void {
    this.#loops?.setAside(true);
    const callbacks = [...this.#abortCallbacks];
    this.#abortCallbacks.clear();
    for (const abort of callbacks) abort();
  }
  kill(): void {
    this.#clock.kill();
    this.#loops = undefined;
    this.stopTakingClients();
  }
  /** Stops gracefully and releases this master's Leases, which needs a quorum. */
  async stopServing(): Promise<void> {
    await this.#loops?.stop();
    await this.api?.stop();
  }

  async #start(): Promise<RunningApiServer> {
    const { world, loops, serving } = this.#shared;
    const { keys, random, election } = world;
    const api = await startOrUnwind((disposers) => assembleApi(this.#apiOptions(), disposers));
    this.#assembled = api;
    await api.ready;
    this.api = api;
    if (loops.length === 0) return api;
    // Only the serving master runs controllers and the scheduler, so the Leases of any other master are free.
    const links = { isDown: (master: string) => master !== serving(), onLost: () => ({ stop: () => {} }) };
    const host = { clock: this.#clock, random: random.fork("loops"), log: SILENT };
    this.#loops = startLoops({
      loops,
      api,
      host,
      name: this.name,
      links,
      caPem: keys.ca,
      signer: signerOf(keys),
      ...(election && { election }),
    });
    if (serving() !== this.name) this.#loops.setAside(true);
    return api;
  }
  #apiOptions(): Omit<ApiServerOptions, "audit"> {
    const { world, loops, injector, dial, isFailover } = this.#shared;
    const { keys, ids } = world;
    return {
      // With `ownsStore`, the API server keeps its access even if a client enables etcd's authentication.
      etcd: world.ownsStore ? asRoot(this.store.api) : this.store.api,
      clock: this.#clock,
      dial,
      localWebhook: world.localWebhook,
      log: SILENT,
      injector,
      ...(ids && { ids }),
      // Without controllers, nothing creates the default service account.
      admission: { settings: { enabled: [], disabled: [], assumesDefaultAccount: !loops.includes("controllers") } },
      tokenKey: keys.serviceAccountKey,
      kubeletClient: keys.kubeletClient,
      ...(keys.frontProxy && { frontProxy: keys.frontProxy }),
      caPem: keys.ca,
      advertise: ADVERTISED,
      keepsRoles: isFailover(),
      tls: toServerTls(keys),
      listen: [],
    };
  }
}
