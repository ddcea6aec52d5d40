import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import {
  type ClusterOptions,
  fromKubeconfig,
  httpsTransport,
  InformerFactory,
  RESOURCES,
  RestClient,
  startCluster,
  type TestCluster,
} from "../../../src/testing/cluster/index.ts";
import { violation } from "../../kit/violation.ts";

const named = (name: string) => ({ metadata: { name } });
const mapsOf = ({ client }: Pick<TestCluster, "client">) => client.resource(RESOURCES.configMaps, "default");
const namesIn = async (cluster: TestCluster) => (await mapsOf(cluster).list()).items.map(({ metadata }) => metadata.name);
const labels = { app: "web" };
const POD = { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } };
const WEB = { ...named("web"), spec: { replicas: 2, selector: { matchLabels: labels }, template: POD } };

const LOST = violation("an acknowledged write is lost");

describe.each(["real", "virtual"])("in %s time", (time) => {
  const start = (options: ClusterOptions): Promise<TestCluster> =>
    time === "real" ? startCluster(options) : startCluster({ ...options, time: "virtual" });

  test.each([3, 5])("%i masters lose no acknowledged write while leaders die under a writer", async (masters) => {
    await using cluster = await start({ masters });
    const acknowledged: string[] = [];
    const write = (name: string) =>
      mapsOf(cluster)
        .create(named(name))
        .then(
          () => acknowledged.push(name),
          () => undefined,
        );
    const dead: string[] = [];
    for (let round = 0; round < 4; round++) {
      const writes = Array.from({ length: 6 }, (_, i) => write(`m-${round}-${i}`));
      await writes[0];
      dead.push(await cluster.kill("leader"));
      expect(dead).not.toContain(cluster.leader());
      await Promise.all(writes);
      if (dead.length === (masters - 1) / 2) for (const name of dead.splice(0)) await cluster.start(name);
    }
    expect(acknowledged.length).toBeGreaterThanOrEqual(4);
    expect(await namesIn(cluster), LOST).toEqual(expect.arrayContaining(acknowledged));
  });

  test.each([1, 3])("%i masters that were all killed come back with their data", async (masters) => {
    await using cluster = await start({ masters });
    await mapsOf(cluster).create(named("a"));
    const names = ["m1", "m2", "m3"].slice(0, masters);
    for (const name of names) await cluster.kill(name);
    await expect(namesIn(cluster)).rejects.toMatchObject({ code: "ECONNRESET" });
    for (const name of names) await cluster.start(name);
    expect(await namesIn(cluster), LOST).toEqual(["a"]);
  });

  test("a leader that is cut off is replaced, and clients move on", async () => {
    await using cluster = await start({ masters: 3 });
    const old = await cluster.partition("leader");
    await cluster.until(() => ![old, undefined].includes(cluster.leader()), "1m");
    await cluster.eventually(() => cluster.client.apply({ apiVersion: "v1", kind: "ConfigMap", ...named("a") }), "1m");
    await cluster.heal();
    await cluster.kill("leader");
    expect(await namesIn(cluster), LOST).toEqual(["a"]);
  });

  test("a clone of three masters has three, their data and a life of its own", async () => {
    await using cluster = await start({ masters: 3 });
    await mapsOf(cluster).create(named("a"));
    await using clone = await cluster.clone();
    await clone.start(await clone.kill("leader"));
    await clone.kill("leader");
    await mapsOf(clone).create(named("b"));
    expect([await namesIn(cluster), await namesIn(clone)]).toEqual([["a"], ["a", "b"]]);
    await expect(cluster.clone({ masters: 5 })).rejects.toThrow("the 3 masters of its original");
  });

  test("until returns the value, and eventually fails with the last error", async () => {
    await using cluster = await start({});
    let looks = 0;
    expect(await cluster.until(() => ++looks > 2 && looks, "1m")).toBe(3);
    await expect(cluster.eventually(() => expect(1).toBe(2), "30ms")).rejects.toThrow(/not within 0.03 s.*expected 1 to be 2/);
  });
});

