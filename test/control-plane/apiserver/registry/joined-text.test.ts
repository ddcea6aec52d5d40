// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { joinedJson, keepText } from "../../../../src/control-plane/apiserver/registry/joined-text.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { property } from "../../../kit/property.ts";

const text = fc.oneof(
  fc.string(),
  fc.string({ unit: "binary" }),
  fc.constantFrom('"', "\\", "\n", "\u007f", "ä", "\ud800", "__proto__", "1"),
);
const { json } = fc.letrec((tie) => ({
  json: fc.oneof({ depthSize: "small" }, text, fc.integer(), fc.double(), fc.boolean(), fc.constant(null), tie("list"), tie("object")),
  list: fc.array(tie("json"), { maxLength: 4 }),
  object: fc.dictionary(text, fc.oneof(tie("json"), fc.constant(undefined)), { maxKeys: 5 }),
}));
const part = fc.oneof(fc.array(json, { maxLength: 4 }), fc.dictionary(text, json, { maxKeys: 5 }));

describe("an object's text, joined from those of its parts", () => {
  property([part, part, json, json])("is the one that JSON.stringify writes, the first time and later", (spec, owners, labels, status) => {
    keepText(spec as JsonObject);
    keepText(owners as JsonObject);
    const metadata = { name: "a", labels, managedFields: owners };
    for (const of of [spec, { ...(spec as JsonObject), nodeName: "n" }, { inner: spec }, status]) {
      const object = { kind: "Pod", apiVersion: "v1", metadata, spec: of, status } as unknown as KubeObject;
      expect(joinedJson(object)).toBe(JSON.stringify(object));
      expect(joinedJson(object)).toBe(JSON.stringify(object));
    }
  });

  test("keeps the digits of whole numbers that no double holds", () => {
    const spec = { list: [2n ** 60n], own: 2n ** 61n };
    keepText(spec);
    const object = { kind: "Pod", apiVersion: "v1", metadata: {}, spec } as unknown as KubeObject;
    expect(joinedJson(object)).toBe(
      '{"kind":"Pod","apiVersion":"v1","metadata":{},"spec":{"list":[1152921504606846976],"own":2305843009213693952}}',
    );
  });
});
