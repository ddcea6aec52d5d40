import type { EndpointSlice, Service, ServicePort } from "../../../kube/api/index.ts";
import { clusterTarget, endpointsOf, localTarget, machineTarget, servingOf } from "./endpoints.ts";
import { type Family, familyOf, type NodeTopology, type OwnServices, type Protocol, type ServiceRule, type Target } from "./types.ts";

const SERVICE_LABEL = "kubernetes.io/service-name";
/** Another proxy carries out services with this label. */
const OTHER_PROXY_LABEL = "service.kubernetes.io/service-proxy-name";
const HEADLESS_LABEL = "service.kubernetes.io/headless";
/** Kubernetes' default. */
const AFFINITY_SECONDS = 10_800;

export interface RulesInput {
  readonly services: readonly Service[];
  readonly slices: readonly EndpointSlice[];
  readonly here: NodeTopology;
  /** They have addresses of IPv4 alone. */
  readonly own: OwnServices;
  /** Default: IPv4. One book has the rules of one family. */
  readonly family?: Family;
}

/** What this node does with connections to services, in a fixed order. */
export const rulesFor = (input: RulesInput): readonly ServiceRule[] => new RuleBook().rulesFor(input);

/** With those that every cluster is expected to have, unless something else has their address. */
export const withExpected = (services: readonly Service[], expected: readonly Service[]): readonly Service[] => [
  ...services,
  ...expected.filter(({ spec }) => !services.some((service) => service.spec.clusterIP === spec.clusterIP)),
];

interface Entry {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
  readonly rules: readonly ServiceRule[];
}
/**
 * Keeps the rules of services that are the same objects as before, seen from the same place: thousands of them would take half a second with each
 * change.
 */
export class RuleBook {
  #entries: ReadonlyMap<string, Entry> = new Map();
  #here: NodeTopology | undefined;

  rulesFor({ services, slices, here, own, family = "IPv4" }: RulesInput): readonly ServiceRule[] {
    const before = here === this.#here ? this.#entries : new Map<string, Entry>();
    const bySlices = slicesByService(slices);
    const entries = new Map<string, Entry>();
    for (const service of services) {
      if (!isCarried(service, family)) continue;
      const key = keyOf(service);
      const ofService = bySlices.get(key) ?? [];
      const known = before.get(key);
      const isSame =
        known?.service === service && known.slices.length === ofService.length && known.slices.every((s, i) => s === ofService[i]);
      entries.set(key, isSame ? known : { service, slices: ofService, rules: rulesOf(service, { slices: ofService, here, own, family }) });
    }
    this.#entries = entries;
    this.#here = here;
    return [...entries].sort(([a], [b]) => (a < b ? -1 : 1)).flatMap(([, { rules }]) => rules);
  }
}
const rulesOf = (service: Service, around: Surroundings): readonly ServiceRule[] =>
  (service.spec.ports ?? []).map((port) => ruleFor(service, port, around));

export const keyOf = ({ metadata }: Pick<Service, "metadata">): string => `${metadata.namespace}/${metadata.name}`;
/** Headless services are names alone. */
const isCarried = (service: Service, family: Family): boolean =>
  clusterIpOf(service, family) !== undefined &&
  service.spec.type !== "ExternalName" &&
  service.metadata.labels?.[OTHER_PROXY_LABEL] === undefined;
const clusterIpOf = ({ spec: { clusterIP = "", clusterIPs = [clusterIP] } }: Service, family: Family): string | undefined =>
  clusterIPs.find((ip) => isOf(family, ip));
const isOf = (family: Family, address: string): boolean => address !== "" && address !== "None" && familyOf(address) === family;

/** Slices labelled as headless are only for DNS, whichever Service they name. */
const isProxied = ({ metadata }: EndpointSlice): boolean => metadata.labels?.[HEADLESS_LABEL] === undefined;

export function slicesByService(slices: readonly EndpointSlice[]): ReadonlyMap<string, readonly EndpointSlice[]> {
  const byService = new Map<string, EndpointSlice[]>();
  for (const slice of slices.filter(isProxied)) {
    const key = `${slice.metadata.namespace}/${slice.metadata.labels?.[SERVICE_LABEL]}`;
    const known = byService.get(key);
    if (known === undefined) byService.set(key, [slice]);
    else known.push(slice);
  }
  return byService;
}

/** Where all ranges are of the other family, no source of this one is allowed. */
function sourceRanges(ranges: readonly string[], family: Family): readonly string[] {
  const own = ranges.map((range) => range.trim()).filter((range) => isOf(family, range));
  return ranges.length > 0 && own.length === 0 ? [NOBODY[family]] : own;
}
const NOBODY = { IPv4: "0.0.0.0/32", IPv6: "::/128" } as const;

interface Surroundings extends Required<Pick<RulesInput, "here" | "own" | "family">> {
  /** The service's endpoint slices. */
  readonly slices: readonly EndpointSlice[];
}
/** The rule for one port of a Service. */
export function ruleFor(service: Service, port: ServicePort, { slices, here, own, family }: Surroundings): ServiceRule {
  const { spec, status } = service;
  const protocol = port.protocol.toLowerCase() as Protocol;
  const endpoints = endpointsOf(port, slices, here, family);
  // With a selector it is a program in pods, which was installed instead.
  const isOwn = family === "IPv4" && Object.keys(spec.selector ?? {}).length === 0;
  const ownBackend = isOwn ? own.get(keyOf(service))?.get(port.name ?? "") : undefined;
  const everywhere: Target = ownBackend === undefined ? clusterTarget(endpoints, here) : { kind: "to", backends: [ownBackend] };
  const local = (target: typeof localTarget): Target => (ownBackend === undefined ? target(endpoints) : everywhere);
  const keepsClient = spec.externalTrafficPolicy === "Local";
  const balancers = (status?.loadBalancer?.ingress ?? []).filter(({ ip, ipMode = "VIP" }) => isOf(family, ip ?? "") && ipMode === "VIP");
  return {
    name: `${keyOf(service)}/${protocol}/${port.port}`,
    protocol,
    port: port.port,
    clusterIp: clusterIpOf(service, family) ?? "",
    externalIps: (spec.externalIPs ?? []).filter((ip) => isOf(family, ip)),
    balancerIps: spec.type === "LoadBalancer" ? balancers.map(({ ip = "" }) => ip) : [],
    sourceRanges: sourceRanges(spec.loadBalancerSourceRanges ?? [], family),
    nodePort: port.nodePort || undefined,
    inside: spec.internalTrafficPolicy === "Local" ? local(localTarget) : everywhere,
    outside: keepsClient ? local(machineTarget) : everywhere,
    outsideFromHere: everywhere,
    serving: ownBackend === undefined ? servingOf(endpoints) : [ownBackend],
    keepsClient,
    affinitySeconds: spec.sessionAffinity === "ClientIP" ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? AFFINITY_SECONDS) : 0,
  };
}
