// Tier change: it is too slow for the quick tier.
import type { IncomingHttpHeaders } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { afterEach, expect, test } from "vitest";
import { discover } from "../../../../src/control-plane/controllers/shared/discovery.ts";
import { selfSigned } from "../../../../src/lib/pki/index.ts";
import { type ApiObject, RESOURCES, resource, startCluster } from "../../../../src/testing/cluster/index.ts";
import { until } from "../../../kit/until.ts";
import { type Tls, upgrade } from "../../../kit/upgrades.ts";

const API_SERVICES = resource("apiregistration.k8s.io", "v1", "apiservices", "APIService", false);
type ApiService = ApiObject & {
  readonly status?: { readonly conditions?: readonly { readonly status: string; readonly reason: string }[] };
};
const ends: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

function tlsOf(kubeconfig: string): Tls {
  const plain = (name: string): string =>
    Buffer.from(new RegExp(`${name}: "?([\\w+/=]+)`).exec(kubeconfig)?.[1] ?? "", "base64").toString();
  return { ca: plain("certificate-authority-data"), cert: plain("client-certificate-data"), key: plain("client-key-data") };
}

const OF_ROSES = "apis/flowers.dev/v1";
const ROSE = { type: "object", description: "Smells." };
/** What it publishes of itself. */
const DOCUMENTS: Readonly<Record<string, object>> = {
  "/openapi/v3": { paths: { [OF_ROSES]: { serverRelativeURL: `/openapi/v3/${OF_ROSES}?hash=1` }, "apis/other.dev/v1": {} } },
  [`/openapi/v3/${OF_ROSES}?hash=1`]: { openapi: "3.0.0", components: { schemas: { Rose: ROSE } } },
  "/openapi/v2": {
    paths: { [`/${OF_ROSES}/roses`]: { get: {} }, "/version/": { get: { description: "its own" } } },
    definitions: { Rose: ROSE },
  },
};

