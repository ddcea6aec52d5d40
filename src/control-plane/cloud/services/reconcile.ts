import { type LoadBalancerIngress, type Node, RESOURCES, type Service } from "../../../kube/api/index.ts";
import { type Informer, isNotFound, keyOf, timeText } from "../../../kube/client/index.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  type Enqueue,
  type RunningController,
  watching,
} from "../../controllers/framework/types.ts";
import {
  backendFacts,
  balancerFacts,
  byAge,
  FINALIZER,
  hasFinalizer,
  isHeld,
  isLoadBalancerNode,
  needsBalancerReconcile,
  nodeNames,
  statusPatch,
  wantsLoadBalancer,
} from "../balancing/index.ts";
import { type Balancers, type CloudProvider, RetryLater } from "../types.ts";

export const cloudServiceRow = (provider: CloudProvider, balancers: Balancers): ControllerDefinition => ({
  name: "service",
  account: "service-controller",
  // Services that want the same address or port get it one after the other.
  workers: 1,
  reads: [RESOURCES.services, RESOURCES.nodes],
  create: (context) => new CloudServices(provider, balancers, context),
});

/** A balancer that was made or changed by this process. */
interface Made {
  readonly service: Service;
  readonly facts: string;
  readonly backends: string;
  readonly ingress: readonly LoadBalancerIngress[];
}
/** No service has this key. */
const BACKENDS = "nodes";

/** Keeps a balancer for each service that wants one, and writes where it answers. */
class CloudServices implements RunningController {
  readonly watches: RunningController["watches"];
  readonly #provider: CloudProvider;
  readonly #balancers: Balancers;
  readonly #x: ControllerContext;
  readonly #services: Informer<Service>;
  readonly #nodes: Informer<Node>;
  readonly #made = new Map<string, Made>();
  /** Services that got none. One that goes may leave room for them. */
  readonly #waiting = new Set<string>();
  #enqueue: Enqueue | undefined;

