// What a node of ours gives to pods beyond containers, volumes and services, as docs/nodes/features.md says it.
import { execFileSync, spawn } from "node:child_process";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { cgroups } from "../../src/lib/host/cgroups/index.ts";
import { makeCa } from "../../src/lib/pki/index.ts";
import { lacks } from "../kit/needs.ts";
import { IDLE, missingForNodeCluster, NodeCluster, pod } from "../kit/node-cluster.ts";
import { issuedStatus } from "../kit/pod-signer.ts";
import { until } from "../kit/until.ts";
import { TestPlugin } from "../node/devices/plugin.ts";

const missing = missingForNodeCluster();
const { nodes, persistentVolumeClaims, pods } = RESOURCES;
const MAPPED = "/run/trimast-pods";
const mappedPlaces = (): readonly string[] => (existsSync(MAPPED) ? readdirSync(MAPPED) : []);

describe.skipIf(lacks(missing))("pods of a node", () => {
  let cluster: NodeCluster;
  beforeAll(async () => {
    cluster = await NodeCluster.start({});
  });
  afterAll(() => cluster?.stop());
  const statusOf = async (name: string) => (await cluster.api.get(pods, name)).status;

  test("have users of their own where they ask for it", async () => {
    const part = { name: "data", mountPath: "/part", subPath: "a/part" };
    const sleeper = { ...IDLE, volumeMounts: [{ name: "data", mountPath: "/data" }, part] };
    const spec = (more: object): object => ({ hostUsers: false, volumes: [{ name: "data", emptyDir: {} }], ...more });
    const before = mappedPlaces();
    await cluster.api.apply(
      pod("own-root", sleeper, { spec: spec({}) }),
      pod("own-user", sleeper, { spec: spec({ securityContext: { runAsUser: 101, fsGroup: 2000 } }) }),
    );
    await cluster.api.untilPodsReady("own-root", "own-user");
    const firstId = async (name: string): Promise<number> =>
      Number((await cluster.inPod(name, "cat /proc/self/uid_map")).trim().split(/\s+/)[1]);
    const ranges = [await firstId("own-root"), await firstId("own-user")];
    expect(new Set(ranges).size).toBe(2);
    for (const id of ranges) expect(id).toBeGreaterThan(65_535);
    expect(await cluster.inPod("own-root", "touch /part/f /f; ls -n /data/a/part/f /f | tr -s ' ' | cut -d ' ' -f 3,4")).toBe("0 0\n0 0\n");
    expect(await cluster.inPod("own-user", "touch /data/f; ls -n /data/f | tr -s ' ' | cut -d ' ' -f 3,4; id -G")).toBe(
      "101 2000\n102 2000\n",
    );
    // Other clusters of this machine mount there too.
    const own = mappedPlaces().filter((place) => !before.includes(place));
    expect(own.length).toBeGreaterThan(0);
    await cluster.api.delete(pods, "own-root", "own-user");
    await until("nothing stays mounted", async () => !mappedPlaces().some((place) => own.includes(place)));
  });

  test("get a certificate from their signer, and its trust bundle", async () => {
    const { clusterTrustBundles, podCertificateRequests } = RESOURCES;
    const [ca, nextCa, signerName, bundleName] = [makeCa(), makeCa(), "example.com/pods", "example.com:pods:ca"];
    const bundleOf = (trustBundle: string) => ({
      apiVersion: "certificates.k8s.io/v1",
      kind: "ClusterTrustBundle",
      metadata: { name: bundleName },
      spec: { signerName, trustBundle },
    });
    const sources = [
      { podCertificate: { signerName, keyType: "ECDSAP256", credentialBundlePath: "bundle.pem" } },
      { clusterTrustBundle: { signerName, labelSelector: {}, path: "ca.pem" } },
    ];
    const container = { ...IDLE, volumeMounts: [{ name: "tls", mountPath: "/tls" }] };
    const spec = { securityContext: { runAsUser: 101 }, volumes: [{ name: "tls", projected: { sources } }] };
    await cluster.api.apply(bundleOf(ca.certPem), pod("certified", container, { spec }));
    const request = await until("the node has sent a request", async () => (await cluster.api.list(podCertificateRequests))[0]);
    await cluster.api.patch(podCertificateRequests, `${request.metadata.name}/status`, { status: issuedStatus(ca, request, Date.now()) });
    await cluster.api.untilPodsReady("certified");

    const bundle = await cluster.inPod("certified", "cat /tls/bundle.pem");
    const certificate = new X509Certificate(bundle);
    expect(certificate.checkPrivateKey(createPrivateKey(bundle))).toBe(true);
    expect(certificate.verify(new X509Certificate(await cluster.inPod("certified", "cat /tls/ca.pem")).publicKey)).toBe(true);
    expect(await cluster.inPod("certified", "ls -lnL /tls/bundle.pem")).toMatch(/^-rw------- +1 101 /);
    await cluster.api.apply(bundleOf(nextCa.certPem));
    await until("the pod has the new CA", async () => (await cluster.inPod("certified", "cat /tls/ca.pem")) === nextCa.certPem);
    await cluster.api.delete(pods, "certified");
    await cluster.api.delete(clusterTrustBundles, bundleName);
  });

  test("cannot use the store, in the machine's own network neither", async () => {
    await cluster.api.apply(pod("near", IDLE, { spec: { hostNetwork: true } }));
    await cluster.api.untilPodsReady("near");
    const read = 'wget -qO- --header content-type:application/json --post-data \'{"key":"AA=="}\' http://127.0.0.1:2379/v3/kv/range';
    expect(await cluster.inPod("near", read)).toContain("403 Forbidden");
    // A connection that is forwarded into the pod is the pod's.
    const [program = "", ...args] = cluster.inside("kubectl", "--kubeconfig", cluster.kubeconfig, "port-forward", "pod/near", "2999:2379");
    const forward = spawn(program, args, { stdio: "ignore" });
    const code = async (): Promise<string | false> => {
      const written = await cluster.on("node", "sh", "-c", "curl -s -o /dev/null -w '%{http_code}' http://127.0.0.1:2999/health || true");
      return written !== "000" && written;
    };
    expect(await until("the port is forwarded", code)).toBe("403");
    forward.kill();
    await cluster.api.delete(pods, "near");
  });

  test.each([
    ["that a master has", 2379, "it is a port of this cluster's masters"],
    ["that another program has", 2998, "EADDRINUSE"],
  ])("get no port of the machine %s", async (_, hostPort, why) => {
    const [program = "", ...args] = cluster.inside("busybox", "httpd", "-f", "-p", "127.0.0.1:2998", "-h", "/etc");
    const server = spawn(program, args, { stdio: "ignore" });
    await until("the program listens", async () => (await cluster.on("node", "cat", "/proc/net/tcp")).includes("0100007F:0BB6"));
    const name = `greedy-${hostPort}`;
    await cluster.api.apply(pod(name, { ...IDLE, ports: [{ containerPort: 80, hostPort }] }));
    const events = (): Promise<string> => cluster.api.events(name);
    await until("an event says why", async () => (await events()).includes(`port ${hostPort} of this machine cannot be opened`));
    expect(await events()).toContain(why);
    server.kill();
    if (hostPort === 2998) await cluster.api.untilPodsReady(name);
    await cluster.api.delete(pods, name);
  });

  const groupOf = async (name: string): Promise<string> => {
    const id = (await statusOf(name)).containerStatuses?.[0]?.containerID?.split("//")[1];
    const pid = execFileSync("pgrep", ["-f", `conmon .*-c ${id}`], { encoding: "utf8" }).trim();
    const child = execFileSync("pgrep", ["-P", pid], { encoding: "utf8" }).trim();
    const lines = readFileSync(`/proc/${child}/cgroup`, "utf8").split("\n");
    return dirname((lines.find((line) => line.includes(":memory:")) ?? lines[0] ?? "").split(":")[2] ?? "");
  };
  test("have a control group for the whole pod, in one for its class", async () => {
    const busy = (name: string, resources: object, whole = {}): object => pod(name, { ...IDLE, resources }, { spec: { resources: whole } });
    await cluster.api.apply(
      busy("whole", { requests: { cpu: "10m" } }, { requests: { cpu: "100m" }, limits: { cpu: "500m", memory: "64Mi" } }),
      busy("sure", { limits: { cpu: "200m", memory: "32Mi" } }),
      busy("best", {}),
    );
    await cluster.api.untilPodsReady("whole", "sure", "best");
    const [whole, sure, best] = [await groupOf("whole"), await groupOf("sure"), await groupOf("best")];
    expect(whole).toMatch(/^\/trimast\/[^/]+\/burstable\/pod/);
    expect(sure).toMatch(/^\/trimast\/[^/]+\/pod/);
    expect(best).toMatch(/^\/trimast\/[^/]+\/besteffort\/pod/);
    expect(cgroups.limits(whole)).toEqual({ cpuShares: 102, cpuQuotaMicros: 50_000, memoryBytes: 64 * 1024 * 1024 });
    expect(cgroups.limits(dirname(whole))?.cpuShares).toBe(102);
    expect(cgroups.limits(sure)).toEqual({ cpuShares: 204, cpuQuotaMicros: 20_000, memoryBytes: 32 * 1024 * 1024 });
    expect(cgroups.limits(best)).toEqual({ cpuShares: 2, cpuQuotaMicros: undefined, memoryBytes: undefined });
    const more = { limits: { cpu: "300m", memory: "48Mi" }, requests: { cpu: "300m", memory: "48Mi" } };
    await cluster.api.patch(pods, "sure/resize", { spec: { containers: [{ name: "c", resources: more }] } });
    await until("the group grows with its container", async () => cgroups.limits(sure)?.cpuQuotaMicros === 30_000);
    await cluster.api.patch(pods, "whole/resize", {
      spec: { resources: { requests: { cpu: "50m" }, limits: { cpu: "400m", memory: "96Mi" } } },
    });
    await until("the group follows the pod's own resources", async () => cgroups.limits(whole)?.cpuQuotaMicros === 40_000);
    expect(cgroups.limits(whole)).toEqual({ cpuShares: 51, cpuQuotaMicros: 40_000, memoryBytes: 96 * 1024 * 1024 });
    expect(
      cgroups.limits(`${whole}/${cgroups.below(whole).find((name) => cgroups.limits(`${whole}/${name}`)?.memoryBytes)}`),
    ).toMatchObject({
      memoryBytes: 96 * 1024 * 1024,
    });
    await cluster.api.deleteAll(pods);
    await until("the groups are gone", async () => cgroups.limits(dirname(sure)) === undefined);
  });

  test.skipIf(lacks(cgroups.isVersion2 ? "needs cgroup v1" : undefined))(
    "are being resized until the kernel has taken the new limit of the whole pod",
    async () => {
      await cluster.api.apply(pod("held", IDLE, { spec: { resources: { limits: { cpu: "500m" } } } }));
      await cluster.api.untilPodsReady("held");
      const group = await groupOf("held");
      // Version 1 refuses a quota below that of a child.
      await cgroups.limit(`${group}/left`, { cpuShares: 2, cpuQuotaMicros: 50_000 });
      const sleeper = spawn("sleep", ["1000"]);
      onTestFinished(() => void sleeper.kill());
      await cgroups.adopt(Number(sleeper.pid), `${group}/left`);
      await cluster.api.patch(pods, "held/resize", { spec: { resources: { requests: { cpu: "200m" }, limits: { cpu: "200m" } } } });
      const progress = async () => (await statusOf("held")).conditions?.find(({ type }) => type === "PodResizeInProgress");
      await until("the refusal is in the status", async () => (await progress())?.message?.includes("EINVAL"));
      // Its group stays, as that of a container that has ended.
      sleeper.kill();
      await until("the resize is over", async () => (await progress()) === undefined);
      expect(cgroups.limits(group)?.cpuQuotaMicros).toBe(20_000);
      await cgroups.remove(`${group}/left`);
      await cluster.api.delete(pods, "held");
    },
  );

  test("have the image's volumes, take long commands, and become unready while they terminate", async () => {
    const readinessProbe = { exec: { command: ["ls", "/ready"] }, periodSeconds: 1, failureThreshold: 1 };
    const command = ["sh", "-c", "trap 'rm /ready' TERM; touch /ready; while sleep 1; do :; done"];
    await cluster.api.apply(pod("lingers", { command, readinessProbe }, { spec: { terminationGracePeriodSeconds: 600 } }));
    await cluster.api.untilPodsReady("lingers");
    expect(await cluster.inPod("lingers", "touch /var/lib/store/f && ls /var/lib/store")).toBe("f\n");
    const long = "ü ".repeat(20_000);
    expect(await cluster.kubectl("exec", "lingers", "--", "echo", long)).toBe(`${long}\n`);
    await cluster.kubectl("delete", "pod", "lingers", "--wait=false");
    await until("it is unready", async () => !(await cluster.api.isReady(pods, "lingers")));
    await cluster.api.delete(pods, "lingers");
  });

  test("restart as a whole, init containers included, and the node counts what has terminated", async () => {
    const volumeMounts = [{ name: "v", mountPath: "/v" }];
    const restartPolicyRules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [42] } }];
    const shell = (name: string, script: string, more = {}) => ({
      name,
      image: "test:1",
      imagePullPolicy: "Never",
      command: ["sh", "-c", script],
      volumeMounts,
      ...more,
    });
    const source = shell("source", "ls /v/once && exit 7; touch /v/once; exit 42", { restartPolicy: "Never", restartPolicyRules });
    const spec = {
      volumes: [{ name: "v", emptyDir: {} }],
      initContainers: [shell("init", "exit 0")],
      containers: [source, shell("other", "", IDLE)],
    };
    await cluster.api.apply(pod("again", {}, { spec }));
    const counts = async (): Promise<string> => {
      const { initContainerStatuses = [], containerStatuses = [] } = await statusOf("again");
      return [...initContainerStatuses, ...containerStatuses].map(({ restartCount }) => restartCount).join(" ");
    };
    await until("each has run twice", async () => (await counts()) === "1 1 1");
    const node = (await cluster.api.get(pods, "again")).spec.nodeName;
    const counted = 'kubelet_terminated_containers_total{container_type="container",exit_code="7",reason="Error"} 1';
    await until("it is counted", async () => (await cluster.api.text(`/api/v1/nodes/${node}/proxy/metrics`)).includes(counted));
    await cluster.api.delete(pods, "again");
  });

  test("have devices that a plugin offers", async () => {
    const [name = ""] = await cluster.api.names(nodes);
    const plugin = new TestPlugin(join(cluster.directory, "data/node", name), ["a", "b"]);
    await plugin.start();
    const count = async () => (await cluster.api.get(nodes, name)).status?.allocatable?.["test.example/thing"];
    await until("the node has them", async () => (await count()) === "2");
    const limits = { "test.example/thing": "2" };
    await cluster.api.apply(pod("thing", { ...IDLE, resources: { limits } }));
    await cluster.api.untilPodsReady("thing");
    const seen = await cluster.inPod(
      "thing",
      "echo $THINGS; test -c /dev/thing && head -c 3 /dev/thing | wc -c; test -s /thing/name && echo file",
    );
    expect(seen).toBe("b,a\n3\nfile\n");
    // A scheduler would not send it.
    await cluster.api.apply(pod("late", { resources: { limits } }, { spec: { nodeName: name } }));
    const reason = (): Promise<string> => statusOf("late").then((status) => `${status.phase} ${status.reason}`);
    await until("the node refuses it", async () => (await reason()) === "Failed OutOftest.example/thing");
    await cluster.api.deleteAll(pods);
    plugin.stop();
    await until("they are gone with their plugin", async () => (await count()) === "0");
  });

  test("have block devices, which keep what was written", async () => {
    const access = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "8Mi" } } };
    await cluster.api.apply({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "disk" },
      spec: { volumeMode: "Block", ...access },
    });
    const user = (name: string): object =>
      pod(
        name,
        { ...IDLE, volumeDevices: [{ name: "disk", devicePath: "/dev/xvda" }] },
        { spec: { volumes: [{ name: "disk", persistentVolumeClaim: { claimName: "disk" } }] } },
      );
    await cluster.api.apply(user("writer"));
    await cluster.api.untilPodsReady("writer");
    const size = "test -b /dev/xvda && wc -c < /dev/xvda";
    expect(await cluster.inPod("writer", `${size}; echo kept | dd of=/dev/xvda conv=fsync 2>/dev/null`)).toBe(`${8 * 1024 * 1024}\n`);
    await cluster.api.delete(pods, "writer");
    const loops = (): string => execFileSync("losetup", ["--list", "--noheadings", "--output", "BACK-FILE"], { encoding: "utf8" });
    await until("its loop device is gone", async () => !loops().includes(cluster.directory));
    await cluster.api.apply(user("reader"));
    await cluster.api.untilPodsReady("reader");
    expect(await cluster.inPod("reader", "head -c 5 /dev/xvda")).toBe("kept\n");
    await cluster.api.delete(pods, "reader");
    await cluster.api.delete(persistentVolumeClaims, "disk");
    await until("nothing is left of it", async () => !loops().includes(cluster.directory));
  });

  test("that misbehave end as Kubernetes says it, and the node goes on", async () => {
    const shell = (script: string, resources = {}): object => ({ command: ["sh", "-c", script], resources });
    const missing = [{ name: "v", hostPath: { path: "/no/such/place", type: "Directory" } }];
    const once = { restartPolicy: "Never" };
    await cluster.api.apply(
      // Each process of the shell takes some of the memory.
      pod("forks", shell("f() { f | f & }; f; sleep 1000", { limits: { memory: "24Mi" } }), { spec: once }),
      pod("fills", shell("yes > /full; sleep 1000", { limits: { "ephemeral-storage": "8Mi", memory: "64Mi", cpu: "100m" } }), {
        spec: once,
      }),
      pod("nothing", { command: ["/no/such/command"] }),
      pod("sourceless", { volumeMounts: [{ name: "v", mountPath: "/v" }] }, { spec: { volumes: missing } }),
      pod("writes", shell("echo first; while sleep 1; do yes 0123456789012345678901234567890123456789 | head -c 11000000; done")),
    );
    const containerOf = async (name: string) => (await statusOf(name)).containerStatuses?.[0];
    await until("a fork bomb ends", async () => (await containerOf("forks"))?.state?.terminated?.reason === "OOMKilled");
    await until("who fills the disk is evicted", async () => (await statusOf("fills")).reason === "Evicted");
    await until(
      "a command that is missing crashes",
      async () => (await containerOf("nothing"))?.state?.waiting?.reason === "CrashLoopBackOff",
    );
    expect((await containerOf("nothing"))?.lastState?.terminated).toMatchObject({ exitCode: 128, reason: "StartError" });
    await until("a missing source is told", async () =>
      (await cluster.api.events("sourceless")).includes("/no/such/place is not a directory"),
    );
    await until("the start of a long log is dropped", async () => {
      const start = await cluster.api.log("writes", { limitBytes: "5" });
      return start !== "" && start !== "first";
    });
    expect((await cluster.kubectl("logs", "writes", "--tail=3")).length).toBeLessThan(200);
    const logs = execFileSync("find", [join(cluster.directory, "data/node"), "-path", "*writes*", "-name", "*.log*"], { encoding: "utf8" });
    expect(logs.trim().split("\n").length).toBeLessThanOrEqual(5);
    await cluster.api.deleteAll(pods);
  });
});
