import { join } from "node:path";
import type { StartedCluster } from "../../cluster/inside/index.ts";
import type { History } from "../history.ts";
import { type ContainerOptions, type InClusterConfig, LocalContainer } from "./container.ts";
import { type Account, findTargetPort, type Workload } from "./installed.ts";
import { PodTokens } from "./tokens.ts";

/**
 * Implements `trimast try --for DEPLOYMENT` for one run: the controller under test runs locally in place of the
 * Deployment's pods. Each replica of it gets the pod's variables, volumes and tokens, and webhook calls to the pod's
 * Services are routed to it.
 */
export class PodEmulator {
  readonly tokens: PodTokens;
  readonly #workload: Workload;
  readonly #account: Account;
  /** Follows the cluster's store, and provides its current objects and revision. */
  readonly #history: History;
  readonly #containers = new Map<string, LocalContainer>();
  #lastRefreshRevision = 0;

  constructor(workload: Workload, account: Account, history: History, { client }: StartedCluster["cluster"]) {
    this.#workload = workload;
    this.#account = account;
    this.#history = history;
    this.tokens = new PodTokens(client);
  }

  /**
   * Returns the replica's container, and creates it on first use. A second replica gets a different pod name, because
   * that name is often its identity in leader election. Rejects if a real pod with this spec could not start, for
   * example because a Secret is missing.
   *
   * The caller omits `inClusterConfig` if this machine cannot mount the volumes at the paths that they have in the pod.
   */
  async ensureContainer(replica: string, directory: string, inClusterConfig: InClusterConfig | undefined): Promise<LocalContainer> {
    const existing = this.#containers.get(replica);
    if (existing !== undefined) return existing;
    const { pod } = this.#workload;
    const metadata = { ...pod.metadata, name: this.#containers.size === 0 ? pod.metadata.name : `${pod.metadata.name}-2` };
    const tokens = await this.tokens.issue(replica, this.#workload, this.#account);
    const options: ContainerOptions = { clusterState: this.#history.currentState, root: join(directory, replica), tokens, inClusterConfig };
    const local = new LocalContainer({ ...this.#workload, pod: { ...pod, metadata } }, options);
    this.#containers.set(replica, local);
    return local;
  }

  /** Rewrites the volumes' files if the store has changed. */
  refreshFiles(): void {
    if (this.#lastRefreshRevision === this.#history.revision) return;
    this.#lastRefreshRevision = this.#history.revision;
    for (const container of this.#containers.values()) container.refresh();
  }

  targetPortFor(service: Parameters<typeof findTargetPort>[2]): number | undefined {
    return findTargetPort(this.#workload, this.#history.currentState, service);
  }
}
