import { execFileSync } from "node:child_process";
import { createPrivateKey, X509Certificate } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  explicit,
  implicit,
  octets,
  oid,
  parseRequest,
  pemBlocks,
  requestedNames,
  sequence,
  set,
  writePem,
} from "../../../src/lib/pki/codec/index.ts";
import { makeCa, makeRequest, readRequest, signatureFault, signRequest } from "../../../src/lib/pki/index.ts";
import { JANES_REQUEST, KUBELETS_REQUEST } from "../../kit/certificates.ts";
import { missingProgram } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { attribute, CN, O, rawRequest, subjectOfNode, withLongLength, withoutLength } from "../../kit/raw-request.ts";

const DAY_MS = 86_400_000;
const NODE = { commonName: "system:node:n1", organizations: ["system:nodes"] };
const SERVING = { ...NODE, dnsNames: ["n1", "n1.example.org"], ips: ["10.0.0.7", "fe80::1:2"] };
const NONE = { dnsNames: [], ips: [], emails: [], uris: [], usages: [] };
const bytesOf = (pem: string): Uint8Array => pemBlocks(pem)[0]?.bytes ?? new Uint8Array();
const days = (count: number) => ({ from: new Date(Date.now() - 1_000), to: new Date(Date.now() + count * DAY_MS) });

