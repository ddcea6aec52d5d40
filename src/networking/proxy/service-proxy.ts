import { networkInterfaces } from "node:os";
import { type EndpointSlice, type Node, RESOURCES, type Service, type ServiceCIDR } from "../../kube/api/index.ts";
import type { ApiObject, Informer, InformerFactory, Lister } from "../../kube/client/index.ts";
import { isHollowNode } from "../../kube/meta/index.ts";
import { type Family as MetricFamily, pushAll } from "../../lib/base/index.ts";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import type { NodeNetwork } from "../network/index.ts";
import { raiseCloseWaitTimeout } from "./half-closed.ts";
import { HealthServer } from "./health-server.ts";
import { MachinePorts } from "./machine-ports.ts";
import type { DataPlane, DesiredTraffic } from "./plane.ts";
import { isEligible, ProxyHealth } from "./proxy-health.ts";
import { ProxyMetrics } from "./proxy-metrics.ts";
import {
  type Family,
  familyOf,
  healthOf,
  type NodeTopology,
  type OwnServices,
  RuleBook,
  type ServiceRule,
  withExpected,
  withoutSpared,
} from "./rules/index.ts";
import { StaleFlowDeleter } from "./stale-flows.ts";
import { StatusServer } from "./status-server.ts";

export interface ServiceProxyOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly informers: InformerFactory;
  readonly network: NodeNetwork;
  readonly plane: DataPlane;
  /** For services' addresses of IPv6; undefined: pods have none. */
  readonly secondPlane?: DataPlane | undefined;
  readonly nodeName: string;
  /** The node's address. */
  readonly address: string;
  /** The machine's ports for the proxy's health check, and for its mode and metrics. If this is undefined, none are opened. */
  readonly ports?: { readonly health: number; readonly status: number };
  /** Returns whether rules of Services or NetworkPolicies are known to be missing from the kernel. */
  readonly lacksRules: () => boolean;
  /** The Services that the node serves itself. `replaceOwn` changes them. */
  readonly own: OwnServices;
  /** Services of the node's own that the API may lack: a service that is made in another way keeps the address. */
  expected(): readonly Service[];
  /** Another program of the machine has a node port of the service. */
  portTaken(service: Service, port: number, why: string): void;
}

/** Changes come in groups: a deployment that rolls changes slices many times a second. */
const GATHER_MS = 30;
const AGAIN_MS = 5_000;
const ZONE_LABEL = "topology.kubernetes.io/zone";

/** Keeps a node's traffic to services as the API has it. While no master answers it stays as it is. */
export class ServiceProxy {
  readonly #options: ServiceProxyOptions;
  readonly #services: Lister<Service>;
  readonly #slices: Lister<EndpointSlice>;
  readonly #nodes: Lister<Node>;
  readonly #ranges: Lister<ServiceCIDR>;
  readonly #health: ProxyHealth;
  readonly #healthServer: HealthServer;
  readonly #statusServer: StatusServer;
  /** undefined: the data plane has all of them. */
  readonly #machinePorts: MachinePorts | undefined;
  readonly #sync: DelayedTask;
  readonly #staleFlows: StaleFlowDeleter;
  readonly #metrics: ProxyMetrics;
  readonly #stopListening: readonly (() => void)[];
  #own: OwnServices;
  #books = { IPv4: new RuleBook(), IPv6: new RuleBook() };
  #here: NodeTopology | undefined;
  #rules: readonly ServiceRule[] = [];
  #applied: (() => void)[] = [];
  #isStarted = false;
  #opensPorts = false;

