// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { request } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { type Node, RESOURCES } from "../../../../src/kube/api/index.ts";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";

const clock = new MovableClock();
const cri = new MemoryCri(() => clock.wallMs());
let node: NodeApi;
beforeAll(async () => {
  node = await NodeApi.open(cri, clock);
  await node.create("busy", {});
  await node.untilPod("busy", "runs", isReady);
});
afterAll(() => node.stop());

const page = (path: string): Promise<string> =>
  new Promise((resolve, reject) => {
    request({ host: "127.0.0.1", port: node.kubelet.port, path, rejectUnauthorized: false }, (r) => void text(r).then(resolve, reject))
      .on("error", reject)
      .end();
  });
interface Summary {
  readonly node: { readonly memory: { readonly workingSetBytes: number } };
  readonly pods: readonly {
    readonly podRef: { readonly name: string };
    readonly containers: readonly { readonly cpu: { readonly usageNanoCores: number }; readonly memory: object }[];
  }[];
}

test("a node says what its containers use, at first over their whole life, then since it was asked before", async () => {
  const coresOf = async (): Promise<number> => {
    const { pods } = JSON.parse(await page("/stats/summary")) as Summary;
    expect(pods.map(({ podRef }) => podRef.name)).toEqual(["busy"]);
    return (pods[0]?.containers[0]?.cpu.usageNanoCores ?? 0) / 1e9;
  };
  clock.advance(20_000);
  expect(await coresOf()).toBeCloseTo(0.5, 1);
  clock.advance(20_000);
  expect(await coresOf()).toBeCloseTo(0.5, 1);
});

test("a scrape whose measurement fails reports that", async () => {
  const listing = vi.spyOn(cri, "listContainerUsage").mockRejectedValue(new Error("the runtime is down"));
  clock.advance(20_000);
  expect(await page("/metrics/resource")).toMatch(/^resource_scrape_error 1 /m);
  listing.mockRestore();
  expect(await page("/metrics/resource")).toMatch(/^resource_scrape_error 0 /m);
});

test("scrapers find the names that they know", async () => {
  expect(await page("/metrics/resource")).toMatch(
    /^container_memory_working_set_bytes\{container="busy",namespace="default",pod="busy"\} 1048576 \d+$/m,
  );
  const cadvisor = await page("/metrics/cadvisor");
  for (const name of ["container_cpu_usage_seconds_total", "container_memory_working_set_bytes", "container_fs_usage_bytes"])
    expect(cadvisor).toMatch(new RegExp(`^${name}\\{.*pod="busy".*\\} [\\d.]+ \\d+$`, "m"));
  expect(await page("/metrics")).toContain("kubelet_running_pods 1\n");
});

test("its configuration can be read, and what it does not have is not found", async () => {
  expect(JSON.parse(await page("/configz"))).toMatchObject({ kubeletconfig: { maxPods: 110, port: node.kubelet.port } });
  expect(await page("/stats/other")).toBe("404 page not found");
});

test("a pod that has written more than it may is evicted", async () => {
  cri.diskBytes.set("fat", 5_000_000);
  await node.create("fat", { containers: [{ name: "fat", image: "i", resources: { limits: { "ephemeral-storage": "4Mi" } } }] });
  await node.untilPod("fat", "runs", isReady);
  clock.advance(20_000);
  const { status } = await node.untilPod("fat", "is evicted", (pod) => pod.status.phase === "Failed");
  expect(status).toMatchObject({ reason: "Evicted", message: expect.stringMatching(/exceeds the total limit of containers 4Mi/) });
  await until("it has ended", () => cri.runs("fat")[0]?.state === "exited");
});

test("a node whose port is taken serves at another, and says so", async () => {
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
  node.port = (other.address() as AddressInfo).port;
  await node.kubelet.stop();
  await node.start();
  expect(node.kubelet.port).not.toBe(node.port);
  const { status } = await node.client.resource<Node>(RESOURCES.nodes).get("n1");
  expect(status.daemonEndpoints?.kubeletEndpoint?.Port).toBe(node.kubelet.port);
  await new Promise((resolve) => other.close(resolve));
});
