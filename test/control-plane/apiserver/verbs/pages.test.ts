// Tier change: it is too slow for the quick tier.
import { randomUUID } from "node:crypto";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { HISTORY_CHANGES_MAX, NEWS_CHANGES_MAX, PAGE_KEYS_MAX } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { encodeContinue } from "../../../../src/control-plane/apiserver/verbs/continue-token.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import type { ApiObject, RestClient } from "../../../../src/kube/client/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

interface Page {
  readonly items: readonly ApiObject[];
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string; readonly remainingItemCount?: number };
}
let at: SecureApi;
let client: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
});
afterAll(() => at.stop());

const list = (path: string, query: object = {}): Promise<Page> => client.json<Page>({ method: "GET", path, query: { ...query } });
let namespaces = 0;
async function newMaps() {
  const name = `pages-${++namespaces}`;
  await client.resource(RESOURCES.namespaces).create({ metadata: { name } } as never);
  return { path: `/api/v1/namespaces/${name}/configmaps`, maps: client.resource(RESOURCES.configMaps, name) };
}
/** How often a page of config maps was read from the store. */
async function storePages(): Promise<number> {
  const response = await client.stream({ method: "GET", path: "/metrics" });
  let text = "";
  for await (const bytes of response) text += Buffer.from(bytes).toString();
  const lines = text.split("\n").filter((line) => /^etcd_request_duration_seconds_count.*"list"/.test(line) && line.includes("configmaps"));
  return Number(lines[0]?.split(" ").at(-1) ?? 0);
}

describe("the pages of a list", () => {
  const change = fc.record({ name: fc.constantFrom(..."abcdefgh"), color: fc.constantFrom("red", "blue", undefined) });

  test("show one revision, whatever is written between them, and come from the cache", async () => {
    const before = await storePages();
    const changes = fc.array(change, { maxLength: 4 });
    const asked = fc.record({ limit: fc.integer({ min: 1, max: 3 }), labelSelector: fc.constantFrom("", "color=red") });
    await fc.assert(
      fc.property(
        fc.array(change, { minLength: 8 }),
        fc.iterator(changes, { minLength: Number.POSITIVE_INFINITY }),
        asked,
        async (first, later, query) => {
          const { path, maps } = await newMaps();
          const write = async (all: typeof first): Promise<void> => {
            for (const { name, color } of all) {
              const object = { metadata: { name, labels: { color } } } as never;
              await (color === undefined ? maps.delete(name).catch(() => {}) : maps.create(object).catch(() => maps.update(object)));
            }
          };
          await write(first);
          const whole = await list(path, { labelSelector: query.labelSelector });
          const seen: ApiObject[] = [];
          for (let page = await list(path, query); ; page = await list(path, { ...query, continue: page.metadata.continue })) {
            seen.push(...page.items);
            const left = whole.items.length - seen.length;
            expect(page.metadata.remainingItemCount).toBe(query.labelSelector === "" && left > 0 ? left : undefined);
            if (!page.metadata.continue) break;
            await write(later.next().value ?? []);
          }
          expect(seen).toEqual(whole.items);
        },
      ),
      { numRuns: 40 },
    );
    expect(await storePages()).toBe(before);
  });

  test("come from the store when the cache has forgotten the changes since", async () => {
    const { path, maps } = await newMaps();
    for (const name of "abc") await maps.create({ metadata: { name } });
    const whole = await list(path);
    const first = await list(path, { limit: 1 });
    await maps.delete("b");
    const change = async (lane: number): Promise<void> => {
      await maps.create({ metadata: { name: `z${lane}` } });
      for (let i = 0; i < HISTORY_CHANGES_MAX / 32; i++) await maps.patch(`z${lane}`, "merge", { data: { i: String(i) } });
    };
    await Promise.all(Array.from({ length: 32 }, (_, lane) => change(lane)));
    const before = await storePages();
    expect([...first.items, ...(await list(path, { continue: first.metadata.continue })).items]).toEqual(whole.items);
    expect(await storePages()).toBe(before + 1);
  });

  test("show one revision after the token of a 410 too, although a selector reads several pages of the store", async () => {
    const { path, maps } = await newMaps();
    await Promise.all(Array.from({ length: PAGE_KEYS_MAX + 1 }, (_, i) => maps.create({ metadata: { name: `m${i}` } })));
    const { range } = at.etcd;
    const spy = vi.spyOn(at.etcd, "range").mockImplementation(async (context, request) => {
      const result = await range(context, request);
      if (result.more) await maps.create({ metadata: { name: "z", labels: { color: "red" } } });
      return result;
    });
    onTestFinished(() => spy.mockRestore());
    const token = encodeContinue({ revision: -1, from: "a" }, "");
    expect((await list(path, { continue: token, labelSelector: "color=red" })).items).toEqual([]);
    spy.mockRestore();
    expect((await list(path, { labelSelector: "color=red" })).items.length).toBe(1);
  });

  test("expire with the store's history, although the cache knows the revision", async () => {
    const { path, maps } = await newMaps();
    for (const name of "ab") await maps.create({ metadata: { name } });
    const first = await list(path, { limit: 1 });
    const { metadata } = await maps.create({ metadata: { name: "c" } });
    await at.etcd.compact({}, { kind: "compact", revision: Number(metadata.resourceVersion), physical: false });
    await expect(list(path, { continue: first.metadata.continue })).rejects.toThrow("The provided continue parameter is too old");
  });
});

test("events that are no news any more are selected by each of their fields", async () => {
  const events = client.resource(RESOURCES.events, "default");
  const made = Array.from({ length: NEWS_CHANGES_MAX + 60 }, (_, i) => ({
    metadata: { name: `web-${i % 20}.${i}`, labels: { round: `r${i % 3}` } },
    involvedObject: { apiVersion: "v1", kind: i % 2 ? "Pod" : "Service", namespace: "default", name: `web-${i % 20}`, uid: randomUUID() },
    ...{ reason: i % 5 ? "Started" : "Back off", type: "Normal", message: "what happened to it", count: 1 },
    ...(i % 7 ? { source: { component: "kubelet" } } : { reportingComponent: "example.dev/app" }),
  }));
  for (const event of made) await events.create(event as never);
  const uid = made[11]?.involvedObject.uid;
  const cases: readonly (readonly [object, (event: (typeof made)[number], i: number) => boolean])[] = [
    [{ fieldSelector: `involvedObject.uid=${uid},involvedObject.kind=Pod,involvedObject.name=web-11` }, (_, i) => i === 11],
    [{ fieldSelector: "involvedObject.name=web-1" }, (_, i) => i % 20 === 1],
    [{ fieldSelector: "metadata.name=web-3.23" }, (_, i) => i === 23],
    [{ fieldSelector: "reason=Back off" }, (_, i) => i % 5 === 0],
    [{ fieldSelector: "reason!=Started,involvedObject.fieldPath=" }, (_, i) => i % 5 === 0],
    [{ fieldSelector: "source=example.dev/app" }, (_, i) => i % 7 === 0],
    [{ labelSelector: "round=r2" }, (_, i) => i % 3 === 2],
    [{ fieldSelector: "involvedObject.name=kubelet" }, () => false],
  ];
  for (const [query, matches] of cases) {
    const { items } = await list("/api/v1/namespaces/default/events", query);
    const names = made.filter(matches).map(({ metadata }) => metadata.name);
    expect(
      items.map(({ metadata }) => metadata.name),
      JSON.stringify(query),
    ).toEqual(names.sort());
  }
});
