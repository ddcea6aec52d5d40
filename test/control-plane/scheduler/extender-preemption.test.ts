import { afterAll, beforeAll, expect, test } from "vitest";
import { parseSchedulerConfig } from "../../../src/control-plane/scheduler/config.ts";
import { type Candidate, podInfo, preemptionCandidates, schedule } from "../../../src/control-plane/scheduler/cycle/index.ts";
import { preemptWith } from "../../../src/control-plane/scheduler/extended-cycle.ts";
import { Extender } from "../../../src/control-plane/scheduler/extender.ts";
import { startScheduler } from "../../../src/control-plane/scheduler/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { Json, JsonObject } from "../../../src/kube/meta/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { serveWebhook, type TestWebhook } from "../../kit/webhook.ts";
import { clusterOf, node, OPTIONS, pod } from "./cycle/kit.ts";

/** Extenders that decide about preemption, as kube-scheduler asks them (extender.go ProcessPreemption, preemption.go callExtenders). */

let webhook: TestWebhook;
beforeAll(async () => {
  webhook = await serveWebhook(() => null);
});
afterAll(() => webhook.stop());

const configured = (settings: string) =>
  parseSchedulerConfig(
    `apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nextenders: [{urlPrefix: '${webhook.url}', preemptVerb: preempt, enableHTTPS: true, httpTimeout: 60s${settings}}]`,
    "s.yaml",
  );
/** Two nodes that are full of lesser pods: two cheap ones, or one dear one. */
function full() {
  const lesser = (name: string, cpu: string, priority: number) =>
    pod(name, { requests: { cpu }, spec: { priority }, status: { startTime: "2026-01-01T00:00:00Z" }, meta: { uid: `u-${name}` } });
  const pods = { n1: [lesser("a", "2", 1), lesser("b", "2", 1)], n2: [lesser("dear", "4", 5)] };
  const cluster = clusterOf({ nodes: [node("n1"), node("n2")], pods });
  const wants = podInfo(pod("p", { requests: { cpu: "4" }, spec: { priority: 10 } }));
  const outcome = schedule(wants, cluster, OPTIONS);
  if (outcome.kind !== "unschedulable" || outcome.filters === undefined) throw new Error(outcome.kind);
  const candidates = preemptionCandidates(wants, outcome.diagnosis, outcome.filters, cluster, () => 0) as readonly Candidate[];
  return { cluster, wants, candidates };
}
async function decide(answer: Json | "fails", settings = ""): Promise<string> {
  const { cluster, wants, candidates } = full();
  webhook.answer = (_, response) => {
    if (answer !== "fails") return answer;
    response.writeHead(500).end();
    return undefined;
  };
  const extenders = configured(settings).extenders.map((one) => new Extender(one));
  const outcome = await preemptWith(extenders, wants, candidates, cluster).catch((error: Error) => error);
  if (outcome instanceof Error) return `error: ${outcome.message.replace(webhook.url, "URL")}`;
  return outcome.kind === "preempts" ? `${outcome.node}: ${outcome.victims.map((one) => one.name).join()}` : outcome.message;
}
const victims = (...uids: string[]) => ({ Pods: uids.map((UID) => ({ UID })), NumPDBViolations: 0 });
const leaves = (nodes: JsonObject): Json => ({ NodeNameToMetaVictims: nodes });

