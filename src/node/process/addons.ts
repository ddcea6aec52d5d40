import { type Node, RESOURCES } from "../../kube/api/index.ts";
import type { RestClient } from "../../kube/client/index.ts";
import { ADDONS_KEY, type Addon, INGRESS_CLASS, OPEN_PORTS_KEY, type PortReport } from "../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log, pause } from "../../lib/host/index.ts";
import { isHollowClass } from "../kubelet/index.ts";

export interface NodeAddonsOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly nodeName: string;
  readonly addons: readonly Addon[];
}
const RETRY_MS = 2_000;
const CLASSES_TIMEOUT_MS = 5_000;
const CLASSES_POLL_MS = 50;

/**
 * Add-ons are the optional built-in services of a node, such as the Ingress controller, local volumes and metrics. This
 * class reports the enabled ones, and their open ports, in annotations on the node's own Node object. Controllers in
 * the control plane derive all other objects from those, so the node needs no further permissions.
 */
export class NodeAddons {
  readonly #options: NodeAddonsOptions;
  readonly #task: DelayedTask;
  readonly #stopped = new AbortController();
  /** `balancers` has the open ports of LoadBalancer Services, and `hasFilter` is true if nftables handles their traffic. */
  #ports: PortReport = { addresses: [], hasFilter: false, balancers: {}, ingress: [] };
  #haveAllAddonsReported = false;
  #lastWrittenJson = "";

  /** The node must already be registered. */
  constructor(options: NodeAddonsOptions) {
    this.#options = options;
    const logFailure = ({ message }: Error): void => options.log.warn("cannot report the node's add-ons", { why: message });
    this.#task = new DelayedTask({ clock: options.clock, onError: logFailure, rerunDelayMs: RETRY_MS, run: () => this.#syncAnnotations() });
    this.#task.scheduleAfter(0);
  }
  has(addon: Addon): boolean {
    return this.#options.addons.includes(addon);
  }
  /** Records the ports or addresses that an add-on has opened, and schedules an update of the Node. */
  report(ports: Partial<PortReport>): void {
    this.#ports = { ...this.#ports, ...ports };
    this.#task.scheduleAfter(0);
  }
  /**
   * Call this once all add-ons have reported their ports. Until then the previous process's annotation is kept, so that
   * a restart does not take a Service's address away.
   */
  markReportComplete(): void {
    this.#haveAllAddonsReported = true;
    this.#task.scheduleAfter(0);
  }
  stop(): void {
    this.#stopped.abort();
    this.#task.stop();
  }

  /**
   * Resolves when the control plane has created the default IngressClass and StorageClass, or after a timeout. An
   * Ingress created before the default class exists would never be assigned a class.
   */
  async waitForDefaultClasses(): Promise<void> {
    const { client, clock } = this.#options;
    const { signal } = this.#stopped;
    const classesExist = async (): Promise<boolean> => {
      if (this.has("ingress")) await client.resource(RESOURCES.ingressClasses).get(INGRESS_CLASS, { signal });
      if (!this.has("volumes")) return true;
      const { items } = await client.resource(RESOURCES.storageClasses).list({ signal });
      // A cluster with only simulated ("hollow") nodes has a StorageClass that stores nothing. Wait until the real one replaces it.
      return items.length > 0 && !items.some(isHollowClass);
    };
    const deadlineMs = clock.monotonicMs() + CLASSES_TIMEOUT_MS;
    while (!signal.aborted && clock.monotonicMs() < deadlineMs) {
      if (await classesExist().catch(() => false)) return;
      await pause(clock, CLASSES_POLL_MS, signal);
    }
  }

  /** Resolves to true, which tells the `DelayedTask` that no retry is needed. */
  async #syncAnnotations(): Promise<boolean> {
    const { client, nodeName, addons } = this.#options;
    const annotations = {
      [ADDONS_KEY]: addons.join(),
      ...(this.#haveAllAddonsReported && { [OPEN_PORTS_KEY]: JSON.stringify(this.#ports) }),
    };
    const text = JSON.stringify(annotations);
    if (text === this.#lastWrittenJson) return true;
    // The control plane selects the nodes that run add-ons by this label.
    const labels = { [ADDONS_KEY]: "true" };
    // The updated Node is not needed, so use the `unread` variant of the client, which does not decode the response.
    await client.resource<Node>(RESOURCES.nodes).unread.patch(nodeName, "merge", { metadata: { labels, annotations } });
    this.#lastWrittenJson = text;
    return true;
  }
}
