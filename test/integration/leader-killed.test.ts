// This is the only test with a real cluster in the quick tier. It follows the README's first steps, without kubectl.
// Tier quick: it shows the product, whatever it costs.
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { connect } from "../../src/library/entries/kv.ts";
import { TestApi } from "../kit/api.ts";
import { leaderFirst } from "../kit/leaders.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const LOST = violation("an acknowledged write is lost");
const WRITE_EVERY_MS = 50;
const labels = { app: "web" };
const WEB = {
  metadata: { name: "web" },
  spec: {
    replicas: 3,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "c", image: "web" }] } },
  },
};

/** Writes and watches over gRPC. The function that it returns stops the writer, and compares its writes with the events. */
async function writeAndWatch(endpoints: readonly string[]): Promise<() => Promise<void>> {
  const store = connect({ endpoints });
  const [acknowledged, watched]: [number[], number[]] = [[], []];
  let isWriting = true;
  onTestFinished(() => {
    isWriting = false;
    store.close();
  });
  const watching = (async () => {
    for await (const change of store.kv.watch("count", { after: 1 })) {
      if (change.type !== "put" || change.text === "end") return;
      watched.push(Number(change.text));
    }
  })();
  const writing = (async () => {
    // The outcome of a write that fails is unknown, so the watch may or may not show it.
    for (let i = 0; isWriting; i++, await sleep(WRITE_EVERY_MS))
      await store.kv.put("count", `${i}`).then(
        () => acknowledged.push(i),
        () => {},
      );
  })();
  await until("the watch has events", () => watched.length > 0);
  return async () => {
    const before = acknowledged.length;
    await until("writes go on", () => acknowledged.length > before);
    isWriting = false;
    await writing;
    await store.kv.put("count", "end");
    await watching;
    expect(
      watched.filter((value) => acknowledged.includes(value)),
      violation("a watch lost, repeated or reordered a write"),
    ).toEqual(acknowledged);
  };
}

test("a gRPC client, its watch and a rollout go on when the leader of three masters is killed, and it comes back", async () => {
  const api = await TestApi.start(3, { loops: true, nodes: 2 });
  onTestFinished(() => api.stop());
  const readyReplicas = async () => JSON.parse((await api.request("GET", `${DEPLOYMENTS}/web`)).text).status?.readyReplicas;
  const created = await api.request("POST", DEPLOYMENTS, WEB);
  expect(created.code).toBe(201);
  await until("three pods are ready", async () => (await readyReplicas()) === 3);

  const patch = { "content-type": "application/merge-patch+json" };
  const checkWatch = await writeAndWatch(await leaderFirst(api.stores));
  // Each new pod must be ready for a second before the next one starts, so the kill falls into the rollout.
  const next = { minReadySeconds: 1, template: { spec: { containers: [{ name: "c", image: "web:2" }] } } };
  expect((await api.request("PATCH", `${DEPLOYMENTS}/web`, { spec: next }, patch)).code).toBe(200);
  await api.killLeader();
  const scaled = await api.request("PATCH", `${DEPLOYMENTS}/web`, { spec: { replicas: 6 } }, patch);
  expect(scaled.code, LOST).not.toBe(404);
  expect(scaled.code).toBe(200);
  expect(JSON.parse(scaled.text).metadata.uid, LOST).toBe(JSON.parse(created.text).metadata.uid);
  await until("six pods are ready", async () => (await readyReplicas()) === 6);
  await checkWatch();

  await api.trimast("start", "--all");
  await until("every master lists six new pods", async () => {
    const lists = await Promise.all(api.servers.map((at) => api.requestAt(at, "GET", "/api/v1/namespaces/default/pods", undefined, {})));
    return lists.every(({ text }) => JSON.parse(text).items?.length === 6 && !text.includes('"image":"web"'));
  });
});
