import type { Endpoint, EndpointSlice, Service } from "../../../kube/api/index.ts";
import { formatIp, isV6, parseIp } from "../../../lib/base/ip/index.ts";
import { type Answer, CODE, type Question, type RecordData, type ResourceRecord, TYPE } from "../message/index.ts";

/** What the cluster's names are made of, as it is now. */
export interface ZoneData {
  /** cluster.local */
  readonly domain: string;
  hasNamespace(name: string): boolean;
  service(namespace: string, name: string): Service | undefined;
  /** A service's endpoint slices. */
  slices(namespace: string, name: string): readonly EndpointSlice[];
  /** Services with this cluster address, and slices with an endpoint there. */
  at(address: string): { readonly services: readonly Service[]; readonly slices: readonly EndpointSlice[] };
  /** Whether a node runs nothing, and the addresses of its pods are made up. */
  isHollow(node: string): boolean;
  /** Another number after every change. */
  revision(): number;
  /** Whether an address belongs to a service or pod. Other servers have no names for those. */
  isOwn(address: string): boolean;
}

/** Version of the specification that this zone follows. */
const VERSION = "1.1.0";
/** Names follow changes within this time. */
const TTL_SECONDS = 5;
/** Names for addresses, by their family: one label for each byte, or for each half of one. */
const REVERSE = { four: ".in-addr.arpa", six: ".ip6.arpa" } as const;
/** Aliases that are followed for one question: services of the type ExternalName may name each other in a circle. */
const ALIASES_MAX = 8;

type Data = readonly RecordData[];
/** Data of one name; undefined: there is no such name. */
type Lookup = { readonly records: Data; readonly additional?: readonly ResourceRecord[] } | undefined;

/** Answers for the cluster's own names; undefined: another server has to be asked. Names are compared without regard to case. */
export function answerFromZone({ name, type }: Question, data: ZoneData, aliasesMax = ALIASES_MAX): Answer | undefined {
  const lower = name.toLowerCase();
  if (lower.endsWith(REVERSE.four) || lower.endsWith(REVERSE.six)) return reverse(lower, type, data);
  const domain = `.${data.domain}`;
  if (!`.${lower}`.endsWith(domain)) return undefined;
  const labels = lower === data.domain ? [] : lower.slice(0, -domain.length).split(".").reverse();
  const found = lookUp(labels, type, data);
  if (found === undefined) return negative(CODE.noName, data);
  const [first] = found.records;
  const matching = found.records.filter(({ kind }) => type === TYPE.ANY || TYPE[kind] === type || kind === "CNAME");
  if (matching.length === 0) return negative(CODE.ok, data);
  const answers = matching.map((record) => toRecord(name, record));
  // An alias within the cluster is followed here, one that leads out by the server.
  const isFollowed = first?.kind === "CNAME" && type !== TYPE.CNAME && aliasesMax > 1;
  const alias = isFollowed ? answerFromZone({ name: first.target, type }, data, aliasesMax - 1) : undefined;
  return { ...positive([...answers, ...(alias?.answers ?? [])]), additional: found.additional ?? [] };
}

const toRecord = (name: string, record: RecordData): ResourceRecord => ({ ...record, name, ttlSeconds: TTL_SECONDS });
const positive = (answers: readonly ResourceRecord[]): Answer => ({
  code: CODE.ok,
  isAuthoritative: true,
  answers,
  authority: [],
  additional: [],
});
/** With the start of the zone, which says for how long the answer counts. */
const negative = (code: Answer["code"], { domain }: ZoneData): Answer => ({
  ...positive([]),
  code,
  authority: [toRecord(domain, startOf(domain))],
});
const startOf = (domain: string): RecordData => ({
  kind: "SOA",
  server: `ns.dns.${domain}`,
  mailbox: `hostmaster.${domain}`,
  serial: 1,
  negativeSeconds: TTL_SECONDS,
});
const EMPTY: Lookup = { records: [] };

