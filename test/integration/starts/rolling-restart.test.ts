import { cpSync, writeFileSync } from "node:fs";
import { createConnection } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { readMachineFile, writeMachineFile } from "../../../src/cluster/directory/index.ts";
import { VERSION } from "../../../src/cluster/settings/index.ts";
import { assertDefined } from "../../../src/lib/base/index.ts";
import { observeWholeCluster, StartedProcesses } from "../../../src/operations/observe/index.ts";
import { restartSequentially } from "../../../src/operations/restart/in-turn.ts";
import { readServiceProcesses } from "../../../src/operations/service/index.ts";
import { RemoteAdmin } from "../../../src/store/etcd/rpc/client/index.ts";
import { Workshop } from "../../kit/command-line.ts";
import { Fleet } from "../../kit/fleet.ts";
import { Installation } from "../../kit/installation.ts";
import { missingForMachines } from "../../kit/machines.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForNodeCluster } from "../../kit/node-cluster.ts";
import { stopProcess } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { prove } from "./table.ts";

const restarted = (text: string): readonly string[] =>
  text.split("\n").flatMap((line) => / (\w+) restarted, and runs /.exec(line)?.[1] ?? []);
const MASTERS = { a: "10.86.0.1", b: "10.86.0.2", c: "10.86.0.3" };

/** The restarts are empty, so only a pause can separate them. */
async function expectPauseForClients(at: Workshop): Promise<void> {
  const dataDir = join(at.directory, "d");
  const findM1 = async () => (await observeWholeCluster(dataDir)).members.find(({ name }) => name === "m1");
  const untilConnections = (count: number) =>
    until(`m1 has ${count} connections`, async () => (await findM1())?.status?.storeConnections === count);
  const timeGap = async (): Promise<number> => {
    const times: number[] = [];
    const processes = ["m1", "m2"].map((name) => ({ name, restart: async () => times.push(performance.now()) }));
    await restartSequentially(processes, { dataDir, preservesQuorum: true, started: new StartedProcesses(dataDir), report: () => {} });
    return (times[1] ?? 0) - (times[0] ?? 0);
  };
  await untilConnections(0);
  // A busy machine can delay one run, but a pause would delay all of them.
  await until("a master without clients causes no pause", async () => (await timeGap()) < 1_900);
  const { hostname, port } = new URL(assertDefined(await findM1(), "m1").clientUrl);
  const client = createConnection(Number(port), hostname).on("error", () => {});
  await untilConnections(1);
  // Masters on other machines are read over gRPC, whose own connection must not count.
  const admin = new RemoteAdmin({ endpoints: [`http://${hostname}:${port}`], ignoreProxy: true });
  await until("gRPC gives the same count", async () => JSON.parse((await admin.status({})).json).storeConnections === 1).finally(() =>
    admin.close(),
  );
  const second = createConnection(Number(port), hostname).on("error", () => {});
  await untilConnections(2);
  const gapMs = await timeGap();
  for (const socket of [client, second]) socket.destroy();
  expect(gapMs).toBeGreaterThan(1_900);
}

function up(): void {
  test("a master that is down comes first, and no other stops before it is back", async () => {
    const at = new Workshop();
    onTestFinished(() => at.close());
    const done = (...args: readonly string[]) => at.done(...args, "--data-dir", "d");
    const pids = () => at.clusterFile("d").masters.map(({ pid }) => pid);
    await done("up", "--detach", "--masters", "3", "--roles", "store", "--ports", "auto");
    await until("it takes a write", () => done("kv", "put", "a", "1"));
    await expectPauseForClients(at);
    await done("kill", "m3");
    const before = pids();
    await expect(done("restart", "--rolling", "m1")).rejects.toThrow("TE1003 m1 was not restarted: the quorum would be lost");
    expect(pids()).toEqual(before);
    const text = await done("restart", "--rolling");
    expect(restarted(text)[0]).toBe("m3");
    expect(text).toContain("3 of 3 up");
    expect(pids().filter((pid) => before.includes(pid))).toEqual([]);
    expect(await until("it is read", () => done("kv", "get", "a", "-o", "value")), violation("a write is lost")).toBe("1\n");
  });
}

function master(): void {
  test.skipIf(lacks(missingForMachines()))("each ends in turn, and none while one is missing", async () => {
    const fleet = new Fleet(MASTERS);
    const stops = new Map<string, () => Promise<unknown>>();
    onTestFinished(async () => {
      await Promise.all([...stops.values()].map((stop) => stop()));
      await fleet.close();
    });
    const keepRunning = (name: string): void => {
      const child = fleet.spawn(name, fleet.command("master", "--name", name, "--config", "c.yaml"));
      for (const stream of [child.stdout, child.stderr]) stream?.resume();
      child.once("exit", (code) => code === 0 && !child.killed && keepRunning(name));
      stops.set(name, () => stopProcess(child));
    };
    const masters = Object.entries(MASTERS).map(([name, ip]) => ({ name, client: `${ip}:2379`, peer: `${ip}:2380` }));
    const config = { apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { tls: { cluster: true }, masters } };
    writeFileSync(join(fleet.directory, "c.yaml"), JSON.stringify(config));
    await fleet.trimast("a", "certs", "--config", "c.yaml", "--out", "certs");
    for (const { name } of masters) {
      cpSync(join(fleet.directory, "certs", name), fleet.dataDir(name), { recursive: true });
      keepRunning(name);
    }
    await fleet.expectMembers("a", 3);
    expect(restarted(await fleet.trimast("a", "restart", "--rolling")).toSorted()).toEqual(["a", "b", "c"]);
    await stops.get("c")?.();
    expect(await fleet.refusal("a", "restart", "--rolling")).toContain("nothing was restarted");
  });
}

