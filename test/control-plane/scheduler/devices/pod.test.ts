import { describe, expect, test } from "vitest";
import { NodeInfo, podInfo } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { extendedRequests } from "../../../../src/control-plane/scheduler/devices/extended.ts";
import { DeviceFinder } from "../../../../src/control-plane/scheduler/devices/index.ts";
import type { DeviceClass, Pod, ResourceClaim, ResourceSlice } from "../../../../src/kube/api/index.ts";
import { claim, device, exactly, firstOf, shared, slice } from "./kit.ts";

/** What becomes of a pod and its claims, as kube-scheduler's plugin DynamicResources 1.36 decides. `at`: its function. */

const GPU = { metadata: { name: "gpu" }, spec: { extendedResourceName: "example.com/gpu" } };
const NOW = "2026-03-01T10:00:00Z";
interface State {
  readonly claims?: readonly ResourceClaim[];
  readonly slices?: readonly ResourceSlice[];
  readonly classes?: readonly object[];
  readonly requests?: Readonly<Record<string, string>>;
  readonly allocatable?: Readonly<Record<string, string>>;
  readonly uses?: readonly object[];
  readonly status?: object;
}
const SLICES = [slice("n1", [device("g1"), device("g2")])];
function finderOf({ claims = [], slices = SLICES, classes = [GPU] }: State): DeviceFinder {
  const all = classes as readonly DeviceClass[];
  return new DeviceFinder({
    objects: {
      claim: (_, name) => claims.find(({ metadata }) => metadata.name === name),
      claims: () => claims,
      claimsVersion: () => "1",
      slices: () => slices,
      slicesVersion: () => "1",
      classes: () => all,
      classOf: (name) => all.find(({ metadata }) => metadata.name === name),
    },
    shareId: () => "a-share",
    nowMs: () => Date.parse(NOW),
    bindingMs: () => 60_000,
    monotonicMs: () => 0,
    searchMs: () => undefined,
  });
}
function podOf({ claims = [], requests = {}, uses, status = {} }: State) {
  const resourceClaims = uses ?? claims.map(({ metadata }) => ({ name: metadata.name, resourceClaimName: metadata.name }));
  const spec = { resourceClaims, containers: [{ name: "main", resources: { requests } }] };
  return podInfo({ metadata: { name: "p", namespace: "n", uid: "u" }, spec, status } as never);
}
function nodeOf({ allocatable = {} }: State): NodeInfo {
  const node = new NodeInfo("n1");
  node.setNode({ metadata: { name: "n1" }, status: { allocatable } } as never);
  return node;
}
/** What is said of the pod, of its node, or what it gets there; then what may be freed for it. */
function decide(state: State): string {
  const search = finderOf(state).start(podOf(state));
  if (search === undefined) return "nothing to do";
  if (typeof search === "string") return `nowhere: ${search}`;
  const found = search.on(nodeOf(state));
  const { releasable } = search;
  const frees = releasable === undefined ? "" : `; ${releasable.kind} ${releasable.claim.metadata.name}`;
  if (typeof found === "string") return `not here: ${found}${frees}`;
  const names = found.map(
    ({ claim: name, allocation }) => `${name}=${allocation?.devices.results?.map((r) => r.device).join() ?? "as it is"}`,
  );
  return names.join(" ");
}

const named = (name: string, more: { metadata?: object; status?: object } = {}, ...requests: object[]): ResourceClaim => {
  const made = claim(requests.length === 0 ? [exactly("r")] : requests, {}, name);
  return { ...made, metadata: { ...made.metadata, uid: `u-${name}`, ...more.metadata }, status: more.status ?? {} } as ResourceClaim;
};
const at = (node: string) => ({ nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] }] });
const has = (devices: object[], node = "n1", more: object = {}) => ({
  allocation: {
    devices: { results: devices.map((one) => ({ request: "r", driver: "gpu.example.com", pool: "n1", ...one })) },
    nodeSelector: at(node),
    ...more,
  },
});
const reserved = (...uids: string[]) => ({ reservedFor: uids.map((uid) => ({ resource: "pods", name: uid, uid })) });
const SLOW = { device: "g1", bindingConditions: ["Attached"], bindingFailureConditions: ["Broken"] };
const said = (type: string) => ({
  devices: [{ driver: "gpu.example.com", pool: "n1", device: "g1", conditions: [{ type, status: "True", reason: "R", message: "m" }] }],
});
const TEMPLATE = [{ name: "c", resourceClaimTemplateName: "t" }];
const OWNER = { ownerReferences: [{ kind: "Pod", name: "p", uid: "u", controller: true }] };
const made = { resourceClaimStatuses: [{ name: "c", resourceClaimName: "c1" }] };

