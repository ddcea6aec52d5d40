import { type LocalCloudOptions, localCloud } from "../../../control-plane/cloud/local/index.ts";
import { type EndpointSlice, type NetworkPolicy, type Node, RESOURCES, type Service, type ServiceCIDR } from "../../../kube/api/index.ts";
import { CoreEventRecorder, type InformerFactory, pickContext, referenceTo } from "../../../kube/client/index.ts";
import { isHollowNode } from "../../../kube/meta/index.ts";
import type { Family } from "../../../lib/base/index.ts";
import type { Timer } from "../../../lib/host/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { clusterNames, type DnsPlaces, DnsServer, otherServers } from "../../../networking/dns/index.ts";
import {
  type ManagedNftTable,
  openDoor,
  RECHECK_MS,
  ROUTE_PROTOCOL,
  startRepairLoop,
  type Turn,
  takeTurn,
} from "../../../networking/network/index.ts";
import {
  type Backend,
  ConnectionTable,
  hasNftables,
  NetworkPolicies,
  NftablesPlane,
  nodesOfMachine,
  type OwnServices,
  ServiceProxy,
  UserspacePlane,
} from "../../../networking/proxy/index.ts";
import { secondMachineAddress } from "../../kubelet/index.ts";
import { API_SERVICE, findRemoteApiServer, openApiRelay } from "./api-relay.ts";
import { DNS_SERVICE, dnsServiceBeside, publishDns } from "./dns-service.ts";
import { openExit } from "./exit.ts";
import { letPodsThrough } from "./forward-rules.ts";
import { type IngressAndBalancerContext, openIngressAndBalancers } from "./ingress-and-balancers.ts";
import { recordGateways } from "./leftovers.ts";
import { LinkMarks } from "./link-marks.ts";
import { machineServers } from "./machine-servers.ts";
import { findNodeRange, type NodeRange, podRangesOf, rangeTest } from "./node-range.ts";
import type { NodeNetworkingOptions } from "./options.ts";
import { PodRoutes } from "./pod-routes.ts";
import { policiesTableName, tableName } from "./table-name.ts";

const DOMAIN = "cluster.local";
/** A node without a range for pods, or without the right to read services, still joins. */
const STARTED_MS_MAX = 5_000;
const PUBLISH_AGAIN_MS = 250;
/** A stopping node waits at most this long for the rule that bypasses its API proxy. */
const BYPASS_MS_MAX = 1_000;
/** Where balancers and monitors ask whether a node serves. Source: kube-proxy. */
const PROXY_PORTS = { health: 10_256, status: 10_249 } as const;

/** Resolves when pods reach services, or when that takes too long: it goes on then. */
export async function carryTraffic(options: NodeNetworkingOptions): Promise<Traffic> {
  const traffic = new Traffic(options);
  await Promise.race([traffic.started, pause(options.clock, STARTED_MS_MAX)]);
  return traffic;
}

/** Carries services, names and the API to the pods of a node whose network is ours, from the moment at which it has a range for pods. */
export class Traffic {
  readonly #options: NodeNetworkingOptions;
  readonly #informers: InformerFactory;
  /** What this process serves, and what it changed in the network, to be undone in reverse. */
  readonly #served: (() => unknown)[] = [];
  readonly #changed: (() => unknown)[] = [];
  readonly #tables: ManagedNftTable[] = [];
  #isClosed = false;
  #marks: LinkMarks | undefined;
  #proxy: ServiceProxy | undefined;
  /** The backends of the Services that this process serves. It is set only if the kernel could forward them to other machines. */
  #redirectableServices: OwnServices | undefined;
  /** While another node has the machine's ports. */
  #waiting: Turn | undefined;
  /** Resolves when all is carried, or cannot be: the log says why. */
  readonly started: Promise<void>;

