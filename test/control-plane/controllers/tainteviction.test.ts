import { expect, onTestFinished, test } from "vitest";
import { leaving, staysMs } from "../../../src/control-plane/controllers/tainteviction/plan.ts";
import type { Node, Toleration } from "../../../src/kube/api/index.ts";
import { RESOURCES, startCluster } from "../../../src/testing/cluster/index.ts";
import { stored } from "../../kit/stored.ts";

const node = (...keys: readonly string[]): Node =>
  stored<Node>({
    metadata: { name: "n" },
    spec: { taints: [{ key: "soft", effect: "NoSchedule" }, ...keys.map((key) => ({ key, effect: "NoExecute" as const }))] },
  });
const tolerate = (key: string, tolerationSeconds?: number): Toleration =>
  ({ key, operator: "Exists", ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }) }) as Toleration;

// Decisions of processPodOnNode, GetMatchingTolerations and getMinTolerationTime.
test.each<[string, readonly string[], readonly Toleration[], number | undefined]>([
  ["no such taint: for ever", [], [], undefined],
  ["a taint that nothing tolerates: no longer", ["a"], [tolerate("b")], 0],
  ["one of two taints not tolerated: no longer", ["a", "b"], [tolerate("a")], 0],
  ["tolerated without an end: for ever", ["a"], [tolerate("a")], undefined],
  ["tolerated for a time", ["a"], [tolerate("a", 10)], 10_000],
  ["the least time of several taints", ["a", "b", "c"], [tolerate("a", 10), tolerate("b", 5), tolerate("c")], 5_000],
  ["the first toleration that fits decides", ["a"], [tolerate("a"), tolerate("a", 5)], undefined],
  ["no time, or less: no longer", ["a"], [tolerate("a", -1)], 0],
])("%s", (_, taints, tolerations, ms) => {
  expect(staysMs(tolerations, node(...taints))).toBe(ms);
});

test("a pod's time begins when it is seen under a taint, once, and anew for the next pod of its name", () => {
  const first = leaving("u1", 10_000, 1_000, undefined);
  expect(first.atMs).toBe(11_000);
  expect(leaving("u1", 10_000, 5_000, first).atMs).toBe(11_000);
  expect(leaving("u1", 2_000, 5_000, first).atMs).toBe(7_000);
  expect(leaving("u2", 10_000, 9_000, first).atMs).toBe(19_000);
});

test("a pod that came long after the taint has its whole time, and a taint without a time ends it too", async () => {
  const cluster = await startCluster({ loops: ["controllers"], time: "virtual" });
  onTestFinished(() => cluster.stop());
  const pods = cluster.client.resource(RESOURCES.pods, "default");
  const isThere = (name: string) =>
    pods.get(name).then(
      ({ metadata }) => metadata.deletionTimestamp === undefined,
      () => false,
    );
  const timeAdded = new Date(cluster.now().getTime() - 3_600_000).toISOString().replace(/\.\d+/, "");
  const tainted = { old: { key: "k", effect: "NoExecute", timeAdded }, timeless: { key: "k", effect: "NoExecute" } };
  const tolerations = [{ ...tolerate("k", 10), effect: "NoExecute" }, { operator: "Exists" }];
  for (const [name, taint] of Object.entries(tainted)) {
    await cluster.client.resource(RESOURCES.nodes).create({ metadata: { name }, spec: { taints: [taint] } } as never);
    const spec = { nodeName: name, tolerations, containers: [{ name: "c", image: "i" }] };
    await cluster.until(() => pods.create({ metadata: { name }, spec } as never), "1m");
  }
  await cluster.advance("5s");
  expect([await isThere("old"), await isThere("timeless")]).toEqual([true, true]);
  await cluster.advance("10s");
  expect([await isThere("old"), await isThere("timeless")]).toEqual([false, false]);
});
