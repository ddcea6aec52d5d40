import type { Ingress, LoadBalancerIngress, Node, Service } from "../../../kube/api/index.ts";
import { isHollowNode } from "../../../kube/meta/index.ts";
import { statusPatch, wantsLoadBalancer } from "../balancing/index.ts";

/** Addresses for documentation (RFC 5737): they lead nowhere, on no network. */
const BLOCKS = ["192.0.2", "198.51.100", "203.0.113"];
const HOSTS = 254;
const isOurs = (ip = ""): boolean => BLOCKS.some((block) => ip.startsWith(`${block}.`));

/** The same for an object as long as it lives. Several objects may share one, as behind the one address of a small cluster. */
export function addressFor(uid: string): string {
  let sum = 0;
  for (const char of uid) sum = (sum * 31 + char.charCodeAt(0)) % (BLOCKS.length * HOSTS);
  return `${BLOCKS[Math.floor(sum / HOSTS)]}.${(sum % HOSTS) + 1}`;
}

/** A node that runs containers: what gives it its traffic gives addresses too. */
export const isReal = (node: Node): boolean => (node.status?.nodeInfo?.containerRuntimeVersion ?? "") !== "" && !isHollowNode(node);

/** The status that a service lacks; undefined: it has what it should have. */
export function serviceStatus(service: Service, isAlone: boolean, now: string): object | undefined {
  const [first] = service.status?.loadBalancer?.ingress ?? [];
  const ip = service.spec.loadBalancerIP || addressFor(service.metadata.uid);
  if (first !== undefined && first.ip !== ip && !isOurs(first.ip)) return undefined;
  const ingress: readonly LoadBalancerIngress[] = isAlone && wantsLoadBalancer(service) ? [{ ip, ipMode: "VIP" }] : [];
  return statusPatch(service, ingress, now);
}

/** `isKnownClass`: a controller for it is declared. Its pods are hollow and would never write an address. */
export function ingressStatus(ingress: Ingress, isAlone: boolean, isKnownClass: (name: string) => boolean): object | undefined {
  const { ingressClassName } = ingress.spec ?? {};
  const [first] = ingress.status?.loadBalancer?.ingress ?? [];
  const isWanted = isAlone && ingressClassName !== undefined && isKnownClass(ingressClassName);
  if (isWanted === (first !== undefined) || (first !== undefined && !isOurs(first.ip))) return undefined;
  return { loadBalancer: { ingress: isWanted ? [{ ip: addressFor(ingress.metadata.uid) }] : [] } };
}
