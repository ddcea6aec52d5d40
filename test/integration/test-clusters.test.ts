// Tier change: it is cheap for its folder.
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { expect, test } from "vitest";

/** Runs `trimast/testing` in a separate process, which only a leaked handle could keep alive. */

const SCRIPT = `
import { RESOURCES, startCluster } from ${JSON.stringify(pathToFileURL(resolve("dist/lib/testing.js")).href)};
const busy = { loops: true, nodes: 2 };
const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "nginx" }] } };
const web = { metadata: { name: "web" }, spec: { replicas: 3, selector: { matchLabels: { a: "b" } }, template } };
const deploy = (cluster) => cluster.client.resource(RESOURCES.deployments, "default").create(web);
const lives = {
  "at once": [busy, async () => {}],
  "at work": [busy, deploy],
  "with ports and faults": [busy, async (c) => [await c.env(), await c.fault({ kind: "watch-late", user: "system:hollow-nodes", delay: "1h", for: "2h" }), await deploy(c)]],
  "after a failover": [{ ...busy, masters: 3 }, async (c) => [await deploy(c), await c.kill("leader"), await c.partition("follower", "1h")]],
  "without a quorum": [{ ...busy, masters: 3 }, async (c) => [await deploy(c), await c.kill("follower"), await c.kill("leader")]],
  "without a master": [busy, async (c) => [await deploy(c), await c.kill("m1")]],
};
const clocks = {};
async function live(name, [options, work]) {
  const cluster = await startCluster(options);
  await work(cluster);
  await cluster.stop();
  cluster.clients();
  clocks[name] = new WeakRef(cluster.client.clock);
  const timers = process.getActiveResourcesInfo().filter((kind) => kind === "Timeout");
  if (timers.length > 0) console.log(name + ": " + timers.length + " timers");
}
for (const [name, life] of Object.entries(lives)) await live(name, life);
process.once("beforeExit", () => {
  gc();
  for (const [name, clock] of Object.entries(clocks)) if (clock.deref() !== undefined) console.log(name + ": in memory");
  console.log("ended");
});
`;

test("a stopped cluster leaves no timer and nothing in memory, and its process ends by itself", async () => {
  const args = ["--expose-gc", "--input-type=module", "--eval", SCRIPT];
  expect(await promisify(execFile)(process.execPath, args, { timeout: 280_000 })).toEqual({ stdout: "ended\n", stderr: "" });
});
