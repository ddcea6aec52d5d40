// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { NEWS_CHANGES_MAX, NEWS_MS_MIN } from "../../../../../src/control-plane/apiserver/storage/limits.ts";
import { RESOURCES, resource } from "../../../../../src/kube/api/index.ts";
import type { ApiObject, RestClient } from "../../../../../src/kube/client/index.ts";
import { eachAlone, eventsTogether, oneByOne } from "../../../../../src/kube/client/watch.ts";
import { openSecureApi, type SecureApi } from "../../../../kit/secure-api.ts";
import { until } from "../../../../kit/until.ts";
import { answerTo, Converter, converted, definition } from "./converter.ts";

/** Custom resources in two versions that a webhook converts, through the whole API. */

type Door = ApiObject & { readonly apiVersion?: string; readonly spec: { [key: string]: unknown } };
const V1 = resource("ex.dev", "v1", "doors", "Door", true);
const V2 = resource("ex.dev", "v2", "doors", "Door", true);

let at: SecureApi;
let client: RestClient;
let webhook: Converter;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
  webhook = await Converter.start();
  await client.resource(RESOURCES.customResourceDefinitions).create(definition(webhook.clientConfig) as never);
  await until("doors are served", () => client.resource(V1, "default").listAll());
});
afterAll(async () => {
  await at.stop();
  await webhook.stop();
});
const calm: Converter["answer"] = (review) => answerTo(review);
beforeEach(() => {
  webhook.answer = calm;
  webhook.takeCounts();
});

const doors = (version: typeof V1, namespace = "default") => client.resource<Door>(version, namespace);
const create = (name: string, hostPort = "a.dev:80", namespace = "default") =>
  doors(V1, namespace).create({ metadata: { name }, spec: { hostPort } } as never);
const inNamespace = async (name: string): Promise<string> => {
  await client.resource(RESOURCES.namespaces).create({ metadata: { name } } as never);
  return name;
};

describe("objects in another version than the stored one", () => {
  test("are created, read, updated, patched and deleted", async () => {
    const made = await doors(V2).create({ metadata: { name: "two", labels: { a: "b" } }, spec: { host: "b.dev", port: 443 } } as never);
    expect(made).toMatchObject({ apiVersion: "ex.dev/v2", spec: { host: "b.dev", port: 443, color: "red" }, metadata: { generation: 1 } });
    expect(await doors(V1).get("two")).toMatchObject({ apiVersion: "ex.dev/v1", spec: { hostPort: "b.dev:443", color: "red" } });
    const read = await doors(V2).get("two");
    const updated = await doors(V2).update({ ...read, spec: { ...read.spec, port: 444 } } as never);
    expect(updated).toMatchObject({ spec: { port: 444 }, metadata: { generation: 2, uid: read.metadata.uid } });
    expect(updated.metadata.resourceVersion).not.toBe(read.metadata.resourceVersion);
    const patched = await doors(V2).patch("two", "merge", { spec: { host: "c.dev" } });
    expect(patched.spec).toMatchObject({ host: "c.dev", port: 444 });
    expect((await doors(V1).get("two")).spec).toMatchObject({ hostPort: "c.dev:444" });
    await doors(V2).delete("two");
    await expect(doors(V1).get("two")).rejects.toThrow('doors.ex.dev "two" not found');
  });

  test("are checked by the schema of the version that was sent", async () => {
    const wrong = doors(V2).create({ metadata: { name: "wrong" }, spec: { host: "b.dev", port: 0 } } as never);
    await expect(wrong).rejects.toThrow("spec.port in body should be greater than or equal to 1");
  });

  test("go to the webhook in one question for a whole list, and those of the asked version never", async () => {
    const namespace = await inNamespace("many");
    for (const name of ["a", "b", "c"]) await create(name, `${name}.dev:80`, namespace);
    await doors(V1, namespace).listAll();
    await doors(V1, namespace).get("a");
    await doors(V1, namespace).patch("a", "merge", { spec: { note: "x" } });
    expect(webhook.takeCounts()).toEqual([]);
    const { items } = await doors(V2, namespace).listAll();
    expect(items.map((o) => o.spec["host"])).toEqual(["a.dev", "b.dev", "c.dev"]);
    const [review] = webhook.asked;
    expect(review).toMatchObject({ apiVersion: "apiextensions.k8s.io/v1", kind: "ConversionReview" });
    expect(review?.request.desiredAPIVersion).toBe("ex.dev/v2");
    expect(review?.request.objects[0]?.metadata).not.toHaveProperty("resourceVersion");
    expect(webhook.takeCounts()).toEqual([3]);
  });

  test("are selected by the fields and labels that they have in their own version", async () => {
    const namespace = await inNamespace("selected");
    for (const name of ["a", "b"]) await create(name, `${name}.dev:80`, namespace);
    const path = `/apis/ex.dev/v2/namespaces/${namespace}/doors`;
    const found = await client.json<{ items: Door[] }>({ method: "GET", path, query: { fieldSelector: "spec.host=b.dev" } });
    expect(found.items.map((o) => o.metadata.name)).toEqual(["b"]);
  });

  test("are selected by their own version's fields also at an exact revision", async () => {
    const namespace = await inNamespace("exact");
    for (const name of ["a", "b"]) await create(name, `${name}.dev:80`, namespace);
    const { resourceVersion } = await doors(V1, namespace).listAll();
    const path = `/apis/ex.dev/v2/namespaces/${namespace}/doors`;
    const query = { fieldSelector: "spec.host=b.dev", resourceVersion, resourceVersionMatch: "Exact" };
    const found = await client.json<{ items: Door[] }>({ method: "GET", path, query });
    expect(found.items.map((o) => o.metadata.name)).toEqual(["b"]);
  });
});

