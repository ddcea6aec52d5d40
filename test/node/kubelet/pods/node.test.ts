// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { type ConfigMap, type Event, type Node, RESOURCES } from "../../../../src/kube/api/index.ts";
import { LOG_BYTES_MAX } from "../../../../src/node/kubelet/logs/index.ts";
import { StatusWriter } from "../../../../src/node/kubelet/pods/status-writer.ts";
import { PodWorker } from "../../../../src/node/kubelet/pods/worker.ts";
import { REFRESH_MS } from "../../../../src/node/kubelet/volumes/limits.ts";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";

const clock = new MovableClock();
const cri = new MemoryCri(() => clock.wallMs());
let node: NodeApi;
beforeAll(async () => {
  node = await NodeApi.open(cri, clock);
});
afterAll(() => node.stop());

describe("a node on a runtime that remembers what it is told", () => {
  test("registers with what the machine has, and is ready", async () => {
    const { status } = await node.client.resource<Node>(RESOURCES.nodes).get("n1");
    expect(status.conditions?.find(({ type }) => type === "Ready")?.status).toBe("True");
    expect(status.nodeInfo.containerRuntimeVersion).toBe("memory://1");
  });

  test("runs a pod, and ends it when it is deleted", async () => {
    await node.create("plain", {});
    const pod = await node.untilPod("plain", "is ready", isReady);
    expect(pod.status.phase).toBe("Running");
    await node.pods().delete("plain", {});
    await node.untilForgotten("plain");
    await until("nothing of it is left", () => cri.runs("plain").length === 0);
  });

  test("keeps a StatefulSet's deleted pod for a second, so that kubectl watches it before its successor appears", async () => {
    const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "db", controller: true }];
    await node.create("db-0", {});
    await node.pods().patch("db-0", "merge", { metadata: { ownerReferences } });
    await node.untilPod("db-0", "is ready", isReady);
    const deletedMs = clock.monotonicMs();
    await node.pods().delete("db-0", {});
    await node.untilForgotten("db-0");
    expect(clock.monotonicMs() - deletedMs).toBeGreaterThanOrEqual(1_000);
  });

  test("ends a pod whose deletion it hears of before the response to its own write of the status", async () => {
    const { write } = StatusWriter.prototype;
    const writes = vi.spyOn(StatusWriter.prototype, "write");
    const updates = vi.spyOn(PodWorker.prototype, "update");
    onTestFinished(() => void vi.restoreAllMocks());
    writes.mockImplementation(async function (this: StatusWriter, pod, status) {
      const answer = await write.call(this, pod, status);
      if (pod.metadata.name !== "overtaken" || status.phase !== "Running") return answer;
      writes.mockRestore();
      await node.pods().delete("overtaken", {});
      await until("the node has heard of it", () => updates.mock.calls.some(([{ metadata }]) => metadata.deletionTimestamp !== undefined));
      return answer;
    });
    await node.create("overtaken", {});
    await node.untilForgotten("overtaken");
  });

  test("starts an ended container at once, and after a pause when it ends again", async () => {
    await node.create("crash", {});
    await node.untilPod("crash", "runs", isReady);
    cri.exit("crash", 1);
    await until("it runs again", () => cri.runs("crash").at(-1)?.config.attempt === 1 && cri.runs("crash").at(-1)?.state === "running");
    cri.exit("crash", 1);
    const pod = await node.untilPod(
      "crash",
      "waits",
      ({ status }) => status.containerStatuses?.[0]?.state.waiting?.reason === "CrashLoopBackOff",
    );
    expect(pod.status.containerStatuses?.[0]?.lastState.terminated?.exitCode).toBe(1);
    clock.advance(10_000);
    await until("it runs for the third time", () => cri.runs("crash").at(-1)?.config.attempt === 2);
  });

  test("a container that lacks its config map waits, the others run", async () => {
    const env = [{ name: "A", valueFrom: { configMapKeyRef: { name: "none", key: "k" } } }];
    await node.create("lacks", {
      containers: [
        { name: "x", image: "i", env },
        { name: "y", image: "i" },
      ],
    });
    const pod = await node.untilPod("lacks", "runs in part", ({ status }) => status.containerStatuses?.[1]?.ready === true);
    expect(pod.status.containerStatuses?.[0]?.state.waiting).toEqual({
      reason: "CreateContainerConfigError",
      message: 'configmap "none" not found',
    });
    expect(pod.status.phase).toBe("Pending");
  });

  test("an image that cannot be pulled is told", async () => {
    await node.create("image", { containers: [{ name: "z", image: "absent/x:1" }] });
    const pod = await node.untilPod("image", "waits", ({ status }) => status.containerStatuses?.[0]?.state.waiting?.message !== undefined);
    expect(pod.status.containerStatuses?.[0]?.state.waiting?.reason).toMatch(/^(ErrImagePull|ImagePullBackOff)$/);
  });

  test("a pod that is deleted does not wait for its image", async () => {
    await node.create("slow", { containers: [{ name: "slow", image: "slow/x:1" }] });
    await until("it has a network", () => [...cri.sandboxes.values()].some(({ identity }) => identity.name === "slow"));
    await node.pods().delete("slow", {});
    await node.untilForgotten("slow");
  });

  test("a readiness probe decides whether the pod is ready", async () => {
    cri.commands.set("check", 1);
    await node.create("probed", {
      containers: [{ name: "probed", image: "i", readinessProbe: { exec: { command: ["check"] }, periodSeconds: 1 } }],
    });
    await node.untilPod("probed", "runs", ({ status }) => status.containerStatuses?.[0]?.state.running !== undefined);
    expect(isReady(await node.pods().get("probed"))).toBe(false);
    cri.commands.set("check", 0);
    await node.untilPod("probed", "is ready", isReady);
  });

  test("what changes in the API reaches the volumes of a running pod", async () => {
    const configMaps = node.client.resource<ConfigMap>(RESOURCES.configMaps, "default");
    await configMaps.create({ metadata: { name: "conf" }, data: { key: "old" } });
    const volumes = [
      { name: "conf", configMap: { name: "conf", defaultMode: 0o666 } },
      { name: "labels", downwardAPI: { items: [{ path: "labels", fieldRef: { fieldPath: "metadata.labels" } }] } },
    ];
    const mounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    await node.create("reads", { volumes, containers: [{ name: "reads", image: "i", volumeMounts: mounts }] });
    await node.untilPod("reads", "runs", isReady);
    const fileOf = (volume: number, name: string): string => join(cri.runs("reads")[0]?.config.mounts[volume]?.hostPath ?? "", name);
    expect(readFileSync(fileOf(0, "key"), "utf8")).toBe("old");
    expect(statSync(fileOf(0, "key")).mode & 0o777).toBe(0o666);
    await configMaps.patch("conf", "merge", { data: { key: "new" } });
    clock.advance(REFRESH_MS);
    await until("the file is new", () => readFileSync(fileOf(0, "key"), "utf8") === "new");
    await node.pods().patch("reads", "merge", { metadata: { labels: { a: "b" } } });
    await until("the label is there", () => readFileSync(fileOf(1, "labels"), "utf8") === 'a="b"');
  });

  test("a log that floods is moved away within a second", async () => {
    const { uid } = (await node.create("floods", {})).metadata;
    await node.untilPod("floods", "runs", isReady);
    const log = join(node.root, "logs", `default_floods_${uid}`, "floods/0.log");
    writeFileSync(log, "");
    truncateSync(log, LOG_BYTES_MAX + 1);
    clock.advance(1_000);
    await until("it is moved", () => existsSync(`${log}.1`), 3_000);
  });

  test("a restarted kubelet takes containers over, and ends those of pods that were deleted meanwhile", async () => {
    await node.create("stays", {});
    await node.create("goes", {});
    await node.untilPod("stays", "runs", isReady);
    await node.untilPod("goes", "runs", isReady);
    const before = cri.runs("stays").map(({ id }) => id);
    await node.kubelet.stop();
    await node.pods().delete("goes", { gracePeriodSeconds: 0 });
    // As of pods whose kubelet was killed when it had removed all but their files.
    const former = ["logs/default_former_1-2/c", "pods/1-2/volumes", "pods/3-4"].map((folder) => join(node.root, folder));
    for (const folder of former) mkdirSync(folder, { recursive: true });
    const photos = ["pods/my-photos/a.jpg", "pods/photos/volumes/1", "logs/2026_12_holiday/b.jpg", "logs/2026_12_holiday/paris/1.log"];
    const mine = [...photos, "pods/notes.txt"].map((path) => join(node.root, path));
    for (const path of mine) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, "mine");
    }
    await node.start();
    await until("the other one ends", () => cri.runs("goes").length === 0);
    await until("former pods' files are gone", () => !former.some((folder) => existsSync(folder)));
    expect(mine.every((path) => existsSync(path))).toBe(true);
    expect(cri.runs("stays").map(({ id, state }) => [id, state])).toEqual(before.map((id) => [id, "running"]));
    expect(isReady(await node.pods().get("stays"))).toBe(true);
  });

  test("restarts are counted on from the logs when the runtime has forgotten the containers", async () => {
    const { uid } = (await node.create("counted", {})).metadata;
    await node.untilPod("counted", "runs", isReady);
    await node.kubelet.stop();
    const logs = join(node.root, "logs", `default_counted_${uid}`, "counted");
    for (const name of ["0.log", "1.log.1", "1.log"]) writeFileSync(join(logs, name), "");
    cri.containers.clear();
    cri.sandboxes.clear();
    await node.start();
    await node.untilPod(
      "counted",
      "runs for the third time",
      (pod) => pod.status.containerStatuses?.[0]?.restartCount === 2 && isReady(pod),
    );
    expect(readdirSync(logs).sort()).toEqual(["1.log", "1.log.1"]);
  });

  test("stopped sandboxes do not pile up when the machine restarts again and again", async () => {
    await node.create("rebooted", {});
    const sandboxes = () => [...cri.sandboxes.values()].filter(({ identity }) => identity.name === "rebooted");
    for (let restarts = 0; restarts < 6; restarts++) {
      await node.untilPod("rebooted", "runs", (pod) => pod.status.containerStatuses?.[0]?.restartCount === restarts && isReady(pod));
      if (restarts < 5) for (const { id } of sandboxes()) await cri.stopPodSandbox(id);
    }
    expect(sandboxes().map(({ identity }) => identity.attempt)).toEqual([3, 4, 5]);
  });

  test("a termination message comes from the log where it is now, not from the path that the runtime remembers", async () => {
    const containers = [{ name: "words", image: "i", terminationMessagePolicy: "FallbackToLogsOnError" }];
    const { uid } = (await node.create("words", { restartPolicy: "Never", containers })).metadata;
    await node.untilPod("words", "runs", isReady);
    writeFileSync(join(node.root, "logs", `default_words_${uid}`, "words/0.log"), "2026-01-01T00:00:00Z stderr F it broke\n");
    cri.exit("words", 1);
    const { status } = await node.untilPod("words", "has failed", (pod) => pod.status.phase === "Failed");
    expect(status.containerStatuses?.[0]?.state.terminated?.message).toBe("it broke\n");
  });

  test("a restarted kubelet links the logs of running pods, but not those of stopped ones, which may be about to move", async () => {
    const logs: string[] = [];
    // Links are made in this order, so the second pod's link shows that the first pod had its turn.
    for (const name of ["unlinked", "relinked"]) {
      const { uid } = (await node.create(name, { restartPolicy: "Never" })).metadata;
      await node.untilPod(name, "runs", isReady);
      logs.push(join(node.root, "logs", `default_${name}_${uid}`, name, "0.log"));
    }
    await node.kubelet.stop();
    await cri.stopPodSandbox(cri.runs("unlinked")[0]?.podSandboxId ?? "");
    for (const log of logs) writeFileSync(log, "");
    await node.start();
    const isLinked = (pod: string): boolean => readdirSync(join(node.root, "logs/containers")).some((link) => link.startsWith(`${pod}_`));
    await until("the running pod has its link", () => isLinked("relinked"));
    expect(isLinked("unlinked")).toBe(false);
  });

  test("the log of a container that ended is there after the runtime has forgotten it, and no other one", async () => {
    const { uid } = (await node.create("ended", { restartPolicy: "Never" })).metadata;
    await node.untilPod("ended", "runs", isReady);
    cri.exit("ended", 3);
    await node.untilPod("ended", "has failed", ({ status }) => status.phase === "Failed");
    await node.kubelet.stop();
    writeFileSync(join(node.root, "logs", `default_ended_${uid}`, "ended/0.log"), "2026-01-01T00:00:00Z stdout F last words\n");
    cri.containers.clear();
    cri.sandboxes.clear();
    await node.start();
    const read = async (query = ""): Promise<readonly unknown[]> => {
      const options = { rejectUnauthorized: false, agent: false } as const;
      const [answer] = await once(
        get(`https://localhost:${node.kubelet.port}/containerLogs/default/ended/ended${query}`, options),
        "response",
      );
      return [answer.statusCode, await text(answer)];
    };
    await until("the node knows the pod", async () => (await read())[0] === 200);
    expect(await read()).toEqual([200, "last words\n"]);
    expect((await read("?previous=true"))[0]).toBe(400);
  });

  test("a pod whose device has no driver here says so, and does not start without it", async () => {
    const claims = node.client.resource(RESOURCES.resourceClaims, "default");
    const requests = [{ name: "gpu", exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1 } }];
    await claims.create({ metadata: { name: "gpu" }, spec: { devices: { requests } } } as never);
    const allocation = { devices: { results: [{ request: "gpu", driver: "gpu.example", pool: "p", device: "0" }] } };
    const { uid } = (await node.create("wants", { resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] })).metadata;
    const reservedFor = [{ resource: "pods", name: "wants", uid }];
    await claims.patch("gpu", "merge", { status: { allocation, reservedFor } }, { subresource: "status" });
    const events = node.client.resource<Event>(RESOURCES.events, "default");
    const why = "Failed to prepare dynamic resources: DRA driver gpu.example is not registered";
    await until("it is told", async () => {
      clock.advance(10_000);
      return (await events.list()).items.some(({ message }) => message === why);
    });
    expect(cri.runs("wants")).toEqual([]);
  });

  test("a forgotten pod whose volume has no driver yet stays listed until the volume can be released, and others go", async () => {
    const sandboxes = () => [...cri.sandboxes.values()].map(({ identity }) => identity.name).filter((name) => /^(held|free)$/.test(name));
    const { uid } = (await node.create("held", {})).metadata;
    await node.create("free", {});
    await node.untilPod("held", "runs", isReady);
    await node.untilPod("free", "runs", isReady);
    await node.kubelet.stop();
    for (const name of ["held", "free"]) await node.pods().delete(name, { gracePeriodSeconds: 0 });
    const volume = join(node.root, "pods", uid, "volumes/kubernetes.io~csi/v");
    mkdirSync(volume, { recursive: true });
    writeFileSync(join(volume, "vol_data.json"), JSON.stringify({ driverName: "late", volumeHandle: "h", stagingPath: "" }));
    await node.start();
    await until("the other one is removed", () => !sandboxes().includes("free"));
    expect(sandboxes()).toEqual(["held"]);
    rmSync(volume, { recursive: true });
    clock.advance(10_000);
    await until("the volume is released", () => sandboxes().length === 0);
  });
});
