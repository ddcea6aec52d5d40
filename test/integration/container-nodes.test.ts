// `trimast up --container-nodes`: several nodes on one machine, as kind and k3d have worker nodes.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findProgram } from "../../src/lib/host/programs/index.ts";
import { TestApi } from "../kit/api.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { lacks } from "../kit/needs.ts";
import { NO_ORDINARY_USER } from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";
import { missingForContainers, testImage } from "../node/containers/machine.ts";
import { ordinaryUser, trimastOf } from "../node/containers/ordinary-user.ts";

const missing = missingForContainers();
if (missing !== undefined) console.warn(`skipped: ${missing}`);
const user = missing === undefined ? ordinaryUser() : undefined;
const first = hostname().toLowerCase();
/** The node controller alone waits up to 55 s for a silent node. */
const LOST_NODE_MS_MAX = 180_000;

const directory = mkdtempSync(join(tmpdir(), "trimast-nodes-"));
const image = join(directory, "image.tar");
beforeAll(() => writeFileSync(image, missing === undefined ? testImage() : ""));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
}
const isReady = ({ status }: Pick<Pod, "status">): boolean =>
  status.conditions?.some(({ type, status: now }) => type === "Ready" && now === "True") === true;

/** Pods that each say their name, behind a service, and leave a lost node after a second. */
async function makeWeb(api: TestApi, replicas: number): Promise<void> {
  const lost = ["not-ready", "unreachable"].map((key) => ({
    ...{ key: `node.kubernetes.io/${key}`, operator: "Exists", effect: "NoExecute" },
    tolerationSeconds: 1,
  }));
  const command = ["sh", "-c", "hostname > /etc/name; exec httpd -f -p 80 -h /etc"];
  const readinessProbe = { httpGet: { port: 80, path: "/name" }, periodSeconds: 1 };
  const container = { name: "c", image: "test:1", imagePullPolicy: "Never", command, readinessProbe };
  const template = {
    metadata: { labels: { app: "web" } },
    spec: { terminationGracePeriodSeconds: 0, tolerations: lost, containers: [container] },
  };
  const spec = { replicas, selector: { matchLabels: { app: "web" } }, template };
  const made = await api.request("POST", "/apis/apps/v1/namespaces/default/deployments", { metadata: { name: "web" }, spec });
  expect(made.code).toBe(201);
  const service = { metadata: { name: "web" }, spec: { selector: { app: "web" }, ports: [{ port: 80 }] } };
  expect((await api.request("POST", "/api/v1/namespaces/default/services", service)).code).toBe(201);
}
async function webPods(api: TestApi): Promise<readonly Pod[]> {
  const { items } = (await api.request("GET", "/api/v1/namespaces/default/pods")).json() as unknown as { readonly items: readonly Pod[] };
  return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}
/** Nodes of ready pods, each once. Empty until there are as many pods. */
async function nodesOfWeb(api: TestApi, replicas: number): Promise<readonly string[]> {
  const ready = (await webPods(api)).filter(isReady);
  return ready.length === replicas ? [...new Set(ready.map(({ spec }) => spec.nodeName ?? ""))].sort() : [];
}
/** Names of the pods that answer one of them at the service's name. */
async function answersTo(api: TestApi, pod: Pod): Promise<ReadonlySet<string>> {
  const ask = "for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16; do wget -qO- http://web/name; done";
  return new Set((await api.kubectl("exec", pod.metadata.name, "--", "sh", "-c", ask)).trim().split("\n"));
}
/** From each node, a pod reaches one on another node. */
async function expectToTalk(api: TestApi): Promise<void> {
  const pods = await webPods(api);
  const nodeOf = new Map(pods.map(({ metadata, spec }) => [metadata.name, spec.nodeName]));
  for (const node of new Set(nodeOf.values())) {
    const asking = pods.find(({ spec }) => spec.nodeName === node) as Pod;
    const answered = await answersTo(api, asking);
    expect([...answered].some((name) => nodeOf.get(name) !== node)).toBe(true);
  }
}

