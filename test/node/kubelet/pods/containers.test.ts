import { readFileSync } from "node:fs";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type ConfigMap, type Pod, RESOURCES } from "../../../../src/kube/api/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { lacks } from "../../../kit/needs.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { missingForContainers, TestMachine } from "../../containers/machine.ts";

const missing = missingForContainers();
/** Until it is told to end: the first process of a container hears no signal that it has no handler for. */
const STAY = "trap exit TERM; sleep 1000 & wait";

describe.skipIf(lacks(missing))("pods with real containers", () => {
  let machine: TestMachine;
  let node: NodeApi;
  beforeAll(async () => {
    machine = await TestMachine.start();
    node = await NodeApi.open(machine.runtime, createNodeClock());
  });
  afterAll(async () => {
    await node.stop();
    await machine.stop();
  });
  const logOf = (path: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const to = { host: "127.0.0.1", port: node.kubelet.port, path: `/containerLogs/default/${path}`, rejectUnauthorized: false };
      request(to, (response) => void text(response).then(resolve, reject))
        .on("error", reject)
        .end();
    });

  test("an init container, a config map, variables and a shared folder; the log tells what the container saw", async () => {
    await node.client
      .resource<ConfigMap>(RESOURCES.configMaps, "default")
      .create({ metadata: { name: "conf" }, data: { greeting: "hello" } });
    const volumes = [
      { name: "conf", configMap: { name: "conf" } },
      { name: "shared", emptyDir: {} },
    ];
    const shared = { name: "shared", mountPath: "/shared" };
    const image = { image: "test:1", imagePullPolicy: "Never" };
    const script = `cat /conf/greeting /shared/file; echo; echo $NAME; ${STAY}`;
    await node.create("sees", {
      volumes,
      initContainers: [{ ...image, name: "first", command: ["sh", "-c", "echo -n ' world' >/shared/file"], volumeMounts: [shared] }],
      containers: [
        {
          ...image,
          name: "main",
          command: ["sh", "-c", script],
          env: [{ name: "NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }],
          volumeMounts: [shared, { name: "conf", mountPath: "/conf" }],
        },
      ],
    });
    await node.untilPod("sees", "is ready", isReady);
    await expect.poll(() => logOf("sees/main"), { timeout: 30_000 }).toBe("hello world\nsees\n");
    await node.pods().delete("sees", {});
    await node.untilForgotten("sees");
  });

  test("a part of a volume, and a variable of a file; neither leads to files of the machine", async () => {
    const image = { image: "test:1", imagePullPolicy: "Never" };
    const whole = { name: "shared", mountPath: "/shared" };
    const write = "mkdir /shared/own; echo \"KEY='value'\" >/shared/env; ln -s / /shared/machine; mkfifo /shared/pipe";
    const keyOf = (path: string) => [{ name: "KEY", valueFrom: { fileKeyRef: { volumeName: "shared", path, key: "KEY" } } }];
    const part = (subPath: string) => [{ name: "shared", mountPath: "/part", subPath }];
    const run = { ...image, command: ["sh", "-c", `echo $KEY >/part/seen; ls /part; ${STAY}`] };
    await node.create("parts", {
      volumes: [{ name: "shared", emptyDir: {} }],
      initContainers: [{ ...image, name: "first", command: ["sh", "-c", write], volumeMounts: [whole] }],
      containers: [
        { ...run, name: "good", env: keyOf("env"), volumeMounts: part("own/deep") },
        { ...run, name: "leaves", volumeMounts: part("machine/tmp") },
        { ...run, name: "waits", env: keyOf("pipe"), volumeMounts: part("own") },
      ],
    });
    const reasons = ({ status }: Pod): readonly (string | undefined)[] =>
      (status.containerStatuses ?? []).map(({ state }) => (state.running === undefined ? state.waiting?.message : "runs"));
    const is = ["runs", 'failed to prepare subPath for volumeMount "shared" of container "leaves"', "couldn't parse env file"];
    await node.untilPod("parts", "has what it may have", (pod) => isDeepStrictEqual(reasons(pod), is));
    await expect.poll(() => logOf("parts/good"), { timeout: 30_000 }).toBe("seen\n");
    await node.pods().delete("parts", {});
    await node.untilForgotten("parts");
    await expect.poll(() => readFileSync("/proc/self/mountinfo", "utf8"), { timeout: 30_000 }).not.toContain(`${node.root}/pods/`);
  });

  test("the last words of a container that failed", async () => {
    const command = ["sh", "-c", "echo lost >/dev/termination-log; exit 4"];
    await node.create("fails", { restartPolicy: "Never", containers: [{ name: "a", image: "test:1", imagePullPolicy: "Never", command }] });
    const pod = await node.untilPod("fails", "has failed", ({ status }) => status.phase === "Failed");
    expect(pod.status.containerStatuses?.[0]?.state.terminated).toMatchObject({ exitCode: 4, message: "lost\n", reason: "Error" });
  });
});
