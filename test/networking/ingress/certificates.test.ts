import { expect, test } from "vitest";
import type { InformerFactory } from "../../../src/kube/client/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { Certificates } from "../../../src/networking/ingress/certificates.ts";

test("a secret says what is wrong with it", async () => {
  const { certPem, keyPem } = selfSigned({ commonName: "a", usages: ["server"] });
  const other = selfSigned({ commonName: "b", usages: ["server"] });
  const secret = (cert: string, key: string) => ({ data: { "tls.crt": btoa(cert), "tls.key": btoa(key) } });
  const secrets = new Map<string, object>([
    ["ns/good", secret(certPem, keyPem)],
    ["ns/keyless", secret(certPem, "")],
    ["ns/empty", {}],
    ["ns/text", secret("certificate", "key")],
    ["ns/mixed", secret(certPem, other.keyPem)],
  ]);
  const informer = { addHandlers: () => {}, syncedOrStopped: async () => {}, lister: secrets };
  const certificates = new Certificates({ of: () => informer } as unknown as InformerFactory, () => {});
  expect(certificates.problem("ns/good")).toContain("there is no secret");
  await certificates.load();
  expect(certificates.certificate("ns/good")).toEqual({ cert: certPem, key: keyPem });
  expect(certificates.certificate("ns/good")).toBe(certificates.certificate("ns/good"));
  const problems = ["ns/good", "ns/keyless", "ns/empty", "ns/none", "ns/text", "ns/mixed"].map((key) => certificates.problem(key));
  expect(problems).toEqual([
    undefined,
    "the secret ns/keyless has no tls.key",
    "the secret ns/empty has no tls.crt",
    "there is no secret ns/none of the type kubernetes.io/tls",
    expect.stringContaining("the certificate of the secret ns/text cannot be used: "),
    expect.stringContaining("the certificate of the secret ns/mixed cannot be used: "),
  ]);
  expect(certificates.certificate("ns/mixed")).toBeUndefined();
});
