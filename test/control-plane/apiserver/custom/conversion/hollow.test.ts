import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { RESOURCES, resource } from "../../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../../src/kube/client/index.ts";
import { HOLLOW } from "../../../../../src/kube/meta/index.ts";
import { openSecureApi, type SecureApi } from "../../../../kit/secure-api.ts";
import { until } from "../../../../kit/until.ts";
import { definition } from "./converter.ts";

/** In a cluster without containers nobody converts: then versions differ in their names alone, and operators' objects can still be used. */

let at: SecureApi;
let client: RestClient;
const dialled: unknown[] = [];
const ADDRESS = "10.244.0.9";
const names = { name: "converter", namespace: "default" };
const service = { ...names, path: "/convert" };
/** In v1 a lock has a `code`, which v2 does not know, and v2 has a default of its own. */
function definitionWithLists(storage: "v1" | "v2") {
  const crd = JSON.parse(JSON.stringify(definition({ service }, storage)));
  const [v1, v2] = [0, 1].map((i) => crd.spec.versions[i].schema.openAPIV3Schema.properties.spec.properties);
  const text = { type: "string" };
  v1.locks = { type: "array", items: { type: "object", properties: { name: text, code: text } } };
  v2.locks = { type: "array", items: { type: "object", properties: { name: text } } };
  v2.hinge = { type: "string", default: "left" };
  return crd;
}
beforeAll(async () => {
  // Nothing may leave for an invented address, not even if this fails.
  at = await openSecureApi({ dial: (target) => Promise.reject(new Error(`dialled ${dialled.push(target)}`)) });
  client = at.as("root", ["system:masters"]);
  const create = (of: (typeof RESOURCES)[keyof typeof RESOURCES], body: object) =>
    client.resource(of as never, "default").create(body as never);
  await create(RESOURCES.serviceAccounts, { metadata: { name: "default" } });
  await create(RESOURCES.services, { metadata: names, spec: { ports: [{ port: 443 }] } });
  await create(RESOURCES.pods, { metadata: names, spec: { containers: [{ name: "c", image: "i" }] } });
  const containerStatuses = [{ name: "c", image: "i", imageID: "", ready: true, restartCount: 0, containerID: `${HOLLOW}1` }];
  const status = { podIPs: [{ ip: ADDRESS }], podIP: ADDRESS, containerStatuses };
  await client.resource(RESOURCES.pods, "default").patch(names.name, "merge", { status }, { subresource: "status" });
  await create(RESOURCES.endpointSlices, {
    metadata: { ...names, labels: { "kubernetes.io/service-name": names.name } },
    addressType: "IPv4",
    endpoints: [{ addresses: [ADDRESS], conditions: { ready: true }, targetRef: { kind: "Pod", ...names } }],
    ports: [{ name: "", port: 443 }],
  });
  await client.resource(RESOURCES.customResourceDefinitions).create(definitionWithLists("v1") as never);
  await until("doors are served", () => doors("v1").listAll());
});
afterAll(() => at.stop());

const doors = (version: string) => client.resource(resource("ex.dev", version, "doors", "Door", true), "default");

test("where the webhook's pods are hollow, only apiVersion changes", async () => {
  await doors("v1").create({ metadata: { name: "one" }, spec: { hostPort: "a.dev:80", note: "x" } } as never);
  expect(await doors("v2").get("one")).toMatchObject({ apiVersion: "ex.dev/v2", spec: { note: "x", color: "red" } });
  await doors("v2").patch("one", "merge", { spec: { note: "y" } });
  expect(await doors("v1").get("one")).toMatchObject({ apiVersion: "ex.dev/v1", spec: { note: "y", hostPort: "a.dev:80" } });
  expect(dialled).toEqual([]);
});

test("a write with a field that the stored version lacks is refused, also as a dry run", async () => {
  const lost = /spec\.host would be lost, because the pods of Door's conversion webhook are hollow.*Change the object only as ex\.dev\/v1/;
  const door = { metadata: { name: "two" }, spec: { host: "a.dev" } } as never;
  await expect(doors("v2").create(door)).rejects.toThrow(lost);
  await expect(doors("v2").create(door, { dryRun: true })).rejects.toThrow(lost);
  await doors("v2").create({ metadata: { name: "two" }, spec: { note: "x" } } as never);
  await expect(doors("v2").patch("two", "merge", { spec: { host: "a.dev" } })).rejects.toThrow(lost);
  await expect(doors("v2").patch("two", "merge", { spec: { hinge: "right" } })).rejects.toThrow("spec.hinge would be lost");
});