test("without a quorum no write succeeds; with it the cluster goes on", async () => {
  await using cluster = await startCluster({ time: "virtual", masters: 3 });
  const first = await cluster.kill("follower");
  await cluster.kill("leader");
  await expect(mapsOf(cluster).create(named("lost"))).rejects.toThrow();
  await expect(cluster.fault({ kind: "write-error", user: "app", target: "pods" })).rejects.toThrow("no quorum");
  await cluster.start(first);
  await cluster.partition("follower", "20s");
  await cluster.advance("10s");
  expect(cluster.leader()).toBeUndefined();
  await cluster.advance("20s");
  await mapsOf(cluster).create(named("a"));
  expect(await namesIn(cluster), LOST).toEqual(["a"]);
});

async function playFailover(seed: number): Promise<string> {
  await using cluster = await startCluster({ time: "virtual", seed, masters: 3, loops: true, nodes: 2 });
  const client = cluster.as("app", ["system:masters"]);
  const informers = new InformerFactory({ client, clock: client.clock, random: seededRandom(1), log: SILENT });
  const { lister } = informers.of(RESOURCES.pods);
  informers.start();
  const deployments = cluster.client.resource(RESOURCES.deployments, "default");
  await cluster.fault({ kind: "watch-late", user: "app", delay: "1s" });
  await deployments.create(WEB);
  await cluster.start(await cluster.kill("leader"));
  await cluster.partition("leader", "10s");
  await cluster.advance("15s");
  await deployments.patch("web", "merge", { spec: { replicas: 3 } });
  await cluster.until(async () => (await deployments.get("web")).status?.readyReplicas === 3 && lister.list().length === 3, "1m");
  expect(cluster.clients().clients.find(({ user }) => user === "app")).toMatchObject({ watches: [{ resource: "pods" }], conduct: [] });
  await informers.stop();
  return cluster.trace();
}
test("loops, nodes and informers go on across kills and partitions, and the seed decides the trace", async () => {
  const trace = await playFailover(7);
  expect(await playFailover(7)).toBe(trace);
});

test("a plain cluster takes a pod", async () => {
  await using cluster = await startCluster();
  const pod = await cluster.client.resource(RESOURCES.pods, "default").create({ ...POD, ...named("a") });
  expect(pod.spec.serviceAccountName).toBe("default");
});

test("a failover does not repair built-in roles, since no master has restarted", async () => {
  await using cluster = await startCluster({ time: "virtual", masters: 3 });
  const roles = cluster.client.resource(RESOURCES.clusterRoles);
  await roles.delete("system:public-info-viewer");
  await roles.patch("system:aggregate-to-edit", "merge", { rules: [] });
  await cluster.kill("leader");
  await expect(roles.get("system:public-info-viewer")).rejects.toThrow("not found");
  expect((await roles.get("system:aggregate-to-edit")).rules ?? []).toEqual([]);
});

test("a master whose repairs a webhook holds becomes ready without them", async () => {
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket.on("error", () => {}))).listen(0, "127.0.0.1");
  onTestFinished(() => {
    silent.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(silent, "listening");
  await using cluster = await startCluster({ time: "virtual" });
  const roles = cluster.client.resource(RESOURCES.clusterRoles);
  const tightened = ["system:basic-user", "system:discovery"];
  for (const name of tightened) await roles.patch(name, "merge", { rules: [] });
  // Each of the two repairs waits for 30 s, which together is more than a start may take.
  const webhook = {
    name: "silent.example.test",
    clientConfig: { url: `https://127.0.0.1:${(silent.address() as AddressInfo).port}/` },
    rules: [{ apiGroups: ["rbac.authorization.k8s.io"], apiVersions: ["v1"], operations: ["UPDATE"], resources: ["clusterroles"] }],
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    failurePolicy: "Ignore",
    timeoutSeconds: 30,
  };
  const configurations = cluster.client.resource(RESOURCES.validatingWebhookConfigurations);
  await configurations.create({ ...named("silent"), webhooks: [webhook] });
  await cluster.kill("m1");
  await cluster.start("m1");
  for (const name of tightened) expect((await roles.get(name)).rules ?? []).toEqual([]);
});

