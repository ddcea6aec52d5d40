// Tier change: it is too slow for the quick tier.
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { JsonObject } from "../../../../../src/kube/meta/index.ts";
import { Guarded, MAPS, requestOf, rule } from "./kit.ts";

let api: Guarded;
beforeAll(async () => {
  api = await Guarded.open();
});
afterEach(() => api.clear());
afterAll(() => api.stop());

describe("a webhook is sent", () => {
  test("an AdmissionReview with all that Kubernetes says", async () => {
    const webhook = await api.webhook();
    await api.guard("validating", webhook);
    const created = await api.done("POST", `${MAPS}?fieldManager=me`, { metadata: { name: "a" }, data: { x: "1" } });
    const { body } = webhook.asked[0] ?? {};
    expect(Object.keys(body ?? {})).toEqual(["kind", "apiVersion", "request"]);
    expect(body).toMatchObject({ kind: "AdmissionReview", apiVersion: "admission.k8s.io/v1" });
    const { resourceVersion: _, ...metadata } = created["metadata"] as JsonObject;
    expect(requestOf(webhook.asked[0])).toEqual({
      uid: expect.stringMatching(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/),
      kind: { group: "", version: "v1", kind: "ConfigMap" },
      resource: { group: "", version: "v1", resource: "configmaps" },
      requestKind: { group: "", version: "v1", kind: "ConfigMap" },
      requestResource: { group: "", version: "v1", resource: "configmaps" },
      name: "a",
      namespace: "default",
      operation: "CREATE",
      userInfo: { username: "ann", uid: "7", groups: ["system:masters", "system:authenticated"], extra: { team: ["a", "b"] } },
      object: { kind: "ConfigMap", apiVersion: "v1", metadata, data: { x: "1" } },
      oldObject: null,
      dryRun: false,
      options: { kind: "CreateOptions", apiVersion: "meta.k8s.io/v1", fieldManager: "me" },
    });
  });

  test("both objects of an update, and the old one of a deletion", async () => {
    const [validating, mutating] = [await api.webhook(), await api.webhook()];
    await api.done("POST", MAPS, { metadata: { name: "a" }, data: { x: "1" } });
    await api.guard("validating", validating);
    await api.guard("mutating", mutating);
    await api.done("PATCH", `${MAPS}/a`, { data: { x: "2" } });
    await api.done("DELETE", `${MAPS}/a`, { gracePeriodSeconds: 0 });
    for (const { asked } of [validating, mutating]) {
      const [update, deletion] = asked.map(requestOf);
      expect(update).toMatchObject({ operation: "UPDATE", object: { data: { x: "2" } }, oldObject: { data: { x: "1" } } });
      expect(update?.["options"]).toEqual({ kind: "UpdateOptions", apiVersion: "meta.k8s.io/v1" });
      expect(deletion).toMatchObject({ operation: "DELETE", name: "a", object: null, oldObject: { data: { x: "2" } } });
      expect(deletion?.["options"]).toMatchObject({ kind: "DeleteOptions", gracePeriodSeconds: 0 });
    }
  });

  test("a mutating one the object before the server completes it, a validating one after", async () => {
    const [mutating, validating] = [await api.webhook(), await api.webhook()];
    await api.guard("mutating", mutating);
    await api.guard("validating", validating);
    await api.done("POST", MAPS, { metadata: { generateName: "a-" } });
    const early = requestOf(mutating.asked[0]);
    expect(early["name"]).toBeUndefined();
    expect(Object.keys((early["object"] as JsonObject)["metadata"] as JsonObject).sort()).toEqual([
      "generateName",
      "managedFields",
      "namespace",
    ]);
    const late = requestOf(validating.asked[0]);
    const name = expect.stringMatching(/^a-.....$/);
    expect(late).toMatchObject({ name, object: { metadata: { name, uid: expect.any(String), creationTimestamp: expect.any(String) } } });
  });

  test("a subresource with its own kind", async () => {
    const webhook = await api.webhook();
    await api.guard("validating", webhook, { rules: [rule("deployments/scale")] });
    const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
    const deployments = "/apis/apps/v1/namespaces/default/deployments";
    await api.done("POST", deployments, { metadata: { name: "a" }, spec: { selector: { matchLabels: { a: "b" } }, template } });
    await api.done("PATCH", `${deployments}/a/scale`, { spec: { replicas: 3 } });
    await api.done("DELETE", `${deployments}/a`);
    expect(webhook.asked).toHaveLength(1);
    const scale = { group: "autoscaling", version: "v1", kind: "Scale" };
    expect(requestOf(webhook.asked[0])).toMatchObject({
      kind: scale,
      resource: { group: "apps", version: "v1", resource: "deployments" },
      subResource: "scale",
      requestKind: scale,
      requestSubResource: "scale",
      object: { kind: "Scale", apiVersion: "autoscaling/v1", spec: { replicas: 3 } },
      oldObject: { spec: { replicas: 1 } },
    });
  });

  test("the version that its rules name, or nothing if they must match exactly", async () => {
    const [equivalent, exact] = [await api.webhook(), await api.webhook()];
    const rules = [rule("horizontalpodautoscalers", { apiGroups: ["autoscaling"], apiVersions: ["v1"] })];
    await api.guard("validating", equivalent, { rules });
    await api.guard("validating", exact, { rules, matchPolicy: "Exact" });
    const scalers = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
    const metrics = [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 60 } } }];
    const spec = { maxReplicas: 3, scaleTargetRef: { kind: "Deployment", name: "a", apiVersion: "apps/v1" }, metrics };
    await api.done("POST", scalers, { metadata: { name: "a" }, spec });
    await api.done("DELETE", `${scalers}/a`);
    expect(exact.asked).toEqual([]);
    expect(requestOf(equivalent.asked[0])).toMatchObject({
      kind: { group: "autoscaling", version: "v1" },
      resource: { version: "v1" },
      requestKind: { version: "v2" },
      requestResource: { version: "v2" },
      object: { apiVersion: "autoscaling/v1", spec: { targetCPUUtilizationPercentage: 60 } },
    });
  });

  test("the old form if it knows only that", async () => {
    const webhook = await api.webhook(({ body }) => ({ response: { allowed: false }, kind: String(body["kind"]) }));
    await api.guard("validating", webhook, { admissionReviewVersions: ["v1beta1"] });
    expect((await api.send("POST", MAPS, { metadata: { name: "a" } })).body["message"]).toContain("denied the request without explanation");
    expect(webhook.asked[0]?.body["apiVersion"]).toBe("admission.k8s.io/v1beta1");
  });
});

