import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { PodRanges, rangeOf, secondRangeOf } from "../../../src/control-plane/controllers/nodeipam/plan.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { ApiObject } from "../../../src/kube/client/index.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

describe("ranges of addresses", () => {
  test("begin where kubeadm's do, and go on behind its 256", () => {
    expect([rangeOf(0), rangeOf(255), rangeOf(256), rangeOf(1_023)]).toEqual([
      "10.244.0.0/24",
      "10.244.255.0/24",
      "10.245.0.0/24",
      "10.247.255.0/24",
    ]);
  });
  test("have one of IPv6 beside them", () => {
    expect([0, 1, 1_023].map((i) => secondRangeOf(rangeOf(i)))).toEqual(["fd00:10:244::/64", "fd00:10:244:1::/64", "fd00:10:244:3ff::/64"]);
  });
  test("the first that nobody has is given, and none when all are", () => {
    const ranges = new PodRanges();
    ranges.own(rangeOf(0), "seen");
    expect(["a", "b", "c"].map((node) => ranges.give(node))).toEqual([rangeOf(1), rangeOf(2), rangeOf(3)]);
    ranges.release("b");
    expect(["d", "e"].map((node) => ranges.give(node))).toEqual([rangeOf(2), rangeOf(4)]);
    for (let i = 5; i < 1_024; i++) ranges.own(rangeOf(i), `other${i}`);
    expect(ranges.give("f")).toBeUndefined();
  });
  test("a node that asks again is given the same, unless it was seen with another one", () => {
    const ranges = new PodRanges();
    expect([ranges.give("a"), ranges.give("a")]).toEqual([rangeOf(0), rangeOf(0)]);
    ranges.own(rangeOf(7), "a");
    expect([ranges.give("b"), ranges.give("a")]).toEqual([rangeOf(0), rangeOf(7)]);
    ranges.own(rangeOf(0), "c");
    expect(ranges.give("b")).toBe(rangeOf(1));
  });
});

describe("nodes of a cluster", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ loops: ["controllers"] });
  });
  afterAll(() => cluster?.stop());
  type Node = ApiObject & { readonly spec?: { readonly podCIDR?: string; readonly taints?: readonly object[] } };

  test("get a range each, and one that is free again goes to the next", async () => {
    const nodes = cluster.client.resource(RESOURCES.nodes);
    const rangesNow = async (): Promise<string[]> => (await nodes.listAll()).items.map((n) => (n as Node).spec?.podCIDR ?? "").sort();
    await Promise.all(["a", "b", "c"].map((name) => nodes.create({ metadata: { name } })));
    await until("each has one", async () => !(await rangesNow()).includes(""));
    expect(await rangesNow()).toEqual([rangeOf(0), rangeOf(1), rangeOf(2)]);
    const freed = ((await nodes.get("b")) as Node).spec?.podCIDR;
    await nodes.delete("b");
    await until("it is free, and given again", async () => {
      await nodes.create({ metadata: { name: "d" } }).catch(() => undefined);
      return ((await nodes.get("d")) as Node).spec?.podCIDR === freed;
    });
  });
  test("that join are given all that they need in one write", async () => {
    const nodes = cluster.client.resource<Node>(RESOURCES.nodes);
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    const { spec } = await nodes.create({ metadata: { name: "whole", labels: { "kubernetes.io/os": "linux" } }, status });
    expect(spec?.taints).toHaveLength(1);
    const given = await until("it has a range", async () => {
      const node = await nodes.get("whole");
      return node.spec?.podCIDR === undefined ? undefined : node;
    });
    expect(given?.spec?.taints).toBeUndefined();
    expect(given?.metadata.labels).toHaveProperty(["beta.kubernetes.io/os"], "linux");
    expect(given?.metadata.annotations).toEqual({ "node.alpha.kubernetes.io/ttl": "0" });
  });
});
