// Tier change: it starts clusters with their controllers.

import { expect, onTestFinished, test } from "vitest";
import { listStatuses } from "../../../src/node/kubelet/hollow/containers.ts";
import { type Duration, parseStages, RESOURCES, startCluster } from "../../../src/testing/cluster/index.ts";

const template = (app: string, more = {}) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: "c", image: "i" }], ...more },
});
const workload = (app: string, replicas: number, more = {}) => ({
  metadata: { name: app },
  spec: { replicas, selector: { matchLabels: { app } }, template: template(app), ...more },
});

async function open(options = {}) {
  const cluster = await startCluster({ time: "virtual", loops: true, nodes: 3, ...options });
  onTestFinished(() => cluster.stop());
  const pods = cluster.client.resource(RESOURCES.pods, "default");
  const nodes = cluster.client.resource(RESOURCES.nodes);
  const readyOf = (object: { status?: { conditions?: readonly { type: string; status: string }[] } }) =>
    object.status?.conditions?.find(({ type }) => type === "Ready")?.status;
  const run = async (name: string, spec = {}, labels = {}) => {
    const pod = { metadata: { name, labels }, spec: { nodeName: "node-1", containers: [{ name: "c", image: "i" }], ...spec } };
    await cluster.until(() => pods.create(pod as never), "10s");
    await cluster.advance("100ms");
    return pods.get(name);
  };
  const after = async (time: Duration, name = "p") => cluster.advance(time).then(() => pods.get(name));
  return { cluster, pods, nodes, readyOf, run, after };
}

test("a dead node becomes NotReady, its Deployment's pod moves, and its StatefulSet's pod stays stuck until it returns", async () => {
  const { cluster, pods, nodes, readyOf } = await open();
  await cluster.client.resource(RESOURCES.deployments, "default").create(workload("web", 3) as never);
  await cluster.client.resource(RESOURCES.statefulSets, "default").create(workload("db", 1, { serviceName: "db" }) as never);
  await cluster.until(async () => (await pods.list()).items.filter((pod) => readyOf(pod) === "True").length === 4, "1m");
  const db = await pods.get("db-0");
  const victim = db.spec.nodeName as string;

  await cluster.kill(victim);
  await cluster.advance("35s");
  expect(readyOf(await nodes.get(victim))).toBe("True");
  await cluster.advance("30s");
  const node = await nodes.get(victim);
  expect(readyOf(node)).toBe("Unknown");
  expect(node.spec?.taints?.map(({ key, effect }) => `${key}:${effect}`).sort()).toEqual([
    "node.kubernetes.io/unreachable:NoExecute",
    "node.kubernetes.io/unreachable:NoSchedule",
  ]);
  await cluster.advance("4m");
  expect((await pods.get("db-0")).metadata.deletionTimestamp).toBeUndefined();
  await cluster.advance("3m");
  expect((await pods.get("db-0")).metadata).toMatchObject({ uid: db.metadata.uid, deletionTimestamp: expect.any(String) });
  const web = (await pods.list({ labelSelector: "app=web" })).items.filter((pod) => readyOf(pod) === "True");
  expect(web.map(({ spec }) => spec.nodeName === victim)).toEqual([false, false, false]);

  await cluster.start(victim);
  await cluster.until(async () => (await pods.get("db-0")).metadata.uid !== db.metadata.uid, "30s");
  await cluster.eventually(async () => expect((await nodes.get(victim)).spec?.taints ?? []).toEqual([]), "30s");
});

test.each([
  ["kill", "start", 1],
  ["pause", "resume", 0],
  ["cut", "heal", 0],
] as const)("after %s and %s, the containers have restarted %i times", async (verb, repair, restarts) => {
  const { cluster, nodes, readyOf, run, after } = await open();
  await run("p", {
    initContainers: [
      { name: "init", image: "i" },
      { name: "side", image: "i", restartPolicy: "Always" },
    ],
  });
  await cluster[verb]("node-1");
  expect(readyOf(await after("70s"))).toBe("False");
  await cluster[repair]("node-1");
  const pod = await after("1m");
  expect([readyOf(pod), readyOf(await nodes.get("node-1"))]).toEqual(["True", "True"]);
  expect(listStatuses(pod).map((one) => one.restartCount)).toEqual(Array(3).fill(restarts));
  expect(pod.status.containerStatuses?.[0]?.lastState?.terminated?.exitCode).toBe(restarts === 1 ? 255 : undefined);
});

test.each([
  ["kill", "start", "Failed"],
  ["pause", "resume", "Running"],
  ["cut", "heal", "Succeeded"],
] as const)("a pod's work that takes a second is, just after %s and %s, %s", async (verb, repair, phase) => {
  const { cluster, run, after } = await open();
  await run("p", { restartPolicy: "Never" });
  await cluster[verb]("node-1");
  expect((await after("5s")).status.phase).toBe("Running");
  await cluster[repair]("node-1");
  expect((await after("100ms")).status.phase).toBe(phase);
});

