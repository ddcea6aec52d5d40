import { X509Certificate } from "node:crypto";
import { describe, expect, test } from "vitest";
import { signerOf } from "../../../src/cluster/pki/index.ts";
import { leftMs, plan, waits } from "../../../src/control-plane/controllers/certificatesigning/plan.ts";
import type { CertificateSigningRequest, Draft } from "../../../src/kube/api/index.ts";
import { makeCa, publicKeyHash } from "../../../src/lib/pki/index.ts";
import { JANES_REQUEST } from "../../kit/certificates.ts";
import { stored } from "../../kit/stored.ts";

const NOW = Date.parse("2026-01-02T00:00:00Z");
const HOUR = 3_600_000;
const CLIENT = "kubernetes.io/kube-apiserver-client";
const KUBELET = "kubernetes.io/kube-apiserver-client-kubelet";
const SERVING = "kubernetes.io/kubelet-serving";
const encoded = Buffer.from(JANES_REQUEST).toString("base64");

const approved = { type: "Approved", status: "True", lastUpdateTime: "2026-01-01T23:30:00Z" };
const requestOf = (
  spec: Draft<CertificateSigningRequest["spec"]>,
  status: Draft<CertificateSigningRequest["status"]> = { conditions: [approved] },
): CertificateSigningRequest =>
  stored<CertificateSigningRequest>({
    apiVersion: "certificates.k8s.io/v1",
    kind: "CertificateSigningRequest",
    metadata: { name: "jane", uid: "u", resourceVersion: "1", creationTimestamp: "2026-01-01T12:00:00Z" },
    spec: { request: encoded, signerName: CLIENT, usages: ["client auth"], ...spec },
    status,
  });
const nobody = { commonName: "", organizations: [], dnsNames: [], ips: [], emails: [], uris: [] };
const node = { ...nobody, commonName: "system:node:n1", organizations: ["system:nodes"] };

describe("a certificate request", () => {
  test("is signed once it is approved, and for signers of the cluster alone", () => {
    expect(waits(requestOf({}))).toBe(true);
    expect(waits(requestOf({}, {}))).toBe(false);
    expect(waits(requestOf({}, { conditions: [approved, { type: "Denied", status: "True" }] }))).toBe(false);
    expect(waits(requestOf({}, { conditions: [approved, { type: "Failed", status: "True" }] }))).toBe(false);
    expect(waits(requestOf({}, { conditions: [approved], certificate: "eA==" }))).toBe(false);
    expect(waits(requestOf({ signerName: "example.com/own" }))).toBe(false);
  });

  test.each([
    [CLIENT, nobody, ["server auth"], "invalid usage for client certificate: server auth"],
    [CLIENT, nobody, ["digital signature"], "missing required usage for client certificate: client auth"],
    [KUBELET, nobody, ["client auth"], "subject organization is not system:nodes"],
    [KUBELET, { ...node, dnsNames: ["x"] }, ["client auth"], "DNS subjectAltNames are not allowed"],
    [KUBELET, { ...node, commonName: "n1" }, ["client auth"], "subject common name does not begin with system:node:"],
    [KUBELET, node, ["client auth"], "usages did not match [client auth digital signature key encipherment]"],
    [SERVING, node, ["digital signature", "server auth"], "DNS or IP subjectAltName is required"],
  ])("for %s that asks too much is given up, and says why: %#", (signerName, asked, usages, message) => {
    expect(plan(requestOf({ signerName, usages }), asked, NOW)).toEqual({ kind: "fail", message });
  });
  test.each([
    [KUBELET, node, ["digital signature", "client auth"]],
    [SERVING, { ...node, ips: ["10.0.0.1"] }, ["digital signature", "key encipherment", "server auth"]],
    ["kubernetes.io/legacy-unknown", nobody, ["any"]],
  ])("for %s is signed as it should be", (signerName, asked, usages) => {
    expect(plan(requestOf({ signerName, usages }), asked, NOW)).toMatchObject({ kind: "sign" });
  });

  test.each([
    ["a year where nothing is said", undefined, 365 * 24 * HOUR - 300_000],
    ["a year at most", 400 * 24 * 3_600, 365 * 24 * HOUR - 300_000],
    ["what it asks", 3_600, HOUR],
    ["ten minutes at least", 1, 600_000],
  ])("is good for %s", (_name, expirationSeconds, ms) => {
    expect(plan(requestOf(expirationSeconds === undefined ? {} : { expirationSeconds }), nobody, NOW)).toEqual({
      kind: "sign",
      fromMs: NOW - 300_000,
      toMs: NOW + ms,
    });
  });

  test("goes an hour after it was answered, a day after it was made or approved where nobody did", () => {
    expect(leftMs(requestOf({}, { conditions: [approved], certificate: "eA==" }), NOW)).toBe(HOUR / 2);
    expect(leftMs(requestOf({}), NOW)).toBe(23.5 * HOUR);
    expect(leftMs(requestOf({}, {}), NOW)).toBe(12 * HOUR);
    expect(leftMs(requestOf({}, { conditions: [{ ...approved, type: "Denied" }] }), NOW + HOUR)).toBe(0);
  });
});

