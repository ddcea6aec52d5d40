import assert from "node:assert/strict";
import type { JsonObject } from "../../../src/kube/meta/index.ts";
import { TestApi } from "../../kit/api.ts";
import { until } from "../../kit/until.ts";
import { serveWebhook } from "../../kit/webhook.ts";
import type { NameServer } from "./name-server.ts";
import { helperPids, pidsOf } from "./processes.ts";

/** A master's own thread pool runs four lookups at a time. */
const SILENT_NAMES = Array.from({ length: 8 }, (_, i) => `silent${i}.test`);
const CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";

const webhookFor = (resource: string, name: string, settings: JsonObject): JsonObject => ({
  name: `hook.${name}`,
  rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] }],
  sideEffects: "None",
  admissionReviewVersions: ["v1"],
  ...settings,
});

export async function webhooks(server: NameServer): Promise<void> {
  process.env["TMPDIR"] = process.cwd();
  const healthy = await serveWebhook(
    ({ body }) => ({ ...body, response: { uid: (body["request"] as JsonObject)["uid"] ?? "", allowed: true } }),
    ["in-hosts.test"],
  );
  const api = await TestApi.start(1);
  assert.deepEqual(helperPids(), []);
  const clientConfig = { url: `https://in-hosts.test:${healthy.port}`, caBundle: healthy.caBundle };
  const optional = SILENT_NAMES.map((name) =>
    webhookFor("secrets", name, { clientConfig: { url: `https://${name}` }, failurePolicy: "Ignore", timeoutSeconds: 1 }),
  );
  const required = webhookFor("configmaps", "in-hosts.test", { clientConfig, timeoutSeconds: 30 });
  const created = await api.request("POST", CONFIGURATIONS, { metadata: { name: "hooks" }, webhooks: [...optional, required] });
  assert.equal(created.code, 201, created.text);

  const create = (resource: string) => api.request("POST", `/api/v1/namespaces/default/${resource}`, { metadata: { generateName: "a-" } });
  await until("all silent names are being looked up", async () => {
    await create("secrets");
    return SILENT_NAMES.every((name) => server.queries.includes(name));
  });
  const admitted = await create("configmaps");
  assert.equal(admitted.code, 201, admitted.text);
  assert.notEqual(healthy.asked.length, 0);

  const [master] = pidsOf("master-process");
  assert.ok(master !== undefined);
  process.kill(master, "SIGTERM");
  await until("the master and its helper have ended", () => !pidsOf("master-process").includes(master) && helperPids().length === 0);
}
