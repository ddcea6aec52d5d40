import { once } from "node:events";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { delimiter } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { machineTrust } from "../../../src/lib/host/trust/index.ts";
import { type ClientTls, HttpClient } from "../../../src/lib/http/index.ts";
import { TestCa } from "../../kit/certificates.ts";

const [company, other] = [new TestCa("company"), new TestCa("other")];
const { certPem: cert, keyPem: key } = company.issue("server");
const server = createServer({ cert, key }, (_, response) => response.end("hello"));
beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => {
  server.close();
  for (const ca of [company, other]) ca.remove();
});
const ask = (variables: Readonly<Record<string, string>>) => send({ secureContext: machineTrust(variables) });
const send = (tls: ClientTls) => {
  const target = { host: "127.0.0.1", port: (server.address() as AddressInfo).port, tls };
  return new HttpClient().send({ target, method: "GET", path: "/", headers: [] }).then(({ response }) => response.resume().statusCode);
};

test("a company's server is trusted as the machine trusts it", async () => {
  await expect(ask({ SSL_CERT_FILE: other.caFile })).rejects.toThrow("unable to get local issuer certificate");
  expect(await ask({ SSL_CERT_FILE: company.caFile })).toBe(200);
  expect(await ask({ SSL_CERT_FILE: other.caFile, NODE_EXTRA_CA_CERTS: company.caFile })).toBe(200);
  expect(await ask({ SSL_CERT_DIR: [other.directory, company.directory].join(delimiter) })).toBe(200);
});
test("a client without a CA trusts the machine's, and a client with a CA trusts only that", async () => {
  vi.stubEnv("SSL_CERT_FILE", company.caFile);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await send({})).toBe(200);
  expect(await send({ cert, key })).toBe(200);
  await expect(send({ ca: other.ca.certPem })).rejects.toThrow("certificate");
});
test("an authority that is added later counts from then on", async () => {
  const file = other.write("bundle.pem", other.ca.certPem);
  await expect(ask({ SSL_CERT_FILE: file })).rejects.toThrow("unable to get local issuer certificate");
  other.write("bundle.pem", `${other.ca.certPem}${company.ca.certPem}`);
  expect(await ask({ SSL_CERT_FILE: file })).toBe(200);
});
