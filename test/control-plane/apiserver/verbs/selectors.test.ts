// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { History } from "../../../../src/control-plane/apiserver/storage/history.ts";
import { INDEXED_OBJECTS_MIN } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import type { ApiObject, RestClient } from "../../../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

type Pod = ApiObject & { readonly spec: { readonly nodeName?: string } };
const NAMESPACES = ["default", "kube-public"];
let at: SecureApi;
let client: RestClient;
const podsIn = (namespace?: string) => client.resource<Pod>(RESOURCES.pods, namespace);
const create = (namespace: string, metadata: object, nodeName?: string) =>
  podsIn(namespace).create({ metadata, spec: { nodeName, containers: [{ name: "c", image: "i" }] } } as never);

beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
  for (const namespace of NAMESPACES) await client.resource(RESOURCES.serviceAccounts, namespace).create({ metadata: { name: "default" } });
  await Promise.all(Array.from({ length: INDEXED_OBJECTS_MIN }, (_, i) => create("default", { name: `d-${i}` }, "far")));
});
afterAll(() => at.stop());

const appOf = (pod: Pod) => pod.metadata.labels?.["app"];
const SELECTIONS: readonly (readonly [namespace: string | undefined, query: object, wants: (pod: Pod) => boolean])[] = [
  [undefined, { labelSelector: "app=red" }, (pod) => appOf(pod) === "red"],
  [undefined, { labelSelector: "app=" }, (pod) => appOf(pod) === ""],
  [undefined, { labelSelector: "app in (red,blue)" }, (pod) => ["red", "blue"].includes(appOf(pod) ?? "")],
  ["default", { labelSelector: "app in (blue)" }, (pod) => appOf(pod) === "blue"],
  [undefined, { fieldSelector: "spec.nodeName=one" }, (pod) => pod.spec.nodeName === "one"],
  [undefined, { fieldSelector: "spec.nodeName=" }, (pod) => pod.spec.nodeName === undefined],
  [
    undefined,
    { fieldSelector: "spec.nodeName=two", labelSelector: "app=red" },
    (pod) => pod.spec.nodeName === "two" && appOf(pod) === "red",
  ],
  [undefined, { fieldSelector: "metadata.name=a" }, (pod) => pod.metadata.name === "a"],
  ["default", { fieldSelector: "metadata.name=a" }, (pod) => pod.metadata.name === "a"],
  ["kube-public", {}, () => true],
];
const change = fc.record({
  namespace: fc.constantFrom(...NAMESPACES),
  name: fc.constantFrom(..."abcef"),
  app: fc.constantFrom("red", "blue", "", undefined, "deleted"),
  node: fc.constantFrom("one", "two", undefined),
  annotations: fc.constantFrom({}, { app: "red", nodeName: "one" }, { text: "ü" }),
});
async function write({ namespace, name, app, node, annotations }: typeof change extends fc.Arbitrary<infer T> ? T : never): Promise<void> {
  if (app === "deleted")
    return void (await podsIn(namespace)
      .delete(name, { gracePeriodSeconds: 0 })
      .catch(() => {}));
  await create(namespace, { name, annotations, labels: { app } }, node).catch(() =>
    podsIn(namespace).patch(name, "merge", { metadata: { annotations, labels: { app: app ?? null } } }),
  );
}
const idOf = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;
const versionsOf = (pods: Iterable<Pod>): readonly string[] => [...pods].map((pod) => `${idOf(pod)} ${pod.metadata.resourceVersion}`);

test("pages and watches that use an index show what the selector wants of all objects", async () => {
  const over = new AbortController();
  const watched = SELECTIONS.map(([namespace, query]) => {
    const seen = new Map<string, Pod>();
    const follow = async (): Promise<void> => {
      for await (const { type, object } of await podsIn(namespace).watch({ ...query, resourceVersion: "", signal: over.signal })) {
        if (type === "DELETED") seen.delete(idOf(object as Pod));
        else if (type !== "BOOKMARK") seen.set(idOf(object as Pod), object as Pod);
      }
    };
    follow().catch(() => {});
    return seen;
  });
  const later = await fc.sample(change, { numRuns: 600 });
  for (let round = 0; round < 4; round++) {
    for (const [i, [namespace, query, wants]] of SELECTIONS.entries()) {
      for (const one of later.splice(0, 4)) await write(one);
      const expected = versionsOf((await podsIn(namespace).list()).items.filter(wants));
      await until("the watch has them", () => String(versionsOf(watched[i]?.values() ?? []).toSorted()) === String(expected.toSorted()));
      const path = namespace === undefined ? "/api/v1/pods" : `/api/v1/namespaces/${namespace}/pods`;
      const listed: Pod[] = [];
      for (let token: string | undefined = ""; token !== undefined;) {
        const page: { items: Pod[]; metadata: { continue?: string } } = await client.json({
          method: "GET",
          path,
          query: { ...query, limit: 2, continue: token },
        });
        listed.push(...page.items);
        token = page.metadata.continue;
        for (const one of later.splice(0, 2)) await write(one);
      }
      expect(versionsOf(listed)).toEqual(expected);
    }
  }
  over.abort();
});

test("a watch that resumes gets the changes that enter, stay in and leave its selection, and asks the cache for no others", async () => {
  const { resourceVersion } = (await create("default", { name: "moves" })).metadata;
  for (const app of ["other", "mine", "other", "another", "mine"])
    await podsIn("default").patch("moves", "merge", { metadata: { labels: { app } } });
  await podsIn("default").patch("moves", "merge", { metadata: { annotations: { a: "b" } } });
  const after = vi.spyOn(History.prototype, "after");
  const types: string[] = [];
  for await (const { type } of await podsIn().watch({ labelSelector: "app=mine", resourceVersion })) if (types.push(type) === 4) break;
  expect(types).toEqual(["ADDED", "DELETED", "ADDED", "MODIFIED"]);
  expect(after.mock.results.at(-1)?.value.length).toBeLessThanOrEqual(4);
  after.mockRestore();
});
