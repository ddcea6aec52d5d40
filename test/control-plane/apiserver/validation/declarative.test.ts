import { expect, test } from "vitest";
import { DECLARATIVE_RULES } from "../../../../src/control-plane/apiserver/validation/declarative/table.ts";
import { enforceDeclarativeRules, rulesOf } from "../../../../src/control-plane/apiserver/validation/index.ts";
import { textOf } from "../../../../src/kube/meta/index.ts";
import { kindSchema, schemaOf } from "../../../../src/kube/schema/index.ts";
import { kindOf } from "./kit.ts";

function errorsOf(group: string, kind: string, body: object, oldBody?: object): readonly string[] {
  const metadata = { name: "x", resourceVersion: "1", ...(kind.endsWith("Class") ? {} : { namespace: "n" }) };
  const objectOf = (fields: object) => kindOf(group, kind).object({ metadata, ...fields });
  const [object, old] = [objectOf(body), oldBody && objectOf(oldBody)];
  const rules = rulesOf(group, kind) ?? expect.unreachable();
  const schema = kindSchema({ group, version: "v1", kind }) ?? expect.unreachable();
  return enforceDeclarativeRules(schema, old ? rules.update(object, old) : rules.create(object), object, old).map(textOf);
}

test("each rule names a field that exists", () => {
  for (const [name, { fields = {} }] of Object.entries(DECLARATIVE_RULES)) {
    const schema = schemaOf(`io.k8s.api.${name}`);
    expect(schema?.kind === "object" ? [...schema.fields.keys()] : undefined, name).toEqual(expect.arrayContaining(Object.keys(fields)));
  }
});

test("a declarative error replaces the handwritten one, and comes last", () => {
  expect(errorsOf("rbac.authorization.k8s.io", "Role", { rules: [{ apiGroups: [""] }] })).toEqual([
    "rules[0].resources: Required value: resource rules must supply at least one resource",
    "rules[0].verbs: Required value",
  ]);
});

test("a handwritten error for another fault of the same field stays", () => {
  expect(errorsOf("node.k8s.io", "RuntimeClass", { handler: "a.b" }, { handler: "a" })).toEqual([
    'handler: Invalid value: "a.b": must not contain dots',
    "handler: Invalid value: null: field is immutable",
  ]);
});

test("an update may keep an immutable field, but not remove it", () => {
  const stored = { provisioner: "a", parameters: { k: "v" } };
  expect(errorsOf("storage.k8s.io", "StorageClass", stored, stored)).toEqual([]);
  expect(errorsOf("storage.k8s.io", "StorageClass", { provisioner: "a" }, stored)).toEqual([
    "parameters: Invalid value: null: field is immutable",
  ]);
});
