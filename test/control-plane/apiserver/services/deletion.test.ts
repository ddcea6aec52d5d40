import { afterAll, beforeAll, expect, test } from "vitest";
import type { Service } from "../../../../src/kube/api/index.ts";
import { type ApiObject, RESOURCES, type RestClient } from "../../../../src/testing/cluster/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

let api: SecureApi;
let admin: RestClient;
beforeAll(async () => {
  api = await openSecureApi();
  admin = api.as("admin", ["system:masters"]);
});
afterAll(() => api?.stop());

test("a service takes its endpoints along, since a new one of its name must not begin with them", async () => {
  const services = admin.resource<Service>(RESOURCES.services, "default");
  const endpoints = admin.resource<ApiObject>(RESOURCES.endpoints, "default");
  const names = async (): Promise<readonly string[]> => (await endpoints.list()).items.map(({ metadata }) => metadata.name);
  for (const name of ["a", "b"]) {
    await services.create({ metadata: { name }, spec: { ports: [{ port: 80 }] } } as unknown as Service);
    await endpoints.create({ metadata: { name } } as unknown as ApiObject);
  }
  await services.delete("a");
  expect(await names()).toEqual(["b", "kubernetes"]);
  // One without endpoints can be deleted too.
  await endpoints.delete("b");
  await services.delete("b");
  expect(await names()).toEqual(["kubernetes"]);
});
