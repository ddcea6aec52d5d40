// What pods of our own nodes reach, and what reaches them, as docs/nodes/networking.md says it.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type Node, RESOURCES } from "../../src/kube/api/index.ts";
import { GATEWAY_GROUP, GATEWAYS, httpGateway, httpRoute, installGatewayApi } from "../kit/gateway-api.ts";
import { longCases } from "../kit/long.ts";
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
  WORLD,
  webService,
} from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";

/** Asks the name server that is its argument. */
const ASK = `
  const resolver = new (require("node:dns").promises.Resolver)({ timeout: 500, tries: 1 });
  resolver.setServers([process.argv[1]]);
  resolver.resolve4("kubernetes.default.svc.cluster.local").then(([address]) => console.log(address));`;
const missing = missingForNodeCluster();
const user = missing === undefined ? ordinaryUser() : undefined;
const USERS = [
  { name: "root", user: 0, masters: 3, skip: missing },
  { name: "an ordinary user", user, masters: 1, skip: missing ?? (user === undefined ? NO_ORDINARY_USER : undefined) },
];
const get = (url: string): string => `wget -qO- http://${url}`;
const { endpointSlices, ingresses, networkPolicies, nodes: NODES, pods, services } = RESOURCES;

describe.each(USERS)("a node of $name", ({ user = 0, masters, skip }) => {
  if (lacks(skip)) return test.skip("needs what this machine lacks: the run ends with the reason");
  let cluster: NodeCluster;
  const specOf = async (service: string) => (await cluster.api.get(services, service)).spec;
  const nodePortOf = async (service: string) => (await specOf(service)).ports?.[0]?.nodePort;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ user, masters });
    const tools = { name: "tools", hostPath: { path: join(cluster.directory, "bin") } };
    const client = { ...IDLE, volumeMounts: [{ name: "tools", mountPath: "/tools" }] };
    await cluster.api.apply(
      pod("client", client, { spec: { volumes: [tools] } }),
      pod("host", IDLE, { spec: { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" } }),
      pod("web", { ...WEB, ports: [{ containerPort: 8080, hostPort: 8088 }] }, { labels: { app: "web" } }),
    );
    await cluster.api.untilPodsReady("client", "host", "web");
    await cluster.api.apply(webService("web", "web", { type: "NodePort" }));
    await until("the service has its endpoint", async () => (await cluster.inPod("client", get("web"))) === "web\n");
  });
  afterAll(async () => {
    await cluster?.stop();
  });

  test("gives pods the API with the defaults of client libraries, whichever master dies", async () => {
    await cluster.kubectl("create", "clusterrolebinding", "viewer", "--clusterrole=view", "--serviceaccount=default:default");
    const names = (): Promise<string> => cluster.inPod("client", "/tools/kubectl get pods -o name");
    expect(await names()).toBe("pod/client\npod/host\npod/web\n");
    if (masters === 1) return;
    await cluster.trimast("kill", "leader");
    await until("the next master answers", async () => (await names()) === "pod/client\npod/host\npod/web\n");
  });

  test("gives containers the runtime's seccomp profile, unless they say otherwise", async () => {
    const free = { securityContext: { seccompProfile: { type: "Unconfined" } }, ...IDLE };
    await cluster.api.apply(pod("free", free));
    await cluster.api.untilPodsReady("free");
    const modeIn = async (name: string): Promise<string | undefined> =>
      /^Seccomp:\s(\d)$/m.exec(await cluster.inPod(name, "cat /proc/self/status"))?.[1];
    expect([await modeIn("client"), await modeIn("free")]).toEqual(["2", "0"]);
    await cluster.api.delete(pods, "free");
  });

  test("connects pods to the world, which sees the machine", async () => {
    for (const name of ["client", "host"]) expect(await cluster.inPod(name, get(`${WORLD}/hostname`))).not.toMatch(/^wget|^$/);
  });

  test("connects pods to servers of the machine itself", async () => {
    const [program = "", ...args] = cluster.inside("busybox", "httpd", "-f", "-p", `${NODE}:8090`, "-h", "/etc");
    const server = spawn(program, args, { stdio: "ignore" });
    const answers = async (): Promise<boolean> => !/^wget|^$/.test(await cluster.inPod("client", get(`${NODE}:8090/hostname`)));
    await until("it answers", answers).finally(() => server.kill());
  });

  test("answers names of services and of the machine's servers", async () => {
    const names = ["web", "web.default", "web.default.svc.cluster.local"];
    // The machine's own network too, where the pod asks for it.
    for (const from of ["client", "host"])
      await until(`${from} finds the service`, async () => (await cluster.inPod(from, get(names[2] ?? ""))) === "web\n");
    for (const name of names) expect(await cluster.inPod("client", get(name)), name).toBe("web\n");
    expect(await cluster.inPod("client", get("nothing"))).toContain("bad address");
  });

  test("lets masters reach pods and services", async () => {
    for (const path of ["pods/web:8080", "services/web:80"])
      expect(await cluster.api.text(`/api/v1/namespaces/default/${path}/proxy/index.html`), path).toBe("web\n");
  });

  test("carries out an Ingress, whose status says where", async () => {
    const backend = { service: { name: "web", port: { number: 80 } } };
    const rules = [{ host: "web.example", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }];
    await cluster.api.apply({ apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: { name: "web" }, spec: { rules } });
    const address = async (): Promise<string> => {
      const { ip = "", ports } = (await cluster.api.get(ingresses, "web")).status?.loadBalancer?.ingress?.[0] ?? {};
      return ports?.[0] === undefined ? ip : `${ip}:${ports[0].port}`;
    };
    await until("it has an address", async () => (await address()) !== "");
    expect(await address()).toBe(user === 0 ? NODE : `${NODE}:8080`);
    const fetched = cluster.on("world", "busybox", "wget", "-qO-", "--header", "Host: web.example", `http://${await address()}`);
    expect(await fetched).toBe("web\n");
  });

  test("leads an Ingress to a server of the machine itself", async () => {
    // A rootless Ingress does not have the machine's port 80, so it must not hide a server there from pods.
    const [port, ingressPort] = user === 0 ? [8091, 80] : [80, 8080];
    const [program = "", ...args] = cluster.inside("busybox", "httpd", "-f", "-p", `${NODE}:${port}`, "-h", "/etc");
    const server = spawn(program, args, { stdio: "ignore" });
    onTestFinished(async () => {
      server.kill();
      await once(server, "exit");
    });
    const metadata = { name: "machine", labels: { "kubernetes.io/service-name": "machine" } };
    const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name: "machine", port: { number: 80 } } } }];
    await cluster.api.apply(
      webService("machine", "", { selector: undefined }),
      {
        ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", metadata, addressType: "IPv4" },
        ...{ ports: [{ name: "", port }], endpoints: [{ addresses: [NODE] }] },
      },
      { apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata, spec: { rules: [{ host: "machine.example", http: { paths } }] } },
    );
    const wget = ["busybox", "wget", "-qO-", "--header", "Host: machine.example", `http://${NODE}:${ingressPort}/passwd`];
    expect(await until("the Ingress answers", () => cluster.on("world", ...wget))).toContain("root:");
    expect(await cluster.inPod("client", get(`${NODE}:${port}/passwd`))).toContain("root:");
  });

  test("carries out Gateways once their definitions are there, and exposes none by itself", async () => {
    await installGatewayApi(cluster);
    const exposure = (value: string) => ({ "trimast.dev/exposure": value });
    await cluster.api.apply(httpGateway("a-private", 80, exposure("internal")), httpGateway("first", 80), httpGateway("second", 80));
    await cluster.api.apply(httpRoute("web", "a-private", "first", "second"));
    const address = async (name: string): Promise<string> =>
      JSON.parse(await cluster.api.text(`${GATEWAYS}/namespaces/default/gateways/${name}`)).status?.addresses?.[0]?.value ?? "";
    // Pods use the listener's port, also on a rootless node.
    for (const name of ["a-private", "first", "second"])
      await until(`pods reach ${name}`, async () => (await cluster.inPod("client", get(await address(name)))) === "web\n");
    expect(await address("first")).toBe(NODE);
    const url = user === 0 ? `http://${NODE}` : `http://${NODE}:8080`;
    const fromOutside = (): Promise<string> => cluster.on("world", "sh", "-c", `busybox wget -qO- ${url} 2>&1 || true`);
    expect(await fromOutside()).toBe("web\n");

    await cluster.kubectl("delete", "gateway", "first");
    await until("the others stay private", async () => (await fromOutside()).includes("404"));
    expect(await cluster.inPod("client", get(await address("second")))).toBe("web\n");
    await cluster.api.apply(httpGateway("second", 80, exposure("machine")));
    await until("a declaration moves it out", async () => (await address("second")) === NODE && (await fromOutside()) === "web\n");

    // Release 0.5.0 left no condition, only the Service of the Gateway's address. The class is set last, so that this is all the node finds.
    const old = httpGateway("old", 81) as { readonly spec: object };
    await cluster.api.apply({ ...old, spec: { ...old.spec, gatewayClassName: "none" } });
    const { uid } = JSON.parse(await cluster.api.text(`${GATEWAYS}/namespaces/default/gateways/old`)).metadata;
    await cluster.api.apply(webService(`gateway-${uid}`, "", { selector: undefined, ports: [{ name: "port-81", port: 81 }] }), old);
    await until("it has an address", async () => (await address("old")) !== "");
    expect(await address("old")).toBe((await specOf(`gateway-${uid}`)).clusterIP);

    await cluster.kubectl("delete", "crd", `httproutes.${GATEWAY_GROUP}`, `gateways.${GATEWAY_GROUP}`);
    // The Ingress has the port.
    await until("nothing is left of them", async () => (await fromOutside()).includes("404"));
  });

  test("carries services and ports of the machine, from everywhere", async () => {
    const [ip = "", port] = [(await specOf("web")).clusterIP, await nodePortOf("web")] as const;
    await until("the service has its endpoint", async () => (await cluster.inPod("client", get(ip))) === "web\n");
    // A pod reaches itself too.
    for (const from of ["client", "host", "web"])
      for (const to of [ip, `${NODE}:${port}`, `${NODE}:8088`])
        expect(await cluster.inPod(from, get(to)), `${from} to ${to}`).toBe("web\n");
    expect(await cluster.inPod("client", get(`${ip}:81`))).toContain("Connection refused");
    for (const to of [port, "8088"]) expect(await cluster.on("world", "busybox", "wget", "-qO-", `http://${NODE}:${to}`)).toBe("web\n");
    expect(await cluster.on("node", "busybox", "wget", "-qO-", `http://localhost:${port}`)).toBe("web\n");
    const address = (await cluster.trimast("open", "svc/web")).trim();
    expect(await cluster.on("node", "busybox", "wget", "-qO-", address)).toBe("web\n");
  });

  test("asks a service's own address only where the machine's packet filter carries it", async () => {
    await cluster.api.apply(webService("inner", "web"));
    const ip = (await specOf("inner")).clusterIP;
    const nft = (...args: readonly string[]): Promise<string> => cluster.on("node", "nft", ...args);
    await cluster.on("node", "ip", "route", "replace", "default", "via", WORLD);
    await nft("add", "table", "ip", "leaving");
    await nft("add", "chain", "ip", "leaving", "out", "{ type filter hook output priority 0; }");
    await nft("add", "rule", "ip", "leaving", "out", `ip daddr ${ip} counter`);
    const opened = await cluster.trimast("open", "svc/inner").catch(String);
    expect(opened).toContain(user === 0 ? `http://${ip}:80\n` : "TE0504");
    expect(await nft("list", "table", "ip", "leaving")).toContain("packets 0");
    await nft("delete", "table", "ip", "leaving");
    await cluster.on("node", "ip", "route", "delete", "default");
    await cluster.api.delete(services, "inner");
  });

  test("passes datagrams on, at node ports and balancers' addresses", async () => {
    const [slice] = await cluster.api.list(endpointSlices, { labelSelector: "kubernetes.io/service-name=kube-dns" }, "kube-system");
    const { endpoints, ports } = slice ?? {};
    const metadata = { name: "names", labels: { "kubernetes.io/service-name": "names" } };
    const port = ports?.find(({ protocol }) => protocol === "UDP")?.port;
    await cluster.api.apply(
      { apiVersion: "v1", kind: "Service", metadata, spec: { type: "LoadBalancer", ports: [{ port: 5353, protocol: "UDP" }] } },
      {
        ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", metadata, addressType: "IPv4", endpoints },
        ports: [{ name: "", port, protocol: "UDP" }],
      },
    );
    const nodePort = await nodePortOf("names");
    const ask = (from: "node" | "world", server: string): Promise<string> =>
      cluster.on(from, process.execPath, "-e", ASK, server).catch(String);
    for (const [from, server] of [
      ["world", `${NODE}:5353`],
      ["world", `${NODE}:${nodePort}`],
      ["node", `127.0.0.1:${nodePort}`],
      ["node", `[::1]:${nodePort}`],
    ] as const)
      await until(`${from} reaches ${server}`, async () => (await ask(from, server)) === "10.96.0.1\n");
    await cluster.api.delete(services, "names");
  });

  test("gives balancers the machine's address while they are there", async () => {
    const balancer = (name: string): object => ({
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 90, targetPort: 8080 }] },
    });
    await cluster.api.apply(balancer("public"));
    const address = async (name: string): Promise<string> =>
      (await cluster.api.get(services, name)).status?.loadBalancer?.ingress?.[0]?.ip ?? "";
    await until("it has an address", async () => (await address("public")) === NODE);
    const url = `http://${NODE}:${user === 0 ? 90 : 8090}`;
    await until("it is printed", async () => (await cluster.trimast("open", "svc/public").catch(() => "")) === `${url}\n`);
    for (const from of ["node", "world"] as const) expect(await cluster.on(from, "busybox", "wget", "-qO-", url), from).toBe("web\n");
    expect(await cluster.inPod("client", get(`${NODE}:90`))).toBe("web\n");
    const onlyFrom = (range: string): Promise<void> =>
      cluster.api.patch(services, "public", { spec: { loadBalancerSourceRanges: [range] } });
    const ask = (): Promise<string> => cluster.on("world", "sh", "-c", `timeout 1 busybox wget -qO- ${url} || true`);
    await onlyFrom("192.0.2.0/24");
    await until("others are kept out", async () => (await ask()) === "");
    await onlyFrom(`${WORLD}/32`);
    await until("those in the range get in", async () => (await ask()) === "web\n");
    // The port is taken until the first one goes.
    await cluster.api.apply(balancer("second"));
    const why = `something else uses ${user === 0 ? "it" : 8090}`;
    await until("it is said why", async () => (await cluster.kubectl("describe", "service", "second")).includes(why));
    expect(await address("second")).toBe("");
    await cluster.api.delete(services, "public");
    await until("the second one has it", async () => (await address("second")) === NODE);
    await cluster.api.patch(services, "second", { spec: { type: "ClusterIP" } });
    await until("the address is taken back", async () => (await address("second")) === "");
    // The API clears the address with the patch; the node closes the port when it sees that.
    const outcome = (): Promise<string> => cluster.on("world", "busybox", "wget", "-qO-", url).catch(String);
    await until("the port is closed", async () => (await outcome()).includes("refused"));
  });

  test("tells balancers its own health, and whether it has endpoints of a service", async () => {
    const ask = (at: string): Promise<string> => cluster.on("world", "busybox", "wget", "-qO-", `http://${NODE}:${at}`).catch(() => "");
    expect(JSON.parse(await ask("10256/healthz"))).toMatchObject({ healthy: true, nodeEligible: true });
    const spec = { type: "LoadBalancer", loadBalancerClass: "example.com/none", externalTrafficPolicy: "Local", selector: { app: "web" } };
    const ports = [{ port: 80, targetPort: 8080 }];
    await cluster.api.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "near" }, spec: { ...spec, ports } });
    const port = `${(await specOf("near")).healthCheckNodePort}`;
    await until("it has an endpoint", async () => (await ask(port)).includes('"localEndpoints": 1'));
    await cluster.api.delete(services, "near");
  });

  test("leaves a balancer to the controller that writes another address", async () => {
    const spec = { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 91, targetPort: 8080 }] };
    await cluster.api.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "taken" }, spec });
    const status = async () => (await cluster.api.get(services, "taken")).status ?? {};
    await until("it has the machine's address", async () => (await status()).loadBalancer?.ingress?.[0]?.ip === NODE);
    const elsewhere = { ingress: [{ ip: "192.0.2.80" }] };
    await cluster.api.patch(services, "taken/status", { status: { loadBalancer: elsewhere } });
    await until("the machine lets go of it", async () => (await status()).conditions === undefined);
    expect((await status()).loadBalancer).toMatchObject(elsewhere);
    await cluster.api.delete(services, "taken");
  });

  test("gives its nodes what a cloud would, and leaves those of a cloud alone", async () => {
    const nodes = (): Promise<readonly Node[]> => cluster.api.list(NODES);
    const find = async (name: string) => (await nodes()).find(({ metadata }) => metadata.name === name);
    const own = (await nodes())[0]?.metadata.name ?? "";
    await until("it has an id", async () => (await find(own))?.spec?.providerID === `trimast://${own}`);
    expect((await find(own))?.metadata.labels).toMatchObject({ "topology.kubernetes.io/zone": "local" });
    // This machine before it got another name, and a machine of a cloud.
    mkdirSync(join(cluster.directory, "data/node/former/runtime"), { recursive: true });
    const taints = [{ key: "node.cloudprovider.kubernetes.io/uninitialized", effect: "NoSchedule" }];
    const status = { nodeInfo: { ...(await find(own))?.status?.nodeInfo } };
    const silent = (name: string, spec: object) => ({ apiVersion: "v1", kind: "Node", metadata: { name }, spec, status });
    await cluster.api.apply(silent("cloudy", { taints }), silent("former", {}));
    await until("the former one is deleted", async () => (await find("former")) === undefined);
    const cloudy = await find("cloudy");
    expect(cloudy?.spec?.taints).toContainEqual(taints[0]);
    expect(cloudy?.spec?.providerID).toBeUndefined();
    await cluster.api.delete(NODES, "cloudy");
  });

  test("enforces network policies while there are some", async () => {
    const reach = async (from: string, to: string): Promise<boolean> =>
      (await cluster.inPod(from, `timeout 1 wget -qO /dev/null http://${to} && echo yes`)).endsWith("yes\n");
    const policy = (name: string, spec: object): object => ({
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name },
      spec,
    });
    const friends = { from: [{ podSelector: { matchLabels: { role: "friend" } } }], ports: [{ port: 8080 }] };
    const names = { egress: [{ to: [{ podSelector: { matchLabels: { app: "web" } } }] }], policyTypes: ["Egress"] };
    await cluster.api.apply(policy("web", { podSelector: { matchLabels: { app: "web" } }, ingress: [friends] }));
    await until("strangers are shut out", async () => !(await reach("client", "web")));
    if (user === 0) {
      const tables = async () => (await cluster.on("node", "nft", "list", "tables")).split("\n").sort().join();
      const forwarding = () => cluster.on("node", "iptables", "--wait", "-S", "FORWARD").catch(() => "");
      const before = { tables: await tables(), forwarding: await forwarding() };
      await cluster.on("node", "nft", "flush", "ruleset");
      // That has removed the tables of iptables too, which are not the node's to restore.
      await cluster.dropForwarded();
      await until("the tables of services, policies and host ports are back", async () => (await tables()) === before.tables);
      await until("pods are let through again", async () => (await forwarding()) === before.forwarding);
      expect(await reach("client", `${WORLD}/hostname`)).toBe(true);
      expect(await reach("client", "web")).toBe(false);
    }
    // The node itself, and the pod by its own service.
    for (const from of ["host", "web"]) expect(await reach(from, "web.default.svc.cluster.local"), from).toBe(true);
    await cluster.api.patch(pods, "client", { metadata: { labels: { role: "friend" } } });
    await until("friends get in", () => reach("client", "web"));
    expect(await reach("client", `${WORLD}/hostname`)).toBe(true);
    await cluster.api.apply(policy("client", { podSelector: { matchLabels: { role: "friend" } }, ...names }));
    await until("the world is out of reach", async () => !(await reach("client", `${WORLD}/hostname`)));
    expect(await reach("client", "web")).toBe(true);
    await cluster.api.deleteAll(networkPolicies);
    await until("all is open again", () => reach("client", `${WORLD}/hostname`));
  });
});

