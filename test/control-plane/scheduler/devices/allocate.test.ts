// Tier change: it is too slow for the quick tier.
import { expect, test } from "vitest";
import { byTime } from "../../../../src/control-plane/scheduler/devices/patience.ts";
import { cel, claim, DRIVER, device, exactly, firstOf, found, shared, slice, summary } from "./kit.ts";

/**
 * Which devices claims get, as kube-scheduler 1.37 decides with its default features. `at`: the function of its allocator (package
 * structured/internal/incubating) that does so.
 */
const NONE = "cannot allocate all claims";
const THREE = [slice("n1", [device("g1"), device("g2", { model: "b", numa: 1 }), device("g3", { numa: 1, memory: "40Gi" })])];
const SAME_NUMA = { constraints: [{ matchAttribute: `${DRIVER}/numa` }] };
const OWN_MODEL = { constraints: [{ requests: ["r"], distinctAttribute: `${DRIVER}/model` }] };
const HOT = { taints: [{ key: "hot", effect: "NoSchedule" }] };
const one = (request: object, more?: object) => [claim([request], more)];

interface Decision {
  readonly state: string;
  readonly given: Parameters<typeof summary>[0];
  readonly decision: string;
  readonly at: string;
}
const decide = (at: string, state: string, given: Decision["given"], decision: string): Decision => ({ at, state, given, decision });

const REQUESTS: readonly Decision[] = [
  decide("allocateOne", "one device is asked for", { claims: one(exactly("r")), slices: THREE }, "r=g1"),
  decide("allocateOne", "two", { claims: one(exactly("r", { count: 2 })), slices: THREE }, "r=g1,r=g2"),
  decide("allocateOne", "more than there are", { claims: one(exactly("r", { count: 4 })), slices: THREE }, NONE),
  decide("validateDeviceRequest", "all", { claims: one(exactly("r", { allocationMode: "All" })), slices: THREE }, "r=g1,r=g2,r=g3"),
  decide(
    "allocateOne",
    "all of none",
    { claims: one(exactly("r", { deviceClassName: "none", allocationMode: "All" })), slices: THREE },
    NONE,
  ),
  decide("deviceInUse", "another claim has the first", { claims: one(exactly("r")), slices: THREE, taken: [{ device: "g1" }] }, "r=g2"),
  decide(
    "deviceInUse",
    "all are asked for, and another claim has one",
    { claims: one(exactly("r", { allocationMode: "All" })), slices: THREE, taken: [{ device: "g1" }] },
    NONE,
  ),
  decide(
    "deviceInUse",
    "two claims of a pod",
    { claims: [claim([exactly("a")]), claim([exactly("b", { count: 2 })])], slices: THREE },
    "a=g1 b=g2,b=g3",
  ),
  decide(
    "validateDeviceRequest",
    "a class that does not exist",
    { claims: one(exactly("r", { deviceClassName: "gone" })), slices: THREE },
    'claim n/c, request r: could not retrieve device class gone: deviceclass.resource.k8s.io "gone" not found',
  ),
  decide(
    "Allocate",
    "more devices than a claim can have",
    { claims: [claim([exactly("a", { count: 20 }), exactly("b", { count: 13 })])], slices: THREE },
    "claim n/c: number of requested devices 33 exceeds the claim limit of 32",
  ),
];

const SELECTORS: readonly Decision[] = [
  ["an attribute", `device.attributes["${DRIVER}"].model == "b"`, "r=g2"],
  ["a capacity", `device.capacity["${DRIVER}"].memory.compareTo(quantity("10Gi")) > 0`, "r=g3"],
  ["a version", `device.attributes["${DRIVER}"].version.isGreaterThan(semver("1.0.0"))`, "r=g1"],
  ["an attribute of another domain", 'device.attributes["other.dev"].link', "r=g1"],
  ["a domain that no device has", '"x" in device.attributes["missing.dev"]', NONE],
  [
    "an attribute that is missing",
    `device.attributes["${DRIVER}"].nope == "b"`,
    "claim n/c: selector #0 on device gpu.example.com/n1/g1: CEL runtime error: no such key: nope. consider using CEL optional chaining (.? followed by orValue()) or guarding the check with has() for optional fields",
  ],
].map(([state = "", expression = "", decision = ""]) =>
  decide("selectorsMatch", `selected by ${state}`, { claims: one(exactly("r", cel(expression))), slices: THREE }, decision),
);

