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

test("deleting a Service leaves its Endpoints to the controller", async () => {
  const services = admin.resource<Service>(RESOURCES.services, "default");
  const endpoints = admin.resource<ApiObject>(RESOURCES.endpoints, "default");
  await services.create({ metadata: { name: "a" }, spec: { ports: [{ port: 80 }] } } as unknown as Service);
  await endpoints.create({ metadata: { name: "a" } } as unknown as ApiObject);
  await services.delete("a");
  expect((await endpoints.list()).items.map(({ metadata }) => metadata.name)).toEqual(["a", "kubernetes"]);
});
