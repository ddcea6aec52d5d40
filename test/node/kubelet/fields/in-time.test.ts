// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";

// Fields whose effect comes later than the pod's start.
const clock = new MovableClock();
const cri = new MemoryCri(() => clock.wallMs());
let node: NodeApi;
beforeAll(async () => {
  node = await NodeApi.open(cri, clock);
});
afterAll(() => node.stop());

test("ephemeralContainers run in a pod that runs, and see the processes of targetContainerName", async () => {
  await node.create("looked-at", {});
  await node.untilPod("looked-at", "is ready", isReady);
  const ephemeralContainers = [{ name: "debug", image: "tools", targetContainerName: "looked-at" }];
  await node.pods().patch("looked-at", "strategic", { spec: { ephemeralContainers } }, { subresource: "ephemeralcontainers" });
  await until("it runs", () => cri.runs("debug").length === 1);
  expect(cri.runs("debug")[0]?.config.namespaces.pid).toEqual({ target: cri.runs("looked-at")[0]?.id });
});

test("a preStop hook may sleep for some seconds, and the container goes on meanwhile", async () => {
  const lifecycle = { preStop: { sleep: { seconds: 5 } } };
  await node.create("sleeps", { terminationGracePeriodSeconds: 30, containers: [{ name: "sleeps", image: "i", lifecycle }] });
  await node.untilPod("sleeps", "is ready", isReady);
  await node.pods().delete("sleeps", {});
  await node.untilPod("sleeps", "is on its way", ({ metadata }) => metadata.deletionTimestamp !== undefined);
  clock.advance(4_000);
  expect(cri.runs("sleeps")[0]?.state).toBe("running");
  await until("its time is over", () => {
    clock.advance(1_000);
    return cri.runs("sleeps")[0]?.state !== "running";
  });
  await node.untilForgotten("sleeps");
});

test("a hook may be a request to an httpGet address", async () => {
  const asked: (string | undefined)[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url);
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const lifecycle = { postStart: { httpGet: { host: "127.0.0.1", port, path: "/begin" } } };
  await node.create("asks", { containers: [{ name: "asks", image: "i", lifecycle }] });
  await node.untilPod("asks", "is ready", isReady);
  server.close();
  expect(asked).toEqual(["/begin"]);
});

test("a container that a failed livenessProbe ends has the probe's terminationGracePeriodSeconds", async () => {
  const stops: (number | undefined)[] = [];
  const stop = cri.stopContainer.bind(cri);
  cri.stopContainer = async (id: string, graceSeconds?: number) => {
    if (cri.containers.get(id)?.config.name === "fails") stops.push(graceSeconds);
    return stop(id);
  };
  cri.commands.set("alive", 1);
  const livenessProbe = { exec: { command: ["alive"] }, periodSeconds: 1, failureThreshold: 1, terminationGracePeriodSeconds: 7 };
  await node.create("fails", { terminationGracePeriodSeconds: 30, containers: [{ name: "fails", image: "i", livenessProbe }] });
  await until("it is ended", () => stops.length > 0);
  expect(stops[0]).toBe(7);
  await node.pods().delete("fails", {});
  await node.untilForgotten("fails");
});