describe("a webhook is asked about", () => {
  const cases = [
    { name: "all operations", more: {}, asked: ["CREATE a", "UPDATE a", "CREATE b", "DELETE a"] },
    { name: "operations that its rules name", more: { rules: [rule("*", { operations: ["CREATE"] })] }, asked: ["CREATE a", "CREATE b"] },
    { name: "no other resource", more: { rules: [rule("secrets")] }, asked: [] },
    { name: "no subresource alone", more: { rules: [rule("configmaps/status")] }, asked: [] },
    { name: "no cluster-scoped object alone", more: { rules: [rule("*/*", { scope: "Cluster" })] }, asked: [] },
    { name: "nothing without rules", more: { rules: [] }, asked: [] },
    {
      name: "objects with labels, before or after the write",
      more: { objectSelector: { matchLabels: { a: "b" } } },
      asked: ["CREATE a", "UPDATE a"],
    },
    { name: "namespaces with labels", more: { namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "other" } } }, asked: [] },
    {
      name: "what its conditions say",
      more: {
        matchConditions: [
          { name: "not-b", expression: "request.name != 'b'" },
          { name: "is-new", expression: "oldObject == null" },
          { name: "may", expression: "authorizer.group('').resource('pods').check('get').allowed()" },
        ],
      },
      asked: ["CREATE a"],
    },
  ];
  for (const which of ["mutating", "validating"] as const)
    for (const { name, more, asked } of cases)
      test(`${name} (${which})`, async () => {
        const webhook = await api.webhook();
        await api.guard(which, webhook, more);
        await api.done("POST", MAPS, { metadata: { name: "a", labels: { a: "b" } } });
        await api.done("PATCH", `${MAPS}/a`, { metadata: { labels: { a: null } } });
        await api.done("POST", MAPS, { metadata: { name: "b" } });
        await api.done("DELETE", `${MAPS}/a`);
        expect(webhook.asked.map(requestOf).map((r) => `${r["operation"]} ${r["name"]}`)).toEqual(asked);
      });

  test("nothing that configures webhooks or policies", async () => {
    const webhook = await api.webhook((_, response) => void response.destroy() as undefined);
    await api.guard("mutating", webhook, { rules: [rule("*/*")] });
    await api.guard("validating", webhook, { rules: [rule("*/*")] });
    await api.configure("validating", { client: { url: webhook.url } });
    await api.clear();
    expect(webhook.asked).toEqual([]);
  });

  test("nothing if a condition fails, which is refused unless failures are ignored", async () => {
    const webhook = await api.webhook();
    const matchConditions = [{ name: "c", expression: "object.data.x == 'y'" }];
    await api.guard("validating", webhook, { matchConditions, failurePolicy: "Ignore" });
    await api.done("POST", MAPS, { metadata: { name: "a" } });
    await api.guard("validating", webhook, { matchConditions });
    const told = await api.send("POST", MAPS, { metadata: { name: "b" } });
    expect(told.body).toMatchObject({ code: 403, reason: "Forbidden" });
    expect(told.body["message"]).toContain("configmaps \"b\" is forbidden: expression 'object.data.x == 'y'' resulted in error: ");
    expect(webhook.asked).toEqual([]);
  });
});
