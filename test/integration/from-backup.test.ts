// A backup is the start of an independent cluster (`--from`), or takes a running cluster back (`snapshot restore --in-place`).
import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readStartRecord } from "../../src/cluster/directory/index.ts";
import { RESTORE_REVISION_BUMP } from "../../src/cluster/limits/index.ts";
import { portsOfCluster } from "../../src/cluster/processes/index.ts";
import { SILENT } from "../../src/lib/host/index.ts";
import { connectCluster, createNodeClock, createNodeRandom, InformerFactory, RESOURCES } from "../../src/library/entries/client.ts";
import { undoInterruptedRestore } from "../../src/operations/restore/index.ts";
import { startCluster } from "../../src/testing/cluster/index.ts";
import { TestApi } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { KILLER } from "../kit/killer.ts";
import { IS_LONG_RUN, sampleUnlessLong } from "../kit/long.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { until } from "../kit/until.ts";

const UP = ["up", "--detach", "--no-context"] as const;
const SECRETS = "/api/v1/namespaces/default/secrets";
const NODES = "/api/v1/nodes";
const encryption = (fill: number): string =>
  JSON.stringify({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "EncryptionConfiguration",
    resources: [
      {
        resources: ["secrets", "nodes"],
        providers: [{ aesgcm: { keys: [{ name: "spring", secret: Buffer.alloc(32, fill).toString("base64") }] } }],
      },
    ],
  });

let at: Workshop;
const request = (dataDir: string, ...args: Parameters<TestApi["request"]>) => TestApi.of(at.path(dataDir)).request(...args);
const createSecret = async (dataDir: string, name: string): Promise<void> =>
  expect((await request(dataDir, "POST", SECRETS, { metadata: { name }, stringData: { word: name } })).code).toBe(201);
const inPlace = (file: string, dataDir: string) => ["snapshot", "restore", file, "--in-place", "--yes", "--data-dir", dataDir] as const;

beforeAll(() => {
  at = new Workshop();
});
afterAll(() => at.close());

