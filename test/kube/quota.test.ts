import { expect, test } from "vitest";
import { formatQuantity } from "../../src/kube/meta/index.ts";
import { podOfExtended, scopesMatch, usageOf, withExtended } from "../../src/kube/quota/index.ts";

const claim = (...requests: object[]) => ({
  kind: "ResourceClaim",
  apiVersion: "resource.k8s.io/v1",
  metadata: { name: "c" },
  spec: { devices: { requests } },
});
const CLAIMS = { group: "resource.k8s.io", resource: "resourceclaims" };
const gpu = (more: object = {}) => ({ deviceClassName: "gpu", allocationMode: "ExactCount", ...more });

test("claims take devices of their classes from quotas; of alternatives the greatest number counts", () => {
  const firstAvailable = [gpu({ count: 2 }), gpu({ count: 4 }), { deviceClassName: "nic", allocationMode: "All" }];
  const used = usageOf(CLAIMS, claim({ name: "a", exactly: gpu({ count: 1 }) }, { name: "b", firstAvailable }) as never);
  expect(Object.fromEntries([...used].map(([name, q]) => [name, formatQuantity(q)]))).toEqual({
    "count/resourceclaims.resource.k8s.io": "1",
    "gpu.deviceclass.resource.k8s.io/devices": "5",
    "nic.deviceclass.resource.k8s.io/devices": "32",
  });
});

test.each([
  { name: "its devices, by the resource's name and the class's", made: {}, left: "3" },
  { name: "nothing that its pod has taken", made: { extended: "true", uid: "u" }, left: undefined },
  { name: "its devices, when it only says that it was made for the pod", made: { extended: "true", uid: "other" }, left: "3" },
  { name: "its devices, when the pod has another claim for that", made: { extended: "true", uid: "u", named: "another" }, left: "3" },
])("a claim for an extended resource takes $name", ({ made: { extended = "false", uid = "", named = "c" }, left }) => {
  const owner = { apiVersion: "v1", kind: "Pod", name: "p", uid, controller: true };
  const annotations = { "resource.kubernetes.io/extended-resource-claim": extended };
  const object = {
    ...claim({ name: "a", exactly: gpu({ count: 3 }) }),
    metadata: { name: "c", annotations, ownerReferences: [owner] },
  } as never;
  const pod = {
    metadata: { name: "p", uid: "u" },
    spec: { containers: [{ name: "c", resources: { requests: { "example.com/gpu": "3" } } }] },
    status: { extendedResourceClaimStatus: { resourceClaimName: named } },
  } as never;
  const classes = [{ metadata: { name: "gpu" }, spec: { extendedResourceName: "example.com/gpu" } }] as never;
  const used = withExtended(object, usageOf(CLAIMS, object), { classes, pod, claims: [] });
  const amount = used.get("requests.example.com/gpu");
  expect(amount && formatQuantity(amount)).toBe(left);
  expect(podOfExtended(object)).toBe(extended === "true" ? "p" : undefined);
});

const PODS = { group: "", resource: "pods" };
const CLAIMS_OF_VOLUMES = { group: "", resource: "persistentvolumeclaims" };
const cpu = (n: string) => ({ requests: { cpu: n }, limits: { cpu: n } });
const texts = (of: { group: string; resource: string }, object: object, nowMs?: number) =>
  Object.fromEntries(
    [...usageOf(of, { metadata: { name: "o" }, ...object } as never, nowMs)].map(([name, q]) => [name, formatQuantity(q)]),
  );

test.each<[string, object, string, string]>([
  ["as its spec says before it runs", {}, "1", "1"],
  ["what its node still gives while it shrinks", { containerStatuses: [{ name: "c", resources: cpu("4") }] }, "4", "4"],
  ["what it asks for while it grows", { containerStatuses: [{ name: "c", resources: cpu("500m") }] }, "1", "1"],
  [
    "what was allocated, of what a node never gives",
    {
      containerStatuses: [{ name: "c", resources: cpu("500m"), allocatedResources: { cpu: "700m" } }],
      conditions: [{ type: "PodResizePending", reason: "Infeasible" }],
    },
    "700m",
    "500m",
  ],
])("a pod takes %s", (_, status, requests, limits) => {
  const used = texts(PODS, { spec: { containers: [{ name: "c", resources: cpu("1") }] }, status });
  expect([used["requests.cpu"], used["limits.cpu"]]).toEqual([requests, limits]);
});
test("a pod that hangs in its deletion is only counted as an object", () => {
  const metadata = { name: "p", deletionTimestamp: "2026-03-01T10:00:00Z", deletionGracePeriodSeconds: 30 };
  const at = (time: string) => texts(PODS, { metadata, spec: { containers: [] } }, Date.parse(time));
  expect([at("2026-03-01T10:00:29Z"), at("2026-03-01T10:00:31Z")]).toEqual([{ "count/pods": "1", pods: "1" }, { "count/pods": "1" }]);
});
test("a claim takes what its driver began to give, and belongs to every class of its volume's attributes", () => {
  const spec = { resources: { requests: { storage: "2Gi" } }, volumeAttributesClassName: "gold" };
  const status = { allocatedResources: { storage: "8Gi" }, currentVolumeAttributesClassName: "silver" };
  expect(texts(CLAIMS_OF_VOLUMES, { spec, status })["requests.storage"]).toBe("8Gi");
  const inClass = (operator: string, ...values: readonly string[]) => {
    const matchExpressions = [{ scopeName: "VolumeAttributesClass", operator, values }];
    const quota = { metadata: { name: "q" }, spec: { scopeSelector: { matchExpressions } } };
    return scopesMatch(CLAIMS_OF_VOLUMES, quota as never, { metadata: { name: "c" }, spec, status } as never);
  };
  expect([inClass("In", "gold"), inClass("In", "silver"), inClass("In", "lead"), inClass("DoesNotExist")]).toEqual([
    true,
    true,
    false,
    false,
  ]);
});