/** These tests share one cluster, and each depends on the state that the previous one left. */
function init(): void {
  let fleet: Fleet;
  const status = async (...flags: readonly string[]) => (await fleet.exec("a", fleet.command("status", ...flags))).stdout;
  const create = (object: object) =>
    fleet.run("a", ["kubectl", "create", "--validate=false", "-f", "-"], JSON.stringify({ apiVersion: "v1", ...object }));

  beforeAll(async () => {
    fleet = new Fleet({ ...MASTERS, w: "10.86.0.4" });
    const [forB = [], forC = []] = await fleet.init("a");
    const forWorker = await fleet.invite("a", "--worker");
    await fleet.trimast("w", ...forWorker, "--name", "w", "--no-service");
    fleet.powerOn("w");
    await fleet.join("b", forB);
    await fleet.join("c", forC);
    await fleet.expectMembers("a", 3);
  });
  afterAll(() => fleet.close());

  test("status shows the nodes' releases", async () => {
    await create({ kind: "Node", metadata: { name: "old" }, status: { nodeInfo: { containerRuntimeVersion: "containerd://2.0.0" } } });
    const hollow = { kind: "Node", status: { nodeInfo: { containerRuntimeVersion: "hollow://9.0.0" } } };
    for (const name of ["h1", "h2"]) await create({ ...hollow, metadata: { name, labels: { "trimast.dev/hollow": "true" } } });
    await until("w is ready", async () => /old +not ready +- +unknown\s+w +ready .*\s+2 hollow/.test(await status()));
    expect(await until("the API responds", async () => JSON.parse(await status("-o", "json")).clusterNodes ?? undefined)).toEqual({
      real: [
        { name: "old", ready: false, release: null },
        { name: "w", ready: true, release: VERSION },
      ],
      hollow: [{ count: 2, release: "9.0.0" }],
    });
  });

  test("masters restart, then the worker's service; a node that is off is named", async () => {
    const before = readServiceProcesses(fleet.dataDir("w")).service?.pid;
    const { code, text } = await fleet.exec("c", fleet.command("restart", "--rolling"));
    expect([code, restarted(text).toSorted(), restarted(text).at(-1)], text).toEqual([0, ["a", "b", "c", "w"], "w"]);
    expect(text).toContain("node old is not restarted: it is off");
    expect(readServiceProcesses(fleet.dataDir("w")).service?.pid).not.toBe(before);
  });

  test("a worker keeps running while no release is installed, and restarts once there is one", async () => {
    const installation = new Installation();
    onTestFinished(() => installation.close());
    const readRun = () => fleet.run("a", ["kubectl", "get", "node", "w", "-o", "jsonpath={.metadata.annotations.trimast\\.dev/run}"]);
    const earlierRun = await readRun();
    await fleet.stop("w");
    installation.install();
    fleet.powerOn("w", installation.program);
    const run = await until("the worker runs from the installation", () => readRun().then((id) => id !== earlierRun && id));
    const readPid = () => readServiceProcesses(fleet.dataDir("w")).service?.pid;
    const pid = readPid();
    installation.uninstall();
    await fleet.run("a", ["kubectl", "annotate", "--overwrite", "node", "w", `trimast.dev/restart=${run}`]);
    await until("it refuses", () => fleet.log("w").includes("the restart waits until a release is installed"));
    expect(readPid()).toBe(pid);
    installation.install();
    await until("it has restarted", async () => (await readRun()) !== run);
    await fleet.stop("w");
    fleet.powerOn("w");
  });

  test("the kubernetes Service leads to a master while the worker's node process is stopped", async () => {
    const kubeconfig = `--kubeconfig=${join(fleet.dataDir("a"), "kubeconfig")}`;
    const getNamespace = () =>
      fleet.run("w", ["kubectl", kubeconfig, "--server=https://10.96.0.1", "--request-timeout=10s", "get", "namespace", "default"]);
    await until("the node serves the Service", getNamespace);
    await fleet.stop("w");
    expect(await getNamespace()).toContain("Active");
    fleet.powerOn("w");
  });

  test("remove strands a worker's volume only with --force", async () => {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: ["w"] }] }];
    const place = { local: { path: "/data" }, nodeAffinity: { required: { nodeSelectorTerms } } };
    const spec = { ...place, capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], claimRef: { namespace: "default", name: "db" } };
    await create({ kind: "PersistentVolume", metadata: { name: "v" }, spec });
    expect(await fleet.refusal("a", "remove", "w")).toMatch(/TE1003 .*default\/db.*--force/s);
    expect(await fleet.trimast("a", "remove", "w", "--force")).toContain("node w is deleted");
  });

  test("none restarts while a master is missing", async () => {
    await fleet.stop("b");
    expect(await fleet.refusal("c", "restart", "--rolling")).toContain("nothing was restarted");
  });

  test("status lists nodes without a quorum, and names an interrupted recovery", async () => {
    await fleet.stop("c", "SIGKILL");
    await until("a reads its cache", async () => /old +unknown/.test(await status()));
    await fleet.stop("a", "SIGKILL");
    const machine = assertDefined(readMachineFile(fleet.dataDir("a")), "machine.json");
    writeMachineFile(fleet.dataDir("a"), { ...machine, phase: { kind: "recovering" } });
    const text = await status();
    expect(text).toMatch(/a is recovering .*trimast recover/);
    expect(text).not.toContain("systemctl start");
  });
}

prove("a rolling restart keeps the quorum", {
  up,
  master,
  init: () => describe.skipIf(lacks(missingForNodeCluster()))("with a worker", init),
});
