// Addresses of both families through the whole API, as with two ranges in kube-apiserver's --service-cluster-ip-range.
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Service, ServiceCIDR } from "../../../../src/kube/api/index.ts";
import { type ApiObject, RESOURCES, type RestClient } from "../../../../src/testing/cluster/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

let api: SecureApi;
let admin: RestClient;
beforeAll(async () => {
  api = await openSecureApi({ dualStack: true });
  admin = api.as("admin", ["system:masters"]);
});
afterAll(() => api?.stop());

const services = () => admin.resource<Service>(RESOURCES.services, "default");
const taken = async (): Promise<readonly string[]> =>
  (await admin.resource<ApiObject>(RESOURCES.ipAddresses).list()).items.map(({ metadata }) => metadata.name);
const create = (name: string, spec: object) =>
  services().create({ metadata: { name }, spec: { ports: [{ port: 80 }], ...spec } } as unknown as Service);

test("the cluster has a range of each family, and its own service the first", async () => {
  const ranges = await admin.resource<ServiceCIDR>(RESOURCES.serviceCidrs).get("kubernetes");
  expect(ranges.spec?.cidrs).toEqual(["10.96.0.0/16", "fd00:10:96::/112"]);
  expect((await services().get("kubernetes")).spec.clusterIPs).toEqual(["10.96.0.1"]);
});

test("a service gets an address of each family that it has, and gives back what it no longer needs", async () => {
  const { spec } = await create("both", { ipFamilyPolicy: "RequireDualStack" });
  expect(spec.clusterIPs).toEqual([expect.stringMatching(/^10\.96\./), expect.stringMatching(/^fd00:10:96::/)]);
  expect(spec.clusterIP).toBe(spec.clusterIPs?.[0]);
  expect(await taken()).toEqual(expect.arrayContaining([...(spec.clusterIPs ?? [])]));
  const single = await services().patch("both", "merge", { spec: { ipFamilyPolicy: "SingleStack" } });
  expect(single.spec).toMatchObject({ clusterIPs: [spec.clusterIP], ipFamilies: ["IPv4"] });
  expect(await taken()).not.toContain(spec.clusterIPs?.[1]);
  const again = await services().patch("both", "merge", { spec: { ipFamilyPolicy: "PreferDualStack" } });
  expect(again.spec.clusterIPs).toHaveLength(2);
  await services().delete("both");
  expect((await taken()).filter((ip) => again.spec.clusterIPs?.includes(ip))).toEqual([]);
});

test("an address is one, however it is written", async () => {
  await create("six", { clusterIP: "fd00:10:96::a" });
  await expect(create("again", { clusterIP: "fd00:10:96:0:0:0:0:a" })).rejects.toThrow("provided IP is already allocated");
});