/** Signals a node's process, and waits for its end. Without root, a node is the second of two processes. */
async function endProcess(data: string, name: string, ...signals: readonly NodeJS.Signals[]): Promise<void> {
  const rows = execFileSync("ps", ["ax", "-ww", "-o", "pid=,ppid=,nlwp=,args="], { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(`${data}/run/${name}.json`))
    .map((line) => line.trim().split(/\s+/, 3).map(Number));
  const pids = rows.map(([pid]) => pid);
  // A child that the node has just forked has the node's command line until it calls exec, but only one thread.
  const threaded = rows.filter(([, , threads]) => threads !== 1);
  const [node] = threaded.find(([pid]) => !threaded.some(([, parent]) => parent === pid)) ?? [];
  for (const signal of signals) process.kill(node as number, signal);
  await until("it has ended", () => pids.every((pid) => !existsSync(`/proc/${pid}/cwd`)));
}

// Most of this one's time is the wait for a lost node: the clusters of the ordinary user run meanwhile.
describe.skipIf(lacks(missing)).concurrent("three nodes on one machine", () => {
  const names = [first, `${first}-2`, `${first}-3`];
  const PODS = 6;
  let api: TestApi;
  const isNodeReady = async (name: string): Promise<boolean> =>
    isReady((await api.request("GET", `/api/v1/nodes/${name}`)).json() as unknown as Pod);

  beforeAll(async () => {
    api = await TestApi.start(1, { loops: true, up: ["--runtime", "containers", "--container-nodes", "3", "--images", image] });
    await makeWeb(api, PODS);
  });
  afterAll(() => api?.stop());

  test("share the pods, which reach each other through a service", { concurrent: false }, async () => {
    await until("pods run on all of them", async () => (await nodesOfWeb(api, PODS)).join() === names.join());
    await expectToTalk(api);
  });

  if (IS_LONG_RUN)
    test("lose the pods of one that is drained, and of one that is killed, until it comes back", { concurrent: false }, async () => {
      const [, second = "", third = ""] = names;
      await api.trimast("kill", third);
      expect(await api.trimast("status")).toMatch(new RegExp(`${third} +down`));
      expect(execFileSync("ps", ["ax", "-o", "args"], { encoding: "utf8" })).not.toContain(join(api.directory, "node", third, "runtime"));
      await api.kubectl("drain", second, "--ignore-daemonsets");
      await until(
        "the cluster misses it, and its pods are replaced",
        async () => (await nodesOfWeb(api, PODS)).join() === first,
        LOST_NODE_MS_MAX,
      );
      await api.trimast("start", third);
      await until("it is ready", () => isNodeReady(third));
      await until("what had to go is gone", async () => {
        const { items } = (await api.request("GET", `/api/v1/pods?fieldSelector=spec.nodeName=${third}`)).json();
        return (items as readonly Pod[]).length === 0;
      });
      await api.kubectl("uncordon", second);
    });

  test("are as many as `up` says, and the same after `down`", { concurrent: false }, async () => {
    const nodes = async (): Promise<string> => {
      const { items } = (await api.request("GET", "/api/v1/nodes")).json() as unknown as { readonly items: readonly Pod[] };
      return items.map(({ metadata }) => metadata.name).join();
    };
    const fewer = names.slice(0, 2).join();
    expect(await api.trimast("up", "--container-nodes", "2")).toContain("drained and removed");
    expect(await nodes()).toBe(fewer);
    await until("pods run on those that are left", async () => (await nodesOfWeb(api, PODS)).length > 0);
    // An `up` in the foreground and `down` both tell it.
    await endProcess(api.directory, "container-node-2", "SIGTERM", "SIGINT", "SIGTERM");
    expect(readFileSync("/proc/mounts", "utf8")).not.toContain(join(api.directory, "node", `${names[1]}`));
    // As the kernel does where memory runs short.
    await endProcess(api.directory, "container-node", "SIGKILL");
    await api.trimast("down");
    expect(readFileSync("/proc/mounts", "utf8")).not.toContain(api.directory);
    await api.trimast("start", "--all");
    await until("all pods run", async () => (await nodesOfWeb(api, PODS)).length > 0);
    expect(await nodes()).toBe(fewer);
    // A new one has the images that were imported into the others.
    await api.trimast("image", "import", "--name", "late:1", image);
    await api.trimast("up", "--container-nodes", "4");
    const container = { name: "c", image: "late:1", imagePullPolicy: "Never", command: ["sleep", "1000"] };
    const pod = { metadata: { name: "late" }, spec: { nodeName: `${first}-4`, terminationGracePeriodSeconds: 0, containers: [container] } };
    expect((await api.request("POST", "/api/v1/namespaces/default/pods", pod)).code).toBe(201);
    await until("it runs there", async () => (await webPods(api)).some((one) => one.metadata.name === "late" && isReady(one)));
  });
});

test
  .skipIf(lacks(missing, user === undefined ? NO_ORDINARY_USER : undefined))
  .concurrent("pods on two nodes of an ordinary user reach each other", async () => {
    const data = join(directory, "data");
    const trimast = trimastOf(user ?? "", directory, data);
    try {
      trimast(
        "up",
        "--detach",
        "--masters",
        "1",
        "--ports",
        "auto",
        "--runtime",
        "containers",
        "--container-nodes",
        "2",
        "--images",
        image,
      );
      const api = TestApi.of(data);
      await makeWeb(api, 2);
      await until("pods run on both", async () => (await nodesOfWeb(api, 2)).length === 2);
      await expectToTalk(api);
      // As `kubectl debug node/NAME` makes it.
      const container = { name: "c", image: "test:1", imagePullPolicy: "Never", command: ["sleep", "1000"] };
      const spec = { hostPID: true, hostIPC: true, hostNetwork: true, terminationGracePeriodSeconds: 0, containers: [container] };
      expect((await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "debug" }, spec })).code).toBe(201);
      await until("a pod in the machine's namespaces runs", async () =>
        (await webPods(api)).some((one) => one.metadata.name === "debug" && isReady(one)),
      );
      expect((await api.request("DELETE", "/api/v1/namespaces/default/pods/debug")).code).toBe(200);
      await until("it is gone", async () => !(await webPods(api)).some(({ metadata }) => metadata.name === "debug"));
      // As the dashboard does it.
      for (const act of ["kill", "start"]) expect((await api.request("POST", `/trimast/nodes/${first}`, { act })).text).toBe("{}");
      await until("the pods run again", async () => (await nodesOfWeb(api, 2)).length === 2);
      // Its pods end with the others.
      await endProcess(data, "container-node", "SIGKILL");
    } finally {
      trimast("down");
      await until("its processes are gone", async () => !execFileSync("ps", ["ax", "-o", "args"], { encoding: "utf8" }).includes(data));
    }
  });

