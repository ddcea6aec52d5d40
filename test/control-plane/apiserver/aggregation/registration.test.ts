import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { customApiService, planRegistration } from "../../../../src/control-plane/apiserver/aggregation/registration.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const LABEL = "kube-aggregator.kubernetes.io/automanaged";
const object = (managed: string | undefined, version = 100): KubeObject => ({
  ...customApiService({ group: "example.com", version: "v1" }),
  metadata: { name: "v1.example.com", ...(managed === undefined ? {} : { labels: { [LABEL]: managed } }) },
  spec: { group: "example.com", version: "v1", groupPriorityMinimum: 1_000, versionPriority: version },
});

/** The table of kube-aggregator's autoregister controller: what is there, what is wanted, and what happens at a start and later. */
test.each([
  [undefined, undefined, [], []],
  [undefined, "onstart", ["create"], []],
  [undefined, "true", ["create"], ["create"]],
  ["-", undefined, [], []],
  ["-", "onstart", [], []],
  ["-", "true", [], []],
  ["onstart", undefined, ["delete"], []],
  ["onstart", "onstart", ["update"], []],
  ["onstart", "true", ["update"], []],
  ["true", undefined, ["delete"], ["delete"]],
  ["true", "onstart", ["update"], []],
  ["true", "true", ["update"], ["update"]],
])("with %s there and %s wanted, a start does %j, and a later look %j", (current, wanted, atStart, later) => {
  const existing = current === undefined ? [] : [object(current === "-" ? undefined : current, 1)];
  const plan = (isStart: boolean) =>
    planRegistration(existing, wanted === undefined ? [] : [object(wanted)], isStart).map(({ kind }) => kind);
  expect([plan(true), plan(false)]).toEqual([atStart, later]);
});

describe("versions of a custom resource definition", () => {
  const SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices";
  const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  let api: SecureApi;
  let client: RestClient;
  beforeAll(async () => {
    api = await openSecureApi();
    client = api.as("admin", ["system:masters"]);
  });
  afterAll(() => api.stop());
  const send = (method: "GET" | "POST" | "PUT" | "DELETE", path: string, body?: JsonObject) =>
    client.json<KubeObject>({ method, path, ...(body === undefined ? {} : { body }) });
  const read = (name: string) => send("GET", `${SERVICES}/${name}`).catch(() => undefined);

  test("have an APIService each while they are served", async () => {
    const version = (name: string, served: boolean): JsonObject => ({
      ...{ name, served, storage: name === "v1", schema: { openAPIV3Schema: { type: "object" } } },
    });
    const names = { plural: "cars", singular: "car", kind: "Car" };
    const spec = { group: "example.com", scope: "Namespaced", names, versions: [version("v1", true), version("v2", false)] };
    const metadata = { name: "cars.example.com" };
    await send("POST", DEFINITIONS, { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata, spec });
    const made = await until("it is registered", () => read("v1.example.com"));
    expect(made).toMatchObject({
      metadata: { labels: { [LABEL]: "true" } },
      spec: { groupPriorityMinimum: 1_000, versionPriority: 100 },
      status: { conditions: [{ type: "Available", status: "True", reason: "Local" }] },
    });
    expect(await read("v2.example.com")).toBeUndefined();

    await send("DELETE", `${SERVICES}/v1.example.com`);
    await until("it is back", () => read("v1.example.com"));
    await send("DELETE", `${DEFINITIONS}/cars.example.com`);
    await until("it is gone", async () => (await read("v1.example.com")) === undefined);
  });
});
