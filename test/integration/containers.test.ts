// `trimast up --runtime containers`: pods run on the machine of the masters, without a container engine.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { basename, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { cgroups } from "../../src/lib/host/cgroups/index.ts";
import { TestApi } from "../kit/api.ts";
import { folderFor } from "../kit/folder.ts";
import { lacks } from "../kit/needs.ts";
import { NO_ORDINARY_USER } from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";
import { missingForContainers, testImage } from "../node/containers/machine.ts";
import { ordinaryUser, trimastOf } from "../node/containers/ordinary-user.ts";
import { crashNodes, cutPower, outcomesOf } from "./node-faults.ts";

const missing = missingForContainers();
if (missing !== undefined) console.warn(`skipped: ${missing}`);
const PODS = "/api/v1/namespaces/default/pods";

const user = missing === undefined ? ordinaryUser() : undefined;

describe.skipIf(lacks(missing))("a cluster whose node runs containers", () => {
  const directory = folderFor("trimast-image-");
  const image = join(directory, "image.tar");
  let api: TestApi;
  const phase = async (name: string) =>
    ((await api.request("GET", `${PODS}/${name}`)).json() as { status?: { phase?: string } }).status?.phase;
  const processes = (): string => execFileSync("ps", ["ax", "-o", "args"], { encoding: "utf8" });

  beforeAll(async () => {
    writeFileSync(image, testImage());
    api = await TestApi.start(1, { loops: true, up: ["--runtime", "containers", "--images", image] });
  });
  afterAll(async () => {
    await api.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  test("has that node and no hollow ones", async () => {
    const { items } = (await api.request("GET", "/api/v1/nodes")).json() as {
      items: { status: { nodeInfo: { containerRuntimeVersion: string } } }[];
    };
    expect(items.map(({ status }) => status.nodeInfo.containerRuntimeVersion.split("://")[0])).toEqual(["trimast"]);
  });

  test("`kill` and `down` end pods as a real power loss does, under each restart policy", async () => {
    const node = hostname().toLowerCase();
    const real = await outcomesOf(api, join(directory, "real"), async () => {
      await cutPower(api.directory, node);
      await api.trimast("start", node);
    });
    const unseen = "255 Unknown";
    const restarted = {
      phase: "Running",
      state: "running",
      lastState: unseen,
      restarts: 1,
      runs: 2,
      inits: 2,
      log: "run 2",
      previousLog: "run 1",
    };
    const once = { lastState: "none", restarts: 0, runs: 1, inits: 1, log: "run 1", previousLog: "none" };
    expect(real).toEqual({
      never: { ...once, phase: "Failed", state: unseen },
      "on-failure": restarted,
      always: restarted,
      finished: { ...once, phase: "Succeeded", state: "0 Completed" },
    });
    const killed = await outcomesOf(api, join(directory, "killed"), async () => {
      await api.trimast("kill", node);
      await api.trimast("start", node);
    });
    expect(killed, "after kill and start").toEqual(real);
    const stopped = await outcomesOf(api, join(directory, "stopped"), async () => {
      await api.trimast("down");
      await api.trimast("up", "--detach");
    });
    expect(stopped, "after down and up").toEqual(real);
  });

  test("`kill` and `down` end the pods of a dead node; a pod keeps its limits, and no record keeps its Secret", async () => {
    const node = hostname().toLowerCase();
    const records = (kind: string, file: string): readonly string[] => {
      const folder = join(api.directory, "node", node, "runtime", kind);
      const paths = readdirSync(folder).map((id) => join(folder, id, file));
      return paths.filter((path) => existsSync(path)).map((path) => readFileSync(path, "utf8"));
    };
    const sandboxes = () =>
      records("pods", "pod.json")
        .map((text) => JSON.parse(text))
        .filter(({ config }) => config.identity.name === "limited");
    const env = [{ name: "WORD", valueFrom: { secretKeyRef: { name: "late", key: "word" } } }];
    const container = { name: "c", image: "test:1", env, command: ["sh", "-c", "sleep 1000; : $(WORD)"], args: ["$(WORD)"] };
    const spec = { terminationGracePeriodSeconds: 0, resources: { limits: { cpu: "500m", memory: "64Mi" } }, containers: [container] };
    await until("the pod is accepted", async () => (await api.request("POST", PODS, { metadata: { name: "limited" }, spec })).code === 201);
    // The pod waits for its Secret, so this sandbox stays empty and is removed when the next one is made.
    await until("it has a sandbox", () => sandboxes().length === 1);

    await crashNodes(api.directory);
    await api.trimast("kill", node);
    expect(sandboxes()).toMatchObject([{ isStopped: true }]);
    await expect(api.trimast("kill", node)).rejects.toThrow("is down already");
    const word = `secret-of-${basename(directory)}`;
    await api.request("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "late" }, stringData: { word } });
    await api.trimast("start", node);
    await until("it runs", async () => (await phase("limited")) === "Running");
    const limits = sandboxes().map(({ config }) => cgroups.limits(config.cgroupParent));
    expect(limits).toMatchObject([{ cpuQuotaMicros: 50_000, memoryBytes: 64 * 2 ** 20 }]);

    await crashNodes(api.directory);
    expect(processes()).toContain(word);
    await api.trimast("down");
    expect(processes()).not.toContain(word);
    expect(readFileSync("/proc/mounts", "utf8")).not.toContain(api.directory);
    const kept = records("containers", "container.json").join();
    expect([kept.includes("limited"), kept.includes(word), records("containers", "config.json")]).toEqual([true, false, []]);
    await api.trimast("up", "--detach");
    await api.request("DELETE", `${PODS}/limited`);
    await until("its records are gone", () => sandboxes().length === 0);
  });

  test("ends pods that others need after all others", async () => {
    const place = join(directory, "ends");
    mkdirSync(place);
    const make = async (name: string, onEnd: string, spec: object = {}): Promise<void> => {
      const command = ["sh", "-c", `trap "${onEnd}; exit" TERM; while :; do sleep 0.1; done`];
      const container = { name: "c", image: "test:1", command, volumeMounts: [{ name: "ends", mountPath: "/ends" }] };
      const volumes = [{ name: "ends", hostPath: { path: place } }];
      const pod = { apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { ...spec, containers: [container], volumes } };
      expect((await api.request("POST", PODS, pod)).code).toBe(201);
      await until("it runs", async () => (await phase(name)) === "Running");
    };
    await make("needed", "echo /ends/* > /ends/needed", { priorityClassName: "system-node-critical" });
    await make("other", "sleep 1; echo > /ends/other");
    await api.trimast("down");
    expect(readFileSync(join(place, "needed"), "utf8")).toContain("/ends/other");
    await api.trimast("start", "--all");
  });

  test("runs a pod, shows its log, and has ended it when the cluster is down, although it ignores the signal", async () => {
    const command = ["sh", "-c", `trap "" TERM; echo hello from $HOSTNAME; sleep 1000`];
    const made = await api.request("POST", PODS, {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "web" },
      spec: { containers: [{ name: "c", image: "test:1", imagePullPolicy: "Never", command }] },
    });
    expect(made.code).toBe(201);
    await until("it runs", async () => (await phase("web")) === "Running");
    await until("it speaks", async () => (await api.request("GET", `${PODS}/web/log`)).text === "hello from web\n");
    const { containerStatuses = [] } = (
      (await api.request("GET", `${PODS}/web`)).json() as { status: { containerStatuses?: { containerID: string }[] } }
    ).status;
    const id = containerStatuses[0]?.containerID.replace("trimast://", "") ?? "";
    expect(processes()).toContain(id);
    const link = `/var/log/containers/web_default_c-${id}.log`;
    expect(readFileSync(link, "utf8")).toMatch(/ stdout F hello from web\n$/);
    const log = readlinkSync(link);
    expect(log).toMatch(/^\/var\/log\/pods\/default_web_[0-9a-f-]+\/c\/0\.log$/);
    await api.trimast("down");
    expect(processes()).not.toContain(id);
    // It waits in the data directory: the pod comes back with the cluster.
    expect([existsSync(dirname(dirname(log))), readdirSync("/var/log/containers").includes(basename(link))]).toEqual([false, false]);
    expect(readFileSync("/proc/mounts", "utf8")).not.toContain(api.directory);
  });
});

test.skipIf(lacks(missing, user === undefined ? NO_ORDINARY_USER : undefined))("an ordinary user needs no root for it", async () => {
  const directory = folderFor("trimast-user-");
  const image = join(directory, "image.tar");
  writeFileSync(image, testImage());
  const data = join(directory, "data");
  const trimast = trimastOf(user ?? "", directory, data);
  try {
    trimast("up", "--detach", "--masters", "1", "--ports", "auto", "--runtime", "containers", "--images", image);
    const api = TestApi.of(data);
    await until(
      "there is an account for pods",
      async () => (await api.request("GET", "/api/v1/namespaces/default/serviceaccounts/default")).code === 200,
    );
    const container = {
      name: "c",
      image: "test:1",
      imagePullPolicy: "Never",
      command: ["sh", "-c", "id -u; exec httpd -f -p 80 -h /etc"],
      // Its page is /etc/passwd: the kubelet is not in the pods' network.
      readinessProbe: { httpGet: { port: 80, path: "/passwd" }, periodSeconds: 1 },
    };
    await api.request("POST", PODS, { apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec: { containers: [container] } });
    await until("it speaks", async () => (await api.request("GET", `${PODS}/web/log`)).text === "0\n");
    const conditions = async () =>
      ((await api.request("GET", `${PODS}/web`)).json() as { status: { conditions?: { type: string; status: string }[] } }).status
        .conditions;
    const logs = join(data, "node", hostname().toLowerCase(), "logs/containers");
    const [link = ""] = readdirSync(logs);
    expect(readFileSync(join(logs, link), "utf8")).toMatch(/ stdout F 0\n$/);
    await until("its page is found", async () => (await conditions())?.some((c) => c.type === "Ready" && c.status === "True"));
  } finally {
    trimast("down");
    await until("its processes are gone", async () => !execFileSync("ps", ["ax", "-o", "args"], { encoding: "utf8" }).includes(data));
    rmSync(directory, { recursive: true, force: true });
  }
});
