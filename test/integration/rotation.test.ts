// Three masters with separate directories, as on three machines, rotate their keys under continuous client traffic.
import type { ChildProcess } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { cpSync, rmSync } from "node:fs";
import { connect } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { replaceFile } from "../../src/cluster/directory/index.ts";
import { type ConfigMap, RESOURCES, type Secret } from "../../src/kube/api/index.ts";
import { fromKubeconfig, type HttpsOptions, httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { privateKeyPems, renewCa } from "../../src/lib/pki/index.ts";
import { ensureBootstrapKubeconfig } from "../../src/node/process/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { freePorts } from "../kit/ports.ts";
import { launchCommand, stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const NAMES = ["m1", "m2", "m3"] as const;
type Name = (typeof NAMES)[number];
const SHARED = ["ca.crt", "ca.key", "etcd-ca.crt", "etcd-ca.key", "front-proxy-ca.crt", "front-proxy-ca.key"];
const TEST_MS = 180_000;

let at: Workshop;
let ports: readonly number[];
const processes = new Map<string, ChildProcess>();
const portOf = (name: Name, which: "client" | "peer" | "api"): number =>
  ports[NAMES.indexOf(name) * 3 + ["client", "peer", "api"].indexOf(which)] ?? 0;
const serverOf = (name: Name): string => `https://127.0.0.1:${portOf(name, "api")}`;

function start(name: string, ...args: readonly string[]): void {
  processes.set(name, launchCommand([process.execPath, PROGRAM, ...args], { cwd: at.directory, logFile: at.path(`${name}.log`) }));
}
const startMaster = (name: Name): void => start(name, "master", "--config", "c.yaml", "--name", name, "--data-dir", name);
async function kill(name: string): Promise<void> {
  await stopProcess(processes.get(name));
  processes.delete(name);
}

/** Runs `work` on a new connection. */
async function ask<T>(access: HttpsOptions, work: (client: RestClient) => Promise<T>): Promise<T> {
  const client = new RestClient({ transport: httpsTransport(access), clock: createNodeClock(), userAgent: "test" });
  return work(client).finally(() => client.close());
}
const adminOf = (name: Name): HttpsOptions => readKubeconfig(at.path(name, "kubeconfig"));
const admin = async <T>(work: (client: RestClient) => Promise<T>): Promise<T> => ask(adminOf("m1"), work);
const get = <T>(access: HttpsOptions, path: string): Promise<T> => ask(access, (client) => client.json<T>({ method: "GET", path }));
const withToken = (name: Name, token: string): HttpsOptions => ({
  server: serverOf(name),
  ca: at.read(`${name}/pki/ca.crt`),
  token: () => token,
});
const secret = async (key: string): Promise<string> => {
  const { data } = await admin((client) => client.resource<Secret>(RESOURCES.secrets, "default").get("robot"));
  return Buffer.from(data?.[key] ?? "", "base64").toString();
};
const mapOf = async (namespace: string, name: string) =>
  (await admin((client) => client.resource<ConfigMap>(RESOURCES.configMaps, namespace).get(name))).data ?? {};
const rotate = (...args: readonly string[]) => at.run(["rotate", ...args, "--data-dir", "m1"]);

/** Repeats `work` until the returned function is called, which gives the failures. */
function keepAsking(work: () => Promise<unknown>): () => Promise<readonly string[]> {
  const failures: string[] = [];
  let [isOver, count] = [false, 0];
  const running = (async () => {
    for (; !isOver; count++) {
      await work().catch((error: Error) => failures.push(error.message));
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  })();
  return async () => {
    isOver = true;
    await running;
    expect(count).toBeGreaterThan(0);
    return failures;
  };
}

beforeAll(async () => {
  at = new Workshop();
  ports = await freePorts(9);
  const place = (name: Name): string =>
    `{ name: ${name}, client: "127.0.0.1:${portOf(name, "client")}", peer: "127.0.0.1:${portOf(name, "peer")}", apiserver: "127.0.0.1:${portOf(name, "api")}" }`;
  const spec = `{ tls: { cluster: true }, front: "127.0.0.1:${(await freePorts(1))[0]}", dashboard: "off", masters: [${NAMES.map(place).join(", ")}] }`;
  at.write("c.yaml", `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: ${spec}\n`);
  await at.done("certs", "--config", "c.yaml", "--out", "certs");
  for (const name of NAMES) {
    cpSync(at.path("certs", name), at.path(name), { recursive: true });
    startMaster(name);
  }
  await until("there is an account", () => get(adminOf("m1"), "/api/v1/namespaces/default/serviceaccounts/default"));
  start("nodes", "node", "add", "--hollow", "2", "--kubeconfig", "certs/kubeconfig");
  const metadata = { name: "robot", annotations: { "kubernetes.io/service-account.name": "default" } };
  await admin((client) => client.resource(RESOURCES.secrets, "default").create({ metadata, type: "kubernetes.io/service-account-token" }));
  await until("the Secret has a token", async () => (await secret("token")) !== "");
  await until("the nodes are there", () => get(adminOf("m1"), "/api/v1/nodes/node-2"));
}, TEST_MS);
afterAll(async () => {
  for (const name of [...processes.keys()]) await kill(name);
  await at.close();
});

test("a user's kubeconfig has the rights of one binding, and ends with it", async () => {
  const make = (...flags: readonly string[]) => at.run(["kubeconfig", "--data-dir", "m1", ...flags]);
  const { stdout, stderr } = await make("--for", "alice", "--ttl", "2d", "--role", "view", "--namespace", "default");
  const alice = fromKubeconfig(stdout, { directory: "." });
  const certificate = new X509Certificate(alice.cert ?? "");
  expect(certificate.subject).toMatch(/^O=trimast:kubeconfig:\w+\nCN=alice$/);
  expect((Date.parse(certificate.validTo) - Date.now()) / 86_400_000).toBeCloseTo(2, 2);
  await until("alice reads", () => get(alice, "/api/v1/namespaces/default/pods"));
  await expect(get(alice, "/api/v1/namespaces/kube-system/pods")).rejects.toThrow("forbidden");
  await expect(get(alice, "/api/v1/namespaces/default/secrets")).rejects.toThrow("forbidden");
  const binding = /kubectl delete rolebinding -n default (\S+)/.exec(stderr)?.[1] ?? "";
  await admin((client) => client.resource(RESOURCES.roleBindings, "default").delete(binding));
  // Another kubeconfig of the same name does not revive the first.
  const again = fromKubeconfig((await make("--for", "alice", "--role", "cluster-admin")).stdout, { directory: "." });
  await until("the new one reads", () => get(again, "/api/v1/secrets"));
  await expect(get(alice, "/api/v1/namespaces/default/pods")).rejects.toThrow("forbidden");
  for (const [flags, why] of [
    [["--for", "system:node:a"], "reserved"],
    [["--for", "bob", "--role", "nothing"], 'no clusterrole "nothing"'],
    [["--for", "bob"], "--role is required"],
    [["--for", "bob", "--role", "view", "--ttl", "9999d"], "CA expires before"],
  ] as const)
    expect(await make(...flags)).toEqual({ code: 2, stdout: "", stderr: expect.stringContaining(why) });
});

test("kubeconfig names the administrator's key if it cannot be read", async () => {
  const key = at.read("m1/pki/admin.key");
  rmSync(at.path("m1/pki/admin.key"));
  const result = await at.run(["kubeconfig", "--data-dir", "m1", "--for", "bob", "--role", "view"]);
  replaceFile(at.path("m1/pki/admin.key"), key);
  expect(result).toEqual({ code: 1, stdout: "", stderr: expect.stringContaining("cannot read ca.crt, admin.crt or admin.key") });
});

test("a CA that one master renews reaches the others and the namespaces, and join tokens stay good", async () => {
  const [, server = "", token = ""] =
    /--server (\S+) --token (\S+)/.exec(await at.done("node", "token", "--command", "--data-dir", "m1")) ?? [];
  // Backdate the old CA by about ten years, as at a real renewal. The new one keeps that start date and expires later.
  const old = {
    validFrom: new Date(Date.now() - 3_600 * 86_400_000).toUTCString(),
    raw: new X509Certificate(at.read("m2/pki/ca.crt")).raw,
  };
  const { certPem } = renewCa(at.read("m2/pki/ca.key"), { old: old as unknown as X509Certificate });
  replaceFile(at.path("m2/pki/ca.crt"), certPem);
  await until("all masters have it", () => NAMES.every((name) => at.read(`${name}/pki/ca.crt`) === certPem));
  await until("pods get it", async () => (await mapOf("default", "kube-root-ca.crt"))["ca.crt"] === certPem);
  await until("the Secret has it", async () => (await secret("ca.crt")) === certPem);
  await until("a node that joins gets it", async () => {
    const root = at.path(`joining-${performance.now()}`);
    return readKubeconfig(await ensureBootstrapKubeconfig({ server, token, root })).ca === certPem;
  });
});

test("the key of tokens changes, and a master that is down holds the phase", { timeout: TEST_MS }, async () => {
  const [oldToken, oldKey] = [await secret("token"), at.read("m3/pki/sa.key")];
  await kill("m3");
  const held = await until("the others have confirmed", async () => {
    const ended = await rotate("tokens", "--timeout", "2s");
    return ended.stderr.includes("timed out in phase trust, waiting for master m3") && ended;
  });
  expect([held.code, held.stderr]).toEqual([3, expect.stringContaining("trimast remove --data-dir m1 m3")]);
  expect((await rotate("authority")).stderr).toContain("another rotation (tokens) is unfinished, in phase trust");
  startMaster("m3");
  await until("m3 serves", () => get(withToken("m3", oldToken), "/api"));
  const everywhere = (token: string) => Promise.all(NAMES.map((name) => get(withToken(name, token), "/api")));
  const former = keepAsking(() => everywhere(oldToken));
  const current = keepAsking(async () => everywhere(await secret("token")));
  expect((await rotate("tokens", "--grace", "2s", "--until", "sign")).stdout).toMatch(/resuming in phase trust[\s\S]*paused after sign/);
  expect(await former()).toEqual([]);
  expect(await secret("token")).not.toBe(oldToken);
  const published = async (name: Name) =>
    (await get<{ keys: unknown[] }>({ ...adminOf(name), server: serverOf(name) }, "/openid/v1/jwks")).keys;
  for (const name of NAMES) expect(await published(name)).toHaveLength(2);
  const status = async () => (await at.run(["status", "--data-dir", "m2"])).stdout;
  await until("status shows it", async () => /unfinished, in phase sign.*trimast rotate tokens --data-dir m2/.test(await status()));
  const backups = () => at.read("m2.log").split("backup saved").length;
  const backupsBefore = backups();
  expect((await rotate("tokens")).code).toBe(0);
  await until("a backup has the new key alone", () => backups() > backupsBefore);
  await until("status shows no rotation", async () => !(await status()).includes("unfinished"));
  expect(await current()).toEqual([]);
  for (const name of NAMES) {
    await expect(get(withToken(name, oldToken), "/api")).rejects.toThrow("Unauthorized");
    expect(await published(name)).toHaveLength(1);
    expect(at.read(`${name}/pki/sa.key`)).toBe(at.read("m1/pki/sa.key"));
  }
  expect(at.read("m1/pki/sa.key")).not.toBe(oldKey);
});

test("the CAs change, and whatever the old ones signed is locked out", { timeout: TEST_MS }, async () => {
  const oldCa = at.read("m1/pki/ca.crt");
  const pairOf = (file: string) => ({ cert: at.read(`certs/m3/pki/${file}.crt`), key: at.read(`certs/m3/pki/${file}.key`) });
  const openOld = async (port: number, file: string) => {
    const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false, ...pairOf(file) }).on("error", () => {});
    await once(socket, "secureConnect");
    socket.resume().write("GET /version HTTP/1.1\r\nhost: localhost\r\n\r\n");
    return socket;
  };
  const info = { kubeconfig: `certificate-authority-data: ${Buffer.from(oldCa).toString("base64")}\n` };
  await admin((client) => client.resource(RESOURCES.configMaps, "kube-public").create({ metadata: { name: "cluster-info" }, data: info }));
  let count = 0;
  const writes = keepAsking(() =>
    admin((client) => client.resource(RESOURCES.configMaps, "default").create({ metadata: { name: `write-${count++}` } })),
  );
  // The nodes have a copy of the administrator's kubeconfig.
  const rotating = rotate("authority", "--grace", "0s", "--until", "sign");
  await until("a node names its kubeconfig", async () =>
    JSON.stringify(await get(adminOf("m1"), "/api/v1/nodes/node-1")).includes("replace "),
  );
  replaceFile(at.path("certs/kubeconfig"), at.read("m1/kubeconfig"));
  expect((await rotating).stdout).toContain("paused after sign");
  expect(await writes()).toEqual([]);

  const stored = await at.done("kv", "get", "/trimast.dev/keys/", "--prefix", "--data-dir", "m1");
  expect(stored).toContain("deliveries");
  expect(stored).not.toContain(privateKeyPems(at.read("m1/pki/ca.key"))[0]?.split("\n")[1]);
  await kill("m2");
  startMaster("m2");
  await until("m2 serves", () => get({ ...adminOf("m2"), server: serverOf("m2") }, "/api/v1/nodes"));
  const open = [await openOld(portOf("m3", "api"), "admin"), await openOld(portOf("m3", "client"), "etcd")];
  const asking = keepAsking(async () => open.map((socket) => socket.write("GET /version HTTP/1.1\r\nhost: localhost\r\n\r\n")));
  // Any master can resume the rotation.
  expect(await at.done("rotate", "authority", "--data-dir", "m2")).toContain("Create new join tokens");
  await asking();
  await until("open connections are closed", () => open.every((socket) => socket.destroyed), 3_000);

  const ca = at.read("m1/pki/ca.crt");
  for (const file of SHARED) {
    for (const name of NAMES) expect(at.read(`${name}/pki/${file}`)).toBe(at.read(`m1/pki/${file}`));
    expect(at.read(`m1/pki/${file}`).match(/BEGIN/g)).toHaveLength(1);
    expect(at.read(`m1/pki/${file}`)).not.toBe(at.read(`certs/m1/pki/${file}`));
  }
  for (const name of NAMES) {
    const to = { server: serverOf(name), ca };
    await get({ ...adminOf("m1"), ...to }, "/api/v1/nodes");
    await expect(get({ ...to, ...pairOf("admin") }, "/api/v1/nodes")).rejects.toThrow("Unauthorized");
    const headers = { "x-remote-user": "root", "x-remote-group": "system:masters" };
    await expect(get({ ...to, ...pairOf("front-proxy-client"), headers }, "/api/v1/nodes")).rejects.toThrow("Unauthorized");
    for (const port of [portOf(name, "client"), portOf(name, "peer")]) {
      const socket = await openOld(port, "etcd");
      await until("the store refuses", () => socket.destroyed);
      expect(socket.bytesRead).toBe(0);
    }
  }
  expect((await mapOf("default", "kube-root-ca.crt"))["ca.crt"]).toBe(ca);
  expect((await mapOf("kube-public", "cluster-info"))["kubeconfig"]).toContain(Buffer.from(ca).toString("base64"));
  expect(await mapOf("kube-system", "extension-apiserver-authentication")).toMatchObject({
    "client-ca-file": ca,
    "requestheader-client-ca-file": at.read("m1/pki/front-proxy-ca.crt"),
  });
  expect(JSON.stringify(await get(adminOf("m1"), "/api/v1/namespaces/kube-system/secrets"))).not.toContain("bootstrap-token");
  // A master that starts now reaches its peers with the new certificates, and the API its nodes.
  await kill("m3");
  startMaster("m3");
  const m3 = { ...adminOf("m3"), server: serverOf("m3") };
  const late = { metadata: { name: "late" }, spec: { containers: [{ name: "c", image: "web" }] } };
  await until("m3 takes a pod", () => ask(m3, (client) => client.resource(RESOURCES.pods, "default").create(late)));
  await until("it runs", async () => JSON.stringify(await get(m3, "/api/v1/namespaces/default/pods/late")).includes('"Running"'));
  const transport = httpsTransport(m3);
  const log = await transport.request({
    method: "GET",
    path: "/api/v1/namespaces/default/pods/late/log",
    headers: {},
    body: undefined,
    signal: undefined,
    stream: false,
  });
  await log.bytes().finally(() => transport.close());
  expect(log.status).toBe(200);
});