describe("a backup of Kubernetes", () => {
  beforeAll(async () => {
    at.write("keys.json", encryption(1));
    at.write("audit.json", '{"apiVersion":"audit.k8s.io/v1","kind":"Policy","rules":[{"level":"None"}]}');
    at.write(
      "c.yaml",
      "{ apiVersion: trimast.dev/v1alpha1, kind: Cluster, spec: { encryptionConfig: keys.json, auditPolicy: audit.json } }",
    );
    const shape = ["--masters", "1", "--roles", "store,apiserver", "--kubernetes", "1.36", "--config", "c.yaml"];
    await at.done(...UP, ...shape, "--ports", "auto", "--data-dir", "source");
    await createSecret("source", "saved");
    const status = { addresses: [{ type: "InternalIP", address: "127.0.0.1" }] };
    expect((await request("source", "POST", NODES, { metadata: { name: "saved" }, status })).json()).toMatchObject({ status });
    await at.done("snapshot", "save", "b.db", "--data-dir", "source");
    await at.done("down", "--data-dir", "source");
  });

  test("starts an independent cluster, which never contacts the saved one", async () => {
    const savedPorts = portsOfCluster(at.clusterFile("source").spec);
    let contacts = 0;
    const listeners = savedPorts.map((port) =>
      createServer((socket) => socket.destroy())
        .on("connection", () => contacts++)
        .listen(port, "127.0.0.1"),
    );
    try {
      const { code, stdout, stderr } = await at.run([...UP, "--from", "b.db", "--data-dir", "copy"]);
      expect([code, stdout + stderr]).toEqual([0, expect.stringContaining("not carried over: auditPolicy")]);
      expect((await request("copy", "GET", `${SECRETS}/saved`)).json()).toMatchObject({ data: { word: btoa("saved") } });
      expect((await request("copy", "GET", "/version")).json()).toMatchObject({ minor: "36" });
      const node = (await request("copy", "GET", `${NODES}/saved`)).json();
      expect(node).toMatchObject({ kind: "Node" });
      expect(node).not.toHaveProperty("status.addresses");
      expect(await at.done("kv", "get", "/registry/minions/saved", "--data-dir", "copy")).toContain("k8s:enc:aesgcm");
      const trust = await until("the API publishes its CAs", async () => {
        const response = await request("copy", "GET", "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication");
        return response.code === 200 && response.json();
      });
      expect(trust).toMatchObject({ data: { "client-ca-file": at.read("copy/pki/ca.crt") } });
      for (const key of ["ca.crt", "ca.key", "sa.key"]) expect(at.read(`copy/pki/${key}`)).not.toBe(at.read(`source/pki/${key}`));
      expect(readStartRecord(at.path("copy/m1"))?.clusterId).not.toBe(readStartRecord(at.path("source/m1"))?.clusterId);
      expect((await at.run([...UP, "--from", "b.db", "--data-dir", "copy"])).stderr).toMatch(
        /TE0602 copy already has a cluster[\s\S]*--in-place/,
      );
      await at.done("down", "--data-dir", "copy");
      expect(contacts).toBe(0);
    } finally {
      await Promise.all(listeners.map((listener) => listener[Symbol.asyncDispose]()));
    }
  });

  test("is decrypted for a test cluster", async () => {
    await using cluster = await startCluster({ from: at.path("b.db") });
    expect(await cluster.client.json({ method: "GET", path: `${SECRETS}/saved` })).toMatchObject({ data: { word: btoa("saved") } });
    expect(await cluster.client.json({ method: "GET", path: `${NODES}/saved` })).not.toHaveProperty("status.addresses");
  });

  test("is refused by name without its key, and nothing is written", async () => {
    const refusal = async (...args: readonly string[]): Promise<string> => (await at.run(args)).stderr;
    const missing = /TE0606 b.db is encrypted with the key aesgcm:v1:spring, and its encryptionConfig \S+keys.json does not exist/;
    try {
      rmSync(at.path("keys.json"));
      expect(await refusal(...UP, "--from", "b.db", "--data-dir", "keyless")).toMatch(missing);
      expect(await refusal("run", "--from", "b.db", "--", process.execPath, "-e", "")).toMatch(missing);
      expect(await refusal("try", "--from", "b.db", "--", process.execPath, "-e", "")).toMatch(missing);
      at.write("keys.json", encryption(2));
      expect(await refusal(...inPlace("b.db", "source"))).toMatch(/TE0606 .* aesgcm:v1:spring, which \S+keys.json does not have/);
      expect(existsSync(at.path("keyless"))).toBe(false);
    } finally {
      at.write("keys.json", encryption(1));
    }
  });

  if (IS_LONG_RUN)
    test("is the start of run and try", async () => {
      const program = `import { connectCluster } from "${import.meta.resolve("../../src/library/entries/client.ts")}";
        const client = await connectCluster();
        await client.json({ method: "GET", path: "${SECRETS}/saved" });
        process.exit(0);`;
      at.write("read.mjs", program);
      await at.done("run", "--from", "b.db", "--no-recording", "--", process.execPath, "read.mjs");
      at.write("setup.sh", `"${process.execPath}" read.mjs\nexit 7\n`);
      const { stdout, stderr } = await at.run(["try", "--from", "b.db", "--setup", "setup.sh", "--", process.execPath, "read.mjs"]);
      expect(stdout + stderr).toContain("step 2 of the setup");
    });

  test("takes a running cluster back, whose informers list again with the same kubeconfig", async () => {
    await at.done(...UP, "--nodes", "1", "--kubernetes", "1.37", "--data-dir", "source");
    const [{ spec }, kubeconfig] = [at.clusterFile("source"), at.read("source/kubeconfig")];
    const client = await connectCluster({ kubeconfig: at.path("source/kubeconfig") });
    const informers = new InformerFactory({ client, clock: createNodeClock(), random: createNodeRandom(), log: SILENT });
    const secrets = informers.of(RESOURCES.secrets);
    const seen = (names: string) =>
      until(
        `the informer has ${names}`,
        () =>
          secrets.lister
            .list()
            .map(({ metadata }) => metadata.name)
            .sort()
            .join() === names,
      );
    informers.start();
    try {
      await createSecret("source", "later");
      await seen("later,saved");
      const { stdout, stderr } = await at.run(["snapshot", "restore", "b.db", "--in-place", "--data-dir", "source"]);
      expect(stdout + stderr).toMatch(/will serve Kubernetes 1.36, instead of 1.37[\s\S]*TE0205/);
      expect(await at.done(...inPlace("b.db", "source"))).toContain("before-restore-1");
      await seen("saved");
      expect([at.clusterFile("source").spec, at.read("source/kubeconfig")]).toEqual([spec, kubeconfig]);
      // The backup was saved before this node joined.
      expect((await request("source", "GET", "/api/v1/nodes/node-1")).code).toBe(200);
      expect((await request("source", "GET", `${NODES}/saved`)).json()).toHaveProperty("status.addresses");
    } finally {
      informers.stop();
      client.close();
      await at.done("down", "--data-dir", "source");
    }
  });
});

