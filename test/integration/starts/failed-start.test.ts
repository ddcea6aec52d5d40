import { AsyncLocalStorage, createHook } from "node:async_hooks";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { isAlive } from "../../../src/cluster/directory/index.ts";
import { ensurePki } from "../../../src/cluster/pki/index.ts";
import { type ClusterSpec, DEFAULT_STORE, type MasterSpec } from "../../../src/cluster/settings/index.ts";
import { parseFlags } from "../../../src/compat/apiserver-flags/index.ts";
import { serveKubeApiserver } from "../../../src/compat/kube-apiserver/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { open } from "../../../src/library/entries/kv.ts";
import { serveRemote } from "../../../src/master/process/api/index.ts";
import { runMaster, startMaster } from "../../../src/master/process/index.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";
import { Workshop } from "../../kit/command-line.ts";
import { Fleet } from "../../kit/fleet.ts";
import { missingForMachines } from "../../kit/machines.ts";
import { lacks } from "../../kit/needs.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";
import { kubeApiserverFlags } from "./api-kit.ts";
import { prove } from "./table.ts";

// A process exit would hide leaked handles, so single-process servers are started in this process, by the function that their command
// calls.

const KINDS = ["client", "peer", "secondPeer", "http", "metrics", "api", "front"] as const;
type Kind = (typeof KINDS)[number];
let shop: Workshop;
let ports: Record<Kind, number>;
beforeEach(async () => {
  shop = new Workshop();
  const free = await freePorts(KINDS.length);
  ports = Object.fromEntries(KINDS.map((kind, i) => [kind, free[i]])) as typeof ports;
});
afterEach(() => shop.close());
const at = (kind: Kind): string => `127.0.0.1:${ports[kind]}`;
const urls = (...kinds: readonly Kind[]): readonly string[] => kinds.map((kind) => `http://${at(kind)}`);

async function whileTaken<T>(kind: Kind, work: () => Promise<T>): Promise<T> {
  const server = createServer((socket) => socket.destroy()).listen(ports[kind], "127.0.0.1");
  await once(server, "listening");
  return work().finally(() => new Promise((closed) => server.close(closed)));
}

const TRACKED = ["Timeout", "TCPSERVERWRAP", "TCPWRAP", "PIPESERVERWRAP", "WORKER", "PROCESSWRAP", "FSEVENTWRAP", "STATWATCHER"];
/** Fails with the stack of each timer, socket, thread or process that the start has left, referenced or not. */
async function expectCleanFailure(start: () => Promise<unknown>, message: string): Promise<void> {
  const inStart = new AsyncLocalStorage<true>();
  const left = new Map<number, string | undefined>();
  const hook = createHook({
    init: (id, type) => void (TRACKED.includes(type) && inStart.getStore() && left.set(id, new Error(type).stack)),
    destroy: (id) => void left.delete(id),
  }).enable();
  const handlers = process.listenerCount("SIGTERM");
  try {
    await expect(inStart.run(true, start)).rejects.toThrow(message);
    await until("all is closed", () => left.size === 0, 10_000).catch(() => expect([...left.values()]).toEqual([]));
    expect(process.listenerCount("SIGTERM")).toBe(handlers);
  } finally {
    hook.disable();
    inStart.disable();
  }
}
const expectTaken = (kind: Kind, start: () => Promise<unknown>) => whileTaken(kind, () => expectCleanFailure(start, "EADDRINUSE"));

function masterOptions(master: Partial<MasterSpec>, settings: Partial<ClusterSpec> = {}) {
  const addresses = {
    clientUrls: urls("client"),
    advertiseClientUrls: urls("client"),
    peerUrls: urls("peer"),
    advertisePeerUrls: urls("peer"),
  };
  const cluster = { name: "test", store: DEFAULT_STORE, dashboard: "off", masters: [{ name: "m1", ...addresses, ...master }], ...settings };
  const fatal = (error: unknown): never => expect.unreachable(String(error));
  return { cluster, name: "m1", dataDir: shop.path("m1"), initialState: "new", log: SILENT, fatal } as const;
}
const openStore = () => open({ dataDir: shop.path("store"), listen: at("client") });
const HEAD = "apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec:\n";
const POLICY = "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: None }]\n";