const SECONDS = [
  ...longCases([{ where: "in one network", second: "10.79.0.3", isBehindRouter: false }]),
  { where: "with a router between them", second: "10.80.0.3", isBehindRouter: true },
];
describe.skipIf(lacks(missing)).each(SECONDS)("two machines $where", ({ second, isBehindRouter }) => {
  let cluster: NodeCluster;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ up: ["--listen", NODE] });
    await cluster.join("second", second, { isBehindRouter });
    const nodes = await cluster.api.names(NODES);
    await cluster.api.apply(...nodes.map((nodeName, i) => pod(`web-${i}`, WEB, { labels: { app: `web-${i}` }, spec: { nodeName } })));
    await cluster.api.untilPodsReady("web-0", "web-1");
    await cluster.api.apply(webService("web-0", "web-0"), webService("web-1", "web-1"));
  });
  afterAll(() => cluster?.stop());

  test("reach each other's pods, by address, service and name, and the API", async () => {
    for (const i of [0, 1]) {
      const address = (await cluster.api.get(pods, `web-${i}`)).status.podIP;
      const from = `web-${1 - i}`;
      expect(await cluster.inPod(from, get(`${address}:8080`))).toBe(`web-${i}\n`);
      await until("names are known", async () => (await cluster.inPod(from, get(`web-${i}`))) === `web-${i}\n`);
      // No certificate is presented to busybox, but a server that ends the handshake is there.
      expect(await cluster.inPod(from, "wget -qO- https://kubernetes.default/healthz")).toMatch(/TLS/);
    }
    // The second machine has no more rights than its token gave it.
    const spec = { podSelector: { matchLabels: { app: "web-1" } }, policyTypes: ["Ingress"] };
    await cluster.api.apply({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "shut" }, spec });
    const isOpen = async (): Promise<boolean> => (await cluster.inPod("web-0", "timeout 1 wget -qO- http://web-1")) === "web-1\n";
    await until("policies hold there too", async () => !(await isOpen()));
    await cluster.api.delete(networkPolicies, "shut");
    await until("it is open again", isOpen);
  });

  test("admit the other's Ingress by its node's address, as policies for release 0.5.0 do", async () => {
    const name = `web-${(await cluster.api.names(NODES)).indexOf("second")}`;
    const header = { apiVersion: "networking.k8s.io/v1", metadata: { name: "entry" } };
    await cluster.api.apply({ ...header, kind: "Ingress", spec: { defaultBackend: { service: { name, port: { number: 80 } } } } });
    onTestFinished(() => cluster.api.deleteAll(ingresses));
    onTestFinished(() => cluster.api.deleteAll(networkPolicies));
    const admit = (address: string) =>
      cluster.api.apply({
        ...header,
        kind: "NetworkPolicy",
        spec: { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: `${address}/32` } }] }] },
      });
    const isServed = async (): Promise<boolean> =>
      (await cluster.on("world", "timeout", "2", "busybox", "wget", "-qO-", `http://${NODE}`).catch(() => "")) === `${name}\n`;
    await until("the Ingress serves", isServed);
    await admit(WORLD);
    await until("the policy shuts it out", async () => !(await isServed()));
    await admit(NODE);
    await until("the policy admits it", isServed);
  });

  test("restore routes that were removed, and their tunnel", async () => {
    const routes = () => cluster.on("node", "ip", "route", "show", "root", "10.244.0.0/16");
    const before = await routes();
    const [, range = "", device = ""] = /^(\S+) via \S+ dev (\S+)/m.exec(before) ?? [];
    await cluster.on("node", "ip", ...(isBehindRouter ? ["link", "delete", device] : ["route", "delete", range]));
    await until("it is back", async () => (await routes()) === before);
  });

  test("carry packets of every size, whoever sends them", async () => {
    const addresses = (await cluster.api.list(pods)).map(({ status }) => status.podIP);
    await cluster.inPod("web-1", "cd /tmp && yes | head -c 3000000 > large");
    expect(await cluster.inPod("web-0", `${get(`${addresses[1]}:8080/large`)} | wc -c`)).toBe("3000000\n");
    // The other node's own server of names.
    const [slice] = await cluster.api.list(endpointSlices, {}, "kube-system");
    const server = `${slice?.endpoints?.[0]?.addresses[0]}:${slice?.ports?.find(({ name }) => name === "dns")?.port}`;
    const ask = `const dns = new (require("dns").Resolver)(); dns.setServers([process.argv[1]]);
      dns.resolve4("web-1.default.svc.cluster.local", (error, found) => console.log(error ?? found.length))`;
    expect(await cluster.on("second", process.execPath, "-e", ask, server)).toBe("1\n");
    for (const [i, address] of addresses.entries())
      for (const from of ["node", "second"])
        expect(await cluster.on(from, "busybox", "wget", "-qO-", `http://${address}:8080`)).toBe(`web-${i}\n`);
    // A machine passes on what arrives for a pod of the other one.
    await cluster.api.apply(webService("open", "web-1", { type: "NodePort" }));
    const port = (await cluster.api.get(services, "open")).spec.ports?.[0]?.nodePort;
    const outside = (): Promise<string> => cluster.on("world", "busybox", "wget", "-qO-", `http://${NODE}:${port}`).catch(() => "");
    await until("the port is open", async () => (await outside()) === "web-1\n");
    const tunnel = await cluster.on("second", "sh", "-c", "ip -o link show type vxlan");
    if (isBehindRouter) expect(tunnel).toContain("mtu 1450");
    else expect(tunnel).toBe("");
  });

  test("serve with certificates of the cluster, which the API verifies", async () => {
    const nodes = await cluster.api.names(NODES);
    const markOf = async (name: string) => (await cluster.api.get(NODES, name)).metadata.annotations?.["trimast.dev/serving-certificate"];
    for (const name of nodes) {
      await until(`${name} has its certificate`, async () => (await markOf(name)) === "cluster");
      expect(await cluster.api.text(`/api/v1/nodes/${name}/proxy/healthz`)).toBe("ok");
    }
    const program = `require("tls").connect({ host: "${second}", port: 10250, rejectUnauthorized: false }, function () {
      const { issuer, subjectAltName } = this.getPeerX509Certificate(); console.log(issuer, subjectAltName); this.destroy(); })`;
    expect(await cluster.on("node", process.execPath, "-e", program)).toBe(`CN=kubernetes DNS:second, IP Address:${second}\n`);
  });
});