describe("a restore in place", () => {
  const kv = (...args: readonly string[]): Promise<string> => at.done("kv", ...args, "--timeout", "60s", "--data-dir", "store");
  const etcdctl = (...args: readonly string[]): Promise<string> =>
    at.done("etcdctl", `--endpoints=${at.clusterFile("store").spec.masters[0]?.clientUrls[0]}`, "--command-timeout=60s", ...args);
  const keys = async (): Promise<string> => (await kv("get", "a", "z", "--keys-only")).trim().split(/\s+/).join();
  const revisionAfter = async (...args: readonly string[]): Promise<number> =>
    Number(/at revision (\d+)/.exec(await at.done(...args))?.[1]);
  const killAt = async (point: string, args: readonly string[]): Promise<void> => {
    const env = { KILL_AT: point, NODE_OPTIONS: nodeOptionsWith(`--import ${pathToFileURL(at.path("killer.mjs"))}`) };
    expect((await at.run(args, { env })).code, point).toBe(null);
  };

  beforeAll(async () => {
    at.write("killer.mjs", KILLER);
    await at.done(...UP, "--masters", "1", "--roles", "store", "--ports", "auto", "--data-dir", "store");
    await kv("put", "saved", "yes");
    await at.done("snapshot", "save", "s.db", "--data-dir", "store");
  });

  const HALF_ASIDE = "renameSync store/m1/wal .*before-restore.*";
  const BEFORE_UNMARKING = "rmSync store/restoring";
  const POINTS = [
    HALF_ASIDE,
    "renameSync .* store/m1/backend",
    "renameSync .* store/m1/wal",
    "renameSync .*started/m1.json",
    BEFORE_UNMARKING,
  ];
  test.each(sampleUnlessLong(POINTS, [HALF_ASIDE]))("that is killed at %s leaves the former data", async (point) => {
    await kv("put", "later", "yes");
    await killAt(point, inPlace("s.db", "store"));
    const { stdout, stderr } = await at.run([...UP, "--data-dir", "store"]);
    expect(stdout + stderr).toContain("has its former data again");
    expect(await keys()).toBe("later,saved");
  });

  test("that was killed is named by status and verify, and undone by restart", async () => {
    await kv("put", "later", "yes");
    await killAt("renameSync .* store/m1/backend", inPlace("s.db", "store"));
    for (const command of ["status", "verify"]) {
      const { stdout, stderr } = await at.run([command, "--data-dir", "store"]);
      expect(stdout + stderr).toMatch(/a restore in place did not finish[\s\S]*repeat it, or for the former data: trimast up/);
      expect(stdout + stderr).not.toMatch(/data is gone|force-new-cluster|will fail/);
    }
    await at.done("restart", "--data-dir", "store");
    expect(await keys()).toBe("later,saved");
  });

  test("keeps every former file if undoing it was killed too, and can be repeated", async () => {
    const readFiles = (directory: string): Readonly<Record<string, string>> =>
      Object.fromEntries(
        readdirSync(directory, { recursive: true, withFileTypes: true })
          .filter((entry) => entry.isFile())
          .map(({ parentPath, name }) => [relative(directory, join(parentPath, name)), readFileSync(join(parentPath, name), "base64")]),
      );
    await killAt(BEFORE_UNMARKING, inPlace("s.db", "store"));
    const formerFiles = readFiles(at.path("store/m1/before-restore-1"));
    expect(Object.keys(formerFiles)).toContain("backend/CURRENT");
    await killAt("renameSync store/m1/before-restore.*/wal .*", inPlace("s.db", "store"));
    expect(await undoInterruptedRestore(at.path("store"))).toBe(true);
    expect(readFiles(at.path("store/m1"))).toMatchObject(formerFiles);
    await killAt(BEFORE_UNMARKING, inPlace("s.db", "store"));
    await at.done(...inPlace("s.db", "store"));
    expect(await keys()).toBe("saved");
  });

  test("is taken back by the manual's steps, and each restore begins above the revision of the last", async () => {
    const manual = readFileSync(join(import.meta.dirname, "../../docs/operations/backup.md"), "utf8");
    const steps = /The way back is another restore:\s+```sh\n([^`]+)\n```/.exec(manual)?.[1] ?? "";
    const [save = [], restore = [], back = []] = steps.split("\n").map((line) => line.replace(/ +#.*/, "").split(" ").slice(1));
    await at.done("snapshot", "save", "good.db", "--data-dir", "store");
    await kv("put", "later", "yes");
    await at.done(...save, "--data-dir", "store");
    const raised = await revisionAfter(...restore, "--yes", "--data-dir", "store");
    expect(await keys()).toBe("saved");
    expect(await revisionAfter(...back, "--yes", "--data-dir", "store")).toBeGreaterThan(raised + RESTORE_REVISION_BUMP);
    expect(await keys()).toBe("later,saved");
  });

  test("needs no user of the store, and neither does a test cluster's API", async () => {
    for (const args of [
      ["user", "add", "root:secret"],
      ["user", "grant-role", "root", "root"],
      ["auth", "enable"],
    ])
      await etcdctl(...args);
    await etcdctl("--user", "root:secret", "snapshot", "save", "users.db");
    await using cluster = await startCluster({ from: at.path("users.db") });
    await cluster.client.json({ method: "GET", path: "/api/v1/namespaces/default" });
    await at.done(...inPlace("s.db", "store"));
    expect(await keys()).toBe("saved");
  });

  test("is named where a restore meets a cluster, and leaves the cluster running if it refuses", async () => {
    const { masters } = at.clusterFile("store");
    at.write("bad.db", "no backup");
    expect((await at.run(inPlace("bad.db", "store"))).stderr).toContain("TE0601");
    expect((await at.run([...inPlace("s.db", "store"), "--masters", "3"])).stderr).toContain("--masters cannot be used with --in-place");
    const bump = ["--bump-revision", "5", "--mark-compacted"];
    expect((await at.run([...inPlace("s.db", "store"), ...bump])).stderr).toContain("--mark-compacted cannot be used with --in-place");
    expect((await at.run(["snapshot", "restore", "s.db", "--data-dir", "store"])).stderr).toContain("--in-place");
    expect(at.clusterFile("store").masters).toEqual(masters);
    await at.done("down", "--data-dir", "store");
    expect((await at.run(["snapshot", "restore", "s.db", "--data-dir", "store"])).stderr).toMatch(/TE0602[\s\S]*--in-place/);
    await at.done("reset", "--yes", "--data-dir", "store");
    expect(readdirSync(at.path())).not.toContain("store");
  });
});