test.each<{ state: string; answer: Json | "fails"; settings?: string; decision: string }>([
  { state: "it leaves both nodes", answer: leaves({ n1: victims("u-a", "u-b"), n2: victims("u-dear") }), decision: "n1: a,b" },
  { state: "it leaves the worse node", answer: leaves({ n2: victims("u-dear") }), decision: "n2: dear" },
  { state: "it names other victims", answer: leaves({ n1: victims("u-b") }), decision: "n1: b" },
  {
    state: "it counts violated budgets",
    answer: leaves({ n1: { ...victims("u-a"), NumPDBViolations: 1 }, n2: victims("u-dear") }),
    decision: "n2: dear",
  },
  { state: "it leaves no node", answer: leaves({}), decision: "no candidate node for preemption" },
  { state: "it answers in lower case", answer: { nodeNameToMetaVictims: { n2: { pods: [{ uid: "u-dear" }] } } }, decision: "n2: dear" },
  { state: "it names no victim", answer: leaves({ n1: victims() }), decision: 'error: expected at least one victim pod on node "n1"' },
  {
    state: "it names no victim on one node, and may be ignored",
    answer: leaves({ n1: victims(), n2: victims("u-dear") }),
    settings: ", ignorable: true",
    decision: "n2: dear",
  },
  {
    state: "it names a pod that is not there",
    answer: leaves({ n1: victims("u-dear") }),
    decision: "error: extender: URL claims to preempt pod (UID: u-dear) on node: n1, but the pod is not found on that node",
  },
  { state: "it fails", answer: "fails", decision: "error: extender at URL URL/preempt answered 500" },
  { state: "it fails, and may be ignored", answer: "fails", settings: ", ignorable: true", decision: "n1: a,b" },
])("$state: $decision", async ({ answer, settings, decision }) => expect(await decide(answer, settings)).toBe(decision));

test("it is told the victims, whole or by uid if it knows the nodes itself", async () => {
  await decide(leaves({}));
  expect(webhook.asked.at(-1)?.body).toMatchObject({
    Pod: { metadata: { name: "p" } },
    NodeNameToVictims: { n1: { Pods: [{ metadata: { name: "a" } }, { metadata: { name: "b" } }], NumPDBViolations: 0 } },
    NodeNameToMetaVictims: null,
  });
  await decide(leaves({}), ", nodeCacheCapable: true");
  expect(webhook.asked.at(-1)?.body).toMatchObject({
    NodeNameToVictims: null,
    NodeNameToMetaVictims: { n1: { Pods: [{ UID: "u-a" }, { UID: "u-b" }], NumPDBViolations: 0 }, n2: victims("u-dear") },
  });
});

test("a pod is preempted where the extender says", async () => {
  const { client, stop } = await startCluster();
  const pods = client.resource(RESOURCES.pods, "default");
  const create = (name: string, more: object) =>
    pods.create({
      metadata: { name },
      spec: { containers: [{ name: "c", image: "i", resources: { requests: { cpu: "3" } } }], ...more },
    } as never);
  await client.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
  await client.resource(RESOURCES.priorityClasses).create({ metadata: { name: "high" }, value: 10 } as never);
  const room = { cpu: "4", memory: "8Gi", pods: "110" };
  for (const name of ["n1", "n2"]) {
    await client.resource(RESOURCES.nodes).create({ metadata: { name }, status: { capacity: room, allocatable: room } } as never);
    await client.resource(RESOURCES.nodes).patch(name, "merge", { spec: { taints: null } });
    await create(`on-${name}`, { nodeName: name, terminationGracePeriodSeconds: 0 });
  }
  webhook.answer = ({ body }) => {
    const { n2: left = null } = body["NodeNameToMetaVictims"] as JsonObject;
    return { NodeNameToMetaVictims: { n2: left } };
  };
  const profiles = configured(", nodeCacheCapable: true");
  const log = createNodeLog({ level: "error" });
  const scheduler = startScheduler({ client, clock: createNodeClock(), random: createNodeRandom(), log, identity: "test", profiles });
  try {
    await create("high", { priorityClassName: "high" });
    const nodeOf = async () => ((await pods.get("high")) as { spec?: { nodeName?: string } }).spec?.nodeName;
    expect(await until("it has a node", nodeOf)).toBe("n2");
    expect((await pods.list()).items.map(({ metadata }) => metadata.name)).toEqual(["high", "on-n1"]);
  } finally {
    await scheduler.stop();
    await stop();
  }
});
