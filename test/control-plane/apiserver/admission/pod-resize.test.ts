import { expect, test } from "vitest";
import { podResizeValidator } from "../../../../src/control-plane/apiserver/admission/plugins/pod-resize.ts";
import type { AdmissionRequest } from "../../../../src/control-plane/apiserver/admission/types.ts";
import { builtinRows, type ResourceRow } from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { JsonObject } from "../../../../src/kube/meta/index.ts";
import { TestReader, user } from "../reader.ts";

const resized = (requests: JsonObject, nodeName = "n1", generation = 2): AdmissionRequest => {
  const object = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "n", generation },
    spec: { nodeName, containers: [{ name: "c", resources: { requests } }] },
  };
  return {
    operation: "UPDATE",
    row: builtinRows.find((r) => r.group === "" && r.resource === "pods") as ResourceRow,
    subresource: "resize",
    kind: { group: "", version: "v1", kind: "Pod" },
    namespace: "n",
    name: "p",
    object,
    old: { ...object, metadata: { ...object.metadata, generation: 1 } },
    options: undefined,
    dryRun: false,
    user: user("u"),
    nowMs: 0,
    warn: () => {},
  };
};
const node = (name: string, system?: string, allocatable: JsonObject = { cpu: "2", memory: "1Gi" }) => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name, ...(system === undefined ? {} : { labels: { "kubernetes.io/os": system } }) },
  status: { allocatable },
});
const reader = new TestReader().put("nodes", node("n1"), node("linux", "linux"), node("win", "windows"), node("new", "linux", {}));
const plugin = podResizeValidator(reader);

test.each([
  ["all that its node has", resized({ cpu: "2", memory: "1Gi" })],
  ["anything while it has no node", resized({ cpu: "900" }, "")],
  ["all that a node with Linux has", resized({ cpu: "2" }, "linux")],
  ["nothing else: its spec is the same", resized({ cpu: "900" }, "n1", 1)],
])("a pod may be resized to %s", async (_name, request) => {
  await expect(plugin.validate?.(request)).resolves.toBeUndefined();
});

test.each([
  [{ cpu: "2001m" }, "cpu, requested: 2001, allocatable: 2000"],
  [{ memory: "2Gi" }, "memory, requested: 2147483648, allocatable: 1073741824"],
  [{ cpu: "4", memory: "2Gi" }, "cpu, requested: 4000, allocatable: 2000; memory, requested: 2147483648, allocatable: 1073741824"],
])("a resize to %j is refused, because the node never has it", async (requests, why) => {
  await expect(plugin.validate?.(resized(requests))).rejects.toThrow(
    `pods "p" is forbidden: node didn't have enough allocatable resources: ${why}`,
  );
});

test.each([
  ["gone", 'node "gone" not found', undefined],
  ["win", 'pod resize is only supported on linux nodes, node "win" is "windows"', [{ reason: "UnsupportedPlatform" }]],
  ["new", "node didn't have enough allocatable resources: cpu, requested: 1000, allocatable: 0", [{ reason: "NodeCapacity" }]],
])("a pod on the node %s is not resized: %s", async (name, why, causes) => {
  const refused = plugin.validate?.(resized({ cpu: "1" }, name));
  await expect(refused).rejects.toMatchObject({
    status: { message: `pods "p" is forbidden: ${why}`, ...(causes && { details: { causes } }) },
  });
});
