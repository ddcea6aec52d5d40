import { describe, expect, test } from "vitest";
import { isDue, resourcesOf } from "../../../src/control-plane/controllers/validatingadmissionpolicystatus/plan.ts";
import type { ValidatingAdmissionPolicy } from "../../../src/kube/api/index.ts";

const policy = (resourceRules: readonly object[], status?: object): ValidatingAdmissionPolicy =>
  ({
    metadata: { name: "p", generation: 2 },
    spec: { matchConstraints: { resourceRules } },
    status,
  }) as unknown as ValidatingAdmissionPolicy;

describe("the status of validating admission policies", () => {
  test("is written once for each generation", () => {
    expect(isDue(policy([]))).toBe(true);
    expect(isDue(policy([], { observedGeneration: 1 }))).toBe(true);
    expect(isDue(policy([], { observedGeneration: 2 }))).toBe(false);
  });
  test("is about the resources that rules name, and about nothing where there is a star", () => {
    const named = { apiGroups: ["apps", ""], apiVersions: ["v1"], resources: ["pods/status", "pods", "*"] };
    expect(resourcesOf(policy([named]))).toEqual([
      { group: "", version: "v1", resource: "pods" },
      { group: "apps", version: "v1", resource: "pods" },
    ]);
    expect(resourcesOf(policy([{ ...named, apiGroups: ["*"] }]))).toEqual([]);
    expect(resourcesOf(policy([{ ...named, apiVersions: ["v1", "*"] }]))).toEqual([]);
  });
});
