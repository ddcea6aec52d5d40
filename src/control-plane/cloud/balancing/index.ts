import type { Condition, LoadBalancerIngress, Node, Service, ServicePort } from "../../../kube/api/index.ts";
import { encodeJson, equalJson, type Json } from "../../../kube/meta/index.ts";

/** Its message is the address that these loops gave, so that one of another controller is told from it, also when the machine has moved. */
const MARK = "trimast.dev/LocalAddress";
export const FINALIZER = "service.kubernetes.io/load-balancer-cleanup";
const EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";
/** Nodes that an event names. Source: the service controller. */
const NODE_NAMES_MAX = 20;
const TO_BE_DELETED = "ToBeDeletedByClusterAutoscaler";

const markOf = ({ status }: Service): string | undefined => status?.conditions?.find(({ type }) => type === MARK)?.message;
export const balancerConditionReason = ({ status }: Service): string | undefined =>
  status?.conditions?.find(({ type }) => type === MARK)?.reason;
const nameOf = ({ ip, hostname }: LoadBalancerIngress): string => ip ?? hostname ?? "";
const ingressOf = ({ status }: Service): readonly LoadBalancerIngress[] => status?.loadBalancer?.ingress ?? [];
/** Whether it still has the address that it got here: another controller, or a user, may have written another one. */
const hasOwnAddress = (service: Service): boolean => {
  const [first] = ingressOf(service);
  return first !== undefined && nameOf(first) === markOf(service);
};
export const hasFinalizer = ({ metadata }: Service): boolean => (metadata.finalizers ?? []).includes(FINALIZER);
/** Whether it waits for these loops to remove its balancer: others use the same finalizer for theirs. */
export const isHeld = (service: Service): boolean =>
  hasFinalizer(service) &&
  service.spec.loadBalancerClass === undefined &&
  (markOf(service) !== undefined || ingressOf(service).length === 0);

/** A class names another controller; so does an address that is there already. */
export const wantsLoadBalancer = (service: Service): boolean =>
  service.spec.type === "LoadBalancer" &&
  service.spec.loadBalancerClass === undefined &&
  service.metadata.deletionTimestamp === undefined &&
  (hasOwnAddress(service) || ingressOf(service).length === 0);

/** Whether a change of the service can concern these loops at all. */
export const needsBalancerReconcile = (service: Service): boolean =>
  wantsLoadBalancer(service) || markOf(service) !== undefined || hasFinalizer(service);

/** All that a balancer depends on. */
export function balancerFacts({ metadata, spec }: Service): string {
  const { ports, clusterIP, ipFamilies, sessionAffinity, sessionAffinityConfig, loadBalancerIP, loadBalancerSourceRanges } = spec;
  const traffic = [spec.externalIPs, spec.externalTrafficPolicy, spec.healthCheckNodePort];
  const affinity = [sessionAffinity, sessionAffinityConfig];
  return encodeJson([metadata.annotations, ports, clusterIP, ipFamilies, loadBalancerIP, loadBalancerSourceRanges, affinity, traffic]);
}

/** The status that a service with these addresses has; undefined: it has it. None: the service has no balancer here any more. */
export function statusPatch(service: Service, ingress: readonly LoadBalancerIngress[], now: string, reason = "Given"): object | undefined {
  const [first] = ingress;
  const mark = first === undefined ? undefined : nameOf(first);
  const others = (service.status?.conditions ?? []).filter(({ type }) => type !== MARK);
  // Without a balancer here, an address that is not ours stays.
  const isRight = first === undefined ? !hasOwnAddress(service) : equalJson(ingressOf(service) as Json, ingress as Json);
  if (isRight && markOf(service) === mark) return undefined;
  const marks: Condition[] = mark === undefined ? [] : [{ type: MARK, status: "True", reason, message: mark, lastTransitionTime: now }];
  return { ...(isRight ? {} : { loadBalancer: { ingress } }), conditions: [...others, ...marks] };
}

/** Nodes that balancers may send clients to. Whether one is ready is asked by the balancer's own probes. */
export const isLoadBalancerNode = ({ metadata, spec }: Node): boolean =>
  metadata.deletionTimestamp === undefined &&
  isFalse(metadata.labels?.[EXCLUDED]) &&
  !(spec?.taints ?? []).some(({ key }) => key === TO_BE_DELETED);
/** As Go reads a boolean; what is none excludes too. */
const isFalse = (label: string | undefined): boolean => label === undefined || ["0", "f", "F", "false", "False", "FALSE"].includes(label);

export const backendFacts = (nodes: readonly Node[]): string =>
  JSON.stringify(nodes.map(({ metadata, spec }) => `${metadata.name} ${spec?.providerID ?? ""}`).sort());
/** As an event names them. */
export function nodeNames(nodes: readonly Node[]): string {
  const names = nodes.slice(0, NODE_NAMES_MAX).map(({ metadata }) => metadata.name);
  const more = nodes.length > NODE_NAMES_MAX ? [`<${nodes.length - NODE_NAMES_MAX} more>`] : [];
  return `[${[...names.sort(), ...more].join(" ")}]`;
}

/** The oldest service keeps a port that several want. */
export const byAge = (a: Service, b: Service): number => (ageOf(a) < ageOf(b) ? -1 : 1);
const ageOf = ({ metadata }: Service): string => `${metadata.creationTimestamp} ${metadata.uid}`;

/** SCTP is the kernel's alone. */
export const relayedPorts = ({ spec }: Service): readonly ServicePort[] => (spec.ports ?? []).filter(({ protocol }) => protocol !== "SCTP");
