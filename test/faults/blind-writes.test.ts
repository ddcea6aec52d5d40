import { expect, test } from "vitest";
import { RESOURCES, startCluster } from "../../src/testing/cluster/index.ts";
import { virtualCluster } from "./kit.ts";

const object = (data: string, metadata = {}) => ({ metadata: { name: "a", ...metadata }, data: { value: data } });

test.each([
  ["changed the content", { data: { value: "theirs" } }, ["overwrote unseen"]],
  ["changed only metadata", { metadata: { annotations: { seen: "yes" } } }, []],
])("an update without a resourceVersion, after another user has %s", async (_, patch, rules) => {
  const cluster = await startCluster({ time: "virtual" });
  try {
    cluster.clients();
    const own = cluster.as("operator", ["system:masters"]).resource(RESOURCES.configMaps, "default");
    const theirs = cluster.client.resource(RESOURCES.configMaps, "default");
    await own.create(object("first"));
    await theirs.patch("a", "merge", patch);
    await theirs.patch("a", "merge", { metadata: { labels: { later: "yes" } } });
    await own.update(object("second"));
    expect(cluster.clients().clients.flatMap(({ conduct }) => conduct.map(({ rule }) => rule))).toEqual(rules);
  } finally {
    await cluster.stop();
  }
});

test("a deletion by name hits an object that was made anew", async () => {
  const cluster = await startCluster({ time: "virtual" });
  try {
    cluster.clients();
    const own = cluster.as("operator", ["system:masters"]).resource(RESOURCES.configMaps, "default");
    const theirs = cluster.client.resource(RESOURCES.configMaps, "default");
    await own.create(object("first"));
    await theirs.delete("a");
    await theirs.create(object("theirs"));
    await own.delete("a");
    expect(cluster.clients().clients.flatMap(({ conduct }) => conduct.map(({ user, rule }) => [user, rule]))).toEqual([
      ["operator", "deleted unseen"],
    ]);
  } finally {
    await cluster.stop();
  }
});

test("a former leader is blamed for a write that is refused, and not for dry runs", async () => {
  const cluster = await virtualCluster();
  cluster.clients();
  const [former, next] = [cluster.as("former", ["system:masters"]), cluster.as("next", ["system:masters"])];
  const conduct = () => cluster.clients().clients.flatMap((client) => client.conduct.map(({ text }) => text));
  await former.resource(RESOURCES.leases, "default").create({ metadata: { name: "lock" }, spec: { holderIdentity: "one" } });
  await next.resource(RESOURCES.leases, "default").patch("lock", "merge", { spec: { holderIdentity: "two" } });
  await next.resource(RESOURCES.configMaps, "default").create(object("first"));
  const own = former.resource(RESOURCES.configMaps, "default");
  await own.patch("a", "merge", { data: { value: "second" } }, { dryRun: true });
  await former.json({ method: "DELETE", path: "/api/v1/namespaces/default/configmaps/a", body: { dryRun: ["All"] } });
  expect(conduct()).toEqual([]);
  await expect(own.create(object("second"))).rejects.toThrow("already exists");
  expect(conduct()).toEqual(["tried to write configmaps while two held its Lease default/lock"]);
});
