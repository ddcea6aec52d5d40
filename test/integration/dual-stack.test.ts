// Pods and services with addresses of both families, on nodes that have both.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { lacks } from "../kit/needs.ts";
import {
  IDLE,
  missingForNodeCluster,
  NO_ORDINARY_USER,
  NODE,
  NodeCluster,
  ordinaryUser,
  pod,
  WEB,
  webService,
} from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";

const missing = missingForNodeCluster();
const user = missing === undefined ? ordinaryUser() : undefined;
const USERS = [
  { name: "root", user: 0, skip: missing },
  { name: "an ordinary user", user, skip: missing ?? (user === undefined ? NO_ORDINARY_USER : undefined) },
];
const get = (url: string): string => `wget -qO- http://${url}`;
const { networkPolicies, nodes: NODES, pods, services } = RESOURCES;
const BOTH = { ipFamilyPolicy: "RequireDualStack" } as const;

describe.each(USERS)("a node of $name with both families", ({ user = 0, skip }) => {
  if (lacks(skip)) return test.skip("needs what this machine lacks: the run ends with the reason");
  let cluster: NodeCluster;
  const addressesOf = async (name: string): Promise<readonly string[]> => {
    const { status } = await cluster.api.get(pods, name);
    return (status.podIPs ?? []).map(({ ip }) => ip);
  };
  beforeAll(async () => {
    cluster = await NodeCluster.start({ user, up: ["--dual-stack"] });
    await cluster.api.apply(
      pod("client", IDLE),
      pod("web", { ...WEB, ports: [{ containerPort: 8080, hostPort: 8088 }] }, { labels: { app: "web" } }),
      webService("web", "web", { type: "NodePort", ...BOTH }),
    );
    await cluster.api.untilPodsReady("client", "web");
  });
  afterAll(() => cluster?.stop());

  test("gives pods an address of each, by which they reach each other", async () => {
    const [first = "", second = ""] = await addressesOf("web");
    expect([first, second]).toEqual([expect.stringMatching(/^10\.244\.0\./), expect.stringMatching(/^fd00:10:244::/)]);
    for (const from of ["client", "web"])
      for (const to of [`${first}:8080`, `[${second}]:8080`]) expect(await cluster.inPod(from, get(to)), `${from} to ${to}`).toBe("web\n");
  });

  test("carries services over both, at the cluster's addresses and the machine's", async () => {
    const service = await cluster.api.get(services, "web");
    const [first = "", second = ""] = service.spec.clusterIPs ?? [];
    const port = service.spec.ports?.[0]?.nodePort;
    for (const to of [first, `[${second}]`, `10.244.0.1:${port}`, `[fd00:10:244::1]:${port}`])
      for (const from of ["client", "web"])
        await until(`${from} reaches ${to}`, async () => (await cluster.inPod(from, get(to))) === "web\n");
    expect(await cluster.inPod("client", get(`[${second}]:81`))).toContain("Connection refused");
    const resolved = await cluster.inPod("client", "nslookup -type=aaaa web.default.svc.cluster.local");
    expect(resolved).toContain(`Address: ${second}\n`);
    if (user === 0) expect(await cluster.on("node", "busybox", "wget", "-qO-", `http://[${second}]`)).toBe("web\n");
  });

  if (user === 0)
    test("connects pods and the world by the machine's addresses of both", async () => {
      const [own, world] = ["fd79::1", "fd79::2"];
      await cluster.on("node", "ip", "address", "add", `${own}/64`, "dev", "eth0", "nodad");
      await cluster.on("world", "ip", "address", "add", `${world}/64`, "dev", "eth0", "nodad");
      // The world has no way back to a pod's own address.
      await until("pods reach the world", async () => !/^wget|^$/.test(await cluster.inPod("client", get(`[${world}]/hostname`))));
      const port = (await cluster.api.get(services, "web")).spec.ports?.[0]?.nodePort;
      for (const address of [NODE, `[${own}]`])
        for (const to of [port, "8088"])
          expect(await cluster.on("world", "busybox", "wget", "-qO-", `http://${address}:${to}`), address).toBe("web\n");
      const addresses = async () => (await cluster.api.list(NODES))[0]?.status?.addresses?.map(({ address }) => address).join(" ");
      await until("the node tells both", async () => (await addresses())?.startsWith(`${NODE} ${own} `));
      const ports = [{ port: 90, targetPort: 8080 }];
      await cluster.api.apply(webService("public", "web", { type: "LoadBalancer", ports, ...BOTH }));
      const ingress = async () => (await cluster.api.get(services, "public")).status?.loadBalancer?.ingress?.map(({ ip }) => ip);
      await until("a balancer has both", async () => (await ingress())?.join(" ") === `${NODE} ${own}`);
      for (const address of [NODE, `[${own}]`])
        await until(`${address} answers`, () =>
          cluster.on("world", "busybox", "wget", "-qO-", `http://${address}:90`).then(
            (text) => text === "web\n",
            () => false,
          ),
        );
      await cluster.api.apply(pod("host", IDLE, { spec: { hostNetwork: true } }));
      await until("pods in its network have both", async () => (await addressesOf("host")).join(" ") === `${NODE} ${own}`);
    });

  test("enforces policies for both", async () => {
    const [first = "", second = ""] = await addressesOf("web");
    const reach = async (address: string): Promise<boolean> =>
      (await cluster.inPod("client", `timeout 1 wget -qO /dev/null http://${address}:8080 && echo yes`)).endsWith("yes\n");
    const policy = (from: object): object => ({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: "web" },
      spec: { podSelector: { matchLabels: { app: "web" } }, ingress: [{ from: [from] }] },
    });
    await cluster.api.apply(policy({ podSelector: { matchLabels: { role: "friend" } } }));
    for (const address of [first, `[${second}]`]) await until("strangers are shut out", async () => !(await reach(address)));
    await cluster.api.patch(pods, "client", { metadata: { labels: { role: "friend" } } });
    for (const address of [first, `[${second}]`]) await until("friends get in", () => reach(address));
    await cluster.api.apply(policy({ ipBlock: { cidr: "fd00::/16" } }));
    await until("a block lets one family in", async () => (await reach(`[${second}]`)) && !(await reach(first)));
    await cluster.api.deleteAll(networkPolicies);
  });
});

describe.skipIf(lacks(missing))("two machines with both families", () => {
  let cluster: NodeCluster;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ up: ["--listen", NODE, "--dual-stack"] });
    await cluster.join("second", "10.79.0.3");
  });
  afterAll(() => cluster?.stop());

  test("reach each other's pods and services over both, without addresses of IPv6 of their own", async () => {
    const nodes = await cluster.api.names(NODES);
    await cluster.api.apply(...nodes.map((nodeName, i) => pod(`web-${i}`, WEB, { labels: { app: `web-${i}` }, spec: { nodeName } })));
    await cluster.api.untilPodsReady("web-0", "web-1");
    for (const i of [0, 1]) {
      const { status } = await cluster.api.get(pods, `web-${i}`);
      await cluster.api.apply(webService(`web-${i}`, `web-${i}`, BOTH));
      const service = await cluster.api.get(services, `web-${i}`);
      const [first, second] = service.spec.clusterIPs ?? [];
      for (const place of [`[${status.podIPs?.[1]?.ip}]:8080`, first ?? "", `[${second}]`])
        await until(`${place} answers`, async () => (await cluster.inPod(`web-${1 - i}`, get(place))) === `web-${i}\n`);
    }
  });
});
