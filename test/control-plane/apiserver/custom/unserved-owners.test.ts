// Tier change: it is too slow for the quick tier.
import { expect, onTestFinished, test } from "vitest";
import { RESOURCES, resource } from "../../../../src/kube/api/index.ts";
import type { ApiObject } from "../../../../src/kube/client/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const properties = { tags: { type: "array", items: { type: "string" }, "x-kubernetes-list-type": "set" }, note: { type: "string" } };
const schema = { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } };
const V1 = { name: "v1", served: true, storage: false, schema };
const V2 = { name: "v2", served: true, storage: true, schema };

test("a manager keeps its fields when its version of a custom kind is no longer served", async () => {
  const at = await openSecureApi();
  onTestFinished(() => at.stop());
  const client = at.as("root", ["system:masters"]);
  const definitions = client.resource(RESOURCES.customResourceDefinitions);
  const apply = (version: string, manager: string, spec: object) =>
    client.json<ApiObject & { readonly spec: object }>({
      method: "PATCH",
      path: `/apis/ex.dev/${version}/saws/a`,
      query: { fieldManager: manager },
      contentType: "application/apply-patch+yaml",
      body: { apiVersion: `ex.dev/${version}`, kind: "Saw", metadata: { name: "a" }, spec },
    });
  const spec = { group: "ex.dev", scope: "Cluster", names: { plural: "saws", kind: "Saw" }, versions: [V1, V2] };
  await definitions.create({ metadata: { name: "saws.ex.dev" }, spec } as never);
  await until("the kind is served", () => apply("v1", "old", { tags: ["a"], note: "old" }));
  await apply("v1", "moving", { tags: ["b"] });
  await apply("v2", "new", { tags: ["a", "c"] });

  await definitions.patch("saws.ex.dev", "merge", { spec: { versions: [{ ...V1, served: false }, V2] } });
  const inV1 = client.resource(resource("ex.dev", "v1", "saws", "Saw", false));
  await until("v1 is no longer served", () =>
    inV1.get("a").then(
      () => false,
      () => true,
    ),
  );

  expect((await apply("v2", "new", { tags: ["c"] })).spec).toEqual({ tags: ["a", "b", "c"], note: "old" });
  await expect(apply("v2", "new", { tags: ["c"], note: "new" })).rejects.toThrow('conflict with "old": .spec.note');
  expect((await apply("v2", "moving", { tags: ["d"] })).spec).toEqual({ tags: ["a", "c", "d"], note: "old" });
});
