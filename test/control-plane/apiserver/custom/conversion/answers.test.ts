import { expect, test } from "vitest";
import { webhookConverters } from "../../../../../src/control-plane/apiserver/custom/conversion/converter.ts";
import { CallError, type Webhooks } from "../../../../../src/control-plane/apiserver/webhooks/index.ts";
import type { Json, KubeObject } from "../../../../../src/kube/meta/index.ts";
import { answerTo, converted, type Door, definition, type Review } from "./converter.ts";

/** What a conversion webhook may answer, and the texts for what it may not: those of apiextensions-apiserver's webhook converter. */

const door = (name: string): KubeObject =>
  ({
    apiVersion: "ex.dev/v1",
    kind: "Door",
    metadata: { name, namespace: "ns", uid: `u-${name}`, resourceVersion: "7", finalizers: ["ex.dev/f"], labels: { a: "b" } },
    spec: { hostPort: "a.dev:80" },
  }) as KubeObject;
type Answer = (review: Review) => unknown;
const asking = (answer: Answer, reviews?: readonly string[]) => {
  const webhooks: Webhooks = {
    call: async (_config, body) => ({ kind: "answer", body: answer(body as unknown as Review) as Json }),
  };
  const ask = webhookConverters(webhooks)(definition({ url: "https://127.0.0.1" }, "v1", reviews) as unknown as KubeObject);
  return (...names: string[]) => (ask as NonNullable<typeof ask>)(names.map(door), "ex.dev/v2");
};
const changed =
  (change: (door: Door) => object): Answer =>
  (review) =>
    answerTo(
      review,
      review.request.objects.map((o) => ({ ...converted(o, "ex.dev/v2"), ...change(o) })),
    );
const response =
  (more: object): Answer =>
  (review) => {
    const answer = answerTo(review);
    return { ...answer, response: { ...(answer["response"] as object), ...more } };
  };
const metadata = (more: object): Answer => changed((o) => ({ metadata: { ...o.metadata, ...more } }));

const refused: readonly { readonly name: string; readonly answer: Answer; readonly why: string }[] = [
  {
    name: "no review",
    answer: () => ({}),
    why: "failed: expected webhook response of apiextensions.k8s.io/v1, Kind=ConversionReview, got /, Kind=",
  },
  { name: "no response", answer: (r) => ({ apiVersion: r.apiVersion, kind: r.kind }), why: "failed: no response provided" },
  { name: "a list", answer: () => [], why: "failed: expected webhook response of" },
  { name: "another question's uid", answer: response({ uid: "x" }), why: 'failed: expected response.uid="' },
  { name: "no success", answer: response({ result: {} }), why: "failed: response.result.status was '', not 'Success'" },
  { name: "its own reason", answer: response({ result: { status: "Failure", message: "too old" } }), why: "failed: too old" },
  { name: "no objects", answer: response({ convertedObjects: null }), why: "returned 0 objects, expected 1" },
  {
    name: "something else",
    answer: response({ convertedObjects: [7] }),
    why: "returned invalid object at index 0: Object 'Kind' is missing in '7'",
  },
  {
    name: "the old version",
    answer: changed(() => ({ apiVersion: "ex.dev/v1" })),
    why: "returned invalid object at index 0: invalid groupVersion (expected ex.dev/v2, received ex.dev/v1)",
  },
  {
    name: "another kind",
    answer: changed(() => ({ kind: "Wall" })),
    why: "returned invalid object at index 0: invalid kind (expected Door, received Wall)",
  },
  { name: "another name", answer: metadata({ name: "x" }), why: "returned invalid object: must have the same name: one != x" },
  { name: "no namespace", answer: metadata({ namespace: "" }), why: "returned invalid object: must have the same namespace: ns != " },
  { name: "another uid", answer: metadata({ uid: "x" }), why: "returned invalid object: must have the same UID: u-one != x" },
  {
    name: "a label that is no text",
    answer: metadata({ labels: { a: 1 } }),
    why: "returned invalid metadata: metadata.labels[a] must be a string, but is int64 in converted object",
  },
  {
    name: "labels that are a list",
    answer: metadata({ labels: [] }),
    why: "returned invalid metadata: invalid metadata.labels of type []interface {} in converted object",
  },
  {
    name: "a bad label",
    answer: metadata({ labels: { a: "no label" } }),
    why: 'returned invalid metadata: metadata.labels: Invalid value: "no label"',
  },
];
test.each(refused)("an answer is refused: $name", async ({ answer, why }) => {
  await expect(asking(answer)("one")).rejects.toMatchObject({
    status: { code: 500, message: expect.stringContaining(`conversion webhook for ex.dev/v1, Kind=Door ${why}`) },
  });
});

test("answers are matched by their order, and the one that is wrong is named", async () => {
  const swapped: Answer = (review) => answerTo(review, review.request.objects.map((o) => converted(o, "ex.dev/v2")).reverse());
  await expect(asking(swapped)("one", "two")).rejects.toThrow(
    "returned invalid converted object at index 0: must have the same name: one != two",
  );
});

test("of the metadata, only labels and annotations change", async () => {
  const [object] = (await asking(metadata({ labels: { c: "d" }, annotations: { e: "f" }, finalizers: [], generation: 9 }))("one")) ?? [];
  expect(object?.metadata).toEqual({ ...door("one").metadata, labels: { c: "d" }, annotations: { e: "f" } });
  const [bare] = (await asking(metadata({ labels: null }))("one")) ?? [];
  expect(bare?.metadata).not.toHaveProperty("labels");
});

test("a webhook is asked in the first version that both sides know", async () => {
  const seen: string[] = [];
  const noting: Answer = (review) => {
    seen.push(review.apiVersion);
    // The older version knows no uid in its answers.
    return { response: { result: { status: "Success" }, convertedObjects: review.request.objects.map((o) => converted(o, "ex.dev/v2")) } };
  };
  expect(await asking(noting, ["v7", "v1beta1", "v1"])("one")).toHaveLength(1);
  expect(seen).toEqual(["apiextensions.k8s.io/v1beta1"]);
  await expect(asking(noting, ["v7"])("one")).rejects.toThrow("no supported conversion review versions");
});

test("long lists are asked for in parts, in their order", async () => {
  const counts: number[] = [];
  const counting: Answer = (review) => {
    counts.push(review.request.objects.length);
    return answerTo(review);
  };
  const names = Array.from({ length: 5 }, (_, i) => `${i}${"x".repeat(400_000)}`);
  const objects = (await asking(counting)(...names)) ?? [];
  expect(objects.map((o) => o.metadata.name)).toEqual(names);
  expect(counts).toEqual([1, 1, 1, 1, 1]);
});

test("why a webhook cannot be reached is said behind the kind's name", async () => {
  const webhooks: Webhooks = { call: () => Promise.reject(new CallError('service "doors" not found')) };
  const ask = webhookConverters(webhooks)(definition({ url: "https://127.0.0.1" }) as unknown as KubeObject);
  await expect(ask?.([door("one")], "ex.dev/v2")).rejects.toThrow(
    'conversion webhook for ex.dev/v1, Kind=Door failed: service "doors" not found',
  );
});
