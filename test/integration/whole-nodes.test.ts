// Runs one master and two nodes with real pods on two machines (network namespaces). The node `m1` uses the administrator's kubeconfig,
// and `m2` joins with a token.
import { type ChildProcess, execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { selfSigned } from "../../src/lib/pki/index.ts";
import { MachineApi } from "../kit/machine-api.ts";
import { Lan } from "../kit/machines.ts";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster, pod, WEB } from "../kit/node-cluster.ts";
import { hasEnded, launchCommand } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { testImage } from "../node/containers/machine.ts";

const PROJECT = resolve(import.meta.dirname, "../..");
const PROGRAM = join(PROJECT, "dist/trimast.js");
const ADDRESSES = { m1: "10.78.0.1", m2: "10.78.0.2" } as const;
type Name = keyof typeof ADDRESSES;
const NAMES = ["m1", "m2"] as const;
const { m1: A, m2: B } = ADDRESSES;
const CONFIG = `apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  tls: { cluster: true }
  masters: [{ name: m1, client: "${A}:2379", peer: "${A}:2380", apiserver: "${A}:6443" }]
`;

describe.skipIf(lacks(missingForNodeCluster()))("nodes on two machines", () => {
  let directory = "";
  let lan: Lan;
  let api: MachineApi;
  const nodes = new Map<Name, ChildProcess>();
  const cwd = () => ({ cwd: directory });
  const rootOf = (name: Name): string => join(directory, name, "node");
  const kubectl = (...args: readonly string[]) => lan.run("m1", ["kubectl", "--kubeconfig", "certs/kubeconfig", ...args], cwd());
  const apply = (...objects: readonly object[]): Promise<void> => api.apply(...objects);
  const addressesOf = async (object: string): Promise<string> => {
    const [kind, name = ""] = object.split("/");
    const { status } = kind === "service" ? await api.get(RESOURCES.services, name) : await api.get(RESOURCES.ingresses, name);
    return (status?.loadBalancer?.ingress ?? []).map(({ ip }) => ip).join(" ");
  };
  const hasAddresses = (object: string, ...addresses: readonly string[]) =>
    until(`${object} has ${addresses.join()}`, async () => (await addressesOf(object)) === addresses.join(" "));
  const fetchPage = (url: string) => lan.run("desk", ["timeout", "2", "busybox", "wget", "-qO-", url], cwd());
  const balancer = (name: string, port: number): object => ({
    ...{ apiVersion: "v1", kind: "Service", metadata: { name } },
    spec: { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port, targetPort: 8080 }] },
  });
  const showLogs = () => onTestFailed(() => console.error(["master", ...NAMES].map((what) => lan.log(what)).join("\n---\n")));

  /** Starts a node through nsenter, because `ip netns exec` hides the cgroups. Pod logs stay in the node's directory. */
  function startNode(name: Name, access: readonly string[]): void {
    const place = ["--name", name, "--address", ADDRESSES[name], "--root-dir", rootOf(name), "--pod-logs-dir", "off"];
    const command = lan.inside(name, [process.execPath, PROGRAM, "node", ...access, ...place]);
    nodes.set(
      name,
      launchCommand(command, { ...cwd(), stdio: ["ignore", "ignore", "ignore", "ipc"], logFile: join(directory, `${name}.log`) }),
    );
  }
  /** Closes the node's IPC channel, as the exit of its parent would, and returns the node's exit code. */
  async function disconnect(name: Name): Promise<number | null | undefined> {
    const child = nodes.get(name);
    if (child?.connected) child.disconnect();
    await until(`${name} has ended`, () => hasEnded(child));
    return child?.exitCode;
  }
  function clear(name: Name): void {
    const script = [join(PROJECT, "test/kit/clear-nodes.ts"), rootOf(name)];
    const [program = "", ...args] = lan.inside(name, [process.execPath, ...script]);
    execFileSync(program, args, { cwd: PROJECT, stdio: "pipe" });
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "trimast-whole-"));
    lan = new Lan(directory);
    for (const name of NAMES) lan.add(name, ADDRESSES[name]);
    lan.add("desk", "10.78.0.50");
    api = new MachineApi((command) => lan.inside("m1", command), join(directory, "certs/kubeconfig"));
    writeFileSync(join(directory, "c.yaml"), CONFIG);
    writeFileSync(join(directory, "image.tar"), testImage());
    await lan.trimast("desk", ["certs", "--config", "c.yaml", "--out", "certs"], cwd());
    cpSync(join(directory, "certs/m1"), join(directory, "master"), { recursive: true });
    // Start the node before its master, to check that it waits for the API server.
    startNode("m1", ["--kubeconfig", "master/kubeconfig", "--runtime", "containers", "--images", "image.tar"]);
    await until("m1 has opened its runtime", () => existsSync(join(rootOf("m1"), "m1/runtime/images")));
    lan.start("master", "m1", ["master", "--config", "c.yaml", "--name", "m1", "--data-dir", "master"], cwd());
    await until("m1 has joined", () => lan.log("m1").includes("m1 joined"));
    const [, , ...access] = (await lan.trimast("m1", ["node", "token", "--command", "--data-dir", "master"], cwd())).trim().split(" ");
    startNode("m2", access);
    await until("m2 has joined", () => lan.log("m2").includes("m2 joined"));
    await lan.trimast("m2", ["image", "import", "image.tar", "--data-dir", "m2"], cwd());
    await apply(pod("web", WEB, { labels: { app: "web" }, spec: { nodeName: "m2" } }), balancer("web", 90));
  });
  afterAll(async () => {
    await Promise.all(NAMES.map(disconnect));
    for (const name of NAMES) if (existsSync(rootOf(name))) clear(name);
    await api.close();
    await lan.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test("a claim gets a volume on the node of its pod, which grows, and goes with the claim", async () => {
    showLogs();
    const objects = NAMES.flatMap((name) => {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
      const writer = { command: ["sh", "-c", `echo ${name} > /data/file`], volumeMounts: [{ name: "data", mountPath: "/data" }] };
      const volumes = [{ name: "data", persistentVolumeClaim: { claimName: name } }];
      const place = { nodeSelector: { "kubernetes.io/hostname": name }, volumes, restartPolicy: "Never" };
      return [{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec }, pod(name, writer, { spec: place })];
    });
    await apply(...objects);
    const claimOf = (name: Name) => api.get(RESOURCES.persistentVolumeClaims, name);
    const folderOf = async (name: Name) => join(rootOf(name), name, "claims", (await claimOf(name)).spec?.volumeName ?? "");
    for (const name of NAMES)
      await until(`${name} has written`, async () => readFileSync(join(await folderOf(name), "file"), "utf8") === `${name}\n`);
    await api.patch(RESOURCES.persistentVolumeClaims, "m2", { spec: { resources: { requests: { storage: "2Mi" } } } });
    await until("it has grown", async () => (await claimOf("m2")).status?.capacity?.["storage"] === "2Mi");
    const folder = await folderOf("m2");
    await kubectl("delete", "pod/m2", "pvc/m2");
    await until("the folder is gone", () => !existsSync(folder));
  });

  test("a load balancer has the address of each node whose port is free, unless a label switches that off", async () => {
    showLogs();
    await hasAddresses("service/web", A, B);
    for (const address of [A, B]) await until(`${address} answers`, async () => (await fetchPage(`http://${address}:90`)) === "web\n");
    await apply(balancer("store", 2379));
    await hasAddresses("service/store", B);
    await until("the reason is recorded", async () =>
      (await kubectl("describe", "service", "store")).includes("a port of this cluster's masters"),
    );
    await kubectl("label", "node", "m2", "trimast.dev/load-balancer=false");
    await hasAddresses("service/web", A);
    await kubectl("label", "node", "m2", "trimast.dev/load-balancer-");
    await hasAddresses("service/web", A, B);
  });

  test("both serve an Ingress with its certificate, and the token's node may read no other secret", async () => {
    showLogs();
    const { certPem, keyPem } = selfSigned({ commonName: "web.example", dnsNames: ["web.example"], ips: [], usages: ["server"] });
    const secret = (name: string, type: string) => ({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name },
      type,
      stringData: { "tls.crt": certPem, "tls.key": keyPem },
    });
    const tls = [
      { hosts: ["web.example"], secretName: "named" },
      { hosts: ["other.example"], secretName: "opaque" },
    ];
    const spec = { defaultBackend: { service: { name: "web", port: { number: 90 } } }, tls };
    const secrets = [secret("named", "kubernetes.io/tls"), secret("unnamed", "kubernetes.io/tls"), secret("opaque", "Opaque")];
    await apply(...secrets, { apiVersion: "networking.k8s.io/v1", kind: "Ingress", metadata: { name: "web" }, spec });
    await hasAddresses("ingress/web", A, B);
    const get = `require("https").get({ host: process.argv[1], servername: "web.example", ca: process.argv[2].trim() }, (r) => r.pipe(process.stdout))`;
    for (const address of [A, B])
      await until(
        `${address} answers`,
        async () => (await lan.run("desk", [process.execPath, "-e", get, address, ` ${certPem}`], cwd())) === "web\n",
      );
    const asNode = (...args: readonly string[]) => kubectl("--as=system:node:m2", "--as-group=system:nodes", ...args);
    const list = (selector: string) => asNode("get", "secrets", "-o", "name", `--field-selector=${selector}`);
    expect(await list("metadata.name=named,type=kubernetes.io/tls")).toBe("secret/named\n");
    expect(await list("metadata.name=opaque,type=kubernetes.io/tls")).toBe("");
    for (const selector of ["metadata.name=unnamed,type=kubernetes.io/tls", "metadata.name=opaque", "type=kubernetes.io/tls"])
      await expect(list(selector), selector).rejects.toThrow(/forbidden/);
    expect(await asNode("auth", "can-i", "--list")).not.toMatch(
      /^(apiservices|persistentvolumes|services\/status).*(create|patch|update)\b.*\]$/m,
    );
  });

  test("kubectl top shows both unless another server is installed, and doctor takes the route to the other node's pods for its own", async () => {
    showLogs();
    await until("both nodes are measured", async () => (await kubectl("top", "nodes", "--no-headers")).trim().split("\n").length === 2);
    await until("the pod is measured", async () => (await kubectl("top", "pods")).includes("web"));
    // An APIService for the metrics group overrides the built-in one, even if its backend is unavailable.
    const service = { namespace: "kube-system", name: "metrics-server" };
    const spec = { group: "metrics.k8s.io", version: "v1beta1", service, groupPriorityMinimum: 100, versionPriority: 100 };
    await apply({ apiVersion: "apiregistration.k8s.io/v1", kind: "APIService", metadata: { name: "v1beta1.metrics.k8s.io" }, spec });
    const usage = () => kubectl("get", "--raw", "/apis/metrics.k8s.io/v1beta1/nodes").catch(String);
    await until("the masters stand back", async () => (await usage()).includes("ServiceUnavailable"));
    await kubectl("delete", "apiservice", "v1beta1.metrics.k8s.io");
    await until("they serve it again", async () => (await usage()).includes("NodeMetricsList"));
    expect(await lan.run("m2", ["ip", "route"], cwd())).toContain(`via ${A}`);
    const said = await lan.trimast("m2", ["doctor", "--data-dir", "m2"], cwd()).catch(({ message }: Error) => message);
    expect(said).toContain("conmon");
    expect(said).not.toContain("out of reach");
  });

  test("a node ends with its parent's channel and leaves its pods; a dead node's address leaves, and kubectl top goes on", async () => {
    showLogs();
    await apply(pod("stays", WEB, { spec: { nodeName: "m1" } }));
    await api.untilPodsReady("stays");
    const address = (await api.get(RESOURCES.pods, "stays")).status.podIP;
    expect(await disconnect("m1")).toBe(0);
    expect(await lan.run("m1", ["busybox", "wget", "-qO-", `http://${address}:8080`], cwd())).toBe("stays\n");
    // The node controller would write this after 50 s.
    await kubectl("patch", "node", "m1", "--subresource=status", "-p", '{"status":{"conditions":[{"type":"Ready","status":"Unknown"}]}}');
    await hasAddresses("service/web", B);
    if ((await api.names(RESOURCES.ingresses)).length > 0) await hasAddresses("ingress/web", B);
    await until("m2 is measured", async () => (await kubectl("top", "nodes", "m2")).includes("m2 "));

    expect(() => clear("m2")).toThrow(/still runs/);
    clear("m1");
    const network = await lan.run("m1", ["sh", "-c", "ip route; ip -brief address; nft list tables"], cwd());
    expect(network).not.toMatch(/10\.244\.|10\.96\.|tri-|trimast/);
    expect(readFileSync("/proc/mounts", "utf8")).not.toContain(rootOf("m1"));
    expect(execFileSync("ps", ["ax", "-ww", "-o", "args"], { encoding: "utf8" })).not.toContain(rootOf("m1"));
  });
});
