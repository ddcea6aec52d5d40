// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Pod, RESOURCES } from "../../../../src/kube/api/index.ts";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";

const clock = new MovableClock();
const cri = new MemoryCri(() => clock.wallMs());
let node: NodeApi;
beforeAll(async () => {
  node = await NodeApi.open(cri, clock);
});
afterAll(() => node.stop());

const resize = (name: string, resources: object): Promise<Pod> =>
  node.pods().patch(name, "strategic", { spec: { containers: [{ name, resources }] } }, { subresource: "resize" });
const isSettled = ({ status }: Pod): boolean => !status.conditions?.some(({ type }) => type.startsWith("PodResize"));
const cpuLimit = ({ status }: Pod): string | undefined => status.containerStatuses?.[0]?.resources?.limits?.["cpu"];

test("a container goes on with more processors, and starts again for memory where it wants so", async () => {
  const resizePolicy = [{ resourceName: "memory", restartPolicy: "RestartContainer" }];
  const resources = { requests: { cpu: "10m", memory: "10Mi" }, limits: { cpu: "100m", memory: "20Mi" } };
  await node.create("grow", { containers: [{ name: "grow", image: "i", resizePolicy, resources }] });
  await node.untilPod("grow", "runs", isReady);
  await resize("grow", { requests: { cpu: "15m" }, limits: { cpu: "150m" } });
  const grown = await node.untilPod("grow", "has more", (pod) => cpuLimit(pod) === "150m" && isSettled(pod));
  expect(grown.status.containerStatuses?.[0]).toMatchObject({ restartCount: 0, allocatedResources: { cpu: "15m", memory: "10Mi" } });
  expect(cri.runs("grow").map(({ limits }) => limits?.cpuQuotaMicros)).toEqual([15_000]);
  await resize("grow", { limits: { memory: "30Mi" } });
  await node.untilPod("grow", "has run again", (pod) => pod.status.containerStatuses?.[0]?.restartCount === 1 && isReady(pod));
  expect(cri.runs("grow").at(-1)?.config.resources.memoryLimitBytes).toBe(30 * 1_048_576);
});

test("a pod that asks for what others have keeps what it has, and gets it when they leave", async () => {
  const cpus = Number(
    (await node.client.json<{ status: { allocatable: { cpu: string } } }>({ method: "GET", path: "/api/v1/nodes/n1" })).status.allocatable
      .cpu,
  );
  const asking = (name: string, cpu: string) => ({ containers: [{ name, image: "i", resources: { requests: { cpu } } }] });
  await node.create("other", asking("other", `${cpus * 1_000 - 500}m`));
  await node.create("waits", asking("waits", "100m"));
  await node.untilPod("waits", "runs", isReady);
  await resize("waits", { requests: { cpu: "1" } });
  const pending = await node.untilPod("waits", "is told to wait", (pod) => !isSettled(pod));
  expect(pending.status.conditions?.find(({ type }) => type === "PodResizePending")).toMatchObject({ status: "True", reason: "Deferred" });
  expect(pending.status.containerStatuses?.[0]?.allocatedResources).toEqual({ cpu: "100m" });
  await node.pods().delete("other", {});
  await node.untilForgotten("other");
  clock.advance(10_000);
  await node.untilPod("waits", "has it", (pod) => isSettled(pod) && pod.status.containerStatuses?.[0]?.allocatedResources?.["cpu"] === "1");
});

test("a pod that the node cannot take fails, and says why", async () => {
  await node.create("huge", { containers: [{ name: "huge", image: "i", resources: { requests: { cpu: "5000" } } }] });
  const { status } = await node.untilPod("huge", "has failed", (pod) => pod.status.phase === "Failed");
  expect(status).toMatchObject({
    reason: "OutOfcpu",
    message: expect.stringMatching(/^Pod was rejected: Node didn't have enough resource: cpu/),
  });
  expect(status.containerStatuses).toBeUndefined();
  await node.pods().delete("huge", {});
  await node.untilForgotten("huge");
});

test.each([
  ["its own", (memory: string) => ({ containers: [{ name: "full", resources: { requests: { memory: "1Ki" }, limits: { memory } } }] })],
  ["the pod's", (memory: string) => ({ resources: { requests: { memory: "1Ki" }, limits: { memory } } })],
])("a container keeps running when %s memory limit is to go below its usage, and takes one above", async (whose, specOf) => {
  const name = whose === "its own" ? "own" : "whole";
  const first: { containers?: object[]; resources?: object } = specOf("20Mi");
  await node.create(name, { ...first, containers: [{ name: "full", image: "i", ...first.containers?.[0] }] });
  await node.untilPod(name, "runs", isReady);
  const limit = (memory: string) => node.pods().patch(name, "strategic", { spec: specOf(memory) }, { subresource: "resize" });
  const progress = ({ status }: Pod) => status.conditions?.find(({ type }) => type === "PodResizeInProgress");
  await limit("512Ki");
  const held = await node.untilPod(name, "is refused", (pod) => progress(pod)?.reason === "Error");
  expect(progress(held)?.message).toContain('container "full" memory limit (524288) below current usage (1048576)');
  expect([held.status.resources?.limits, cri.runs("full").at(-1)?.limits]).toEqual([{ memory: "20Mi" }, undefined]);
  await limit("2Mi");
  await node.untilPod(name, "has less", (pod) => {
    clock.advance(10_000);
    return isSettled(pod) && pod.status.resources?.limits?.["memory"] === "2Mi";
  });
  expect(cri.runs("full").at(-1)?.limits?.memoryLimitBytes).toBe(2 * 1_048_576);
});

test("an extended resource that is advertised in the node's capacity becomes allocatable, until it is withdrawn", async () => {
  const nodes = node.client.resource(RESOURCES.nodes);
  for (const amount of ["4", "2", null]) {
    await nodes.patch("n1", "merge", { status: { capacity: { "example.com/dongle": amount } } }, { subresource: "status" });
    await until(`it has ${amount}`, async () => {
      clock.advance(10_000);
      return ((await nodes.get("n1")).status?.allocatable?.["example.com/dongle"] ?? null) === amount;
    });
  }
  const { capacity, allocatable } = (await nodes.get("n1")).status ?? {};
  expect(allocatable?.["memory"]).not.toBe(capacity?.["memory"]);
});
