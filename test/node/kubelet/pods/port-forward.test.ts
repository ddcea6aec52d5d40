// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, expect, test } from "vitest";
import { SpdyConnection } from "../../../../src/lib/http/index.ts";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";
import { isOpen, upgrade, webSocket } from "../../../kit/upgrades.ts";

/** Clients keep a session open while its pod is deleted: `kubectl port-forward` opens a stream for each connection that it accepts. */

const clock = new MovableClock();
const cri = new MemoryCri(() => clock.wallMs());
let node: NodeApi;
let base: string;
beforeAll(async () => {
  node = await NodeApi.open(cri, clock);
  base = `https://localhost:${node.kubelet.port}/portForward/default`;
});
afterAll(() => node.stop());

const begin = async (name: string): Promise<void> => {
  await node.create(name, {});
  await node.untilPod(name, "runs", isReady);
};
const end = async (name: string): Promise<void> => {
  await node.pods().delete(name, {});
  await node.untilForgotten(name);
  await until("nothing of it is left", () => cri.runs(name).length === 0);
};
const serves = async (): Promise<boolean> => {
  await begin("next");
  await end("next");
  return true;
};

test("a stream to a pod that was deleted gets an error, and the node lives on", async () => {
  await begin("spdy");
  const answer = await upgrade(`${base}/spdy`, {}, { upgrade: "SPDY/3.1", "x-stream-protocol-version": ["portforward.k8s.io"] }, "POST");
  if (answer.kind !== "upgraded") throw new Error(`not upgraded: ${answer.code} ${answer.text}`);
  const connection = new SpdyConnection(answer.socket, { side: "client", onStream: () => {} });
  await end("spdy");
  let told = "";
  const headers = { port: "80", requestID: "0" };
  connection.open({ ...headers, streamType: "error" }).on("data", (bytes: Buffer) => {
    told += bytes.toString();
  });
  const data = connection.open({ ...headers, streamType: "data" }).resume();
  await until("the stream ends", () => data.readableEnded && told !== "");
  expect(told).toBe("error forwarding port 80 to pod spdy, uid : pod spdy_default does not run");
  connection.close();
  expect(await serves()).toBe(true);
});

test("a pod that waits for its volumes has no ports yet: the WebSocket's error channel tells it", async () => {
  const volumes = [{ name: "absent", configMap: { name: "absent" } }];
  await node.create("waits", { volumes, containers: [{ name: "waits", image: "i", volumeMounts: [{ name: "absent", mountPath: "/x" }] }] });
  const socket = await until("the node knows the pod", async () => {
    const answer = await webSocket(`${base}/waits?port=80`, {}, ["v4.channel.k8s.io"]);
    return "code" in answer ? undefined : answer;
  });
  isOpen(socket);
  await until("the error", () => socket.text(1).includes("pod waits_default does not run"));
  socket.close();
  await end("waits");
  expect(await serves()).toBe(true);
});
