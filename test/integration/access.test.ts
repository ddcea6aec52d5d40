// Checks the table in src/master/access by trying each route, and each open socket of a test machine, as each kind of caller.
import type { ChildProcess } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readClusterFile } from "../../src/cluster/directory/index.ts";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { makeRequest } from "../../src/lib/pki/index.ts";
import { CALLERS, LISTENERS, ROUTES } from "../../src/master/access/index.ts";
import { readServiceProcesses } from "../../src/operations/service/index.ts";
import { Fleet } from "../kit/fleet.ts";
import { MachineApi } from "../kit/machine-api.ts";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster } from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";

const [MASTER, FRONT] = ["10.83.0.1", "10.83.0.100"];
const API = `https://${MASTER}:6443`;
const DASHBOARD = "http://127.0.0.1:6480";
const NOBODY = 65_534;
const RBAC = "rbac.authorization.k8s.io";
/** This listener exists only for milliseconds, and has no access check to test. */
const NOT_PLAYED = ["Relay of a gRPC probe"];

/** This is the input of access-probe.cjs. `admitted` is the outcome of a success, and `refused` adds a status to `REFUSALS`. */
interface Attempt {
  readonly kind: string;
  readonly url?: string;
  readonly to?: object;
  readonly admitted?: unknown;
  readonly refused?: number;
}
type RowAttempt = Attempt & { readonly row: string; readonly admits: readonly string[] };
type Caller = { readonly on: string; readonly uid?: number };

/** Requests that do no harm, with the status that shows that they reached their handler. */
const SAMPLES: Record<string, { path: string; body?: object; admitted: number }[]> = {
  "GET /trimast/key": [{ path: "/trimast/key?name=/registry/secrets/default/s", admitted: 200 }],
  "GET /trimast/why": [{ path: "/trimast/why?pod=p", admitted: 200 }],
  "POST /trimast/masters/*": [
    { path: "/trimast/masters/a", body: { act: "heal" }, admitted: 200 },
    { path: "/trimast/masters/all/client-faults", body: {}, admitted: 400 },
  ],
  "POST /trimast/nodes/*": [{ path: "/trimast/nodes/none", body: { act: "start" }, admitted: 409 }],
  "POST /trimast/v1/join": [{ path: "/trimast/v1/join", body: { role: "worker", name: "new", address: "10.83.0.9" }, admitted: 200 }],
  "GET /v2/*": [{ path: "/v2/_catalog", admitted: 200 }],
  "HEAD /v2/*": [{ path: "/v2/", admitted: 200 }],
  "POST /v2/*": [{ path: "/v2/shop/blobs/uploads/", admitted: 202 }],
  "PUT /v2/*": [{ path: "/v2/shop/manifests/1", body: {}, admitted: 400 }],
  "PATCH /v2/*": [{ path: "/v2/shop/blobs/uploads/none", admitted: 404 }],
  "DELETE /v2/*": [{ path: "/v2/shop/manifests/1", admitted: 404 }],
};
const routeAttempts = ROUTES.flatMap(({ methods, paths, allowedCallers: admits }) =>
  methods.flatMap((method) =>
    paths
      .flatMap((path) => SAMPLES[`${method} ${path}`] ?? [{ path, admitted: 200 }])
      .flatMap(({ path, ...sample }) => {
        const direct = { ...sample, kind: "http", method, url: API + path, admits, row: `${method} ${path}` };
        const signedIn = admits.filter((caller) => LISTENERS["Dashboard: sessions"]?.allowedCallers.includes(caller));
        return path.startsWith("/v2") ? [direct] : [direct, { ...direct, kind: "session", url: DASHBOARD + path, admits: signedIn }];
      }),
  ),
);
const REFUSALS = /^(401|403|grpc 7|closed|EACCES|ECONNREFUSED|ECONNRESET|EPIPE|ENETUNREACH|ERR_SSL_.*|ERR_HTTP2_.*)$/;

