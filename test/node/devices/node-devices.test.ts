// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.ts";
import { createNodeClock, createNodeLog } from "../../../src/lib/host/node/index.ts";
import { NodeDevices } from "../../../src/node/devices/index.ts";
import { stored } from "../../kit/stored.ts";
import { until } from "../../kit/until.ts";
import { TestPlugin } from "./plugin.ts";

const RESOURCE = "test.example/thing";
let root: string;
let devices: NodeDevices;
let plugin: TestPlugin;
const ended = new Set<string>();

const open = async (): Promise<void> => {
  const log = createNodeLog({ level: "error" });
  devices = new NodeDevices({ clock: createNodeClock(), log, root, changed: () => {}, hasEnded: (uid) => ended.has(uid) });
  await devices.start();
};
const startPlugin = async (): Promise<void> => {
  plugin = new TestPlugin(root, ["a", "b", "c"]);
  await plugin.start();
  await until("its devices are known", async () => devices.resources().allocatable[RESOURCE] === "3");
};
beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "devices-"));
  ended.clear();
  await open();
  await startPlugin();
});
afterEach(() => {
  devices.stop();
  plugin.stop();
  rmSync(root, { recursive: true });
});
const podOf = (uid: string, counts: Readonly<Record<string, number>>, init: Readonly<Record<string, number>> = {}): Pod => {
  const containers = (all: Readonly<Record<string, number>>) =>
    Object.entries(all).map(([name, count]) => ({ name, resources: { limits: { [RESOURCE]: String(count) } } }));
  return stored<Pod>({ metadata: { name: uid, uid }, spec: { initContainers: containers(init), containers: containers(counts) } });
};
const idsOf = async (pod: Pod, container: string): Promise<string | undefined> =>
  (await devices.partsFor(pod, container))[0]?.envs[0]?.value;

test("a pod gets devices of its own, those that its plugin prefers, until it has ended", async () => {
  const [one, two, three] = [podOf("one", { c: 2 }), podOf("two", { c: 2 }), podOf("three", { c: 1 })];
  await devices.allocate(one);
  expect(await idsOf(one, "c")).toBe("c,b");
  expect(await devices.partsFor(one, "c")).toMatchObject([{ devices: [{ containerPath: "/dev/thing" }], mounts: [{ readOnly: true }] }]);
  expect(plugin.asked("PreStartContainer")).toEqual([{ devicesIds: ["c", "b"] }, { devicesIds: ["c", "b"] }]);
  const short = `requested number of devices unavailable for ${RESOURCE}. Requested: 2, Available: 1`;
  await expect(devices.allocate(two)).rejects.toThrow(short);
  await Promise.all([devices.allocate(three), expect(devices.allocate(podOf("four", { c: 1 }))).rejects.toThrow("Available: 0")]);
  ended.add("one");
  await devices.allocate(two);
  expect(await idsOf(two, "c")).toBe("c,b");
});

test("init containers pass theirs on", async () => {
  const pod = podOf("pod", { c: 2, d: 1 }, { i: 2 });
  await devices.allocate(pod);
  expect([await idsOf(pod, "i"), await idsOf(pod, "c"), await idsOf(pod, "d")]).toEqual(["c,b", "b,c", "a"]);
});

test("health changes what pods can get, and a plugin that ends leaves nothing", async () => {
  plugin.setHealth("a", "Unhealthy");
  await until("it counts less", async () => devices.resources().allocatable[RESOURCE] === "2");
  expect(devices.resources().capacity[RESOURCE]).toBe("3");
  const pod = podOf("pod", { c: 1 });
  await devices.allocate(pod);
  plugin.stop();
  await until("nothing is left", async () => devices.resources().allocatable[RESOURCE] === "0");
  await expect(devices.allocate(podOf("late", { c: 1 }))).rejects.toThrow(
    `no healthy devices present; cannot allocate unhealthy devices ${RESOURCE}`,
  );
  await startPlugin();
  expect(await idsOf(pod, "c")).toBe("c");
});

test("a container's status shows the health of its devices", async () => {
  const pod = podOf("pod", { c: 1 });
  await devices.allocate(pod);
  const resourceID = (await idsOf(pod, "c")) ?? "none";
  const readStatuses = () => pod.spec.containers.flatMap((container) => devices.resourceStatuses(pod, container));
  expect(readStatuses()).toEqual([{ name: RESOURCE, resources: [{ resourceID, health: "Healthy" }] }]);
  plugin.setHealth(resourceID, "Unhealthy");
  await until("it is unhealthy", () => readStatuses()[0]?.resources?.[0]?.health === "Unhealthy");
});

test("a node that starts anew knows who has what, and waits for its plugins", async () => {
  const pod = podOf("pod", { c: 1 });
  await devices.allocate(pod);
  devices.stop();
  await open();
  expect(devices.resources().allocatable).toEqual({ [RESOURCE]: "0" });
  await expect(devices.allocate(podOf("new", { c: 1 }))).rejects.toThrow(`cannot allocate unregistered device ${RESOURCE}`);
  await devices.allocate(pod);
  expect(await idsOf(pod, "c")).toBe("c");
  plugin.stop();
  await startPlugin();
  const other = podOf("new", { c: 3 });
  await expect(devices.allocate(other)).rejects.toThrow("Available: 2");
});

test("a resource that no plugin offers is the administrator's, and bad registrations are refused", async () => {
  await devices.allocate(
    stored<Pod>({
      metadata: { name: "p", uid: "p" },
      spec: { containers: [{ name: "c", resources: { limits: { "x.example/y": "1" } } }] },
    }),
  );
  const good = { version: "v1beta1", endpoint: "thing.sock", resourceName: RESOURCE };
  await expect(plugin.register({ ...good, version: "v2" })).rejects.toThrow("not supported by kubelet");
  await expect(plugin.register({ ...good, resourceName: "cpu" })).rejects.toThrow('the ResourceName "cpu" is invalid');
  await expect(plugin.register({ ...good, resourceName: "kubernetes.io/x" })).rejects.toThrow("is invalid");
  await expect(plugin.register({ ...good, endpoint: "../x.sock" })).rejects.toThrow("not the name of a socket");
});
