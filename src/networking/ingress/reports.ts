import { type Ingress, type Node, RESOURCES } from "../../kube/api/index.ts";
import { CoreEventRecorder, type InformerFactory, type InformerFactoryOptions, pickContext } from "../../kube/client/index.ts";
import { readPortReport } from "../../kube/meta/index.ts";
import type { Certificates } from "./certificates.ts";
import type { OpenPorts } from "./entrances.ts";
import type { PlannedGateway, PlannedRoute } from "./gateway/index.ts";
import type { GatewayApi } from "./gateway-api.ts";
import type { OwnAddresses } from "./own-addresses.ts";
import { type Problem, Problems } from "./problems.ts";
import { sourceOf } from "./routes/index.ts";

export interface ReportsOptions extends InformerFactoryOptions {
  readonly informers: InformerFactory;
  readonly nodeName: string;
  /** The machine's address. */
  readonly address: string;
  readonly ownAddresses: OwnAddresses;
  readonly certificates: Certificates;
  readonly gateways: GatewayApi;
}
/** What is served now, and where. */
export interface Served {
  readonly ingresses: readonly Ingress[];
  readonly machine: OpenPorts;
  readonly atMachine: readonly PlannedGateway[];
  /** With ports that lead to them. */
  readonly internal: readonly (readonly [planned: PlannedGateway, ports: OpenPorts])[];
  readonly routes: readonly PlannedRoute[];
}
export const PORTS = { http: 80, https: 443 };
/** Writes at a time. */
const AT_ONCE = 8;

/** Reports results in the status of Gateways and routes, and as events for Ingresses. */
export class Reports {
  readonly #options: ReportsOptions;
  readonly #problems: Problems;
  #isClosed = false;
  constructor(options: ReportsOptions) {
    this.#options = options;
    this.#problems = new Problems(new CoreEventRecorder({ ...pickContext(options), component: "trimast-ingress" }));
  }

  /** Writes nothing more than what is on its way. */
  close(): void {
    this.#isClosed = true;
  }

  async write({ ingresses, machine, atMachine, internal, routes }: Served): Promise<void> {
    const { gateways, address, nodeName, ownAddresses } = this.#options;
    this.#problems.tell(ingresses.map((ingress) => [ingress, this.#problemsOf(ingress, machine)]));
    if (gateways.objects() === undefined) return;
    // Only one node writes the status, because several would overwrite each other endlessly.
    const nodes = this.#gatewayNodes();
    if ((nodes[0]?.name ?? nodeName) !== nodeName) return;
    await gateways.reportClasses();
    await this.#each(atMachine, async (planned) => {
      await ownAddresses.remove(planned.gateway);
      const needed = planned.sources.map(({ port }) => port).filter((port) => machine.open.has(port));
      const others = nodes.filter(({ ports }) => needed.every((port) => ports.includes(port))).map((node) => node.address);
      await gateways.reportGateway(planned, { address, others, isInternal: false, machinePorts: machine.open, problems: machine.problems });
    });
    await this.#each(internal, async ([planned, { open, problems }]) => {
      const own = await ownAddresses.ensure(planned.gateway, open);
      await gateways.reportGateway(planned, { address: own, isInternal: true, problems });
    });
    await this.#each(routes, (planned) => gateways.reportRoute(planned));
  }

  #problemsOf(ingress: Ingress, { problems }: OpenPorts): readonly Problem[] {
    const ports = Object.values(PORTS).flatMap((port) => problems.get(port) ?? []);
    const secrets = new Set(sourceOf(ingress).certificates.map(([, secret]) => secret));
    const certificates = [...secrets].flatMap((secret) => this.#options.certificates.problem(secret) ?? []);
    return [
      ...ports.map((message) => ({ reason: "PortNotOpen", message }) as const),
      ...certificates.map((message) => ({ reason: "CertificateNotUsable", message }) as const),
    ];
  }
  /** Returns the live nodes that serve Gateways, sorted by name. */
  #gatewayNodes(): readonly { readonly name: string; readonly address: string; readonly ports: readonly number[] }[] {
    const nodes = this.#options.informers.of<Node>(RESOURCES.nodes).lister.list();
    const serving = nodes.flatMap((node) => {
      const { addresses: [address] = [], gateways: ports } = readPortReport(node, "ingress") ?? {};
      return address === undefined || ports === undefined ? [] : [{ name: node.metadata.name, address, ports }];
    });
    return serving.sort((a, b) => (a.name < b.name ? -1 : 1));
  }
  async #each<T>(all: readonly T[], run: (one: T) => Promise<void>): Promise<void> {
    for (let i = 0; i < all.length && !this.#isClosed; i += AT_ONCE) await Promise.all(all.slice(i, i + AT_ONCE).map(run));
  }
}