test("env and https name a user, keep their address across a kill, and end with the cluster", async () => {
  await using cluster = await startCluster({ masters: 3 });
  const { KUBECONFIG = "", ETCD_ENDPOINTS } = await cluster.env({ user: "app" });
  expect(ETCD_ENDPOINTS).toBe(await cluster.grpc({ user: "app" }));
  const through = (kubeconfig: string) => {
    const transport = httpsTransport(fromKubeconfig(kubeconfig, { directory: "." }));
    onTestFinished(() => transport.close());
    return mapsOf({ client: new RestClient({ transport, clock: cluster.client.clock, userAgent: "test" }) });
  };
  const maps = through(readFileSync(KUBECONFIG, "utf8"));
  cluster.clients();
  await maps.create(named("a"));
  await cluster.kill("leader");
  await maps.get("a");
  expect(cluster.clients().clients).toMatchObject([{ user: "app", reads: 1, writes: 1 }]);
  await expect(through((await cluster.https({ user: "eve", groups: [] })).kubeconfig).list()).rejects.toThrow('User "eve" cannot list');
  await cluster.stop();
  expect(existsSync(KUBECONFIG)).toBe(false);
  for (const call of [cluster.env(), cluster.start("m1")]) await expect(call).rejects.toThrow("the cluster is stopped");
});

test("apply takes files and folders, serves their CRDs, and names the file that is wrong", async () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-apply-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const write = (name: string, object: object): void => writeFileSync(join(directory, name), JSON.stringify(object));
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "example.com", scope: "Cluster", names: { kind: "Toy", plural: "toys" }, versions };
  write("1.json", { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", ...named("toys.example.com"), spec });
  write("2.yaml", { apiVersion: "example.com/v1", kind: "Toy", ...named("ball") });
  write("kustomization.yaml", { resources: [] });
  await using cluster = await startCluster({ apply: [directory] });
  expect(await cluster.client.text({ method: "GET", path: "/apis/example.com/v1/toys/ball" })).toContain("ball");
  await cluster.fault({ kind: "watch-end", user: "app", target: "toy" });
  write("3.yaml", { apiVersion: "v1", kind: "ConfigMap", ...named("a"), date: {} });
  await expect(startCluster({ apply: [directory] })).rejects.toThrow("3.yaml");
  mkdirSync(join(directory, "empty"));
  await expect(startCluster({ apply: [join(directory, "empty")] })).rejects.toThrow("has no manifests");
});

test.each<[object, string]>([
  [{ masters: 2 }, "masters must be 1, 3 or 5"],
  [{ nodes: "2" }, "nodes must be a count"],
  [{ nodes: Number.POSITIVE_INFINITY }, "nodes must be a count, not Infinity"],
  [{ loops: ["controller"] }, "loops must be true or a list of"],
  [{ apply: "config" }, "apply must be a list"],
  [{ time: "real" }, 'time is "virtual"'],
  [{ master: 3 }, "a cluster has no option master. Did you mean masters?"],
  [{ time: "virtual", master: 3 }, "a cluster has no option master"],
  [{ seed: 2 }, "the option seed applies only to"],
])("%j is refused", (options, text) => expect(startCluster(options)).rejects.toThrow(text));

test.each([Number.NaN, -1, 1.5])("nodes: %d is refused", (nodes) => expect(startCluster({ nodes })).rejects.toThrow("nodes must be"));

test("an unknown option of a clone, and a wrong master, get an error", async () => {
  await using cluster = await startCluster();
  await expect(cluster.clone({ node: 1 } as ClusterOptions)).rejects.toThrow("Did you mean nodes?");
  await expect(cluster.kill("m2")).rejects.toThrow("there are m1");
  await expect(cluster.start("m1")).rejects.toThrow("m1 is running");
  await expect(cluster.partition("m1")).rejects.toThrow("more than one master");
});

test.each([
  [{}, "timeout"],
  [{ earlySuspicion: true }, "suspected"],
])("with the options %j, the followers of a clone lose a paused leader with the reason %s", async (options, reason) => {
  await using original = await startCluster({ masters: 3, time: "virtual", ...options });
  await using cluster = await original.clone();
  await cluster.advance("1s");
  await cluster.pause("leader");
  await cluster.advance("3s");
  expect(cluster.raft().events).toContainEqual(expect.objectContaining({ kind: "leaderLost", reason }));
});
