// Tier change: it is too slow for the quick tier.
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { servedDefinition } from "../../../../src/control-plane/apiserver/custom/definition.ts";
import { customRules } from "../../../../src/control-plane/apiserver/custom/index.ts";
import { DOCUMENTS_DIGEST } from "../../../../src/control-plane/apiserver/openapi/hashes.ts";
import { OpenApi } from "../../../../src/control-plane/apiserver/openapi/index.ts";
import {
  builtinRows,
  customRow,
  type ResourceRow,
  ResourceTable,
  Retirement,
} from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { JsonObject } from "../../../../src/kube/meta/index.ts";
import { answered, asked } from "../asked.ts";

const SPEC: JsonObject = {
  type: "object",
  required: ["size"],
  properties: {
    size: { type: "integer", description: "How many.", default: 1 },
    port: { "x-kubernetes-int-or-string": true },
    limits: { type: "object", additionalProperties: { type: "string" } },
    mode: { type: "string", anyOf: [{ enum: ["a"] }, { enum: ["b"] }], allOf: [{ minLength: 1 }] },
    tags: { type: "array", nullable: true, items: { type: "string" } },
    template: { type: "object", "x-kubernetes-embedded-resource": true, "x-kubernetes-preserve-unknown-fields": true },
  },
};
function rowOf({ group = "example.com", kind = "Widget", scope = "Namespaced", spec = SPEC, version = {}, accepted = {} } = {}) {
  const names = { plural: `${kind.toLowerCase()}s`, singular: kind.toLowerCase(), kind, listKind: `${kind}List` };
  const served = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object", properties: { spec } } },
    subresources: { status: {}, scale: { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" } },
    selectableFields: [{ jsonPath: ".spec.size" }],
    ...version,
  };
  const crd = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope, names, versions: [served] },
    status: { acceptedNames: { ...names, ...accepted }, conditions: [{ type: "Established", status: "True" }] },
  };
  const definition = servedDefinition(crd, () => crd);
  return (definition && customRow(definition, customRules, new Retirement(1))) ?? expect.unreachable();
}
function serve(...custom: ResourceRow[]) {
  const openApi = new OpenApi(new ResourceTable([...builtinRows, ...custom]), () => 0);
  const get = async (url = "") => {
    const { request, info } = asked(url);
    const { code, text } = answered(await openApi.answer(request, info));
    expect(code, url).toBe(200);
    return text;
  };
  const urls = async () => {
    const paths: Record<string, { serverRelativeURL: string }> = JSON.parse(await get("/openapi/v3")).paths;
    return Object.fromEntries(Object.entries(paths).map(([name, one]) => [name, one.serverRelativeURL]));
  };
  return { get, urls };
}
const WIDGETS = "apis/example.com/v1";

test("DOCUMENTS_DIGEST is the digest of today's documents", async () => {
  const { get, urls } = serve(rowOf(), rowOf({ kind: "Gadget", scope: "Cluster" }));
  const digest = createHash("sha256");
  for (const url of Object.values(await urls())) digest.update(await get(url));
  expect(DOCUMENTS_DIGEST, "A document has changed: put the expected digest into openapi/hashes.ts").toBe(digest.digest("hex"));
});

test("the index reads no schema", async () => {
  const row = rowOf();
  const unreadable = { ...row, versions: row.versions.map((version) => ({ ...version, schema: expect.unreachable })) };
  expect(await serve(unreadable).urls()).toHaveProperty([WIDGETS]);
});

test.for<[string, object]>([
  ["a description", { spec: { ...SPEC, description: "New." } }],
  ["the scope", { scope: "Cluster" }],
  ["the kind", { kind: "Gadget" }],
  ["the accepted names", { accepted: { listKind: "Widgets" } }],
  ["the subresources", { version: { subresources: {} } }],
  ["the selectable fields", { version: { selectableFields: [] } }],
])("a change to %s of a CRD gives its group a new address, and no other", async ([, change]) => {
  const { [WIDGETS]: before, ...othersBefore } = await serve(rowOf()).urls();
  const { [WIDGETS]: after, ...othersAfter } = await serve(rowOf(change)).urls();
  expect(after).not.toBe(before);
  expect(othersAfter).toEqual(othersBefore);
});

test("masters that learned of the same CRDs in another order have the same documents at the same addresses", async () => {
  const [one, other] = [serve(rowOf(), rowOf({ kind: "Gadget" })), serve(rowOf({ kind: "Gadget" }), rowOf())];
  const urls = await one.urls();
  expect(await other.urls()).toEqual(urls);
  expect(await other.get(urls[WIDGETS])).toBe(await one.get(urls[WIDGETS]));
});

test("a CRD whose type is named like a built-in one changes no document of another group", async () => {
  const [plain, beside] = [serve(rowOf()), serve(rowOf(), rowOf({ group: "autoscaling.api.k8s.io", kind: "Scale" }))];
  const url = (await plain.urls())[WIDGETS];
  expect(await beside.get(url)).toBe(await plain.get(url));
});
