import { copyFileSync, existsSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { get } from "node:https";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { TestApi } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { until } from "../kit/until.ts";

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

const ONE = ["--detach", "--masters", "1", "--ports", "auto"] as const;
const STAGE = "apiVersion: trimast.dev/v1alpha1\nkind: Stage\nmetadata: { name: forever }\nspec: { from: Running, next: { stays: } }\n";
const ENCRYPTION = JSON.stringify({
  apiVersion: "apiserver.config.k8s.io/v1",
  kind: "EncryptionConfiguration",
  resources: [{ resources: ["secrets"], providers: [{ aesgcm: { keys: [{ name: "k", secret: Buffer.alloc(32).toString("base64") }] } }] }],
});
const NODES = "/api/v1/nodes";
const SECRETS = "/api/v1/namespaces/default/secrets";

type Items = { readonly items: readonly { readonly metadata: { readonly name: string }; readonly status: Status }[] };
interface Status {
  readonly conditions?: readonly { readonly type: string; readonly status: string; readonly lastHeartbeatTime?: string }[];
}
/** Nodes whose kubelet is there: what a backup says of them is not enough. */
const livingNodes = async (api: TestApi): Promise<readonly string[]> => {
  const leases = (await api.request("GET", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases")).json() as unknown as {
    readonly items: readonly { readonly metadata: { readonly name: string }; readonly spec: { readonly renewTime: string } }[];
  };
  return leases.items.filter((l) => Date.parse(l.spec.renewTime) > began).map((l) => l.metadata.name);
};
let began = 0;
const nodesJoin = async (dataDir: string, names: readonly string[]): Promise<void> => {
  const api = TestApi.of(at.path(dataDir));
  const known = ((await api.request("GET", NODES)).json() as unknown as Items).items.map((n) => n.metadata.name);
  expect(known).toEqual(expect.arrayContaining([...names]));
  await until(`${names.join(", ")} live`, async () => (await livingNodes(api)).join() === names.join());
};
const start = async (...args: readonly string[]): Promise<string> => {
  began = Date.now();
  return at.done("up", "--detach", ...args);
};

/** The scheduler and the controllers act: a deployment becomes ready. */
async function converges(api: TestApi, name: string): Promise<void> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } };
  const body = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec: { selector: { matchLabels: labels }, template } };
  const path = "/apis/apps/v1/namespaces/default/deployments";
  expect((await api.request("POST", path, body)).code).toBe(201);
  await until(`${name} is ready`, async () => {
    const { status } = (await api.request("GET", `${path}/${name}`)).json() as { readonly status: { readonly readyReplicas?: number } };
    return status.readyReplicas === 1;
  });
}