prove("a failed start leaves nothing open", {
  up: () =>
    test("a taken port, then a file that only the master reads", async () => {
      const master = `{ name: m1, client: "${at("client")}", peer: "${at("peer")}", apiserver: "${at("api")}" }`;
      shop.write(
        "c.yaml",
        `${HEAD}  masters: [${master}]\n  front: ${at("front")}\n  dashboard: "off"\n  nodes: 1\n  auditPolicy: policy.yaml\n`,
      );
      shop.write("policy.yaml", POLICY);
      const up = () => shop.run(["up", "--detach", "--no-context", "--config", "c.yaml", "--data-dir", "d"]);
      const { code, stderr } = await whileTaken("client", up);
      expect(code).toBe(1);
      expect(stderr).toContain(`TE0107 port ${ports.client} (client address of m1) is used by "`);
      if (process.platform === "linux") expect(stderr).toContain(`(pid ${process.pid})`);
      expect(stderr).toContain("repeat the command with --ports auto");
      // `up` validates a newly configured file itself. To make the master fail, start once and corrupt the file afterwards.
      expect(await up()).toMatchObject({ code: 0 });
      await shop.done("down", "--data-dir", "d");
      shop.write("policy.yaml", "kind: Wrong\n");
      expect((await up()).stderr).toContain("policy.yaml");
      const { masters, nodes = [] } = shop.clusterFile("d");
      expect([...masters, ...nodes].filter((ref) => isAlive(ref))).toEqual([]);
      shop.write("policy.yaml", POLICY);
      expect(await up()).toMatchObject({ code: 0 });
    }),

  master: () =>
    test("the API's port, a missing file, and a control socket that cannot be opened", async () => {
      const apiUrl = `https://${at("api")}`;
      ensurePki(shop.directory, { server: apiUrl, ips: [] });
      const service = { clusterDir: shop.directory, service: "master" } as const;
      const options = { ...masterOptions({ apiUrl }), ...service };
      await expectTaken("api", () => runMaster(options, SILENT));
      const { cluster } = masterOptions({ apiUrl }, { loops: ["scheduler"], schedulerConfig: shop.path("absent.yaml") });
      await expectCleanFailure(() => startMaster({ ...options, cluster }), "absent.yaml");
      shop.write("file", "");
      await expectCleanFailure(
        () => runMaster({ ...masterOptions({}), ...service, controlSocket: shop.path("file", "s") }, SILENT),
        "file",
      );
      const master = await startMaster(options);
      await master.serving;
      await master.stop();
    }),

  init: () =>
    test.skipIf(lacks(missingForMachines()))("a file that is read after the store has opened", async () => {
      const fleet = new Fleet({ a: "10.78.0.1" });
      onTestFinished(() => fleet.close());
      shop.write("c.yaml", `${HEAD}  auditPolicy: ${shop.path("policy.yaml")}\n`);
      shop.write("policy.yaml", "kind: Wrong\n");
      const init = ["init", ...fleet.setupFlags("a"), "--config", shop.path("c.yaml")];
      expect(await fleet.refusal("a", ...init)).toContain("policy.yaml");
      shop.write("policy.yaml", POLICY);
      expect(await fleet.trimast("a", ...init)).toContain("has created a cluster");
    }),

  etcd: () =>
    test.each(["client", "peer", "secondPeer", "http", "metrics"] as const)("the %s port is taken", async (kind) => {
      const addresses = { peerUrls: urls("peer", "secondPeer"), httpUrls: urls("http"), metricsUrls: urls("metrics") };
      const options = { ...masterOptions(addresses), dataDecides: true };
      await expectTaken(kind, () => runMaster(options, SILENT));
      await (await startMaster(options)).stop();
    }),

  "kube-apiserver": () =>
    test("a taken port and a missing file", async () => {
      await using store = await openStore();
      const flags = kubeApiserverFlags(shop.directory, ports.client, ports.api);
      const start = (...more: readonly string[]) => serveKubeApiserver(parseFlags([...flags, ...more]), []);
      await expectTaken("api", start);
      await expectCleanFailure(() => start(`--audit-policy-file=${shop.path("absent.yaml")}`), "absent.yaml");
      expect(await store.list("")).toEqual([]);
      const api = await start();
      await api.ready;
      await api.stop();
    }),

  apiserver: () =>
    test("a taken port", async () => {
      await using store = await openStore();
      const url = `https://${at("api")}`;
      const pki = ensurePki(shop.directory, { server: url, ips: [] });
      const start = () => serveRemote({ endpoints: urls("client"), tls: undefined, url, pki, renewed: () => pki });
      await expectTaken("api", start);
      expect(await store.list("")).toEqual([]);
      const api = await start();
      await api.ready;
      await api.stop();
    }),

  kv: () => {
    test("a taken port and a missing certificate", async () => {
      await expectTaken("client", openStore);
      const file = shop.path("absent.pem");
      const tls = { certFile: file, keyFile: file, trustedCaFile: file };
      await expectCleanFailure(() => open({ dataDir: shop.path("store"), listen: at("client"), tls }), "absent.pem");
      await (await openStore()).close();
    });
    test("a taken peer port, and an aborted wait for the majority", async () => {
      const peers = { a: at("peer"), b: at("secondPeer") };
      const member = (name: string) => ({ dataDir: join(shop.directory, name), name, peers });
      await expectTaken("peer", () => open(member("a")));
      await expectCleanFailure(() => open({ ...member("a"), signal: AbortSignal.timeout(300) }), "aborted");
      const stores = await Promise.all([open(member("a")), open(member("b"))]);
      await Promise.all(stores.map((store) => store.close()));
    });
  },

  startCluster: () =>
    test.each([{}, { time: "virtual" }])("a wrong manifest and wrong stages, after the masters have started: %j", async (time) => {
      shop.write("pod.yaml", "apiVersion: v1\nkind: Pod\nmetadata: { name: empty, namespace: default }\n");
      const options = { ...time, masters: 3, loops: true, nodes: 1 };
      await expectCleanFailure(() => startCluster({ ...options, apply: [shop.path("pod.yaml")] }), "pod.yaml");
      await expectCleanFailure(() => startCluster({ ...time, nodes: 1, stages: 1 as never }), "stages");
      await (await startCluster(options)).stop();
    }),
});
