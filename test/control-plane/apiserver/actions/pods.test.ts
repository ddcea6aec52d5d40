import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

/** Binding and eviction: requests for a pod that change it with a rule of their own. */

const PODS = "/api/v1/namespaces/default/pods";
const BUDGETS = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
let api: SecureApi;
let client: RestClient;
beforeAll(async () => {
  api = await openSecureApi();
  client = api.as("admin", ["system:masters"]);
  await post("/api/v1/namespaces/default/serviceaccounts", { kind: "ServiceAccount", metadata: { name: "default" } });
  await post("/api/v1/nodes", { kind: "Node", metadata: { name: "n1", labels: { "topology.kubernetes.io/zone": "z1" } } });
});
afterAll(() => api.stop());

const send = (method: "POST" | "PUT", path: string, body: JsonObject): Promise<KubeObject> =>
  client.json<KubeObject>({ method, path, body: { apiVersion: "v1", ...body } });
const post = (path: string, body: JsonObject): Promise<KubeObject> => send("POST", path, body);
const read = (path: string) => client.json<KubeObject>({ method: "GET", path });
const codeOf = (request: Promise<unknown>): Promise<unknown> =>
  request.then(
    () => "done",
    ({ status }: { readonly status: { readonly code: number } }) => status.code,
  );

let made = 0;
async function pod(status?: JsonObject, labels: JsonObject = {}): Promise<KubeObject> {
  const name = `p${made++}`;
  const spec = { containers: [{ name: "c", image: "c" }], automountServiceAccountToken: false };
  const created = await post(PODS, { kind: "Pod", metadata: { name, labels }, spec });
  return status === undefined ? created : send("PUT", `${PODS}/${name}/status`, { ...(created as never as JsonObject), status });
}
const bind = (name: string, metadata: JsonObject, target: JsonObject = { name: "n1" }, path = `${PODS}/${name}/binding`) =>
  post(path, { kind: "Binding", metadata, target });

describe("a Binding", () => {
  test("to a name that no node can have is refused", async () => {
    const { name = "" } = (await pod()).metadata;
    await expect(bind(name, { name }, { name: "Node_1" })).rejects.toThrow('target.name: Invalid value: "Node_1"');
  });
  test.each([
    ["without the pod's name", () => ({}), 400],
    ["with another pod's name", () => ({ name: "other" }), 400],
    ["of a pod that was replaced", () => ({ name: "", uid: "another" }), 409],
    ["with an invalid label", () => ({ name: "", labels: { a: "not a value" } }), 422],
    ["with an invalid annotation", () => ({ name: "", annotations: { "not a key": "" } }), 422],
    ["that makes a mirror pod", () => ({ name: "", annotations: { "kubernetes.io/config.mirror": "x" } }), 422],
    ["of an older revision", () => ({ name: "", resourceVersion: "1" }), 409],
  ])("%s is refused", async (_what, metadataOf: () => JsonObject, code) => {
    const { name = "" } = (await pod()).metadata;
    const metadata = metadataOf();
    expect(await codeOf(bind(name, metadata["name"] === "" ? { ...metadata, name } : metadata))).toBe(code);
    expect((await read(`${PODS}/${name}`))["spec"]).not.toHaveProperty("nodeName");
  });

  test("that was created on its own needs a name, and its uid means nothing", async () => {
    const { name = "" } = (await pod()).metadata;
    const path = "/api/v1/namespaces/default/bindings";
    expect(await codeOf(bind(name, {}, { name: "n1" }, path))).toBe(400);
    await bind(name, { name, uid: "another" }, { name: "n1" }, path);
    expect(await read(`${PODS}/${name}`)).toMatchObject({ spec: { nodeName: "n1" } });
  });

  test.each([
    ["Node", { "topology.kubernetes.io/zone": "z1" }],
    [undefined, undefined],
  ])("to a target of kind %s gives the pod the labels %j", async (kind, labels) => {
    const { name = "" } = (await pod()).metadata;
    await bind(name, { name }, { name: "n1", ...(kind === undefined ? {} : { kind }) });
    const { metadata, status } = (await read(`${PODS}/${name}`)) as KubeObject & { readonly status: JsonObject };
    expect(metadata.labels).toEqual(labels);
    expect(status["conditions"]).toMatchObject([{ type: "PodScheduled", status: "True" }]);
  });
});

const evict = (name: string, deleteOptions: JsonObject = {}, more: JsonObject = {}) =>
  post(`${PODS}/${name}/eviction`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name }, deleteOptions, ...more });
const READY = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };

describe("an eviction", () => {
  const budget = async (app: string, status: JsonObject): Promise<void> => {
    const spec = { minAvailable: 1, selector: { matchLabels: { app } } };
    const created = await post(BUDGETS, { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: app }, spec });
    const whole = { observedGeneration: 1, disruptionsAllowed: 0, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1, ...status };
    await send("PUT", `${BUDGETS}/${app}/status`, { ...(created as never as JsonObject), status: whole });
  };

  test("that uses up a budget says so in the budget's status", async () => {
    await budget("last", { disruptionsAllowed: 1, currentHealthy: 2 });
    const [first, second] = [await pod(READY, { app: "last" }), await pod(READY, { app: "last" })];
    await evict(first.metadata.name ?? "");
    expect((await read(`${BUDGETS}/last`))["status"]).toMatchObject({
      disruptionsAllowed: 0,
      conditions: [{ type: "DisruptionAllowed", status: "False", reason: "InsufficientPods", observedGeneration: 1 }],
    });
    expect(await codeOf(evict(second.metadata.name ?? ""))).toBe(429);
  });

  test("that its budget refuses tells the reason that the controller gave", async () => {
    const condition = {
      type: "DisruptionAllowed",
      status: "False",
      reason: "SyncFailed",
      message: "no scale",
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    await budget("broken", { conditions: [condition] });
    const { name = "" } = (await pod(READY, { app: "broken" })).metadata;
    await expect(evict(name)).rejects.toMatchObject({
      status: { details: { causes: [{ message: expect.stringContaining("because it failed sync: no scale") }] } },
    });
  });

  test("with preconditions that fail leaves the pod as it was", async () => {
    const { name = "", resourceVersion } = (await pod(READY)).metadata;
    expect(await codeOf(evict(name, { preconditions: { uid: "another" } }))).toBe(409);
    expect(await codeOf(evict(name, { preconditions: { resourceVersion: "1" } }))).toBe(409);
    expect((await read(`${PODS}/${name}`)).metadata.resourceVersion).toBe(resourceVersion);
  });

  test.each([
    ["running", READY],
    ["pending", { phase: "Pending" }],
    ["finished", { phase: "Succeeded" }],
  ])("of the revision that a client saw deletes a pod that is %s", async (_what, status) => {
    const { name = "", resourceVersion = "" } = (await pod(status)).metadata;
    await evict(name, { preconditions: { resourceVersion } });
    expect(await codeOf(read(`${PODS}/${name}`))).toBe(404);
  });

  test("may not ignore errors of the store", async () => {
    const { name = "" } = (await pod()).metadata;
    expect(await codeOf(evict(name, { ignoreStoreReadErrorWithClusterBreakingPotential: true }))).toBe(422);
  });
});
