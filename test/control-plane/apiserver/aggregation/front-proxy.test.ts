import { X509Certificate } from "node:crypto";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import { afterEach, expect, test } from "vitest";
import { temporaryFrontProxy } from "../../../../src/cluster/pki/index.ts";
import { type TrustData, trustData } from "../../../../src/control-plane/apiserver/aggregation/index.ts";
import { makeCa, selfSigned } from "../../../../src/lib/pki/index.ts";
import { type ApiObject, RESOURCES, resource, startCluster } from "../../../../src/testing/cluster/index.ts";
import { until } from "../../../kit/until.ts";

const API_SERVICES = resource("apiregistration.k8s.io", "v1", "apiservices", "APIService", false);
type ConfigMap = ApiObject & { readonly data: TrustData };
const ends: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;
const HEADERS = {
  "requestheader-username-headers": '["X-Remote-User"]',
  "requestheader-uid-headers": '["X-Remote-Uid"]',
  "requestheader-group-headers": '["X-Remote-Group"]',
  "requestheader-extra-headers-prefix": '["X-Remote-Extra-"]',
  "requestheader-allowed-names": '["front-proxy-client"]',
};

test("an aggregated server gets a certificate that it can tell from users', and the names of who asks", async () => {
  const cluster = await startCluster();
  ends.push(() => cluster.stop());
  const maps = cluster.client.resource<ConfigMap>(RESOURCES.configMaps, "kube-system");
  const { data } = await maps.get("extension-apiserver-authentication");
  expect(data).toMatchObject(HEADERS);
  const [users, proxies] = [data["client-ca-file"], data["requestheader-client-ca-file"]].map((pem) => new X509Certificate(pem ?? ""));

  const { certPem, keyPem } = selfSigned({ commonName: "tulips.default.svc", dnsNames: ["tulips.default.svc"], usages: ["server"] });
  const seen: { readonly subject: string; readonly by: string; readonly user: string; readonly groups: readonly string[] }[] = [];
  const server = createServer({ key: keyPem, cert: certPem, requestCert: true, rejectUnauthorized: false }, (request, response) => {
    const shown = new X509Certificate((request.socket as TLSSocket).getPeerCertificate().raw);
    const by = [
      shown.verify((users as X509Certificate).publicKey) && "users",
      shown.verify((proxies as X509Certificate).publicKey) && "proxies",
    ];
    const user = Buffer.from(request.headers["x-remote-user"]?.toString() ?? "", "latin1").toString();
    seen.push({ subject: shown.subject, by: by.filter(Boolean).join(), user, groups: request.headersDistinct["x-remote-group"] ?? [] });
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ kind: "APIResourceList", resources: [] }));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  ends.push(
    () =>
      new Promise((done) => {
        server.closeAllConnections();
        server.close(() => done());
      }),
  );
  const port = (server.address() as AddressInfo).port;
  await cluster.client
    .resource(RESOURCES.services, "default")
    .create({ metadata: { name: "tulips" }, spec: { type: "ExternalName", externalName: "localhost" } });
  const spec = { group: "tulips.dev", version: "v1", groupPriorityMinimum: 100, versionPriority: 100 };
  const service = { namespace: "default", name: "tulips", port };
  const caBundle = Buffer.from(certPem).toString("base64");
  await cluster.client.resource(API_SERVICES).create({ metadata: { name: "v1.tulips.dev" }, spec: { ...spec, service, caBundle } });

  const path = "/apis/tulips.dev/v1/tulips";
  const asker = cluster.as("jörg 世", ["system:masters", "gärtner"]);
  await until("requests go on", () => asker.json({ method: "GET", path }).then(() => true));
  expect(new Set(seen.map((s) => `${s.subject} by ${s.by}`))).toEqual(new Set(["CN=front-proxy-client by proxies"]));
  const groups = ["system:masters", "gärtner", "system:authenticated"].map((g) => Buffer.from(g).toString("latin1"));
  expect(seen).toContainEqual(expect.objectContaining({ user: "jörg 世", groups }));
  // A path that the authorizer and a server may read in two ways does not get there.
  const count = seen.length;
  for (const odd of ["/apis//tulips.dev/v1/tulips", "/apis/tulips.dev/v1//tulips", "/apis/tulips.dev/v1/a/../tulips"])
    await expect(asker.json({ method: "GET", path: odd })).rejects.toThrow("404 page not found");
  expect(seen.slice(count).filter((s) => s.user !== "system:kube-aggregator")).toEqual([]);
  // Nor does a name that headers cannot carry.
  await expect(cluster.as(" root", ["system:masters"]).json({ method: "GET", path })).rejects.toThrow("cannot be told in a header");

  // What somebody takes away comes back.
  await maps.delete("extension-apiserver-authentication");
  await until("the config map is there again", async () => (await maps.get("extension-apiserver-authentication")).data);
  await maps.patch("extension-apiserver-authentication", "merge", { data: { "requestheader-username-headers": null } });
  await until(
    "its keys are complete again",
    async () => "requestheader-username-headers" in (await maps.get("extension-apiserver-authentication")).data,
  );
});

test("what aggregated servers believe is completed, never taken from other apiservers", () => {
  const [now, day] = [Date.now(), 86_400_000];
  const [caPem, other, old] = [makeCa().certPem, makeCa().certPem, makeCa({ days: 1 }).certPem];
  const frontProxy = temporaryFrontProxy();
  const count = (data: TrustData, key: string) => (data[key]?.match(CERTIFICATE) ?? []).length;
  // A cluster of release 0.1.0.
  const first = trustData({ "client-ca-file": caPem }, { caPem, frontProxy }, now);
  expect(first).toEqual({ "client-ca-file": caPem, "requestheader-client-ca-file": frontProxy.ca, ...HEADERS });
  expect(trustData(first, { caPem, frontProxy }, now)).toEqual(first);
  // Another master with authorities of its own.
  const both = trustData(first, { caPem: other, frontProxy: temporaryFrontProxy() }, now);
  expect([count(both, "client-ca-file"), count(both, "requestheader-client-ca-file")]).toEqual([2, 2]);
  expect(trustData(both, { caPem, frontProxy }, now)).toEqual(both);
  // One that is over goes, and so does what is none; names that somebody added stay.
  const odd = {
    "client-ca-file": `${old}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`,
    "requestheader-allowed-names": '["x"]',
  };
  const later = trustData(odd, { caPem, frontProxy }, now + 2 * day);
  expect(later["client-ca-file"]).toBe(caPem);
  expect(later["requestheader-allowed-names"]).toBe('["x","front-proxy-client"]');
});
