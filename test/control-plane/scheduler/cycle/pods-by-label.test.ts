import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Cluster, podInfo } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { INDEXED_LABELS_MAX } from "../../../../src/control-plane/scheduler/cycle/limits.ts";
import { countingPods } from "../../../../src/control-plane/scheduler/cycle/tally.ts";
import { type LabelSelector, matchesLabels, parseLabelSelector } from "../../../../src/kube/meta/index.ts";
import { clusterOf, node, pod } from "./kit.ts";

const NODES = ["n0", "n1", "n2"];
const emptyCluster = (): Cluster => clusterOf({ nodes: NODES.map((name) => node(name)) });
function place(cluster: Cluster, labels: Readonly<Record<string, string>>, on: string) {
  const info = podInfo(pod("p", { labels }));
  cluster.addPod(info, on);
  return info;
}
/** The pods that match on each node, and how many were looked at for it. */
function counted(cluster: Cluster, text: string) {
  const selector: LabelSelector = parseLabelSelector(text);
  const known = looks.get(cluster) ?? { pods: 0 };
  looks.set(cluster, known);
  known.pods = 0;
  const tally = cluster.tallies.of({
    ...{ key: text, topologyKey: "kubernetes.io/hostname", orEmpty: false, isCounted: () => true },
    ...countingPods({
      selector,
      counts: ({ labels }) => {
        known.pods++;
        return matchesLabels(selector, labels);
      },
    }),
  });
  return { onNodes: NODES.map((name) => tally.onNode[cluster.node(name)?.slot ?? -1]), looked: known.pods };
}
const looks = new WeakMap<Cluster, { pods: number }>();

test("the first count of a workload looks at its own pods, not at those of the cluster", () => {
  const cluster = emptyCluster();
  for (let i = 0; i < 300; i++) place(cluster, { tier: "front", app: `other-${i % 7}` }, `n${i % 3}`);
  for (const on of ["n0", "n2", "n2"]) place(cluster, { tier: "front", app: "web" }, on);
  expect(counted(cluster, "app=web,tier=front")).toEqual({ onNodes: [1, 0, 2], looked: 3 });
  expect(counted(cluster, "app=new")).toEqual({ onNodes: [0, 0, 0], looked: 0 });
});

test("a pod of another workload is looked at once, and its node is not counted again", () => {
  const cluster = emptyCluster();
  for (let i = 0; i < 30; i++) place(cluster, { app: "web" }, "n1");
  counted(cluster, "app=web");
  place(cluster, { app: "other" }, "n1");
  expect(counted(cluster, "app=web")).toEqual({ onNodes: [0, 30, 0], looked: 1 });
});

test("a node that only reports its status is not counted again", () => {
  const cluster = emptyCluster();
  for (let i = 0; i < 30; i++) place(cluster, { app: "web" }, "n1");
  counted(cluster, "app=web");
  cluster.setNode(node("n1", { allocatable: { cpu: "3" } }));
  expect(counted(cluster, "app=web")).toEqual({ onNodes: [0, 30, 0], looked: 0 });
});

test("a plugin's own count of a node is asked again after every change of it", () => {
  const cluster = emptyCluster();
  const room = { key: "room", topologyKey: "kubernetes.io/hostname", orEmpty: false, isCounted: () => true };
  const total = (): number => cluster.tallies.of({ ...room, countOn: ({ maxPods, pods }) => maxPods - pods.size }).total;
  for (const name of NODES) cluster.setNode(node(name, { allocatable: { pods: "10" } }));
  expect(total()).toBe(30);
  place(cluster, {}, "n0");
  cluster.setNode(node("n1", { allocatable: { pods: "20" } }));
  expect(total()).toBe(39);
});

test("labels beyond those that are indexed are counted all the same", () => {
  const cluster = emptyCluster();
  const keys = Array.from({ length: INDEXED_LABELS_MAX + 2 }, (_, i) => `key-${i}`);
  for (const key of keys) place(cluster, { [key]: "yes" }, "n0");
  for (const key of keys) expect(counted(cluster, `${key}=yes`).onNodes).toEqual([1, 0, 0]);
});

test("whatever came and went, a count is that of the pods that match", async () => {
  const labels = fc.dictionary(fc.constantFrom("a", "b", "constructor"), fc.constantFrom("x", "y", "z"));
  const selectors = ["a=x", "a in (x,y)", "a in (x,x),b=y", "a!=x", "b", "!a,b=z", "a notin (x),constructor=y", "constructor=z"];
  const step = fc.oneof(
    fc.record({ labels, on: fc.constantFrom(...NODES) }),
    fc.record({ remove: fc.nat(10) }),
    fc.record({ ask: fc.constantFrom(...selectors) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 80, size: "max" }), (steps) => {
      const cluster = emptyCluster();
      const placed: { readonly info: ReturnType<typeof place>; readonly on: string }[] = [];
      for (const next of steps) {
        if ("labels" in next) placed.push({ info: place(cluster, next.labels, next.on), on: next.on });
        else if ("remove" in next) for (const { info, on } of placed.splice(next.remove, 1)) cluster.removePod(info.uid, on);
        else {
          const matching = placed.filter(({ info }) => matchesLabels(parseLabelSelector(next.ask), info.labels));
          expect(counted(cluster, next.ask).onNodes).toEqual(NODES.map((name) => matching.filter(({ on }) => on === name).length));
        }
      }
    }),
  );
});
