import { encodeJson, parseJson } from "../../lib/base/index.ts";
import { isObject, type Json } from "./json.ts";

// Add-ons are the optional services that a Trimast node provides in addition to running pods. This file defines the labels and
// annotations with which a node advertises its add-ons and open ports, and the functions with which controllers read them. For example,
// a node opens the port of a LoadBalancer Service and reports it, and a controller then writes the node's address to the Service's status.

export const ADDONS = ["volumes", "load-balancer", "ingress", "metrics"] as const;
export type Addon = (typeof ADDONS)[number];

/**
 * This key is used for both a label and an annotation of a Node. The label is "true" if the node runs add-ons. The annotation lists the
 * add-ons that the node was started with, such as "volumes,ingress".
 */
export const ADDONS_KEY = "trimast.dev/addons";
/** The key of the Node annotation that holds the node's `PortReport` as JSON. */
export const OPEN_PORTS_KEY = "trimast.dev/open-ports";
export const INGRESS_CLASS = "trimast";

/** The ports that a node has open on its machine. */
export interface PortReport {
  /** The machine's addresses, IPv4 first. */
  readonly addresses: readonly string[];
  /**
   * True if the kernel's packet filter (nftables) forwards load balancer traffic, which preserves the clients' source addresses.
   * False if a userspace proxy relays the traffic.
   */
  readonly hasFilter: boolean;
  /**
   * The ports that are open for LoadBalancer Services, by Service UID and then by `portKey`, such as "TCP/80". On a rootless
   * node, the open port can differ from the Service's port.
   */
  readonly balancers: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** The ports on which Ingresses are served over HTTP and HTTPS; empty while they are closed. */
  readonly ingress: readonly number[];
  /** The ports that are open for Gateway listeners. The field is absent if the node has no permission to read Gateway API objects. */
  readonly gateways?: readonly number[] | undefined;
}

export const portKey = ({ port, protocol = "TCP" }: { readonly port: number; readonly protocol?: string }): string => `${protocol}/${port}`;

type StringMap = Readonly<Record<string, string>>;
interface NodeView {
  readonly metadata: { readonly labels?: StringMap; readonly annotations?: StringMap };
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly addresses?: readonly { readonly address: string }[];
  };
}

/** True if an administrator has disabled the add-on with a label such as `trimast.dev/ingress=false`. No restart is needed. */
export const isAddonDisabled = (node: NodeView | undefined, addon: Addon): boolean =>
  node?.metadata.labels?.[`trimast.dev/${addon}`] === "false";
/** True if the node has published its list of add-ons, even an empty one. */
export const reportsAddons = ({ metadata }: NodeView): boolean => metadata.annotations?.[ADDONS_KEY] !== undefined;
export const hasAddon = (node: NodeView, addon: Addon): boolean =>
  (node.metadata.annotations?.[ADDONS_KEY] ?? "").split(",").includes(addon) && !isAddonDisabled(node, addon);
export const isNodeReady = ({ status }: NodeView): boolean =>
  status?.conditions?.some((condition) => condition.type === "Ready" && condition.status === "True") === true;

/**
 * Parses the node's port report. Returns undefined unless the node is ready and has the add-on. The node is not
 * trusted, so malformed values and addresses that are not in its status are dropped.
 */
export function readPortReport(node: NodeView, addon: Addon): PortReport | undefined {
  if (!isNodeReady(node) || !hasAddon(node, addon)) return undefined;
  const report = parseReport(node.metadata.annotations?.[OPEN_PORTS_KEY] ?? "");
  if (!isObject(report)) return undefined;
  const { addresses, hasFilter, balancers, ingress, gateways } = report;
  const nodeAddresses = (node.status?.addresses ?? []).map(({ address }) => address);
  const services = Object.entries(isObject(balancers) ? balancers : {});
  return {
    addresses: asArray(addresses).flatMap((address) => nodeAddresses.find((candidate) => candidate === address) ?? []),
    hasFilter: hasFilter === true,
    balancers: Object.fromEntries(services.map(([uid, ports]) => [uid, filterValidPorts(ports)])),
    ingress: asArray(ingress).filter(isPort),
    gateways: gateways === undefined ? undefined : asArray(gateways).filter(isPort),
  };
}

/**
 * Returns a string that changes whenever the result of `readPortReport` or `hasAddon` may change. Callers can compare it to skip the
 * frequent Node status updates that do not affect add-ons.
 */
export function addonFingerprint(node: NodeView): string {
  const report = node.metadata.annotations?.[OPEN_PORTS_KEY];
  return encodeJson([isNodeReady(node), ADDONS.map((addon) => hasAddon(node, addon)), report, node.status?.addresses]);
}

const PORT_MAX = 65_535;
const isPort = (value: Json | undefined): value is number =>
  typeof value === "number" && Number.isInteger(value) && value > 0 && value <= PORT_MAX;
const asArray = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? value : []);
const filterValidPorts = (ports: Json | undefined): Readonly<Record<string, number>> =>
  Object.fromEntries(Object.entries(isObject(ports) ? ports : {}).flatMap(([key, port]) => (isPort(port) ? [[key, port]] : [])));
function parseReport(text: string): Json | undefined {
  try {
    return parseJson(text) as Json;
  } catch {
    return undefined;
  }
}

interface IngressView {
  readonly metadata: { readonly annotations?: StringMap };
  readonly spec: { readonly ingressClassName?: string };
}

export const hasTrimastIngressClass = ({ metadata, spec }: IngressView): boolean =>
  (spec.ingressClassName ?? metadata.annotations?.["kubernetes.io/ingress.class"]) === INGRESS_CLASS;
