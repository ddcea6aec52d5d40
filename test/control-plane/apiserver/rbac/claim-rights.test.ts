import { expect, test } from "vitest";
import type { AdmissionRequest } from "../../../../src/control-plane/apiserver/admission/types.ts";
import type { Attributes } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { claimRights } from "../../../../src/control-plane/apiserver/rbac/index.ts";
import type { User } from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { StatusError } from "../../../../src/kube/meta/index.ts";
import { user } from "../reader.ts";

// Kubernetes 1.36: pkg/registry/resource/utils.go.
const nodeSelector = { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] }] };
const ALLOCATED = { allocation: { devices: { results: [] }, nodeSelector } };
const device = (driver: string, more = {}) => ({ driver, pool: "p", device: "d", ...more });
const agent = (node: string): User => ({
  ...user("system:serviceaccount:gpu:agent"),
  extra: new Map([["authentication.kubernetes.io/node-name", [node]]]),
});
const BINDING = "patch resourceclaims/binding :";
const driver = (way: string, name: string): string => `${way}-node:patch resourceclaims/driver shop:${name}`;

test.each<readonly [string, User, object, object, readonly string[], readonly string[]]>([
  ["nothing", user("ann"), ALLOCATED, ALLOCATED, [], []],
  ["an allocation", user("ann"), {}, ALLOCATED, [], ["status.allocation"]],
  ["an allocation, as a scheduler", user("ann"), {}, ALLOCATED, [BINDING], []],
  ["who has reserved it", user("ann"), ALLOCATED, { ...ALLOCATED, reservedFor: [{ name: "p" }] }, [], ["status.allocation"]],
  ["a driver's device", user("ann"), ALLOCATED, { ...ALLOCATED, devices: [device("a")] }, [], ["status.devices"]],
  ["a driver's device anywhere", user("ann"), ALLOCATED, { ...ALLOCATED, devices: [device("a")] }, [driver("arbitrary", "a")], []],
  ["another driver's", user("ann"), ALLOCATED, { ...ALLOCATED, devices: [device("b")] }, [driver("arbitrary", "a")], ["status.devices"]],
  ["a device on its node", agent("n1"), ALLOCATED, { ...ALLOCATED, devices: [device("a")] }, [driver("associated", "a")], []],
  ["a device elsewhere", agent("n2"), ALLOCATED, { ...ALLOCATED, devices: [device("a")] }, [driver("associated", "a")], ["status.devices"]],
  ["a removed device", user("ann"), { ...ALLOCATED, devices: [device("a")] }, ALLOCATED, [], ["status.devices"]],
  [
    "a changed one",
    user("ann"),
    { ...ALLOCATED, devices: [device("a")] },
    { ...ALLOCATED, devices: [device("a", { data: {} })] },
    [],
    ["status.devices"],
  ],
  ["devices of no allocation", user("ann"), {}, { devices: [device("a")] }, [], []],
])("changing %s", async (_, who, before, now, may, fields) => {
  const authorizer = {
    authorize: (a: Attributes) => ({
      kind: may.includes(`${a.verb} ${a.resource}/${a.subresource} ${a.namespace}:${a.name}`) ? ("allow" as const) : ("none" as const),
      reason: "",
    }),
    rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false, evaluationError: "" }),
  };
  const claim = (status: object) => ({ kind: "ResourceClaim", metadata: { name: "c", namespace: "shop" }, status });
  const request = { user: who, name: "c", namespace: "shop", object: claim(now), old: claim(before), verb: "patch" };
  let found: readonly (string | undefined)[] = [];
  try {
    await claimRights([authorizer]).validate?.(request as unknown as AdmissionRequest);
  } catch (error) {
    const { code, details } = (error as StatusError).status;
    expect(code).toBe(422);
    found = (details?.causes ?? []).map(({ field }) => field);
  }
  expect(found).toEqual(fields);
});