async function tokenOf(api: TestApi, name: string): Promise<string> {
  const annotations = { "kubernetes.io/service-account.name": "default" };
  const secret = { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/service-account-token", metadata: { name, annotations } };
  expect((await api.request("POST", SECRETS, secret)).code).toBe(201);
  return until("the secret has a token", async () => {
    const { data } = (await api.request("GET", `${SECRETS}/${name}`)).json() as { readonly data?: { readonly token?: string } };
    return data?.token !== undefined && Buffer.from(data.token, "base64").toString();
  });
}
/** 401: the token says nothing to the API. Any other answer comes after its account was known. Without a certificate, which would count
 *  first. */
const isKnown = (dataDir: string, token: string): Promise<boolean> =>
  new Promise((done, fail) => {
    const headers = { authorization: `Bearer ${token}` };
    const options = { headers, agent: false, rejectUnauthorized: false } as const;
    get(`${at.clusterFile(dataDir).spec.front}${SECRETS}`, options, (answer) => {
      answer.resume();
      done(answer.statusCode !== 401);
    }).on("error", fail);
  });

describe("a restored cluster", () => {
  test("has the roles, nodes, stages, ports and keys of before", async () => {
    at.write("stages.yaml", STAGE);
    at.write("scheduler.yaml", "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n");
    await start(...ONE, "--nodes", "1", "--scheduler-config", at.path("scheduler.yaml"), "--data-dir", "old");
    await at.done("node", "add", "--hollow", "2", "--stages", at.path("stages.yaml"), "--data-dir", "old");
    const token = await tokenOf(TestApi.of(at.path("old")), "robot");
    copyFileSync(at.path("old", "kubeconfig"), at.path("people.kubeconfig"));
    expect(await at.done("snapshot", "save", "b.db", "--data-dir", "old")).toContain("saved b.db.cluster");
    for (const file of ["b.db", "b.db.cluster"]) expect(statSync(at.path(file)).mode & 0o777).toBe(0o600);
    const before = at.clusterFile("old");
    await at.done("reset", "--yes", "--data-dir", "old");
    for (const file of ["stages.yaml", "scheduler.yaml"]) rmSync(at.path(file));

    at.write("taken/pki/sa.key", "another cluster's");
    const taken = await at.run(["snapshot", "restore", "b.db", "--data-dir", "taken"]);
    expect([taken.code, taken.stderr]).toEqual([1, expect.stringContaining("TE0602 taken/pki holds other keys than b.db.cluster")]);
    expect(readdirSync(at.path("taken"))).toEqual(["pki"]);
    expect(await at.done("snapshot", "restore", "b.db", "--data-dir", "new")).toContain("3 hollow nodes; the private keys are unchanged");
    expect(at.clusterFile("new").spec).toEqual({ ...before.spec, schedulerConfig: at.path("new", "scheduler-config.yaml") });
    await start("--data-dir", "new");
    await nodesJoin("new", ["node-1", "node-2", "node-3"]);
    expect(at.read("new/run/nodes-2.json")).toContain("forever");
    const people = TestApi.of(at.path("new"), at.path("people.kubeconfig"));
    await converges(people, "fresh");
    expect(await isKnown("new", token)).toBe(true);
  });

  test("from a snapshot alone it gets the roles of `up`, and it is said what earlier credentials need", async () => {
    await start(...ONE, "--data-dir", "old");
    const token = await tokenOf(TestApi.of(at.path("old")), "robot");
    await at.done("snapshot", "save", "b.db", "--data-dir", "old");
    rmSync(at.path("b.db.cluster"));
    await at.done("down", "--data-dir", "old");

    const said = await at.done("snapshot", "restore", "b.db", "--data-dir", "new", "--masters", "1", "--ports", "auto");
    expect(said).toMatch(/roles store, apiserver, scheduler, controllers, registry; 3 hollow nodes/);
    expect(said).toMatch(/copy ca.crt, ca.key and sa.key from OLD-DATA-DIR\/pki to new\/pki before starting/);
    await start("--data-dir", "new");
    await converges(TestApi.of(at.path("new")), "fresh");
    expect(await isKnown("new", token)).toBe(false);
    await at.done("down", "--data-dir", "new");

    // With the old directory at hand.
    await at.done("snapshot", "restore", "b.db", "--data-dir", "again", "--from", "old", "--ports", "auto");
    await start("--data-dir", "again");
    expect(await isKnown("again", token)).toBe(true);
  });

  test("in place keeps the directory's settings, and one that release 0.1.0 restored gets its loops and nodes", async () => {
    await start(...ONE, "--data-dir", "d");
    await at.done("snapshot", "save", "b.db", "--data-dir", "d");
    await at.done("down", "--data-dir", "d");
    // The cluster gets encryption after the backup.
    at.write("enc.yaml", ENCRYPTION);
    const protectedSpec = { ...at.clusterFile("d").spec, encryptionConfig: at.path("enc.yaml") };
    at.write("d/cluster.json", JSON.stringify({ ...at.clusterFile("d"), spec: protectedSpec }));
    renameSync(at.path("d", "m1"), at.path("m1.old"));
    await at.done("snapshot", "restore", "b.db", "--data-dir", "d");
    expect(at.clusterFile("d").spec).toEqual(protectedSpec);

    const { spec, ...file } = at.clusterFile("d");
    const { loops: _loops, nodes: _nodes, ...left } = spec;
    at.write("d/cluster.json", JSON.stringify({ ...file, spec: left }));
    await start("--data-dir", "d");
    await nodesJoin("d", ["node-1", "node-2", "node-3"]);
    await converges(TestApi.of(at.path("d")), "fresh");
    const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "new" }, stringData: { a: "b" } };
    expect((await TestApi.of(at.path("d")).request("POST", SECRETS, secret)).code).toBe(201);
    expect(await at.done("kv", "get", "/registry/secrets/default/new", "--data-dir", "d")).toContain("k8s:enc:aesgcm");

    // A restart leaves a master running if its next start could not read the keys.
    const { masters } = at.clusterFile("d");
    rmSync(at.path("enc.yaml"));
    expect(await at.run(["restart", "--data-dir", "d"])).toMatchObject({ code: 1, stderr: expect.stringContaining("enc.yaml") });
    expect(at.clusterFile("d").masters).toEqual(masters);
  });

  test("a file of another snapshot is refused, and a store alone stays one", async () => {
    await start(...ONE, "--roles", "store", "--data-dir", "old");
    await at.done("snapshot", "save", "a.db", "--data-dir", "old");
    await at.done("kv", "put", "a", "1", "--timeout", "60s", "--data-dir", "old");
    await at.done("snapshot", "save", "b.db", "--data-dir", "old");
    copyFileSync(at.path("a.db.cluster"), at.path("b.db.cluster"));
    const { code, stderr } = await at.run(["snapshot", "restore", "b.db", "--data-dir", "new"]);
    expect([code, stderr]).toEqual([1, expect.stringContaining("TE0603")]);
    expect(existsSync(at.path("new"))).toBe(false);
    expect(await at.done("snapshot", "restore", "b.db", "--data-dir", "new", "--from", "a.db.cluster")).toContain("roles store; 0");
  });
});

