import { afterAll, beforeAll, expect, test } from "vitest";
import { addressFor } from "../../../src/control-plane/cloud/hollow/addresses.ts";
import { startHollowAddresses } from "../../../src/control-plane/cloud/hollow/index.ts";
import { type Ingress, RESOURCES, type Service } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

/** While nothing carries traffic, load balancers and Ingresses have addresses that lead nowhere. */

let at: SecureApi;
let client: RestClient;
let addresses: { stop(): Promise<void> };
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
  addresses = startHollowAddresses({ client, clock: createNodeClock(), random: seededRandom(1), log: SILENT });
});
afterAll(async () => {
  await addresses.stop();
  await at.stop();
});

const services = () => client.resource<Service>(RESOURCES.services, "default");
const addressOf = async (name: string): Promise<string> => {
  const { status } = await services().get(name);
  return (status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip).join();
};
const create = (name: string, more: object = {}) =>
  services().create({ metadata: { name }, spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...more } } as never);

test("addresses are those for documentation, and an object keeps its own", () => {
  const all = Array.from({ length: 500 }, (_, i) => addressFor(`uid-${i}-${i * 7}`));
  for (const one of all) expect(one).toMatch(/^(192\.0\.2|198\.51\.100|203\.0\.113)\.([1-9]\d{0,2})$/);
  expect(new Set(all).size).toBeGreaterThan(250);
  expect(addressFor("one")).toBe(addressFor("one"));
});

test("a load balancer gets an address, or the one that it asks for; others get none", async () => {
  await create("web");
  await create("chosen", { loadBalancerIP: "192.168.7.7" });
  await create("classed", { loadBalancerClass: "example.com/other" });
  await create("inner", { type: "ClusterIP" });
  await until("web has one", async () => (await addressOf("web")) !== "");
  await until("the chosen one is given", async () => (await addressOf("chosen")) === "192.168.7.7");
  expect(await addressOf("classed")).toBe("");
  expect(await addressOf("inner")).toBe("");
  await services().patch("web", "merge", { spec: { type: "ClusterIP" } });
  await until("it gives it back with its type", async () => (await addressOf("web")) === "");
});

test("an address that somebody else gave stays", async () => {
  await create("foreign", { loadBalancerClass: "example.com/other" });
  await services().patch("foreign", "merge", { status: { loadBalancer: { ingress: [{ ip: "10.1.1.1" }] } } }, { subresource: "status" });
  await create("after");
  await until("a later one has one", async () => (await addressOf("after")) !== "");
  expect(await addressOf("foreign")).toBe("10.1.1.1");
});

test("an Ingress gets one when its class is there, and all give theirs back to a node that runs containers", async () => {
  const ingresses = client.resource<Ingress>(RESOURCES.ingresses, "default");
  const spec = { ingressClassName: "nginx", defaultBackend: { service: { name: "web", port: { number: 80 } } } };
  await ingresses.create({ metadata: { name: "site" }, spec } as never);
  const hasOne = async () => ((await ingresses.get("site")).status?.loadBalancer?.ingress ?? []).length === 1;
  expect(await hasOne()).toBe(false);
  const controller = { controller: "k8s.io/ingress-nginx" };
  await client.resource(RESOURCES.ingressClasses).create({ metadata: { name: "nginx" }, spec: controller } as never);
  await until("it has one", hasOne);
  const status = { nodeInfo: { containerRuntimeVersion: "containerd://2.1.0" } };
  await client.resource(RESOURCES.nodes).create({ metadata: { name: "real" }, status } as never);
  await until("it has none", async () => !(await hasOne()));
  await until("nor has the service", async () => (await addressOf("after")) === "");
});
