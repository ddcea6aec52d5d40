import { expect, test } from "vitest";
import { resourceQuota } from "../../../../src/control-plane/apiserver/admission/plugins/resource-quota.ts";
import type { AdmissionRequest } from "../../../../src/control-plane/apiserver/admission/types.ts";
import { builtinRows, type ResourceRow } from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { TestReader, user } from "../reader.ts";

const quota = (name: string, hard: JsonObject, used: JsonObject): KubeObject => ({
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: { name, namespace: "n" },
  spec: { hard },
  status: { hard, used },
});
const pod: KubeObject = { apiVersion: "v1", kind: "Pod", metadata: { name: "p", namespace: "n" }, spec: { containers: [{ name: "c" }] } };
const request: AdmissionRequest = {
  operation: "CREATE",
  row: builtinRows.find((r) => r.group === "" && r.resource === "pods") as ResourceRow,
  subresource: "",
  kind: { group: "", version: "v1", kind: "Pod" },
  namespace: "n",
  name: "p",
  object: pod,
  old: undefined,
  options: undefined,
  dryRun: false,
  user: user("u"),
  nowMs: 0,
  warn: () => {},
};

test.each([
  ["has no room", quota("b", { pods: "1" }, { pods: "1" }), "exceeded quota: b"],
  ["wants to know more", quota("b", { "requests.cpu": "1" }, { "requests.cpu": "0" }), "failed quota: b: must specify requests.cpu for: c"],
])("a pod costs nothing anywhere when one quota %s", async (_name, second, why) => {
  const charged: string[] = [];
  const reader = new TestReader().put("resourcequotas", quota("a", { pods: "2" }, { pods: "0" }), second);
  const plugin = resourceQuota(reader, async (_namespace, name) => void charged.push(name));
  await expect(plugin.validate?.(request)).rejects.toThrow(why);
  expect(charged).toEqual([]);
});

test("a pod that gets a deadline needs room in the quota for such pods; other updates cost nothing", async () => {
  const charged: string[] = [];
  const full = quota("ending", { pods: "1" }, { pods: "1" });
  const reader = new TestReader().put("resourcequotas", { ...full, spec: { hard: { pods: "1" }, scopes: ["Terminating"] } });
  const plugin = resourceQuota(reader, async (_namespace, name) => void charged.push(name));
  const ending = { ...pod, spec: { ...(pod["spec"] as JsonObject), activeDeadlineSeconds: 5 } };
  const update = (old: KubeObject, object: KubeObject) => plugin.validate?.({ ...request, operation: "UPDATE", old, object });
  await expect(update(pod, ending)).rejects.toThrow("exceeded quota: ending");
  await update(ending, ending);
  await update(ending, pod);
  expect(charged).toEqual([]);
});

test.each([
  ["events", false],
  ["resourcequotas", true],
  ["configmaps", true],
])("quotas count %s: %s", (resource, isCounted) => {
  const plugin = resourceQuota(new TestReader(), async () => {});
  const row = builtinRows.find((r) => r.group === "" && r.resource === resource) as ResourceRow;
  expect(plugin.concerns?.({ row, subresource: "", operation: "CREATE" })).toBe(isCounted);
});