test("updates and deletions through another version keep the fields that it cannot show", async () => {
  const spec = { hostPort: "a.dev:80", note: "x", locks: [{ name: "front", code: "1234" }] };
  await doors("v1").create({ metadata: { name: "three", finalizers: ["ex.dev/hold"] }, spec } as never);
  const shown = await doors("v2").get("three");
  await doors("v2").update({ ...shown, spec: { hinge: "left", color: "red", locks: [{ name: "front" }] } } as never);
  const changed = doors("v2").patch("three", "merge", { spec: { locks: [{ name: "back" }, { name: "front" }] } });
  await expect(changed).rejects.toThrow("spec.locks[0].code would be lost");
  await expect(doors("v2").patch("three", "merge", { spec: { locks: null } })).rejects.toThrow("spec.locks[0].code would be lost");
  await doors("v2").delete("three");
  const { note: _removed, ...kept } = spec;
  expect(await doors("v1").get("three")).toHaveProperty("spec", { ...kept, color: "red" });
  await doors("v2").patch("three", "merge", { metadata: { finalizers: null } });
  await expect(doors("v1").get("three")).rejects.toThrow("not found");
});

test("an apply keeps the fields that another manager's version lacks", async () => {
  const apply = (fieldManager: string, version: string, spec: object) =>
    client.apply({ apiVersion: `ex.dev/${version}`, kind: "Door", metadata: { name: "applied" }, spec }, { fieldManager });
  const stored = async () => ((await doors("v1").get("applied")) as { spec?: object }).spec;
  await apply("user", "v2", { note: "x" });
  await apply("user", "v1", { note: "x", hostPort: "a.dev:80" });
  expect(await stored()).toEqual({ note: "x", hostPort: "a.dev:80", color: "red" });
  await apply("operator", "v2", { color: "blue" });
  await apply("user", "v1", { hostPort: "a.dev:81" });
  expect(await stored()).toEqual({ hostPort: "a.dev:81", color: "blue" });
  await doors("v1").patch("applied", "merge", { spec: { locks: [{ code: "1" }] } });
  await apply("operator", "v1", { note: "y" });
  await apply("operator", "v2", { note: "z" });
  expect(await stored()).toEqual({ hostPort: "a.dev:81", color: "red", note: "z", locks: [{ code: "1" }] });
});

test("a mutating policy for another version leaves the fields that it cannot see", async () => {
  const metadata = { name: "notes" };
  const rule = {
    apiGroups: ["ex.dev"],
    apiVersions: ["v2"],
    operations: ["CREATE", "UPDATE"],
    resources: ["doors"],
    resourceNames: ["mutated"],
  };
  const mutation = { patchType: "JSONPatch", jsonPatch: { expression: '[JSONPatch{op: "add", path: "/spec/note", value: "mutated"}]' } };
  const spec = { matchConstraints: { resourceRules: [rule] }, reinvocationPolicy: "Never", mutations: [mutation] };
  const apiVersion = "admissionregistration.k8s.io/v1";
  await client.apply({ apiVersion, kind: "MutatingAdmissionPolicy", metadata, spec });
  await client.apply({ apiVersion, kind: "MutatingAdmissionPolicyBinding", metadata, spec: { policyName: metadata.name } });
  await doors("v1").create({ metadata: { name: "mutated" }, spec: { hostPort: "a.dev:80" } } as never);
  const patched = await until("the policy is in force", async () => {
    const door = await doors("v1").patch("mutated", "merge", { spec: { note: "mine" } });
    return JSON.stringify(door).includes('"note":"mutated"') && door;
  });
  expect(patched).toMatchObject({ spec: { hostPort: "a.dev:80" } });
});

test("after the storage version has changed, an object that does not fit into it keeps its version and its fields", async () => {
  await doors("v1").create({ metadata: { name: "four" }, spec: { hostPort: "a.dev:80" } } as never);
  const definitions = client.resource(RESOURCES.customResourceDefinitions);
  await definitions.patch("doors.ex.dev", "merge", { spec: definitionWithLists("v2").spec });
  onTestFinished(() => definitions.patch("doors.ex.dev", "merge", { spec: definitionWithLists("v1").spec }).then(() => {}));
  await until("v2 is stored", () => doors("v2").create({ metadata: { name: "five" }, spec: { host: "a.dev" } } as never));
  for (const version of ["v1", "v2"]) await doors(version).patch("four", "merge", { spec: { note: version } });
  expect(await doors("v1").get("four")).toMatchObject({ spec: { hostPort: "a.dev:80", note: "v2" } });
});