  constructor(options: NodeNetworkingOptions) {
    this.#options = options;
    this.#informers = options.informers;
    const keeper = startRepairLoop(() => this.#tables, options);
    this.#serve({ close: () => keeper.stop() });
    this.started = this.#start().catch((error: Error) => {
      if (!this.#isClosed) options.log.error("services failed", { why: error.message });
    });
  }
  /** The node is about to end: it takes over no ports from one that ended before. */
  stopWaiting(): void {
    this.#waiting?.end();
  }
  /** Pods that keep running keep their rules, so Services still work for them. DNS is unavailable until the next process starts. */
  async close({ removesRules }: { readonly removesRules: boolean }): Promise<void> {
    this.#isClosed = true;
    if (!removesRules) await this.#bypassApiRelay();
    for (const undo of this.#served.reverse()) undo();
    if (removesRules) for (const undo of this.#changed.reverse()) await undo();
  }

  /** The API proxy stops with this process, so the `kubernetes` Service leads directly to a master until the next process starts. */
  async #bypassApiRelay(): Promise<void> {
    const { clock, servers, address } = this.#options;
    if (this.#redirectableServices === undefined) return;
    const slice = this.#informers.of<EndpointSlice>(RESOURCES.endpointSlices).lister.get(API_SERVICE);
    const server = findRemoteApiServer(servers, slice, address);
    if (server === undefined) return;
    const services = new Map(this.#redirectableServices).set(API_SERVICE, new Map([["https", server]]));
    await Promise.race([this.#proxy?.replaceOwn(services), pause(clock, BYPASS_MS_MAX)]);
  }

  /** How fast services follow the cluster. */
  families(): readonly Family[] {
    return this.#proxy?.families() ?? [];
  }
  /** To be called when an engine has started a pod. */
  async markLinks(): Promise<void> {
    const failed = ({ message }: Error): void => this.#options.log.warn("cannot apply network policies to a pod", { why: message });
    await this.#marks?.update().catch(failed);
  }

  async #start(): Promise<void> {
    const { clock, log, runtime, nodeName, servers } = this.#options;
    const { network } = runtime;
    const informers = this.#informers;
    const hasFilter = await hasNftables(network);
    if (!hasFilter) log.warn("proxying services in this process, which is slow and hides clients' addresses: apt-get install nftables");
    const others = otherServers(informers, machineServers(clock));
    // Register this informer now, so that it loads while the node waits for its pod CIDR.
    informers.of<EndpointSlice>(RESOURCES.endpointSlices);
    const findingRange = findNodeRange(informers.of<Node>(RESOURCES.nodes), nodeName, runtime);
    informers.start();
    const own = await findingRange;
    const { gateway, second, isOwnPod } = own;
    const address = addressForPods(this.#options.address, gateway);
    recordGateways(this.#options.folder, [gateway, second?.gateway ?? []].flat());
    // The node answers its pods there, also before there is a link to one.
    for (const address of [`${gateway}/32`, second === undefined ? [] : `${second.gateway}/128`].flat())
      await this.#change(["address", "replace", address, "dev", "lo"], ["address", "delete", address, "dev", "lo"]);
    const isHollow = (name: string): boolean => isHollowNode(informers.of<Node>(RESOURCES.nodes).lister.get(name));
    const zone = clusterNames(informers, { domain: DOMAIN, isOwn: isOwnPod, isHollow });
    const dns = this.#serve(new DnsServer({ clock, network, address: gateway, zone, others, searches: this.#options.dnsSearchPath }));
    const names = await dns.listen();
    const api = this.#serve(await openApiRelay({ network, address: gateway, servers }));
    const exit = network.isMachine || !hasFilter ? undefined : this.#serve(await openExit(network, address));
    if (exit !== undefined) log.info("pods have TCP and DNS only to other machines: the node runs without root");
    const plane = hasFilter
      ? this.#nftables(own, exit && { port: exit.port, machine: address, dns: names.udp })
      : new UserspacePlane({ network, log });
    this.#changed.push(() => plane.remove());
    const secondPlane = second === undefined || !hasFilter ? undefined : this.#nftables({ ...own, ...second }, undefined, "IPv6");
    if (secondPlane !== undefined) this.#changed.push(() => secondPlane.remove());
    if (runtime.lacksLinkGroup) this.#marks = new LinkMarks({ network, group: runtime.linkGroup, range: own.range });
    await this.markLinks();
    this.#enforcePolicies(own, hasFilter);
    const places = ownServices({ gateway, apiPort: api.port, names });
    const proxy = new ServiceProxy({
      ...{ clock, log, informers, network, plane, secondPlane, nodeName, address },
      own: places,
      lacksRules: () => this.#tables.some(({ isOutOfSync }) => isOutOfSync),
      ports: PROXY_PORTS,
      expected: this.#expected(),
      portTaken: this.#tellTakenPorts(),
    });
    this.#proxy = proxy;
    if (hasFilter && network.isMachine) this.#redirectableServices = places;
    this.#serve({ close: () => proxy.stop() });
    this.#watchConnections();
    await informers.syncedOrStopped();
    await this.#publish(own, names);
    if (network.isMachine) await this.#addRoutes(own);
    // Without a packet filter of the machine's own, balancers have listeners, and those are of IPv4.
    const ipv6Address = (): string | undefined => (secondPlane !== undefined && network.isMachine ? secondMachineAddress() : undefined);
    const openPorts = (): Promise<void> => this.#openPorts(proxy, own, { address, ipv6Address, hasFilter, ownServices: places });
    const { cloud } = this.#options;
    const turn = cloud && (await takeTurn(cloud.nodesRoot));
    if (turn !== undefined) this.#serve({ close: () => turn.end() });
    if (turn === undefined || turn.isFirst) return openPorts();
    this.#options.addons.markReportComplete();
    await proxy.ready();
    const failed = ({ message }: Error): void => log.error("cannot open this machine's ports for its nodes", { why: message });
    this.#waiting = turn;
    const begin = (): Promise<void> | undefined => {
      this.#waiting = undefined;
      return this.#isClosed ? undefined : openPorts();
    };
    void turn.begins.then(begin).catch(failed);
  }

  /** What only one of this machine's nodes can do. */
  async #openPorts(
    proxy: ServiceProxy,
    own: NodeRange,
    place: Omit<IngressAndBalancerContext, "podGatewayIp" | "closeWithNode" | "nodeTopology">,
  ): Promise<void> {
    const { podDialSocket, cloud } = this.#options;
    const { network } = this.#options.runtime;
    if (network.isMachine) await this.#routeServices(own);
    if (podDialSocket !== undefined)
      this.#serve(await openDoor(podDialSocket, network, (ip) => this.#isPodHere(ip) || this.#isService(ip)));
    proxy.openPorts();
    await proxy.ready();
    await openIngressAndBalancers(this.#options, {
      ...place,
      nodeTopology: () => proxy.place(),
      podGatewayIp: own.gateway,
      closeWithNode: (server) => this.#serve(server),
    });
    if (cloud !== undefined && !this.#isClosed) await this.#runCloud(cloud);
  }
  /** Of any node of this machine: their pods are in one network. */
  #isPodHere(ip: string): boolean {
    const { nodeName } = this.#options;
    const nodes = this.#informers.of<Node>(RESOURCES.nodes).lister.list();
    const here = nodesOfMachine(nodes, nodeName);
    return here.some((node) => Object.values(podRangesOf(node)).some((range) => range !== undefined && rangeTest(range.range)(ip)));
  }

  async #runCloud(place: LocalCloudOptions): Promise<void> {
    const { client, clock, random, log, nodeName: identity } = this.#options;
    const cloud = localCloud(place);
    // Loaded for those that use it.
    const { startCloudControllers } = await import("../../../control-plane/cloud/index.ts");
    const loops = startCloudControllers(cloud, { client: () => client, clock, random: random.fork("cloud"), log, identity });
    this.#serve({ close: () => void loops.stop() });
  }

  #tellTakenPorts(): (service: Service, port: number, why: string) => void {
    const { nodeName } = this.#options;
    const events = new CoreEventRecorder({ ...pickContext(this.#options), component: "trimast-proxy", host: nodeName });
    this.#serve({ close: () => void events.stop() });
    return (service, port, why) => {
      const about = referenceTo({ ...service, apiVersion: "v1", kind: "Service" });
      const message = `node port ${port} does not lead here on node ${nodeName}, since another program of the machine has it: ${why}`;
      events.event(about, "Warning", "PortNotOpen", message);
    };
  }
  #watchConnections(): void {
    const { clock, log, runtime, nodeName } = this.#options;
    const events = new CoreEventRecorder({ ...pickContext(this.#options), component: "trimast-proxy", host: nodeName });
    const node = { kind: "Node", apiVersion: "v1", name: nodeName, uid: nodeName };
    const tell = (problem: string): void => {
      log.error("connections fail: the connection table is full", { why: problem });
      events.event(node, "Warning", "ConnectionTableFull", problem);
    };
    this.#serve(new ConnectionTable({ clock, network: runtime.network, tell }));
    this.#serve({ close: () => void events.stop() });
  }
  /** Nodes answer names also where the service for it cannot be made. */
  #expected(): () => readonly Service[] {
    const services = this.#informers.of<Service>(RESOURCES.services).lister;
    let service: Service | undefined;
    return () => {
      service ??= dnsServiceBeside(services.get(API_SERVICE));
      return service === undefined ? [] : [service];
    };
  }
  #isService(address: string): boolean {
    const ranges = this.#informers.of<ServiceCIDR>(RESOURCES.serviceCidrs).lister.list();
    return ranges.some(({ spec }) => (spec.cidrs ?? []).some((range) => rangeTest(range)(address)));
  }
  get #table(): string {
    return tableName(this.#options.runtime.linkGroup);
  }
  #serve<T extends { close(): void }>(server: T): T {
    this.#served.push(() => server.close());
    if (this.#isClosed) server.close();
    return server;
  }
  /** Two commands of `ip`: one that changes the network, and one that undoes it. */
  async #change(command: readonly string[], undo: readonly string[]): Promise<void> {
    const { network } = this.#options.runtime;
    this.#changed.push(() => network.try(["ip", ...undo]));
    await network.run(["ip", ...command]);
  }
  #nftables(
    { range, isOwnPod }: Pick<NodeRange, "range" | "isOwnPod">,
    exit: { readonly port: number; readonly machine: string; readonly dns: Backend } | undefined,
    family: "IPv4" | "IPv6" = "IPv4",
  ): NftablesPlane {
    const { network, linkGroup } = this.#options.runtime;
    const frame = { table: this.#table, family, linkGroup, podRange: range, ...(exit === undefined ? {} : { exit }) };
    const plane = new NftablesPlane({ ...frame, network, isOwnPod });
    this.#tables.push(plane.table);
    return plane;
  }
  #enforcePolicies({ range, second }: NodeRange, hasFilter: boolean): void {
    const { runtime } = this.#options;
    const { network, linkGroup } = runtime;
    const frame = { table: policiesTableName(linkGroup), linkGroup, podRange: range, secondPodRange: second?.range };
    const { log, nodeName } = this.#options;
    const events = new CoreEventRecorder({ ...pickContext(this.#options), component: "trimast-proxy", host: nodeName });
    const unenforced = (policy: NetworkPolicy): void => {
      const message = `does not hold for the pods of node ${nodeName}, which lacks nftables: apt-get install nftables`;
      log.warn("network policy has no effect", { policy: policy.metadata.name, why: message });
      events.event(
        referenceTo({ ...policy, apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" }),
        "Warning",
        "NotEnforced",
        message,
      );
    };
    const policies = new NetworkPolicies({ ...this.#options, ...frame, informers: this.#informers, network, hasFilter, unenforced });
    this.#tables.push(...policies.tables);
    this.#serve({ close: () => policies.stop() });
    this.#serve({ close: () => void events.stop() });
    if (hasFilter) this.#changed.push(() => policies.remove());
  }
  async #publish({ node }: NodeRange, names: DnsPlaces): Promise<void> {
    const { client, clock, log } = this.#options;
    const publish = (): Promise<void> => publishDns(client, node, names);
    await publish()
      // Nodes that start together all make the service.
      .catch(() => pause(clock, PUBLISH_AGAIN_MS).then(publish))
      .catch((error: Error) => log.warn("cannot register this node as a name server", { why: error.message }));
  }
  /** Docker or a firewall may start later, or begin anew, and then drop what belongs to pods. */
  async #letThrough(ranges: readonly string[]): Promise<void> {
    const { clock, log, runtime } = this.#options;
    const undo = new Map<string, () => Promise<void>>();
    this.#changed.push(async () => {
      for (const one of undo.values()) await one();
    });
    const look = async (): Promise<void> => {
      for (const range of ranges) {
        const remove = await letPodsThrough(runtime.network, { comment: this.#table, range });
        if (remove !== undefined) undo.set(range, remove);
      }
    };
    let timer: Timer | undefined;
    this.#serve({ close: () => timer?.cancel() });
    const again = (): void => {
      timer = clock.after(RECHECK_MS, () => {
        if (this.#isClosed) return;
        void look()
          .catch(({ message }: Error) => log.warn("cannot let pods through the machine's packet filter", { why: message }))
          .then(again);
      });
    };
    await look();
    again();
  }
  async #routeServices({ gateway, second }: NodeRange): Promise<void> {
    const { log, address } = this.#options;
    const ranges = this.#informers.of<ServiceCIDR>(RESOURCES.serviceCidrs);
    const routed = new Set<string>();
    // A machine without a way to the world would not even try to reach a service: addresses are translated after the way was chosen.
    const follow = async ({ spec }: ServiceCIDR): Promise<void> => {
      for (const range of spec.cidrs ?? []) {
        const source = range.includes(":") ? second?.gateway : addressForPods(address, gateway);
        if (source === undefined || routed.has(range)) continue;
        routed.add(range);
        await this.#change(
          ["route", "replace", range, "dev", "lo", "src", source, "proto", ROUTE_PROTOCOL],
          ["route", "delete", range, "dev", "lo"],
        );
      }
    };
    for (const range of ranges.lister.list()) await follow(range);
    const failed = ({ message }: Error): void => log.warn("this machine has no route to a new service range", { why: message });
    this.#serve({ close: ranges.addHandlers({ add: (range) => void follow(range).catch(failed) }) });
  }
  async #addRoutes({ range: own, gateway, second }: NodeRange): Promise<void> {
    const { clock, log, runtime, address } = this.#options;
    await this.#letThrough([own, second?.range ?? []].flat());
    const nodes = this.#informers.of<Node>(RESOURCES.nodes);
    const routes = new PodRoutes({ clock, log, network: runtime.network, nodes, address, gateway, second });
    this.#serve({ close: () => routes.stop() });
    this.#changed.push(() => routes.remove());
  }
}

/** The machine's address as pods can answer it: one of the loopback, which a machine without a network has alone, is their own there. */
const addressForPods = (machine: string, gateway: string): string => (machine.startsWith("127.") ? gateway : machine);
const ownServices = (at: { readonly gateway: string; readonly apiPort: number; readonly names: DnsPlaces }): OwnServices =>
  new Map([
    [API_SERVICE, new Map<string, Backend>([["https", { address: at.gateway, port: at.apiPort }]])],
    [DNS_SERVICE, new Map<string, Backend>(Object.entries({ dns: at.names.udp, "dns-tcp": at.names.tcp, metrics: at.names.metrics }))],
  ]);