  constructor(provider: CloudProvider, balancers: Balancers, context: ControllerContext) {
    this.#provider = provider;
    this.#balancers = balancers;
    this.#x = context;
    this.#services = context.informers.of<Service>(RESOURCES.services);
    this.#nodes = context.informers.of<Node>(RESOURCES.nodes);
    const services = watching(this.#services, (service) => {
      const key = keyOf(service);
      return needsBalancerReconcile(service) || this.#made.has(key) ? [key] : undefined;
    });
    const isMoved = (old: Node, now: Node): boolean =>
      backendFacts([old]) !== backendFacts([now]) || isLoadBalancerNode(old) !== isLoadBalancerNode(now);
    const nodes = watching(this.#nodes, (node, { kind, old = node }) => (kind !== "update" || isMoved(old, node) ? [BACKENDS] : undefined));
    this.watches = balancers.update === undefined ? [services] : [services, nodes];
  }
  begin(enqueue: Enqueue): void {
    this.#enqueue = enqueue;
    for (const service of [...this.#services.lister.list()].filter(wantsLoadBalancer).sort(byAge)) enqueue(keyOf(service));
  }

  async reconcile(key: string): Promise<number | undefined> {
    if (key === BACKENDS) return this.#updateAll();
    const service = this.#services.lister.get(key);
    const made = this.#made.get(key);
    if (made !== undefined && made.service.metadata.uid !== service?.metadata.uid) await this.#remove(key, made.service);
    if (service === undefined) this.#waiting.delete(key);
    else if (wantsLoadBalancer(service) && this.#balancers.canServe(service)) return this.#ensureBalancer(key, service);
    else await this.#releaseBalancer(key, service);
    return undefined;
  }

  async #ensureBalancer(key: string, service: Service): Promise<number | undefined> {
    const made = this.#made.get(key);
    if (made?.facts === balancerFacts(service)) {
      await this.#report(service, made.ingress);
      return undefined;
    }
    this.#event(service, "EnsuringLoadBalancer", "Ensuring load balancer");
    const held = this.#balancers.outliveProcess ? await this.#addFinalizer(service) : service;
    const ingress = await this.#makeBalancer(key, held).catch((error: Error) => error);
    if (ingress instanceof Error) return this.#failed(key, held, ingress);
    this.#event(service, "EnsuredLoadBalancer", "Ensured load balancer");
    await this.#report(held, ingress);
    return undefined;
  }
  async #makeBalancer(key: string, service: Service): Promise<readonly LoadBalancerIngress[]> {
    const nodes = this.#backends();
    if (nodes.length === 0 && this.#balancers.update !== undefined) this.#warnOfNone(service);
    const ingress = await this.#balancers.ensure(service, nodes);
    this.#made.set(key, { service, facts: balancerFacts(service), backends: backendFacts(nodes), ingress });
    this.#waiting.delete(key);
    return ingress;
  }
  /** Returns when to try again, or throws for growing pauses. */
  async #failed(key: string, service: Service, error: Error): Promise<number> {
    const text = `Error syncing load balancer: failed to ensure load balancer: ${error.message}`;
    this.#x.events.event(service, "Warning", "SyncLoadBalancerFailed", text);
    this.#waiting.add(key);
    if (!this.#balancers.outliveProcess) {
      this.#made.delete(key);
      await this.#report(service, []);
    }
    if (error instanceof RetryLater) return error.afterMs;
    throw error;
  }

  /** A service that wants no balancer of ours, or none any more. */
  async #releaseBalancer(key: string, service: Service): Promise<void> {
    this.#waiting.delete(key);
    const isOurs = this.#balancers.outliveProcess && isHeld(service);
    if (this.#made.has(key) || isOurs) await this.#remove(key, service);
    const left = await this.#report(service, []);
    if (!isOurs || left === undefined) return;
    const finalizers = (left.metadata.finalizers ?? []).filter((name) => name !== FINALIZER);
    await this.#patch(left, { metadata: { finalizers } });
  }
  async #remove(key: string, service: Service): Promise<void> {
    this.#event(service, "DeletingLoadBalancer", "Deleting load balancer");
    await this.#balancers.remove(service).catch((error: Error) => {
      this.#x.events.event(service, "Warning", "DeleteLoadBalancerFailed", `Error deleting load balancer: ${error.message}`);
      throw error;
    });
    this.#made.delete(key);
    this.#event(service, "DeletedLoadBalancer", "Deleted load balancer");
    for (const waiting of this.#waiting) this.#enqueue?.(waiting);
  }

  /** Balancers learn of nodes that come and go. One that cannot is made anew. */
  async #updateAll(): Promise<undefined> {
    const nodes = this.#backends();
    const backends = backendFacts(nodes);
    for (const [key, made] of [...this.#made]) {
      if (made.backends === backends) continue;
      const isDone = await this.#update(made.service, nodes);
      this.#made.set(key, { ...made, backends, ...(isDone ? {} : { facts: "" }) });
      if (!isDone) this.#enqueue?.(key);
    }
  }
  async #update(service: Service, nodes: readonly Node[]): Promise<boolean> {
    try {
      await this.#balancers.update?.(service, nodes);
      if (nodes.length === 0) this.#warnOfNone(service);
      else this.#event(service, "UpdatedLoadBalancer", "Updated load balancer with new hosts");
      return true;
    } catch (error) {
      const hosts = `${nodeNames(nodes)} [node names limited, total number of nodes: ${nodes.length}]`;
      const text = `Error updating load balancer with new hosts ${hosts}, error: ${(error as Error).message}`;
      this.#x.events.event(service, "Warning", "UpdateLoadBalancerFailed", text);
      return false;
    }
  }
  #backends(): readonly Node[] {
    return this.#nodes.lister.list().filter((node) => this.#provider.owns(node) && isLoadBalancerNode(node));
  }

  #event(service: Service, reason: string, message: string): void {
    this.#x.events.event(service, "Normal", reason, message);
  }
  #warnOfNone(service: Service): void {
    this.#x.events.event(service, "Warning", "UnAvailableLoadBalancer", "There are no available nodes for LoadBalancer");
  }
  /** The service afterwards; undefined: it is gone. */
  async #report(service: Service, ingress: readonly LoadBalancerIngress[]): Promise<Service | undefined> {
    const status = statusPatch(service, ingress, timeText(this.#x.clock.wallMs()));
    return status === undefined ? service : this.#patch(service, { status }, { subresource: "status" });
  }
  async #addFinalizer(service: Service): Promise<Service> {
    if (hasFinalizer(service)) return service;
    const finalizers = [...(service.metadata.finalizers ?? []), FINALIZER];
    return (await this.#patch(service, { metadata: { finalizers } })) ?? service;
  }
  /** Rejects without a write if the service has changed meanwhile: the key's next turn sees the change. */
  async #patch(
    { metadata: { name, namespace, resourceVersion } }: Service,
    change: { readonly metadata?: object; readonly status?: object },
    options: { readonly subresource?: string } = {},
  ): Promise<Service | undefined> {
    const body = { ...change, metadata: { ...change.metadata, resourceVersion } };
    const writes = this.#x.client.resource<Service>(RESOURCES.services, namespace);
    return writes.patch(name, "merge", body, options).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
  }
}
