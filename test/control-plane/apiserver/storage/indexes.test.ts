import { describe, expect, test } from "vitest";
import { CachedObject } from "../../../../src/control-plane/apiserver/storage/cached-object.ts";
import { matchLabel, matchNodeName, UNKNOWN } from "../../../../src/control-plane/apiserver/storage/indexed-fields.ts";
import { Indexes } from "../../../../src/control-plane/apiserver/storage/indexes.ts";
import { INDEX_BUILD_BATCH_SIZE, INDEXES_MAX } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { Subscribers } from "../../../../src/control-plane/apiserver/storage/subscribers.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";

const PODS = "/registry/pods/";
const ALL = { prefix: PODS, from: PODS };
const stored = (name: string, text: string) => CachedObject.toKeep({ key: PODS + name, value: utf8(text), revision: 1 }, undefined, {});
const pod = (name: string, metadata: object, spec = {}) => stored(name, `${JSON.stringify({ metadata: { name, ...metadata }, spec })} `);
const onNode = (name: string, nodeName: string) => pod(name, {}, { nodeName });
const FOREIGN = stored("foreign", '{ "spec": { "nodeName": "a" } }');

describe("a facet is read without decoding", () => {
  const [name, node] = [matchLabel("name", "").field, matchNodeName("").field];
  test.each([
    ["a label", name, pod("p", { labels: { a: "name", name: "x" } }), "x"],
    ["an empty label", name, pod("p", { labels: { name: "" } }), ""],
    ["not a field of that name", name, pod("p", { labels: { a: "b" }, annotations: { name: "x" } }), undefined],
    ["not a longer key", name, pod("p", { labels: { "a/name": "x" } }), undefined],
    ["not a name that looks like labels", name, pod('"labels":{"name":"y"}', { labels: { name: "x" } }), "x"],
    ["a label in what is kept as bytes", name, pod("p", { labels: { name: "x" }, annotations: { a: "ü" } }), "x"],
    ["a node", node, onNode("p", "a"), "a"],
    ["a node in a large pod", node, pod("p", { annotations: { a: '"nodeName":"b"'.repeat(2_000) } }, { nodeName: "a" }), "a"],
    ["no node", node, pod("p", {}), undefined],
    ["two of that name", node, pod("p", { labels: { nodeName: "b" } }, { nodeName: "a" }), UNKNOWN],
    ["what another server wrote", node, FOREIGN, UNKNOWN],
  ])("%s", (_name, facet, object, value) => expect(facet.read(object)).toBe(value));
});

describe("an index", () => {
  function open(objects: readonly CachedObject[]) {
    const current = new Map(objects.map((object) => [object.key, object]));
    let nowMs = 0;
    const clock = { monotonicMs: () => (nowMs += 1_000), soon: setImmediate } as never;
    const indexes = new Indexes({ clock, all: () => objects, isCurrent: (object) => current.get(object.key) === object });
    const change = (name: string, object?: CachedObject): void => {
      indexes.replace(current.get(PODS + name), object);
      if (object === undefined) current.delete(PODS + name);
      else current.set(object.key, object);
    };
    const namesOn = (node: string) =>
      [...(indexes.snapshot(PODS, matchNodeName(node), ALL)?.objects ?? [])].map(({ key }) => key.slice(PODS.length));
    return { indexes, change, namesOn };
  }

  test("has what changed while it was built, and what cannot be told", async () => {
    const many = Array.from({ length: INDEX_BUILD_BATCH_SIZE * 2 }, (_, i) => onNode(`m${1_000 + i}`, "elsewhere"));
    const { indexes, change, namesOn } = open([
      onNode("a1", "a"),
      onNode("a2", "a"),
      FOREIGN,
      ...many,
      ...["z1", "z2", "z3"].map((n) => onNode(n, "a")),
    ]);
    const building = indexes.prepare(PODS, matchNodeName("a").field);
    expect(indexes.snapshot(PODS, matchNodeName("a"), ALL)).toBeUndefined();
    for (const name of ["a1", "z1"]) change(name);
    for (const name of ["a2", "z2"]) change(name, onNode(name, "b"));
    change("new", onNode("new", "a"));
    await building;
    expect([namesOn("a"), namesOn("b")]).toEqual([
      ["foreign", "new", "z3"],
      ["a2", "foreign", "z2"],
    ]);
  });

  test("that was not used for the longest time gives way", async () => {
    const { indexes } = open([]);
    const terms = Array.from({ length: INDEXES_MAX + 1 }, (_, i) => matchLabel(`l${i}`, "x"));
    for (const { field: facet } of terms.flatMap((term) => [term, ...terms.slice(0, 1)])) await indexes.prepare(PODS, facet);
    expect(terms.filter((term) => indexes.snapshot(PODS, term, ALL) === undefined)).toEqual([terms[1]]);
  });
});

test.each([
  ["a new object", undefined, onNode("p", "a"), ["all", "a"]],
  ["one that stays", onNode("p", "a"), onNode("p", "a"), ["all", "a"]],
  ["one that moves", onNode("p", "a"), onNode("p", "b"), ["all", "b", "a"]],
  ["one that goes", onNode("p", "c"), undefined, ["all", "c"]],
  ["one that cannot be told", FOREIGN, onNode("p", "a"), ["all", "a", "b", "c"]],
])("the change of %s reaches only those that it may concern", (_name, previous, object, expected) => {
  const subscribers = new Subscribers((_change, error) => expect.unreachable(String(error)));
  const reached: string[] = [];
  const add = (name: string, term?: ReturnType<typeof matchNodeName>) =>
    subscribers.add(PODS, { change: () => reached.push(name), broken: () => {} }, term);
  add("all");
  for (const node of "abc") add(node, matchNodeName(node));
  add("gone", matchNodeName("a"))();
  subscribers.dispatch(PODS, { key: `${PODS}p`, revision: 2, object, previous });
  expect(reached).toEqual(expected);
});
