// test/beside/stale-writes.test.ts compares the responses with kube-apiserver's. This file has the checks that such a creation must pass.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RESOURCES, type Service } from "../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const RBAC_GROUP = "rbac.authorization.k8s.io";
const WRITERS = { status: ["services/status"], service: ["services"], both: ["services", "services/status"] };
let server: SecureApi;
let admin: RestClient;

/** Each user may write the status, and may create the resources in `WRITERS`. */
async function grant(name: string, resources: readonly string[]): Promise<void> {
  const rules = [
    { apiGroups: [""], resources: ["services/status"], verbs: ["update", "patch"] },
    { apiGroups: [""], resources, verbs: ["create"] },
    { apiGroups: [""], resources: ["services"], verbs: ["list"] },
  ];
  await admin.resource(RESOURCES.clusterRoles).create({ metadata: { name }, rules });
  const roleRef = { apiGroup: RBAC_GROUP, kind: "ClusterRole", name };
  await admin.resource(RESOURCES.clusterRoleBindings).create({ metadata: { name }, roleRef, subjects: [{ kind: "User", name }] });
  await until("the role is in force", () => server.as(name).resource(RESOURCES.services, "default").listAll());
}

beforeAll(async () => {
  server = await openSecureApi({ admission: { settings: { enabled: ["DenyServiceExternalIPs"], disabled: [] } } });
  admin = server.as("admin", ["system:masters"]);
  await Promise.all(Object.entries(WRITERS).map(([name, resources]) => grant(name, resources)));
});
afterAll(() => server.stop());

describe.each(["update", "apply"])("an %s of a missing Service's status", (verb) => {
  function send(user: keyof typeof WRITERS, name: string, spec: object = {}) {
    const services = server.as(user).resource(RESOURCES.services, "default");
    const service = { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { ports: [{ port: 80 }], ...spec } };
    if (verb === "update") return services.subresource<Service>("PUT", name, "status", service);
    return services.patch(name, "apply", service, { fieldManager: "test", subresource: "status" });
  }

  test("needs the rights to create both the status and the Service", async () => {
    await expect(send("status", "refused")).rejects.toThrow('cannot create resource "services"');
    await expect(send("service", "refused")).rejects.toThrow('cannot create resource "services/status"');
  });

  test("is admitted as a new Service", async () => {
    await expect(send("both", "refused", { externalIPs: ["192.0.2.7"] })).rejects.toThrow("external IPs");
  });

  test("reserves its address", async () => {
    const { clusterIP } = (await send("both", verb)).spec;
    await expect(send("both", "second", { clusterIP })).rejects.toThrow("already allocated");
  });
});