describe("nodes that were added", () => {
  if (IS_LONG_RUN)
    test("come back after down and up, start --all, a move and a restart; --nodes names all that start", async () => {
      at.write("stages.yaml", STAGE);
      at.write("scheduler.yaml", "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n");
      await start(...ONE, "--nodes", "0", "--scheduler-config", at.path("scheduler.yaml"), "--data-dir", "d");
      rmSync(at.path("scheduler.yaml"));
      await at.done("node", "add", "--hollow", "1", "--data-dir", "d");
      await at.done("node", "add", "--hollow", "2", "--stages", at.path("stages.yaml"), "--data-dir", "d");
      const all = ["node-1", "node-2", "node-3"];
      await nodesJoin("d", all);
      await at.done("down", "--data-dir", "d");
      await start("--data-dir", "d");
      await nodesJoin("d", all);
      expect(at.read("d/run/nodes-2.json")).toContain("forever");
      began = Date.now();
      await at.done("restart", "--data-dir", "d");
      await nodesJoin("d", all);
      await at.done("down", "--data-dir", "d");
      renameSync(at.path("d"), at.path("moved"));
      began = Date.now();
      expect(await at.done("start", "--all", "--data-dir", "moved")).toContain("node-2 to node-3 joined");
      await nodesJoin("moved", all);
      await at.done("down", "--data-dir", "moved");
      const { code, stderr } = await at.run(["up", "--detach", "--nodes", "1", "--data-dir", "moved"]);
      expect([code, stderr]).toEqual([0, expect.stringContaining("node-2 to node-3 do not come back")]);
      expect(at.clusterFile("moved").nodes?.map((n) => [n.first, n.count])).toEqual([[1, 1]]);
    });

  test("a file of stages that cannot be read adds nothing", async () => {
    await start(...ONE, "--nodes", "0", "--data-dir", "d");
    expect((await at.run(["node", "add", "--hollow", "1", "--stages", "none.yaml", "--data-dir", "d"])).stderr).toContain("TE0002");
    at.write("wrong.yaml", "kind: Cat\n");
    expect((await at.run(["node", "add", "--hollow", "1", "--stages", "wrong.yaml", "--data-dir", "d"])).stderr).toContain("TE0104");
    expect(at.clusterFile("d").addedNodes).toEqual([]);
  });
});

test("a snapshot without Kubernetes' keys is restored as a store alone, with its history", async () => {
  await start(...ONE.slice(1), "--roles", "store", "--data-dir", "old");
  for (const value of ["first", "second"]) await at.done("kv", "put", "a", value, "--data-dir", "old");
  await at.done("snapshot", "save", "plain.db", "--data-dir", "old");
  rmSync(at.path("plain.db.cluster"));
  const restored = await at.done("snapshot", "restore", "plain.db", "--masters", "1", "--ports", "auto", "--data-dir", "new");
  expect(restored).toContain("roles store; 0 hollow nodes");
  expect(restored).not.toMatch(/kubeconfig|seccomp/);
  await start("--data-dir", "new");
  expect(existsSync(at.path("new/kubeconfig"))).toBe(false);
  expect((await at.done("kv", "get", "", "--prefix", "--keys-only", "--data-dir", "new")).trim()).toBe("a");
  expect(await at.done("kv", "get", "a", "--rev", "2", "--data-dir", "new")).toContain("first");
});

test("a second restore of a whole Kubernetes cluster starts at a higher revision, unless the flags fix it", async () => {
  await at.done("up", ...ONE, "--roles", "store", "--data-dir", "old");
  await at.done("snapshot", "save", "store.db", "--data-dir", "old");
  await at.done("kv", "put", "/registry/pods/default/a", "x", "--data-dir", "old");
  await at.done("snapshot", "save", "kubernetes.db", "--data-dir", "old");
  let count = 0;
  const restore = async (args: readonly string[]) => {
    const output = await at.done("snapshot", "restore", ...args, "--data-dir", `new-${++count}`);
    const [, revision, cluster] = /at revision (\d+): .* cluster (\w+)/.exec(output) ?? [];
    return { revision: Number(revision), cluster };
  };
  const [first, second] = [await restore(["kubernetes.db"]), await restore(["kubernetes.db"])];
  expect(second.revision).toBeGreaterThan(first.revision);
  expect(second.cluster).not.toBe(first.cluster);
  for (const args of [["store.db"], ["kubernetes.db", "--name", "m1"], ["kubernetes.db", "--bump-revision", "7", "--mark-compacted"]]) {
    const restored = await restore(args);
    expect(restored.revision).toBeLessThan(first.revision);
    expect(await restore(args)).toEqual(restored);
  }
});