describe.skipIf(lacks(missingForNodeCluster()))("the table of access", () => {
  let fleet: Fleet;
  let api: MachineApi;
  let hollow: ChildProcess;
  let plainDir: string;
  let attempts: RowAttempt[] = [];
  let workerLine: readonly string[];
  const callers: Record<string, Caller> = {};
  const as = (name: string) => callers[name] as Caller;
  const pairOf = (machine: string, file: string) => {
    const [cert, key] = ["crt", "key"].map((end) => readFileSync(join(fleet.dataDir(machine), `${file}.${end}`), "utf8"));
    return { cert, key };
  };
  async function play({ on, uid = NOBODY, ...credentials }: Caller, list: readonly Attempt[]) {
    const input = JSON.stringify({ uid, credentials, attempts: list });
    return JSON.parse(await fleet.run(on, [process.execPath, join(import.meta.dirname, "access-probe.cjs")], input));
  }
  async function userWith(name: string, role: string | readonly object[], kind = "ClusterRoleBinding") {
    const metadata = { name };
    const roleRef = { apiGroup: RBAC, kind: "ClusterRole", name: typeof role === "string" ? role : name };
    if (typeof role !== "string") await api.apply({ apiVersion: `${RBAC}/v1`, kind: "ClusterRole", metadata, rules: role });
    await api.apply(
      { apiVersion: "v1", kind: "ServiceAccount", metadata },
      { apiVersion: `${RBAC}/v1`, kind, metadata, roleRef, subjects: [{ kind: "ServiceAccount", namespace: "default", name }] },
    );
    return { on: "a", token: (await fleet.run("a", ["kubectl", "create", "token", name])).trim() };
  }

  /** Returns the attempts for a socket that `ss` listed, keyed by table row, or undefined if the table has no row for it. */
  function attemptsAt({ protocol, address, pid }: { protocol: string; address: string; pid: number }): Record<string, Attempt> | undefined {
    const http = (url: string, more = {}) => ({ kind: "http", url, admitted: 200, ...more });
    const connect = (to: object, kind = "connect") => ({ kind, to, admitted: "open" });
    const grpc = (url: string) => ({ kind: "grpc", url, admitted: "grpc 0" });
    if (address.startsWith("@trimast-")) return { Locks: connect({ path: `\0${address.replaceAll("@", "")}` }) };
    if (address.startsWith("/")) return { "Control sockets, and those of the runtime, images and plugins": connect({ path: address }) };
    const [host = "", port = ""] = address.replace(/^(0\.0\.0\.0|\*|\[::\])/, MASTER).split(/:(?=\d+$)/);
    const [plain, secure] = [`http://${host}:${port}`, `https://${host}:${port}`];
    if (pid === readClusterFile(plainDir)?.masters[0]?.pid) return { "Store without TLS": grpc(plain) };
    if (pid === hollow.pid)
      return { "Hollow nodes and their metrics": http(`${secure}/apis/metrics.k8s.io/v1beta1/nodes`, { admitted: [200, 404] }) };
    if (host.startsWith("10.244."))
      return {
        "Cluster DNS, its metrics, and relays to the API and the Ingress": connect({ host, port }, protocol === "udp" ? "dns" : "connect"),
      };
    const published = { "Ingress, Gateways, load balancers, NodePorts and host ports": connect({ host, port }) };
    return {
      80: published,
      443: published,
      2379: { "Store with TLS": grpc(secure) },
      2380: { "Store with TLS": grpc(secure) },
      6443: {
        "API: health and version": http(`${secure}/version`, { isBare: true }),
        "API: objects, such as the pods of a namespace": http(`${secure}/api/v1/namespaces/default/pods`),
      },
      6480: { "Dashboard: its files": http(plain), "Dashboard: sessions": http(`${plain}/api`, { kind: "session" }) },
      10249: { "Service proxy: metrics": http(`${plain}/metrics`) },
      10250: { "Kubelet, also its `/volumes`": http(`${secure}/volumes`, { admitted: 405 }) },
      10256: { "Service proxy: health": http(`${plain}/livez`) },
    }[port];
  }
  async function openSockets() {
    const lines = (await fleet.run("a", ["ss", "--no-header", "--listening", "--numeric", "--processes", "-tux"])).trim().split("\n");
    return lines.map((line) => {
      const [protocol = "", , , , address = ""] = line.split(/\s+/);
      return { protocol, address, pid: Number(/pid=(\d+)/.exec(line)?.[1]) };
    });
  }

  beforeAll(async () => {
    fleet = new Fleet({ a: MASTER, b: "10.83.0.2", w: "10.83.0.3", x: "10.83.0.4", y: "10.83.0.5" }, []);
    // The product's own modes must keep other users out, and not those of the test's folder.
    chmodSync(fleet.directory, 0o755);
    plainDir = join(fleet.directory, "plain");
    const [masterLine = []] = await fleet.init("a", "--front", FRONT);
    const kubeconfig = join(fleet.dataDir("a"), "kubeconfig");
    api = new MachineApi((command) => fleet.lan.inside("a", command), kubeconfig);
    await until("the node is ready", () => api.isReady(RESOURCES.nodes, "a"));
    hollow = fleet.spawn("a", fleet.command("node", "add", "--kubeconfig", kubeconfig, "--hollow", "1"));
    await fleet.trimast(
      "a",
      "up",
      "--detach",
      "--masters",
      "1",
      "--roles",
      "store",
      "--nodes",
      "0",
      "--ports",
      "auto",
      "--data-dir",
      plainDir,
    );
    await api.apply(
      { apiVersion: "v1", kind: "Secret", metadata: { name: "s" } },
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "p" },
        spec: { nodeSelector: { no: "where" }, containers: [{ name: "c", image: "none" }] },
      },
      {
        apiVersion: "networking.k8s.io/v1",
        kind: "Ingress",
        metadata: { name: "i" },
        spec: { defaultBackend: { service: { name: "none", port: { number: 80 } } } },
      },
    );
    workerLine = await fleet.invite("a", "--worker");
    await fleet.trimast("w", ...workerLine, ...fleet.setupFlags("w"));
    await fleet.trimast("x", ...workerLine, ...fleet.setupFlags("x"));
    await fleet.trimast("a", "remove", "x");
    await fleet.trimast("b", ...masterLine, "--no-node", ...fleet.setupFlags("b"));
    await fleet.trimast("a", "remove", "10.83.0.2");
    const keysOf = (machine: string) => ({ on: machine, pair: pairOf(machine, "pki/admin"), storePair: pairOf(machine, "pki/etcd") });
    Object.assign(callers, {
      administrator: { ...(await userWith("root", "cluster-admin")), ...keysOf("a"), uid: 0 },
      anonymous: { on: "x" },
      "local user": { on: "a" },
      viewer: await userWith("viewer", "view"),
      "wildcard URLs": await userWith("wildcard", [{ nonResourceURLs: ["*"], verbs: ["*"] }]),
      "named URLs": await userWith("named", [{ nonResourceURLs: ["/trimast/*", "/v2", "/v2/*"], verbs: ["*"] }]),
      "namespace admin": await userWith("team", "admin", "RoleBinding"),
      "worker's token": { on: "x", token: workerLine[2]?.split(":")[0] },
      node: { on: "w", pair: pairOf("w", "node/w/pki/node") },
      "removed node": { on: "x", pair: pairOf("x", "node/x/pki/node") },
      "former master": keysOf("b"),
      "locked-out master": keysOf("b"),
    });
  });
  afterAll(async () => {
    hollow?.kill("SIGKILL");
    await api?.close();
    await fleet.trimast("a", "down", "--data-dir", plainDir).catch(() => {});
    await fleet.close();
  });

  beforeAll(async () => {
    const sockets = await until("the Ingress and the hollow node listen", async () => {
      const open = await openSockets();
      return open.some(({ address }) => address.endsWith(":443")) && open.filter(({ pid }) => pid === hollow.pid).length >= 2 && open;
    });
    expect(
      sockets.filter((socket) => attemptsAt(socket) === undefined),
      "sockets without a row",
    ).toEqual([]);
    const rows = sockets.flatMap((socket) => Object.entries(attemptsAt(socket) ?? {}));
    // The first client of the runtime's socket opens one more port.
    await play(
      as("administrator"),
      rows.map(([, attempt]) => attempt).filter(({ to }) => to !== undefined),
    );
    const streams = await until("it is open", async () => (await openSockets()).find((socket) => attemptsAt(socket) === undefined));
    const guess = { kind: "http", url: `http://${streams.address}/exec/guess`, headers: { connection: "Upgrade", upgrade: "SPDY/3.1" } };
    rows.push(["Streams of `crictl exec`", { ...guess, admitted: 101, refused: 404 }]);
    expect([...new Set(rows.map(([row]) => row)), ...NOT_PLAYED].sort(), "rows without a socket").toEqual(Object.keys(LISTENERS).sort());
    attempts = [...routeAttempts, ...rows.map(([row, attempt]) => ({ ...attempt, row, admits: LISTENERS[row]?.allowedCallers ?? [] }))];
  });

  async function wrongOutcomes(caller: Caller, isAdmitted: (attempt: RowAttempt) => boolean, list = attempts) {
    expect(list).not.toEqual([]);
    const outcomes = await play(caller, list);
    return list.flatMap((attempt, i) => {
      const { row, url = "", to, admitted, refused } = attempt;
      const mayEnter = isAdmitted(attempt) && (caller.on === "a" || !url.includes("//127.0.0.1"));
      const isRight = mayEnter ? [admitted].flat().includes(outcomes[i]) : REFUSALS.test(outcomes[i]) || outcomes[i] === refused;
      return isRight ? [] : [`${row} at ${url || JSON.stringify(to)}: ${outcomes[i]}, and should be ${mayEnter ? admitted : "refused"}`];
    });
  }

  test("admits the administrator wherever no token or URL is needed", async () => {
    expect(await wrongOutcomes(as("administrator"), ({ row }) => !/join|crictl/.test(row))).toEqual([]);
  });

  test("admits a reader of all resources and URLs to all that shows objects, and to no fault", async () => {
    const rules = [
      { apiGroups: ["*"], resources: ["*"], verbs: ["get", "list"] },
      { nonResourceURLs: ["*"], verbs: ["*"] },
    ];
    const isAdmitted = ({ row }: RowAttempt) => row.startsWith("GET /trimast/") || row.endsWith("/pulse");
    expect(await wrongOutcomes(await userWith("reader", rules), isAdmitted, routeAttempts)).toEqual([]);
  });

  test("gives a worker's name to no other machine, and a worker no certificate for the API", async () => {
    const elsewhere = ["--data-dir", join(fleet.directory, "clone"), ...fleet.setupFlags("w")];
    expect(await fleet.refusal("b", ...workerLine, ...elsewhere)).toContain("the name w belongs to another machine");
    expect(await fleet.refusal("b", ...(await fleet.invite("a")), ...elsewhere)).toContain("w is a worker");
    const ips = [FRONT, "::ffff:a60:1", "10.83.0.3"] as const;
    const post = (path: string, body: object) => ({
      kind: "http",
      method: "POST",
      url: API + path,
      body,
      headers: { "content-type": "application/json" },
    });
    const requestFor = (ip: string) => {
      const request = btoa(makeRequest({ commonName: "system:node:w", organizations: ["system:nodes"], ips: [ip] }).requestPem);
      const spec = { request, signerName: "kubernetes.io/kubelet-serving", usages: ["digital signature", "server auth"] };
      return post("/apis/certificates.k8s.io/v1/certificatesigningrequests", { metadata: { name: ip }, spec });
    };
    const node = { metadata: { name: "w" }, status: { addresses: ips.map((address) => ({ type: "InternalIP", address })) } };
    expect(await play(as("node"), [post("/api/v1/nodes", node), ...ips.map(requestFor)])).toEqual([201, 201, 201, 201]);
    const statusOf = async (ip: string) => (await api.get(RESOURCES.certificateSigningRequests, ip)).status;
    await until("the last request is signed", async () => (await statusOf(ips[2]))?.certificate);
    expect([await statusOf(ips[0]), await statusOf(ips[1])]).toEqual([{}, {}]);
    await api.delete(RESOURCES.nodes, "w");
  });

  test("takes a removed worker back with its first token, while its service runs", async () => {
    for (const when of ["at first", "after remove"]) {
      expect(await fleet.join("y", workerLine), when).toContain("has joined as a worker");
      await until("y is ready", () => api.isReady(RESOURCES.nodes, "y"));
      await fleet.trimast("a", "remove", "y");
    }
    await until("y needs a token", async () => (await fleet.refusal("y", "join", MASTER)).includes("Unauthorized"));
    await fleet.stop("y");
  });

  test("a worker that has moved, and knows no master's address, comes back without a token", async () => {
    await fleet.trimast("y", ...workerLine, ...fleet.setupFlags("y"));
    const kubeconfig = join(fleet.dataDir("y"), "join.kubeconfig");
    writeFileSync(kubeconfig, readFileSync(kubeconfig, "utf8").replace(/server: .*/, "server: https://10.83.0.99:6443"));
    fleet.changeAddress("y", "10.83.0.55");
    fleet.powerOn("y");
    await until("its node runs", () => readServiceProcesses(fleet.dataDir("y")).node);
    expect(await fleet.trimast("y", "join", MASTER)).toContain(`y now uses ${API}`);
    await until("y is ready", () => api.isReady(RESOURCES.nodes, "y"));
    const clone = ["--data-dir", join(fleet.directory, "clone-y"), ...fleet.setupFlags("y")];
    expect(await fleet.refusal("b", ...workerLine, ...clone)).toContain("is running at 10.83.0.55");
    await fleet.trimast("a", "remove", "y");
    await fleet.stop("y");
  });

  test.each(Object.keys(CALLERS))("holds for: %s", async (name) => {
    if (name === "locked-out master") await fleet.trimast("a", "rotate", "authority", "--grace", "0s");
    expect(await wrongOutcomes(as(name), ({ admits }) => admits.includes(name))).toEqual([]);
  });
});