const ALTERNATIVES: readonly Decision[] = [
  decide("allocateOne", "the first alternative is there", { claims: one(firstOf("r", {}, { count: 2 })), slices: THREE }, "r/way0=g1"),
  decide(
    "allocateOne",
    "only the second is",
    { claims: one(firstOf("r", { count: 9 }, { count: 2 })), slices: THREE },
    "r/way1=g1,r/way1=g2",
  ),
  decide(
    "allocateOne",
    "the first alternative leaves nothing for the next request",
    { claims: [claim([firstOf("a", { count: 3 }, { count: 1 }), exactly("b")])], slices: THREE },
    "a/way1=g1 b=g2".replace(" ", ","),
  ),
  decide(
    "allocateOne",
    "the first alternative would make too many for the claim",
    {
      claims: [
        claim([firstOf("a", { count: 20 }, { count: 1 }), exactly("b", { count: 20, ...cel(`device.attributes["${DRIVER}"].numa > 20`) })]),
      ],
      slices: [
        slice(
          "n1",
          Array.from({ length: 42 }, (_, i) => device(`d${String(i).padStart(2, "0")}`, { numa: i })),
        ),
      ],
    },
    ["a/way1=d00", ...Array.from({ length: 20 }, (_, i) => `b=d${i + 21}`)].join(),
  ),
];

const ADMIN: readonly Decision[] = [
  decide(
    "allocateDevice",
    "an administrator looks at a device that another claim has",
    { claims: one(exactly("r", { adminAccess: true })), slices: THREE, taken: [{ device: "g1" }] },
    "r=g1",
  ),
  decide(
    "foreachAllocatedDevice (plugin)",
    "only an administrator has the device",
    { claims: one(exactly("r")), slices: THREE, taken: [{ device: "g1", adminAccess: true }] },
    "r=g1",
  ),
  decide(
    "allocatingDeviceForClaim",
    "an administrator asks for two",
    { claims: one(exactly("r", { adminAccess: true, count: 2 })), slices: THREE },
    "r=g1,r=g2",
  ),
];

const CONSTRAINTS: readonly Decision[] = [
  decide(
    "matchAttributeConstraint",
    "two of one numa node",
    { claims: one(exactly("r", { count: 2 }), SAME_NUMA), slices: THREE },
    "r=g2,r=g3",
  ),
  decide(
    "distinctAttributeConstraint",
    "two of different models",
    { claims: one(exactly("r", { count: 2 }), OWN_MODEL), slices: THREE },
    "r=g1,r=g2",
  ),
  decide(
    "distinctAttributeConstraint",
    "three of different models",
    { claims: one(exactly("r", { count: 3 }), OWN_MODEL), slices: THREE },
    NONE,
  ),
  decide(
    "matchAttributeConstraint",
    "an attribute that no device has",
    { claims: one(exactly("r"), { constraints: [{ matchAttribute: "other.dev/nope" }] }), slices: THREE },
    NONE,
  ),
  decide(
    "matchAttributeConstraint",
    "it concerns another request",
    { claims: one(exactly("r"), { constraints: [{ requests: ["s"], matchAttribute: "other.dev/nope" }] }), slices: THREE },
    "r=g1",
  ),
  decide(
    "allocateDevice",
    "all devices, which have no common value",
    { claims: one(exactly("r", { allocationMode: "All" }), SAME_NUMA), slices: THREE },
    `claim n/c, request r: cannot add device ${DRIVER}/n1/g2 because a claim constraint would not be satisfied`,
  ),
];

const tolerating = (toleration: object) => one(exactly("r", { tolerations: [toleration] }));
const tainted = (effect: string) => [slice("n1", [device("g1", { taints: [{ key: "hot", value: "x", effect }] })])];
const TAINTS: readonly Decision[] = [
  decide("taintPreventsAllocation", "the device is tainted", { claims: one(exactly("r")), slices: tainted("NoSchedule") }, NONE),
  decide("taintPreventsAllocation", "pods that use it are evicted", { claims: one(exactly("r")), slices: tainted("NoExecute") }, NONE),
  decide("taintPreventsAllocation", "its taint has no effect", { claims: one(exactly("r")), slices: tainted("None") }, "r=g1"),
  decide(
    "taintTolerated",
    "the request tolerates it",
    { claims: tolerating({ key: "hot", operator: "Exists" }), slices: tainted("NoSchedule") },
    "r=g1",
  ),
  decide(
    "taintTolerated",
    "it tolerates another value",
    { claims: tolerating({ key: "hot", value: "y" }), slices: tainted("NoSchedule") },
    NONE,
  ),
  decide(
    "taintTolerated",
    "it tolerates another effect",
    { claims: tolerating({ key: "hot", operator: "Exists", effect: "NoSchedule" }), slices: tainted("NoExecute") },
    NONE,
  ),
  decide(
    "taintPreventsAllocation",
    "another device is not",
    { claims: one(exactly("r")), slices: [slice("n1", [device("hot", HOT), device("g2")])] },
    "r=g2",
  ),
];

