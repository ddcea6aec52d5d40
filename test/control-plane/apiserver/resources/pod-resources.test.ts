import { afterAll, beforeAll, expect, test } from "vitest";
import { defaultPodLevelResources } from "../../../../src/control-plane/apiserver/resources/pod-resources.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

const cpu = (amount: string) => ({ cpu: amount });
const PAGES = { "hugepages-2Mi": "4Mi" };

test.each<[string, JsonObject, JsonObject[], JsonObject]>([
  ["an empty one stays empty", {}, [{ limits: cpu("1") }], {}],
  [
    "a request is the containers' sum",
    { limits: cpu("4") },
    [{ requests: cpu("1") }, { requests: cpu("1") }],
    { limits: cpu("4"), requests: cpu("2") },
  ],
  ["or else the pod's limit", { limits: cpu("4") }, [{}], { limits: cpu("4"), requests: cpu("4") }],
  [
    "a limit is the containers' sum",
    { requests: cpu("1") },
    [{ limits: cpu("1") }, { limits: cpu("2") }],
    { limits: cpu("3"), requests: cpu("1") },
  ],
  ["but at least the request", { requests: cpu("2") }, [{ limits: cpu("1") }], { limits: cpu("2"), requests: cpu("2") }],
  ["an unlimited container leaves the pod unlimited", { requests: cpu("1") }, [{ limits: cpu("1") }, {}], { requests: cpu("1") }],
  [
    "huge pages come from any container",
    { requests: cpu("1") },
    [{ limits: PAGES }, {}],
    { limits: PAGES, requests: { ...cpu("1"), ...PAGES } },
  ],
])("pod-level resources: %s", (_, resources, containers, expected) => {
  const spec: JsonObject = { resources, containers: containers.map((resources) => ({ resources })) };
  defaultPodLevelResources(spec);
  expect(spec["resources"]).toEqual(expected);
});

test("pod-level requests cover the largest init container with the sidecars before it", () => {
  const container = (amount: string, more: JsonObject = {}): JsonObject => ({ resources: { requests: cpu(amount) }, ...more });
  const spec: JsonObject = {
    resources: { limits: cpu("4") },
    initContainers: [container("100m", { restartPolicy: "Always" }), container("2")],
    containers: [container("500m"), container("250m")],
  };
  defaultPodLevelResources(spec);
  expect(spec["resources"]).toEqual({ limits: cpu("4"), requests: cpu("2100m") });
});

let api: SecureApi;
const admin = () => api.as("root", ["system:masters"]);
beforeAll(async () => {
  api = await openSecureApi();
  await admin()
    .resource(RESOURCES.serviceAccounts, "default")
    .create({ metadata: { name: "default" } });
});
afterAll(() => api?.stop());

test("a pod's defaults decide its QoS class, and writes that omit them keep them", async () => {
  const pods = admin().resource(RESOURCES.pods, "default");
  const amounts = { cpu: "1", memory: "1Gi" };
  const containers = [{ name: "c", image: "x", resources: { limits: amounts } }];
  const created = await pods.create({ metadata: { name: "a" }, spec: { resources: { requests: cpu("1") }, containers } });
  expect([created.spec.resources, created.status?.qosClass]).toEqual([{ limits: amounts, requests: amounts }, "Guaranteed"]);
  for (const part of ["", "/resize"]) {
    const body = { ...created, metadata: { name: "a" }, spec: { ...created.spec, resources: undefined } };
    const written = await admin().json<KubeObject>({ method: "PUT", path: `/api/v1/namespaces/default/pods/a${part}`, body });
    expect([written["spec"], written.metadata.generation], part).toEqual([created.spec, 1]);
  }
});

test("a pod with a claim can be resized, and a status update that omits the claim's status keeps it", async () => {
  const pods = admin().resource(RESOURCES.pods, "default");
  const container = (amount: string) => ({ name: "c", image: "x", resources: { requests: cpu(amount), claims: [{ name: "gpu" }] } });
  const resourceClaims = [{ name: "gpu", resourceClaimTemplateName: "t" }];
  const created = await pods.create({ metadata: { name: "b" }, spec: { resourceClaims, containers: [container("1")] } });
  const resourceClaimStatuses = [{ name: "gpu", resourceClaimName: "b-gpu" }];
  const reported = await pods.updateStatus({ ...created, status: { ...created.status, resourceClaimStatuses } });
  const kept = await pods.updateStatus({ ...reported, status: { ...created.status } });
  expect(kept.status?.resourceClaimStatuses).toEqual(resourceClaimStatuses);
  const body = { ...kept, spec: { ...kept.spec, containers: [container("2")] } };
  const resized = await admin().json<KubeObject>({ method: "PUT", path: "/api/v1/namespaces/default/pods/b/resize", body });
  expect(resized["spec"]).toMatchObject({ containers: [container("2")] });
});