test("one fault hits a zone, a timed one ends by itself, and impossible ones change nothing", async () => {
  const { cluster, nodes, readyOf } = await open({ nodes: 6 });
  const silent = async () => (await nodes.list()).items.flatMap((node) => (readyOf(node) === "True" ? [] : node.metadata.name));
  await cluster.cut("zone=zone-b", "2m");
  await cluster.advance("70s");
  expect(await silent()).toEqual(["node-2", "node-5"]);
  await cluster.advance("1m");
  expect(await silent()).toEqual([]);

  await cluster.kill("node-4");
  await expect(cluster.pause("zone=zone-a")).rejects.toThrow("node-4 is killed, so it cannot be paused");
  await expect(cluster.kill("node-4")).rejects.toThrow("node-4 is killed already");
  await expect(cluster.resume("node-1")).rejects.toThrow("node-1 is running");
  await expect(cluster.kill("node-7")).rejects.toThrow("node-7 names no node");
  await expect((cluster.stop as (name: string) => Promise<void>)("node-1")).rejects.toThrow('use kill("node-1")');
  await cluster.heal();
  await cluster.advance("70s");
  expect(await silent()).toEqual(["node-4"]);
  await cluster.kill("zone=zone-a");
  await expect(cluster.kill("node-1")).rejects.toThrow("node-1 is killed already");
});

test("nodes have the size, labels, taints and zone of their group, and the scheduler honours them", async () => {
  const group = { count: 1, cpu: 2, memory: "4Gi", pods: 5, resources: { "nvidia.com/gpu": 1 }, labels: { pool: "gpu" }, zone: "far" };
  const { nodes, run } = await open({ nodes: 1, nodeGroups: [{ ...group, taints: ["gpu=yes:NoSchedule"] }] });
  const { metadata, spec, status } = await nodes.get("node-2");
  expect(status?.allocatable).toMatchObject({ cpu: "2", memory: "4Gi", pods: "5", "nvidia.com/gpu": "1" });
  expect(metadata.labels).toMatchObject({ pool: "gpu", "topology.kubernetes.io/zone": "far" });
  expect(spec?.taints).toContainEqual({ key: "gpu", value: "yes", effect: "NoSchedule" });
  const containers = [{ name: "c", image: "i", resources: { limits: { "nvidia.com/gpu": "1" } } }];
  const tolerant = { nodeName: undefined, containers, tolerations: [{ key: "gpu", operator: "Exists" }] };
  const placed = [await run("a", { ...tolerant, tolerations: [] }), await run("b", tolerant), await run("c", tolerant)];
  expect(placed.map((pod) => pod.spec.nodeName)).toEqual([undefined, "node-2", undefined]);
});

test.each([
  [{ cpu: "many" }, 'cpu: "many" is not a quantity'],
  [{ pods: 1.5 }, "pods: 1.5 is not a whole number"],
  [{ memory: "-1Gi" }, "is negative"],
  [{ resources: { gpu: 1 } }, '"gpu" is not a resource'],
  [{ labels: { "topology.kubernetes.io/zone": "a" } }, "is set by the zone"],
  [{ labels: { "a b": "c" } }, "labels: a b=c"],
  [{ taints: ["gpu"] }, "is not KEY[=VALUE]:EFFECT"],
  [{ taints: ["a:NoSchedule", "a=b:NoSchedule"] }, "given twice"],
  [{ zone: "" }, "zone: write a name"],
  [{ gpus: 1 }, "has no option gpus"],
  [{ count: 0 }, "count must be 1 or more"],
])("a group with %j is refused", async (settings, message) => {
  await expect(startCluster({ nodeGroups: [{ count: 1, ...settings } as never] })).rejects.toThrow(message);
});

const stage = (label: string, from: string, next: string, delay = "0s") =>
  `apiVersion: trimast.dev/v1alpha1\nkind: Stage\nmetadata: { name: s }\nspec: { selector: ${label}, from: ${from}, delay: ${delay}, next: ${next} }\n`;

