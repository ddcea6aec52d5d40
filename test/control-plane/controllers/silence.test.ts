// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { taintPlan } from "../../../src/control-plane/controllers/nodelifecycle/plan.ts";
import type { Node } from "../../../src/kube/api/index.ts";
import { timeText } from "../../../src/kube/client/index.ts";
import { RESOURCES, startCluster, type VirtualCluster } from "../../../src/testing/cluster/index.ts";
import type { Thing } from "./world.ts";

const UNREACHABLE = "node.kubernetes.io/unreachable";
const node = (taints: readonly object[]): Node =>
  ({ metadata: { name: "a" }, spec: { taints }, status: { conditions: [{ type: "Ready", status: "Unknown" }] } }) as unknown as Node;

test("taints that put pods out are taken back when no node is heard", () => {
  const [stays, evicts] = ["NoSchedule", "NoExecute"].map((effect) => ({ key: UNREACHABLE, effect }));
  const heard = { cutOff: false, isCheck: true, mayEvict: () => true };
  expect(taintPlan(node([]), "now", heard).taints).toMatchObject([stays, evicts]);
  expect(taintPlan(node([stays as object, evicts as object]), "now", { ...heard, cutOff: true }).taints).toEqual([stays]);
  expect(taintPlan(node([stays as object]), "now", { ...heard, cutOff: true }).taints).toBeUndefined();
});

let cluster: VirtualCluster;
beforeAll(async () => {
  cluster = await startCluster({ loops: ["controllers"], time: "virtual" });
});
afterAll(() => cluster?.stop());

const HEARTBEAT_MS = 10_000;
const nodes = () => cluster.client.resource<Thing>(RESOURCES.nodes);
const pods = () => cluster.client.resource<Thing>(RESOURCES.pods, "default");
const heartbeat = (): object => ({
  conditions: [
    {
      ...{ type: "Ready", status: "True", reason: "KubeletReady" },
      ...{ lastHeartbeatTime: timeText(cluster.now().getTime()), lastTransitionTime: timeText(0) },
    },
  ],
});
const beat = (name: string): Promise<Thing> => nodes().patch(name, "strategic", { status: heartbeat() }, { subresource: "status" });
const evicting = async (name: string): Promise<boolean> => {
  const { spec } = await nodes().get(name);
  return (spec?.taints ?? []).some((t: { key: string; effect: string }) => t.key === UNREACHABLE && t.effect === "NoExecute");
};
const isSilent = async (name: string): Promise<boolean> =>
  (await nodes().get(name)).status?.conditions?.some(({ type, status }) => type === "Ready" && status === "Unknown") ?? false;
/** Lets time pass in which this node alone is heard. */
async function beatUntil(name: string, isDone: () => Promise<boolean>): Promise<void> {
  for (let beats = 0; !(await isDone()); beats++) {
    expect(beats).toBeLessThan(100);
    await beat(name);
    await cluster.advance(HEARTBEAT_MS);
  }
}

test("when all nodes fall silent nothing is evicted; when one is heard again, the others' pods go", async () => {
  for (const name of ["a", "b"]) {
    await nodes().create({ metadata: { name } } as Thing);
    await beat(name);
  }
  const spec = { nodeName: "a", containers: [{ name: "c", image: "i" }] };
  await cluster.until(() => pods().create({ metadata: { name: "on-a" }, spec } as Thing), "1m");
  await cluster.until(async () => (await isSilent("a")) && (await isSilent("b")), "5m");
  await cluster.advance("10m");
  expect([await evicting("a"), await evicting("b")]).toEqual([false, false]);
  expect((await pods().get("on-a")).metadata.deletionTimestamp).toBeUndefined();
  await beatUntil("b", () => evicting("a"));
  await beatUntil("b", async () => {
    const pod = await pods()
      .get("on-a")
      .catch(() => undefined);
    return pod === undefined || pod.metadata.deletionTimestamp !== undefined;
  });
  expect(await evicting("b")).toBe(false);
});

test("a taint that evicts, set by hand on a ready node, lasts until the next check", async () => {
  await nodes().create({ metadata: { name: "c" } } as Thing);
  await beat("c");
  const taint = () => nodes().patch("c", "merge", { spec: { taints: [{ key: UNREACHABLE, effect: "NoExecute" }] } });
  await taint();
  await cluster.until(async () => !(await evicting("c")), "7s");
  await taint();
  await cluster.advance("3s");
  expect(await evicting("c")).toBe(true);
  await cluster.advance("4s");
  expect(await evicting("c")).toBe(false);
});