const asking = (memory: string) => one(exactly("r", { capacity: { requests: { memory } } }));
const RANGE = { default: "1Gi", validRange: { min: "1Gi", max: "4Gi", step: "512Mi" } };
const VALUES = { default: "1Gi", validValues: ["1Gi", "2Gi", "4Gi"] };
const ofShared = (policy?: object) => [slice("n1", [shared("d", "8Gi", policy)])];
const has = (memory: string) => [{ device: "d", shareID: "x", consumedCapacity: { memory } }];
const CAPACITY: readonly Decision[] = [
  decide("GetConsumedCapacityFromRequest", "a share of a device", { claims: asking("3Gi"), slices: ofShared() }, "r=d:3Gi"),
  decide("CmpRequestOverCapacity", "the others leave enough", { claims: asking("3Gi"), slices: ofShared(), taken: has("5Gi") }, "r=d:3Gi"),
  decide("CmpRequestOverCapacity", "the others leave too little", { claims: asking("3Gi"), slices: ofShared(), taken: has("6Gi") }, NONE),
  decide(
    "fillEmptyRequest",
    "no amount is asked for, and there is no policy",
    { claims: one(exactly("r")), slices: ofShared() },
    "r=d:8Gi",
  ),
  decide("fillEmptyRequest", "no amount is asked for", { claims: one(exactly("r")), slices: ofShared(RANGE) }, "r=d:1Gi"),
  decide("roundUpRange", "less than the smallest share", { claims: asking("1Mi"), slices: ofShared(RANGE) }, "r=d:1Gi"),
  decide("roundUpRange", "between two steps", { claims: asking("1100Mi"), slices: ofShared(RANGE) }, "r=d:1536Mi"),
  decide("violateValidRange", "more than the largest share", { claims: asking("5Gi"), slices: ofShared(RANGE) }, NONE),
  decide("roundUpValidValues", "between two values", { claims: asking("3Gi"), slices: ofShared(VALUES) }, "r=d:4Gi"),
  decide("violateValidValues", "above all values", { claims: asking("5Gi"), slices: ofShared(VALUES) }, NONE),
  decide(
    "requestsContainNonExistCapacity",
    "a capacity that the device has not",
    { claims: one(exactly("r", { capacity: { requests: { cores: "1" } } })), slices: ofShared() },
    NONE,
  ),
  decide("CmpRequestOverCapacity", "a device that is not shared, and large enough", { claims: asking("10Gi"), slices: THREE }, "r=g3"),
  decide(
    "allocatingCapacity",
    "two claims of a pod share a device",
    { claims: [claim([exactly("a", { capacity: { requests: { memory: "5Gi" } } })]), ...asking("3Gi")], slices: ofShared() },
    "a=d:5Gi r=d:3Gi",
  ),
];

const counted = (name: string, memory: string) =>
  device(name, { consumesCounters: [{ counterSet: "card", counters: { memory: { value: memory } } }] });
const part = { resourceSliceCount: 2 };
const card = (memory: string) => slice("n1", [], part, { sharedCounters: [{ name: "card", counters: { memory: { value: memory } } }] });
const PARTS = [card("40Gi"), slice("n1", [counted("whole", "40Gi"), counted("half1", "20Gi"), counted("half2", "20Gi")], part)];
const COUNTERS: readonly Decision[] = [
  decide("checkAvailableCounters", "the whole card is free", { claims: one(exactly("r")), slices: PARTS }, "r=whole"),
  decide(
    "checkAvailableCounters",
    "half of it is taken",
    { claims: one(exactly("r")), slices: PARTS, taken: [{ device: "half2" }] },
    "r=half1",
  ),
  decide("checkAvailableCounters", "all of it is taken", { claims: one(exactly("r")), slices: PARTS, taken: [{ device: "whole" }] }, NONE),
  decide(
    "deallocateCountersForDevice",
    "two parts, after the whole was tried",
    { claims: one(exactly("r", { count: 2 })), slices: PARTS },
    "r=half1,r=half2",
  ),
  decide(
    "validateDeviceCounterConsumption",
    "a device uses a counter that its pool has not",
    { claims: one(exactly("r")), slices: [slice("n1", [counted("whole", "1Gi")])] },
    "invalid resource pools were encountered",
  ),
  decide(
    "getAndValidateCounterSets",
    "a set of counters is there twice",
    { claims: one(exactly("r")), slices: [card("1Gi"), card("1Gi")] },
    "invalid resource pools were encountered",
  ),
];

