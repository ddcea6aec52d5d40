// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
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

const manifest = (command: string): string => `apiVersion: v1
kind: Pod
metadata: { name: fixed, labels: { app: fixed } }
spec:
  terminationGracePeriodSeconds: 1
  containers: [{ name: fixed, image: i, command: [${command}] }]
`;
const put = (name: string, text: string): void => {
  mkdirSync(node.manifests, { recursive: true });
  writeFileSync(join(node.manifests, name), text);
  clock.advance(20_000);
};
const running = () => cri.runs("fixed").filter(({ state }) => state === "running");

test("a file is a pod that runs, and the API shows it", async () => {
  put("fixed.yaml", manifest("one"));
  put("broken.yaml", "kind: Pod");
  const mirror = await node.untilPod("fixed-n1", "is ready", isReady);
  expect(mirror.metadata).toMatchObject({ labels: { app: "fixed" }, ownerReferences: [{ kind: "Node", name: "n1", controller: true }] });
  expect(mirror.metadata.annotations).toMatchObject({ "kubernetes.io/config.source": "file" });
  expect(mirror.spec.tolerations).toContainEqual({ operator: "Exists", effect: "NoExecute" });
});

test("what the API shows comes back when it is deleted, and the container goes on", async () => {
  const { uid } = (await node.pods().get("fixed-n1")).metadata;
  const [before] = running();
  await node.pods().delete("fixed-n1", {});
  await node.untilPod("fixed-n1", "is back", (pod) => pod.metadata.uid !== uid && isReady(pod));
  expect(running().map(({ id }) => id)).toEqual([before?.id]);
});

test("a restarted kubelet takes the containers over; a changed file is another pod, and a removed one ends it", async () => {
  const [before] = running();
  await node.kubelet.stop();
  await node.start();
  await node.untilPod("fixed-n1", "is shown", isReady);
  expect(running().map(({ id }) => id)).toEqual([before?.id]);
  put("fixed.yaml", manifest("two"));
  await until("the new one runs", () => running()[0]?.config.command[0] === "two");
  rmSync(join(node.manifests, "fixed.yaml"));
  clock.advance(20_000);
  await node.untilForgotten("fixed-n1");
  await until("nothing of it is left", () => cri.runs("fixed").length === 0);
});

test("a file that changes while the folder is read is noticed at once", async () => {
  put("other.yaml", manifest("other").replaceAll("fixed", "other"));
  put("fixed.yaml", manifest("three"));
  await until("both run", () => running()[0]?.config.command[0] === "three" && cri.runs("other")[0]?.state === "running", 10_000);
});
