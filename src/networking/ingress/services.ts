import { type Endpoint, type EndpointSlice, RESOURCES, type Service, type ServicePort } from "../../kube/api/index.ts";
import type { InformerFactory, Lister } from "../../kube/client/index.ts";
import type { Random } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { AddressAndPort } from "../network/index.ts";
import { type NodeTopology, type OwnServices, ruleFor, type ServiceRule } from "../proxy/rules/index.ts";
import { SessionAffinity } from "./affinity.ts";
import { type Backend, protocolOf, type Received } from "./front/index.ts";
import type { RouteBackend } from "./routes/index.ts";

export interface BackendSelectorOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly informers: InformerFactory;
  /** The built-in Services that every node answers itself, instead of forwarding them to pods. */
  readonly ownServices: OwnServices;
  /** Returns this node's topology, for routing. The result is compared by identity, so it must be the same object until it changes. */
  nodeTopology(): NodeTopology;
}

/**
 * The result of choosing an endpoint. Its `kind` is one of:
 * - "place": an endpoint was found, and `backend` says how to reach it.
 * - "missing": the Service or its port does not exist.
 * - "empty": the Service has no usable endpoint.
 */
export type BackendLookup = { readonly kind: "place"; readonly backend: Backend } | { readonly kind: "missing" | "empty" };
/** The parts of an incoming HTTP request (`Received`) that affect the choice. `address` is the client's IP address. */
type Request = Pick<Received, "method" | "headers" | "address">;

interface CachedRule {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
  readonly topology: NodeTopology;
  readonly rule: ServiceRule;
}
/** The name of the informer index that finds the EndpointSlices of a Service by "namespace/name". */
const BY_SERVICE = "ingress/service";
const SERVICE_LABEL = "kubernetes.io/service-name";

/**
 * Chooses an endpoint for each request to the ingress proxy, by the same rules as the Service proxy. It does not use
 * the cluster IP, because a pooled connection would stay with its pod after that pod has left the Service.
 */
export class BackendSelector {
  readonly services: Lister<Service>;
  readonly #options: BackendSelectorOptions;
  readonly #slices: Lister<EndpointSlice>;
  readonly #affinity: SessionAffinity;
  /** Rules are cached, because a Service may have thousands of endpoints, which are too many to scan for each request. */
  readonly #rules = new WeakMap<ServicePort, CachedRule>();

  constructor(options: BackendSelectorOptions) {
    this.#options = options;
    const { informers, clock } = options;
    this.services = informers.of<Service>(RESOURCES.services).lister;
    const slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices);
    slices.addIndex(BY_SERVICE, ({ metadata }) => [`${metadata.namespace}/${metadata.labels?.[SERVICE_LABEL]}`]);
    this.#slices = slices.lister;
    this.#affinity = new SessionAffinity(clock);
  }

  /** Calls `onRemoved` with the addresses in an EndpointSlice that stop being ready or serving. Returns a function that unsubscribes. */
  onEndpointsRemoved(onRemoved: (addresses: ReadonlySet<string>) => void): () => void {
    const compare = (old: EndpointSlice, current?: EndpointSlice): void => {
      const addresses = new Set([...lostAddresses(old, current, isReady), ...lostAddresses(old, current, isServing)]);
      if (addresses.size > 0) onRemoved(addresses);
    };
    return this.#options.informers
      .of<EndpointSlice>(RESOURCES.endpointSlices)
      .addHandlers({ update: compare, delete: (slice) => compare(slice) });
  }

  /** Chooses a backend for the request. Endpoints in `failed` are avoided, unless there are no others. */
  find(route: RouteBackend, request: Request, failed: readonly AddressAndPort[] = []): BackendLookup {
    const service = this.services.named(route.namespace, route.service);
    const port = service?.spec.ports?.find(
      (candidate) => (candidate.port === route.port || candidate.name === route.port) && candidate.protocol === "TCP",
    );
    if (service === undefined || port === undefined) return { kind: "missing" };
    const endpoint = this.#chooseEndpoint(this.#ruleFor(service, port), request.address, failed);
    if (endpoint === undefined) return { kind: "empty" };
    const { isSecure, isHttp2 } = protocolOf(port.appProtocol, request);
    // The ingress proxy calls `reselect` to retry the request on another endpoint.
    const reselect = (avoided: readonly AddressAndPort[]): Backend | undefined => {
      const next = this.find(route, request, avoided);
      return next.kind === "place" ? next.backend : undefined;
    };
    return { kind: "place", backend: { address: endpoint.address, port: endpoint.port, isSecure, isHttp2, reselect } };
  }

  #chooseEndpoint(rule: ServiceRule, client: string, failed: readonly AddressAndPort[]): AddressAndPort | undefined {
    // `rule.inside` is the Service proxy's action for connections to the cluster IP. The kind "to" forwards a connection to one of the
    // endpoints in `backends`. The other kinds reject or drop it, because there is no usable endpoint.
    if (rule.inside.kind !== "to") return undefined;
    const candidates = withoutFailed(rule.inside.backends, failed);
    const randomEndpoint = candidates[this.#options.random.below(candidates.length)];
    return randomEndpoint === undefined || rule.affinitySeconds === 0
      ? randomEndpoint
      : this.#affinity.choose(rule, client, candidates, randomEndpoint);
  }
  /** Returns the Service proxy's routing rule for one port of a Service, as it applies on this node. */
  #ruleFor(service: Service, port: ServicePort): ServiceRule {
    const { metadata, spec } = service;
    const slices = this.#slices.by(BY_SERVICE, `${metadata.namespace}/${metadata.name}`);
    const topology = this.#options.nodeTopology();
    const cached = this.#rules.get(port);
    if (cached?.service === service && cached.topology === topology && haveSameElements(cached.slices, slices)) return cached.rule;
    const family = spec.ipFamilies?.[0] === "IPv6" ? "IPv6" : "IPv4";
    // `here` is the topology of this node, which topology-aware routing uses to prefer nearby endpoints. `own` lists the built-in Services.
    const rule = ruleFor(service, port, { slices, here: topology, own: this.#options.ownServices, family });
    this.#rules.set(port, { service, slices, topology, rule });
    return rule;
  }
}

const haveSameElements = <T>(a: readonly T[], b: readonly T[]): boolean =>
  a.length === b.length && a.every((candidate, i) => candidate === b[i]);

function withoutFailed(endpoints: readonly AddressAndPort[], failed: readonly AddressAndPort[]): readonly AddressAndPort[] {
  if (failed.length === 0) return endpoints;
  const others = endpoints.filter(
    ({ address, port }) => !failed.some((candidate) => candidate.address === address && candidate.port === port),
  );
  return others.length > 0 ? others : endpoints;
}

const isReady = ({ conditions }: Endpoint): boolean => conditions?.ready !== false;
const isServing = ({ conditions }: Endpoint): boolean => conditions?.serving === true;

/** Returns the addresses whose endpoints passed `predicate` in the old slice and no longer do. */
function lostAddresses(
  old: EndpointSlice,
  current: EndpointSlice | undefined,
  predicate: (endpoint: Endpoint) => boolean,
): readonly string[] {
  const matchingAddresses = (slice: EndpointSlice | undefined) =>
    (slice?.endpoints ?? []).filter(predicate).flatMap(({ addresses }) => addresses);
  const remaining = new Set(matchingAddresses(current));
  return matchingAddresses(old).filter((address) => !remaining.has(address));
}