/** A folder for the path with all that nodes use, except for those that run containers. */
function pathWithoutRuntime(): string {
  const path = join(directory, "bin");
  mkdirSync(path);
  const names = ["ip", "unshare", "nsenter", "mount", "umount", "perl", "nft", "newuidmap", "newgidmap", "setpriv"];
  for (const name of names) {
    const program = findProgram(name);
    if (program !== undefined) symlinkSync(program, join(path, name));
  }
  return path;
}

test
  .skipIf(lacks(missing, user === undefined ? NO_ORDINARY_USER : undefined))
  .concurrent("a node that lacked a program leaves nothing, and starts with the next `up`", async () => {
    const data = join(directory, "lacking");
    const processes = (): string => execFileSync("ps", ["ax", "-o", "args"], { encoding: "utf8" });
    const trimast = trimastOf(user ?? "", directory, data);
    const lacking = trimastOf(user ?? "", directory, data, { path: pathWithoutRuntime() });
    const up = ["up", "--detach", "--masters", "1", "--ports", "auto", "--runtime", "containers"];
    try {
      expect(() => lacking(...up)).toThrow("runc, conmon are not installed: apt-get install runc conmon");
      expect(processes()).not.toContain(join(data, "node"));
      expect(() => lacking("up", "--detach")).toThrow("runc, conmon are not installed");
      expect(`${trimast("up", "--detach")}`).toContain(`${first} started`);
    } finally {
      trimast("down");
      await until("its processes are gone", async () => !processes().includes(data));
    }
  });
