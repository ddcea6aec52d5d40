import type { Socket } from "node:net";
import { type Ingress, type Node, RESOURCES, type Service } from "../../kube/api/index.ts";
import type { RestClient } from "../../kube/client/index.ts";
import { addonFingerprint, hasTrimastIngressClass, isAddonDisabled, type PortReport } from "../../kube/meta/index.ts";
import { DelayedTask, type Log } from "../../lib/host/index.ts";
import { type AddressAndPort, type Listener, listenOnMachine, machineNetwork, type NodeNetwork } from "../network/index.ts";
import { balancerAt } from "./balanced-ports.ts";
import { Certificates } from "./certificates.ts";
import { Entrances, type OpenPorts } from "./entrances.ts";
import { type Directions, HttpFront, type Received, type ServerCertificate } from "./front/index.ts";
import { type Gateway, type GatewayPlan, type PlannedGateway, placeGateways, planGateways, readReportedExposure } from "./gateway/index.ts";
import { GatewayApi } from "./gateway-api.ts";
import { TlsSecretWatcher } from "./named-secrets.ts";
import { OwnAddresses } from "./own-addresses.ts";
import { PORTS, Reports, type Served } from "./reports.ts";
import { decide, type Port, type PortSource, type Ports, portsOf, secretFor, sourceOf } from "./routes/index.ts";
import { BackendSelector, type BackendSelectorOptions } from "./services.ts";

export interface IngressOptions extends BackendSelectorOptions {
  readonly client: RestClient;
  readonly log: Log;
  readonly network: NodeNetwork;
  readonly nodeName: string;
  /** The machine's address. */
  readonly address: string;
  /** This node's address in its own network, where pods of all nodes reach it. */
  readonly ownAddress: string;
  /** If this is false, the node may read only the Secrets that Ingresses name. */
  readonly readsSecrets: boolean;
  /** If this is false, the node may not read the Gateway API, and serves only Ingresses. */
  readonly readsGateways: boolean;
  /** Reports the open ports, from which the masters write the status of Ingresses. */
  report(ports: Pick<PortReport, "ingress" | "gateways">): void;
}
const GATHER_MS = 50;
const AGAIN_MS = 10_000;
const UINT32_END = 2 ** 32;
const [NOT_FOUND, BROKEN, UNAVAILABLE] = [404, 500, 503];

const NO_GATEWAYS: GatewayPlan = { gateways: [], routes: [] };
const NOTHING_OPEN: OpenPorts = { open: new Map(), problems: new Map() };

/** What is open for requests. */
interface Open {
  readonly front: HttpFront;
  readonly machine: Entrances;
  readonly forPods: Entrances;
  /** Entrances of Gateways that have addresses of their own, by uid. */
  readonly own: Map<string, Entrances>;
}

/** Carries out Ingress objects and Gateways of the class `trimast`. Ports are open only while there is one. */
export class IngressController {
  readonly #options: IngressOptions;
  readonly #task: DelayedTask;
  readonly #services: BackendSelector;
  readonly #certificates: Certificates;
  readonly #gateways: GatewayApi;
  readonly #ownAddresses: OwnAddresses;
  readonly #reports: Reports;
  readonly #reporting: DelayedTask;
  #served: Served | undefined;
  readonly #stopListening: (() => void)[] = [];
  #open: Open | undefined;
  /** Waits for the next time that all is applied. */
  #applied = (): void => {};
  #isClosed = false;
  /** Remembers the last logged problem with the pods' entrances. Without nftables it is permanent, and must not flood the log. */
  #podsProblem = "";