/** `labels`: from the zone's end, without its domain. */
function lookUp([kind, namespace, ...rest]: readonly string[], type: number, data: ZoneData): Lookup {
  if (kind === undefined) return { records: [startOf(data.domain), { kind: "NS", target: `ns.dns.${data.domain}` }] };
  if (kind === "dns-version" && namespace === undefined) return { records: [{ kind: "TXT", text: VERSION }] };
  if (kind !== "svc" && kind !== "pod") return undefined;
  if (namespace === undefined) return EMPTY;
  if (!data.hasNamespace(namespace)) return undefined;
  const [name, ...more] = rest;
  if (name === undefined) return EMPTY;
  if (kind === "pod") return more.length === 0 ? podRecords(name) : undefined;
  const service = data.service(namespace, name);
  return service && serviceRecords({ service, slices: data.slices(namespace, name), data, type }, more);
}

/** 10-1-2-3, or fd00--7: an address as a name, whether a pod has it or not. */
function podRecords(name: string): Lookup {
  const address = [".", ":"].map((mark) => name.replaceAll("-", mark)).find((text) => parseIp(text) !== undefined);
  return address === undefined ? undefined : { records: [addressRecord(address)] };
}
function addressRecord(address: string): RecordData {
  const ip = parseIp(address);
  return ip !== undefined && isV6(ip) ? { kind: "AAAA", bytes: Uint8Array.from(ip.bytes) } : { kind: "A", address };
}

interface NamedService {
  readonly service: Service;
  readonly slices: readonly EndpointSlice[];
  readonly data: ZoneData;
  /** The question's type. */
  readonly type: number;
}
const nameOf = ({ service: { metadata }, data }: Pick<NamedService, "service" | "data">): string =>
  `${metadata.name}.${metadata.namespace}.svc.${data.domain}`;
const isHeadless = ({ spec }: Service): boolean => spec.clusterIP === "None" || spec.clusterIP === undefined || spec.clusterIP === "";

/** `labels`: those before the service's, from its side. */
function serviceRecords(named: NamedService, labels: readonly string[]): Lookup {
  const { service } = named;
  const [label, portLabel] = labels;
  if (service.spec.type === "ExternalName")
    return label === undefined ? { records: [{ kind: "CNAME", target: (service.spec.externalName ?? "").replace(/\.$/, "") }] } : undefined;
  const endpoints = isHeadless(service) ? namedEndpoints(named) : [];
  if (isHeadless(service) && endpoints.length === 0) return undefined;
  if (label?.startsWith("_")) {
    if (portLabel === undefined) return EMPTY;
    const ports = labels.length > 2 ? [] : portsOf(named, endpoints, isPort(label, portLabel));
    return ports.length === 0 ? undefined : portRecords(ports);
  }
  const ofHost = label === undefined ? endpoints : endpoints.filter(({ host }) => host === label);
  if (label !== undefined && (labels.length > 1 || ofHost.length === 0)) return undefined;
  // A question for ports that names none is answered with all of them.
  if (named.type === TYPE.SRV) return portRecords(portsOf(named, ofHost, () => true));
  return { records: isHeadless(service) ? addressesOf(ofHost) : clusterAddresses(service).map(addressRecord) };
}

const clusterAddresses = ({ spec: { clusterIP = "", clusterIPs = [clusterIP] } }: Service): readonly string[] => clusterIPs;