  constructor(options: ServiceProxyOptions) {
    const { clock, log, informers, network, address, nodeName } = options;
    this.#options = options;
    this.#own = options.own;
    this.#metrics = new ProxyMetrics(clock);
    this.#staleFlows = new StaleFlowDeleter(network, address);
    const health = new ProxyHealth(clock, options.secondPlane === undefined ? ["IPv4"] : ["IPv4", "IPv6"], options.lacksRules);
    this.#health = health;
    this.#healthServer = new HealthServer({ network, clock, log, health, isEligible: () => isEligible(this.#nodes.get(nodeName)) });
    const mode = options.plane.listens ? "userspace" : "nftables";
    this.#statusServer = new StatusServer({ network, log, mode, families: () => this.families() });
    this.#machinePorts =
      network.isMachine && options.plane.listens
        ? undefined
        : new MachinePorts({ network, address, clock, log, taken: (rule, why) => this.#tellTaken(rule, why) });
    this.#sync = new DelayedTask({
      clock,
      run: () => this.#apply(),
      onError: (error) => log.warn("cannot apply service rules", { why: error.message }),
      rerunDelayMs: AGAIN_MS,
    });
    const changed = (): void => {
      if (!this.#isStarted) return;
      health.changed();
      this.#sync.scheduleAfter(GATHER_MS);
    };
    const [services, slices, nodes, ranges] = [
      informers.of<Service>(RESOURCES.services),
      informers.of<EndpointSlice>(RESOURCES.endpointSlices),
      informers.of<Node>(RESOURCES.nodes),
      informers.of<ServiceCIDR>(RESOURCES.serviceCidrs),
    ];
    [this.#services, this.#slices, this.#nodes, this.#ranges] = [services.lister, slices.lister, nodes.lister, ranges.lister];
    // Nodes report their status all the time: only places and ranges count here.
    const nodeChanged = (old: Node, now: Node): void => {
      if (factsOf(old) !== factsOf(now)) changed();
    };
    this.#stopListening = [
      ...[services, slices, ranges].map((informer) => informer.addHandlers({ add: changed, update: changed, delete: changed })),
      this.#count(services, () => this.#metrics.serviceChanged()),
      this.#count(slices, (slice) => this.#metrics.endpointsChanged(slice)),
      nodes.addHandlers({ add: changed, update: nodeChanged, delete: changed }),
    ];
  }

  /** Calls `changed` with what an object is now. */
  #count<T extends ApiObject>(informer: Informer<T>, changed: (now: T | undefined) => void): () => void {
    return informer.addHandlers({ add: changed, update: (_, now) => changed(now), delete: () => changed(undefined) });
  }
  families(): readonly MetricFamily[] {
    return [...this.#metrics.families(), ...this.#healthServer.families()];
  }
  /**
   * Resolves when all services of this moment are carried out. Called when the informers are synced: with a part of the slices, services that pods use
   * since an earlier process would be refused for a moment.
   */
  async ready(): Promise<void> {
    this.#isStarted = true;
    await this.#syncNow();
    const { ports, plane, network, log } = this.#options;
    const failed = ({ message }: Error): void => log.info("half-closed connections keep the kernel's time limit", { why: message });
    // The sysctl exists only once a rule needs connection tracking.
    if (!plane.listens) await raiseCloseWaitTimeout(network).catch(failed);
    if (ports === undefined || !this.#opensPorts) return;
    await Promise.all([this.#healthServer.open(ports.health), this.#statusServer.open(ports.status)]);
  }
  /** Gives the node's own Services other backends. Resolves when the rules are applied, or immediately if there are no rules yet. */
  async replaceOwn(own: OwnServices): Promise<void> {
    this.#own = own;
    // The cached rules contain the old backends.
    this.#books = { IPv4: new RuleBook(), IPv6: new RuleBook() };
    if (this.#isStarted) await this.#syncNow();
  }
  #syncNow(): Promise<void> {
    return new Promise((resolve) => {
      this.#applied.push(resolve);
      this.#sync.scheduleAfter(0);
    });
  }
  /**
   * From now on it listens at the machine's ports, and, without a packet filter, at services' addresses. Of several nodes in a network one does, for all
   * of them.
   */
  openPorts(): void {
    this.#opensPorts = true;
  }
  /** Returns the node as the current rules see it. The object stays the same until something in it changes. */
  place(): NodeTopology {
    return this.#here ?? this.#place();
  }
  /** What is carried out stays so. */
  stop(): void {
    for (const stop of this.#stopListening) stop();
    this.#sync.stop();
    this.#staleFlows.stop();
    this.#healthServer.close();
    this.#statusServer.close();
    this.#machinePorts?.close();
  }

  #tellTaken({ name, nodePort = 0 }: ServiceRule, why: string): void {
    const [namespace = "", service = ""] = name.split("/");
    const object = this.#services.named(namespace, service);
    if (object !== undefined) this.#options.portTaken(object, nodePort, why);
  }
  async #apply(): Promise<boolean> {
    const waiting = this.#applied.splice(0);
    const here = this.#place();
    const [services, slices] = [this.#services.list(), this.#slices.list()];
    let rules: readonly ServiceRule[];
    try {
      rules = await this.#carryOut(here, services, slices);
    } catch (error) {
      pushAll(this.#applied, waiting);
      throw error;
    }
    if (this.#opensPorts) {
      this.#healthServer.set(healthOf(services, slices, here));
      this.#machinePorts?.set(rules);
    }
    const before = this.#rules;
    this.#rules = rules;
    for (const resolve of waiting) resolve();
    void this.#staleFlows.rulesChanged(before, rules);
    return true;
  }
  async #carryOut(here: NodeTopology, services: readonly Service[], slices: readonly EndpointSlice[]): Promise<readonly ServiceRule[]> {
    const { clock, plane, secondPlane, expected, network } = this.#options;
    const readMs = clock.monotonicMs();
    const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
    const spared = { addresses: new Set(addresses), ports: network.reservedPorts() };
    const all: ServiceRule[] = [];
    for (const [family, carrier] of [
      ["IPv4", plane],
      ["IPv6", secondPlane],
    ] as const) {
      if (carrier === undefined) continue;
      const wanted = this.#books[family].rulesFor({ services: withExpected(services, expected()), slices, here, own: this.#own, family });
      const rules = wanted.map((rule) => withoutSpared(rule, spared));
      if (carrier.listens && !this.#opensPorts) continue;
      await this.#metrics.sync(family, () => carrier.apply({ rules, ranges: this.#clusterRanges(family) }));
      this.#health.updated(family, readMs);
      pushAll(all, rules);
    }
    return all;
  }
  /** The same object until something of it changes. */
  #place(): NodeTopology {
    const name = this.#options.nodeName;
    const zone = this.#nodes.get(name)?.metadata.labels?.[ZONE_LABEL] ?? "";
    const hollow = new Set(this.#nodes.list().flatMap((node) => (isHollowNode(node) ? (node.metadata.name ?? []) : [])));
    const machine = new Set([name, ...nodesOfMachine(this.#nodes.list(), name).map(({ metadata }) => metadata.name)]);
    const before = this.#here;
    const isSame = before?.zone === zone && hasSame(before.hollow, hollow) && hasSame(before.machine, machine);
    this.#here = isSame ? before : { name, zone, hollow, machine };
    return this.#here;
  }
  #clusterRanges(family: Family): DesiredTraffic["ranges"] {
    const ofFamily = (ranges: readonly string[]): readonly string[] => ranges.filter((range) => familyOf(range) === family);
    return {
      services: ofFamily(this.#ranges.list().flatMap(({ spec }) => spec.cidrs ?? [])),
      pods: ofFamily(this.#nodes.list().flatMap(({ spec }) => spec?.podCIDRs ?? spec?.podCIDR ?? [])),
    };
  }
}
const hasSame = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean => a.size === b.size && [...a].every((one) => b.has(one));
const factsOf = (node: Node): string =>
  `${node.metadata.labels?.[ZONE_LABEL]} ${node.spec?.podCIDR} ${isHollowNode(node)} ${addressOf(node)}`;
const addressOf = ({ status }: Node): string | undefined => status?.addresses?.find(({ type }) => type === "InternalIP")?.address;

/** The nodes that share a machine, and so its address and ports, with the named one. It is among them. */
export function nodesOfMachine(nodes: readonly Node[], name: string): readonly Node[] {
  const own = nodes.find(({ metadata }) => metadata.name === name);
  if (own === undefined) return [];
  const address = addressOf(own);
  return nodes.filter((node) => node === own || (address !== undefined && addressOf(node) === address && !isHollowNode(node)));
}
