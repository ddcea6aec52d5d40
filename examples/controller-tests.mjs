// Tests controller.mjs in virtual time. Run it with `node examples/controller-tests.mjs`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { definitionOf, RESOURCES } from "trimast/client";
import { startCluster } from "trimast/testing";
import { GREETINGS, startGreeter } from "./controller.mjs";

async function prepare() {
  const cluster = await startCluster({ time: "virtual", loops: true });
  await cluster.client.apply(definitionOf(GREETINGS));
  const [greetings, maps] = [GREETINGS, RESOURCES.configMaps].map((resource) => cluster.client.resource(resource, "default"));
  const expectText = (name, text) => cluster.eventually(async () => assert.equal((await maps.get(name)).data.text, text), "1m");
  return { cluster, greetings, maps, expectText };
}

test("a deleted ConfigMap comes back", async () => {
  const { cluster, greetings, maps, expectText } = await prepare();
  await using _cluster = cluster;
  await using _greeter = startGreeter(cluster.client);
  await greetings.create({ metadata: { name: "ada" }, spec: { name: "Ada" } });
  await expectText("ada", "Hello, Ada!\n");
  await maps.delete("ada");
  await expectText("ada", "Hello, Ada!\n");
});

test("the standby takes over after a crash", async () => {
  const { cluster, greetings, expectText } = await prepare();
  await using _cluster = cluster;
  const client = cluster.as("first", ["system:masters"]);
  await using first = startGreeter(client);
  await cluster.until(() => first.isLeader, "1m");
  await using second = startGreeter(cluster.client);

  client.close();
  await greetings.create({ metadata: { name: "bob" }, spec: { name: "Bob" } });
  await cluster.advance("10s");
  assert.equal(second.isLeader, false, "a crashed leader's Lease must expire first");
  await expectText("bob", "Hello, Bob!\n");
});
