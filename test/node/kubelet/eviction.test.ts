import { describe, expect, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { ImageCollector, NodeGuard } from "../../../src/node/kubelet/eviction/index.ts";
import { pressuresOf, refuseUnder, victimOf, victimText } from "../../../src/node/kubelet/eviction/pressure.ts";
import { storageFault } from "../../../src/node/kubelet/eviction/storage.ts";
import type { MachineState, PodLoad } from "../../../src/node/kubelet/usage/index.ts";
import { MemoryCri } from "../../kit/memory-cri.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";

const MEBIBYTE = 1_048_576;
const disk = { capacityBytes: 1_000, availableBytes: 500, inodes: 100, inodesFree: 50 };
const stateOf = (machine: object, imagesDisk = disk): MachineState => {
  const calm = { availableBytes: 1_000 * MEBIBYTE, disk, processes: 10, processesMax: 1_000 };
  return { machine: { ...calm, ...machine }, imagesDisk } as unknown as MachineState;
};
const loadOf = (name: string, spec: object, used: { memory?: number; disk?: number; volume?: number } = {}): PodLoad => {
  const pod = {
    metadata: { name, uid: name },
    spec: { containers: [{ name: "a" }], ...spec },
    status: { qosClass: "BestEffort" },
  } as unknown as Pod;
  const container = { id: "1", name: "a", image: "i", startedMs: 0, cpuNanos: 0, cpuNanoCores: 0, rssBytes: 0, inodes: 0, logBytes: 0 };
  return {
    pod,
    containers: [{ ...container, workingSetBytes: (used.memory ?? 0) * MEBIBYTE, diskBytes: (used.disk ?? 0) * MEBIBYTE }],
    volumes: [{ name: "d", bytes: (used.volume ?? 0) * MEBIBYTE, inodes: 1 }],
  };
};
const asking = (memory: string): object => ({ containers: [{ name: "a", resources: { requests: { memory } } }] });

test("a node notices what it is short of", () => {
  expect(pressuresOf(stateOf({}))).toEqual([]);
  expect(pressuresOf(stateOf({ availableBytes: 50 * MEBIBYTE })).map(({ type }) => type)).toEqual(["MemoryPressure"]);
  expect(pressuresOf(stateOf({ disk: { ...disk, availableBytes: 99 } })).map(({ resource }) => resource)).toEqual(["ephemeral-storage"]);
  expect(pressuresOf(stateOf({ disk: { ...disk, inodesFree: 4 } })).map(({ resource }) => resource)).toEqual(["inodes"]);
  expect(pressuresOf(stateOf({}, { ...disk, availableBytes: 149 })).map(({ type }) => type)).toEqual(["DiskPressure"]);
  expect(pressuresOf(stateOf({ processes: 960 })).map(({ type }) => type)).toEqual(["PIDPressure"]);
});

describe("who has to go", () => {
  const [pressure] = pressuresOf(stateOf({ availableBytes: 50 * MEBIBYTE }));
  if (pressure === undefined) throw new Error("the node is short of memory");
  test("a pod that uses more than it asked for, then the least important, then the greediest", () => {
    const modest = loadOf("modest", asking("500Mi"), { memory: 400 });
    const small = loadOf("small", {}, { memory: 10 });
    const large = loadOf("large", {}, { memory: 100 });
    const critical = loadOf("critical", { priority: 2_000_001_000 }, { memory: 900 });
    expect(victimOf(pressure, [modest, small, large, critical])?.pod.metadata.name).toBe("large");
    expect(victimOf(pressure, [modest, small, loadOf("important", { priority: 5 }, { memory: 100 })])?.pod.metadata.name).toBe("small");
    expect(victimOf(pressure, [critical])).toBeUndefined();
  });
  test("is told what it used", () => {
    expect(victimText(pressure, loadOf("p", asking("10Mi"), { memory: 20 }))).toBe(
      "The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. Container a was using 20Mi, request is 10Mi, has larger consumption of memory. ",
    );
  });
  test("new pods stay away: those that asked for no memory, or all", () => {
    const { pod } = loadOf("p", {});
    expect(refuseUnder(["MemoryPressure"], pod)).toBe("The node had condition: [MemoryPressure]. ");
    expect(refuseUnder(["MemoryPressure"], { ...pod, status: { qosClass: "Burstable" } })).toBeUndefined();
    expect(refuseUnder(["DiskPressure"], { ...pod, status: { qosClass: "Burstable" } })).toBeDefined();
  });
});

describe("a pod may write", () => {
  const limited = { containers: [{ name: "a", resources: { limits: { "ephemeral-storage": "4Mi" } } }] };
  const volumes = [{ name: "d", emptyDir: { sizeLimit: "2Mi" } }];
  test("as much as its volumes and containers allow", () => {
    expect(storageFault(loadOf("p", { ...limited, volumes }, { disk: 1, volume: 2 }))?.message).toBeUndefined();
    expect(storageFault(loadOf("p", { volumes }, { volume: 3 }))?.message).toBe('Usage of EmptyDir volume "d" exceeds the limit "2Mi". ');
    expect(storageFault(loadOf("p", limited, { disk: 5 }))?.message).toBe(
      "Pod ephemeral local storage usage exceeds the total limit of containers 4Mi. ",
    );
  });
  test("in a sidecar no more than the sidecar's own limit", () => {
    const limit = (amount: string) => ({ resources: { limits: { "ephemeral-storage": amount } } });
    const spec = {
      initContainers: [{ name: "a", restartPolicy: "Always", ...limit("1Mi") }],
      containers: [{ name: "b", ...limit("8Mi") }],
    };
    expect(storageFault(loadOf("p", spec, { disk: 2 }))?.message).toBe('Container a exceeded its local ephemeral storage limit "1Mi". ');
  });
});

test("a pod over its own limit goes before one that a short node picks, and the node then looks again", async () => {
  const limited = { containers: [{ name: "a", resources: { limits: { "ephemeral-storage": "4Mi" } } }] };
  const loads = [loadOf("large", {}, { memory: 900 }), loadOf("writer", limited, { disk: 5 })];
  const clock = new MovableClock();
  const gone: string[] = [];
  const guard = new NodeGuard({
    clock,
    log: SILENT,
    guardsDisk: false,
    meter: {
      readMachine: async () => stateOf({ availableBytes: 50 * MEBIBYTE }),
      read: async () => ({ pods: loads.filter(({ pod }) => !gone.includes(pod.metadata.name)) }),
    } as never,
    images: { collect: async () => {} } as never,
    pods: () => loads.map(({ pod }) => pod).filter(({ metadata }) => !gone.includes(metadata.name)),
    evict: ({ metadata }) => gone.push(metadata.name),
    evicted: () => {},
    changed: () => {},
  });
  guard.start();
  for (const expected of [["writer"], ["writer", "large"]]) {
    clock.advance(10_000);
    await until("a round has passed", async () => gone.length === expected.length);
    expect(gone).toEqual(expected);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await guard.stop();
});

test("an image that cannot be removed does not keep the others", async () => {
  const clock = new MovableClock();
  const cri = new MemoryCri(() => clock.wallMs());
  const removed: string[] = [];
  cri.listImages = async () =>
    ["used", "free"].map((id) => ({ id, tags: [], digests: [], sizeBytes: 1, user: undefined, isPinned: false }));
  cri.removeImage = async (id?: string) => {
    if (id === "used") throw new Error("a container uses it");
    removed.push(id ?? "");
  };
  const images = new ImageCollector({ pulls: { forgetGone: async () => {} }, cri, clock, log: SILENT });
  await images.collectAll();
  clock.advance(120_000);
  await images.collectAll();
  expect(removed).toEqual(["free"]);
});