describe("the cluster's signer", () => {
  const ca = makeCa({ commonName: "kubernetes" });
  const signer = signerOf({ ca: ca.certPem, caKey: ca.keyPem });
  const certificateOf = (usages: readonly string[]): X509Certificate =>
    new X509Certificate(Buffer.from(signer?.sign(encoded, { usages, fromMs: NOW, toMs: NOW + HOUR }) ?? "", "base64"));

  test("reads who asks, and nothing from what is no request", () => {
    expect(signer?.read(encoded)).toEqual({
      commonName: "jane",
      organizations: ["devs", "ops"],
      dnsNames: ["jane.example"],
      ips: ["10.0.0.7"],
      emails: ["j@example.org"],
      uris: [],
      usages: [],
      keyHash: publicKeyHash(certificateOf(["client auth"])),
    });
    for (const wrong of [
      "",
      "eA==",
      Buffer.from(JANES_REQUEST.replace("MII", "MIA")).toString("base64"),
      Buffer.from(JANES_REQUEST.replace(/\w{60}/, "")).toString("base64"),
    ])
      expect(signer?.read(wrong)).toBeUndefined();
  });
  test("reads no names in wide characters: a group would hide in them", () => {
    const der = Buffer.from(JANES_REQUEST.replace(/-----[^-]+-----/g, ""), "base64");
    const wide = Buffer.from(der);
    wide[der.indexOf("jane") - 2] = 0x1e;
    const pem = `-----BEGIN CERTIFICATE REQUEST-----\n${wide.toString("base64")}\n-----END CERTIFICATE REQUEST-----\n`;
    expect(signer?.read(Buffer.from(pem).toString("base64"))).toBeUndefined();
  });
  test("vouches for what was asked, with the key that was sent, for the uses that were said", () => {
    const certificate = certificateOf(["digital signature", "client auth"]);
    expect(certificate.subject).toBe("O=devs\nO=ops\nCN=jane");
    expect(certificate.subjectAltName).toBe("DNS:jane.example, IP Address:10.0.0.7, email:j@example.org");
    expect(certificate.keyUsage).toEqual(["1.3.6.1.5.5.7.3.2"]);
    expect(certificate.ca).toBe(false);
    const authority = new X509Certificate(ca.certPem);
    expect(certificate.checkIssued(authority) && certificate.verify(authority.publicKey)).toBe(true);
    expect(certificateOf(["server auth", "s/mime", "email protection", "decipher only"]).keyUsage).toEqual([
      "1.3.6.1.5.5.7.3.1",
      "1.3.6.1.5.5.7.3.4",
    ]);
  });
  test("is none where the authority's key is not", () => {
    expect(signerOf({ ca: ca.certPem, caKey: undefined })).toBeUndefined();
  });
});