/** A server of another group: it tells what it was asked. */
async function flowers(name: string) {
  const { certPem, keyPem } = selfSigned({ commonName: name, dnsNames: [name], usages: ["server"] });
  const seen: { url: string; method: string; headers: IncomingHttpHeaders; body: string }[] = [];
  const server = createServer({ key: keyPem, cert: certPem }, (request, response) => {
    let body = "";
    request.on("data", (piece: Buffer) => {
      body += piece.toString();
    });
    request.on("end", () => {
      const { url = "", method = "", headers } = request;
      seen.push({ url, method, headers, body });
      if (url.endsWith("/moved")) return void response.writeHead(302, { location: "/version" }).end();
      const published = DOCUMENTS[url];
      const list = { kind: "APIResourceList", resources: [{ name: "roses", namespaced: true, kind: "Rose", verbs: ["get", "list"] }] };
      response.writeHead(200, { "content-type": "application/json" });
      response.end(JSON.stringify(published ?? (url === "/apis/flowers.dev/v1" ? list : { kind: "RoseList", items: [] })));
    });
  });
  server.on("upgrade", ({ url = "", method = "", headers }, socket: Duplex) => {
    seen.push({ url, method, headers, body: "" });
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo/1\r\n\r\n");
    socket.pipe(socket).on("error", () => {});
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const stop = (): Promise<void> =>
    new Promise((done) => {
      server.closeAllConnections();
      server.close(() => done());
    });
  return { seen, stop, caBundle: Buffer.from(certPem).toString("base64"), port: (server.address() as AddressInfo).port };
}

test("requests of a group go on to its server, with who asks, while it is available", async () => {
  const cluster = await startCluster();
  ends.push(() => cluster.stop());
  const server = await flowers("flowers.default.svc");
  ends.push(() => server.stop().catch(() => {}));
  const spec = { type: "ExternalName", externalName: "localhost" };
  const service = { metadata: { name: "flowers" }, spec };
  await cluster.client.resource(RESOURCES.services, "default").create(service);
  const services = cluster.client.resource<ApiService>(API_SERVICES);
  const object = {
    metadata: { name: "v1.flowers.dev" },
    spec: {
      group: "flowers.dev",
      version: "v1",
      groupPriorityMinimum: 100,
      versionPriority: 100,
      service: { namespace: "default", name: "flowers", port: server.port },
      caBundle: server.caBundle,
    },
  };
  await services.create(object);
  const condition = async () => (await services.get("v1.flowers.dev")).status?.conditions?.[0];
  await until("the server is available", async () => (await condition())?.reason === "Passed");
  expect(server.seen[0]?.headers).toMatchObject({ "x-remote-user": "system:kube-aggregator", "x-remote-group": "system:masters" });

  const path = "/apis/flowers.dev/v1/namespaces/default/roses";
  await until("requests go on", () => cluster.client.json({ method: "GET", path, query: { limit: 5 } }).then(() => true));
  const asked = server.seen.find((s) => s.url.startsWith(path));
  expect(asked).toMatchObject({
    url: `${path}?limit=5`,
    headers: { "x-remote-user": "kubernetes-admin", "x-remote-group": "system:masters, system:authenticated" },
  });
  // A server that did not answer a check in time is called unavailable until the next one.
  await until("bodies go on too", () => cluster.client.json({ method: "POST", path, body: { kind: "Rose" } }).then(() => true));
  expect(server.seen.find((s) => s.method === "POST")).toMatchObject({ body: '{"kind":"Rose"}' });

  await expect(cluster.client.json({ method: "GET", path: `${path}/moved` })).rejects.toThrow("attempted to redirect");

  const read = <T>(path: string, query = {}): Promise<T> => cluster.client.json({ method: "GET", path, query }) as Promise<T>;
  const { paths } = await read<{ paths: Record<string, { serverRelativeURL: string }> }>("/openapi/v3");
  expect(paths[OF_ROSES]).toEqual({ serverRelativeURL: `/openapi/v3/${OF_ROSES}?hash=1` });
  expect(paths["apis/other.dev/v1"]).toBeUndefined();
  expect(await read(`/openapi/v3/${OF_ROSES}`, { hash: "1" })).toMatchObject({ components: { schemas: { Rose: ROSE } } });
  const whole = await read<{ paths: Record<string, object>; definitions: Record<string, object> }>("/openapi/v2");
  expect(whole.paths[`/${OF_ROSES}/roses`]).toEqual({ get: {} });
  expect(whole.paths["/version/"]).toMatchObject({ get: { description: "get the version information for this server" } });
  expect([whole.definitions["Rose"], whole.definitions["io.k8s.api.core.v1.Pod"]]).toEqual([ROSE, expect.anything()]);

  const { server: url, kubeconfig } = await cluster.https();
  const answer = await upgrade(`${url}${path}/red/echo`, tlsOf(kubeconfig), {
    upgrade: "echo/1",
    "sec-websocket-protocol": "base64url.bearer.authorization.k8s.io.c2VjcmV0, talk",
  });
  if (answer.kind !== "upgraded") throw new Error("not upgraded");
  answer.socket.write("hello");
  expect(String(await new Promise((resolve) => answer.socket.once("data", resolve)))).toBe("hello");
  answer.socket.destroy();
  // The aggregator's own requests, such as those for OpenAPI, may come at any time.
  expect(server.seen.findLast((request) => request.url === `${path}/red/echo`)).toMatchObject({
    headers: { "x-remote-user": "kubernetes-admin", "sec-websocket-protocol": "talk" },
  });

  // Who may not is refused here.
  await expect(cluster.as("eve").json({ method: "GET", path })).rejects.toThrow(
    'roses.flowers.dev is forbidden: User "eve" cannot list resource "roses" in API group "flowers.dev" in the namespace "default"',
  );
  const roses = await until("it is discovered", async () =>
    (await discover(cluster.client)).resources.find((r) => r.group === "flowers.dev"),
  );
  expect(roses).toMatchObject({ resource: "roses", kind: "Rose", namespaced: true });

  await server.stop();
  await services.patch("v1.flowers.dev", "merge", { metadata: { annotations: { look: "now" } } });
  await until("its end is seen", async () => (await condition())?.reason === "FailedDiscoveryCheck");
  await until("requests are refused", () =>
    cluster.client.json({ method: "GET", path }).then(
      () => false,
      (error: Error) => error.message.includes("service unavailable"),
    ),
  );
  await until("discovery says so", async () => {
    expect((await discover(cluster.client)).failures).toEqual(["flowers.dev/v1"]);
    return true;
  });
  await services.delete("v1.flowers.dev");
  await until("nobody knows the group any more", () =>
    cluster.client.json({ method: "GET", path }).then(
      () => false,
      (error: Error) => error.message.includes("404 page not found"),
    ),
  );
});