  constructor(options: IngressOptions) {
    this.#options = options;
    const { clock, log, informers } = options;
    const failed = (error: Error): void => log.warn("cannot apply Ingress rules", { why: error.message });
    this.#task = new DelayedTask({ clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#apply().finally(this.#applied) });
    const changed = (): void => this.#task.scheduleAfter(GATHER_MS);
    this.#services = new BackendSelector(options);
    this.#certificates = new Certificates(informers, changed, options.readsSecrets ? undefined : new TlsSecretWatcher(options, changed));
    this.#gateways = new GatewayApi({ ...options, changed });
    this.#ownAddresses = new OwnAddresses({ ...options, address: options.ownAddress });
    this.#reports = new Reports({
      ...options,
      certificates: this.#certificates,
      gateways: this.#gateways,
      ownAddresses: this.#ownAddresses,
    });
    const untold = (error: Error): void => log.warn("cannot update the status of Gateways", { why: error.message });
    this.#reporting = new DelayedTask({ clock, onError: untold, rerunDelayMs: AGAIN_MS, run: () => this.#report() });
  }

  start(): void {
    if (this.#isClosed) return;
    const changed = (): void => this.#task.scheduleAfter(GATHER_MS);
    const { informers, nodeName, readsGateways } = this.#options;
    const ofGateways = (): void => {
      if (this.#gateways.objects() !== undefined) changed();
    };
    const nodeChanged = (old: Node, now: Node): void => {
      if (now.metadata.name === nodeName && isAddonDisabled(old, "ingress") !== isAddonDisabled(now, "ingress")) changed();
      else if (addonFingerprint(old) !== addonFingerprint(now)) ofGateways();
    };
    this.#stopListening.push(
      informers.of<Node>(RESOURCES.nodes).addHandlers({ add: ofGateways, update: nodeChanged, delete: ofGateways }),
      informers.of<Ingress>(RESOURCES.ingresses).addHandlers({ add: changed, update: changed, delete: changed }),
      // Routes of Gateways say in their status whether their services are there.
      informers.of<Service>(RESOURCES.services).addHandlers({ add: ofGateways, update: ofGateways, delete: ofGateways }),
      this.#services.onEndpointsRemoved((addresses) => this.#open?.front.retire(addresses)),
    );
    if (readsGateways) this.#gateways.start();
  }
  /** Resolves when the Ingresses that are there have their ports, or cannot have them. */
  async ready(): Promise<void> {
    await this.#options.informers.of<Ingress>(RESOURCES.ingresses).syncedOrStopped();
    if (this.#isClosed) return;
    await new Promise<void>((resolve) => {
      this.#applied = resolve;
      this.#task.scheduleAfter(0);
    });
  }
  close(): void {
    this.#isClosed = true;
    this.#applied();
    for (const stop of this.#stopListening) stop();
    this.#task.stop();
    this.#reporting.stop();
    this.#reports.close();
    this.#certificates.close();
    void this.#gateways.close();
    this.#closeFront();
  }

  async #apply(): Promise<boolean> {
    const { informers, nodeName, readsGateways, report } = this.#options;
    const isOff = isAddonDisabled(informers.of<Node>(RESOURCES.nodes).lister.get(nodeName), "ingress");
    const ingresses = isOff ? [] : informers.of<Ingress>(RESOURCES.ingresses).lister.list().filter(hasTrimastIngressClass);
    const { gateways, routes } = isOff ? NO_GATEWAYS : await this.#planGateways();
    const ofIngresses = ingresses.map(sourceOf).flatMap((source): readonly PortSource[] => [
      { port: PORTS.http, isSecure: false, source },
      { port: PORTS.https, isSecure: true, source },
    ]);
    // Secrets are read only where something needs them.
    await this.#certificates.follow(ofIngresses.flatMap(({ source }) => source.certificates.map(([, secret]) => secret)));
    if (this.#isClosed) return true;
    const { atMachine, internal } = placeGateways(gateways, ofIngresses, (gateway) => this.#wasInternal(gateway));
    const ports = portsOf([...ofIngresses, ...atMachine.flatMap(({ sources }) => sources)]);
    if (ports.size === 0 && internal.length === 0) this.#closeFront();
    else this.#open ??= this.#openFront();
    const machine = (await this.#open?.machine.follow(ports)) ?? NOTHING_OPEN;
    for (const problem of machine.problems.values()) this.#options.log.warn("cannot apply Ingress rules", { why: problem });
    const servesPods = await this.#serveForPods(ports, atMachine, machine);
    if (this.#isClosed) return true;
    const open = Object.values(PORTS).flatMap((port) => machine.open.get(port) ?? []);
    const isServed = ingresses.length > 0 && open.length === Object.values(PORTS).length;
    report({ ingress: isServed ? open : [], gateways: readsGateways ? [...machine.open.keys()] : undefined });
    this.#served = { ingresses, machine, atMachine, internal: await this.#serveInternal(internal), routes };
    // Statuses take their time, and must not hold up the next change of a route.
    this.#reporting.scheduleAfter(0);
    return machine.problems.size === 0 && servesPods;
  }

  async #planGateways(): Promise<GatewayPlan> {
    const objects = this.#gateways.objects();
    if (objects === undefined) return NO_GATEWAYS;
    if (objects.gateways.some(({ spec }) => spec.listeners?.some(({ tls }) => tls !== undefined))) await this.#certificates.load();
    return planGateways({
      ...objects,
      service: (namespace, name) => this.#services.services.named(namespace, name),
      certificateProblem: (secret) => this.#certificates.problem(secret),
    });
  }
  /**
   * A new Gateway is served internally for a moment before its Service exists. One that the status places on the machine must not be held back
   * by a brief conflict that only this node saw.
   */
  #wasInternal(gateway: Gateway): boolean {
    const isServedInternally = this.#open?.own.has(gateway.metadata.uid) === true;
    return this.#ownAddresses.has(gateway) || (isServedInternally && readReportedExposure(gateway) !== "machine");
  }
  /**
   * On a rootless node, the pod network has the machine's address too, and no privileged ports. Pods reach a Gateway there at its
   * listener's own port, which is the only one that its status shows. Returns false if a port could not be opened.
   */
  async #serveForPods(ports: Ports, atMachine: readonly PlannedGateway[], { open }: OpenPorts): Promise<boolean> {
    if (this.#open === undefined || this.#options.network.isMachine) return true;
    const ofGateways = new Set(atMachine.flatMap(({ sources }) => sources.map(({ port }) => port)));
    const shifted = [...ports].filter(([port]) => ofGateways.has(port) && (open.get(port) ?? port) !== port);
    const { problems } = await this.#open.forPods.follow(new Map(shifted));
    const why = [...problems.values()].join("; ");
    if (why !== "" && why !== this.#podsProblem) this.#options.log.warn("pods cannot reach a Gateway at its listener's port", { why });
    this.#podsProblem = why;
    return why === "";
  }
  /** Serves the Gateways that do not listen on the machine. */
  async #serveInternal(internal: readonly PlannedGateway[]): Promise<Served["internal"]> {
    if (this.#open === undefined) return [];
    const { front, own } = this.#open;
    const uids = new Set(internal.map(({ gateway }) => gateway.metadata.uid));
    for (const [uid, entrances] of own)
      if (!uids.has(uid)) {
        own.delete(uid);
        entrances.close();
      }
    const served: (readonly [PlannedGateway, OpenPorts])[] = [];
    for (const planned of internal) {
      const { uid } = planned.gateway.metadata;
      const entrances = own.get(uid) ?? this.#innerEntrances(front, () => ({ address: this.#options.ownAddress, port: 0 }));
      own.set(uid, entrances);
      served.push([planned, await entrances.follow(portsOf(planned.sources))]);
    }
    return served;
  }
  async #report(): Promise<boolean> {
    if (this.#served !== undefined && !this.#isClosed) await this.#reports.write(this.#served);
    return true;
  }

  #openFront(): Open {
    const { clock, network, address } = this.#options;
    const front = new HttpFront({ clock, network: withMachineServers(network, address) });
    const machine = new Entrances({
      ...{ front, certificate: (at, host) => this.#certificate(at, host) },
      listen: (port, accept) => this.#listenOnMachine(port, accept),
      direct: (at, { opened }, request) => this.#direct(at, opened, request),
    });
    return { front, machine, forPods: this.#innerEntrances(front, (port) => ({ address, port })), own: new Map() };
  }
  async #listenOnMachine(port: number, accept: (socket: Socket) => void): Promise<Listener> {
    const { network, address, ownAddress } = this.#options;
    const owner = balancerAt(this.#services.services.list(), port, [address, ownAddress]);
    if (owner !== undefined) throw new Error(`the service ${owner} of the type LoadBalancer has it`);
    return listenOnMachine(network, { address: "0.0.0.0", port }, accept);
  }
  /** Creates entrances in the node's own network. Their clients use the listener's port, whichever port is really open. */
  #innerEntrances(front: HttpFront, placeFor: (port: number) => AddressAndPort): Entrances {
    return new Entrances({
      ...{ front, certificate: (at, host) => this.#certificate(at, host) },
      listen: (port, accept) => this.#options.network.listen(placeFor(port), accept),
      direct: (at, { asked }, request) => this.#direct(at, asked, request),
    });
  }
  #closeFront(): void {
    const open = this.#open;
    this.#open = undefined;
    for (const entrances of open?.own.values() ?? []) entrances.close();
    open?.forPods.close();
    open?.machine.close();
    open?.front.close();
  }

  #certificate(at: Port, host: string): ServerCertificate | undefined {
    const secret = secretFor(at, host);
    return secret === undefined ? undefined : this.#certificates.certificate(secret);
  }
  #direct({ table }: Port, port: number, request: Received): Directions {
    const chance = (): number => this.#options.random.uint32() / UINT32_END;
    const decision = decide(table, request, { port, draw: chance });
    if (decision.kind === "redirect") return decision;
    if (decision.kind === "unknown") return { kind: "refuse", status: NOT_FOUND, text: "no Ingress or HTTPRoute has this host and path\n" };
    if (decision.kind === "broken") return { kind: "refuse", status: BROKEN, text: "the route of this path has no backend\n" };
    const { backend, mirrors, ...rest } = decision;
    const found = this.#services.find(backend, request);
    if (found.kind === "place") {
      const others = mirrors.map((one) => this.#services.find(one, request));
      return { ...rest, to: found.backend, mirrors: others.flatMap((one) => (one.kind === "place" ? [one.backend] : [])) };
    }
    const name = `${backend.namespace}/${backend.service}`;
    const text =
      found.kind === "missing" ? `there is no service ${name} with the port ${backend.port}\n` : `no pod of the service ${name} is ready\n`;
    return { kind: "refuse", status: UNAVAILABLE, text };
  }
}

/** On a rootless node, an endpoint at the machine's address is either a `hostNetwork` pod in the node's network, or a server of the machine itself. */
function withMachineServers(network: NodeNetwork, machineAddress: string): NodeNetwork {
  if (network.isMachine) return network;
  const connect = (to: AddressAndPort): Promise<Socket> =>
    to.address === machineAddress ? network.connect(to).catch(() => machineNetwork().connect(to)) : network.connect(to);
  return { ...network, connect };
}
