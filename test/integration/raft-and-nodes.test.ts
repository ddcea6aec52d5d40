import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { type RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { withClient } from "../../src/node/process/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const D = ["--data-dir", "d"] as const;
const at = new Workshop();
const run = (...args: string[]) => at.done(...args, ...D);
const json = async (...args: string[]) => JSON.parse(await run(...args, "-o", "json"));
const asAdmin = <T>(use: (client: RestClient) => Promise<T>) => withClient(readKubeconfig(at.path("d/kubeconfig")), "test", use);
const listNodes = () => asAdmin(async (client) => (await client.resource(RESOURCES.nodes).list()).items);
const refusal = async (...args: string[]) => (await at.run([...args, ...D])).stderr;
/** Starts a command that does not end, and returns a function that reads what it has printed. */
function follow(...args: string[]): () => string {
  const child = spawn(process.execPath, [resolve("dist/trimast.js"), ...args, ...D], {
    cwd: at.directory,
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(async () => void (await stopProcess(child)));
  let text = "";
  child.stdout.on("data", (chunk) => (text += chunk));
  return () => text;
}
function up(group: string, nodes = 2): Promise<string> {
  writeFileSync(
    at.path("c.yaml"),
    `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: { nodes: ${nodes}, nodeGroups: [{ count: 1, ${group} }] }\n`,
  );
  return run("up", "--detach", "--ports", "auto", "--config", "c.yaml");
}
beforeAll(() => up("cpu: 4, resources: { example.com/gpu: 2 }, labels: { pool: gpu }, taints: [gpu:NoSchedule], zone: far"), 200_000);
afterAll(() => at.close());

test("a trace shows a write's way and for whom it waits, and raft tells of masters that are down", async () => {
  const { members, quorum } = await json("status");
  const [follower, other] = members.filter(({ name }: { name: string }) => name !== quorum.leader);
  const put = ["kv", "put", "traced", "secret-value", "--trace", "--endpoints", follower.clientUrl];
  const { trace } = await json(...put);
  const order = trace.steps.map(
    ({ member, kind }: { member: string; kind: string }) => `${member === follower.name ? "here" : "leader"} ${kind}`,
  );
  const milestones = ["here received", "here forwarded", "leader appended", "leader committed", "here committed", "here applied"];
  expect(order.filter((step: string) => milestones.includes(step))).toEqual(milestones);
  expect(order.filter((step: string) => step === "leader synced").length).toBeGreaterThanOrEqual(2);

  expect(await json("disk", follower.name, "--hang")).toMatchObject({ action: "disk", masters: [follower.name] });
  await run("kill", other.name);
  const stuck = await at.run([...put, "--timeout", "3s", ...D]);
  expect(stuck.code).not.toBe(0);
  expect(stuck.stdout).toContain(`it waits for 1 of ${[follower.name, other.name].sort().join(" and ")} to sync it`);

  await run("kill", quorum.leader);
  const text = await run("raft");
  expect(text).toMatch(new RegExp(`${quorum.leader} won term ${quorum.term} with the votes of m`));
  expect(text).toContain(`${quorum.leader} is down: its entries are unknown`);
  expect(text + JSON.stringify(await json("raft"))).not.toContain("secret-value");
  await run("heal");
  expect((await json("start", "--all")).masters.sort()).toEqual([quorum.leader, other.name].sort());
  await run("wait", "--for", "ready", "--timeout", "120s");
});

test("raft --follow and status --watch keep telling", async () => {
  const [story, status] = [follow("raft", "--follow"), follow("status", "--watch")];
  await until("both have begun", () => story().includes("ENTRIES") && status().includes("m3"));
  const [storyLength, statusLength] = [story().length, status().length];
  await run("kill", "leader");
  await until("the story has the election", () => story().slice(storyLength).includes(" won term "));
  await until("the status has the dead master", () => status().slice(statusLength).includes("down"));
  await run("start", "--all");
  await run("wait", "--for", "ready", "--timeout", "120s");
});

test("the verbs of masters take hollow nodes and zones, and refuse what a node cannot take", async () => {
  const problems = async () =>
    (await json("status")).problems.flatMap(({ what }: { what: string }) => (what.startsWith("node-") ? what : [])).sort();
  expect(await json("kill", "zone=far")).toMatchObject({ action: "kill", nodes: ["node-3"] });
  await run("pause", "node-1");
  await run("cut", "node-2");
  expect(await problems()).toEqual(["node-1 is paused", "node-2 is cut off from the cluster", "node-3 is killed"]);
  expect(await run("stop", "node-3")).toContain("node-3 is killed");
  expect(await run("kill", "zone=far")).toContain("node-3 is killed");
  for (const [args, message] of [
    [["logs", "node-1"], "node-1 is a hollow node, which has no log"],
    [["kill", "node-1", "node-3"], "node-3 is killed already"],
    [["kill", "node-1", "m1"], "mixes hollow nodes with others"],
    [["kill", "node-9"], "node-9 names no hollow node"],
    [["slow", "node-1", "1s"], "that fault is for masters"],
  ] as const)
    expect((await at.run([...args, ...D])).stderr).toContain(message);
  expect((await json("heal")).nodes).toEqual(["node-1", "node-2"]);
  expect(await problems()).toEqual(["node-3 is killed"]);
  const usage = await until("the usage is served", () =>
    asAdmin((client) => client.resource({ ...RESOURCES.nodes, group: "metrics.k8s.io", version: "v1beta1" }).list()).then(
      JSON.stringify,
      () => false as const,
    ),
  );
  expect([usage.includes("node-1"), usage.includes("node-3")]).toEqual([true, false]);
  expect(await run("restart", "node-3")).toContain("node-3 restarted");
  expect(await problems()).toEqual([]);
  expect(await run("cut", "node-3", "--for", "1s")).toMatch(/for 1s\n.*Kubernetes will not notice/);
});

test("a removed node stays away, and a group's changed settings replace the old ones", async () => {
  const find = async (name: string) => (await listNodes()).find(({ metadata }) => metadata.name === name);
  expect(await find("node-3")).toMatchObject({
    metadata: { labels: { pool: "gpu" } },
    status: { capacity: { cpu: "4", "example.com/gpu": "2" } },
  });
  const bare = { metadata: { name: "bare" }, spec: { nodeName: "node-1", containers: [{ name: "c", image: "i" }] } };
  await asAdmin((client) => client.resource(RESOURCES.pods, "default").create(bare as never));
  await run("kill", "node-1");
  expect(await refusal("remove", "node-1")).toContain("no controller would make the pod bare again");
  await asAdmin((client) => client.resource(RESOURCES.pods, "default").delete("bare"));
  await run("remove", "node-1");
  const former = { metadata: { name: "node-9" }, status: { nodeInfo: { containerRuntimeVersion: "hollow://1" } } };
  await asAdmin((client) => client.resource(RESOURCES.nodes).create(former as never));
  expect(await run("remove", "node-9")).not.toContain("uninstall");
  await run("down");
  await expect(up("cpu: 4", 1)).rejects.toThrow("node-2 belongs to nodes, and would become a node of nodeGroups[0]");
  await up("memory: 1Gi, labels: { tier: small }");
  const node = await until("node-3 has its new settings", async () => {
    const current = await find("node-3");
    return current?.metadata.labels?.["tier"] === "small" && current;
  });
  expect(JSON.stringify([node.metadata.labels, node.spec, node.status?.capacity])).not.toMatch(/gpu|far/);
  expect(node.status?.capacity).toMatchObject({ cpu: "32", memory: "1Gi" });
  expect((await listNodes()).map(({ metadata }) => metadata.name)).toEqual(["node-2", "node-3"]);
});