describe("apply with managers of several versions", () => {
  const apply = (version: "v1" | "v2", manager: string, spec: object, force = false) =>
    client.json<Door>({
      method: "PATCH",
      path: `/apis/ex.dev/${version}/namespaces/default/doors/shared`,
      query: { fieldManager: manager, force },
      contentType: "application/apply-patch+yaml",
      body: { apiVersion: `ex.dev/${version}`, kind: "Door", metadata: { name: "shared" }, spec },
    });
  test("finds conflicts in the version of each", async () => {
    await apply("v1", "old", { hostPort: "a.dev:80" });
    const made = await apply("v2", "new", { note: "mine" });
    expect(made.spec).toMatchObject({ host: "a.dev", port: 80, note: "mine" });
    await expect(apply("v2", "new", { note: "mine", host: "b.dev", port: 80 })).rejects.toThrow('conflict with "old": .spec.hostPort');
    const forced = await apply("v2", "new", { note: "mine", host: "b.dev", port: 80 }, true);
    expect(forced.spec).toMatchObject({ host: "b.dev", port: 80 });
    const owners = forced.metadata.managedFields?.map((m) => `${m.manager} ${m.apiVersion}`);
    expect(owners).toEqual(["new ex.dev/v2"]);
    expect((await doors(V1).get("shared")).spec).toMatchObject({ hostPort: "b.dev:80", note: "mine" });
  });
});

