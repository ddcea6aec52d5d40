import { describe, expect, test } from "vitest";
import { claimsOf, planEviction } from "../../../src/control-plane/controllers/devicetainteviction/plan.ts";
import type { DeviceTaint, DeviceTaintRule, DeviceToleration, Pod, ResourceClaim, ResourceSlice } from "../../../src/kube/api/index.ts";

const ADDED = "2026-01-01T00:00:00Z";
const ADDED_MS = Date.parse(ADDED);
const meta = (name: string, uid = `u-${name}`) => ({ name, namespace: "shop", uid, resourceVersion: "1", creationTimestamp: ADDED });
const slice = (taints: readonly DeviceTaint[], generation = 1): ResourceSlice => ({
  apiVersion: "resource.k8s.io/v1",
  kind: "ResourceSlice",
  metadata: meta(`s-${generation}`),
  spec: { driver: "gpu.dev", pool: { name: "a", generation, resourceSliceCount: 1 }, nodeName: "a", devices: [{ name: "g1", taints }] },
});
const claim = (tolerations: readonly DeviceToleration[] = [], more: Partial<ResourceClaim> = {}): ResourceClaim => ({
  apiVersion: "resource.k8s.io/v1",
  kind: "ResourceClaim",
  metadata: meta("c"),
  spec: { devices: { requests: [] } },
  status: {
    allocation: { devices: { results: [{ request: "r", driver: "gpu.dev", pool: "a", device: "g1", tolerations }] } },
    reservedFor: [{ resource: "pods", name: "p", uid: "u-p" }],
  },
  ...more,
});
const broken: DeviceTaint = { key: "broken", effect: "NoExecute", timeAdded: ADDED };
const until = (seconds?: number, more: Partial<DeviceToleration> = {}): DeviceToleration => ({
  operator: "Exists",
  effect: "NoExecute",
  ...(seconds === undefined ? {} : { tolerationSeconds: seconds }),
  ...more,
});

const leavesAtMs = (claims: readonly ResourceClaim[], slicesOf: () => readonly ResourceSlice[]): number | undefined =>
  planEviction(claims, { slicesOf, rules: [] })?.atMs;

describe("a pod leaves a tainted device", () => {
  test.each<{ name: string; taints: readonly DeviceTaint[]; tolerations: readonly DeviceToleration[]; at: number | undefined }>([
    { name: "from when the taint was added", taints: [broken], tolerations: [], at: 0 },
    {
      name: "never, where the taint concerns new pods alone",
      taints: [{ ...broken, effect: "NoSchedule" }],
      tolerations: [],
      at: undefined,
    },
    { name: "never, where it tolerates the taint", taints: [broken], tolerations: [until()], at: undefined },
    { name: "when its toleration ends", taints: [broken], tolerations: [until(30), until(60)], at: 30_000 },
    { name: "at once with a negative time", taints: [broken], tolerations: [until(-5)], at: 0 },
    { name: "where it tolerates another taint", taints: [broken], tolerations: [until(undefined, { key: "hot" })], at: 0 },
    { name: "where its toleration names no effect", taints: [broken], tolerations: [{ operator: "Exists" }], at: 0 },
    {
      name: "at the earliest time of several taints",
      taints: [broken, { key: "hot", effect: "NoExecute", timeAdded: "2026-01-01T00:00:10Z" }],
      tolerations: [until(60, { key: "broken" }), until(5, { key: "hot" })],
      at: 15_000,
    },
  ])("$name", ({ taints, tolerations, at }) => {
    const atMs = leavesAtMs([claim(tolerations)], () => [slice(taints)]);
    expect(atMs).toBe(at === undefined ? undefined : ADDED_MS + at);
  });
  test("as its pool's newest generation says", () => {
    expect(leavesAtMs([claim()], () => [slice([broken], 1), slice([], 2)])).toBeUndefined();
    expect(leavesAtMs([claim()], () => [])).toBeUndefined();
  });
});

describe("a pod uses a claim", () => {
  const pod = (use: object, status: object = {}): Pod =>
    ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: meta("p"),
      spec: { resourceClaims: [{ name: "gpu", ...use }], containers: [] },
      status,
    }) as unknown as Pod;
  const made = { resourceClaimStatuses: [{ name: "gpu", resourceClaimName: "c" }] };
  const owned = (uid: string) => ({
    metadata: { ...meta("c"), ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "p", uid, controller: true }] },
  });
  test.each([
    { name: "that it names", pod: pod({ resourceClaimName: "c" }), claim: claim(), uses: 1 },
    { name: "that was made for it", pod: pod({ resourceClaimTemplateName: "t" }, made), claim: claim([], owned("u-p")), uses: 1 },
    {
      name: "not one made for its predecessor",
      pod: pod({ resourceClaimTemplateName: "t" }, made),
      claim: claim([], owned("u-o")),
      uses: 0,
    },
    {
      name: "that was made for its extended resources",
      pod: pod({ resourceClaimName: "other" }, { extendedResourceClaimStatus: { resourceClaimName: "c" } }),
      claim: claim([], owned("u-p")),
      uses: 1,
    },
    { name: "not before it is reserved", pod: pod({ resourceClaimName: "c" }), claim: claim([], { status: {} }), uses: 0 },
  ])("$name", ({ pod: user, claim: of, uses }) => {
    expect(claimsOf(user, (name) => (name === "c" ? of : undefined))).toHaveLength(uses);
  });
});

test.each([
  { name: "without a selector evicts nothing", deviceSelector: undefined, evicts: false },
  { name: "with an empty selector evicts from every device", deviceSelector: {}, evicts: true },
  { name: "evicts from the device that it names", deviceSelector: { driver: "gpu.dev", pool: "a", device: "g1" }, evicts: true },
  { name: "leaves other pools alone", deviceSelector: { driver: "gpu.dev", pool: "b" }, evicts: false },
])("a DeviceTaintRule $name", ({ deviceSelector, evicts }) => {
  const rule = { metadata: meta("r"), spec: { deviceSelector, taint: broken } } as DeviceTaintRule;
  expect(planEviction([claim()], { slicesOf: () => [], rules: [rule] })).toEqual(evicts ? { atMs: ADDED_MS, rules: [rule] } : undefined);
});
