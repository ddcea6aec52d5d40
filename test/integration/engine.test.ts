import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Containerd, containerdLacks, hasNetworkPlugins, IMAGE, startContainerd } from "../kit/containerd.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster, NODE, NodeCluster, pod, WEB, WORLD } from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";

/** Its containers are our own. */
const FIRST_NODE = ["get", "nodes", "-o", "jsonpath={.items[?(@.metadata.name!='engine')].metadata.name}"];

const missing = missingForNodeCluster() ?? containerdLacks() ?? missingUnless(hasNetworkPlugins(), "containernetworking-plugins");

describe.skipIf(lacks(missing))("a machine with containerd", () => {
  let cluster: NodeCluster;
  let containerd: Containerd;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ up: ["--listen", NODE] });
    await cluster.join("engine", "10.79.0.5", {
      runtime: async (inside) => {
        containerd = await startContainerd(inside);
        return ["--runtime", `unix://${containerd.socket}`, "--cni-conf-dir", join(containerd.root, "cni")];
      },
    });
  });
  afterAll(async () => {
    await cluster?.stop();
    await containerd?.stop();
  });

  test("gets a network for its pods, if it has none", async () => {
    const spec = {
      nodeName: "engine",
      terminationGracePeriodSeconds: 0,
      containers: [{ name: "c", image: IMAGE, imagePullPolicy: "Never" }],
    };
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec });
    await cluster.kubectl("wait", "--for=condition=Ready", "pod/p", "--timeout=50s");
    const range = await cluster.kubectl("get", "node", "engine", "-o", "jsonpath={.spec.podCIDR}");
    const address = await cluster.kubectl("get", "pod", "p", "-o", "jsonpath={.status.podIP}");
    expect(address.split(".").slice(0, 3)).toEqual(range.split(".").slice(0, 3));
    expect(existsSync(join(containerd.root, "cni/10-trimast.conflist"))).toBe(true);
    expect(readFileSync(join(containerd.root, "cni/10-trimast.conflist"), "utf8")).toContain(range);
  });
  test("carries services and names for them, and the world", async () => {
    await cluster.apply(pod("web", WEB, { labels: { app: "web" }, spec: { nodeName: await cluster.kubectl(...FIRST_NODE) } }));
    await cluster.kubectl("expose", "pod", "web", "--port=80", "--target-port=8080");
    const ask = (to: string): Promise<string> => cluster.inPod("p", `/bin/busybox wget -qO- http://${to}`);
    await until("a pod reaches a service by its name", async () => (await ask("web")) === "web\n");
    expect(await ask(`${WORLD}/hostname`)).not.toBe("");
  });
  test("keeps them to network policies", async () => {
    const name = readFileSync("/etc/hostname", "utf8");
    const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "silent" } };
    await cluster.apply({ ...policy, spec: { podSelector: {}, policyTypes: ["Egress"], egress: [] } });
    const ask = (): Promise<string> => cluster.inPod("p", `/bin/busybox timeout 1 /bin/busybox wget -qO- http://${WORLD}/hostname`);
    await until("nothing goes out", async () => !(await ask()).includes(name));
    await cluster.kubectl("delete", "networkpolicy", "silent");
    await until("it does again", async () => (await ask()).includes(name));
  });
});