describe("a watch in another version", () => {
  const watch = async (query: object = {}) => {
    const path = "/apis/ex.dev/v2/namespaces/default/doors";
    const stream = await client.stream({ method: "GET", path, query: { watch: true, ...query } });
    return oneByOne(eventsTogether<Door>(eachAlone(stream)));
  };
  const next = async (events: Awaited<ReturnType<typeof watch>>): Promise<string> => {
    const { value } = await events.next();
    return value === undefined ? "end" : `${value.type} ${value.object.metadata.name} ${value.object.spec["host"]}`;
  };

  test("gets each change once and in order, also while the webhook thinks, and reads of others go on", async () => {
    await create("first", "a.dev:1");
    const { resourceVersion } = await doors(V1).listAll();
    const events = await watch({ resourceVersion });
    let release = (): void => {};
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    webhook.answer = async (review) => {
      await held;
      return answerTo(review);
    };
    await doors(V1).patch("first", "merge", { spec: { hostPort: "b.dev:1" } });
    await until("it is asked", () => webhook.asked.length > 0);
    await doors(V1).patch("first", "merge", { spec: { hostPort: "c.dev:1" } });
    await create("second", "d.dev:1");
    await doors(V1).delete("first");
    expect((await doors(V1).get("second")).spec["hostPort"]).toBe("d.dev:1");
    release();
    const seen = [await next(events), await next(events), await next(events), await next(events)];
    expect(seen).toEqual(["MODIFIED first b.dev", "MODIFIED first c.dev", "ADDED second d.dev", "DELETED first c.dev"]);
    await events.return();
    await doors(V1).delete("second");
  });

  test("that begins in the past gets versions converted that were replaced long ago", async () => {
    const { resourceVersion } = await doors(V1).listAll();
    await create("old", "a.dev:1");
    for (const host of ["b", "c"]) await doors(V1).patch("old", "merge", { spec: { hostPort: `${host}.dev:1` } });
    // Then the cache keeps only what differs in those versions.
    const replacedMs = performance.now();
    await until("they are no news", () => performance.now() - replacedMs > NEWS_MS_MIN);
    const maps = client.resource(RESOURCES.configMaps, "default");
    for (let i = 0; i < NEWS_CHANGES_MAX; i++) await maps.create({ metadata: { name: `later-${i}` } });
    const events = await watch({ resourceVersion });
    const seen = [await next(events), await next(events), await next(events)];
    expect(seen).toEqual(["ADDED old a.dev", "MODIFIED old b.dev", "MODIFIED old c.dev"]);
    await events.return();
    await doors(V1).delete("old");
  });

  test("ends with an error at an object that cannot be converted", async () => {
    const { resourceVersion } = await doors(V1).listAll();
    const events = await watch({ resourceVersion });
    webhook.answer = ({ request }) => ({
      ...answerTo({ apiVersion: "apiextensions.k8s.io/v1", kind: "ConversionReview", request }),
      response: { uid: request.uid, result: { status: "Failed", message: "no such door" } },
    });
    await create("bad");
    const why = "Internal error occurred: conversion webhook for ex.dev/v1, Kind=Door failed: no such door";
    await expect(events.next()).rejects.toThrow(why);
    await doors(V1).delete("bad");
  });

  test("several watchers share one question", async () => {
    const { resourceVersion } = await doors(V1).listAll();
    const all = await Promise.all([1, 2, 3].map(() => watch({ resourceVersion })));
    await create("popular");
    expect(await Promise.all(all.map(next))).toEqual(Array(3).fill("ADDED popular a.dev"));
    expect(webhook.takeCounts()).toEqual([1]);
    for (const events of all) await events.return();
    await doors(V1).delete("popular");
  });
});

test("while the webhook fails, writes in the stored version pass and leave the managers as they are, but for an apply", async () => {
  const metadata = { name: "stuck", finalizers: ["ex.dev/hold"] };
  const { managedFields } = (await doors(V2).create({ metadata, spec: { host: "a.dev", port: 1 } } as never)).metadata;
  expect(managedFields).toMatchObject([{ apiVersion: "ex.dev/v2" }]);
  webhook.answer = () => ({});
  const patched = await doors(V1).patch("stuck", "merge", { spec: { note: "patched" } });
  const updated = await doors(V1).update({ ...patched, spec: { ...patched.spec, note: "updated" } });
  expect(updated).toMatchObject({ metadata: { managedFields }, spec: { note: "updated" } });
  const applied = client.json({
    method: "PATCH",
    path: "/apis/ex.dev/v1/namespaces/default/doors/stuck",
    query: { fieldManager: "late" },
    contentType: "application/apply-patch+yaml",
    body: { apiVersion: "ex.dev/v1", kind: "Door", metadata: { name: "stuck" }, spec: { note: "applied" } },
  });
  await expect(applied).rejects.toThrow("conversion webhook");
  await doors(V1).delete("stuck");
  await doors(V1).patch("stuck", "merge", { metadata: { finalizers: null } });
  await expect(doors(V1).get("stuck")).rejects.toThrow("not found");
});