const DECISIONS: readonly { readonly at: string; readonly state: string; readonly given: State; readonly decision: string }[] = [
  { at: "PreFilter", state: "it has no claims", given: {}, decision: "nothing to do" },
  { at: "PreFilter", state: "its claim is free to be allocated", given: { claims: [named("a")] }, decision: "a=g1" },
  {
    at: "PreFilter",
    state: "its claim is allocated",
    given: { claims: [named("a", { status: has([{ device: "g2" }]) })] },
    decision: "a=as it is",
  },
  {
    at: "PreFilter",
    state: "one claim is allocated, and one is not",
    given: { claims: [named("a", { status: has([{ device: "g1" }]) }), named("b")] },
    decision: "a=as it is b=g2",
  },
  {
    at: "foreachPodResourceClaim",
    state: "its claim does not exist",
    given: { uses: [{ name: "c", resourceClaimName: "gone" }] },
    decision: 'nowhere: could not find ResourceClaim "n/gone"',
  },
  {
    at: "foreachPodResourceClaim",
    state: "its claim is being deleted",
    given: { claims: [named("a", { metadata: { deletionTimestamp: NOW } })] },
    decision: 'nowhere: resourceclaim "a" is being deleted',
  },
  {
    at: "resourceclaim.Name",
    state: "the claim of its template is not made yet",
    given: { uses: TEMPLATE },
    decision: 'nowhere: pod "n/p": ResourceClaim not created yet',
  },
  {
    at: "resourceclaim.Name",
    state: "no claim was needed for its template",
    given: { uses: TEMPLATE, status: { resourceClaimStatuses: [{ name: "c" }] } },
    decision: "nothing to do",
  },
  {
    at: "resourceclaim.IsForPod",
    state: "the claim of its template belongs to another pod",
    given: { claims: [named("c1")], uses: TEMPLATE, status: made },
    decision: "nowhere: ResourceClaim n/c1 was not created for Pod n/p (Pod is not owner)",
  },
  {
    at: "resourceclaim.IsForPod",
    state: "the claim of its template is its own",
    given: { claims: [named("c1", { metadata: OWNER })], uses: TEMPLATE, status: made },
    decision: "c1=g1",
  },
  {
    at: "validateDeviceClass",
    state: "the class of an alternative does not exist",
    given: { claims: [named("a", {}, firstOf("r", {}, { deviceClassName: "gone" }))] },
    decision: "nowhere: request r/way1: device class gone does not exist",
  },
  {
    at: "Filter",
    state: "the devices of its claim are on another node, and no other pod uses them",
    given: { claims: [named("a", { status: has([{ device: "g1" }], "n2") })] },
    decision: "not here: resourceclaim not available on the node; deallocate a",
  },
  {
    at: "PostFilter",
    state: "the same, and another pod uses them",
    given: { claims: [named("a", { status: { ...has([{ device: "g1" }], "n2"), ...reserved("other") } })] },
    decision: "not here: resourceclaim not available on the node",
  },
  {
    at: "isClaimReadyForBinding",
    state: "its device is still being prepared",
    given: { claims: [named("a", { status: has([SLOW], "n1", { allocationTimestamp: "2026-03-01T09:59:30Z" }) })] },
    decision: "a=as it is",
  },
  {
    at: "isClaimTimeout",
    state: "its device should have been prepared by now",
    given: {
      claims: [named("a", { status: { ...has([SLOW], "n1", { allocationTimestamp: "2026-03-01T09:58:30Z" }), ...reserved("u") } })],
    },
    decision: "not here: resourceclaim not available on the node; deallocate a",
  },
  {
    at: "isClaimReadyForBinding",
    state: "its device could not be prepared",
    given: { claims: [named("a", { status: { ...has([SLOW]), ...said("Broken") } })] },
    decision: "not here: resourceclaim not available on the node; deallocate a",
  },
  {
    at: "isClaimReadyForBinding",
    state: "its device was prepared long ago",
    given: {
      claims: [named("a", { status: { ...has([SLOW], "n1", { allocationTimestamp: "2026-01-01T00:00:00Z" }), ...said("Attached") } })],
    },
    decision: "a=as it is",
  },
  {
    at: "filterExtendedResources",
    state: "it asks for an extended resource that a class stands for",
    given: { requests: { "example.com/gpu": "2" } },
    decision: "=g1,g2",
  },
  {
    at: "filterExtendedResources",
    state: "it asks for the class by its own name",
    given: { requests: { "deviceclass.resource.kubernetes.io/gpu": "1" } },
    decision: "=g1",
  },
  {
    at: "filterExtendedResources",
    state: "a device plugin of the node has the resource",
    given: { requests: { "example.com/gpu": "2" }, allocatable: { "example.com/gpu": "8" } },
    decision: "",
  },
  {
    at: "hasDeviceClassMappedExtendedResource",
    state: "no class stands for the resource",
    given: { requests: { "example.com/other": "2" } },
    decision: "nothing to do",
  },
  {
    at: "findExtendedResourceClaim",
    state: "an earlier attempt left its claim for extended resources",
    given: {
      requests: { "example.com/gpu": "2" },
      claims: [named("old", { metadata: { ...OWNER, annotations: { "resource.kubernetes.io/extended-resource-claim": "true" } } })],
      uses: [],
    },
    decision: "not here: cannot schedule extended resource claim; delete old",
  },
];
test.each(DECISIONS)("$state ($at)", ({ given, decision }) => expect(decide(given)).toBe(decision));

