import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { nodeCertificateFault } from "../../../../src/control-plane/apiserver/streams/node-certificate.ts";
import { issue, type LeafRequest, makeCa, selfSigned } from "../../../../src/lib/pki/index.ts";

const ca = makeCa();
const authority = new X509Certificate(ca.certPem);
const NAMES: LeafRequest = { commonName: "system:node:n1", dnsNames: ["n1"], ips: ["192.0.2.7"] };
const faultOf = ({ certPem }: { readonly certPem: string }, isVouchedFor = false, host = "192.0.2.7"): string | undefined =>
  nodeCertificateFault(new X509Certificate(certPem), {
    authorities: [new X509Certificate(makeCa().certPem), authority],
    host,
    node: { name: "n1", isVouchedFor },
  });

test("a certificate of the cluster's authority has to be the node's own, for its address, and valid", () => {
  expect(faultOf(issue(ca, NAMES), true)).toBeUndefined();
  expect(faultOf(issue(ca, NAMES), true, "n1")).toBeUndefined();
  expect(faultOf(issue(ca, { ...NAMES, commonName: "kubelet-n1" }))).toBeUndefined();
  expect(faultOf(issue(ca, NAMES), false, "192.0.2.8")).toBe('the certificate of node "n1" is not for 192.0.2.8');
  expect(faultOf(issue(ca, { ...NAMES, commonName: "system:node:n2" }))).toBe('node "n1" shows the certificate of system:node:n2');
  expect(faultOf(issue(ca, { ...NAMES, days: 1, notBefore: new Date("2026-01-01") }))).toMatch(
    /^the certificate of node "n1" is valid from /,
  );
});

test("another certificate is accepted from nodes that do not claim to have one of the authority", () => {
  for (const other of [selfSigned(NAMES), issue(makeCa(), NAMES)]) {
    expect(faultOf(other)).toBeUndefined();
    expect(faultOf(other, true)).toBe('node "n1" shows a certificate that is not of the cluster\'s authority');
  }
});
