import { expect, test } from "vitest";
import { oncePerSpec } from "../../../../src/control-plane/apiserver/validation/pods/once.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";

const pod = (spec: JsonObject, annotations?: Record<string, string>): KubeObject => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "p", ...(annotations ? { annotations } : {}) },
  spec,
});
const shared = (spec: JsonObject): JsonObject => Object.freeze(spec);
const cases = [
  { name: "a good one that pods share: once", spec: shared({}), looks: 1 },
  { name: "a bad one: of each pod", spec: shared({ bad: true }), looks: 3 },
  { name: "one that may yet change: each time", spec: {}, looks: 3 },
  { name: "one whose pod has annotations: each time", spec: shared({}), annotations: { a: "b" }, looks: 3 },
  { name: "one with volumes: each time", spec: shared({ volumes: [] }), looks: 3 },
];
for (const { name, spec, annotations, looks } of cases)
  test(`a pod's spec is looked at: ${name}`, () => {
    let count = 0;
    const find = oncePerSpec((p) => {
      count++;
      return (p["spec"] as JsonObject)["bad"] ? ["bad"] : [];
    });
    for (let i = 0; i < 3; i++) expect(find(pod(spec, annotations))).toEqual(spec["bad"] ? ["bad"] : []);
    expect(count).toBe(looks);
  });
