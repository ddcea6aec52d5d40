import { describe, expect, test } from "vitest";
import type { Node, Pod } from "../../../src/kube/api/index.ts";
import { allocationIn, refusePod, reviewResize, withAllocation } from "../../../src/node/kubelet/allocation/index.ts";
import { ownResources, shownResources } from "../../../src/node/kubelet/config/index.ts";

const node = {
  metadata: { name: "n", labels: { disk: "fast" } },
  spec: {},
  status: { allocatable: { cpu: "2", memory: "1Gi", "ephemeral-storage": "10Gi", pods: "3" } },
} as unknown as Node;
const podOf = (uid: string, spec: object, status: object = {}): Pod =>
  ({ metadata: { name: uid, namespace: "n", uid, generation: 1 }, spec: { containers: [], ...spec }, status }) as unknown as Pod;
const asking = (requests: object, more: object = {}): object => ({ containers: [{ name: "a", resources: { requests } }], ...more });
const busy = podOf(
  "busy",
  asking(
    { cpu: "1500m" },
    {
      containers: [{ name: "a", ports: [{ hostPort: 80, containerPort: 80, protocol: "TCP" }], resources: { requests: { cpu: "1500m" } } }],
    },
  ),
);

describe("a node refuses", () => {
  const cases: readonly (readonly [string, object, string, string])[] = [
    [
      "more processors than are free",
      asking({ cpu: "1" }),
      "OutOfcpu",
      "Node didn't have enough resource: cpu, requested: 1000, used: 1500, capacity: 2000",
    ],
    [
      "more memory than it has",
      asking({ memory: "2Gi" }),
      "OutOfmemory",
      "Node didn't have enough resource: memory, requested: 2147483648, used: 0, capacity: 1073741824",
    ],
    [
      "pods for other nodes",
      { nodeSelector: { disk: "slow" } },
      "NodeAffinity",
      "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    ],
    [
      "a port of the machine that is taken",
      { containers: [{ name: "a", ports: [{ hostPort: 80, containerPort: 8080, protocol: "TCP" }] }] },
      "NodePorts",
      "Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    ],
    [
      "pods for another system",
      { os: { name: "windows" } },
      "PodOSNotSupported",
      "Failed to admit pod as the OS field doesn't match node OS",
    ],
    [
      "settings of the kernel that reach other pods",
      { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "1" }] } },
      "SysctlForbidden",
      'forbidden sysctl: "kernel.msgmax" not allowlisted',
    ],
  ];
  test.each(cases)("%s", (_name, spec, reason, message) => {
    const rejection = refusePod(podOf("new", spec), node, [busy]);
    expect(rejection?.reason).toBe(reason);
    expect(rejection?.message).toBe(message);
  });
  test("nothing that fits, and no resource that it has never heard of", () => {
    expect(refusePod(podOf("new", asking({ cpu: "500m", "example.com/dongle": "1" })), node, [busy])).toBeUndefined();
  });
  test("a pod too many", () => {
    const others = ["a", "b", "c"].map((uid) => podOf(uid, {}));
    expect(refusePod(podOf("new", {}), node, others)?.reason).toBe("OutOfpods");
  });
});

describe("a pod that asks for other resources", () => {
  const given = { requests: { cpu: "100m" } };
  const status = { containerStatuses: [{ name: "a", resources: given, allocatedResources: given.requests }] };
  const wishing = (cpu: string): Pod => podOf("p", asking({ cpu }), status);
  const review = (cpu: string) => reviewResize(wishing(cpu), allocationIn(wishing(cpu)), () => ({ node, others: [busy], canLimit: true }));
  test("gets them where there is room", () => {
    expect(review("400m")).toMatchObject({ kind: "granted" });
    expect(review("100m")).toEqual({ kind: "settled" });
  });
  test("waits for others to leave, or for ever, and runs with what it has", () => {
    expect(review("1")).toMatchObject({ kind: "pending", why: { reason: "Deferred" } });
    expect(review("3")).toMatchObject({
      kind: "pending",
      why: { reason: "Infeasible", message: "Node didn't have enough capacity: cpu, requested: 3000, capacity: 2000" },
    });
    const pod = wishing("1");
    expect(withAllocation(pod, allocationIn(pod)).spec.containers[0]?.resources).toEqual(given);
  });
});

test("limits that the node cannot hold a container to are not changed, but requests are", () => {
  const given = { requests: { cpu: "100m" }, limits: { cpu: "200m", memory: "20Mi" } };
  const status = { containerStatuses: [{ name: "a", resources: given, allocatedResources: given.requests }] };
  const review = (resources: object) => {
    const pod = podOf("p", { containers: [{ name: "a", resources: { ...given, ...resources } }] }, status);
    return reviewResize(pod, allocationIn(pod), () => ({ node, others: [], canLimit: false }));
  };
  expect(review({})).toEqual({ kind: "settled" });
  expect(review({ requests: { cpu: "150m" } })).toMatchObject({ kind: "granted" });
  for (const limits of [
    { cpu: "300m", memory: "20Mi" },
    { cpu: "200m", memory: "30Mi" },
  ])
    expect(review({ limits })).toMatchObject({
      kind: "pending",
      why: { reason: "Infeasible", message: expect.stringContaining("no control groups") },
    });
});

test("limits of the whole pod are shown with a container's own, and are not taken for them afterwards", () => {
  const own = { requests: { memory: "10Mi" }, limits: { memory: "40Mi" } };
  const containers = [{ name: "a", resources: own }, { name: "b" }];
  const pod = podOf("whole", { containers, resources: { limits: { cpu: "200m", memory: "80Mi" } } });
  const shown = { requests: { memory: "10Mi", cpu: "200m" }, limits: { memory: "40Mi", cpu: "200m" } };
  expect(shownResources(pod, own)).toEqual(shown);
  expect(shownResources(pod, {})).toEqual({});
  expect(ownResources(pod, "a", shown)).toEqual(own);
});
