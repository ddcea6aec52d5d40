import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { findIssuer } from "../../../lib/pki/index.ts";
import type { NodeIdentity } from "./location.ts";

export interface Expected {
  readonly authorities: readonly X509Certificate[];
  readonly node: NodeIdentity;
  /** The address at which the node was reached. */
  readonly host: string;
}
const NODE_USER = "system:node:";

/**
 * What is wrong with the certificate that a node shows. One of the cluster's authority has to be valid for the address, and for no other node.
 * Others are accepted from nodes that do not claim to have one: kubelets sign their own unless they are told to ask for one.
 */
export function nodeCertificateFault(certificate: X509Certificate | undefined, { authorities, node, host }: Expected): string | undefined {
  const about = `node ${JSON.stringify(node.name)}`;
  if (certificate === undefined || findIssuer(certificate, authorities) === undefined)
    return node.isVouchedFor ? `${about} shows a certificate that is not of the cluster's authority` : undefined;
  const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  if (Date.now() < from || Date.now() > to)
    return `the certificate of ${about} is valid from ${certificate.validFrom} to ${certificate.validTo}`;
  const isForHost = isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host);
  if (isForHost === undefined) return `the certificate of ${about} is not for ${host}`;
  const name = /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? "";
  return name.startsWith(NODE_USER) && name !== NODE_USER + node.name ? `${about} shows the certificate of ${name}` : undefined;
}
