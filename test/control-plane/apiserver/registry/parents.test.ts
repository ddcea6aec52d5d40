// No object outlives its namespace or CRD, even if the master that handles the write has not seen the deletion yet.
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { type EtcdApi, prefixEnd, rangeRequest, type WatchStream } from "../../../../src/store/etcd/api/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const NAMESPACES = "/api/v1/namespaces";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

let masters: readonly SecureApi[];
let current: RestClient;
/** A master on the same store whose watch the test pauses. */
let lagging: RestClient;
const streams: WatchStream[] = [];
let txns = 0;
const lag = (): void => streams.forEach((stream) => void stream.pause());
const catchUp = (): void => streams.forEach((stream) => void stream.resume());

beforeAll(async () => {
  const first = await openSecureApi();
  const overrides: Pick<EtcdApi, "watch" | "txn"> = {
    watch: (context, sink) => {
      streams.push(first.etcd.watch(context, sink));
      return streams.at(-1) as WatchStream;
    },
    txn: (context, request) => {
      if (request.compare.some(({ key }) => String(Buffer.from(key)).startsWith("/registry/secrets/"))) txns++;
      return first.etcd.txn(context, request);
    },
  };
  const etcd = new Proxy(first.etcd, {
    get: (target, name) => Reflect.get(overrides, name) ?? Reflect.get(target, name)?.bind?.(target),
  });
  const second = await openSecureApi({ etcd });
  masters = [second, first];
  [lagging, current] = masters.map((master) => master.as("root", ["system:masters"])) as [RestClient, RestClient];
});
afterEach(catchUp);
afterAll(async () => {
  for (const master of masters) await master.stop();
});

const post = (client: RestClient, path: string, body: object) => client.json({ method: "POST", path, body });
const secret = (namespace: string, name = "late") => post(lagging, `${NAMESPACES}/${namespace}/secrets`, { metadata: { name } });
async function storedBelow(prefix: string): Promise<number> {
  const key = Buffer.from(prefix);
  return (await (masters[1] as SecureApi).etcd.range({}, rangeRequest({ key, rangeEnd: prefixEnd(key) }))).count;
}
/** Creates a namespace, and freezes the lagging master's cache with it. */
async function lagWith(name: string): Promise<void> {
  await post(current, NAMESPACES, { metadata: { name } });
  await lagging.json({ method: "GET", path: NAMESPACES });
  lag();
}

test("a namespace that is being deleted gets nothing new, by POST, PUT or apply", async () => {
  await lagWith("going");
  await current.json({ method: "DELETE", path: `${NAMESPACES}/going` });
  const refused = { status: { code: 403, details: { causes: [{ reason: "NamespaceTerminating" }] } } };
  await expect(secret("going")).rejects.toMatchObject(refused);
  const body = { apiVersion: "v1", kind: "Endpoints", metadata: { name: "late" } };
  await expect(lagging.json({ method: "PUT", path: `${NAMESPACES}/going/endpoints/late`, body })).rejects.toMatchObject(refused);
  const endpoints = lagging.resource({ group: "", version: "v1", resource: "endpoints", kind: "Endpoints", namespaced: true }, "going");
  await expect(endpoints.patch("late", "apply", body, { fieldManager: "test" })).rejects.toMatchObject(refused);
  expect(await storedBelow("/registry/secrets/going/")).toBe(0);
});

test("a namespace that is gone gets nothing new", async () => {
  await lagWith("gone");
  const going = (await current.json({ method: "DELETE", path: `${NAMESPACES}/gone` })) as object;
  await current.json({ method: "PUT", path: `${NAMESPACES}/gone/finalize`, body: { ...going, spec: { finalizers: [] } } });
  await expect(secret("gone")).rejects.toMatchObject({ status: { code: 404 } });
  expect(await storedBelow("/registry/secrets/gone/")).toBe(0);
});

test("a creation takes one transaction, and one more after a change of the namespace's labels", async () => {
  await lagWith("labelled");
  txns = 0;
  await secret("labelled", "first");
  expect(txns).toBe(1);
  await current.json({ method: "PUT", path: `${NAMESPACES}/labelled`, body: { metadata: { name: "labelled", labels: { a: "b" } } } });
  await secret("labelled", "second");
  expect(txns).toBe(3);
  await expect(secret("labelled", "second")).rejects.toMatchObject({ status: { reason: "AlreadyExists" } });
});

test("a kind whose definition was deleted gets nothing new", async () => {
  const schema = { openAPIV3Schema: { type: "object" } };
  const versions = [{ name: "v1", served: true, storage: true, schema }];
  const spec = { group: "example.com", scope: "Cluster", names: { plural: "things", kind: "Thing" }, versions };
  await post(current, DEFINITIONS, { metadata: { name: "things.example.com" }, spec });
  const thing = (name: string) =>
    post(lagging, "/apis/example.com/v1/things", { apiVersion: "example.com/v1", kind: "Thing", metadata: { name } });
  await until("the kind is served", () => thing("early"));
  expect(await storedBelow("/registry/example.com/")).toBe(1);
  lag();
  await current.json({ method: "DELETE", path: `${DEFINITIONS}/things.example.com` });
  await until("the definition is gone", async () => (await storedBelow("/registry/apiextensions.k8s.io/")) === 0);
  await expect(thing("late")).rejects.toMatchObject({ status: { code: 404 } });
  expect(await storedBelow("/registry/example.com/")).toBe(0);
});