const [old, half, other] = [
  slice("n1", [device("old")]),
  slice("n1", [device("new")], { generation: 2, ...part }),
  slice("n1", [device("more")], { generation: 2, ...part }),
];
const elsewhere = (devices: object[], pool = {}, more = {}) => slice("n2", devices, { name: "n1", ...pool }, more);
const anywhere = (place: object, devices: object[] = [device("net")]) =>
  slice("", devices, { name: "net" }, { nodeName: undefined, ...place });
const inZone = (...values: string[]) => ({
  nodeSelector: { nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values }] }] },
});
const POOLS: readonly Decision[] = [
  decide("GatherPools", "half of a pool's new generation is there", { claims: one(exactly("r")), slices: [old, half] }, NONE),
  decide("GatherPools", "all of it is", { claims: one(exactly("r", { count: 2 })), slices: [old, half, other] }, "r=new,r=more"),
  decide(
    "validateDeviceRequest",
    "all devices of a pool that changes",
    { claims: one(exactly("r", { allocationMode: "All" })), slices: [half] },
    `claim n/c, request r: asks for all devices, but resource pool ${DRIVER}/n1 is currently being updated`,
  ),
  decide(
    "checkSlicesInPool",
    "the pool's newer generation is on another node",
    { claims: one(exactly("r")), slices: [slice("n1", [device("old")], part), elsewhere([device("new")], { generation: 2 })] },
    NONE,
  ),
  decide(
    "validateDeviceNames",
    "two devices of a pool have one name",
    { claims: one(exactly("r")), slices: [slice("n1", [device("d")], part), slice("n1", [device("d")], part)] },
    "invalid resource pools were encountered",
  ),
  decide("NodeMatches", "devices of another node", { claims: one(exactly("r")), slices: THREE, node: "n2" }, NONE),
  decide("NodeMatches", "devices of all nodes", { claims: one(exactly("r")), slices: [anywhere({ allNodes: true })] }, "r=net"),
  decide(
    "NodeMatches",
    "devices of the node's zone",
    { claims: one(exactly("r")), slices: [anywhere(inZone("a"))], labels: { zone: "a" } },
    "r=net",
  ),
  decide(
    "NodeMatches",
    "devices of another zone",
    { claims: one(exactly("r")), slices: [anywhere(inZone("b"))], labels: { zone: "a" } },
    NONE,
  ),
  decide(
    "isSelectable",
    "each device says where it is",
    {
      claims: one(exactly("r")),
      slices: [anywhere({ perDeviceNodeSelection: true }, [device("there", { nodeName: "n2" }), device("here", { nodeName: "n1" })])],
    },
    "r=here",
  ),
  decide(
    "GatherPools",
    "one pool's devices have to be prepared before pods are bound",
    { claims: one(exactly("r")), slices: [slice("n1", [device("slow", { bindingConditions: ["Ready"] })]), anywhere({ allNodes: true })] },
    "r=net",
  ),
];

const ALL = { REQUESTS, SELECTORS, ALTERNATIVES, ADMIN, CONSTRAINTS, TAINTS, CAPACITY, COUNTERS, POOLS };
for (const [part, decisions] of Object.entries(ALL))
  test.each(decisions)(`${part.toLowerCase()}: $state ($at)`, ({ given, decision }) => expect(summary(given)).toBe(decision));

test("the allocation says where its devices are, and what drivers are told", () => {
  const config = [{ requests: ["r"], opaque: { driver: DRIVER, parameters: { b: 2 } } }, { requests: ["other"] }];
  const slow = device("slow", { bindingConditions: ["Ready"], bindingFailureConditions: ["Broken"] });
  const place = { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] }] };
  expect(found({ claims: one(exactly("r"), { config }), slices: [slice("n1", [slow])] })).toEqual([
    {
      devices: {
        results: [
          { request: "r", driver: DRIVER, pool: "n1", device: "slow", bindingConditions: ["Ready"], bindingFailureConditions: ["Broken"] },
        ],
        config: [
          { source: "FromClass", opaque: { driver: DRIVER, parameters: { a: 1 } } },
          { source: "FromClaim", opaque: { driver: DRIVER, parameters: { b: 2 } } },
        ],
      },
      nodeSelector: place,
    },
  ]);
});

test("a configuration for some of the requests names them, and is listed once", () => {
  const claims = [claim([exactly("a"), exactly("b"), exactly("c")], { config: [{ requests: ["a", "b"] }] })];
  expect(found({ claims, slices: THREE })).toMatchObject([
    { devices: { config: [{ source: "FromClass" }, { source: "FromClaim", requests: ["a", "b"] }] } },
  ]);
});