test("a write that times out while the webhook is asked about its managers is not stored", async () => {
  await doors(V2).create({ metadata: { name: "slow" }, spec: { host: "a.dev", port: 1 } } as never);
  let fail = (): void => {};
  webhook.answer = () =>
    new Promise((resolve) => {
      fail = () => resolve({});
    });
  const path = "/apis/ex.dev/v1/namespaces/default/doors/slow";
  const patch = { method: "PATCH", path, contentType: "application/merge-patch+json" } as const;
  await expect(client.json({ ...patch, query: { timeout: "200ms" }, body: { spec: { note: "late" } } })).rejects.toThrow();
  webhook.answer = calm;
  fail();
  // Writes of one object take turns, so this one comes behind it.
  expect((await client.json<Door>({ ...patch, body: { spec: { color: "blue" } } })).spec).not.toHaveProperty("note");
  await doors(V1).delete("slow");
});

test("after a webhook was mended, a client that reads anew sees it", async () => {
  await create("mended");
  webhook.answer = (review) =>
    answerTo(
      review,
      review.request.objects.map((o) => ({ ...converted(o, review.request.desiredAPIVersion), spec: { host: "wrong" } })),
    );
  expect((await doors(V2).get("mended")).spec["host"]).toBe("wrong");
  webhook.answer = calm;
  expect((await doors(V2).get("mended")).spec["host"]).toBe("a.dev");
  await doors(V1).delete("mended");
});

test("when another version is stored from now on, old objects are read, and written anew by an update that changes nothing", async () => {
  await create("old", "old.dev:80");
  const crds = client.resource<ApiObject>(RESOURCES.customResourceDefinitions);
  const crd = await crds.get("doors.ex.dev");
  await crds.update({ ...crd, ...definition(webhook.clientConfig, "v2"), metadata: crd.metadata } as never);
  await until("v2 is stored", async () => {
    webhook.takeCounts();
    await doors(V2).create({ metadata: { generateName: "probe-" }, spec: { host: "p.dev", port: 1 } } as never);
    return webhook.asked.length === 0;
  });
  const old = await doors(V2).get("old");
  expect(old.spec).toMatchObject({ host: "old.dev", port: 80 });
  expect(webhook.takeCounts()).toEqual([1]);
  const kept = await doors(V2).update(old);
  expect(kept.metadata.resourceVersion).not.toBe(old.metadata.resourceVersion);
  webhook.takeCounts();
  expect((await doors(V2).get("old")).spec).toMatchObject({ host: "old.dev", port: 80 });
  expect(webhook.takeCounts()).toEqual([]);
  expect((await doors(V2).update(kept)).metadata.resourceVersion).toBe(kept.metadata.resourceVersion);
});

test("a policy about one version sees writes in others as that one", async () => {
  const policy = {
    matchConstraints: { resourceRules: [{ apiGroups: ["ex.dev"], apiVersions: ["v1"], resources: ["doors"], operations: ["CREATE"] }] },
    validations: [{ expression: "object.spec.hostPort != 'evil.dev:1'", message: "not this door" }],
  };
  await client.resource(RESOURCES.validatingAdmissionPolicies).create({ metadata: { name: "doors" }, spec: policy } as never);
  const binding = { policyName: "doors", validationActions: ["Deny"] };
  await client.resource(RESOURCES.validatingAdmissionPolicyBindings).create({ metadata: { name: "doors" }, spec: binding } as never);
  const create = (host: string) => doors(V2).create({ metadata: { generateName: "door-" }, spec: { host, port: 1 } } as never);
  await until("the policy counts", () =>
    create("evil.dev").then(
      () => false,
      (error: Error) => error.message.includes("not this door"),
    ),
  );
  expect((await create("good.dev")).spec["host"]).toBe("good.dev");
});
