import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RESOURCES, type Secret } from "../../../../src/kube/api/index.ts";
import { utf8Text } from "../../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { RemoteCri } from "../../../../src/node/cri/client/index.ts";
import { type Containerd, containerdLacks, IMAGE, startContainerd } from "../../../kit/containerd.ts";
import { lacks } from "../../../kit/needs.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";

const missing = containerdLacks();

describe.skipIf(lacks(missing))("a node on containerd", () => {
  let containerd: Containerd;
  let cri: RemoteCri;
  let node: NodeApi;
  beforeAll(async () => {
    containerd = await startContainerd();
    cri = new RemoteCri(containerd.socket);
    node = await NodeApi.open(cri, createNodeClock());
  });
  afterAll(async () => {
    await node.stop();
    cri.close();
    await containerd.stop();
  });

  test("runs a pod that reads a secret, gives it more of the processors, and ends it", async () => {
    await node.client.resource<Secret>(RESOURCES.secrets, "default").create({ metadata: { name: "s" }, stringData: { key: "hidden" } });
    const container = {
      name: "c",
      image: IMAGE,
      imagePullPolicy: "Never",
      command: ["sleep", "1000"],
      volumeMounts: [{ name: "s", mountPath: "/s" }],
      resources: { limits: { cpu: "100m" } },
      // containerd takes no group without a user, which is the image's here.
      securityContext: { runAsGroup: 7 },
    };
    // In the machine's network: a test needs no addresses, and leaves none behind.
    await node.create("c", { hostNetwork: true, volumes: [{ name: "s", secret: { secretName: "s" } }], containers: [container] });
    await node.untilPod("c", "runs", isReady);
    const [running] = await cri.listContainers();
    const id = running?.id ?? "";
    expect(utf8Text((await cri.execSync(id, ["cat", "/s/key"], 5)).stdout)).toBe("hidden");
    expect(utf8Text((await cri.execSync(id, ["sh", "-c", "id -u; id -g"], 5)).stdout)).toBe("0\n7\n");
    const more = { spec: { containers: [{ name: "c", resources: { limits: { cpu: "200m" } } }] } };
    await node.pods().patch("c", "strategic", more, { subresource: "resize" });
    await until("it has more", async () => (await cri.containerStatus(id)).resources?.cpuQuotaMicros === 20_000);
    await node.pods().delete("c", {});
    await node.untilForgotten("c");
    await until("nothing of it is left", async () => (await cri.listPodSandboxes()).length === 0);
    // Otherwise the kubelet could still be unmounting the Secret while the test's own cleanup does.
    await until("its folder is gone", () => readdirSync(join(node.root, "pods")).length === 0);
  });
});
