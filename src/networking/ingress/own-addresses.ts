import { type EndpointSlice, RESOURCES, type Service } from "../../kube/api/index.ts";
import { type InformerFactory, isNotFound, type RestClient } from "../../kube/client/index.ts";
import { encodeJson } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import type { Gateway } from "./gateway/index.ts";

export interface OwnAddressesOptions {
  readonly client: RestClient;
  readonly log: Log;
  readonly informers: InformerFactory;
  /** At which this process serves the ports of Gateways. */
  readonly address: string;
}
const MANAGER = "trimast-gateway";
const nameOf = ({ metadata }: Gateway): string => `gateway-${metadata.uid}`;

/** Gives cluster IPs to Gateways that do not listen on the machine, using Services without a selector. These are deleted with their Gateways. */
export class OwnAddresses {
  readonly #options: OwnAddressesOptions;
  /** What was written, by the name of the service. */
  readonly #written = new Map<string, { readonly ports: string; readonly address: string | undefined }>();
  constructor(options: OwnAddressesOptions) {
    this.#options = options;
  }

  /** `ports`: at which this process serves those of the Gateway. */
  async ensure(gateway: Gateway, ports: ReadonlyMap<number, number>): Promise<string | undefined> {
    if (ports.size === 0) return undefined;
    const name = nameOf(gateway);
    const { namespace = "" } = gateway.metadata;
    const text = encodeJson([...ports]);
    const written = this.#written.get(name);
    if (written?.ports === text && this.#service(gateway) !== undefined) return written.address;
    const list = [...ports].map(([port, target]) => ({ name: `port-${port}`, port, target }));
    const owner = { apiVersion: gateway.apiVersion, kind: gateway.kind, name: gateway.metadata.name, uid: gateway.metadata.uid };
    const metadata = { name, namespace, ownerReferences: [owner] };
    const options = { fieldManager: MANAGER, force: true };
    const service = (await this.#client<Service>(RESOURCES.services, namespace).patch(
      name,
      "apply",
      { apiVersion: "v1", kind: "Service", metadata, spec: { ports: list.map((one) => ({ name: one.name, port: one.port })) } },
      options,
    )) as Service;
    const { uid } = service.metadata;
    const slice = {
      ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
      metadata: {
        ...metadata,
        ownerReferences: [{ apiVersion: "v1", kind: "Service", name, uid }],
        labels: { "kubernetes.io/service-name": name, "endpointslice.kubernetes.io/managed-by": MANAGER },
      },
      ports: list.map((one) => ({ name: one.name, port: one.target, protocol: "TCP" })),
      endpoints: [{ addresses: [this.#options.address], conditions: { ready: true } }],
    };
    await this.#client<EndpointSlice>(RESOURCES.endpointSlices, namespace).patch(name, "apply", slice, options);
    this.#written.set(name, { ports: text, address: service.spec.clusterIP });
    return service.spec.clusterIP;
  }
  has(gateway: Gateway): boolean {
    return this.#service(gateway) !== undefined;
  }
  /** For a Gateway that has the machine's address. */
  async remove(gateway: Gateway): Promise<void> {
    const service = this.#service(gateway);
    if (service === undefined) return;
    this.#written.delete(service.metadata.name);
    const services = this.#client<Service>(RESOURCES.services, service.metadata.namespace ?? "");
    await services.delete(service.metadata.name).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
  #service(gateway: Gateway): Service | undefined {
    return this.#options.informers.of<Service>(RESOURCES.services).lister.named(gateway.metadata.namespace ?? "", nameOf(gateway));
  }
  #client<T extends Service | EndpointSlice>(of: Parameters<RestClient["resource"]>[0], namespace: string) {
    return this.#options.client.resource<T>(of, namespace);
  }
}
