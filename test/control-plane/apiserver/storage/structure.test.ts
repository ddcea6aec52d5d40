import * as fc from "fast-check";
import { expect, test } from "vitest";
import { unknownVersion } from "../../../../src/control-plane/apiserver/registry/index.ts";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/cached-object.ts";
import { type FieldMatch, matchLabel, matchNodeName } from "../../../../src/control-plane/apiserver/storage/indexed-fields.ts";
import { Indexes } from "../../../../src/control-plane/apiserver/storage/indexes.ts";
import { Subscribers } from "../../../../src/control-plane/apiserver/storage/subscribers.ts";
import { concatBytes, utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { property } from "../../../kit/property.ts";

const PREFIX = "/registry/things/";
const REVISION = 7;
const clock = createNodeClock();

/** These keys and strings are decoys for the indexed fields. JavaScript serializes a numeric key before all others. */
const name = fc.constantFrom("8080", "labels", "metadata", "uid", "nodeName", "app", 'a"labels', "kind");
const value = fc.constantFrom("a", "b", "");
const text = fc.oneof(value, fc.constantFrom('"labels":{"app":"a"}', "}", "\\", "ü", "x".repeat(3_000)));
const labels = fc.dictionary(fc.constantFrom("app", "nodeName", "uid", "x/app"), value);
const decoy = fc.dictionary(name, fc.oneof(text, labels, fc.dictionary(name, labels, { maxKeys: 2 })), { maxKeys: 3 });
const ownerReferences = fc.constant([{ uid: "owner" }]);
const metadata = fc.record(
  { name: text, uid: fc.oneof(fc.uuid(), value), generation: fc.nat(), labels, annotations: fc.dictionary(name, text), ownerReferences },
  { requiredKeys: ["name"] },
);
const spec = fc.record({ template: decoy, nodeName: value }, { requiredKeys: [] });
const thing = fc
  .tuple(metadata, spec, fc.dictionary(fc.constantFrom("8080", "labels", "status"), decoy, { maxKeys: 2 }))
  .map(([metadata, spec, more]) => ({ kind: "Thing", apiVersion: "v1", metadata, spec, ...more }));
type Thing = typeof thing extends fc.Arbitrary<infer T> ? T : never;

const cached = (object: Thing, i = 0): CachedObject =>
  CachedObject.toKeep({ key: `${PREFIX}${i}`, value: utf8(`${JSON.stringify(object)} `), revision: REVISION }, undefined, {});
const SELECTORS: readonly (readonly [FieldMatch, (object: Thing) => boolean])[] = [
  [matchLabel("app", "a"), (object) => object.metadata.labels?.["app"] === "a"],
  [matchLabel("uid", ""), (object) => object.metadata.labels?.["uid"] === ""],
  [matchNodeName("a"), (object) => object.spec.nodeName === "a"],
];

property([fc.array(thing, { minLength: 5, maxLength: 9 })])("indexes and subscriptions find all that a scan finds", async (things) => {
  const objects = things.map(cached);
  const indexes = new Indexes({ clock, all: () => objects, isCurrent: () => true });
  for (const [term, matches] of SELECTORS) {
    const scanned = objects.filter((_, i) => matches(things[i] as Thing)).map(({ key }) => key);
    await indexes.prepare(PREFIX, term.field);
    const indexed = [...(indexes.snapshot(PREFIX, term, { prefix: PREFIX, from: PREFIX })?.objects ?? [])].map(({ key }) => key);
    expect(indexed).toEqual(expect.arrayContaining(scanned));
    const [subscribers, delivered] = [new Subscribers((_change, error) => expect.unreachable(String(error))), [] as string[]];
    subscribers.add(PREFIX, { change: ({ key }) => delivered.push(key), broken: () => {} }, term);
    for (const object of objects) subscribers.dispatch(PREFIX, { key: object.key, revision: REVISION, object, previous: undefined });
    expect(delivered).toEqual(expect.arrayContaining(scanned));
  }
});

property([thing])("JSON that is made without decoding is the object with its revision", (object) => {
  const decode = () => expect.unreachable();
  const whole = { ...object, metadata: { ...object.metadata, resourceVersion: String(REVISION) } };
  const { kind: _kind, apiVersion: _version, ...asItem } = whole;
  const [json, item] = [cached(object).storedJsonBytes(decode), cached(object).storedItem(decode)];
  if (json !== undefined) expect(JSON.parse(utf8Text(json))).toEqual(whole);
  if (item !== undefined) expect(JSON.parse(typeof item === "string" ? item : utf8Text(concatBytes(item)))).toEqual(asItem);
  const isUsual = !Object.hasOwn(object, "8080") && object.metadata.name === "a" && object.metadata.uid !== undefined;
  if (isUsual) expect([json, item]).not.toContain(undefined);
});

test.each([
  ['{"kind":"Deployment","apiVersion":"apps/v9","metadata":{}}', "apps/v9 Deployment"],
  ['{\n  "apiVersion": "apps/v9",\n  "kind": "Deployment"\n}', "apps/v9 Deployment"],
  ['{"apiVersion":"ex.dev/v1","forRef":{"apiVersion":"v1","kind":"Secret"},"kind":"Door","metadata":{}}', undefined],
])("the version of %j is that of the object itself", (json, unknown) => expect(unknownVersion(utf8(json))).toBe(unknown));
