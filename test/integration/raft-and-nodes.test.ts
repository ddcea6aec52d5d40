import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { readKubeconfig } from "../../src/kube/client/index.ts";
import { withClient } from "../../src/node/process/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { until } from "../kit/until.ts";

const D = ["--data-dir", "d"] as const;
const at = new Workshop();
const run = (...args: string[]) => at.done(...args, ...D);
const json = async (...args: string[]) => JSON.parse(await run(...args, "-o", "json"));
const listNodes = () =>
  withClient(readKubeconfig(at.path("d/kubeconfig")), "test", async (client) => (await client.resource(RESOURCES.nodes).list()).items);
function up(group: string): Promise<string> {
  writeFileSync(
    at.path("c.yaml"),
    `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: { nodes: 2, nodeGroups: [{ count: 1, ${group} }] }\n`,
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

test("the verbs of masters take hollow nodes and zones, and refuse what a node cannot take", async () => {
  const problems = async () =>
    (await json("status")).problems.flatMap(({ what }: { what: string }) => (what.startsWith("node-") ? what : [])).sort();
  expect(await json("kill", "zone=far")).toMatchObject({ action: "kill", nodes: ["node-3"] });
  await run("pause", "node-1");
  await run("cut", "node-2");
  expect(await problems()).toEqual(["node-1 is paused", "node-2 is cut off from the cluster", "node-3 is killed"]);
  for (const [args, message] of [
    [["kill", "node-1", "node-3"], "node-3 is killed already"],
    [["kill", "node-1", "m1"], "mixes hollow nodes with others"],
    [["kill", "node-9"], "node-9 names no hollow node"],
    [["slow", "node-1", "1s"], "that fault is for masters"],
  ] as const)
    expect((await at.run([...args, ...D])).stderr).toContain(message);
  expect((await json("heal")).nodes).toEqual(["node-1", "node-2"]);
  expect(await problems()).toEqual(["node-3 is killed"]);
  await run("start", "node-3");
  expect(await problems()).toEqual([]);
});

test("a removed node stays away, and a group's changed settings replace the old ones", async () => {
  const find = async (name: string) => (await listNodes()).find(({ metadata }) => metadata.name === name);
  expect(await find("node-3")).toMatchObject({
    metadata: { labels: { pool: "gpu" } },
    status: { capacity: { cpu: "4", "example.com/gpu": "2" } },
  });
  await run("remove", "node-1");
  await run("down");
  await up("memory: 1Gi, labels: { tier: small }");
  const node = await until("node-3 has its new settings", async () => {
    const current = await find("node-3");
    return current?.metadata.labels?.["tier"] === "small" && current;
  });
  expect(JSON.stringify([node.metadata.labels, node.spec, node.status?.capacity])).not.toMatch(/gpu|far/);
  expect(node.status?.capacity).toMatchObject({ cpu: "32", memory: "1Gi" });
  expect((await listNodes()).map(({ metadata }) => metadata.name)).toEqual(["node-2", "node-3"]);
});
