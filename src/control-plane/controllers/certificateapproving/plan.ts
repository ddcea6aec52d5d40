import type { CertificateSigningRequest, Node, Service } from "../../../kube/api/index.ts";
import { contains, formatIp, parseCidr, parseIp, unmappedBytes } from "../../../lib/base/ip/index.ts";
import { whyNotSigned } from "../certificatesigning/plan.ts";
import type { CertificateAsk } from "../framework/types.ts";

/** A permission that entitles its owner to such a certificate: to create this subresource of certificatesigningrequests. */
export interface Permission {
  readonly subresource: "selfnodeclient" | "nodeclient";
  /** The message of the approval condition. */
  readonly message: string;
}
const SELF: Permission = {
  subresource: "selfnodeclient",
  message: "Auto approving self kubelet client certificate after SubjectAccessReview.",
};
const NODE: Permission = { subresource: "nodeclient", message: "Auto approving kubelet client certificate after SubjectAccessReview." };

const KUBELET_CLIENT = "kubernetes.io/kube-apiserver-client-kubelet";
const KUBELET_SERVING = "kubernetes.io/kubelet-serving";
/** The request is not decided yet, and its signer is one whose requests are approved automatically. */
export const isOpen = ({ spec, status }: CertificateSigningRequest): boolean =>
  (spec.signerName === KUBELET_CLIENT || isServing({ spec })) &&
  !status?.certificate &&
  !(status?.conditions ?? []).some(({ type }) => type === "Approved" || type === "Denied");

/** A second common name would pass unchecked, and OpenSSL and Node match a host against each. */
const isKubelets = (request: CertificateSigningRequest, asked: CertificateAsk): boolean =>
  whyNotSigned(request, asked) === undefined && asked.hasOtherNames === undefined;

/** The permissions of which one is enough, in the order in which they are checked. Empty if this is no kubelet's request. */
export function permissionsOf(request: CertificateSigningRequest, asked: CertificateAsk): readonly Permission[] {
  if (!isKubelets(request, asked)) return [];
  return request.spec.username === asked.commonName ? [SELF, NODE] : [NODE];
}

/** A node asks for the certificate that it shows to its clients. */
export const isServing = ({ spec }: Pick<CertificateSigningRequest, "spec">): boolean => spec.signerName === KUBELET_SERVING;

/** What decides whether a node may have a certificate for its addresses. */
export interface Addresses {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly serviceRanges?: readonly string[];
  /** DNS names and addresses of the API and its masters. */
  readonly masters: readonly string[];
}
const SERVING_MESSAGE = "Auto approving kubelet serving certificate for the addresses of the requesting node.";
/** Names by which clients verify the API and services. */
const RESERVED_NAME = /^(kubernetes|kubernetes\.default)$|(^|\.)localhost$|(^|\.)svc(\.|$)/;
/** This pattern applies only to canonical addresses. */
const LOOPBACK = /^(127\.|0\.|::1?$)/;

/** Gives equal addresses one spelling, because clients treat ::ffff:10.96.0.1 as 10.96.0.1. */
function canonicalHost(host: string): string {
  const ip = parseIp(host);
  return ip === undefined ? host.toLowerCase().replace(/\.$/, "") : formatIp(unmappedBytes(ip));
}

/**
 * The message of the approval, if a node asks in its own name for addresses of its own alone. A node writes its addresses itself, so one that belongs to
 * another node, to the API or to a service is left to a person: with such a certificate the node could answer in their place.
 */
export function servingApproval(request: CertificateSigningRequest, asked: CertificateAsk, known: Addresses): string | undefined {
  const { username = "" } = request.spec;
  if (!isKubelets(request, asked) || username !== asked.commonName) return undefined;
  const own = known.nodes.find(({ metadata }) => `system:node:${metadata.name}` === username);
  if (own === undefined || RESERVED_NAME.test(own.metadata.name)) return undefined;
  const ownIps = addressesOf(own).map(canonicalHost);
  const isOwnIp = (ip: string): boolean => parseIp(ip) !== undefined && ownIps.includes(canonicalHost(ip));
  if (asked.dnsNames.some((name) => name !== own.metadata.name) || !asked.ips.every(isOwnIp)) return undefined;
  const ofOthers = [
    ...known.nodes.filter((node) => node !== own).flatMap(addressesOf),
    ...known.services.flatMap(({ spec }) => spec.clusterIPs ?? []),
  ].filter((address) => parseIp(address) !== undefined);
  const serviceNames = known.services.map(({ metadata }) => `${metadata.name}.${metadata.namespace}`);
  const ranges = (known.serviceRanges ?? []).flatMap((range) => parseCidr(range) ?? []);
  const taken = new Set([...ofOthers, ...serviceNames, ...known.masters].map(canonicalHost));
  // Some clients match an address against DNS names too.
  const isTaken = (host: string): boolean => {
    const ip = parseIp(host);
    if (ip === undefined) return taken.has(host) || taken.has(host.replace(/^[^.]+/, "*"));
    return taken.has(host) || LOOPBACK.test(host) || ranges.some((range) => contains(range, ip));
  };
  return [...asked.ips, ...asked.dnsNames].map(canonicalHost).some(isTaken) ? undefined : SERVING_MESSAGE;
}
const addressesOf = ({ status }: Node): readonly string[] => (status?.addresses ?? []).map(({ address }) => address);
