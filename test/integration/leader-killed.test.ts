// This is the only test with a real cluster in the quick tier. It follows the README's first steps, without kubectl.
import { expect, onTestFinished, test } from "vitest";
import { TestApi } from "../kit/api.js";
import { until } from "../kit/until.js";
import { violation } from "../kit/violation.js";

const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const LOST = violation("an acknowledged write is lost");
const labels = { app: "web" };
const WEB = {
  metadata: { name: "web" },
  spec: {
    replicas: 3,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "c", image: "web" }] } },
  },
};

test("three masters keep their objects and run new pods after their leader is killed, and it comes back", async () => {
  const api = await TestApi.start(3, { loops: true, nodes: 2 });
  onTestFinished(() => api.stop());
  const readyReplicas = async () => JSON.parse((await api.request("GET", `${DEPLOYMENTS}/web`)).text).status?.readyReplicas;
  const created = await api.request("POST", DEPLOYMENTS, WEB);
  expect(created.code).toBe(201);
  await until("three pods are ready", async () => (await readyReplicas()) === 3);

  await api.killLeader();
  const patch = { "content-type": "application/merge-patch+json" };
  const scaled = await api.request("PATCH", `${DEPLOYMENTS}/web`, { spec: { replicas: 6 } }, patch);
  expect(scaled.code, LOST).not.toBe(404);
  expect(scaled.code).toBe(200);
  expect(JSON.parse(scaled.text).metadata.uid, LOST).toBe(JSON.parse(created.text).metadata.uid);
  await until("six pods are ready", async () => (await readyReplicas()) === 6);

  await api.trimast("start", "--all");
  await until("every master lists six pods", async () => {
    const lists = await Promise.all(api.servers.map((at) => api.requestAt(at, "GET", "/api/v1/namespaces/default/pods", undefined, {})));
    return lists.every(({ text }) => JSON.parse(text).items?.length === 6);
  });
});
