import { createPrivateKey, X509Certificate } from "node:crypto";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { HttpClient } from "../../../src/lib/http/index.ts";
import { newKeyPair } from "../../../src/lib/pki/authority.ts";
import { subjectOf, writeCertificate } from "../../../src/lib/pki/certificate.ts";
import { alternativeNames, basicConstraints, writeAlternativeNames } from "../../../src/lib/pki/extensions.ts";
import { type Issued, makeCa } from "../../../src/lib/pki/index.ts";
import { whole } from "./clients.ts";

const DAY_MS = 86_400_000;
const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    await new Promise((done) => server.close(done));
  }
});

/** A server whose certificate has its authority's name and does not identify the authority's key. */
async function serveAs({ signer, days = 1, host = "127.0.0.1" }: { signer: Issued; days?: number; host?: string }): Promise<number> {
  const { publicKey, privateKey } = newKeyPair();
  const name = subjectOf(new X509Certificate(signer.certPem));
  const from = new Date(Date.now() - 2 * DAY_MS);
  const cert = writeCertificate({
    ...{ subject: name, issuer: name, key: publicKey, signer: createPrivateKey(signer.keyPem) },
    validity: { from, to: new Date(Date.now() + days * DAY_MS) },
    extensions: [basicConstraints("none"), ...alternativeNames(writeAlternativeNames({ ips: [host] }), { critical: false })],
  });
  const key = privateKey.export({ type: "pkcs8", format: "pem" });
  const server = createServer({ key, cert }, (_, response) => response.end("hello"));
  servers.push(server);
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  return (server.address() as AddressInfo).port;
}
async function ask(port: number, ca: string, more = {}): Promise<string> {
  const target = { host: "127.0.0.1", port, tls: { ca, ...more } };
  const sent = await new HttpClient().send({ target, method: "GET", path: "/", headers: [] });
  if (sent.kind === "upgraded") throw new Error("upgraded");
  return (await whole(sent.response)).toString();
}

describe("a server whose certificate has its authority's name", () => {
  const authority = (days = 9): Issued => makeCa({ commonName: "webhook.shop.svc", days, notBefore: new Date(Date.now() - 3 * DAY_MS) });

  test("is trusted if the authority signed it", async () => {
    const [signer, other] = [authority(), authority()];
    expect(await ask(await serveAs({ signer }), other.certPem + signer.certPem)).toBe("hello");
  });

  test("is checked against an address that is given as its name", async () => {
    const signer = authority();
    const port = await serveAs({ signer, host: "192.0.2.1" });
    expect(await ask(port, signer.certPem, { servername: "192.0.2.1" })).toBe("hello");
    await expect(ask(port, signer.certPem, { servername: "192.0.2.2" })).rejects.toMatchObject({ code: "ERR_TLS_CERT_ALTNAME_INVALID" });
  });

  const refused = [
    { name: "another authority of that name signed it", code: "DEPTH_ZERO_SELF_SIGNED_CERT", served: {}, ca: authority() },
    { name: "it is for another host", code: "ERR_TLS_CERT_ALTNAME_INVALID", served: { host: "127.0.0.2" } },
    { name: "it expired", code: "CERT_HAS_EXPIRED", served: { days: -1 } },
    { name: "the authority expired", code: "DEPTH_ZERO_SELF_SIGNED_CERT", served: {}, signer: authority(2) },
  ];
  for (const { name, code, served, signer = authority(), ca = signer } of refused)
    test(`is refused if ${name}`, async () => {
      await expect(ask(await serveAs({ signer, ...served }), ca.certPem)).rejects.toMatchObject({ code });
    });
});