describe("a certificate request", () => {
  test("tells the names that it asks for", () => {
    const jane = { commonName: "jane", organizations: ["devs", "ops"] };
    const names = { dnsNames: ["jane.example"], ips: ["10.0.0.7"], emails: ["j@example.org"], uris: [], usages: [] };
    expect(readRequest(JANES_REQUEST)?.asked).toEqual({ ...jane, ...names });
    expect(readRequest(KUBELETS_REQUEST)?.asked).toEqual({ ...NODE, ...NONE });
  });

  test("that is made here is read here, and its signature is right", () => {
    const { requestPem } = makeRequest(SERVING);
    expect(readRequest(requestPem)?.asked).toEqual({ ...NONE, ...SERVING });
    const request = parseRequest(requestPem);
    expect(request.kind === "request" && signatureFault(request)).toBeUndefined();
    expect(readRequest(makeRequest(NODE).requestPem)?.asked).toEqual({ ...NONE, ...NODE });
  });

  test("becomes a certificate for its key, its names and the usages of its signer", () => {
    const ca = makeCa({ days: 10 });
    const { requestPem, keyPem } = makeRequest(SERVING);
    const request = readRequest(requestPem);
    if (request === undefined) throw new Error("the request cannot be read");
    const certificate = new X509Certificate(signRequest(ca, request, { ...days(30), usages: ["digital signature", "server auth"] }));
    const authority = new X509Certificate(ca.certPem);
    expect(certificate.checkPrivateKey(createPrivateKey(keyPem))).toBe(true);
    expect(certificate.checkIssued(authority) && certificate.verify(authority.publicKey)).toBe(true);
    expect(certificate.subject).toBe("O=system:nodes\nCN=system:node:n1");
    expect(certificate.subjectAltName).toBe("DNS:n1, DNS:n1.example.org, IP Address:10.0.0.7, IP Address:FE80:0:0:0:0:0:1:2");
    expect(certificate.keyUsage).toEqual(["1.3.6.1.5.5.7.3.1"]);
    expect(certificate.validTo).toBe(authority.validTo);
    expect(() => signRequest(ca, request, { usages: [], from: new Date(Date.now() + 11 * DAY_MS), to: new Date() })).toThrow(RangeError);
  });

  needing(missingProgram("openssl")).test("of openssl tells its usages, and openssl verifies one of ours", () => {
    const extensions = [
      "keyUsage=critical,digitalSignature,keyEncipherment,decipherOnly",
      "extendedKeyUsage=clientAuth,1.2.3.4,serverAuth",
    ];
    const args = [
      "req",
      "-new",
      "-nodes",
      "-subj",
      "/CN=x",
      "-keyout",
      "/dev/null",
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:P-256",
    ];
    const pem = execFileSync("openssl", [...args, ...extensions.flatMap((e) => ["-addext", e])], { encoding: "utf8", stdio: "pipe" });
    const usages = ["digital signature", "key encipherment", "decipher only", "client auth", "server auth"];
    expect(readRequest(pem)?.asked.usages).toEqual(usages);
    const { requestPem } = makeRequest(SERVING);
    const text = execFileSync("openssl", ["req", "-noout", "-verify", "-text"], { input: requestPem, encoding: "utf8", stdio: "pipe" });
    expect(text).toMatch(/Subject: O ?= ?system:nodes, CN ?= ?system:node:n1[\s\S]*DNS:n1, DNS:n1.example.org, IP Address:10.0.0.7/);
  });

  test("whose subject has wide characters is not signed: its groups would be read otherwise later", () => {
    const der = Buffer.from(bytesOf(KUBELETS_REQUEST));
    // UTF8String becomes BMPString.
    der[der.indexOf("system:nodes") - 2] = 0x1e;
    const changed = writePem("CERTIFICATE REQUEST", der);
    expect(parseRequest(changed).kind).toBe("request");
    expect(readRequest(changed)).toBeUndefined();
  });

  const [masters, own] = [attribute(O, "system:masters"), implicit(7, Buffer.of(10, 0, 0, 7))];
  const read = (more: readonly Buffer[], names?: Buffer) => readRequest(rawRequest([...more, ...subjectOfNode("n1")], names).requestPem);
  test.each([
    ["a group whose type has a long length", [set(attribute(withLongLength(O), "system:masters"))], undefined],
    ["a group without a length", [set(withoutLength(masters))], undefined],
    ["a set without a length", [withoutLength(set(masters))], undefined],
    ["an address in pieces", [], sequence(own, explicit(7, octets(Buffer.of(10, 96, 0, 1))))],
    ["a DNS name in pieces", [], sequence(own, explicit(2, octets(Buffer.from("kubernetes"))))],
    ["a DNS name with a long tag", [], sequence(own, Buffer.of(0x9f, 2, 1, 0x61))],
    ["alternative names without a length", [], withoutLength(sequence(own))],
  ])("with %s is not signed: OpenSSL would read names that were not checked", (_what, more, names) =>
    expect(read(more, names)).toBeUndefined(),
  );

  test("tells whether it has names that are not listed", () => {
    const unit = attribute(oid("2.5.4.11"), "rack 1");
    expect(read([set(unit, masters)], sequence(own))?.asked).toEqual({
      ...NONE,
      ...NODE,
      organizations: ["system:masters", "system:nodes"],
      ips: ["10.0.0.7"],
    });
    expect(read([set(attribute(CN, "kubernetes"))])?.asked).toMatchObject({ ...NODE, hasOtherNames: true });
    expect(read([], sequence(own, implicit(8, Buffer.of(42))))?.asked.hasOtherNames).toBe(true);
  });
});

describe("the parser", () => {
  test("refuses other blocks", () => {
    const why = "PEM block type must be CERTIFICATE REQUEST";
    expect(parseRequest("-----BEGIN PUBLIC KEY-----\nMAA=\n-----END PUBLIC KEY-----\n")).toEqual({ kind: "wrong", why });
    expect(parseRequest("")).toEqual({ kind: "wrong", why });
  });

  test("answers whatever is cut off or changed, and so does the reader of names", async () => {
    const body = bytesOf(JANES_REQUEST);
    const block = (bytes: Uint8Array): string => writePem("CERTIFICATE REQUEST", bytes);
    await fc.assert(
      fc.property(fc.nat(body.length - 1), fc.integer({ min: 0, max: 255 }), (at, byte) => {
        const changed = Uint8Array.from(body);
        changed[at] = byte;
        const request = parseRequest(block(changed));
        expect(["request", "wrong"]).toContain(request.kind);
        if (request.kind === "request") expect(typeof requestedNames(request).commonName).toBe("string");
        expect(parseRequest(block(body.subarray(0, at))).kind).toBe("wrong");
      }),
    );
  });
});
