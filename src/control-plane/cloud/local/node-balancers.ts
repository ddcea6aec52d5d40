import { type Node, RESOURCES, type Service } from "../../../kube/api/index.ts";
import { type EventRecorder, type InformerFactory, referenceTo } from "../../../kube/client/index.ts";
import { encodeJson, isAddonDisabled, type PortReport } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import type { NodeNetwork } from "../../../networking/network/index.ts";
import { byAge, isLoadBalancerNode, relayedPorts, wantsLoadBalancer } from "../balancing/index.ts";
import { type Balancer, openBalancer } from "./balancers.ts";

export interface NodeBalancersOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** The informers must already be synced. */
  readonly informers: InformerFactory;
  readonly events: EventRecorder;
  readonly network: NodeNetwork;
  readonly nodeName: string;
  /** The machine's address. */
  readonly address: string;
  /** Publishes the open ports in the Node's annotations. */
  report(balancers: PortReport["balancers"]): void;
}

const DEBOUNCE_MS = 30;
/** A port that is in use is retried after this time, because the other program may release it. */
const RETRY_MS = 10_000;
/** Ports are limited because their report must fit into a Node's annotations, which hold 256 KiB. */
const PORTS_MAX = 2_000;

/** Keeps the ports of LoadBalancer Services open on this machine. It writes no status: a controller does, from the reports of all nodes. */
export class NodeBalancers {
  readonly #options: NodeBalancersOptions;
  readonly #reconcileTask: DelayedTask;
  /** Holds the open balancers by Service UID. */
  readonly #openBalancers = new Map<string, { readonly fingerprint: string; readonly balancer: Balancer }>();
  /** Records why a Service has no ports on this machine, so that each reason is reported only once. */
  #errorsByService = new Map<string, string>();
  readonly #stopListening: (() => void)[] = [];
  #isClosed = false;

  constructor(options: NodeBalancersOptions) {
    this.#options = options;
    const logFailure = ({ message }: Error): void => options.log.warn("cannot open the ports of load balancers", { why: message });
    this.#reconcileTask = new DelayedTask({
      clock: options.clock,
      onError: logFailure,
      rerunDelayMs: RETRY_MS,
      run: () => this.#reconcile(),
    });
  }

  /** Resolves when the ports of all current Services are open or have failed to open. */
  async start(): Promise<void> {
    await this.#reconcile();
    if (this.#isClosed) return;
    const { informers, nodeName } = this.#options;
    const scheduleReconcile = (): void => this.#reconcileTask.scheduleAfter(DEBOUNCE_MS);
    const nodeChanged = (old: Node, current: Node): void => {
      if (current.metadata.name === nodeName && servesLoadBalancers(old) !== servesLoadBalancers(current)) scheduleReconcile();
    };
    this.#stopListening.push(
      informers
        .of<Service>(RESOURCES.services)
        .addHandlers({ add: scheduleReconcile, update: scheduleReconcile, delete: scheduleReconcile }),
      informers.of<Node>(RESOURCES.nodes).addHandlers({ update: nodeChanged }),
    );
    scheduleReconcile();
  }

  close(): void {
    this.#isClosed = true;
    for (const stop of this.#stopListening) stop();
    this.#reconcileTask.stop();
    for (const { balancer } of this.#openBalancers.values()) balancer.close();
  }

  /** Opens and closes ports to match the Services. Resolves with false if a port failed, so that the task is retried. */
  async #reconcile(): Promise<boolean> {
    const services = this.#servicesByPriority();
    this.#closeOutdatedBalancers(services);

    const errors = new Map<string, string>();
    for (const service of services) {
      const { uid } = service.metadata;
      if (this.#openBalancers.has(uid) || this.#isClosed) continue;
      await this.#openPorts(service).catch(({ message }: Error) => {
        errors.set(uid, message);
        if (this.#errorsByService.get(uid) !== message) this.#recordFailureEvent(service, message);
      });
    }
    this.#errorsByService = errors;

    if (!this.#isClosed) this.#reportOpenPorts();
    return errors.size === 0;
  }

  #closeOutdatedBalancers(services: readonly Service[]): void {
    const desiredFingerprints = new Map(services.map((service) => [service.metadata.uid, listenerFingerprint(service)]));
    for (const [uid, { fingerprint, balancer }] of this.#openBalancers) {
      if (desiredFingerprints.get(uid) === fingerprint) continue;
      balancer.close();
      this.#openBalancers.delete(uid);
    }
  }

  #reportOpenPorts(): void {
    this.#options.report(Object.fromEntries([...this.#openBalancers].map(([uid, { balancer }]) => [uid, balancer.ports])));
  }

  /**
   * Returns the Services in order of their priority for a port: first those that already have this machine's address, as after a restart,
   * then the oldest.
   */
  #servicesByPriority(): readonly Service[] {
    const { informers, nodeName, address } = this.#options;
    const node = informers.of<Node>(RESOURCES.nodes).lister.get(nodeName);
    if (node === undefined || !servesLoadBalancers(node)) return [];
    const hasLocalAddress = ({ status }: Service): boolean => status?.loadBalancer?.ingress?.some(({ ip }) => ip === address) ?? false;
    const services = informers.of<Service>(RESOURCES.services).lister.list().filter(wantsLoadBalancer);
    // This process cannot relay SCTP, so a Service that has only SCTP ports is skipped.
    return services
      .filter((service) => relayedPorts(service).length > 0)
      .sort((a, b) => Number(hasLocalAddress(b)) - Number(hasLocalAddress(a)) || byAge(a, b));
  }

  async #openPorts(service: Service): Promise<void> {
    const openPortCount = [...this.#openBalancers.values()].reduce((sum, { balancer }) => sum + Object.keys(balancer.ports).length, 0);
    if (openPortCount + relayedPorts(service).length > PORTS_MAX)
      throw new Error(`a node opens at most ${PORTS_MAX} ports for load balancers`);
    const balancer = await openBalancer(this.#options.network, service);
    if (this.#isClosed) balancer.close();
    else this.#openBalancers.set(service.metadata.uid, { fingerprint: listenerFingerprint(service), balancer });
  }

  #recordFailureEvent(service: Service, why: string): void {
    const { events, nodeName } = this.#options;
    const reference = referenceTo({ ...service, apiVersion: "v1", kind: "Service" });
    events.event(reference, "Warning", "SyncLoadBalancerFailed", `Error syncing load balancer on node ${nodeName}: ${why}`);
  }
}

const servesLoadBalancers = (node: Node): boolean => isLoadBalancerNode(node) && !isAddonDisabled(node, "load-balancer");
/** Serializes all fields that a Service's listeners depend on. */
const listenerFingerprint = ({ spec }: Service): string => encodeJson([spec.ports, spec.clusterIP, spec.loadBalancerSourceRanges]);
