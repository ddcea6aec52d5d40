import { expect, test } from "vitest";
import { nodeDeclaredFeatureValidator } from "../../../../src/control-plane/apiserver/admission/plugins/node-features.ts";
import type { AdmissionRequest } from "../../../../src/control-plane/apiserver/admission/types.ts";
import { builtinRows, type ResourceRow } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { type JsonObject, OWN_NODE_FEATURES } from "../../../../src/kube/meta/index.ts";
import { TestReader, user } from "../reader.ts";

const podWith = (spec: JsonObject) => ({ apiVersion: "v1", kind: "Pod", metadata: { name: "p", namespace: "n" }, spec });
const resized = (nodeName: string, before: JsonObject, now: JsonObject): AdmissionRequest => ({
  operation: "UPDATE",
  row: builtinRows.find((r) => r.group === "" && r.resource === "pods") as ResourceRow,
  subresource: "resize",
  kind: { group: "", version: "v1", kind: "Pod" },
  namespace: "n",
  name: "p",
  object: podWith({ nodeName, ...now }),
  old: podWith({ nodeName, ...before }),
  options: undefined,
  dryRun: false,
  user: user("u"),
  nowMs: 0,
  warn: () => {},
});
const node = (name: string, status: JsonObject) => ({ apiVersion: "v1", kind: "Node", metadata: { name }, status });
const reader = new TestReader().put("nodes", node("old", {})).put("nodes", node("new", { declaredFeatures: [...OWN_NODE_FEATURES] }));
const plugin = nodeDeclaredFeatureValidator(reader);

const needs = (cpu: string): JsonObject => ({ resources: { requests: { cpu } } });
const cases: readonly (readonly [string, JsonObject, JsonObject, string])[] = [
  ["a pod as a whole", needs("1"), needs("2"), "InPlacePodLevelResourcesVerticalScaling"],
  [
    "its init container",
    { initContainers: [{ name: "i", ...needs("1") }] },
    { initContainers: [{ name: "i", ...needs("2") }] },
    "InPlacePodVerticalScalingInitContainers",
  ],
];
test.each(cases)("%s is resized on nodes that can do it", async (_name, before, now, feature) => {
  await expect(plugin.validate?.(resized("new", before, now))).resolves.toBeUndefined();
  await expect(plugin.validate?.(resized("old", before, now))).rejects.toThrow(
    `pods "p" is forbidden: pod update requires features ${feature} which are not available on node "old"`,
  );
});

test("containers and side cars are resized on every node", async () => {
  const spec = (cpu: string): JsonObject => ({
    containers: [{ name: "c", ...needs(cpu) }],
    initContainers: [{ name: "s", restartPolicy: "Always", ...needs(cpu) }],
  });
  await expect(plugin.validate?.(resized("old", spec("1"), spec("2")))).resolves.toBeUndefined();
});
