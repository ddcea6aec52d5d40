import type { FailoverCluster, FaultHandle, FaultOptions, TestCluster, VirtualCluster } from "../cluster/index.ts";
import { RpcError } from "./errors.ts";
import { CLUSTERS_MAX, FAULTS_MAX } from "./limits.ts";

// Gives numbers to clusters and faults, so that requests can refer to them.

interface HostedFault {
  readonly handle: FaultHandle;
  /** Resolves to true when the client must be killed, and to false if the fault is ended first. Other kinds of fault have none. */
  readonly killRequest: PromiseWithResolvers<boolean> | undefined;
}

export class HostedCluster {
  /** Every cluster has `serving` at run time. */
  readonly cluster: TestCluster & Pick<FailoverCluster, "serving">;
  readonly #faults: HostedFault[] = [];
  readonly #pendingCalls = new Set<(error: Error) => void>();

  constructor(cluster: TestCluster) {
    this.cluster = cluster as FailoverCluster;
  }

  get virtual(): VirtualCluster {
    if (!("advance" in this.cluster))
      throw new RpcError("params", 'runs in real time: start it with the option time: "virtual"', "cluster");
    return this.cluster as TestCluster as VirtualCluster;
  }

  /** Rejects if the cluster is stopped first, because work that waits for a stopped clock never ends. */
  unlessStopped<T>(work: T | Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#pendingCalls.add(reject);
      Promise.resolve(work)
        .then(resolve, reject)
        .finally(() => this.#pendingCalls.delete(reject));
    });
  }

  /** With `killsClient`, the caller promises to wait for the fault's `killRequest`. */
  async addFault(options: FaultOptions, killsClient: boolean): Promise<number> {
    if (this.#faults.length >= FAULTS_MAX) throw new RpcError("failed", `a cluster takes at most ${FAULTS_MAX} faults`);
    const killRequest = killsClient ? Promise.withResolvers<boolean>() : undefined;
    const kill = (): Promise<never> => {
      killRequest?.resolve(true);
      // The client's response stays withheld until the caller has killed it and ends the fault.
      return new Promise(() => {});
    };
    const handle = await this.cluster.fault({ ...options, ...(killsClient && { kill }) });
    return this.#faults.push({ handle, killRequest });
  }

  getFault(id: number): HostedFault {
    const fault = this.#faults[id - 1];
    if (fault === undefined) throw new RpcError("params", `this cluster has no fault ${id}`, "fault");
    return fault;
  }

  endFault(id: number): void {
    const { handle, killRequest } = this.getFault(id);
    handle.end();
    killRequest?.resolve(false);
  }

  heal(): Promise<void> {
    for (const { killRequest } of this.#faults) killRequest?.resolve(false);
    return this.cluster.heal();
  }

  stop(): Promise<void> {
    for (const reject of this.#pendingCalls) reject(new Error("the cluster is stopped"));
    return this.cluster.stop();
  }
}

export class HostedClusters {
  readonly #running = new Map<number, HostedCluster>();
  /** Starts and stops that are under way. */
  readonly #changes = new Set<Promise<unknown>>();
  #lastId = 0;
  #isClosed = false;

  get(id: number): HostedCluster {
    const hosted = this.#running.get(id);
    if (hosted !== undefined) return hosted;
    throw new RpcError("params", id >= 1 && id <= this.#lastId ? `cluster ${id} is stopped` : `there is no cluster ${id}`, "cluster");
  }

  /** Resolves to the new cluster's number. A clone fails if its `original` is stopped before it has started. */
  async add(start: () => Promise<TestCluster>, original?: HostedCluster): Promise<number> {
    if (this.#running.size + this.#changes.size >= CLUSTERS_MAX)
      throw new RpcError("failed", `a driver hosts at most ${CLUSTERS_MAX} clusters at a time: stop those that are no longer used`);
    const starting = start();
    const register = async (): Promise<number> => {
      try {
        const cluster = await (original?.unlessStopped(starting) ?? starting);
        if (this.#isClosed) throw new Error("the driver's input has ended");
        this.#running.set(++this.#lastId, new HostedCluster(cluster));
        return this.#lastId;
      } catch (error) {
        // The caller never learns this cluster's number, so it could not stop it.
        this.#track(starting.then((cluster) => cluster.stop()));
        throw error;
      }
    };
    return this.#track(register());
  }

  stop(id: number): Promise<void> {
    const hosted = this.get(id);
    this.#running.delete(id);
    return this.#track(hosted.stop());
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const stopping = Promise.all([...this.#running.keys()].map((id) => this.stop(id)));
    stopping.catch(() => undefined);
    while (this.#changes.size > 0) await Promise.allSettled(this.#changes);
    await stopping;
  }

  #track<T>(change: Promise<T>): Promise<T> {
    const forget = (): void => void this.#changes.delete(change);
    this.#changes.add(change);
    change.then(forget, forget);
    return change;
  }
}