test("devices of several nodes bind a claim to the zones that they have in common, and one that is attached to its node", () => {
  const two = [claim([exactly("r", { count: 2 })])];
  const zones = (...more: { bindsToNode: boolean }[]) =>
    found({
      claims: two,
      slices: [anywhere(inZone("a", "b")), slice("", [device("d", ...more)], { name: "o" }, { nodeName: undefined, ...inZone("a") })],
      labels: { zone: "a" },
    });
  expect(zones()).toMatchObject([
    { nodeSelector: { nodeSelectorTerms: [{ matchExpressions: [{ values: ["a", "b"] }, { values: ["a"] }] }] } },
  ]);
  expect(zones({ bindsToNode: true })).toMatchObject([{ nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ values: ["n1"] }] }] } }]);
});

test("a search without an end is given up, and one for a device that is not there ends soon", () => {
  const many = slice(
    "n1",
    Array.from({ length: 60 }, (_, i) => device(`d${i}`, { numa: i % 20 })),
  );
  const sets = [exactly("a", { count: 3 }), exactly("b", { count: 3 })];
  const each = { constraints: [{ matchAttribute: `${DRIVER}/numa` }] };
  expect(summary({ claims: [claim(sets, each)], slices: [many] })).toBe(NONE);
  const never = { constraints: [{ distinctAttribute: `${DRIVER}/numa` }] };
  expect(summary({ claims: [claim([exactly("a", { count: 21 })], never)], slices: [many] })).toBe(
    "node n1: timed out trying to allocate devices",
  );
  // With a time instead, which stands still here until the clock was read often enough.
  let readings = 0;
  const patience = byTime(10, () => Math.floor(readings++ / 5_000) * 10);
  expect(summary({ claims: [claim([exactly("a", { count: 21 })], never)], slices: [many], patience })).toContain("timed out");
  expect(readings).toBe(5_001);
  expect(summary({ claims: [claim([exactly("a", { count: 9 }), exactly("b", { deviceClassName: "none" })])], slices: [many] })).toBe(NONE);
});

const inSteps = (validRange: object) => [slice("n1", [shared("s", "8Gi", { default: "1", validRange })])];
const wantsMemory = (memory: string, more: object = {}) => one(exactly("r", { capacity: { requests: { memory } }, ...more }));
const INVALID = 'claim n/c, request r: checking capacity for device gpu.example.com/n1/s: capacity "memory": ';
test.each([
  decide("roundUpRange", "a fractional step", { claims: wantsMemory("250m"), slices: inSteps({ min: "100m", step: "100m" }) }, "r=s:300m"),
  decide("roundUpRange", "the step's format", { claims: wantsMemory("1024"), slices: inSteps({ min: "0", step: "1024k" }) }, "r=s:1024k"),
  decide(
    "roundUpRange",
    "a request finer than a thousandth",
    { claims: wantsMemory("1500u"), slices: inSteps({ min: "1m", step: "1m" }) },
    `${INVALID}capacity request cannot be represented in the device's range arithmetic: request 1500u is not a representable milli value`,
  ),
  decide(
    "CmpRequestOverCapacity",
    "a negative request",
    { claims: wantsMemory("-1"), slices: [slice("n1", [shared("s", "8Gi")])] },
    `${INVALID}capacity value is negative`,
  ),
  decide(
    "validateDeviceRequest",
    "all devices, of which one is used up",
    {
      claims: wantsMemory("1Gi", { allocationMode: "All" }),
      slices: [slice("n1", [shared("s", "8Gi"), shared("t", "8Gi")])],
      taken: [{ device: "s", shareID: "x", consumedCapacity: { memory: "8Gi" } }],
    },
    NONE,
  ),
  decide(
    "allocateOne",
    "an alternative with a huge count",
    { claims: one(firstOf("r", { count: 2n ** 63n - 1n }, {})), slices: THREE },
    "r/way1=g1",
  ),
  decide(
    "GatherPools",
    "all devices, while a pool with counters is incomplete on another node",
    {
      claims: one(exactly("r", { allocationMode: "All" })),
      slices: [
        ...THREE,
        slice("n2", [], { resourceSliceCount: 2 }, { sharedCounters: [{ name: "set", counters: { a: { value: "1" } } }] }),
      ],
    },
    "r=g1,r=g2,r=g3",
  ),
])("$at: $state", ({ given, decision }) => {
  expect(summary(given)).toBe(decision);
});