test("of several classes for one resource the newest counts, and of equals the first by name (extendedresourcecache)", () => {
  const classes = ["b", "a", "old"].map((name) => ({
    metadata: { name, creationTimestamp: name === "old" ? "2025-01-01T00:00:00Z" : NOW },
    spec: { extendedResourceName: "example.com/gpu" },
  }));
  const search = finderOf({ classes }).start(podOf({ requests: { "example.com/gpu": "1" } }));
  const [reservation] = typeof search === "object" ? search.on(nodeOf({})) : [];
  expect(reservation).toMatchObject({ extended: { requests: [{ exactly: { deviceClassName: "a" } }] } });
});

test("a device counts as taken, and its claim as under way, until the allocation is written", () => {
  const claims = [named("a"), named("b")];
  const finder = finderOf({ claims });
  const start = (name: string) => finder.start(podOf({ uses: [{ name, resourceClaimName: name }] }));
  const first = start("a");
  const steps = typeof first === "object" ? first.on(nodeOf({})) : "";
  if (typeof steps === "string") throw new Error(steps);
  finder.assume(steps);
  expect(start("a")).toBe("resource claim n/a is in the process of being allocated");
  const second = start("b");
  expect(typeof second === "object" && second.on(nodeOf({}))).toMatchObject([{ allocation: { devices: { results: [{ device: "g2" }] } } }]);
  const written = named("a", { metadata: { resourceVersion: "2" }, status: { allocation: steps[0]?.allocation } });
  finder.claims.wrote(written);
  finder.settle(steps);
  const later = start("b");
  expect(typeof later === "object" && later.on(nodeOf({}))).toMatchObject([{ allocation: { devices: { results: [{ device: "g2" }] } } }]);
});

test("nodes score by how early the alternatives are that a pod gets there (computeScore)", () => {
  const claims = [named("a", {}, firstOf("r", { count: 2 }, {}))];
  const two = finderOf({ claims }).start(podOf({ claims }));
  const one = finderOf({ claims, slices: [slice("n1", [shared("g", "1Gi")])] }).start(podOf({ claims }));
  const scores = [two, one].map((search) => {
    if (typeof search !== "object") return undefined;
    search.on(nodeOf({}));
    return search.scoreOn(nodeOf({}));
  });
  expect(scores).toEqual([8, 7]);
});

describe("containers that ask for an extended resource (createRequestsAndMappings)", () => {
  const container = (name: string, count: number, more: object = {}) => ({
    name,
    resources: { requests: { cpu: "1", "example.com/gpu": String(count) } },
    ...more,
  });
  const of = (initContainers: object[], containers: object[]) => {
    const pod = { object: { spec: { initContainers, containers } as unknown as Pod["spec"] } } as never;
    const { requests, mappings } = extendedRequests(pod, ["example.com/gpu"], () => "gpu");
    return [
      requests.map(({ name, exactly: asked }) => `${name}:${asked?.count}`),
      mappings.map((m) => `${m.containerName}>${m.requestName}`),
    ];
  };
  test("each has its own request", () => {
    const requests = ["container-0-request-1:1", "container-1-request-1:2"];
    expect(of([], [container("a", 1), container("b", 2)])).toEqual([requests, ["a>container-0-request-1", "b>container-1-request-1"]]);
  });
  test("an init container uses the devices of later ones, and asks only for what they lack", () => {
    const requests = ["container-0-request-1:1", "container-1-request-1:2"];
    const uses = ["main>container-1-request-1", "init>container-1-request-1", "init>container-0-request-1"];
    expect(of([container("init", 3)], [container("main", 2)])).toEqual([requests, uses]);
  });
  test("init containers that end share one more request, that of the one that lacks most", () => {
    const requests = ["container-1-request-1:4", "container-2-request-1:1"];
    const uses = [
      "main>container-2-request-1",
      "a>container-2-request-1",
      "a>container-1-request-1",
      "b>container-2-request-1",
      "b>container-1-request-1",
    ];
    expect(of([container("a", 2), container("b", 5)], [container("main", 1)])).toEqual([requests, uses]);
  });
});
