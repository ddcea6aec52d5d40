import { describe, expect, test } from "vitest";
import { reconcile } from "../../../../src/control-plane/apiserver/bootstrap/rights.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { openInMemory } from "../../../../src/master/memory/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const AUTO = "rbac.authorization.kubernetes.io/autoupdate";
const object = (fields: object, annotations: Readonly<Record<string, string>> = { [AUTO]: "true" }): KubeObject => ({
  ...{ apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole", metadata: { name: "r", annotations } },
  ...fields,
});
const pods = { apiGroups: [""], resources: ["pods", "pods/log"], verbs: ["get", "list"] };

describe("a role", () => {
  const cases = [
    { name: "with its rules is right", has: [pods], lacks: [] },
    { name: "whose rules are in others is right", has: [{ apiGroups: ["*"], resources: ["*"], verbs: ["get", "list"] }], lacks: [] },
    { name: "with a rule for a subresource of all kinds is right", has: [{ ...pods, resources: ["pods", "*/log"] }], lacks: [] },
    {
      name: "without a verb gets it for each resource",
      has: [{ ...pods, verbs: ["get"] }],
      lacks: [
        { apiGroups: [""], resources: ["pods"], verbs: ["list"] },
        { apiGroups: [""], resources: ["pods/log"], verbs: ["list"] },
      ],
    },
    {
      name: "with a rule for names alone lacks the others",
      has: [
        { ...pods, resourceNames: ["a"] },
        { ...pods, resources: ["pods/log"] },
      ],
      lacks: 2,
    },
  ] as const;
  test.each(cases)("$name", ({ has, lacks }) => {
    const result = reconcile(object({ rules: has }), object({ rules: [pods] }));
    if (lacks !== 2 && lacks.length === 0) return expect(result).toEqual({ kind: "right" });
    const rules = result.kind === "update" ? (result.object["rules"] as readonly object[]) : [];
    expect(rules.slice(0, has.length)).toEqual(has);
    if (lacks === 2) expect(rules).toHaveLength(has.length + 2);
    else expect(rules.slice(has.length)).toEqual(lacks);
  });
  test("that an administrator keeps is left alone", () => {
    expect(reconcile(object({ rules: [] }, { [AUTO]: "false" }), object({ rules: [pods] }))).toEqual({ kind: "right" });
  });
  test("that collects its rules keeps them", () => {
    const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { a: "b" } }] };
    expect(reconcile(object({ aggregationRule, rules: [pods] }), object({ aggregationRule, rules: null }))).toEqual({ kind: "right" });
  });
});

test("a binding gets missing subjects, and is replaced where it refers to another role", () => {
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "r" };
  const [mine, ours] = ["mine", "ours"].map((name) => ({ apiGroup: "rbac.authorization.k8s.io", kind: "User", name }));
  const expected = object({ roleRef, subjects: [ours] });
  expect(reconcile(object({ roleRef, subjects: [mine] }), expected)).toMatchObject({ kind: "update", object: { subjects: [mine, ours] } });
  expect(reconcile(object({ roleRef: { ...roleRef, name: "x" }, subjects: [ours] }), expected)).toEqual({ kind: "replace" });
});

test("roles and bindings are put right at a start, and right ones are not written", async () => {
  const store = await openInMemory();
  const path = "/apis/rbac.authorization.k8s.io/v1";
  const start = async () => {
    const api = await openSecureApi({ etcd: store.api });
    const client = api.as("admin", ["system:masters"]);
    const read = (of: string) => client.json<KubeObject>({ method: "GET", path: `${path}/${of}` });
    const versions = async () => {
      const list = await client.json<{ readonly items: readonly KubeObject[] }>({ method: "GET", path: `${path}/clusterroles` });
      return list.items
        .map(({ metadata }) => `${metadata.name} ${metadata.resourceVersion}`)
        .filter((text) => !text.startsWith("system:node-proxier "));
    };
    return { api, client, read, versions };
  };
  const [role, binding] = ["clusterroles/system:node-proxier", "clusterrolebindings/system:basic-user"];
  const first = await start();
  const { rules } = await first.read(role);
  await first.client.json({ method: "PUT", path: `${path}/${role}`, body: { ...(await first.read(role)), rules: [] } });
  const { roleRef, ...bound } = await first.read(binding);
  await first.client.json({ method: "DELETE", path: `${path}/${binding}` });
  const other = { ...bound, metadata: { name: "system:basic-user" }, roleRef: { ...(roleRef as object), name: "view" } };
  await first.client.json({ method: "POST", path: `${path}/clusterrolebindings`, body: other });
  const before = await first.versions();
  await first.api.stop();

  const second = await start();
  await until("the binding is replaced", async () => {
    const found = await second.read(binding).catch(() => undefined);
    return JSON.stringify(found?.["roleRef"]) === JSON.stringify(roleRef);
  });
  const restored = (await until("the role has rules", async () => {
    const found = await second.read(role);
    return found["rules"] !== undefined && found["rules"] !== null && found;
  })) as KubeObject;
  expect((restored["rules"] as readonly object[]).length).toBeGreaterThanOrEqual((rules as readonly object[]).length);
  expect(await second.versions()).toEqual(before);
  await second.api.stop();
  await store.stop();
});