interface NamedEndpoint {
  readonly host: string;
  readonly address: string;
  readonly ports: EndpointSlice["ports"];
}
const addressesOf = (endpoints: readonly NamedEndpoint[]): Data => [...new Set(endpoints.map(({ address }) => address))].map(addressRecord);
const hostOf = ({ hostname }: Endpoint, address: string): string => hostname?.toLowerCase() || address.replaceAll(/[.:]/g, "-");
/** Those that are ready; the slices of a service that publishes others say that those are too. */
const namedEndpoints = ({ slices, data }: Pick<NamedService, "slices" | "data">): readonly NamedEndpoint[] =>
  slices
    .filter(({ addressType }) => addressType !== "FQDN")
    .flatMap(({ endpoints, ports }) =>
      (endpoints ?? [])
        .filter(({ conditions, nodeName = "" }) => conditions?.ready !== false && !data.isHollow(nodeName))
        .flatMap((endpoint) => endpoint.addresses.map((address) => ({ host: hostOf(endpoint, address), address, ports }))),
    );

interface NamedPort {
  readonly name?: string;
  readonly protocol?: string;
}
/** By its labels: _tcp, and _http. */
const isPort =
  (label: string, portLabel: string) =>
  ({ name = "", protocol = "TCP" }: NamedPort): boolean =>
    name !== "" && `_${name.toLowerCase()}` === portLabel && `_${protocol.toLowerCase()}` === label;
interface PortPlace {
  readonly port: number;
  readonly addresses: readonly string[];
  readonly target: string;
}
function portsOf(named: NamedService, endpoints: readonly NamedEndpoint[], isAsked: (port: NamedPort) => boolean): readonly PortPlace[] {
  const base = nameOf(named);
  return isHeadless(named.service)
    ? endpoints.flatMap(({ host, address, ports }) =>
        (ports ?? []).filter(isAsked).map(({ port = 0 }) => ({ port, addresses: [address], target: `${host}.${base}` })),
      )
    : (named.service.spec.ports ?? [])
        .filter(isAsked)
        .map(({ port }) => ({ port, addresses: clusterAddresses(named.service), target: base }));
}
function portRecords(places: readonly PortPlace[]): Lookup {
  // A pod with a name has one for its addresses of both families.
  const targets = new Map(places.map(({ port, target }) => [`${target} ${port}`, { port, target }]));
  const weight = Math.max(1, Math.floor(100 / targets.size));
  return {
    records: [...targets.values()].map(({ port, target }) => ({ kind: "SRV", priority: 0, weight, port, target })),
    additional: places.flatMap(({ target, addresses }) => addresses.map((address) => toRecord(target, addressRecord(address)))),
  };
}

/** undefined: not a whole address. */
function addressIn(name: string): string | undefined {
  if (name.endsWith(REVERSE.four)) {
    const address = name.slice(0, -REVERSE.four.length).split(".").reverse().join(".");
    return parseIp(address) === undefined ? undefined : address;
  }
  const digits = name.slice(0, -REVERSE.six.length).split(".").reverse();
  if (digits.length !== 32 || !digits.every((digit) => /^[0-9a-f]$/.test(digit))) return undefined;
  return formatIp(Array.from({ length: 16 }, (_, i) => Number.parseInt(`${digits[2 * i]}${digits[2 * i + 1]}`, 16)));
}
function reverse(name: string, type: number, data: ZoneData): Answer | undefined {
  const address = addressIn(name);
  if (address === undefined) return undefined;
  const { services, slices } = data.at(address);
  const ofServices = services.map((service) => nameOf({ service, data }));
  const ofEndpoints = slices.flatMap((slice) => {
    const service = data.service(slice.metadata.namespace ?? "", slice.metadata.labels?.["kubernetes.io/service-name"] ?? "");
    if (service === undefined || !isHeadless(service)) return [];
    const hosts = namedEndpoints({ slices: [slice], data }).filter((endpoint) => endpoint.address === address);
    return hosts.map(({ host }) => `${host}.${nameOf({ service, data })}`);
  });
  const names = ofServices.length > 0 ? ofServices : [...new Set(ofEndpoints)];
  if (names.length === 0) return data.isOwn(address) ? negative(CODE.noName, data) : undefined;
  if (type !== TYPE.PTR && type !== TYPE.ANY) return negative(CODE.ok, data);
  return positive(names.map((target) => toRecord(name, { kind: "PTR", target })));
}