test("a node observes each change of a pod", async () => {
  const stages = parseStages(stage("{ images: [missing] }", "Pending", "{ waiting: true }"), "stages");
  const { pods, readyOf, run, after } = await open({ stages });
  const sized = (cpu: string) => ({ requests: { cpu }, limits: { cpu } });
  const containers = ["c", "d"].map((name) => ({ name, image: "one" }));
  await run("p", { containers, resources: sized("1") });
  const change = async (spec: object, subresource?: string) => {
    await pods.patch("p", "strategic", { spec }, subresource === undefined ? {} : { subresource });
    const pod = await after("100ms");
    const generations = (pod.status.conditions ?? []).map((condition) => condition.observedGeneration);
    expect(new Set([pod.status.observedGeneration, ...generations])).toEqual(new Set([pod.metadata.generation]));
    return { ...pod.status, ready: readyOf(pod) };
  };
  expect((await change({ tolerations: [{ key: "k", operator: "Exists" }] })).ready).toBe("True");
  expect((await change({ activeDeadlineSeconds: 9_000 })).ready).toBe("True");
  expect((await change({ resources: sized("2") }, "resize")).resources).toEqual(sized("2"));
  const debugged = await change({ ephemeralContainers: [{ name: "debug", image: "sh" }] }, "ephemeralcontainers");
  expect(debugged.ephemeralContainerStatuses).toMatchObject([{ name: "debug", image: "sh", state: { running: {} } }]);
  expect(await change({ containers: [{ name: "c", image: "two" }] })).toMatchObject({
    ready: "True",
    containerStatuses: [
      { image: "two", imageID: "hollow://two", restartCount: 1 },
      { image: "one", restartCount: 0 },
    ],
  });
  expect(await change({ containers: [{ name: "c", image: "missing" }] })).toMatchObject({
    ready: "False",
    phase: "Running",
    containerStatuses: [{ state: { waiting: { reason: "ImagePullBackOff" } } }, { ready: true }],
  });
  expect((await change({ containers: [{ name: "c", image: "three" }] })).ready).toBe("True");
});

test("stages make an init container or a sidecar wait or fail", async () => {
  const of = (name: string) => `{ matchLabels: { case: ${name} } }`;
  const text = [
    stage(of("waits"), "Pending", "{ waiting: { container: init, reason: ErrImagePull } }"),
    stage(of("slow"), "Pending", "{ running: { container: init } }"),
    stage(of("slow"), "Waiting", "{ running: true }", "30s"),
    stage(of("fails"), "Pending", "{ exited: { container: init, code: 2 } }"),
    stage(of("sidecar"), "Running", "{ exited: { container: side, code: 1 } }", "5s"),
  ].join("---\n");
  const { pods, readyOf, run, cluster } = await open({ stages: parseStages(text, "stages") });
  const initContainers = [
    { name: "side", image: "i", restartPolicy: "Always" },
    { name: "init", image: "i" },
  ];
  for (const name of ["waits", "slow", "fails", "sidecar"]) await run(name, { initContainers }, { case: name });
  await run("once", { initContainers, restartPolicy: "Never" }, { case: "fails" });
  const summary = async (name: string) => {
    const pod = await pods.get(name);
    const states = listStatuses(pod).map(
      ({ state, restartCount }) => `${state.waiting?.reason ?? state.terminated?.reason ?? "running"}${restartCount || ""}`,
    );
    return `${pod.status.phase} ${readyOf(pod)} ${states.join(" ")}`;
  };
  await cluster.advance("6s");
  expect(await summary("waits")).toBe("Pending False running ErrImagePull PodInitializing");
  expect(await summary("slow")).toBe("Pending False running running PodInitializing");
  expect(await summary("fails")).toBe("Pending False running CrashLoopBackOff1 PodInitializing");
  expect(await summary("once")).toBe("Failed False Completed Error PodInitializing");
  expect(await summary("sidecar")).toBe("Running False CrashLoopBackOff1 Completed running");
  await cluster.advance("11s");
  expect(await summary("sidecar")).toBe("Running True running1 Completed running");
  await cluster.advance("20s");
  expect(await summary("slow")).toBe("Running True running Completed running");
  expect(await summary("fails")).toBe("Pending False running CrashLoopBackOff3 PodInitializing");
});

test("cluster.raft() tells why a master won, also when the former leader is down, and what that one discards", async () => {
  const { cluster } = await open({ masters: 3, nodes: 0, loops: false });
  const first = await cluster.kill("leader");
  const { members, story } = cluster.raft();
  expect(members).toContainEqual({ name: first, role: "unknown", why: "down" });
  expect(story.find((line) => line.includes(" won "))).toMatch(new RegExp(`^${first} won term 2 with the votes of`));
  expect(story).toContain(`${cluster.leader()} saw the connection to its leader ${first} close`);
  expect(story.at(-1)).toMatch(new RegExp(`^${cluster.leader()} won term 3 with the votes of m. and m.`));

  await cluster.start(first);
  const second = await cluster.cut("leader", "5s");
  await cluster.etcd.put({}, { key: "secret-key", value: "secret-value" } as never).catch(() => {});
  await cluster.advance("10s");
  expect(cluster.raft().story).toContain(`${second} stepped down as the leader, because a majority no longer responded to it`);
  expect(cluster.raft().events).toContainEqual(expect.objectContaining({ kind: "discarded", member: second, bySnapshot: false }));
  expect(JSON.stringify(cluster.raft())).not.toContain("secret");
});
